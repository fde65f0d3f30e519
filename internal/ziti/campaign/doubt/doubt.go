// Package doubt finds the reasons why the result of a run of the model may not be that of OpenZiti:
// versions that were not read, faults and gaps that the model does not simulate, and races that it leaves to luck.
// Whatever prints a verdict on a version asks it, and says "not known" if there is one.
package doubt

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/zitibase/facts"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// Doubt is a reason why a run proves less than it seems to: it involves a version that Gyre does not know,
// or a bug that was not simulated.
type Doubt struct {
	Topic  Topic
	RunAs  string   // what was run instead: as OpenZiti v2.0.9
	Why    string   // v2.0.10 is newer than what Gyre knows, of 21 December 2026
	Breaks []string // the properties that may fail although they hold in the run; none: all
	Causes []string // the properties that may hold although the run violates them
}

// Of returns all doubts about a run, the gravest first. tested is the version under test, or empty
// if that is a release of the model. It may run the scenario several times more.
func Of(o *play.Outcome, tested string) []Doubt {
	if o.Plan == nil {
		return nil
	}
	if Violates(o, nil) {
		return Violations(o, tested)
	}
	return withinBudget(o, func(o *play.Outcome) []Doubt {
		return slices.Concat(UnknownVersions(o.Plan, tested), Faults(o, tested), Lacking(o, tested),
			Gaps(o.Plan, o, tested), Races(o.Plan, o, tested))
	})
}

// About is Of for the version that the algorithm of the run names.
func About(o *play.Outcome) []Doubt {
	if o.Fault != nil {
		return nil
	}
	return Of(o, o.Algorithm.Version)
}

// Status returns the status of a verdict, or unknown if a doubt concerns it.
func Status(v *verdict.Verdict, doubts []Doubt) verdict.Status {
	about := func(d Doubt) bool { return d.Breaks == nil || slices.Contains(d.Breaks, v.Property) }
	causes := func(d Doubt) bool { return slices.Contains(d.Causes, v.Property) }
	if v.Status == verdict.Holds && slices.ContainsFunc(doubts, about) ||
		v.Status == verdict.Violated && slices.ContainsFunc(doubts, causes) {
		return verdict.Unknown
	}
	return v.Status
}

// VersionsIn returns the distinct versions of OpenZiti that any node runs in a scenario: the version under test,
// which may be empty, those pinned to nodes, and the targets of upgrades.
func VersionsIn(p *plan.Plan, tested string) []string {
	var list []string
	for _, name := range append([]string{cmp.Or(p.OwnVersion(), tested)}, ReleasesIn(p)...) {
		if a, _, _ := model.RunAs(name); a.Version != "" && !slices.Contains(list, a.Version) {
			list = append(list, a.Version)
		}
	}
	return list
}

// ReleasesIn returns the versions and releases that a scenario pins nodes to, or upgrades them to.
func ReleasesIn(p *plan.Plan) (names []string) {
	for i := range p.Versions {
		names = append(names, p.Versions[i].Release)
	}
	for i := range p.Steps {
		if p.Steps[i].Verb == "upgrade" {
			names = append(names, p.Steps[i].Word)
		}
	}
	return names
}

// ClientsIn returns the clients of a plan, each once.
func ClientsIn(p *plan.Plan) []model.Client {
	var list []model.Client
	for i := range p.SDKs {
		if c, err := model.ParseClient(cmp.Or(p.SDKs[i].Client, "sdk-golang")); err == nil && !slices.Contains(list, c) {
			list = append(list, c)
		}
	}
	return list
}

// UnknownVersions returns a doubt (a reason to distrust a passing run) for each version of OpenZiti or of a
// client in the scenario that the model does not represent, because it is too new, too old, or was never released.
// tested is the version under test, or empty.
func UnknownVersions(p *plan.Plan, tested string) []Doubt {
	var list []Doubt
	add := func(program, label, name, version string) {
		switch nearest, status := facts.Known(program, version); status {
		case facts.Newer:
			list = append(list, Doubt{Topic: unknown(name), RunAs: "as " + label + " " + nearest,
				Why: fmt.Sprintf("%s is newer than what Gyre knows, of %s", name, facts.Read(program).Day) +
					prereleaseHint(name, tested)})
		case facts.Missing:
			list = append(list, Doubt{Topic: unknown(name), RunAs: strings.TrimSpace("as " + label + " " + nearest),
				Why: name + " is no release that Gyre knows"})
		case facts.Released: // The model represents this version.
		}
	}
	oldest := facts.Releases()[0].First
	for _, version := range VersionsIn(p, tested) {
		if facts.Older(version, oldest) {
			list = append(list, Doubt{Topic: unknown(version), RunAs: "in the model of " + oldest,
				Why: version + " is older, and hosts in another way"})
			continue
		}
		add("ziti", "OpenZiti", version, version)
	}
	for _, c := range ClientsIn(p) {
		if oldest := facts.OldestRead(c.Program); facts.Older(c.Version, oldest) {
			list = append(list, Doubt{Topic: unknown(c.Name), RunAs: "with the rules of later versions", Why: fmt.Sprintf(
				"%s is older than %s, the oldest whose way of hosting was read", c.Name, oldest)})
			continue
		}
		add(c.Program, c.Program, c.Name, c.Version)
	}
	return list
}

// prereleaseHint says how to run the model that is named after a version, and was written from a prerelease of it. It
// returns "" if there is none, or if the version is not the one under test.
func prereleaseHint(version, tested string) string {
	if a, ok := model.LookupAlgorithm("ziti-" + strings.TrimPrefix(version, "v")); ok && version == tested {
		return " (for the model of its prerelease, write -a " + a.Name + ")"
	}
	return ""
}
