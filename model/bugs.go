package model

import (
	"cmp"
	"slices"
	"strings"

	"gyre/internal/zitibase/facts"
	"gyre/sim"
)

// Bug is the number of a bug in the catalogue: 24 is B24.
type Bug uint8

// String renders a bug as B24, or by its name if the catalogue gives it one.
func (b Bug) String() string { return rowOf(b).Name }

// Catalogue returns the known bugs in OpenZiti's handling of terminators, and OpenZiti's fixes that can be switched on.
// These are the rows of SwitchTable whose switch is a Bug, with their issues and commits from package facts.
func Catalogue() []BugInfo {
	var list []BugInfo
	all := facts.All()
	for _, row := range SwitchTable(KnownBug, UpstreamFix) {
		list = append(list, row.bugInfo(all))
	}
	return list
}

// Info returns the row of a bug. A bug without a row gets one with nothing but the number.
func (b Bug) Info() BugInfo {
	if row := rowOf(b); row.Kind != 0 {
		return row.bugInfo(facts.All())
	}
	return BugInfo{Bug: b}
}

func (i *SwitchInfo) bugInfo(all []facts.Fact) BugInfo {
	info := BugInfo{
		Bug: i.Switch.(Bug), Belief: i.What, Releases: slices.Clone(i.Releases), Inherent: slices.Clone(i.inherent),
		With: SwitchesOf(i.with...), Scenario: i.scenario, Property: i.property, Rung: i.rung, Contrast: i.contrast,
		Cure: i.Kind == UpstreamFix, Race: i.race, Reason: i.reason,
	}
	if !i.isNumbered() {
		info.Name = i.Name
	}
	id := cmp.Or(i.fact, i.Name)
	if at := slices.IndexFunc(all, func(f facts.Fact) bool { return f.ID == id }); at >= 0 {
		info.Issue, info.Source = all[at].Issue, all[at].Source
	}
	return info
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
	With     Switches  // other bugs that Scenario needs to show it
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
		v, err := algorithmOf(i.Releases[0]).WithSwitches(i.With.With(i.Bug))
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
