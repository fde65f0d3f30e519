package calls

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// An oracle knows what a program does in its sequential orders. Those are the type's own specification: only what none
// of them does can be blamed on concurrency.
type oracle struct {
	*subject
	program  program
	orders   [][]int
	expected []*outcome // for each order
	seen     []string   // see hasSeen

	isMisuse   bool // an order panics, or all end blocked
	reachesEnd bool // and does so only in the steps that follow the concurrent ones
	blocks     bool // some orders end blocked
	meetsTimer bool // see outcome
	leaks      bool // an order leaves a goroutine behind
	waits      bool // in some order a call is pending while another runs
	varies     bool // an order has given different results, so the type is random or works in the background
}

// manyRounds is how often each order must do the same before a concurrent execution is blamed for doing otherwise.
const manyRounds = 16

func (s *subject) newOracle(p program) *oracle {
	return &oracle{subject: s, program: p, orders: interleavings(p.goroutines())}
}

// newValidOracle returns the oracle of p, or else of p without its last steps, which may wait for an element that no
// call adds, or use what a call has closed. It returns nil if both misuse the type.
func (s *subject) newValidOracle(p program) *oracle {
	o := s.newOracle(p)
	if o.runOrders(1) {
		return o
	}
	if last := p.in(then); last != nil && o.reachesEnd {
		return s.newValidOracle(p[:last[0]])
	}
	return nil
}

// runOrders runs each order so often, alternately with and without rests, and reports whether the program is valid.
func (o *oracle) runOrders(rounds int) bool {
	for round := range rounds {
		rests := round%2 == 0
		if !rests && o.waits { // One goroutine alone would block.
			continue
		}
		blocked := 0
		for i, order := range o.orders {
			got := o.runInOrder(o.program, order, rests)
			if got.hangs && rests {
				o.blocks, blocked = true, blocked+1
			}
			blocksAlone := got.hangs && rests && !o.program[got.firstBlocked].lane.isConcurrent()
			if got.panics || blocksAlone || blocked == len(o.orders) {
				o.isMisuse, o.reachesEnd = true, got.reachesEnd()
				return false
			}
			o.meetsTimer = o.meetsTimer || got.meetsTimer
			if i == len(o.expected) {
				o.expected = append(o.expected, got)
			}
			o.leaks, o.waits = o.leaks || got.leaks, o.waits || got.waits
			o.varies = o.varies || !slices.Equal(got.results, o.expected[i].results)
		}
	}
	return true
}

// perhapsWithStall returns the oracle of a program, or of the same with a stall if it has a timer to pass. That is
// likelier if a call waits.
func (s *subject) perhapsWithStall(o *oracle) *oracle {
	odds := map[bool]int{true: 2, false: 5}[o.waits]
	if !o.meetsTimer || o.program.in(laneC) != nil || s.random.IntN(odds) > 0 {
		return o
	}
	at := len(o.program) - len(o.program.in(then))
	return cmp.Or(s.newValidOracle(slices.Insert(slices.Clone(o.program), at, step{lane: laneC, kind: stall})), o)
}

// examineHang returns the verdict on a concurrent execution with blocked calls, and adds its reason to notes. If there
// is none, it ends the execution.
func (o *oracle) examineHang(e *execution, notes map[int]string) (verdict string) {
	if o.blocks || o.hasTimedOut(e) {
		var blamed int
		verdict, blamed = o.lostWakeUp(e)
		notes[blamed] = "(but not if made afresh)"
	} else if !e.await(utmostPatience, func() bool { return e.blocked() == nil }) {
		verdict = verdictHang
	}
	if verdict == "" {
		e.abandon()
	}
	return verdict
}

// hasTimedOut reports whether a stall has made a call give up that succeeds in every order. Another call may then be
// right to wait for what that one would have done.
func (o *oracle) hasTimedOut(e *execution) bool {
	if !slices.ContainsFunc(o.program, func(st step) bool { return st.kind == stall }) {
		return false
	}
	for i := range o.program {
		isUsual := func(want *outcome) bool { return want.results[i] == e.results[i] }
		if r := &e.records[i]; r.isDone() && isRefusal(r.out) && !slices.ContainsFunc(o.expected, isUsual) {
			return true
		}
	}
	return false
}

// mayCompare reports whether the results of the program must be those of some order. Many correct types are atomic
// only for one key of one instance, and let calls overlap on purpose while a callback runs or time passes.
func (o *oracle) mayCompare() bool {
	keys := map[reflect.Type]string{}
	for _, st := range o.program {
		if st.lane.isConcurrent() && st.kind == call && (slices.Contains(o.Weak, st.method.name) ||
			slices.Contains(o.Weak, "*")) {
			return false
		}
		if o.Atomic && st.kind != stall {
			continue
		}
		if st.lane.isConcurrent() && (st.kind != call || mayOverlap(&st)) || st.uses(instanceNames[1]) {
			return false
		}
		for _, i := range st.keys() {
			t := st.method.param(i)
			if earlier, ok := keys[t]; ok && earlier != st.args[i].text && st.times == 0 {
				return false
			}
			if st.times == 0 {
				keys[t] = st.args[i].text
			}
		}
	}
	return !o.waits && !o.varies
}

// mayOverlap reports whether a call has a callback, or an argument that depends on the moment before it.
func mayOverlap(st *step) bool {
	return slices.ContainsFunc(st.args, func(c choice) bool {
		return strings.Contains(c.text, "func{") || strings.Contains(c.text, "time.Now()") ||
			strings.Contains(c.text, "stub")
	})
}

// possible returns the outcomes of the orders that could explain got. For linearizability, a call that has returned
// before another began must come first.
func (o *oracle) possible(got *outcome) (outcomes []*outcome) {
	for n, order := range o.orders {
		keepsRealTime := true
		for at, i := range order {
			endedEarlier := func(j int) bool { return got.records[j].ended < got.records[i].began }
			keepsRealTime = keepsRealTime && !slices.ContainsFunc(order[at+1:], endedEarlier)
		}
		if keepsRealTime || !o.Atomic {
			outcomes = append(outcomes, o.expected[n])
		}
	}
	return outcomes
}

// hasSeen reports whether some order has the results of got, or they have been examined before.
func (o *oracle) hasSeen(got *outcome) bool {
	isSame := func(other *outcome) bool { return slices.Equal(other.results, got.results) }
	key := strings.Join(got.results, "\n")
	if slices.ContainsFunc(o.possible(got), isSame) || slices.Contains(o.seen, key) {
		return true
	}
	o.seen = append(o.seen, key)
	return false
}

// A mismatch is why no order explains some results. Both maps are by step.
type mismatch struct {
	notes   map[int]string // what all orders give instead
	printed map[int]string // the results as fmt.Sprint gives them, if a Go test can recognize the mismatch by those
}

// compare returns nil if some order explains the results of got that count.
func (o *oracle) compare(got *outcome) *mismatch {
	var steps []int
	for i, st := range o.program {
		// What a handle says is as approximate as the call that has returned it, such as one of Stats.
		if st.isOnHandle() && !slices.Contains(steps, o.program.index(st.receiver)) {
			continue
		}
		if !st.lane.isConcurrent() || o.Atomic || st.kind == call && (st.keys() != nil || o.matters(i)) {
			steps = append(steps, i)
		}
	}
	isExplained := func(steps []int, result func(*outcome, int) string) bool {
		return slices.ContainsFunc(o.possible(got), func(want *outcome) bool {
			return !slices.ContainsFunc(steps, func(i int) bool { return result(want, i) != result(got, i) })
		})
	}
	compared := func(of *outcome, i int) string { return of.results[i] }
	if isExplained(steps, compared) || !o.runOrders(manyRounds) || !o.mayCompare() {
		return nil
	}
	m := &mismatch{notes: map[int]string{}, printed: map[int]string{}}
	var printable []int
	for _, i := range steps {
		want := o.possible(got)[0].results[i]
		disagrees := func(other *outcome) bool { return other.results[i] != want }
		if got.results[i] != want && !slices.ContainsFunc(o.possible(got), disagrees) {
			m.notes[i] = fmt.Sprintf("(every order: %s)", want)
		}
		if st := &o.program[i]; got.printed(i) != "" && st.times == 0 && !o.program.uses(st.name) {
			printable, m.printed[i] = append(printable, i), got.printed(i)
		}
	}
	if isExplained(printable, (*outcome).printed) || isExplained(printable, compared) {
		clear(m.printed)
	}
	return m
}

// matters reports whether leaving out step i changes the result of another. That tells Pop, whose result counts, from
// Len, which may be approximate while other calls are under way.
func (o *oracle) matters(i int) bool {
	idle, gone := slices.Clone(o.program), []int{i}
	for j, st := range o.program {
		if j == i || slices.ContainsFunc(gone, func(k int) bool { return st.uses(o.program[k].name) }) {
			idle[j], gone = step{lane: st.lane, kind: sleep, duration: 1}, append(gone, j)
		}
	}
	for n, order := range o.orders {
		results := o.runInOrder(idle, order, true).results
		for _, j := range gone {
			results[j] = o.expected[n].results[j]
		}
		if !slices.Equal(results, o.expected[n].results) {
			return true
		}
	}
	return false
}
