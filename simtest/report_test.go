package simtest

import (
	"testing"

	"gyre/internal/trace"
	"gyre/sim"
)

func TestFindingPrintsOnlyThePartsThatItHas(t *testing.T) {
	const plan, where = "\n    seed 7\n    1s       crash a\n", "at 2s, event 3"
	for want, f := range map[string]Finding{
		"seed 7, p: oops\n" + where + "\n" + plan: {Property: "p"},
		"seed 7, " + Stuck + ": oops\n" + plan:    {Property: Stuck},
		"seed 7, p (single event): oops\n" + where + "; 4 directives shrunk to 1 in 1 run\n" + plan: {
			Property: "p", Rung: "witness", From: 4, Plays: 1,
		},
		"seed 7, p: oops\n" + where + "\n" + plan + "\n# " + trace.Legend + "\nx\ny\n\nstack\n\nreproduce: go test\n": {
			Property: "p", Trace: []string{"x", "y"}, Stack: "stack\n", Repeat: "go test",
		},
	} {
		f.Seed, f.Text, f.At, f.Event, f.Digest = 7, "oops", sim.Time(2*sim.Second), 3, 255
		f.Plan = mustParsePlan(t, "seed 7; 1s crash a")
		if got := f.String(); got != want {
			t.Errorf("have\n%swant\n%s", got, want)
		}
	}
}

func TestReportMentionsLostDatagramsOnlyIfThereWereAny(t *testing.T) {
	for lossy, remark := range map[int]string{0: "", 1: ", 1 rerun with lost datagrams"} {
		r := Report{
			Seeds: 2, Events: 9, Virtual: sim.Second, Resting: 3, Twice: 4, Lossy: lossy,
			Drawn: map[string]int{"pause": 5, "crash": 6},
		}
		want := "2 seeds, 9 events in 1s of virtual time, 4 run twice" + remark + "\ninjected: crash 6, pause 5" +
			"\nchecked: only that no host panics or hangs, since the test has no checks"
		if got := r.String(); got != want {
			t.Errorf("have %s\nwant %s", got, want)
		}
	}
}
