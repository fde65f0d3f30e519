package model

import "slices"

// currentAlgorithms has ziti-2.1.0 and the releases after it, each of which is the one before it with further fixes.
func currentAlgorithms() []Algorithm {
	return slices.DeleteFunc(Algorithms(), func(a Algorithm) bool { return a.Release < Ziti210 || a.Release == Reference })
}

func currentReleases() (releases []Release) {
	for _, a := range currentAlgorithms() {
		releases = append(releases, a.Release)
	}
	return slices.Clip(releases) // Several rows of the catalogue append to one result.
}

// Newest returns the newest release of OpenZiti in Algorithms. Searches, baselines and property tests are about it.
func Newest() Algorithm {
	all := currentAlgorithms()
	return all[len(all)-1]
}

// fixedName is the name of the algorithm that Fixed returns.
const fixedName = "ziti-fixed"

// Fixed returns ziti-fixed: the newest release with Gyre's fixes for all of its documented bugs. Like the reference, it
// has to keep every property.
func Fixed() Algorithm {
	a := Newest()
	a.Source = "ours: " + a.Name + " with the fixes in docs/openziti/open-bugs.md"
	a.Name, a.switches, a.Belief = fixedName, allSuspectFixes(), "nothing that is known to be wrong"
	a.Known = "The newest release with Gyre's fixes for all of its documented bugs."
	return a
}

func allSuspectFixes() (all Switches) {
	for i := range switchTable {
		if row := &switchTable[i]; row.Kind == SuspectFix {
			all.add(row.Switch.position())
		}
	}
	return all
}

// spell returns the name of the variant of base in which the given switches are on.
func spell(base string, on Switches) string {
	for _, s := range on.List() {
		if _, isBug := s.(Bug); isBug {
			base += "+" + s.String()
		} else {
			base += "-" + s.String()
		}
	}
	return base
}

// HasFixSwitches reports whether the fixes of the documented bugs can be switched on in r, so that an experiment can
// attribute a violation to one of those bugs.
func (r Release) HasFixSwitches() bool { return slices.Contains(currentReleases(), r) }

// Fixes returns the fixes of documented bugs that the algorithm has without a switch: those of its release, and those
// that OpenZiti has backported to its version.
func (a Algorithm) Fixes() (fixes Switches) {
	if a.Version != "" {
		fixes = fixesIn(a.Version)
	}
	if a.Release <= Ziti210 || !a.Release.HasFixSwitches() {
		return fixes
	}
	for _, earlier := range currentAlgorithms() {
		if earlier.Release <= a.Release {
			fixes = fixes.Union(earlier.fixes)
		}
	}
	return fixes
}

func suspects(numbers ...Suspect) (set Switches) {
	for _, s := range numbers {
		set.add(s.position())
	}
	return set
}
