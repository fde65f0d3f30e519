package model

import "testing"

// TestCatalogueRowsAreConsistent: every row can be found by its name, and the releases, bugs and algorithms that it
// names exist.
func TestCatalogueRowsAreConsistent(t *testing.T) {
	before := Bug(0)
	for _, i := range Catalogue() {
		if i.Bug <= before {
			t.Errorf("%s is not in order", i.Bug)
		}
		before = i.Bug
		set, err := ParseSwitches(i.Bug.String(), KnownBug, UpstreamFix)
		if want := BugsOf(i.Bug); len(i.Releases) > 0 && (err != nil || set != want) {
			t.Errorf("%s: %v, %v", i.Bug, set, err)
		} else if len(i.Releases) == 0 && err == nil {
			t.Errorf("%s has no switch and is taken for one", i.Bug)
		}
		if i.Bug.Info().Belief != i.Belief {
			t.Errorf("%s is not found", i.Bug)
		}
		if i.Scenario == "" {
			continue
		}
		for _, name := range []string{i.ShownIn(), i.HoldsIn()} {
			if _, ok := LookupAlgorithm(name); !ok {
				t.Errorf("%s: unknown algorithm %q", i.Bug, name)
			}
		}
		if i.ShownIn() == i.HoldsIn() {
			t.Errorf("%s: shown and not shown in %s", i.Bug, i.ShownIn())
		}
	}
	if s, err := ParseSwitches("b24, b5,Backoff", KnownBug, UpstreamFix); err != nil || s.String() != "B05,B24,backoff" {
		t.Errorf("%v, %v", s, err)
	}
}
