package schedule

import (
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

// anchorAt returns the anchor of the nth time that TestA of fakebin.Source does an operation in a line.
func anchorAt(operation string, line, n int) anchor {
	return anchor{source.Site{Op: operation, Function: "m.TestA", Code: fakerun.ShownAt(line).Code}, n}
}

func TestInterruptionsInTheModuleBecomeHints(t *testing.T) {
	const at = ` at send[1] in m.TestA "second()"` + "\n"
	const preempt, delay = "preempt A for A" + at, "delay A for 1s" + at
	place := anchorAt("send", 5, 1)
	for steps, want := range map[string][]Hint{
		preempt + delay + "delay A for 2s" + at:             {{place, 0}, {place, time.Second}},
		preempt + strings.Replace(preempt, "[1]", "[2]", 1): {{place, 0}, {anchorAt("send", 5, 2), 0}},
		strings.Repeat(preempt, 4):                          {{place, 0}},
		strings.Repeat(preempt, 5):                          nil,
		"reorder A for A" + at:                              nil,
		"preempt A for A at send[1] in io.Copy\n":           nil,
	} {
		check.Equal(t, steps, mustParseSchedule(t, fakebin.GoroutineA+steps).AppendHints(nil), want)
	}
}

func TestHintIsTriedAtTheNearestVisitsToItsLine(t *testing.T) {
	log := []string{fakebin.LogStart(2), fakebin.LogCall(1, 0, "chansend", 5), fakebin.LogCall(1, 1, "chansend", 4)}
	log = append(log, fakebin.LogPoint(overlay.PointChoice, 1, 99, 1<<2,
		"runtime.chansend@runtime/a.go:1 m.TestA@"+fakebin.LineAt(5)))
	for visit := range uint32(7) { // the second to the eighth, at operations with the same numbers
		log = append(log, fakebin.LogCall(1, 2+visit, "chansend", 5))
	}
	f := fakerun.New(t, fakebin.Logging(log...))
	run := RunAnchored(f.Worker, f.Test, Schedule{}, overlay.LogSyncPoints)
	var preemptions, both, delays fakebin.Switches
	for _, operation := range []uint32{3, 2, 4, 5, 6, 7} {
		preemptions = append(preemptions, fakebin.SwitchAt(1, operation, 2))
		both = append(both, fakebin.SwitchAt(1, operation, 2), fakebin.DelayAt(operation, time.Millisecond))
		delays = append(delays, fakebin.DelayAt(operation, time.Second))
	}
	third := anchorAt("send", 5, 3)
	check.Equal(t, "in a bubble", Hint{third, 0}.switchesIn(run, false), preemptions)
	check.Equal(t, "without a bubble", Hint{third, 0}.switchesIn(run, true), both)
	check.Equal(t, "after a delay", Hint{third, time.Second}.switchesIn(run, true), delays)
}
