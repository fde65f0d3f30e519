package gotest

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"gyre/internal/finding"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/longtest"
)

var pairsOfEachKind = flag.Int("gyre.pairs", 1, "the number of pairs of bugs for each place and rate, up to 16")

// A bugShape is a way to add 1 to the counter C, with and without a race. GAP stands for other work in between.
type bugShape struct{ name, racy, correct string }

var bugShapes = []bugShape{
	{"OneLine", "C.n.Store(C.n.Load() + 1 + GAP)", "C.n.Add(1 + GAP)"},
	{"Lines", "v := C.n.Load()\n_ = GAP\nC.n.Store(v + 1)", "_ = C.n.Load()\n_ = GAP\nC.n.Add(1)"},
	{"Helpers", "v := C.get()\n_ = GAP\nC.set(v + 1)", "C.outer.Lock()\nv := C.get()\n_ = GAP\nC.set(v + 1)\nC.outer.Unlock()"},
	{"Check", "if !C.busy.Load() {\n_ = GAP\nC.busy.Store(true)\nC.n.Add(2)\n}", "if !C.busy.Swap(true) {\n_ = GAP\nC.n.Add(2)\n}"},
}

// A bugPair is two bugs in two functions that fail one check.
type bugPair struct {
	first, second bugShape
	place         string // of the second bug, as seen from the first: Caller, Callee or Sibling
	rate          string // of the second bug: Rarer or Likelier
	callsFirst    bool   // the caller calls before its own work
	// ending, unless it is empty, is a key of pairEndings. The first bug then has dozens of operations in its window.
	ending string
}

func (p bugPair) name() string {
	return p.ending + p.first.name + p.place + p.rate + p.second.name
}

// pairEndings has the ways in which a test notices a wrong count.
var pairEndings = map[string]string{
	"":      "if !p.IsRight() {\nt.Error(\"a count is wrong\")\n}",
	"Check": "if !p.IsRight() {\nt.Error(\"a count is wrong\")\n}",
	"Hang":  "select {\ncase <-p.Close():\ncase <-time.After(time.Second):\nt.Fatal(\"Close hangs\")\n}",
	"Leak":  "p.Close()",
}

// longPairs returns n pairs for each ending. The second bug is the rarer one.
func longPairs(n int) (pairs []bugPair) {
	for i, ending := range []string{"Hang", "Leak", "Check"} {
		rarer := slices.DeleteFunc(bugPairs(n), func(p bugPair) bool { return p.rate != "Rarer" })
		for _, p := range rarer[i*n : (i+1)*n] {
			p.ending = ending
			pairs = append(pairs, p)
		}
	}
	return pairs
}

// bugPairs returns n pairs for each place and rate.
func bugPairs(n int) (pairs []bugPair) {
	random := rand.New(rand.NewPCG(1, 1))
	for _, place := range []string{"Caller", "Callee", "Sibling"} {
		for _, rate := range []string{"Rarer", "Likelier"} {
			for _, i := range random.Perm(len(bugShapes) * len(bugShapes))[:n] {
				first, second := bugShapes[i/len(bugShapes)], bugShapes[i%len(bugShapes)]
				pairs = append(pairs, bugPair{first, second, place, rate, random.IntN(2) == 0, ""})
			}
		}
	}
	return pairs
}

// The versions of one of the functions of a pair.
const (
	plainCode    = iota // it adds with one atomic operation
	harmlessCode        // it has the correct form of its shape
	racyCode
)

func (s bugShape) code(version int, counter string, isLikely bool) string {
	gap := map[bool]string{true: "p.work()", false: "0"}[isLikely]
	text := [...]string{"C.n.Add(1)", s.correct, s.racy}[version]
	return strings.NewReplacer("C.", "p."+counter+".", "GAP", gap).Replace(text)
}

// source returns a type with the given versions of the functions first and second.
func (p bugPair) source(first, second int) string {
	a, b := p.first.code(first, "a", p.rate == "Rarer"), p.second.code(second, "b", p.rate == "Likelier")
	if p.ending != "" {
		a = strings.ReplaceAll(a, "p.work()", "p.longWork()")
	}
	calling := func(body, call string) string {
		if p.callsFirst {
			return call + "\n" + body
		}
		return body + "\n" + call
	}
	entry := "p.first()\np.second()"
	switch p.place {
	case "Caller":
		entry, b = "p.second()", calling(b, "p.first()")
	case "Callee":
		entry, a = "p.first()", calling(a, "p.second()")
	}
	return strings.ReplaceAll(fmt.Sprintf(`
type T struct{ pair }

func (p *T) Do() {
%s
}

func (p *T) first() {
%s
}

func (p *T) second() {
%s
}
`, entry, a, b), "T", p.name())
}

const pairsPrelude = `package pairs

import (
	"sync"
	"sync/atomic"
)

type counter struct {
	n         atomic.Int32
	busy      atomic.Bool
	mu, outer sync.Mutex
	guarded   int32
}

func (c *counter) get() int32 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.guarded
}

func (c *counter) set(v int32) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.guarded = v
}

type pair struct {
	a, b counter
	idle atomic.Int32
}

func (p *pair) work() int32 {
	for range 12 {
		p.idle.Load()
	}
	return 0
}

func (c *counter) isRight() bool { return c.n.Load()+c.guarded == 2 }

func (p *pair) IsRight() bool { return p.a.isRight() && p.b.isRight() }

// Close gets stuck at one line whichever count is wrong. The second count also strands a helper.
func (p *pair) Close() chan bool {
	done, never := make(chan bool), make(chan bool)
	go func() {
		if !p.b.isRight() {
			go func() { <-never }()
		}
		if !p.IsRight() {
			p.a.outer.Lock()
			p.a.outer.Lock()
		}
		close(done)
	}()
	return done
}
`

func writePairs(t *testing.T, pairs []bugPair, first, second int) {
	t.Helper()
	code, tests := pairsPrelude, "package pairs\n\nimport (\n\"sync\"\n\"testing\"\n\"time\"\n)\n\nvar _ time.Time\n"
	code += "\nfunc (p *pair) longWork() int32 {\n" + strings.Repeat("p.idle.Load()\n", 32) + "return 0\n}\n"
	for _, p := range pairs {
		code += p.source(first, second)
		tests += fmt.Sprintf(`
func Test%s(t *testing.T) {
	var p %[1]s
	var wg sync.WaitGroup
	wg.Go(p.Do)
	wg.Go(p.Do)
	wg.Wait()
	%[2]s
}
`, p.name(), pairEndings[p.ending])
	}
	check.Must(t, os.WriteFile("pairs.go", []byte(code), 0o666))
	check.Must(t, os.WriteFile("pairs_test.go", []byte(tests), 0o666))
}

// checkPairs checks the findings of each pair. Each is its state, and the function that its cause names, if any.
func checkPairs(t *testing.T, pairs []bugPair, r *Result, want ...string) {
	t.Helper()
	for _, p := range pairs {
		var have []string
		for _, f := range r.Findings {
			if slices.Contains(f.Subjects, "Test"+p.name()) && f.State.Occurred() {
				_, variant, _ := strings.Cut(f.Cause, " (decided in ")
				variant = strings.TrimPrefix(strings.TrimSuffix(variant, ")"), "pairs.(*"+p.name()+").")
				have = append(have, strings.TrimSpace(fmt.Sprint(f.State, " ", variant)))
			}
		}
		check.Equal(t, p.name(), have, want)
	}
}

func TestAcceptanceCoversOneBugOfAPair(t *testing.T) {
	longtest.BeforeMerge(t, "it searches several versions of a module")
	endtoend.Test(t)
	fakebin.EnterModule(t, "pairs", map[string]string{})
	pairs := longtest.OrAtNight(bugPairs(1)[1:3], bugPairs(*pairsOfEachKind))
	pairs = slices.Concat(pairs, longtest.OrAtNight(longPairs(1)[:2], longPairs(*pairsOfEachKind)))
	search := func(change func(*Config)) *Result {
		r, _ := runSearch(t, func(c *Config) { c.Count = 100; change(c) })
		check.Equal(t, "problems", r.Problems, nil)
		return r
	}
	plainly := func(*Config) {}
	accept := func(c *Config) { c.Accept = "later" }

	writePairs(t, pairs, racyCode, plainCode)
	checkPairs(t, pairs, search(accept), "known")
	accepted := t.TempDir()
	check.Must(t, os.CopyFS(accepted, os.DirFS("testdata")))
	edit := func(first, second int) {
		check.Must(t, os.RemoveAll("testdata"))
		check.Must(t, os.CopyFS("testdata", os.DirFS(accepted)))
		writePairs(t, pairs, first, second)
	}

	t.Run("a harmless edit", func(t *testing.T) {
		edit(racyCode, harmlessCode)
		checkPairs(t, pairs, search(plainly), "known")
	})
	t.Run("a second bug", func(t *testing.T) {
		edit(racyCode, racyCode)
		checkPairs(t, pairs, search(plainly), "new second", "known")
	})
	if !longtest.IsNight() {
		return
	}
	t.Run("it replaces the first", func(t *testing.T) {
		edit(plainCode, racyCode)
		checkPairs(t, pairs, search(plainly), "new second")
	})
	t.Run("both are accepted", func(t *testing.T) {
		edit(racyCode, racyCode)
		check.Must(t, os.RemoveAll("testdata"))
		check.Equal(t, "findings", len(search(accept).Findings), 2*len(pairs))
		editFile(t, "pairs.go", "range 12", "range 13")
		r := search(func(c *Config) { c.First = 501 })
		check.Equal(t, "findings, and whether one fails", fmt.Sprint(len(r.Findings), finding.AnyFails(r.Findings)),
			fmt.Sprint(2*len(pairs), false))
	})
	t.Run("the first moves into a helper", func(t *testing.T) {
		edit(racyCode, plainCode)
		for _, p := range pairs {
			method := "func (p *" + p.name() + ") "
			editFile(t, "pairs.go", method+"first() {", method+"first() { p.helper() }\n\n"+method+"helper() {")
		}
		checkPairs(t, pairs, search(plainly), "known")
	})

	// A comparison with the base takes hundreds of runs.
	some := slices.DeleteFunc(slices.Clone(pairs), func(p bugPair) bool { return p.place != "Callee" || p.rate != "Rarer" })[:1]
	compare := func(t *testing.T, change func()) *Result {
		base := commitAsBase(t)
		change()
		return search(func(c *Config) { c.Base, c.Run = base, "^Test"+some[0].name()+"$" })
	}
	t.Run("the base has only the first", func(t *testing.T) {
		edit(racyCode, harmlessCode)
		checkPairs(t, some, compare(t, func() { edit(racyCode, racyCode) }), "new second", "known")
	})
	t.Run("the base has both", func(t *testing.T) {
		edit(racyCode, racyCode)
		r := compare(t, func() { editFile(t, "pairs.go", "range 12", "range 13") })
		checkPairs(t, some, r, "pre-existing second", "known")
	})
}

func TestRunsThatDifferStayUnresolvedWithoutExperiments(t *testing.T) {
	e := &examination{explained: [][]string{{"close", "reader", "serve"}, {"close", "serve", "writer"}}}
	for _, places := range []string{
		"close reader serve", "close reader serve writer", "close serve", "close reader", "close lock serve", "",
	} {
		e.suspects = append(e.suspects, &suspect{places: strings.Fields(places)})
	}
	var left []string
	for _, s := range e.unresolved(func() bool { return true }) {
		left = append(left, strings.Join(s.places, " "))
	}
	check.Equal(t, "unresolved runs", left, []string{"close reader", "close lock serve", ""})
}

// unbinding hangs if serve runs between the request and Close.
const unbinding = `package conn

import "sync/atomic"

type Conn struct {
	sent, quit, confirm chan bool
	busy                atomic.Bool
}

func Dial() *Conn {
	c := &Conn{sent: make(chan bool, 1), quit: make(chan bool), confirm: make(chan bool)}
	go c.serve()
	return c
}

func (c *Conn) serve() {
	<-c.sent
	select {
	case <-c.quit:
	default:
		<-c.sent
	}
	close(c.confirm)
}

func (c *Conn) Close() {
	close(c.quit)
	c.busy.Store(false)
	<-c.confirm
}

func (c *Conn) Unbind() {
	c.sent <- true
	c.busy.Store(true)
	c.Close()
}
`

const unbindingTest = `package conn

import (
	"testing"
	"time"
)

func TestUnbind(t *testing.T) {
	c, done := Dial(), make(chan bool)
	go func() { c.Unbind(); close(done) }()
	select {
	case <-done:
	case <-time.After(time.Second):
		t.Fatal("Unbind hangs")
	}
}
`

func TestAcceptedHangHidesNoneWhoseWindowAdjoinsItsOwn(t *testing.T) {
	longtest.BeforeMerge(t, "it searches several versions of a module")
	endtoend.Test(t)
	fakebin.EnterModule(t, "conn", map[string]string{"conn.go": unbinding, "conn_test.go": unbindingTest})
	states := func(accept string) (all []string) {
		r, _ := runSearch(t, func(c *Config) { c.Count, c.Accept, c.Timing = 100, accept, finding.TimingOff })
		check.Equal(t, "problems", r.Problems, nil)
		for _, f := range r.Findings {
			all = append(all, fmt.Sprint(f.State))
		}
		return all
	}
	check.Equal(t, "accepted", states("later"), []string{"known"})
	editFile(t, "conn.go", "c.busy.Store(false)", "c.busy.Swap(false)")
	check.Equal(t, "after a harmless edit", states(""), []string{"known"})
	editFile(t, "conn.go", "close(c.confirm)", "select {\n\tcase c.confirm <- true:\n\tdefault:\n\t}")
	check.Equal(t, "with a lost confirmation", states(""), []string{"new", "known"})
	check.Equal(t, "both accepted", states("later"), []string{"known", "known"})
	editFile(t, "conn.go", "c.busy.Swap(false)", "c.busy.Store(false)")
	check.Equal(t, "both after a harmless edit", states(""), []string{"known", "known"})
}

// seatsOfTwoKinds has a correct type, and two functions that each check it and then wait for a bell that nobody rings.
const seatsOfTwoKinds = `package seats

import "sync/atomic"

type Seats struct{ taken atomic.Bool }

func (s *Seats) IsTaken() bool {
	if s == nil {
		return false
	}
	return s.taken.Load()
}

func (s *Seats) Free() {
	if s != nil {
		s.taken.Store(false)
	}
}

func AwaitLift(s *Seats, bell chan bool) {
	if s.IsTaken() {
		<-bell
	}
}

func AwaitFerry(s *Seats, bell chan bool) {
	if s.IsTaken() {
		<-bell
	}
}
`

func TestBugsThatNeedDifferentFixesAreTwoFindings(t *testing.T) {
	longtest.AtNight(t, "it shrinks and explains three failures")
	endtoend.Test(t)
	tests := "package seats\n\nimport \"testing\"\n"
	for name, function := range map[string]string{"Lift": "AwaitLift", "LiftAgain": "AwaitLift", "Ferry": "AwaitFerry"} {
		tests += fmt.Sprintf(`
func Test%s(t *testing.T) {
	s, bell := new(Seats), make(chan bool)
	s.taken.Store(true)
	done := make(chan bool)
	go s.Free()
	go func() { %s(s, bell); close(done) }()
	<-done
}
`, name, function)
	}
	fakebin.EnterModule(t, "seats", map[string]string{"seats.go": seatsOfTwoKinds, "seats_test.go": tests})
	r, _ := runSearch(t, func(c *Config) { c.Count = 100 })
	var subjects []string
	for _, f := range r.Findings {
		subjects = append(subjects, strings.Join(f.Subjects, "+"))
	}
	slices.Sort(subjects)
	check.Equal(t, "the tests of each finding", subjects, []string{"TestFerry", "TestLift+TestLiftAgain"})
}
