package model

import (
	"slices"
	"strings"
	"testing"
)

func TestEachSwitchHasOneRowAndOneName(t *testing.T) {
	var all Switches
	names := map[string]bool{}
	for _, row := range SwitchTable() {
		name := strings.ToLower(row.Name)
		if row.Kind == DesignFix { // These are values of a setting, and appear in no name of an algorithm.
			name = "fixes=" + name
		}
		if all.Has(row.Switch) || names[name] {
			t.Errorf("%s: its number or its name is taken", row.Name)
		}
		all, names[name] = all.With(row.Switch), true
		if row.What == "" || row.Switch.String() != row.Name {
			t.Errorf("%s is printed as %s, and does %q", row.Name, row.Switch, row.What)
		}
		parsed, err := ParseSwitches(strings.ToLower(row.Name), row.Kind)
		if row.Releases != nil && (err != nil || parsed != SwitchesOf(row.Switch)) {
			t.Errorf("%s is parsed as %q, %v", row.Name, parsed, err)
		}
	}
	if !slices.EqualFunc(all.List(), SwitchTable(), func(s Switch, row SwitchInfo) bool { return s == row.Switch }) {
		t.Errorf("the set of all switches lists %v", all.List())
	}
}

// addRows adds rows to the table for the duration of a test.
func addRows(t *testing.T, rows ...[]SwitchInfo) {
	old := switchTable
	t.Cleanup(func() { switchTable = old })
	switchTable = newSwitchTable(append(rows, old)...)
}

func TestSwitchesAbove63(t *testing.T) {
	const bug, race, suspect, fault = Bug(64), Bug(255), Suspect(130), ClientFault(70)
	addRows(t, rowsOf(KnownBug, []SwitchInfo{{Switch: bug, scenario: "s", with: []Switch{race}}, {Switch: race}}, Ziti210),
		rowsOf(SuspectFix, []SwitchInfo{{Switch: suspect}}, Ziti210))

	const name = "ziti-2.1.0+B24+B64-S11-S130"
	a, ok := LookupAlgorithm(name)
	if !ok || a.Name != name || a.Switches() != SwitchesOf(B24, bug, Suspect(11), suspect) {
		t.Fatalf("%s is %+v, %v", name, a, ok)
	}
	if a, _ = a.Variant(BugsOf(B26)); a.Name != "ziti-2.1.0+B24+B26+B64-S11-S130" {
		t.Errorf("with B26 it is %s", a.Name)
	}

	c := Config{Acted: new(Switches)}
	c.SetSwitches(a.Switches())
	if !c.On(bug) || !c.On(B26) || c.On(race) || c.On(Suspect(64)) || c.On(Bug(130)) {
		t.Errorf("On disagrees with %s", c.Switches())
	}
	if !c.Applies(suspect) || c.Applies(3) || *c.Acted != SwitchesOf(suspect) {
		t.Errorf("the fixes %s have acted", c.Acted)
	}

	var client Client
	client.SetSwitches(SwitchesOf(NoLogin, fault))
	if client.Switches() != SwitchesOf(NoLogin, fault) {
		t.Errorf("the client has the faults %s", client.Switches())
	}

	version := Versions{Release: Ziti210}
	version.compareBugs(map[string]bool{"B28": true, "B64": true})
	if got := version.Differences(nil); got != "with --bug B64" {
		t.Errorf("a version that has B64 is run %s", got)
	}
	if got := bug.Info().ShownIn(); got != "ziti-2.1.0+B64+B255" {
		t.Errorf("B64 is shown in %s", got)
	}
}

// Later releases have the switches of ziti-2.1.0 too, so the lists in the errors may continue.
func TestWithSwitchesRefusesWhatTheReleaseLacks(t *testing.T) {
	for _, c := range []struct {
		algorithm string
		on        Switch
		want      string
	}{
		{"ziti-1.0.0", B24, "B24: not a bug of ziti-1.0.0 (it belongs to ziti-2.1.0"},
		{"ziti-2.1.0", Sync, "ziti-2.1.0 has no cures to be without (reference has)"},
		{"reference", Suspect(11), "reference has no suspects to be without (ziti-2.1.0"},
		{"ziti-gossip", MendReap, "reap: not a switch of an algorithm"},
		{"ziti-2.1.0", NoLogin, "no-login: not a switch of an algorithm"},
	} {
		a, _ := LookupAlgorithm(c.algorithm)
		if _, err := a.WithSwitches(SwitchesOf(c.on)); err == nil || !strings.HasPrefix(err.Error(), c.want) {
			t.Errorf("%s with %s: got %v, want %s", c.algorithm, c.on, err, c.want)
		}
	}
}

func TestProposalIsAVariantOfTheNewestRelease(t *testing.T) {
	documented := len(SuspectCures())
	addRows(t, rowsOf(ProposedFix, proposedFixes([]Proposal{{Number: 55}}), Ziti210))
	a, ok := LookupAlgorithm("ziti-2.1.0-S11-P55")
	var c Config
	c.SetSwitches(a.Switches())
	if !ok || !c.Applies(Proposed(55)) || c.Applies(Proposed(54)) || len(SuspectCures()) != documented {
		t.Errorf("%s has the switches %s", a.Name, c.Switches())
	}
	if _, ok := LookupAlgorithm("ziti-1.8.0-P55"); ok {
		t.Error("an older release has the fix")
	}
}
