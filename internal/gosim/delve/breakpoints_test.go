package delve

import (
	"bufio"
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
)

// The addresses of a line, and of the call on it.
const lineStart, callAddress = 0x10, 0x18

var theCall = call{callAddress, sourceLine{"a.go:5", []uint64{lineStart}}}

// afterArrivals returns a lookahead that has seen an arrival for each letter: l at the line and c at the call, by
// goroutine 1, or by goroutine 2 if the letter is a capital.
func afterArrivals(letters string) *lookahead {
	l := &lookahead{
		calls: map[int]call{3: theCall}, failureLine: theCall.line, hits: map[uint64]int{}, beforeStep: map[int]*stop{},
	}
	for i, letter := range letters {
		a := &arrival{lineStart, []uint64{1, 0, 0}, i}
		if letter == 'c' || letter == 'C' {
			a.address = callAddress
		}
		if letter < 'a' {
			a.counters[0] = 2
		}
		l.arrivals = append(l.arrivals, a)
		l.hits[a.address]++
	}
	return l
}

func describe(s *stop) string {
	if s == nil {
		return "none"
	}
	return fmt.Sprint(s.location, " #", s.sequence)
}

func TestStopIsAtTheLineUnlessTheCallRepeatsOnIt(t *testing.T) {
	for arrivals, want := range map[string]string{
		"": "none", "l": "none", "LC": "none",
		"lc": "a.go:5 #0", "lclc": "a.go:5 #2", "lcl": "a.go:5 #0", "lCcLC": "a.go:5 #0",
		"c": "*0x18 #0", "lcc": "*0x18 #2", "Lc": "*0x18 #1",
		// At maxArrivals the breakpoint is cleared, so later arrivals may have been missed.
		strings.Repeat("C", maxArrivals-2) + "lc": fmt.Sprint("a.go:5 #", maxArrivals-2),
		strings.Repeat("C", maxArrivals-1) + "lc": "none",
	} {
		l := afterArrivals(arrivals)
		l.recordStepStop(&hit{values: []uint64{3, 1, 0}})
		l.recordStepStop(&hit{values: []uint64{4, 1, 0}}) // no stop is wanted at this step
		if got := describe(l.beforeStep[3]); got != want || len(l.beforeStep) != 1 {
			t.Errorf("%.10s: got %s and %d stops, want %s", arrivals, got, len(l.beforeStep), want)
		}
	}
}

func TestStopIsBeforeTheFirstFailure(t *testing.T) {
	l := afterArrivals("lLcl")
	all := l.arrivals
	for _, c := range []struct {
		seen int
		want string
	}{{0, "none"}, {3, "a.go:5 #1"}, {4, "a.go:5 #1"}} {
		l.arrivals = all[:c.seen]
		l.recordFailureStop()
		if got := describe(l.beforeFailure); got != c.want {
			t.Errorf("after %d arrivals: got %s, want %s", c.seen, got, c.want)
		}
	}
}

func TestEachStopGetsABreakpoint(t *testing.T) {
	at := func(location string, n int) *stop { return &stop{&arrival{0, []uint64{1, uint64(n), 9}, n}, location} }
	when := func(n int) string {
		return fmt.Sprintf("runtime.curg.gyreID == 1 && runtime.curg.gyreOps == %d && runtime.curg.gyreAccesses == 9", n)
	}
	step := Breakpoint{"step1", "a.go:1", when(4)}
	for i, c := range []struct {
		stops      Stops
		failure    *stop
		want       []Breakpoint
		inUserCode bool
	}{
		{Stops{Steps: []int{7}}, nil, []Breakpoint{step}, true},
		{Stops{Steps: []int{7, 8}}, nil, []Breakpoint{{"step1", "a.go:1", when(4) + " || " + when(2)}}, true},
		{Stops{Steps: []int{7, 9}}, nil,
			[]Breakpoint{step, {"step2", stepFunction, "runtime.gyreLastStep.index == 9"}}, false},
		{Stops{FailsAt: "b.go:2"}, nil, []Breakpoint{{"failure", failFunction, ""}}, false},
		{Stops{FailsAt: "b.go:2"}, at("b.go:2", 0), []Breakpoint{{"failure", "b.go:2", when(0)}}, true},
		{Stops{Steps: []int{7}, FailsAt: "b.go:2"}, at("b.go:2", 5),
			[]Breakpoint{step, {"failure", "b.go:2", when(5)}}, true},
		{Stops{Steps: []int{7}, FailsAt: "b.go:2"}, at("b.go:2", 4), []Breakpoint{step}, true},
	} {
		l := &lookahead{beforeStep: map[int]*stop{7: at("a.go:1", 4), 8: at("a.go:1", 2)}, beforeFailure: c.failure}
		if got, inUserCode := l.breakpoints(c.stops); !slices.Equal(got, c.want) || inUserCode != c.inUserCode {
			t.Errorf("case %d: got %q, %v, want %q, %v", i, got, inUserCode, c.want, c.inUserCode)
		}
	}
}

func TestWithoutStopsTheDebuggerStopsAtTheTest(t *testing.T) {
	got, inUserCode, err := new(Program).Breakpoints(t.Context(), Stops{BeginsAt: "a.go:1"})
	if !slices.Equal(got, []Breakpoint{{Name: "start", Location: "a.go:1"}}) || !inUserCode || err != nil {
		t.Errorf("got %q, %v, %v", got, inUserCode, err)
	}
}

func TestAddressIsReadFromTheBanner(t *testing.T) {
	for output, want := range map[string]string{
		"warning\nAPI server listening at: 127.0.0.1:9\nlater\n": "127.0.0.1:9", "warning\n": "",
	} {
		var skipped bytes.Buffer
		got, err := readAddress(bufio.NewReader(strings.NewReader(output)), &skipped)
		if got != want || (err != nil) != (want == "") || skipped.String() != "warning\n" {
			t.Errorf("%q: got %q, %v, and skipped %q", output, got, err, &skipped)
		}
	}
}
