package delve

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
)

// A step of a schedule is made deep inside the runtime, where the user sees none of their variables and cannot step.
// The debugger should stop just before, at the call in the user's code that leads there. But that call may run many
// times, and only what follows shows which time it is. So two hidden runs look ahead: the first finds the calls, and
// the second the last arrival at each before its step. The replay is deterministic, so the counters of the goroutine at
// that arrival are a condition that identifies it in any later run.

// These names are those of the patched runtime; see gyre_debug_steps.go in package overlay.
const (
	stepFunction = "runtime.gyreAtStep"
	failFunction = "testing.(*common).Fail"
)

var (
	stepValues = []string{
		"runtime.gyreLastStep.index", "runtime.gyreLastStep.goroutine", "runtime.gyreLastStep.returnPC",
	}
	counters = []string{"runtime.curg.gyreID", "runtime.curg.gyreOps", "runtime.curg.gyreAccesses"}
)

// The indexes of stepValues, and of their values at a hit.
const (
	valueStep = iota
	valueGoroutine
	valueReturnPC
)

// maxArrivals limits how often a breakpoint may be hit on the way to a stop. Delve takes milliseconds for each hit,
// even if the condition is false.
const maxArrivals = 1000

// Stops says where a debugger is to stop.
type Stops struct {
	Steps    []int  // the indexes of steps of the replay
	FailsAt  string // the position of the failure, or empty
	BeginsAt string // the position of the test function, which is the stop if there is no other
}

// An arrival is a hit of the breakpoint at an instruction.
type arrival struct {
	address  uint64
	counters []uint64 // the first is the goroutine
	sequence int      // its position among all arrivals
}

// A sourceLine is a line at which a breakpoint can be set.
type sourceLine struct {
	position  string
	addresses []uint64 // of that breakpoint; none if Delve refuses it
}

// A call is a call in the user's code that leads to a step.
type call struct {
	address uint64
	line    sourceLine
}

// A stop is an arrival at which the debugger is to stop, and the location of the breakpoint that sees it.
type stop struct {
	*arrival
	location string
}

// A lookahead holds what the hidden runs find out.
type lookahead struct {
	*server
	calls       map[int]call // by step
	failureLine sourceLine

	arrivals []*arrival     // of the second run, so far
	hits     map[uint64]int // their number for each address

	beforeStep    map[int]*stop // nil for a step that was made, but whose arrival is not known
	beforeFailure *stop
}

// Breakpoints returns the breakpoints that stop the program at each of the stops: at steps of the replayed schedule,
// and at the failure. To find them it runs the program under a Delve that the user does not see. One pass finds the
// call in the user's code that leads to each step, and a second finds which execution of that call it is.
//
// inUserCode is false if a breakpoint had to be set in the standard library, because the program passes its line too
// often.
func (p *Program) Breakpoints(ctx context.Context, stops Stops) (list []Breakpoint, inUserCode bool, err error) {
	if len(stops.Steps) == 0 && stops.FailsAt == "" {
		return []Breakpoint{{Name: "start", Location: stops.BeginsAt}}, true, nil
	}
	s, err := p.serve(ctx, io.Discard, "--listen", "127.0.0.1:0")
	if err != nil {
		return nil, false, err
	}
	defer s.kill()
	l := &lookahead{server: s, calls: map[int]call{}, hits: map[uint64]int{}, beforeStep: map[int]*stop{}}
	if stops.FailsAt != "" {
		l.failureLine = l.lineAt(stops.FailsAt)
	}
	if err := l.findCalls(stops.Steps); err != nil {
		return nil, false, fmt.Errorf("dlv: %w", err)
	}
	if err := l.findArrivals(); err != nil {
		return nil, false, fmt.Errorf("dlv: %w", err)
	}
	list, inUserCode = l.breakpoints(stops)
	return list, inUserCode, nil
}

func (l *lookahead) lineAt(position string) sourceLine {
	addresses, _ := l.addresses(position) // Delve refuses a line on which no statement begins
	return sourceLine{position, addresses}
}

var errDiverged = errors.New("the test does not follow the schedule under the debugger")

// findCalls finds, for each of the given steps of the replayed schedule, the call in the user's code that leads to it,
// and stores that in l.calls. It runs the program up to the last of the steps, and then restarts it.
func (l *lookahead) findCalls(steps []int) error {
	if len(steps) == 0 {
		return nil
	}
	id, err := l.setBreakpoint(Breakpoint{Location: stepFunction}, stepValues...)
	if err != nil {
		return err
	}
	for len(l.calls) < len(steps) {
		stopped, err := l.resume()
		if stopped == nil { // the program has ended
			return cmp.Or(err, errDiverged)
		}
		step, returnPC := int(stopped.values[valueStep]), stopped.values[valueReturnPC]
		if slices.Contains(steps, step) {
			callSite, err := l.callBefore(returnPC)
			if err != nil {
				return err
			}
			l.calls[step] = call{callSite.PC, l.lineAt(fmt.Sprintf("%s:%d", callSite.File, callSite.Line))}
		}
	}
	return errors.Join(l.clearBreakpoint(id), l.restart())
}

// findArrivals finds out at which execution of a line the debugger should stop, since the program may pass the same
// line many times. It runs the program, and records each arrival at a possible stop. Whenever the runtime reaches a
// step of the replayed schedule, or the test fails, the last suitable arrival is the moment just before, and goes into
// l.beforeStep or l.beforeFailure.
func (l *lookahead) findArrivals() error {
	atStep, stepErr := l.setBreakpoint(Breakpoint{Location: stepFunction}, stepValues...)
	atFail, failErr := l.setBreakpoint(Breakpoint{Location: failFunction})
	watched, err := l.watch(l.possibleStops())
	err = errors.Join(stepErr, failErr, err)

	foundAll := func() bool { return l.beforeFailure != nil && len(l.beforeStep) >= len(l.calls) }
	for err == nil && !foundAll() {
		var h *hit
		h, err = l.resume()
		if h == nil { // The program has ended. A crash or a deadlock does that without a call of Fail.
			l.recordFailureStop()
			break
		}
		if h.breakpoint == atFail {
			l.recordFailureStop()
		}
		if address, isArrival := watched[h.breakpoint]; isArrival {
			err = l.recordArrival(address, h)
		} else if h.breakpoint == atStep {
			l.recordStepStop(h)
		}
	}
	return err
}

// possibleStops returns the addresses at which the debugger may have to stop: those of the line of the failure, of the
// calls in l.calls, and of the starts of their lines.
func (l *lookahead) possibleStops() []uint64 {
	addresses := slices.Clone(l.failureLine.addresses)
	for _, c := range l.calls {
		addresses = append(addresses, c.address)
		addresses = append(addresses, c.line.addresses...)
	}
	return addresses
}

// recordArrival records h, a hit of the breakpoint at address. After maxArrivals hits it clears the breakpoint, since
// watching it any longer would be too slow.
func (l *lookahead) recordArrival(address uint64, h *hit) error {
	l.arrivals = append(l.arrivals, &arrival{address, h.values, len(l.arrivals)})
	l.hits[address]++
	if l.hits[address] == maxArrivals {
		return l.clearBreakpoint(h.breakpoint)
	}
	return nil
}

// recordFailureStop takes the last arrival at the line of the failure as the place to stop, unless one has been found.
func (l *lookahead) recordFailureStop() {
	if l.beforeFailure != nil {
		return
	}
	if a := l.lastArrival(l.arrivals, l.failureLine.addresses); a != nil {
		l.beforeFailure = &stop{a, l.failureLine.position}
	}
}

// recordStepStop finds the place to stop before the step of the schedule that h has reached, if that step needs one.
func (l *lookahead) recordStepStop(h *hit) {
	step, goroutine := int(h.values[valueStep]), h.values[valueGoroutine]
	if c, isStop := l.calls[step]; isStop {
		l.beforeStep[step] = l.stopBefore(c, goroutine)
	}
}

// lastArrival returns the last of some arrivals that is at one of the addresses. It returns nil if there is none, or if
// later ones may have been missed.
func (l *lookahead) lastArrival(among []*arrival, addresses []uint64) *arrival {
	if slices.ContainsFunc(addresses, func(address uint64) bool { return l.hits[address] == maxArrivals }) {
		return nil
	}
	for _, a := range slices.Backward(among) {
		if slices.Contains(addresses, a.address) {
			return a
		}
	}
	return nil
}

// stopBefore returns where the debugger should stop before the call c that a goroutine is now in, or nil if that is not
// known. It chooses among the goroutine's arrivals, which are its hits of the watched breakpoints so far.
//
// It prefers the start of the call's line, because Delve forgets a breakpoint at an address when the user restarts the
// program. But if the call was made more than once since the start of the line, as in the condition of a loop, only
// the address of the call will do.
func (l *lookahead) stopBefore(c call, goroutine uint64) *stop {
	byOtherGoroutine := func(a *arrival) bool { return a.counters[0] != goroutine } // the first counter is its ID
	own := slices.DeleteFunc(slices.Clone(l.arrivals), byOtherGoroutine)
	atCall := l.lastArrival(own, []uint64{c.address})
	if atCall == nil {
		return nil
	}
	callIndex := slices.Index(own, atCall)
	atLine := l.lastArrival(own[:callIndex+1], c.line.addresses)
	previousCall := l.lastArrival(own[:callIndex], []uint64{c.address})
	isFirstCallOnLine := atLine != nil && (previousCall == nil || previousCall.sequence < atLine.sequence)
	if isFirstCallOnLine {
		return &stop{atLine, c.line.position}
	}
	return &stop{atCall, locationOf(c.address)}
}

// watch sets a breakpoint at each of the addresses, and returns the addresses by the IDs of their breakpoints. Each hit
// reports the goroutine and the runtime's counts of its operations, which identify that moment of the run.
func (l *lookahead) watch(addresses []uint64) (map[int]uint64, error) {
	slices.Sort(addresses)
	watched := map[int]uint64{}
	for _, address := range slices.Compact(addresses) {
		id, err := l.setBreakpoint(Breakpoint{Location: locationOf(address)}, counters...)
		if err != nil {
			return nil, err
		}
		watched[id] = address
	}
	return watched, nil
}

func locationOf(address uint64) string { return fmt.Sprintf("*%#x", address) }

// breakpoints returns a conditional breakpoint for each of the stops, from what the look-ahead runs have found. Where
// they found no place in the user's code, the breakpoint is in the runtime or in package testing, and inUserCode is
// false.
func (l *lookahead) breakpoints(stops Stops) (list []Breakpoint, inUserCode bool) {
	// Delve allows one breakpoint at an address, so stops at the same one share it.
	add := func(b Breakpoint) {
		if i := slices.IndexFunc(list, func(other Breakpoint) bool { return other.Location == b.Location }); i >= 0 {
			list[i].Condition += " || " + b.Condition
		} else {
			list = append(list, b)
		}
	}

	inUserCode = true
	lastSequence := 0 // the position of the latest of these stops in the run
	for n, step := range stops.Steps {
		name := fmt.Sprintf("step%d", n+1)
		if at := l.beforeStep[step]; at != nil {
			add(Breakpoint{name, at.location, at.condition()})
			lastSequence = max(lastSequence, at.sequence)
		} else {
			add(Breakpoint{name, stepFunction, fmt.Sprintf("%s == %d", stepValues[valueStep], step)})
			inUserCode = false
		}
	}

	switch at := l.beforeFailure; {
	case stops.FailsAt == "": // there is no failure to stop at
	case at == nil:
		add(Breakpoint{Name: "failure", Location: failFunction})
		inUserCode = false
	// In a deadlock, a goroutine may block at its line before the steps are made. That stop would only confuse.
	case at.sequence > lastSequence || len(stops.Steps) == 0:
		add(Breakpoint{"failure", at.location, at.condition()})
	}
	return list, inUserCode
}

// condition returns the expression that is true at this arrival. It is also true at earlier ones if the goroutine has
// done nothing in between that another could notice.
func (a *arrival) condition() string {
	terms := make([]string, len(counters))
	for i, name := range counters {
		terms[i] = fmt.Sprintf("%s == %d", name, a.counters[i])
	}
	return strings.Join(terms, " && ")
}
