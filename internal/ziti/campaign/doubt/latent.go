package doubt

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"gyre/checker/verdict"
	"gyre/internal/zitibase/facts"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// Some bugs strike only by chance, or depend on what a scenario does not say. A version first runs without them and
// then with them. A property that fails only in the second run is reported as not known.

// latentBug is a bug that strikes only by chance, or in circumstances that a scenario does not specify.
type latentBug struct {
	play.Supposed
	topic Topic
	says  string
}

// latentBugs returns the bugs of the scenario's OpenZiti versions and clients that a normal run leaves switched off,
// because they strike only by chance or in circumstances that a scenario does not specify. Each has the option that
// switches it on, and a sentence for the report. tested is the version under test. If the scenario involves no specific
// version, the result is nil.
func latentBugs(p *plan.Plan, tested string) []latentBug {
	var list []latentBug
	var seen model.Switches
	// addRace adds bug b of a version or client (who) if it is a race that is not listed yet.
	addRace := func(who string, b model.Bug) {
		if info := b.Info(); info.Race != "" && !seen.Has(b) {
			seen = seen.With(b)
			list = append(list, latentBug{play.Supposed{Races: model.SwitchesOf(b)},
				Topic{Kind: "race-" + b.String(), Version: who},
				fmt.Sprintf("%s has a race (%s): %s", who, bugAndReport(b), info.Race)})
		}
	}
	versions := VersionsIn(p, tested)
	if versions == nil { // an algorithm of the model, rather than a real version, has no hidden bugs
		return nil
	}
	for _, version := range versions {
		// LackingBugs lists the bugs that the version has and its simulation lacks.
		for _, b := range model.LackingBugs(version) {
			addRace(version, b)
		}
	}
	// Clients have two such bugs. One is the race B52, in the versions that facts lists.
	b52 := facts.Of(model.B52.String())
	for _, c := range ClientsIn(p) {
		if b52.HasProgram(c.Program, c.Version) {
			addRace(c.Name, model.B52)
		}
		// The other is a login that hangs only if the controller has no OIDC, which a scenario does not specify.
		for _, f := range model.ClientCatalogue() {
			if f.Fault == model.LegacyLoginHangs && c.Switches().Has(f.Fault) {
				list = append(list, latentBug{play.Supposed{LegacyLogin: true}, Topic{Kind: "legacy-login", Version: c.Name},
					fmt.Sprintf("%s %s (%s)", c.Name, f.What, f.Issue)})
			}
		}
	}
	return list
}

// bugAndReport names a bug and its report, if it has one.
func bugAndReport(b model.Bug) string {
	return strings.TrimSuffix(b.String()+", "+b.Info().Issue, ", none")
}

// Races checks whether run o passed only by luck. It reruns the scenario with its latent bugs (races
// that are normally switched off) switched on. It returns a doubt (a warning for the report) about the first bug
// that breaks a property which o did not violate.
func Races(p *plan.Plan, o *play.Outcome, version string) []Doubt {
	bugs := latentBugs(p, version)
	cutShort := o.Fault != nil || o.Limit != nil
	nothingHappens := len(p.Steps)+len(p.Twins) == 0 // Every latent bug needs some fault or action to trigger it.
	if bugs == nil || cutShort || nothingHappens {
		return nil
	}

	var all play.Supposed
	for _, bug := range bugs {
		all.Races = all.Races.Union(bug.Races)
		all.LegacyLogin = all.LegacyLogin || bug.LegacyLogin
	}
	// A race whose code the run has not reached cannot change it.
	bugs = slices.DeleteFunc(bugs, func(bug latentBug) bool {
		return !bug.LegacyLogin && bug.Races.Intersect(o.Consulted).Empty()
	})
	// Usually all bugs together break nothing, and this one rerun saves the others.
	areHarmless := sync.OnceValue(func() bool { return len(newlyViolatedWith(o, all, version)) == 0 })
	if len(bugs) > 1 && areHarmless() {
		return nil
	}
	for _, bug := range bugs {
		if properties := newlyViolatedWith(o, bug.Supposed, version); len(properties) > 0 && !areHarmless() {
			why := bug.says + ". That breaks " + strings.Join(properties, ", ")
			return []Doubt{{Topic: bug.topic.of(properties), RunAs: "without bad luck", Why: why, Breaks: properties}}
		}
	}
	return nil
}

// newlyViolatedWith repeats run o, and switches on those of the assumed bugs that the given version of OpenZiti has. It
// returns the properties that only the rerun violates, or nil if the rerun cannot be completed.
func newlyViolatedWith(o *play.Outcome, assumed play.Supposed, version string) []string {
	assumed.Version = version
	rerun, err := o.Supposing(assumed)
	if err != nil || rerun.Fault != nil {
		return nil
	}
	broken := rerun.Violated()
	// With bug B42 a controller takes a connected router for offline and routes no call to it. No checker
	// sees that, so any change of the run counts as a violation of "reachable".
	hasRace := assumed.Races.Has(model.B42) && rerun.Consulted.Has(model.B42)
	if hasRace && !slices.Contains(broken, "reachable") && rerun.HasOtherEvents(o) {
		broken = append(broken, "reachable")
	}
	violatedBefore := func(property string) bool { return o.Report.Verdict(property).Status == verdict.Violated }
	return slices.DeleteFunc(broken, violatedBefore)
}
