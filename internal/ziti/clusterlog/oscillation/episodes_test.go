package oscillation_test

import (
	"fmt"
	"maps"
	"testing"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
)

// follow lets a detector read a history.
func follow(t *testing.T, text string) *oscillation.Detector {
	t.Helper()
	j := oscillation.New()
	for _, e := range history(t, text) {
		j.Add(&e)
	}
	return j
}

// TestPausesSplitEpisodes: an oscillation that stops and begins again three hours later is two findings. What follows after three
// more hours is too short for a third one.
func TestPausesSplitEpisodes(t *testing.T) {
	spin := repeat(20, 0.1, "10 delete a\n10.05 create a\n")
	short := repeat(2, 0.1, "10 delete a\n10.05 create a\n")
	j := follow(t, "1 create a\n"+spin+shiftHistory(spin, 3*time.Hour)+shiftHistory(short, 6*time.Hour))
	findings := j.Findings()
	if len(findings) != 2 {
		t.Fatalf("%d findings, want 2", len(findings))
	}
	for i, f := range findings {
		from := findings[0].From.Add(time.Duration(i) * 3 * time.Hour)
		if !f.From.Equal(from) || f.To.Sub(f.From) > time.Minute || f.Turns != 20 || f.Going {
			t.Errorf("finding %d: %d turns from %s to %s, going on: %t", i+1, f.Turns, f.From, f.To, f.Going)
		}
	}
	if f := follow(t, "1 create a\n"+spin).Findings()[0]; !f.Going {
		t.Error("an oscillation is over, although the log ends with it")
	}
}

// TestSlowCycleIsNotPartOfFastOscillation: a terminator that came back twice in twenty minutes, and then ten times a second, has one fast
// oscillation. The slow cycle before it neither begins the oscillation nor counts in its period.
func TestSlowCycleIsNotPartOfFastOscillation(t *testing.T) {
	f := follow(t, "1 create a\n600 delete a\n600.05 create a\n"+repeat(20, 0.1, "1200 delete a\n1200.05 create a\n")).Findings()
	if len(f) != 1 || f[0].Turns != 20 || f[0].To.Sub(f[0].From) > 10*time.Second || f[0].Period != 100*time.Millisecond {
		t.Errorf("%+v, want 20 turns in two seconds", f)
	}
}

// shiftHistory moves a history.
func shiftHistory(text string, by time.Duration) string {
	return repeat(2, by.Seconds(), text)[len(repeat(1, 0, text)):]
}

// TestTerminatorFillsItsOwnGap: a terminator that comes back fills the gap that it left, and not that of another one of the same service.
func TestTerminatorFillsItsOwnGap(t *testing.T) {
	j := follow(t, "1 create a\n1 create b\n5 remove b\n"+repeat(20, 0.1, "10 delete a\n10.05 create a\n"))
	want := map[oscillation.Deleter]uint64{oscillation.ByRouter: 20}
	if f := j.Findings(); len(f) != 1 || !maps.Equal(f[0].Deletes, want) {
		t.Errorf("%+v, want one finding with deletes %v", f, want)
	}
}

// TestBenignStatesAreNotReported: what looks wrong at rest and is not.
func TestBenignStatesAreNotReported(t *testing.T) {
	for _, c := range []struct{ name, history string }{
		{"another terminator of the service is left", "1 create a\n1 create b\n10 remove a\n900 later x\n"},
		{"two processes with one identity", "1 create a\n10 deny a\n12 create a\n20 connect r\n22 create b\n900 later x\n"},
	} {
		for _, f := range follow(t, c.history).Findings() {
			t.Errorf("%s: %s: %s", c.name, f.Verdict.Property, f.Text())
		}
	}
}

// TestEntityChangeOverridesTerminatorEvent: controllers write each change twice, as an event about the terminator and as a change of an entity.
// Only the second one says who deleted it, and so it counts, even if the first one comes earlier.
func TestEntityChangeOverridesTerminatorEvent(t *testing.T) {
	j := oscillation.New()
	for _, e := range history(t, repeat(5, 120, "0 connect r\n1 create a\n30 deny a\n40 create b\n90 connect r\n100 deny b\n")) {
		if e.Kind == eventlog.Deleted {
			early := e
			early.Kind, early.Author = eventlog.TerminatorDeleted, eventlog.Author{}
			j.Add(&early)
		}
		j.Add(&e)
	}
	if f := j.Findings(); len(f) != 1 || !f[0].Twins {
		t.Errorf("%+v, want one finding, about two processes with one identity", f)
	}
}

// TestEvictionKeepsRecentGaps: a cluster with many services does not make the detector forget a terminator that is gone for a moment.
func TestEvictionKeepsRecentGaps(t *testing.T) {
	j := oscillation.New()
	others := 0
	for _, e := range history(t, "1 create a\n"+repeat(6, 1, "10 delete a\n10.5 create a\n")) {
		j.Add(&e)
		if e.Kind != eventlog.Deleted {
			continue
		}
		for range 400 {
			others++
			other := e
			other.Kind, other.ID = eventlog.Created, fmt.Sprint("other", others)
			other.Terminator.Service = other.ID
			j.Add(&other)
		}
	}
	if f := j.Findings(); len(f) != 1 || f[0].Turns != 6 {
		t.Errorf("%+v, want one finding with 6 turns", f)
	}
}

// TestLogWithoutTerminatorsGivesNoVerdict: a log without anything about terminators gives no verdict.
func TestLogWithoutTerminatorsGivesNoVerdict(t *testing.T) {
	for history, want := range map[string]verdict.Status{
		"0 connect r\n900 later x\n": verdict.Unknown, "0 connect r\n1 create a\n900 later x\n": verdict.Holds,
	} {
		j := follow(t, history)
		j.Findings()
		if j.Status() != want {
			t.Errorf("%q: %s, want %s", history, j.Status(), want)
		}
	}
}
