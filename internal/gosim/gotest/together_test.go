package gotest

import (
	"slices"
	"testing"

	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/longtest"
)

// meetingTests all pass alone. TestHit and TestMiss share a counter, and TestStart leaves a goroutine that can break
// TestIdle.
const meetingTests = `package meet

import (
	"sync/atomic"
	"testing"
)

var hits, busy atomic.Int32
var wake = make(chan bool, 1)

func TestBystander(t *testing.T) {}

func TestStart(t *testing.T) {
	go func() {
		<-wake
		busy.Store(1)
	}()
}

func TestIdle(t *testing.T) {
	wake <- true
	if busy.Load() != 0 {
		t.Error("busy")
	}
	select {
	case <-wake:
	default:
	}
}

func TestHit(t *testing.T) {
	t.Parallel()
	hits.Add(1)
	hits.Add(-1)
}

func TestOtherBystander(t *testing.T) { t.Parallel() }

func TestMiss(t *testing.T) {
	t.Parallel()
	if hits.Load() != 0 {
		t.Error("a hit")
	}
}
`

func TestTestsThatMeetAreShrunkToThoseInvolved(t *testing.T) {
	endtoend.Test(t)
	longtest.AtNight(t, "it shrinks two groups")
	fakebin.EnterModule(t, "meet", map[string]string{"meet_test.go": meetingTests})
	const idle = `failure in meet.TestIdle: t.Error("busy"): busy`
	const miss = `failure in meet.TestMiss: t.Error("a hit"): a hit`
	r, _ := runSearch(t, func(c *Config) { c.Count = 400 })
	checkFindings(t, "first search", r, "new!: "+idle, "new!: "+miss)
	for i, want := range [][]string{{"TestStart"}, {"TestHit"}} {
		if f := r.Details[i].Failure; !slices.Equal(f.Companions(), want) {
			t.Errorf("%s fails together with %v, want %v", f.Name, f.Companions(), want)
		}
	}
	if r.Failed != 2 || len(r.Passed) != 4 {
		t.Errorf("%d tests failed and %d passed", r.Failed, len(r.Passed))
	}
	r, _ = runSearch(t, func(c *Config) { c.Count, c.Run, c.Skip = 1, "TestMiss|TestIdle", "TestStart" })
	checkFindings(t, "replay", r, "still failing!: "+miss)
}

// dirtyTests pass alone. Together they fail under every schedule, and under go test.
const dirtyTests = `package dirty

import "testing"

var dirty bool

func TestSoil(t *testing.T) { dirty = true }

func TestClean(t *testing.T) {
	if dirty {
		t.Error("dirty")
	}
}
`

func TestConstantFailureOfAGroupCountsIfGoTestHasItToo(t *testing.T) {
	longtest.AtNight(t, "it searches several groups")
	endtoend.Test(t)
	fakebin.EnterModule(t, "dirty", map[string]string{"dirty_test.go": dirtyTests})
	r, _ := runSearch(t, func(c *Config) { c.Count = 1 })
	checkFindings(t, "search", r, `new!: failure in dirty.TestClean: t.Error("dirty"): dirty`)
	if len(r.Separations) > 0 {
		t.Errorf("the failure is ignored: %s", r.Separations[0].Reason)
	}
}

// placeTests has a race in start, which seeds find at once in TestShort. TestLong has it only if a preemption comes
// after many that would end the test, so seeds do not find it there.
const placeTests = `package place

import (
	"sync/atomic"
	"testing"
)

func start() bool {
	var open atomic.Bool
	ready := make(chan bool)
	go func() {
		close(ready)
		open.Store(true)
	}()
	<-ready
	return open.Load()
}

func TestShort(t *testing.T) {
	if !start() {
		t.Error("short")
	}
}

func TestLong(t *testing.T) {
	for range 300 {
		var ran atomic.Bool
		done := make(chan bool)
		go func() { ran.Store(true); close(done) }()
		early := ran.Load()
		if <-done; early {
			return
		}
	}
	if !start() {
		t.Error("long")
	}
}
`

func TestPlaceThatBreaksOneTestIsTriedInOthers(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a module of its own")
	endtoend.Test(t)
	fakebin.EnterModule(t, "place", map[string]string{"place_test.go": placeTests})
	r, _ := runSearch(t, func(c *Config) { c.Count = 20 })
	// The same operations decide both failures, so they are one finding.
	checkFindings(t, "search", r, `new!: failure in place.TestLong: t.Error("long"): long`)
	if r.Failed != 2 || len(r.Details[0].Tests) != 2 {
		t.Errorf("%d tests fail, and the finding has %d", r.Failed, len(r.Details[0].Tests))
	}
	if !r.Details[0].Failure.Hinted {
		t.Error("a seed has found the failure of TestLong, so this tests nothing")
	}
}
