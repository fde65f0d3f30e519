package runreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/model"
	"gyre/model/facts"
	"gyre/scenarios/plan"
)

// Doubt is a reason why a passing run proves less than it seems to: it involves a version that Gyre does not know,
// or a bug that was not simulated.
type Doubt struct {
	Played string   // what was played instead: as OpenZiti v2.0.3
	Why    string   // v2.0.8 is newer than what Gyre knows, of 22 August 2026
	Breaks []string // the properties that it is about; none: all
}

// statusWithDoubts returns the status of a verdict, downgraded from holds to unknown if a doubt concerns its
// property.
func statusWithDoubts(v *verdict.Verdict, doubts []Doubt) verdict.Status {
	about := func(d Doubt) bool { return d.Breaks == nil || slices.Contains(d.Breaks, v.Property) }
	if v.Status == verdict.Holds && slices.ContainsFunc(doubts, about) {
		return verdict.Unknown
	}
	return v.Status
}

// versionsIn returns the distinct versions of OpenZiti that any node runs in a scenario: the version under test,
// which may be empty, those pinned to nodes, and the targets of upgrades.
func versionsIn(p *plan.Plan, tested string) []string {
	names := []string{cmp.Or(p.OwnVersion(), tested)}
	for i := range p.Versions {
		names = append(names, p.Versions[i].Release)
	}
	for i := range p.Steps {
		if p.Steps[i].Verb == "upgrade" {
			names = append(names, p.Steps[i].Word)
		}
	}
	var list []string
	for _, name := range names {
		if a, _, _ := model.RunAs(name); a.Version != "" && !slices.Contains(list, a.Version) {
			list = append(list, a.Version)
		}
	}
	return list
}

// clientsIn returns the clients of a plan, each once.
func clientsIn(p *plan.Plan) []model.Client {
	var list []model.Client
	for i := range p.SDKs {
		if c, err := model.ParseClient(cmp.Or(p.SDKs[i].Client, "sdk-golang")); err == nil && !slices.Contains(list, c) {
			list = append(list, c)
		}
	}
	return list
}

// unknownVersionDoubts returns a doubt (a reason to distrust a passing run) for each version of OpenZiti or of a
// client in the scenario that the model does not represent, because it is too new, too old, or was never released.
// tested is the version under test, or empty.
func unknownVersionDoubts(p *plan.Plan, tested string) []Doubt {
	var list []Doubt
	add := func(program, label, name, version string) {
		switch nearest, status := facts.Known(program, version); status {
		case facts.Newer:
			list = append(list, Doubt{Played: "as " + label + " " + nearest,
				Why: fmt.Sprintf("%s is newer than what Gyre knows, of %s", name, facts.Read(program).Day)})
		case facts.Missing:
			list = append(list, Doubt{Played: strings.TrimSpace("as " + label + " " + nearest),
				Why: name + " is no release that Gyre knows"})
		case facts.Released: // The model represents this version.
		}
	}
	oldest := facts.Releases()[0].First
	for _, version := range versionsIn(p, tested) {
		if facts.Older(version, oldest) {
			list = append(list, Doubt{Played: "in the model of " + oldest, Why: version + " is older, and hosts in another way"})
			continue
		}
		add("ziti", "OpenZiti", version, version)
	}
	for _, c := range clientsIn(p) {
		add(c.Program, c.Program, c.Name, c.Version)
	}
	return list
}
