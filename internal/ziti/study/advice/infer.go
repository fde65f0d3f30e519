package advice

import (
	"slices"

	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/study/coldstart"
	"gyre/internal/zitibase/facts"
	"gyre/model"
)

// inferBugs names the bugs of a version that attribution cannot switch off. It tries the strongest evidence first, and
// needs the results of findUpgrade.
func (s *search) inferBugs() []Diagnosis {
	if start := coldstart.Of(s.failure.Outcome, new(s.failure.Report.Verdict(s.failure.Property))); start != nil &&
		start.Bug != nil {
		return describe([]string{start.Bug.String()}, "")
	}
	if s.cured == "" {
		if names := s.bugsIn(model.Newest().Name); len(names) > 0 {
			return describe(names, "the newest release fails in the same way, and this fix cures it there")
		}
		return s.bugsFixedLately()
	}
	if names := s.switchesOfNamedVersions(); names != nil {
		return describe(names, "")
	}
	if bugs := s.bugsSeenInRun(); bugs != nil {
		return bugs
	}
	names := s.fixedBugs(s.cured)
	if names == nil { // That version may pass only because it has other timeouts.
		names = s.fixedBugs(facts.Read("ziti").Newest)
	}
	if names == nil {
		return s.bugsFixedLately()
	}
	return describe(names, elsewhere)
}

// bugsFixedLately attributes the same failure in the first release that has fixes as switches, if the newest has fixed
// one of its bugs.
func (s *search) bugsFixedLately() []Diagnosis {
	const first = "ziti-2.1.0"
	names, fixed := s.bugsIn(first), model.Newest().Fixes().Names()
	if !slices.ContainsFunc(names, func(name string) bool { return slices.Contains(fixed, name) }) {
		return nil
	}
	return describe(names, first+" fails in the same way, and this fix cures it there")
}

// elsewhere is the evidence of showsElsewhere.
const elsewhere = "a release that passes fails in the same way if it is given the bug"

// fixedBugs names the bugs that cause the failure elsewhere, among those that the failing version has and a later one
// lacks.
func (s *search) fixedBugs(later string) (names []string) {
	for _, bug := range model.Catalogue() {
		fact, lacksSDK := facts.Of(bug.Bug.String()), len(s.Plan.SDKs) == 0 && model.OnlySDKs().Has(bug.Bug)
		isFixed := fact.In == "ziti" && fact.Has(s.from) && !fact.Has(later)
		isSimulated := !slices.Contains(model.LackingBugs(s.from), bug.Bug)
		if isFixed && !lacksSDK && isSimulated && s.showsElsewhere(bug) && !s.failsWithout(bug.Bug) {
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

// bugsIn attributes the same failure in a release that has its fixes as switches. It leaves out the bugs
// that are known to be younger than the failing version.
func (s *search) bugsIn(release string) []string {
	if attribution.Covers(s.failure.Algorithm) && !s.Plan.NamesVersions() {
		return nil // Attribution has tried these fixes already.
	}
	property := s.failure.Property
	names, ok := s.openBugs[release+property]
	if !ok {
		in := s.allAt(release)
		if o := s.run(in, s.failure.Seed); o != nil && resultOf(policy.Decide(o)).violates(s.isFailure) {
			names, _ = s.attribute(in, o.Outcome) // Too large a run gets no name.
		}
		if s.openBugs == nil {
			s.openBugs = map[string][]string{}
		}
		s.openBugs[release+property] = names
	}
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		fact := facts.Of(name)
		return fact.In == "ziti" && !fact.Unknown && !slices.ContainsFunc(s.versions(), fact.Has)
	})
}
