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

// HasFixSwitches reports whether the fixes of the documented bugs can be switched on in r, so that an experiment can
// attribute a violation to one of those bugs.
func (r Release) HasFixSwitches() bool { return slices.Contains(currentReleases(), r) }

// Fixes returns the fixes of documented bugs that r has without a switch.
func (r Release) Fixes() (fixes Switches) {
	if r <= Ziti210 || !r.HasFixSwitches() {
		return fixes
	}
	for _, a := range currentAlgorithms() {
		if a.Release <= r {
			fixes = fixes.Union(a.fixes)
		}
	}
	return fixes
}
