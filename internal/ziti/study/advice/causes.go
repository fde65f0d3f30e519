package advice

import (
	"cmp"
	"slices"
	"strings"

	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/zitibase/facts"
	"gyre/model"
)

// describe returns the diagnoses of the named bugs, still without their fixes.
func describe(names []string, inferred string) (list []Diagnosis) {
	for _, name := range names {
		list = append(list, Diagnosis{Name: name, Issue: strings.TrimPrefix(facts.Of(name).Issue, "none"),
			Cause: cmp.Or(causes[name], attribution.Named(name).Title), Inferred: inferred})
	}
	return list
}

// fixOf returns the fix of a bug that has a fix switch, which is Gyre's or OpenZiti's, and for any other the advice on
// upgrades.
func fixOf(bug Diagnosis, upgrade *Upgrade) string {
	for _, row := range model.SwitchTable(model.SuspectFix) {
		if row.Name != bug.Name {
			continue
		}
		flags := "--without " + bug.Name
		if bug.Inferred != "" { // The failing version does not have the switch.
			flags = "-a " + model.BugInfo{Releases: row.Releases}.SwitchedIn() + " " + flags
		}
		if fixed := facts.Of(bug.Name).Fixed; model.Newest().Fixes().Has(row.Switch) && len(fixed) > 0 {
			return row.What + " (fixed in " + strings.Join(fixed, " and ") + "; " + flags + " tries that fix alone)"
		}
		return row.What + " (Gyre's proposal; " + flags + " tries it)"
	}
	switch fixed := facts.Of(bug.Name).Fixed; {
	case causes[bug.Name] == "" && !attribution.IsCatalogued(bug.Name): // a fault of a client, or a limit of the design
	case upgrade != nil:
		return upgrade.Text
	case len(fixed) > 0:
		return "fixed in " + strings.Join(fixed, " and ") + " (no upgrade was simulated)"
	}
	return ""
}

// areClientFaults reports whether there are bugs, and all of them are in SDKs or tunnelers.
func areClientFaults(names []string) bool {
	faults := model.ClientCatalogue()
	return names != nil && !slices.ContainsFunc(names, func(name string) bool {
		return !slices.ContainsFunc(faults, func(f model.ClientFaultInfo) bool { return f.ID == name })
	})
}

// causes says what goes wrong for the bugs that the model's catalogue lacks.
var causes = map[string]string{
	emptyList:    "an upgraded controller sends an empty list of controllers, and routers save it",
	newerModel:   "routers keep their newer data model after a database is restored",
	missingToken: "an old router leaves out the token of the API session, which new controllers need",
}
