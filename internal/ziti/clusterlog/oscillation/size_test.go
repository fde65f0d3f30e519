package oscillation_test

import (
	"bytes"
	"io"
	"runtime"
	"runtime/debug"
	"testing"
	"time"

	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
)

// tape is a log of any length: a hundred routers host a hundred services each, and a hundred times a second one of the
// 10,000 terminators is replaced. It repeats the lines of one replacement with other ids and times.
type tape struct {
	lines  []byte
	fields []field
	turn   int
	turns  int    // that are left
	rest   []byte // of the newest turn
}

// field is a number in the lines that changes from turn to turn.
type field struct {
	at, digits int
	value      func(turn int) int
}

const terminators = 10_000

// newTape returns a log of so many bytes, more or less.
func newTape(size int) *tape {
	t := &tape{}
	e := eventlog.Event{
		Time: time.Date(2026, 12, 17, 0, 0, 0, 123456789, time.UTC), Controller: "ctrl1", Entity: eventlog.Terminators,
		Index: 2222222222, Version: "v2.1.0", Source: "ctrl.channel", Method: "tunnel.create.terminator.v2",
		Author:     eventlog.Author{Type: "router", ID: "router-3333", Name: "router-3333"},
		Terminator: eventlog.Terminator{Service: "service-4444", Router: "router-3333", Host: "router-3333", Binding: "tunnel"},
	}
	for _, one := range []struct {
		kind       eventlog.Kind
		id, change string
	}{
		{eventlog.Deleted, "terminator-5555555555", "6666666666"}, {eventlog.Committed, "", "6666666666"},
		{eventlog.Created, "terminator-1111111111", "7777777777"}, {eventlog.Committed, "", "7777777777"},
	} {
		e.Kind, e.ID, e.Change = one.kind, one.id, one.change
		t.lines = e.Append(t.lines, false)
	}
	t.find("1111111111", 0, 10, func(n int) int { return n + terminators })
	t.find("5555555555", 0, 10, func(n int) int { return n })
	t.find("2222222222", 0, 10, func(n int) int { return 1_000_000_000 + n })
	t.find("3333", 0, 4, func(n int) int { return n % 100 })
	t.find("4444", 0, 4, func(n int) int { return n % terminators / 100 })
	t.find("6666666666", 0, 10, func(n int) int { return 2 * n })
	t.find("7777777777", 0, 10, func(n int) int { return 2*n + 1 })
	t.find("T00:00:00.123456789", 1, 2, func(n int) int { return n / 360_000 % 24 })
	t.find("T00:00:00.123456789", 4, 2, func(n int) int { return n / 6000 % 60 })
	t.find("T00:00:00.123456789", 7, 2, func(n int) int { return n / 100 % 60 })
	t.find("T00:00:00.123456789", 10, 9, func(n int) int { return n % 100 * 10_000_000 })
	t.turns = size / len(t.lines)
	edit := eventlog.Event{Kind: eventlog.Updated, Time: e.Time, Entity: "controllers", ID: "ctrl1"}
	router := eventlog.Event{Kind: eventlog.RouterOnline, Time: e.Time, ID: "router-0000"}
	t.rest = router.Append(edit.Append(nil, false), false) // they show that the log has such events
	return t
}

// find adds a field wherever a text is in the lines.
func (t *tape) find(text string, offset, digits int, value func(int) int) {
	for at := 0; ; at++ {
		next := bytes.Index(t.lines[at:], []byte(text))
		if next < 0 {
			return
		}
		at += next
		t.fields = append(t.fields, field{at + offset, digits, value})
	}
}

// Read implements io.Reader.
func (t *tape) Read(p []byte) (int, error) {
	if len(t.rest) == 0 {
		if t.turns == 0 {
			return 0, io.EOF
		}
		t.turns--
		t.rest = t.lines
		for _, f := range t.fields {
			n := f.value(t.turn)
			for i := f.digits - 1; i >= 0; i-- {
				t.lines[f.at+i] = byte('0' + n%10)
				n /= 10
			}
		}
		t.turn++
	}
	n := copy(p, t.rest)
	t.rest = t.rest[n:]
	return n, nil
}

// memoryMax is what gyre check may need for a log of any length.
const memoryMax = 200 << 20

func TestMemoryForALargeLog(t *testing.T) {
	longtest.BeforeMerge(t, "it reads 100 MB")
	checkMemory(t, 100_000_000)
}

func TestMemoryForAHugeLog(t *testing.T) {
	longtest.Weekly(t, "it reads 10 GB")
	checkMemory(t, 10_000_000_000)
}

// checkMemory checks that a log of size bytes needs no more than memoryMax, although each of its 10,000 terminators
// oscillates.
func checkMemory(t *testing.T, size int) {
	debug.SetGCPercent(100) // as gyre check does
	log, j := eventlog.Open([]string{"-"}, newTape(size)), oscillation.New()
	events, most := 0, uint64(0)
	for e := range log.Events() {
		j.Add(e)
		events++
		if events%100_000 == 0 {
			var m runtime.MemStats
			runtime.ReadMemStats(&m)
			most = max(most, m.Sys-m.HeapReleased)
		}
	}
	findings := j.Findings()
	t.Logf("%d lines, %d findings, %d MB", log.Files[0].Lines, len(findings), most>>20)
	if most > memoryMax {
		t.Errorf("%d MB are too much", most>>20)
	}
	if len(findings) != terminators || !findings[terminators-1].Oscillates() {
		t.Errorf("%d findings, want %d oscillations", len(findings), terminators)
	}
}

// BenchmarkCheck measures how many lines are read and judged in a second.
func BenchmarkCheck(b *testing.B) {
	tape := newTape(0)
	tape.turns = b.N/4 + 1
	log, j := eventlog.Open([]string{"-"}, tape), oscillation.New()
	for e := range log.Events() {
		j.Add(e)
	}
	b.ReportMetric(float64(log.Files[0].Lines)/b.Elapsed().Seconds(), "lines/s")
}
