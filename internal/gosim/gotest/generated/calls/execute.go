package calls

import (
	"context"
	"fmt"
	"io"
	"log"
	"os"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing/synctest"
	"time"
)

// An execution is one pass through a program, on new instances. Its goroutines share no lock and no channel, which
// would hide the data races of the type.
type execution struct {
	*subject
	outcome
	concurrent bool
	instances  [2]reflect.Value
	ctx        context.Context
	cancel     func()
	supplied   []reflect.Value // the further results of a written constructor
	stubCalls  int
	abandoned  bool // see abandon
}

// An outcome is what an execution has shown.
type outcome struct {
	program program
	records []record // for each step
	results []string // likewise, in the form in which they are compared

	panics, hangs, leaks bool
	firstBlocked         int  // the first step that has not returned, if it hangs
	meetsTimer           bool // one that a stall would pass was pending after a concurrent step
	waits                bool // some call has not returned before the next began
	crossesRoundTime     bool // see isRoundTimeBetween
}

// A record is what has become of one step. Its fields may be read once done is closed.
type record struct {
	turn, done   chan struct{}
	out          []reflect.Value
	panicked     bool
	began, ended int // see tick
}

func (r *record) isDone() bool {
	select {
	case <-r.done:
		return true
	default:
		return false
	}
}

// reachesEnd reports whether all steps have returned, except perhaps those that follow the concurrent ones.
func (o *outcome) reachesEnd() bool {
	for i, st := range o.program {
		if r := &o.records[i]; st.lane != then && (!r.isDone() || r.panicked) {
			return false
		}
	}
	return true
}

// shown returns the results of step i as they follow it in a table.
func (o *outcome) shown(i int) string {
	switch r := &o.records[i]; {
	case r.isDone() && o.results[i] != "" && o.results[i] != "_" && o.program[i].times == 0:
		return " = " + o.results[i]
	case !r.isDone() && r.hasBegun():
		return "  (hangs)"
	}
	return ""
}

var ticks int

// tick returns the next number of a clock that orders the beginnings and ends of calls. Only one goroutine runs at a
// time, and synchronization would hide data races.
//
//go:norace
func tick() int {
	ticks++
	return ticks
}

//go:norace
func (r *record) hasBegun() bool { return r.began != 0 }

// construct returns a new instance, or the zero Value if the constructor returns nil.
func (e *execution) construct() reflect.Value {
	v := e.constructor.build(e)
	if v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	switch k := v.Kind(); {
	case k == reflect.Invalid, k == reflect.Pointer && v.IsNil():
		return reflect.Value{}
	case k == reflect.Struct && reflect.TypeOf(e.constructor.function.Value).Out(0).Kind() != reflect.Interface:
		p := reflect.New(v.Type()) // It has more methods.
		p.Elem().Set(v)
		return p
	}
	return v
}

// runConcurrently lets the scheduler interleave the goroutines of p. With awaitsLeaks it is patient with goroutines
// that are left behind.
func (s *subject) runConcurrently(p program, awaitsLeaks bool) *execution {
	s.enter("concurrent")
	s.Undisturbed(false)
	defer s.Undisturbed(true)
	e := &execution{subject: s, concurrent: true}
	e.run(p, awaitsLeaks, func() bool { return e.finish(p.goroutines(), nil) })
	return e
}

// runInOrder makes the concurrent steps of p in an order. With rests, each begins when all goroutines rest, and one
// that blocks stays pending while the later ones run. Without, one goroutine makes them all.
func (s *subject) runInOrder(p program, order []int, rests bool) *outcome {
	defer log.SetOutput(log.Writer())
	log.SetOutput(io.Discard) // A report needs only what the concurrent execution has logged.
	e := &execution{subject: s}
	return e.run(p, false, func() bool {
		if rests {
			return e.finish(p.goroutines(), order)
		}
		return e.finish([][]int{order}, nil)
	})
}

// run executes p, whose concurrent steps are left to middle.
func (e *execution) run(p program, awaitsLeaks bool, middle func() (finished bool)) *outcome {
	e.AllowWait(0)
	goroutines, began := runtime.NumGoroutine(), time.Now()
	e.program, e.records, e.results = p, make([]record, len(p)), make([]string, len(p))
	for i := range e.records {
		e.records[i].done = make(chan struct{})
	}
	e.ctx, e.cancel = context.WithCancel(context.Background())
	for i, name := range instanceNames {
		if i == 0 || p.uses(name) {
			e.instances[i] = e.construct()
		}
	}
	leave := e.enterTempDir()
	defer leave()
	inTurn := func(l lane) bool { return p.in(l) == nil || e.finish([][]int{p.in(l)}, p.in(l)) }
	e.hangs = !inTurn(first) || !middle() || !inTurn(then)
	e.crossesRoundTime = isRoundTimeBetween(began, time.Now())
	for i := range p {
		if r := &e.records[i]; r.isDone() {
			e.results[i], e.panics = show(0, r.out...), e.panics || r.panicked
		}
	}
	if blocked := e.blocked(); blocked != nil {
		e.firstBlocked = blocked[0]
	}
	if e.hangs && e.concurrent { // The report shows where.
		return &e.outcome
	}
	e.cancel()
	e.cleanUp()
	timers := map[bool]int{false: 10, true: 1000}[awaitsLeaks]
	e.leaks = !e.await(timers, func() bool { return runtime.NumGoroutine() <= goroutines })
	return &e.outcome
}

// blocked returns the steps that have begun, but not returned.
func (o *outcome) blocked() (steps []int) {
	for i := range o.records {
		if r := &o.records[i]; r.hasBegun() && !r.isDone() {
			steps = append(steps, i)
		}
	}
	return steps
}

// abandon ends a concurrent execution whose calls are right to block. Whatever they do now is no failure.
//
//go:norace
func (e *execution) abandon() {
	e.abandoned = true
	e.cancel()
	e.cleanUp()
}

//go:norace
func (e *execution) mayPanic() bool { return !e.concurrent || e.abandoned }

// isRoundTimeBetween reports whether the clock has passed a multiple of a period that is long compared with the time
// from a to b. A type that divides time into intervals then begins a new one, which few sequential orders would see.
func isRoundTimeBetween(a, b time.Time) bool {
	const ms = time.Millisecond
	periods := []time.Duration{ms, 5 * ms, 50 * ms, 500 * ms, 5 * time.Second, time.Minute, 5 * time.Minute, time.Hour}
	i := slices.IndexFunc(periods, func(period time.Duration) bool { return period > 2*b.Sub(a) })
	return i >= 0 && !a.Truncate(periods[i]).Equal(b.Truncate(periods[i]))
}

// enterTempDir keeps calls that take a string for a path out of the package's directory.
func (e *execution) enterTempDir() (leave func()) {
	if e.packageDir == "" || os.Chdir(os.TempDir()) != nil {
		return func() {}
	}
	return func() { _ = os.Chdir(e.packageDir) } // If it is gone, the constructor will say so.
}

// finish starts a goroutine for each list of steps, and reports whether all of them end. If order is not nil, it lets
// each step begin only when all goroutines rest.
func (e *execution) finish(lists [][]int, order []int) bool {
	for _, i := range order {
		e.records[i].turn = make(chan struct{})
	}
	for _, list := range lists {
		go e.makeSteps(list)
	}
	for _, i := range order {
		if st := &e.program[i]; st.kind == sleep || st.kind == stall {
			synctest.Wait()
			e.sleep(st)
		}
		close(e.records[i].turn)
		synctest.Wait()
		e.waits = e.waits || !e.records[i].isDone()
		if _, pending := e.timerToPass(); pending && e.program[i].lane.isConcurrent() {
			e.meetsTimer = true
		}
	}
	return e.await(usualPatience, func() bool {
		return !slices.ContainsFunc(slices.Concat(lists...), func(i int) bool { return !e.records[i].isDone() })
	})
}

// The numbers of timers for which a call may wait: in any execution, and before it is reported.
const usualPatience, utmostPatience = 100, 100_000

// await waits until all goroutines rest, and reports whether a condition holds by then or after at most so many timers.
func (e *execution) await(timers int, condition func() bool) bool {
	for synctest.Wait(); !condition(); synctest.Wait() {
		next, pending := e.nextTimer()
		if !pending || timers == 0 {
			return false
		}
		timers--
		e.AllowWait(next)
		time.Sleep(next + time.Microsecond)
	}
	return true
}

// nextTimer is NextTimer, except that it ignores a timer that stands for never. A few of those would overflow the
// clock.
func (s *subject) nextTimer() (time.Duration, bool) {
	const never = 30 * 24 * time.Hour
	next, pending := s.NextTimer()
	return next, pending && next < never
}

// The durations of the sleeps in a program that has not run yet.
const (
	withNextTimer time.Duration = -iota
	untilBeforeTimer
	pastTimer
	pastTimers
)

// sleep lets time pass. The first execution of a program fixes for how long, from the timers that are pending then.
func (e *execution) sleep(st *step) {
	if st.kind == stall {
		if wait, pending := e.timerToPass(); pending {
			e.AllowWait(wait)
			time.Sleep(wait)
		}
		return
	}
	if st.duration <= 0 {
		// Without a timer, let some or all of the durations of arguments and of most constructors elapse.
		lengths := []time.Duration{time.Nanosecond, 1500 * time.Millisecond, 48 * time.Hour, 48 * time.Hour}
		if next, pending := e.nextTimer(); pending {
			if next > time.Millisecond { // The calls before have taken a moment.
				next = next.Round(time.Millisecond)
			}
			lengths = []time.Duration{next, next - next/16, next + next/16, 3*next + next/2}
		}
		st.duration = max(lengths[-st.duration], time.Nanosecond)
	}
	e.AllowWait(st.duration)
	time.Sleep(st.duration)
}

// timerToPass returns how long a stall must last for the next timer to fire. It reports false if there is none, or no
// machine stalls for so long.
func (s *subject) timerToPass() (time.Duration, bool) {
	const maxStall, margin = 2 * time.Minute, 300 * time.Microsecond // Timers that calls have set together all fire.
	next, pending := s.NextTimer()
	return next + margin, pending && next <= maxStall
}

// stall lets the next timer fire, wherever the other goroutines are. A sleep would wait until all of them rest.
func (e *execution) stall() {
	const maxYields = 16 // Some call may be about to start the timer.
	for range maxYields {
		if wait, pending := e.timerToPass(); pending {
			e.AllowWait(wait)
			advanceClock(int64(wait))
			return
		}
		runtime.Gosched()
	}
}

// makeSteps is the body of a goroutine.
func (e *execution) makeSteps(list []int) {
	for _, i := range list {
		r := &e.records[i]
		if r.turn != nil {
			<-r.turn
		}
		e.makeStep(&e.program[i], r)
		close(r.done)
	}
}

func (e *execution) makeStep(st *step, r *record) {
	defer func() {
		if e.mayPanic() { // Otherwise it ends the process, and gyre test reports it as that of any test.
			r.panicked = recover() != nil
		}
	}()
	r.began = tick()
	switch st.kind {
	case sleep, stall:
		if r.turn == nil && st.kind == stall && e.concurrent {
			e.stall()
		} else if r.turn == nil {
			e.sleep(st)
		}
	case cancel:
		e.cancel()
	default:
		for n := range max(st.times, 1) {
			r.out = e.call(st, n)
		}
	}
	r.ended = tick()
}

// call makes the n-th call of a step. It does nothing if a handle is missing.
func (e *execution) call(st *step, n int) []reflect.Value {
	var in []reflect.Value
	for i, arg := range st.args {
		if st.times > 0 && slices.Index(st.keys(), i) == 0 {
			if key, ok := scalar(st.method.param(i), fewValues+n); ok {
				arg = key
			}
		}
		if arg.build != nil {
			in = append(in, arg.build(e))
		} else {
			in = append(in, e.handle(arg.text))
		}
	}
	receiver := e.instances[max(slices.Index(instanceNames, st.receiver), 0)]
	if st.isOnHandle() {
		receiver = e.handle(st.receiver)
	}
	switch {
	case !receiver.IsValid() || slices.ContainsFunc(in, func(v reflect.Value) bool { return !v.IsValid() }):
		return nil
	case st.method.function.IsValid() && st.method.function.Type().In(0) == receiver.Type():
		return st.method.function.Call(append([]reflect.Value{receiver}, in...))
	case st.method.name != "":
		return receiver.MethodByName(st.method.name).Call(in)
	}
	return receiver.Call(in)
}

// handle returns the value of a variable, or the zero Value if its call has returned nil, false or an error.
func (e *execution) handle(name string) reflect.Value {
	out := e.records[e.program.index(name)].out
	if len(out) == 0 || isNil(out[0]) || isRefusal(out[1:]) {
		return reflect.Value{}
	}
	return out[0]
}

func canBeNil(t reflect.Type) bool {
	return slices.Contains([]reflect.Kind{reflect.Pointer, reflect.Interface, reflect.Func, reflect.Chan}, t.Kind())
}

func isNil(v reflect.Value) bool { return canBeNil(v.Type()) && v.IsNil() }

// closers are the usual names of the method that stops the goroutines of an instance.
var closers = []string{"Close", "Stop", "Shutdown", "StopAndWait", "Release"}

// cleanUp runs the cleanup functions that the constructor has registered. Unless the user has written those, it closes
// the instances if the program has not. They may panic or block, as if an instance is closed twice.
func (e *execution) cleanUp() {
	_, hasTimer := e.nextTimer()
	e.usesTimers = e.usesTimers || hasTimer
	cleanups := e.TakeCleanups(e.t)
	if i := slices.IndexFunc(e.methods, e.needsClosing); i >= 0 && (len(cleanups) == 0 || !e.hasOwnConstructor()) {
		st := &step{method: e.methods[i]}
		for _, t := range st.method.required() {
			st.args = append(st.args, e.nth(t, 0))
		}
		for n, name := range instanceNames {
			if closing := *st; e.instances[n].IsValid() {
				closing.receiver = name
				cleanups = append(cleanups, func() { e.call(&closing, 0) })
			}
		}
	}
	for _, cleanup := range slices.Backward(cleanups) {
		go func() {
			defer func() { _ = recover() }()
			cleanup()
		}()
		synctest.Wait()
	}
}

func (e *execution) needsClosing(m *method) bool {
	isCalled := slices.ContainsFunc(e.program, func(st step) bool {
		return st.kind == call && !st.isOnHandle() && slices.Contains(closers, st.method.name)
	})
	takesData := slices.ContainsFunc(m.required(), func(t reflect.Type) bool { return t != contextType })
	return slices.Contains(closers, m.name) && !isCalled && !takesData
}

// printed returns the results of step i as fmt.Sprint gives them, or "" if they would differ in another process.
func (o *outcome) printed(i int) string {
	var values []any
	for _, v := range o.records[i].out {
		if canBeNil(v.Type()) && !v.IsNil() && v.Type() != errorType && strings.Contains(showOne(0, v), "_") {
			return ""
		}
		values = append(values, v.Interface())
	}
	if text := fmt.Sprint(values...); !strings.Contains(text, "0x") {
		return text
	}
	return ""
}
