// Package calls tests a type without a test: it generates small concurrent programs of the type's methods, and compares
// what they do with what the same calls do one after the other.
//
// It runs inside the test binary, into which gyre test compiles it as part of the standard library. So it imports
// nothing else, its own frames appear in no report, and its variables are no scheduling points. The scheduler is
// Gyre's: this package only starts goroutines, and waits until all of them rest.
//
// A run is in one of four modes:
//
//   - By default it draws a few programs from the seed. It runs each in all sequential orders, and then several times
//     concurrently.
//   - With -test.gyre.calls it runs the given program concurrently once, and only then in its orders. That keeps the
//     schedule short, for shrinking, explaining and saving it.
//   - With -test.gyre.orders too, it runs only the orders, many times. gyre test asks for that before it believes a
//     failure, since a crash leaves this package no chance to.
//   - With -test.gyre.survey it only says which calls of the constructors work, and which methods it can call.
package calls

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"
)

// A Test says how to get instances of a type, and what to expect of them.
type Test struct {
	Name         string
	Constructors []Function
	Makers       []Function // they make arguments of the types that they return
	Examples     []Function // they make arguments for one method each
	// Generic has the generic methods of the type and of its handles, which package reflect does not show. Each is a
	// method expression, named as in Map[int]. GenericNames has all of the type, also those without type arguments.
	Generic      []Function
	GenericNames []string
	// Implementations, unless it is empty, has the names of the only types that a constructor may return.
	Implementations []string

	Skip      map[string]string // the methods that are not called, each with the reason
	SetupOnly []string          // the methods that are called only before the concurrent calls
	Serial    []string          // the methods that only one of the goroutines calls
	Weak      []string          // no results are compared if one of these methods runs concurrently; "*" is any
	Atomic    bool              // all results must be linearizable

	// Source is an expression with the effect of a constructor that the user has written, and Imports are the import specs
	// that it needs. A test that called the constructor itself would turn that into a helper.
	Source  string
	Imports []string

	Package, Path string // the name and the import path of the package that has the test
}

// Runtime has what this package needs from Gyre's runtime and its package testing.
type Runtime = struct {
	AddTest func(name string, run func(*testing.T))
	// NextTimer returns the time until the next timer fires, if one is pending.
	NextTimer func() (time.Duration, bool)
	// AllowWait restarts the limit on the virtual time of a test, and extends it.
	AllowWait func(time.Duration)
	// Undisturbed turns preemptions off or on again.
	Undisturbed func(bool)
	// TakeCleanups cancels the context of a test, gives it a new one, and removes its cleanup functions.
	TakeCleanups func(*testing.T) []func()
	// Abort ends the process with the tracebacks of all goroutines.
	Abort func(message string)
	// Report passes a fact to gyre test; see package generated.
	Report func(key, value string)
}

// The verdicts.
const (
	verdictResults    = "no sequential order gives these results"
	verdictHang       = "calls hang that return in every sequential order"
	verdictLeak       = "a goroutine is left behind, but by no sequential order"
	verdictLostWakeUp = "a wake-up is lost: a call hangs that returns if it is made afresh"
	verdictNotWoken   = "a call hangs that is refused at once if it is made afresh"
)

// causes has the kind and the class of each verdict. They are part of the causes in saved files.
var causes = map[string][2]string{
	verdictResults: {"wrong results"}, verdictHang: {"deadlock"}, verdictLeak: {"goroutine leak"},
	verdictLostWakeUp: {"deadlock", "lost wake-up"}, verdictNotWoken: {"deadlock", "waiter not woken"},
}

var (
	givenProgram, givenRecipes, avoided *string
	onlyOrders, survey                  *bool
	firstGoroutines                     int  // how many there were when the first run of the process began
	beganWithTimer                      bool // a timer was pending then
)

// advanceClock lets virtual time pass while goroutines can run. Package generated sets it.
var advanceClock func(ns int64)

// maxStack is the limit on a goroutine's stack. A program may put an instance into itself, and then recurse without
// end. To reach Go's default of a gigabyte would take seconds.
const maxStack = 32 << 20

// Add makes a test known to package testing. The file that gyre test generates calls it during initialization.
func Add(r Runtime, test Test) {
	if givenProgram == nil {
		givenProgram = flag.String("test.gyre.calls", "", "run only this program of calls")
		onlyOrders = flag.Bool("test.gyre.orders", false, "run only the sequential orders of that program")
		givenRecipes = flag.String("test.gyre.new", "", "the calls of constructors to choose from, one in a line")
		avoided = flag.String("test.gyre.avoid", "", "the calls of constructors that a survey must not try")
		survey = flag.Bool("test.gyre.survey", false, "only report which methods can be called")
	}
	r.AddTest(test.Name, func(t *testing.T) {
		// This comes first, since whatever is initialized on its first use would draw from the scheduler's random numbers.
		r.Undisturbed(true)
		defer r.Undisturbed(false)
		defer debug.SetMaxStack(debug.SetMaxStack(maxStack))
		s := &subject{Test: test, Runtime: r, t: t, quiet: flag.Lookup("test.count").Value.String() != "1"}
		s.leaveCrowdedProcess()
		s.Report("run", "")
		s.random = rand.New(rand.NewPCG(rand.Uint64(), 0))
		s.prepare()
		switch {
		case *survey:
			s.reportSurvey()
		case *givenProgram != "":
			s.runGiven(*givenProgram)
		default:
			s.search()
		}
	})
}

func linesOf(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == '\n' })
}

// leaveCrowdedProcess ends the process if what earlier runs have left behind would change or slow down this one.
// gyre test then starts another.
func (s *subject) leaveCrowdedProcess() {
	const maxGoroutines, lastYear = 2000, 2150
	_, hasTimer := s.nextTimer()
	if firstGoroutines == 0 {
		firstGoroutines, beganWithTimer = runtime.NumGoroutine(), hasTimer
	}
	left := runtime.NumGoroutine() - firstGoroutines
	if hasTimer && (left > 0 || !beganWithTimer) || left > maxGoroutines || time.Now().Year() > lastYear {
		s.Abort("earlier runs have left too much behind")
	}
}

// say passes on a fact that matters only if this run is the only one of its process.
func (s *subject) say(key, value string) {
	if !s.quiet {
		s.Report(key, value)
	}
}

// beginProgram tells gyre test that the following facts are about another program.
func (s *subject) beginProgram(origin, phase string) {
	s.Report("next", origin)
	s.phase = ""
	s.enter(phase)
}

// enter tells gyre test whether the program is now run concurrently or in its orders.
func (s *subject) enter(phase string) {
	if phase != s.phase {
		s.phase = phase
		s.Report("phase", phase)
	}
}

// refuse fails the test if there is no instance.
func (s *subject) refuse(err error) {
	if errors.Is(err, errOtherType) {
		s.Report("other type", "yes")
	}
	if err != nil {
		s.Report("refusal", strings.Join(strings.Fields(err.Error()), " "))
		s.t.Fatal(err)
	}
}

func (s *subject) reportSurvey() {
	if s.hasOwnConstructor() {
		s.refuse(s.inspect(""))
	} else {
		recipes, err := s.findRecipes(linesOf(*avoided))
		s.refuse(err)
		for _, text := range recipes {
			s.Report("new", text)
		}
	}
	for _, m := range s.methods {
		if slices.Contains(s.concurrent, m) {
			s.Report("method", m.name)
		} else {
			s.Report("configuration", m.name)
		}
	}
	for _, reason := range s.leftOut {
		s.Report("left out", reason)
	}
	for _, reason := range s.uncallable {
		s.Report("uncallable", reason)
	}
}

// search runs some programs that it generates, until one fails. A data race does not end it, so that one which is
// frequent hides no other bug.
func (s *subject) search() {
	const wanted, triesForEach, repetitions = 4, 6, 6
	recipes := linesOf(*givenRecipes)
	s.refuse(s.inspect(append(recipes, "")[0]))
	if len(s.concurrent) == 0 {
		return
	}
	for checked, tries := 0, 0; checked < wanted && tries < triesForEach*(checked+1) && !s.hasVerdict; tries++ {
		s.beginProgram("drawn", "orders")
		if len(recipes) > 1 {
			var err error
			s.constructor, err = s.forConstructors.parseRecipe(recipes[s.random.IntN(len(recipes))])
			s.refuse(err)
		}
		o := s.newValidOracle(s.generate())
		if o == nil {
			continue
		}
		o = s.perhapsWithStall(o)
		checked++
		if o.mayCompare() {
			s.Report("compared", "yes")
		}
		if !s.quiet {
			s.Report("program", s.savedText(o.program))
			s.Report("methods", o.program.concurrentMethods())
		}
		for i := 0; i < repetitions && !s.hasVerdict && !o.isMisuse; i++ {
			s.conclude(o, s.runConcurrently(o.program, !o.leaks))
		}
	}
}

// recipePrefix begins the line with the call of the constructor, which may precede the steps of a program.
const recipePrefix = "new "

// savedText returns the text of p, with its constructor unless the user has written that.
func (s *subject) savedText(p program) string {
	if s.hasOwnConstructor() {
		return p.String()
	}
	return recipePrefix + s.constructor.text + "\n" + p.String()
}

// runGiven runs one program, or only its orders.
func (s *subject) runGiven(text string) {
	recipe := ""
	if rest, ok := strings.CutPrefix(text, recipePrefix); ok {
		recipe, text, _ = strings.Cut(rest, "\n")
	}
	err := s.inspect(recipe)
	var p program
	if err == nil {
		p, err = s.parse(text)
	} else if s.hasOwnConstructor() && recipe == "" {
		s.refuse(err)
	}
	if err != nil {
		s.Report("unfit", err.Error())
		return
	}
	o := s.newOracle(p)
	if *onlyOrders {
		if o.runOrders(manyRounds) {
			s.Report("orders", fmt.Sprint("pass", map[bool]string{true: " leak"}[o.leaks],
				map[bool]string{true: " block"}[o.blocks]))
		}
		return
	}
	s.beginProgram("given", "concurrent")
	if !s.quiet {
		s.describe(p)
	}
	const awaitsLeaks = true
	got := s.runConcurrently(p, awaitsLeaks)
	s.enter("orders")
	if got.hangs { // The goroutines of the orders do not belong in the report.
		s.Report("later goroutine", newGoroutineID())
	}
	if o.runOrders(1) {
		s.conclude(o, got)
	} else if got.hangs {
		got.abandon()
	}
}

// newGoroutineID returns the number under which a traceback shows a goroutine that is started now.
func newGoroutineID() string {
	header := make(chan []byte)
	go func() {
		text := make([]byte, len("goroutine 18446744073709551615"))
		header <- text[:runtime.Stack(text, false)]
	}()
	return strings.Fields(string(<-header))[1]
}

// describe reports all that is known about a program before it runs, since it may crash.
func (s *subject) describe(p program) {
	s.Report("program", s.savedText(p))
	s.Report("methods", p.concurrentMethods())
	s.Report("table", s.table(p, nil))
	s.Report("test", s.goTest(p, nil))
	for _, smaller := range s.smaller(p) {
		s.Report("smaller", s.savedText(smaller))
	}
	// The recipes that come earlier are simpler.
	const maxSimpler = 3
	recipes := linesOf(*givenRecipes)
	for _, text := range recipes[:min(max(slices.Index(recipes, s.constructor.text), 0), maxSimpler)] {
		s.Report("smaller", recipePrefix+text+"\n"+p.String())
	}
}

// conclude fails the test if got, a concurrent execution, is unlike those of all sequential orders.
func (s *subject) conclude(o *oracle, got *execution) {
	verdict, notes := "", map[int]string{}
	switch {
	case got.hangs:
		s.enter("orders")
		verdict = o.examineHang(got, notes)
	case got.leaks && !o.leaks:
		verdict = verdictLeak
	case o.mayCompare() && !got.crossesRoundTime && !o.hasSeen(&got.outcome):
		s.enter("orders")
		if wrong := o.compare(&got.outcome); wrong != nil {
			verdict, notes = verdictResults, wrong.notes
			s.say("test", s.goTest(o.program, wrong.printed))
		}
	}
	if o.isMisuse {
		return
	}
	s.enter("concurrent")
	if verdict == "" {
		return
	}
	results := make([]string, len(o.program))
	for i := range results {
		results[i] = strings.TrimSuffix(got.shown(i)+"  "+notes[i], "  ")
	}
	s.hasVerdict = true
	s.Report("verdict", verdict)
	s.Report("kind", causes[verdict][0])
	s.Report("class", causes[verdict][1])
	s.Report("table", s.table(o.program, results))
	if verdict != verdictResults {
		s.Abort("deadlock: " + verdict)
	}
	_ = flag.Set("test.failfast", "true") // Package testing has that flag.
	s.t.Fail()
}
