package gatetest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"gyre/internal/testkit/longtest"
)

// A limitedSearch runs a search in dir, on one worker, with count seeds from first on and a time limit,
// unless that is 0.
type limitedSearch func(dir string, first, count int, limit time.Duration) exit

// checkTimeLimits finds a seed that fails, and begins searches of all lengths with it. Wherever time ends, that seed
// has either failed or not finished, so none may pass. The files of findings match the pattern saved.
func checkTimeLimits(t *testing.T, saved string, search limitedSearch) {
	longtest.AtNight(t, "it runs dozens of campaigns")
	needSandbox(t)
	const ample, maxSeed = time.Hour, 30
	seed := 1
	// With a time limit, a Go test would also get schedules that no seed has.
	for e := search(t.TempDir(), seed, 1, 0); e.code != 1; e = search(t.TempDir(), seed, 1, 0) {
		if seed++; e.code != 0 || seed > maxSeed {
			t.Fatalf("no seed has failed:\n%s", e)
		}
	}
	limits := []time.Duration{time.Nanosecond, ample}
	for limit := 300 * time.Microsecond; limit < time.Second; limit *= 3 {
		limits = append(limits, limit)
	}
	for _, limit := range limits {
		dir := t.TempDir()
		e := search(dir, seed, 20, limit)
		files := must(filepath.Glob(filepath.Join(dir, saved)))
		t.Logf("after %v: exit code %d, %d files", limit, e.code, len(files))
		if e.code != 1 && (e.code != 3 || len(files) > 0 || limit == ample) || limit == ample && len(files) == 0 {
			t.Errorf("with %d files:\n%s", len(files), e)
		}
	}
}

// gyreSearch returns the search of a gyre command in a directory with the given files.
func gyreSearch(files func() map[string]string, command string) limitedSearch {
	return func(dir string, first, count int, limit time.Duration) exit {
		writeFiles(dir, files())
		flags := fmt.Sprintf(" -j 1 --seeds=%d..%d", first, first+count-1)
		if limit > 0 {
			flags += " --for=" + limit.String()
		}
		return execute(dir, append([]string{gyre()}, strings.Fields(command+flags)...)...)
	}
}

const lostUpdate = `package p

import (
	"sync"
	"sync/atomic"
	"testing"
)

func TestAdd(t *testing.T) {
	var n atomic.Int64
	var wg sync.WaitGroup
	for range 30 {
		wg.Go(func() { n.Store(n.Load() + 1) })
	}
	wg.Wait()
	if n.Load() != 30 {
		t.Error("an update is lost")
	}
}
`

func TestNoTimeLimitLetsAFailingGoTestPass(t *testing.T) {
	checkTimeLimits(t, "testdata/gyre/TestAdd/*", gyreSearch(func() map[string]string {
		return map[string]string{"go.mod": "module p\n\ngo 1.26\n", "p_test.go": lostUpdate}
	}, "test ."))
}

func TestNoTimeLimitLetsFailingProgramsPass(t *testing.T) {
	search := gyreSearch(func() map[string]string {
		return map[string]string{"bugs": "{shop lost}", "shop.txt": "host a,b runs " + bank() +
			" {dir}/bugs shop {host}\nfaults crash until 5s\nsettle 2s\nexpect never money is lost\n"}
	}, "fuzz shop.txt")
	checkTimeLimits(t, "shop-found*.txt", search)
}

func TestNoTimeLimitLetsAFailingModelPass(t *testing.T) {
	checkTimeLimits(t, "found/*.trace", gyreSearch(func() map[string]string { return nil },
		"fuzz --algorithm=ziti-2.1.0 --bug=B18 --scenario=left-behind --strategy=uniform --corpus=found"))
}

func TestNoTimeLimitLetsAFailingSimtestPass(t *testing.T) {
	checkTimeLimits(t, "testdata/simtest/TestShop/*", func(dir string, first, count int, limit time.Duration) exit {
		writeFiles(dir, map[string]string{"bugs": "{TestShop lost} 0"})
		check(os.Mkdir(filepath.Join(dir, "answers"), 0o777))
		// This is how gyre fuzz --for starts the test, which then fails for any outcome but success.
		request := fmt.Sprintf(`GYRE_REQUEST={"AnswerDir": "answers", "For": %d}`, limit)
		return execute(dir, "env", request, libraryTest(), "-bugs=bugs", "-test.run=TestShop",
			fmt.Sprint("-gyre.seed=", first), fmt.Sprint("-gyre.seeds=", count))
	})
}

const stressTests = `import "context"

func churn(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 400*time.Millisecond)
	defer cancel()
	var mu sync.Mutex
	var wg sync.WaitGroup
	for range 300 {
		wg.Go(func() {
			for ctx.Err() == nil {
				mu.Lock()
				mu.Unlock()
			}
		})
	}
	wg.Wait()
}

func TestA(t *testing.T) { churn(t) }
func TestB(t *testing.T) { churn(t) }
func TestC(t *testing.T) { churn(t) }
func TestEmpty(t *testing.T) {}
`

// Without a time limit, each of these tests is simulated for eight CPU seconds before it moves to real time. The
// watchdog counts CPU time, so a slow or busy machine uses no more of it.
func TestTimeLimitShortensTheFirstRunsOfStressTests(t *testing.T) {
	longtest.AtNight(t, "it uses ten seconds of CPU time")
	needSandbox(t)
	dir := t.TempDir()
	writeFiles(dir, map[string]string{"go.mod": "module p\n\ngo 1.26\n", "p_test.go": goFile("p", stressTests)})
	gyreTest(dir, "-run=Empty").mustPass() // The build does not count.
	e := execute(dir, "env", "GOMAXPROCS=1", gyre(), "test", "-j=1", "--for=2s")
	t.Log(e.cpu)
	if e.code != 0 && e.code != 3 || e.cpu > 20*time.Second {
		t.Errorf("after %v of CPU time:\n%s", e.cpu, e)
	}
}
