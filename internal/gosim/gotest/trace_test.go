package gotest

import (
	"slices"
	"testing"
	"time"
)

// operation returns the event of a goroutine that executes an operation at a position.
func operation(goroutine, at string) event {
	return event{number: goroutine, id: goroutine, action: action{at: Location{Position: at}}}
}

var timerFires = event{action: action{kind: eventTimer, at: Location{Position: "t"}, timeout: time.Second}}

func TestDivergenceFromPassingRun(t *testing.T) {
	a, b, c, d := operation("8", "a"), operation("8", "b"), operation("9", "c"), operation("8", "d")
	blocked := a
	blocked.blocks = true
	timer := Row{"timer", FailingRun, timerFires.at, "fires after 1s"}
	for name, test := range map[string]struct {
		failing, passing []event
		want             []Row
	}{
		"extra timer and another path": {[]event{a, timerFires, b, c}, []event{a, d, c}, []Row{
			timer, {Side: PassingRun, Note: "does not fire"}, {"g8", FailingRun, b.at, ""}, {"", PassingRun, d.at, ""},
		}},
		"timer overtakes a goroutine": {[]event{timerFires, a}, []event{a, timerFires}, []Row{
			timer, {"", PassingRun, a.at, "g8 gets here before it fires"},
		}},
		"goroutine stays blocked": {[]event{blocked}, []event{blocked, b}, []Row{
			{"g8", FailingRun, a.at, "stays blocked"}, {"", PassingRun, b.at, ""},
		}},
		"resumes after a preemption": {[]event{a, c, a, b}, []event{a, b, c}, nil},
		"equal runs":                 {[]event{a, timerFires}, []event{a, timerFires}, nil},
	} {
		f := &Failure{failingTrace: test.failing, passingTrace: test.passing}
		if got := f.Divergence(); !slices.Equal(got, test.want) {
			t.Errorf("%s: %v, want %v", name, got, test.want)
		}
	}
}

func TestTraceMergesBothRuns(t *testing.T) {
	a, b, c, d := operation("8", "a"), operation("8", "b"), operation("9", "c"), operation("8", "d")
	f := &Failure{failingTrace: []event{a, b, c}, passingTrace: []event{a, d, c}}
	want := []Row{a.row(Both), b.row(FailingRun), d.row(PassingRun), c.row(Both)}
	if got := f.Trace(); !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}
