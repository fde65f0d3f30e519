package model

import (
	"fmt"
	"slices"
	"strings"

	"gyre/internal/zitibase/facts"
	"gyre/sim"
)

// Versions is a range of OpenZiti versions that one release of the model represents.
type Versions struct {
	First, Last string
	Release     Release
	Extra       Switches // bugs that these versions have and the model's release does not
	Fixed       Switches // bugs that the model's release has and these versions have fixed
	Set         []string // settings in which these versions differ from the model's release
	HA          bool     // a router's file decides which tunneler it runs

	exponentialCredit bool // see Config.CreditsExponentially
}

// AllVersions returns the OpenZiti versions that the model represents, oldest first. Which bugs they have follows from
// commits: see package facts.
func AllVersions() []Versions {
	var list []Versions
	for _, r := range facts.Releases() {
		list = append(list, mapToRelease(r))
	}
	return list
}

// mapToRelease finds the release of the model that stands for a range of OpenZiti versions, and computes how those
// versions differ from it: in the bugs that they have, and in their settings.
func mapToRelease(upstream facts.Release) Versions {
	versions := Versions{First: upstream.First, Last: upstream.Last, Release: Ziti100}
	// upstream.Facts lists what is true of these versions: ids of bugs, names of features, and names of the model's
	// releases that they have reached. The newest of those releases is the match.
	has := map[string]bool{}
	for id := range strings.FieldsSeq(upstream.Facts) {
		has[id] = true
	}
	for _, a := range Algorithms() {
		if has[a.Name] {
			versions.Release = a.Release
		}
	}
	versions.compareBugs(has)
	versions.compareSettings(has)
	return versions
}

// compareBugs finds the bugs in which the real versions differ from the simulated release v.Release. Those that only
// the versions have go into v.Extra, and those that only the release has into v.Fixed. The keys of has include the ids
// of the versions' bugs.
func (v *Versions) compareBugs(has map[string]bool) {
	var inVersions Switches
	inRelease := v.Release.SDKBugs()
	for i := range switchTable {
		row := &switchTable[i]
		if row.Kind != KnownBug || row.fact != "" {
			continue // Only a bug with a fact of its own is tracked by version.
		}
		if has[row.Name] {
			inVersions = inVersions.With(row.Switch)
		}
		if slices.Contains(row.inherent, v.Release) {
			inRelease = inRelease.With(row.Switch)
		}
	}
	v.Extra = inVersions.Minus(inRelease)
	v.Fixed = inRelease.Minus(inVersions)
}

// compareSettings finds the settings that make the simulated release v.Release behave like the real versions, whose
// features are the keys of has. It appends them to v.Set as name=value. It must run after compareBugs.
func (v *Versions) compareSettings(has map[string]bool) {
	// In some versions a router's file decides whether it runs the tunneler for high availability. Later ones always do.
	v.HA = has["ha.enabled"]
	v.exponentialCredit = has["exponential-credit"]
	if v.Release == Ziti118 && !v.HA {
		v.Set = append(v.Set, "ha=1")
	}
	// These versions already have the defaults of a later release.
	if has["raft-timeouts"] && v.Release < Ziti140Pre {
		v.Set = append(v.Set, "raft-heartbeat=3s", "raft-election=5s", "raft-lease=3s")
	}
	if has["snapshot-every"] && v.Release < Ziti180 {
		v.Set = append(v.Set, "snapshot-every=500")
	}
	// A setting simulates the fix of bug B26, so that bug is no difference between the versions and the release.
	if v.Fixed.Has(B26) {
		v.Fixed = v.Fixed.Without(B26)
		v.Set = append(v.Set, "leader-confirms=1")
	}
	// These versions lack raft's pre-vote, which the release has.
	if !has["pre-vote"] && v.Release == Ziti110 {
		v.Set = append(v.Set, "pre-vote=0")
	}
}

// SurplusBugs returns the bugs that the release has and these versions have fixed.
func (v Versions) SurplusBugs() []Bug { return membersOf[Bug](v.Fixed) }

// Algorithm returns the model's release that represents these versions.
func (v Versions) Algorithm() Algorithm { return algorithmOf(v.Release) }

// switchableBugs returns the bugs of these versions that can be switched on in the model's release. A race is not,
// because its switch makes it go wrong every time.
func (v Versions) switchableBugs() Switches {
	var on Switches
	for _, b := range v.Extra.List() {
		if row := rowOf(b); slices.Contains(row.Releases, v.Release) && row.race == "" {
			on = on.With(b)
		}
	}
	return on
}

// Differences describes for the user how these OpenZiti versions differ from the simulated release that stands for
// them: the command-line flags that close the gap, the bugs that they have fixed, and those that no flag can add.
// Each of the settings is a name=value pair, and is shown as a --set flag.
func (v Versions) Differences(settings []string) string {
	var parts, flags []string
	if on := v.switchableBugs(); !on.Empty() {
		flags = append(flags, "--bug "+on.String())
	}
	for _, s := range settings {
		flags = append(flags, "--set "+s)
	}
	if flags != nil {
		parts = append(parts, "with "+strings.Join(flags, " "))
	}
	backported := fixesIn(v.First).OfKind(SuspectFix).Minus(v.Algorithm().Fixes())
	if fixed := v.Fixed.Union(backported); !fixed.Empty() {
		parts = append(parts, "without "+fixed.String())
	}
	if missing := v.Extra.Minus(v.switchableBugs()); !missing.Empty() {
		parts = append(parts, "the model lacks "+missing.String())
	}
	if v.HA {
		parts = append(parts, "add --set ha=1 if its routers have ha.enabled")
	}
	return strings.Join(parts, "; ")
}

// ForVersion returns the algorithm that simulates an OpenZiti version, written v1.6.8, 1.6.8 or ziti-1.6.8. It is
// the modelled release that stands for the version, with the version's additional bugs switched on. An unknown
// version is treated like the nearest known one. ok is false if name is not a version.
//
// The note explains the choice to the user, including the settings that the version implies. It omits those that
// userSettings, a list of name=value, overrides.
func ForVersion(name string, userSettings ...string) (a Algorithm, note string, ok bool) {
	name = "v" + strings.TrimPrefix(strings.TrimPrefix(name, "ziti-"), "v")
	if facts.Numbers(name) == nil {
		return Algorithm{}, "", false
	}
	versions := versionsContaining(name)
	a = versions.Algorithm()
	note = describeChoice(name, versions.First, a)
	if d := versions.differencesForNote(name, userSettings); d != "" {
		note += " (" + d + ")"
	}
	if on := versions.switchableBugs(); !on.Empty() {
		var err error
		a, err = a.WithSwitches(on)
		sim.Assert(err == nil, "versions: %v", err)
	}
	a.Version = name
	return a, note, true
}

// differencesForNote describes how the named version, which is one of v, differs from the simulated release. It omits
// the settings that the user has chosen, and the bugs that cannot be switched on, which are reported where they matter.
func (v Versions) differencesForNote(name string, userSettings []string) string {
	if hasSetting(userSettings, "ha") {
		v.HA = false // Do not suggest that setting.
	}
	v.Extra = v.switchableBugs()
	return v.Differences(SettingsOf(name, userSettings...))
}

// describeChoice tells the user that the OpenZiti version name is run as the algorithm a, and why, if Gyre does not
// know that version. first is the oldest of the versions that a stands for.
func describeChoice(name, first string, a Algorithm) string {
	nearest, known := facts.Known("ziti", name)
	switch {
	case slices.Compare(facts.Numbers(name), facts.Numbers(first)) < 0:
		return fmt.Sprintf("%s is older than any version in the model, and is run as the nearest, %s", name, a.Name)
	case known == facts.Released:
		return fmt.Sprintf("%s is run as %s", name, a.Name)
	case known == facts.Newer:
		return fmt.Sprintf("%s is newer than what Gyre knows, of %s. It is run as %s: %s", name, facts.Read("ziti").Day,
			nearest, a.Name)
	default:
		return fmt.Sprintf("%s is in no release. It is run as %s: %s", name, nearest, a.Name)
	}
}

// SettingsOf returns the settings in which a version differs from the algorithm that represents it, as name=value. It
// leaves out those that are among the chosen ones. But ha=1 gives way only to itself, because a version that implies it
// has no ha.enabled to switch off. An algorithm that was not chosen by version has no settings.
func SettingsOf(version string, chosen ...string) []string {
	if version == "" {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(versionsContaining(version).Set), func(s string) bool {
		name, _, _ := strings.Cut(s, "=")
		if name == "ha" {
			return slices.Contains(chosen, s)
		}
		return hasSetting(chosen, name)
	})
}

// hasSetting reports whether a setting is in a list of name=value.
func hasSetting(list []string, name string) bool {
	return slices.ContainsFunc(list, func(s string) bool { return strings.HasPrefix(s, name+"=") })
}

// versionsContaining returns the range of OpenZiti versions that contains the given version, or else the range
// before it. For a version older than all ranges it returns the oldest range, but with the bugs that the given
// version had.
func versionsContaining(name string) Versions {
	version := facts.Numbers(name)
	all := facts.Releases()
	row := all[0]
	for _, r := range all {
		if slices.Compare(facts.Numbers(r.First), version) <= 0 {
			row = r
		}
	}
	if slices.Compare(version, facts.Numbers(row.First)) < 0 {
		// Facts is a space-separated list of the ids of bugs and features. Rebuild it for this version.
		row.Facts = ""
		for _, f := range facts.All() {
			if f.In == "ziti" && f.Had(version) {
				row.Facts += f.ID + " "
			}
		}
	}
	return mapToRelease(row)
}

// RunAs resolves a name that a scenario gives as a node's release: the name of an algorithm, or a version of OpenZiti.
// In the latter case, version is a number that orders OpenZiti's versions, and otherwise it is 0. ok is false if the
// name is neither.
func RunAs(name string) (a Algorithm, version uint64, ok bool) {
	a, ok = LookupAlgorithm(name)
	if ok {
		return a, 0, true
	}
	a, _, ok = ForVersion(name)
	if !ok {
		return a, 0, false
	}
	return a, versionNumber(a.Version), true
}

// versionNumber encodes a version as a number that grows with it.
func versionNumber(version string) (n uint64) {
	parts := facts.Numbers(version)
	for i, part := range parts {
		if i == len(parts)-1 {
			part = min(part, 999)
		}
		n = n*1000 + part
	}
	return n
}

// Runs reports whether the scenario has given this node a version from first to last.
func (c *Config) Runs(first, last string) bool {
	return c.Version != 0 && versionNumber(first) <= c.Version && c.Version <= versionNumber(last)
}

// Has reports whether the scenario has given this node a version that has the fact of package facts with this id.
func (c *Config) Has(id string) bool {
	return c.Version != 0 && slices.ContainsFunc(facts.Of(id).Ranges, func(r facts.Range) bool {
		return c.Runs(r.First, r.Last)
	})
}

// SetAlgorithm gives the node the switches on, and all in which the algorithm differs from its release without a
// switch: its Fixes, the absence of its version's SurplusBugs, and that version's way of crediting costs.
func (c *Config) SetAlgorithm(a Algorithm, on Switches) {
	version := a.Version
	c.switches = on.Union(a.Fixes())
	c.exponentialCredit = facts.Numbers(version) != nil && versionsContaining(version).exponentialCredit
	c.fixed = SurplusBugs(version)
}

// fixesIn returns the fixes of documented bugs that a version of OpenZiti contains.
func fixesIn(version string) (fixes Switches) {
	for _, f := range facts.All() {
		if f.In != "ziti" || !f.HasFix(version) {
			continue
		}
		isItsFix := func(row SwitchInfo) bool {
			return row.Kind == SuspectFix && row.Name == f.ID || row.Switch == OrderedEvents && row.fact == f.ID
		}
		if i := slices.IndexFunc(switchTable, isItsFix); i >= 0 {
			fixes.add(switchTable[i].Switch.position())
		}
	}
	return fixes
}

// Suppose switches on those of the supposed bugs that the version of this node has, and the supposed fixes.
func (c *Config) Suppose(version string) {
	if !c.Supposed.Empty() {
		inVersion := SwitchesOf(B52) // B52 is one of programs
		for _, b := range LackingBugs(version) {
			inVersion = inVersion.With(b)
		}
		c.SetSwitches(c.Switches().Union(c.Supposed.Intersect(inVersion)))
	}
}

// LackingBugs returns the bugs that a version has but that its simulation lacks.
func LackingBugs(version string) []Bug {
	if facts.Numbers(version) == nil {
		return nil
	}
	row := versionsContaining(version)
	return membersOf[Bug](row.Extra.Minus(row.switchableBugs()))
}

// SurplusBugs returns the bugs that a version has fixed, and that the release which stands for it has. A node of that
// version runs without them.
func SurplusBugs(version string) []Bug {
	if facts.Numbers(version) == nil {
		return nil
	}
	return versionsContaining(version).SurplusBugs()
}

// FullName returns the name by which a user chooses the algorithm: that of its model, such as ziti-1.1.8, or its
// version and any switches that the version lacks, such as 1.2.2 or 2.0.3+B24. It reads only Name and Version.
// ByFullName is its inverse.
func (a Algorithm) FullName() string {
	if a.Version == "" {
		return a.Name
	}
	named, _ := LookupAlgorithm(a.Name)
	released, _, _ := ForVersion(a.Version)
	return spell(strings.TrimPrefix(a.Version, "v"), named.Switches().Minus(released.Switches()))
}

// ByFullName returns the model or the version of OpenZiti that has the given FullName.
func ByFullName(name string) (Algorithm, bool) {
	if a, ok := LookupAlgorithm(name); ok {
		return a, true
	}
	for i := range len(name) + 1 {
		if i < len(name) && name[i] != '+' && name[i] != '-' {
			continue
		}
		released, _, isVersion := ForVersion(name[:i])
		added, hasSwitches := LookupAlgorithm(algorithmOf(released.Release).Name + name[i:])
		if isVersion && hasSwitches && added.Release == released.Release {
			a, err := released.WithSwitches(released.Switches().Union(added.Switches()))
			return a, err == nil
		}
	}
	return Algorithm{}, false
}
