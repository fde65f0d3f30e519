package expect

import (
	"fmt"
	"strings"
	"testing"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

func TestRestsTellsLateLinesFromEndlessOnes(t *testing.T) {
	violated := "expect rests work (deadline): "
	for _, c := range []struct{ script, want, end string }{
		{"1s a | work; 15s a | work", "", "25s"},
		{"16s a | work 1; 20s b | work 2", violated + `20s b: "work 2": such lines stopped, but not within 10s`, "45s"},
		{"16s a | work; 30s a | work", violated + `30s a: "work": such lines stopped, but not within 10s`, "2m45s"},
		{"1s a | work; 6s a | work; 16s a | work; 30s a | work; 50s b | work on",
			violated + `50s b: "work on": 4 such lines since the last fault, and they had not stopped after 16 times 10s`,
			"2m45s"},
		{"16s a | work; 17s a exit status 1", scenario.Failed + ": 17s a: exit status 1; last output: work", "17s"},
	} {
		w := newStubWorld(t, programtest.TwoServers+"expect rests work")
		if got := w.play(c.script); got != c.want || w.Now() != programtest.TimeOf(c.end) {
			t.Errorf("%s:\nhave %s, at %s\nwant %s, at %s", c.script, got, w.Now(), c.want, c.end)
		}
	}
}

func TestRecurringStateIsALivelockOnlyIfItOutlastsTheSettleTime(t *testing.T) {
	cycles := func(from, to int) (script string) {
		for s := from; s <= to; s++ {
			script += fmt.Sprintf("%ds a | work; %ds a | state busy;", s, s)
		}
		return script
	}
	if got := newStubWorld(t, programtest.TwoServers+"expect rests work").play(cycles(6, 15)); got != "" {
		t.Errorf("a cycle that ends in time: %s", got)
	}
	w := newStubWorld(t, programtest.TwoServers+"expect rests work")
	got := w.play(cycles(6, 24))
	if !strings.Contains(got, "(recurring state): 16s a: livelock") || w.Now() != programtest.TimeOf("16s") {
		t.Errorf("the run must end with the first late line, at 16s. It ends at %s with: %s", w.Now(), got)
	}

	w = newStubWorld(t, programtest.TwoServers+"expect rests work")
	w.play(cycles(1, 5))
	if got := w.quiescence[w.plan.Expect[0]].count; got != 1 {
		t.Errorf("%d states were compared, want only the one at the end of the faults", got)
	}
}

func TestLivelockQuotesFourLinesOfItsCycle(t *testing.T) {
	for cycle, want := range map[string]string{"a b c d": "a; b; c; d", "a b c d e f": "a; b; c; d, and 2 more lines"} {
		l := &livelock{harness.Return{Times: 3, Period: sim.Second}, strings.Fields(cycle)}
		if got := l.String(); !strings.HasSuffix(got, "recurred 3 times, most recently after 1s with: "+want) {
			t.Errorf("%s: %s", cycle, got)
		}
	}
}

func TestQuiescenceCheckKeepsABoundedNumberOfLines(t *testing.T) {
	var check quiescenceCheck
	for i := range 2 * maxCycleLines {
		check.addLine(sim.Time(i), "a", fmt.Sprint(i))
	}
	if len(check.latest) != maxCycleLines || check.latest[0] != fmt.Sprint(maxCycleLines) {
		t.Errorf("%d lines are kept, from line %s on", len(check.latest), check.latest[0])
	}
}

// What programs print after the last fault, a line or a state each second.
func TestLivelockNeedsRecurringStateAndWork(t *testing.T) {
	for _, c := range []struct{ name, printed, loop string }{
		{"a loop", "created,state 1,deleted,state 0,created,state 1,deleted,state 0,created,state 1,deleted,state 0," +
			"created,state 1", "recurred 3 times, most recently after 4s with: deleted; created"},
		{"too short a loop", "created,state 1,deleted,state 0,created,state 1,deleted,state 0,created,state 1", ""},
		{"progress", "created,state 1,created,state 2,created,state 3,created,state 4,created,state 5", ""},
		{"told again without any work", "created,state 1,state 1,state 1,state 1,state 1", ""},
		{"no state is told", "created,deleted,created,deleted,created,deleted,created,deleted", ""},
	} {
		r := quiescenceCheck{}
		at := sim.Time(0)
		for line := range strings.SplitSeq(c.printed, ",") {
			at = at.Add(sim.Second)
			if strings.HasPrefix(line, "state ") {
				r.addState(at, line)
			} else {
				r.addLine(at, "n1", line)
			}
		}
		if (r.loop != nil) != (c.loop != "") || r.loop != nil && !strings.Contains(r.loop.String(), c.loop) {
			t.Errorf("%s: %v", c.name, r.loop)
		}
	}
}
