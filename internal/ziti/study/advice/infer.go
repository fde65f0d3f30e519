package advice

import (
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/study/coldstart"
	"gyre/model"
	"gyre/model/facts"
	"gyre/scenarios"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// emptyList is the bug that makes an upgrade disconnect the routers.
const emptyList = "ziti-2692"

// candidatesMax is how many bugs the weakest evidence may name.
const candidatesMax = 3

// reportedBugs are simulated, but have no row in the model's catalogue. Each needs a certain kind of scenario,
// in which newest is the newest version that a node has.
var reportedBugs = []struct {
	id       string // in package facts
	concerns func(p *plan.Plan, newest string) bool
}{
	{emptyList, func(p *plan.Plan, _ string) bool { return uses(p, "upgrade") && !p.Standalone }},
	{"ziti-3021", func(p *plan.Plan, _ string) bool { return uses(p, "restore") }},
	{"ziti-4018", func(p *plan.Plan, newest string) bool { return len(p.SDKs) > 0 && !facts.Older(newest, needsToken) }},
}

// needsToken is the first version whose controllers need the token that routers with ziti#4018 leave out (bb5cc51a9).
const needsToken = "v1.7.0"

func uses(p *plan.Plan, verb string) bool {
	return slices.ContainsFunc(p.Steps, func(d plan.Directive) bool { return d.Verb == verb })
}

// inferBugs names the bugs of a version that attribution cannot switch off. It tries the strongest evidence first, and
// needs the results of findUpgrade.
func (s *search) inferBugs() []Diagnosis {
	if start := coldstart.Of(s.failure.Outcome, new(s.failure.Report.Verdict(s.failure.Property))); start != nil &&
		start.Bug != nil {
		return describe([]string{start.Bug.String()}, "")
	}
	if s.cured == "" {
		return describe(s.bugsOfNewest(), "the newest release fails in the same way, and this fix cures it there")
	}
	if names := s.switchesOfNamedVersions(); names != nil {
		return describe(names, "")
	}
	boundary := "the failure ends with " + plain(s.cured) + ", which has the fix"
	newest := slices.MaxFunc(s.versions(), compareVersions)
	for _, bug := range reportedBugs {
		// A version that was only tried as a cure can fail for a bug of its own.
		fact := facts.Of(bug.id)
		isPresent := slices.ContainsFunc(s.versions(), fact.Has)
		if isPresent && bug.concerns(s.Plan, newest) && fact.Has(s.lastFailing) && !fact.Has(s.cured) {
			return describe([]string{bug.id}, boundary)
		}
	}
	if names := s.fixedBugs(s.showsElsewhere); names != nil {
		return describe(names, elsewhere)
	}
	if names := s.fixedBugs(s.fitsBoundary); names != nil {
		return describe(names, boundary)
	}
	return s.inferBeyondBoundary()
}

// elsewhere is the evidence of showsElsewhere.
const elsewhere = "a release that passes fails in the same way if it is given the bug"

// inferBeyondBoundary looks for bugs that the first version without the failure still has: it may pass only because it
// has other timeouts.
func (s *search) inferBeyondBoundary() []Diagnosis {
	few := func(names []string, evidence string) []Diagnosis {
		if len(names) > candidatesMax {
			names = slices.DeleteFunc(names, s.showsOnlyLater)
		}
		if len(names) > candidatesMax {
			return nil
		}
		return describe(names, evidence)
	}
	if s.passing != "" {
		if bugs := few(s.candidates(s.passing), plain(s.passing)+" has the fix, and passes"); bugs != nil {
			return bugs
		}
	}
	s.cured = facts.Read("ziti").Newest
	if names := s.fixedBugs(s.showsElsewhere); names != nil || s.passing == "" {
		return few(names, elsewhere)
	}
	for _, later := range spansAfter(s.Plan, s.passing) {
		in := s.setupOf(atLeast(later.first), atLeast(later.first))
		if names := s.candidates(later.first); names != nil && s.isFreeOf(in, s.isFailure) {
			return few(names, plain(later.first)+" has the fix, and passes")
		}
	}
	return nil
}

// showsOnlyLater reports whether the property that a bug breaks was violated long after the failure, which makes the
// bug an unlikely cause of it.
func (s *search) showsOnlyLater(name string) bool {
	failedAt := s.failure.Report.Verdict(s.failure.Property).At
	return slices.ContainsFunc(model.Catalogue(), func(bug model.BugInfo) bool {
		return bug.Bug.String() == name && s.failure.Report.Verdict(bug.Property).At.Sub(failedAt) > sim.Minute
	})
}

// candidates names the bugs that fit the failure, and that a version has fixed. An outage is often a missing
// terminator, so the bugs that cause those fit it.
func (s *search) candidates(version string) []string {
	s.lastFailing, s.cured = s.from, version
	return s.fixedBugs(func(bug model.BugInfo) bool {
		return s.fitsBoundary(bug) || bug.Property == "no-missing" && s.failure.Property == "reachable"
	})
}

// fixedBugs names the bugs that meet a condition, among those that the failing version has and the cured one lacks.
func (s *search) fixedBugs(meets func(model.BugInfo) bool) (names []string) {
	for _, bug := range model.Catalogue() {
		fact, lacksSDK := facts.Of(bug.Bug.String()), len(s.Plan.SDKs) == 0 && model.OnlySDKs().Has(bug.Bug)
		isFixed := fact.In == "ziti" && fact.Has(s.from) && !fact.Has(s.cured)
		modelsAgree := slices.Contains(slices.Concat(model.LackingBugs(s.from), model.SurplusBugs(s.cured)), bug.Bug)
		if isFixed && !lacksSDK && !modelsAgree && meets(bug) && !s.failsWithout(bug.Bug) {
			names = append(names, fact.ID)
		}
	}
	return names
}

// failsWithout reports whether the failing version can switch a bug off, and its seed then fails all the same.
func (s *search) failsWithout(bug model.Bug) bool {
	in := s.setupOf(unchanged, unchanged)
	on := in.algorithm.Switches()
	if s.Plan.NamesVersions() || !on.Has(bug) {
		return false
	}
	in.algorithm, _ = in.algorithm.WithSwitches(on.Without(bug)) // Turning a switch off cannot fail.
	return s.try(in, s.failure.Seed).violates(s.isFailure)
}

// switchesOfNamedVersions returns a minimal set of bugs that must be switched off, in a version which the scenario
// names, for the failure to vanish.
func (s *search) switchesOfNamedVersions() []string {
	failing, _, _ := model.ForVersion(s.from)
	without := func(off model.Switches) setup {
		a, _ := failing.WithSwitches(failing.Switches().Minus(off)) // Turning switches off cannot fail.
		rename := func(name string) string {
			if versionOf(name) == s.from {
				return a.Name
			}
			return name
		}
		return s.setupOf(rename, rename)
	}
	blamed := failing.Switches()
	if !s.Plan.NamesVersions() || blamed.Empty() || !s.differ(without(model.Switches{}), without(blamed)) {
		return nil
	}
	for _, bug := range blamed.List() {
		fewer := without(blamed.Without(bug))
		passes := func(r result) bool { return r.isFreeOf(s.isFailure) }
		if passes(s.try(fewer, s.failure.Seed)) && s.always(fewer, fewSeeds, passes) {
			blamed = blamed.Without(bug)
		}
	}
	return blamed.Names()
}

// showsElsewhere reports whether a bug causes the failure in a release that has it as a switch.
func (s *search) showsElsewhere(bug model.BugInfo) bool {
	if bug.Releases == nil || bug.Scenario == "" {
		return false
	}
	return s.differ(s.allAt(bug.ShownIn()), s.allAt(bug.HoldsIn()))
}

// allAt returns the scenario with every node at one release of the model.
func (s *search) allAt(algorithm string) setup {
	rename := func(string) string { return algorithm }
	return s.setupOf(rename, rename)
}

// differ reports whether the failure occurs with a bug, for its own seed or the next, and for no seed without the bug.
func (s *search) differ(with, without setup) bool {
	seed := s.failure.Seed
	return (s.try(with, seed).violates(s.isFailure) || s.try(with, seed+1).violates(s.isFailure)) &&
		s.isFreeOf(without, s.isFailure)
}

// fitsBoundary reports whether the model loses a bug just where it loses the failure, and the bug is documented to
// violate a property that the run violates.
func (s *search) fitsBoundary(bug model.BugInfo) bool {
	fact := facts.Of(bug.Bug.String())
	if !fact.Has(s.lastFailing) && !slices.Contains(model.SurplusBugs(s.lastFailing), bug.Bug) {
		return false
	}
	violates := func(property string) bool {
		v := s.failure.Report.Verdict(property)
		return v.Status == verdict.Violated && v.Early == s.failure.isEarly()
	}
	return bug.Rung != "score" && violates(bug.Property) ||
		slices.ContainsFunc(scenarios.Reports(), func(r scenarios.Report) bool {
			return r.Fact == fact.ID && violates(r.Property)
		})
}

// bugsOfNewest attributes the same failure in the newest release, which has its fixes as switches. It leaves out the
// bugs that are known to be younger than the failing version.
func (s *search) bugsOfNewest() []string {
	if attribution.Covers(s.failure.Algorithm) && !s.Plan.NamesVersions() {
		return nil // Attribution has tried these fixes already.
	}
	property := s.failure.Property
	names, ok := s.openBugs[property]
	if !ok {
		newest, _, _ := model.ForVersion(facts.Read("ziti").Newest)
		in := s.allAt(newest.Name)
		if o := s.run(in, s.failure.Seed); o != nil && resultOf(o).violates(s.isFailure) {
			names, _ = attribution.Diagnose(o, property, s.rerun(s.failure, in.set)) // Too large a run gets no name.
		}
		if s.openBugs == nil {
			s.openBugs = map[string][]string{}
		}
		s.openBugs[property] = names
	}
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		fact := facts.Of(name)
		return fact.In == "ziti" && !fact.Unknown && !slices.ContainsFunc(s.versions(), fact.Has)
	})
}
