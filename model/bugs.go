package model

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/sim"
)

// Bug is the number of a bug in the catalogue: 24 is B24.
type Bug uint8

// BugsMax is the highest possible number.
const BugsMax = 63

// String renders a bug as B24, or by its name if the catalogue gives it one.
func (b Bug) String() string { return b.baseInfo().label() }

func (i BugInfo) label() string { return cmp.Or(i.Name, fmt.Sprintf("B%02d", uint8(i.Bug))) }

// matchesName reports whether a word means the bug: B05, b5, or its name.
func (i BugInfo) matchesName(word string) bool {
	return strings.EqualFold(word, i.label()) || i.Name == "" && strings.EqualFold(word, fmt.Sprintf("B%d", uint8(i.Bug)))
}

// Info returns the row of a bug. A bug without a row gets one with nothing but the number.
func (b Bug) Info() BugInfo { return findBugInfo(Catalogue(), b) }

// baseInfo is like Info, but without the issue and the commits, which come from package facts.
func (b Bug) baseInfo() BugInfo { return findBugInfo(baseCatalogue(), b) }

func findBugInfo(rows []BugInfo, b Bug) BugInfo {
	for _, i := range rows {
		if i.Bug == b {
			return i
		}
	}
	return BugInfo{Bug: b}
}

// BugInfo is a row of the catalogue. Some releases have a switch for the bug, and some always have it.
type BugInfo struct {
	Bug      Bug
	Name     string    // only of rows without a number
	Issue    string    // ziti#3609, edge#1512 of openziti/edge, or none
	Source   string    // the commits of OpenZiti that introduced and fixed it, and their versions
	Belief   string    // the wrong assumption behind the bug, in one line
	Releases []Release // releases with a switch for the bug; Scenario shows it in the first
	Inherent []Release // releases that always have the bug; if no release has a switch, Scenario shows it in the first
	With     Bugs      // other bugs that Scenario needs to show it
	Scenario string    // the built-in scenario that shows it
	Property string    // the property that Scenario violates with the bug
	Rung     string    // kind of evidence; score if nothing is violated, but the run is slower or does more
	Contrast string    // an algorithm in which Scenario holds; by default the release without the bug
	Cure     bool      // this is not a bug but a part of a fix
	Race     string    // what has to coincide upstream. The switch supposes that it always does
	Reason   string    // if Scenario does not show all of it: why
}

// ShownIn returns the name of the simulated algorithm in which the bug's built-in scenario reproduces the bug, or "" if
// there is no scenario.
func (i BugInfo) ShownIn() string {
	switch {
	case i.Scenario == "":
		return ""
	case len(i.Releases) > 0:
		// Take the first release in which the bug can be switched on. Switch it on, with the bugs that it needs (i.With).
		const noneDisabled, noneFixed = 0, 0
		bugs := i.With.With(i.Bug)
		v, err := algorithmOf(i.Releases[0]).Variant(bugs, noneDisabled, noneFixed)
		sim.Assert(err == nil, "catalogue: %v", err)
		return v.Name
	default: // Take the first release that always has the bug.
		return algorithmOf(i.Inherent[0]).Name
	}
}

// HoldsIn returns the name of the algorithm in which Scenario does not show the bug.
func (i BugInfo) HoldsIn() string {
	if i.Contrast == "" && i.Scenario != "" {
		return algorithmOf(append(i.Releases, i.Inherent...)[0]).Name
	}
	return i.Contrast
}

func algorithmOf(r Release) Algorithm {
	for _, a := range Algorithms() {
		if a.Release == r {
			return a
		}
	}
	return Algorithm{}
}

// HasSwitch reports whether the bug can be switched on in a release.
func (i BugInfo) HasSwitch(r Release) bool { return slices.Contains(i.Releases, r) }

// SwitchedIn lists the releases in which the bug can be switched on.
func (i BugInfo) SwitchedIn() string { return joinReleaseNames(i.Releases, "no release") }

// AlwaysIn lists the releases that always have the bug. The list may be empty.
func (i BugInfo) AlwaysIn() string { return joinReleaseNames(i.Inherent, "") }

// joinReleaseNames lists the names of releases, oldest first and separated by commas. It returns ifEmpty if there
// are no releases.
func joinReleaseNames(releases []Release, ifEmpty string) string {
	var names []string
	for _, a := range Algorithms() {
		if slices.Contains(releases, a.Release) {
			names = append(names, a.Name)
		}
	}
	if len(names) == 0 {
		return ifEmpty
	}
	return strings.Join(names, ", ")
}

// Bugs is a set of bugs.
type Bugs uint64

// Has reports whether a bug is in the set.
func (s Bugs) Has(b Bug) bool { return s>>b&1 == 1 }

// BugsOf returns a set of bugs.
func BugsOf(list ...Bug) Bugs {
	var s Bugs
	for _, b := range list {
		s = s.With(b)
	}
	return s
}

// With returns the set with a bug in it.
func (s Bugs) With(b Bug) Bugs { return s | 1<<b }

// List returns the bugs of the set in order.
func (s Bugs) List() []Bug {
	var list []Bug
	for b := Bug(1); b <= BugsMax; b++ {
		if s.Has(b) {
			list = append(list, b)
		}
	}
	return list
}

// String renders the set as B24,B26.
func (s Bugs) String() string {
	var names []string
	for _, b := range s.List() {
		names = append(names, b.String())
	}
	return strings.Join(names, ",")
}

// ParseBugs parses a comma-separated list of ids of modelled OpenZiti bugs, as in B24,B26, in upper or lower case.
// An empty text is the empty set. For an unknown id, the error lists the valid ones.
func ParseBugs(text string) (Bugs, error) {
	var bugs Bugs
	if text == "" {
		return bugs, nil
	}
	// Only bugs that some release can switch on are accepted.
	rows := slices.DeleteFunc(baseCatalogue(), func(i BugInfo) bool { return i.Releases == nil })
	for word := range strings.SplitSeq(text, ",") {
		at := slices.IndexFunc(rows, func(i BugInfo) bool { return i.matchesName(strings.TrimSpace(word)) })
		if at < 0 {
			var have []string
			for _, i := range rows {
				have = append(have, i.label())
			}
			return 0, fmt.Errorf("unknown bug %q (have %s)", word, strings.Join(have, ", "))
		}
		bugs = bugs.With(rows[at].Bug)
	}
	return bugs, nil
}
