package finding

import (
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestListIsRankedWhateverTheOrderOfDiscovery(t *testing.T) {
	const want = `Findings: 3 new, 1 still failing, 1 known, 1 stale, 1 fixed
  still failing  deadlock
                 in TestA
                 a
  new            wrong sum�[2J
                 in TestB, TestC
                 b and 1 more
  new            tight
                 a timing assumption: a delay of 2ms
                 suffices (only a warning)
  new            generous
                 a timing assumption: a delay of 1s suffices
                 (only a warning)
  known          panic
                 accepted: see the tracker
                 k
  stale          moved
                 it did not occur, but whether it is fixed
                 is not known: its reproducer no longer fits
                 the code, or the search around it is
                 incomplete
                 s
  fixed          gone
                 its reproducer passes, and so does a search
                 around it
                 it is still accepted, so the run would not
                 fail if it came back
                 f
`
	random := rand.New(rand.NewPCG(1, 2))
	for range 20 {
		l := Ledger{Timing: TimingWarn}
		calls := []func(){
			func() { l.Observe(Occurrence{Cause: named("generous"), Rank: Timing, Delay: time.Second}) },
			func() { l.Observe(Occurrence{Cause: named("tight"), Rank: Timing, Delay: 3 * time.Second}) },
			func() { l.Observe(Occurrence{Cause: named("tight"), Rank: Timing, Delay: 2 * time.Millisecond}) },
			func() { l.Observe(Occurrence{Cause: named("sum"), Subject: "TestC", Summary: "other", File: "c"}) },
			func() {
				l.Observe(Occurrence{Cause: named("sum"), Subject: "TestB", Summary: "wrong\nsum\x1b[2J", File: "b"})
			},
			func() {
				reproduce(&l, saved("a", "deadlock", ""), Occurrence{Cause: named("deadlock"), Subject: "TestA", Rank: Crash})
			},
			func() {
				reproduce(&l, saved("k", "panic", "see the tracker"), Occurrence{Cause: named("panic"), Rank: Crash})
			},
			func() { l.NotReproduced(saved("s", "moved", ""), "", Diverged) },
			func() { l.NotReproduced(saved("f", "gone", "later"), "", Passed) },
		}
		for _, i := range random.Perm(len(calls)) {
			calls[i]()
		}
		if got := List(l.Findings(), 60); got != want {
			t.Fatalf("got\n%s\nwant\n%s", got, want)
		}
	}
}

func TestFindingsSurviveJSON(t *testing.T) {
	var l Ledger
	for _, rank := range []Rank{Crash, Violation, Timing} {
		l.Observe(Occurrence{Cause: named(rank.String()), Rank: rank, File: "f", Command: "gyre test"})
	}
	data, err := json.Marshal(l.Findings())
	if err != nil {
		t.Fatal(err)
	}
	var back []Finding
	if err := json.Unmarshal(data, &back); err != nil || !reflect.DeepEqual(back, l.Findings()) {
		t.Errorf("%s decodes to %v, %v", data, back, err)
	}
	if !strings.Contains(string(data), `"state":"new","fails":true,"cause":"crash","rank":"crash"`) {
		t.Errorf("got %s", data)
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
