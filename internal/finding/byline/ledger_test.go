package byline

import (
	"slices"
	"strings"
	"testing"
)

func TestEasiestOccurrenceDescribesTheFinding(t *testing.T) {
	easiestFirst := []Occurrence{
		{Rank: Crash, Delay: 2, Subject: "z", Summary: "rank"},
		{Delay: 1, Subject: "z", Summary: "delay"},
		{Delay: 2, Subject: "a", Summary: "subject", Command: "z"},
		{Delay: 2, Subject: "b", Summary: "a", Command: "z"},
		{Delay: 2, Subject: "b", Summary: "b", Command: "a"},
		{Delay: 2, Subject: "b", Summary: "b", Command: "b"},
		{Delay: 2, Subject: "a", Summary: "a"},
	}
	for i, easier := range easiestFirst[:len(easiestFirst)-1] {
		for _, pair := range [][2]Occurrence{{easier, easiestFirst[i+1]}, {easiestFirst[i+1], easier}} {
			var l Ledger
			if !l.Observe(pair[0]) || l.Observe(pair[1]) {
				t.Error("Observe is wrong about which occurrence is the first")
			}
			if f, _ := l.Lookup(""); f.Summary != easier.Summary || f.Command != easier.Command {
				t.Errorf("%+v gives %+v", pair, f)
			}
		}
	}
}

func TestLookupNeedsAnOccurrenceOrAReplay(t *testing.T) {
	var l Ledger
	l.Register(saved("1", "a b", "z"))
	l.Register(saved("2", "a b", "y"))
	l.Register(saved("3", "", "ignored"))
	for _, cause := range []string{"a b", "unknown"} {
		if f, ok := l.Lookup(cause); ok {
			t.Errorf("got %+v", f)
		}
	}
	l.NotReproduced(saved("1", "a b", ""), "TestA", Passed)
	f, ok := l.Lookup("a\nb")
	if !ok || f.Reason != "z" || !slices.Equal(f.Files, []string{"1", "2"}) ||
		!slices.Equal(f.Subjects, []string{"TestA"}) {
		t.Errorf("got %+v, %v", f, ok)
	}
	l.Observe(Occurrence{})
	if f, _ := l.Lookup(""); f.State != New {
		t.Errorf("a file without a cause was registered: %+v", f)
	}
}

func TestFileOfAnotherCauseIsNoReproducerOfTheFailure(t *testing.T) {
	for file, want := range map[string]string{"saved": "", "own": "own"} {
		var l Ledger
		l.Reproduced(saved("saved", "a", ""), Occurrence{Cause: "b", File: file})
		if f, _ := l.Lookup("b"); strings.Join(f.Files, " ") != want {
			t.Errorf("the files are %q, want %q", f.Files, want)
		}
	}
}

func TestOnlyFindingsThatOccurredCanBeWarnings(t *testing.T) {
	for state, want := range map[State][2]bool{
		New: {true, true}, StillFailing: {true, true}, Known: {true, false}, Fixed: {}, Stale: {},
	} {
		tolerated, failing := Finding{State: state}, Finding{State: state, Fails: true}
		if got := [2]bool{state.Occurred(), tolerated.IsWarning()}; got != want || failing.IsWarning() {
			t.Errorf("%s: occurred and is a warning: %v", state, got)
		}
	}
}

func TestRemarksSayOnlyWhatIsKnown(t *testing.T) {
	for want, f := range map[string]Finding{
		"a timing assumption": {State: New, Fails: true, Rank: Timing},
		"its reproducer passes, and so does a search around it": {State: Fixed},
	} {
		if got := f.Remarks(); !slices.Equal(got, []string{want}) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	if list, count := List(nil, 80), Count(nil); list != "" || count != "no findings" {
		t.Errorf("no findings are listed as %q, and counted as %q", list, count)
	}
	if err := new(Rank).UnmarshalText([]byte("other")); err == nil {
		t.Error("an unknown rank is decoded")
	}
}
