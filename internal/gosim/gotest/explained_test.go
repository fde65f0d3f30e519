package gotest

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gyre/internal/finding"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/longtest"
)

// enterExplained makes a module of the named files in testdata/explained.
func enterExplained(t *testing.T, names ...string) {
	t.Helper()
	endtoend.Test(t)
	files := map[string]string{}
	for _, name := range names {
		text, err := os.ReadFile("testdata/explained/" + name)
		check.Must(t, err)
		files[name] = string(text)
	}
	fakebin.EnterModule(t, "explained", files)
}

func TestHangsBehindATimeoutAreFollowedToTheirEnd(t *testing.T) {
	longtest.AtNight(t, "it shrinks and explains seven hangs")
	enterExplained(t, "hangs_test.go")
	const waits, held = " (waits for a lock) ", " (held by g) "
	chains := map[string]string{
		"TestHangTwoLocks": "outer.Lock()" + waits + "outer.Lock()" + held + "inner.Lock()" + waits + "inner.Lock()" + held +
			"results <- 1 (waits to send)",
		"TestHangReaders": "table.RLock() (waits for a lock, behind a writer) table.RLock()" + held +
			"<-loaded (waits to receive)",
		"TestHangCycle":              "second.Lock()" + waits + "first.Lock()" + held + "second.Lock()" + waits + "first.Lock()" + held,
		"TestHangOnAChannel":         "select { (waits in select) within(t, func() { <-replies }, func() { (waits to receive)",
		"TestHangHolderHasExited":    "mu.Lock()" + waits + "mu.Lock()" + held + "(has exited)",
		"TestHangEndsWithTheContext": "mu.Lock()" + waits + "mu.Lock()" + held + "select { (waits in select)",
		"TestHangWhilePolling":       "mu.Lock()" + waits + "mu.Lock()" + held + "workers.Wait() (waits for a WaitGroup)",
	}
	_, found := runSearch(t, nil)
	check.Equal(t, "failures", len(found), len(chains))
	for _, f := range found {
		words := strings.Fields(regexp.MustCompile(`hangs_test.go:\d+`).ReplaceAllString(summarize(f.Blocked()), ""))
		if got := strings.Join(words, " "); !strings.HasPrefix(got, chains[f.Name]) {
			t.Errorf("%s:\n got %s\nwant %s", f.Name, got, chains[f.Name])
		}
	}
}

// The race in Registry gives a wrong count, a panic and a hang. Those in Account pass through the same lines.
func TestEachRaceIsOneFinding(t *testing.T) {
	longtest.AtNight(t, "it shrinks and explains five failures")
	enterExplained(t, "store.go", "store_test.go")
	findings := func(r *Result) (all []string) {
		for _, f := range r.Findings {
			all = append(all, fmt.Sprint(f.State, f.Subjects))
		}
		slices.Sort(all)
		return all
	}
	r, _ := runSearch(t, func(c *Config) { c.Run, c.Accept = "TestRaceCounts", "later" })
	check.Equal(t, "accepted", findings(r), []string{"known[TestRaceCounts]"})
	r, _ = runSearch(t, func(c *Config) { c.Run, c.ExplainKnown = "TestRace", true })
	check.Equal(t, "the acceptance covers no other test", findings(r), []string{
		"known[TestRaceCounts]", "new[TestRaceHangs TestRacePanics]", "new[TestRaceOfDeposit]", "new[TestRaceOfDouble]",
	})
}

func TestDataRacesAndTheirHangAreOneFinding(t *testing.T) {
	longtest.AtNight(t, "it builds a module with the race detector")
	needRaceDetector(t)
	enterExplained(t, "store.go", "store_test.go")
	r, _ := runSearch(t, func(c *Config) { c.Run, c.Count, c.Build = "TestInbox", 100, []string{"-race"} })
	if all := fmt.Sprint(r.Findings); len(r.Findings) != 1 || !strings.Contains(all, "deadlock") ||
		!strings.Contains(all, "data race") {
		t.Errorf("got %s", all)
	}
}

// Each schedule is saved with twice the delay that it needs, which after the fix still exceeds the test's timeout.
func TestMarginOfADelayDoesNotOutlastTheFix(t *testing.T) {
	longtest.AtNight(t, "it searches before and after a fix")
	enterExplained(t, "runner.go", "runner_test.go")
	states := func(seeds uint64) map[string]string {
		r, _ := runSearch(t, func(c *Config) { c.Count = seeds })
		states := map[string]string{}
		for _, f := range r.Findings {
			states[f.Subjects[0]] += string(f.State)
			if f.Rank == finding.Timing {
				states[f.Subjects[0]] += " timing"
			}
		}
		return states
	}
	const job, slow = "TestJobAfterIdling", "TestSlowWorker"
	check.Equal(t, "found", states(300), map[string]string{job: "new", slow: "new timing"})
	editFile(t, "runner_test.go", "3 * time.Millisecond", "4 * time.Millisecond")
	check.Equal(t, "after a small edit", states(1), map[string]string{job: "still failing", slow: "still failing timing"})
	editFile(t, "runner_test.go", "4 * time.Millisecond", "5500 * time.Microsecond")
	editFile(t, "runner.go", "again = false", "again = len(r.Jobs) > 0")
	check.Equal(t, "after the fixes", states(1), map[string]string{job: "fixed", slow: "fixed"})
}
