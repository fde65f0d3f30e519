package model

import (
	"slices"
	"strings"
	"testing"

	"gyre/internal/zitibase/facts"
)

// TestVersionRangesAreOrderedAndDistinct checks the table of versions. The ranges are in order and do not overlap, and
// each difference is one.
func TestVersionRangesAreOrderedAndDistinct(t *testing.T) {
	var last []uint64
	for _, v := range AllVersions() {
		from, to := facts.Numbers(v.First), facts.Numbers(v.Last)
		if from == nil || to == nil || slices.Compare(last, from) >= 0 || slices.Compare(from, to) > 0 {
			t.Errorf("%s to %s: no range after the one before", v.First, v.Last)
		}
		last = to
		for _, b := range membersOf[Bug](v.Extra) {
			if slices.Contains(b.Info().Inherent, v.Release) {
				t.Errorf("%s: %s has %s anyway", v.First, v.Algorithm().Name, b)
			}
		}
		for _, b := range membersOf[Bug](v.Fixed) {
			if !slices.Contains(b.Info().Inherent, v.Release) {
				t.Errorf("%s: %s does not have %s either", v.First, v.Algorithm().Name, b)
			}
		}
	}
}

// TestForVersion looks up versions as people write them.
func TestForVersion(t *testing.T) {
	for _, c := range []struct{ name, want, note string }{
		{
			"v1.1.7", "ziti-1.1.0",
			"v1.1.7 is run as ziti-1.1.0",
		},
		{
			"1.1.9", "ziti-1.1.8+B22", "v1.1.9 is run as ziti-1.1.8 (with --bug B22; " +
				"add --set ha=1 if its routers have ha.enabled)",
		},
		{
			"1.3.1", "ziti-1.1.8", "v1.3.1 is run as ziti-1.1.8 (with --set ha=1 --set raft-heartbeat=3s " +
				"--set raft-election=5s --set raft-lease=3s; without B19,B20,B23)",
		},
		{
			"ziti-1.6.8", "ziti-1.4.0", "v1.6.8 is run as ziti-1.4.0 (with --set snapshot-every=500 " +
				"--set leader-confirms=1)",
		},
		{"1.6.10", "ziti-1.8.0+B29+B57", "v1.6.10 is run as ziti-1.8.0 (with --bug B29,B57)"},
		{
			"v1.7.2", "ziti-1.4.0+B54+B55", "v1.7.2 is run as ziti-1.4.0 (with --bug B54,B55 --set snapshot-every=500 " +
				"--set leader-confirms=1)",
		},
		{
			"2.0.3", "ziti-2.1.0+B40+B44+B45+B46",
			"v2.0.3 is run as ziti-2.1.0 (with --bug B40,B44,B45,B46)",
		},
		{"2.1.0-pre2", "ziti-2.1.0", "v2.1.0-pre2 is run as ziti-2.1.0"},
		{"2.0.5", "ziti-2.1.0+B40", "v2.0.5 is run as ziti-2.1.0 (with --bug B40)"},
		{"2.0.8", "ziti-2.1.0+B40", "v2.0.8 is run as ziti-2.1.0 (with --bug B40; without S27,S59,S62,S64,S66)"},
		{"2.1.0-pre3", "ziti-2.1.0-pre4", "v2.1.0-pre3 is run as ziti-2.1.0-pre4"},
		{
			"2.2.0", "ziti-2.1.0-pre4",
			"v2.2.0 is newer than what Gyre knows, of 21 December 2026. It is run as v2.1.0-pre4: ziti-2.1.0-pre4",
		},
		{
			"1.6.99", "ziti-1.8.0", "v1.6.99 is newer than what Gyre knows, of 21 December 2026. It is run as v1.6.23: " +
				"ziti-1.8.0 (without B41,B49,S58,S61,S73,S74,S75)",
		},
		{"1.6.4", "ziti-1.4.0", "v1.6.4 is in no release. It is run as v1.6.3: ziti-1.4.0 (with --set " +
			"snapshot-every=500)"},
		{
			"0.28.4", "ziti-1.0.0+B15+B21+B53", "v0.28.4 is older than any version in the model, and is run as the " +
				"nearest, ziti-1.0.0 (with --bug B15,B21,B53; without B19)",
		},
		{"ziti-1.6", "", ""},
		{"reference", "", ""},
		{"1.6.x", "", ""},
	} {
		a, note, ok := ForVersion(c.name)
		if a.Name != c.want || note != c.note || ok != (c.want != "") {
			t.Errorf("%s: %s, %q, %v; want %s, %q", c.name, a.Name, note, ok, c.want, c.note)
		}
	}
}

func TestFullNameIsWhatTheUserHasWritten(t *testing.T) {
	names := []string{"reference-sync", "ziti-1.1.8", "ziti-1.4.0-pre", "2.0.3+B24", "2.0.3-S11", "2.1.0-pre1+B24-S03"}
	for _, v := range AllVersions() {
		names = append(names, v.First[1:], v.Last[1:])
	}
	for _, name := range names {
		if a, ok := ByFullName(name); !ok || a.FullName() != name {
			t.Errorf("ByFullName(%q) = %q, %t", name, a.FullName(), ok)
		}
	}
	for _, name := range []string{"", "+B24", "1.2.2-S11", "1.4.0-pre+x", "2.0.3+"} {
		if a, ok := ByFullName(name); ok {
			t.Errorf("ByFullName(%q) = %q", name, a.FullName())
		}
	}
}

// The expectations were read in the diffs of OpenZiti's commits, and do not come from the tables.
func TestWhichVersionHasWhichFix(t *testing.T) {
	versions := strings.Fields("1.6.20 1.6.21 1.6.22 1.6.23 1.7.2 2.0.3 2.0.4 2.0.5 2.0.6 2.0.7 2.0.8 2.0.9 " +
		"2.1.0-pre1 2.1.0-pre2 2.1.0-pre3 2.1.0-pre4")
	// Each version above has a letter: b if it has the bug, f if it has the fix, and - if it has never had the bug.
	for ids, want := range map[string]string{
		"B40":                 "bbbb b bbbbbbb bfff",
		"B42 B43":             "bbbf b bffffff bfff",
		"B45":                 "bbbb b bffffff bfff",
		"B44 B46":             "---- - bffffff bfff",
		"B56":                 "---- - bbfffff bbff",
		"B57":                 "bbff b fffffff ffff",
		"S59":                 "---- - -bbbfff -bff",
		"S27 S62 S64 S66":     "bbbb b bbbbfff bbff",
		"S58 S61 S73 S74 S75": "bbbf b bbbbbbf bbff",
		"no-controllers":      "bbbf b bbbbbbf bbff",
		"S02 S32 S46 S60 S65": "bbbb b bbbbbbf bbff",
		"S67":                 "---- - ----bbb --bb",
		"S68 S69 S79":         "---- - ------b --bb",
		"S80":                 "---b - ------b --bb",
		"S63":                 "bbbb b bbbbbbb bbff",
	} {
		for id := range strings.FieldsSeq(ids) {
			fact := facts.Of(id)
			for i, letter := range strings.ReplaceAll(want, " ", "") {
				version := "v" + versions[i]
				if _, status := facts.Known("ziti", version); status != facts.Released {
					t.Fatalf("%s is not known", version)
				}
				if has, hasFix := fact.Has(version), fact.HasFix(version); has != (letter == 'b') || hasFix != (letter == 'f') {
					t.Errorf("%s has %s: %t, and its fix: %t; want %c", version, id, has, hasFix, letter)
				}
				a, _, _ := ForVersion(version)
				runsWithFix := slices.Contains(strings.Split(a.Fixes().String(), ","), id)
				if id[0] == 'S' && runsWithFix != (letter == 'f') {
					t.Errorf("%s runs with the fix of %s: %t; want %c", version, id, runsWithFix, letter)
				}
			}
		}
	}
}

// A release stands for older versions with backports too, but it is the model of the last of them.
func TestReleaseHasTheFixesOfItsVersions(t *testing.T) {
	last := map[Release]string{}
	for _, v := range AllVersions() {
		last[v.Release] = v.Last
		for _, version := range []string{v.First, v.Last} {
			if surplus := v.Algorithm().Fixes().Minus(fixesIn(version)); !surplus.Empty() {
				t.Errorf("%s has the fixes %s, which %s lacks", v.Algorithm().Name, surplus, version)
			}
		}
		if first, last := fixesIn(v.First), fixesIn(v.Last); first != last {
			t.Errorf("%s has the fixes %s and %s has %s, but they are in one range", v.First, first, v.Last, last)
		}
	}
	for _, a := range currentAlgorithms() {
		if want := fixesIn(last[a.Release]); last[a.Release] == "" || a.Fixes() != want {
			t.Errorf("%s has the fixes %s, and its last version %q has %s", a.Name, a.Fixes(), last[a.Release], want)
		}
	}
}
