package gotest

import (
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/testkit/fakebin"
)

// Each Hidden test fails if one goroutine looks for something before another has stored it, which it cannot notice once
// an earlier run has. The Clean tests leave nothing behind that could have this effect.
const leftoverTests = `package leftover

import (
	"encoding/json"
	"expvar"
	"mime"
	"os"
	"sync"
	"sync/atomic"
	"testing"
)

func announceEarly(t *testing.T, set func(), isSet func() bool) {
	var wg sync.WaitGroup
	ready := make(chan bool)
	wg.Go(func() {
		if <-ready; !isSet() {
			t.Error("ready, but not set")
		}
	})
	wg.Go(func() { close(ready); set() })
	wg.Wait()
}

func withLock(t *testing.T, mu *sync.Mutex, m map[string]bool) {
	announceEarly(t, func() { mu.Lock(); m["x"] = true; mu.Unlock() },
		func() bool { mu.Lock(); defer mu.Unlock(); return m["x"] })
}

var (
	mu      sync.Mutex
	names   = map[string]bool{}
	codecs  sync.Map
	flag    atomic.Bool
	tokens  = make(chan bool, 10_000)
	visited = expvar.NewMap("visited")
)

func TestHiddenByMap(t *testing.T)          { withLock(t, &mu, names) }
func TestHiddenUnderNewMutex(t *testing.T)  { withLock(t, new(sync.Mutex), names) }
func TestHiddenByAtomic(t *testing.T)       { announceEarly(t, func() { flag.Store(true) }, flag.Load) }
func TestHiddenByChannel(t *testing.T) {
	announceEarly(t, func() { tokens <- true }, func() bool { return len(tokens) > 0 })
}
func TestHiddenBySyncMap(t *testing.T) {
	announceEarly(t, func() { codecs.Store(1, 1) }, func() bool { _, ok := codecs.Load(1); return ok })
}
func TestHiddenByEnvironment(t *testing.T) {
	announceEarly(t, func() { os.Setenv("LEFT", "x") }, func() bool { return os.Getenv("LEFT") != "" })
}
func TestHiddenByLibraryTable(t *testing.T) {
	announceEarly(t, func() { mime.AddExtensionType(".left", "a/b") }, func() bool { return mime.TypeByExtension(".left") != "" })
}
func TestHiddenByLibraryObject(t *testing.T) {
	announceEarly(t, func() { visited.Add("x", 1) }, func() bool { return visited.Get("x") != nil })
}
func TestHiddenByFile(t *testing.T) {
	name := os.TempDir() + "/left"
	announceEarly(t, func() { os.WriteFile(name, nil, 0o666) }, func() bool { _, err := os.Stat(name); return err == nil })
}

// ifOvertaken calls slowPath only under schedules in which its second goroutine comes first.
func ifOvertaken(slowPath func()) {
	var wg sync.WaitGroup
	var ready atomic.Bool
	wg.Go(func() { ready.Store(true) })
	wg.Go(func() {
		if !ready.Load() {
			slowPath()
		}
	})
	wg.Wait()
}

var (
	retries  int
	warnings = map[string]int{}
	spare    = make(chan bool, 1)
)

func TestHiddenByVariableOfOtherSchedule(t *testing.T) { ifOvertaken(func() { retries++ }) }
func TestHiddenByMapOfOtherSchedule(t *testing.T)      { ifOvertaken(func() { warnings["late"]++ }) }
func TestHiddenByChannelOfOtherSchedule(t *testing.T) {
	ifOvertaken(func() {
		select {
		case <-spare:
		default:
			spare <- true
		}
	})
}

func TestCleanSlowPath(t *testing.T) {
	local := 0
	ifOvertaken(func() { local++ })
}
func TestCleanLocalState(t *testing.T) { withLock(t, new(sync.Mutex), map[string]bool{}) }
func TestCleanCache(t *testing.T) {
	json.Marshal(struct{ A int }{})
	withLock(t, new(sync.Mutex), map[string]bool{})
}
func TestCleanWithoutRaces(t *testing.T) {
	for range 2 {
		t.Run("", func(*testing.T) { mu.Lock(); names["y"] = !names["y"]; mu.Unlock() })
	}
}
`

func TestProbeFindsStateThatCouldHideABug(t *testing.T) {
	endToEnd(t)
	fakebin.EnterModule(t, "example.com/leftover", map[string]string{"leftover_test.go": leftoverTests})
	tests, w := buildPackage(t, Config{})
	for _, test := range tests {
		if o := w.Run(test, test.DefaultSchedule()); o.Failed {
			t.Errorf("%s fails without a preemption:\n%s", test.Name, o.Output)
		}
		want := leftoverNone
		if strings.HasPrefix(test.Name, "TestHidden") {
			want = leftoverPossible
		}
		if got := probeLeftovers(w, &testState{Test: test}).leftovers; got != want {
			t.Errorf("%s: verdict %d, want %d", test.Name, got, want)
		}
	}
}

// In rareHiddenTest, few seeds look too early, and no process but a fresh one can notice. Every run has the same steps
// whatever the environment holds.
const rareHiddenTest = `package rare

import (
	"math/rand"
	"os"
	"sync"
	"testing"
)

func TestRare(t *testing.T) {
	unlucky := rand.Intn(20) == 0
	var wg sync.WaitGroup
	wg.Go(func() { os.Setenv("LEFT", "x") })
	wg.Go(func() {
		if os.Getenv("LEFT") == "" && unlucky {
			t.Error("too early")
		}
	})
	wg.Wait()
}
`

// A range of seeds fails if one of its seeds fails alone, also if that is not among the first.
func TestEarlierRunsDoNotHideABug(t *testing.T) {
	endToEnd(t)
	fakebin.EnterModule(t, "example.com/rare", map[string]string{"rare_test.go": rareHiddenTest})
	tests, w := buildPackage(t, Config{})
	const passing, lastSeed = 45, 2000 // more than the seeds that any test runs in fresh processes
	first, seed := uint64(1), uint64(1)
	for ; seed < lastSeed; seed++ {
		if !w.Run(tests[0], tests[0].SeededSchedule(seed)).Failed {
			continue
		}
		if seed-first >= passing {
			break
		}
		first = seed + 1
	}
	c := &Config{First: first, Count: seed - first + 3, Workers: 1, Timeout: time.Minute, Found: func(*investigate.Failure) {}}
	s := searchOf(c, tests[0])
	if r, err := s.runTests(t.Context()); err != nil || r.Failed != 1 {
		t.Errorf("seed %d fails alone, but not among those from %d on: %v", seed, first, err)
	}
}

// The test fails in the fortieth run of a process, which no seed does in a process of its own.
const wornOutTest = `package worn

import "testing"

var runs int

func TestWearsOut(t *testing.T) {
	if runs++; runs == 40 {
		t.Error("worn out")
	}
}
`

func TestUnconfirmedFailureTurnsSeedsIntoAPreview(t *testing.T) {
	endToEnd(t)
	fakebin.EnterModule(t, "example.com/worn", map[string]string{"worn_test.go": wornOutTest})
	tests, _ := buildPackage(t, Config{})
	const seeds = 150
	s := searchOf(&Config{First: 1, Count: seeds, Budget: DefaultBudget, Workers: 1, Timeout: time.Minute}, tests[0])
	state := s.tests[0]
	s.Found = func(f *investigate.Failure) {
		t.Errorf("a failure that no seed reproduces was reported:\n%s", f.Output)
	}
	if _, err := s.runTests(t.Context()); err != nil {
		t.Fatal(err)
	}
	const beforeProbe = 25 // these had passed before the test showed any state
	if state.isolated.Load() || state.previewed != seeds || state.completed != seeds ||
		state.freshSeeds != seeds-beforeProbe {
		t.Errorf("isolated: %v, previewed: %d, completed: %d, fresh: %d; want all seeds previewed and %d of them fresh",
			state.isolated.Load(), state.previewed, state.completed, state.freshSeeds, seeds-beforeProbe)
	}
}
