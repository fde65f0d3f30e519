package gotest

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/surroundings"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
	"gyre/internal/testkit/longtest"
)

// seatsTests has a race that two tests share, and a timing assumption that is checked before it.
const seatsTests = `package seats

import (
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

func reserve(free *atomic.Int32) {
	if free.Load() > 0 {
		free.Add(-1)
	}
}

func book(t *testing.T) {
	var free atomic.Int32
	var wg sync.WaitGroup
	free.Store(1)
	start := time.Now()
	for range 2 {
		wg.Go(func() { reserve(&free) })
	}
	wg.Wait()
	if time.Since(start) > time.Millisecond {
		t.Fatal("slow")
	}
	if free.Load() < 0 {
		t.Fatal("overbooked")
	}
}

func TestA(t *testing.T) { book(t) }
func TestB(t *testing.T) { book(t) }
`

const (
	overbooked = `failure in seats.book: t.Fatal("overbooked"): overbooked`
	slow       = `failure in seats.book: t.Fatal("slow"): slow (needs a delay)`
)

// runSearch runs the tests of the working directory with 40 seeds, or as change says. It returns the result and the
// failures that were passed to Config.Found.
func runSearch(t *testing.T, change func(*Config)) (r *Result, found []*investigate.Failure) {
	t.Helper()
	c := &Config{
		Patterns: []string{"."}, First: 1, Count: 40, Workers: 1, Timeout: time.Minute, Shrink: time.Minute,
		Vet: "off", Found: func(f *investigate.Failure) { found = append(found, f) },
	}
	if change != nil {
		change(c)
	}
	r, err := Run(t.Context(), c)
	if err != nil || len(r.Broken)+len(r.Skipped) > 0 {
		t.Fatalf("%v, %+v", err, r)
	}
	return r, found
}

// checkFindings compares the findings with lines of the form "state: cause". An exclamation mark follows the state of a
// finding that fails the run.
func checkFindings(t *testing.T, step string, r *Result, want ...string) {
	t.Helper()
	var have []string
	for _, f := range r.Findings {
		have = append(have, fmt.Sprint(f.State, map[bool]string{true: "!"}[f.Fails], ": ", f.Cause))
	}
	if have, want := strings.Join(have, "\n"), strings.Join(want, "\n"); have != want {
		t.Fatalf("%s: have\n%s\nwant\n%s", step, have, want)
	}
}

// editFile replaces the first occurrence of each old text by the new one that follows it.
func editFile(t *testing.T, file string, oldNew ...string) {
	t.Helper()
	data, err := os.ReadFile(file)
	text := string(data)
	for i := 0; err == nil && i < len(oldNew); i += 2 {
		if !strings.Contains(text, oldNew[i]) {
			t.Fatalf("%s has no %q", file, oldNew[i])
		}
		text = strings.Replace(text, oldNew[i], oldNew[i+1], 1)
	}
	if err == nil {
		err = os.WriteFile(file, []byte(text), 0o666)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func TestFindingsGoThroughTheirLifeCycle(t *testing.T) {
	longtest.BeforeMerge(t, "it builds several versions of a module")
	endtoend.Test(t)
	fakebin.EnterModule(t, "seats", map[string]string{"seats_test.go": seatsTests})
	r, found := runSearch(t, func(c *Config) { c.Timing = finding.TimingWarn })
	checkFindings(t, "first search", r, "new!: "+overbooked, "new: "+slow)
	if len(found) != 2 || r.Failed != 2 || len(r.Details[0].Tests) != 2 || len(r.Findings[0].Files) != 2 {
		t.Fatalf("%d failures were reported for %+v", len(found), r)
	}
	// The test's own work takes some microseconds, and a sleeper wakes up to 80 late.
	if delay := r.Findings[1].Delay; delay < 800*time.Microsecond || delay > time.Millisecond {
		t.Errorf("the smallest delay is %s", delay)
	}

	file := r.Findings[0].Files[0]
	editFile(t, file, "cause:", "\uFEFFA title\r\n# a note\r\ncause:")
	if err := os.WriteFile(filepath.Join(filepath.Dir(file), ".DS_Store"), []byte{0}, 0o666); err != nil {
		t.Fatal(err)
	}
	r, _ = runSearch(t, func(c *Config) { c.Count, c.Timing, c.Accept = 1, finding.TimingOff, "see the tracker" })
	checkFindings(t, "accepting", r, "known: "+overbooked)

	if !longtest.IsNight() { // each further step compiles the module again
		return
	}
	// Neither a log line nor moved lines change a cause. A new bug shows beside the known one.
	editFile(t, "seats_test.go", "\twg.Wait()\n", "\twg.Wait()\n\tt.Log(\"done\")\n",
		"if free.Load() > 0 {", "if free.Load()+0 > 0 {", "free.Add(-1)", "free.Add(0 - 1)",
		"func TestB(t *testing.T) { book(t) }",
		"func TestB(t *testing.T) {\n\tbook(t)\n\tif time.Now().UnixMilli()%5 == 0 {\n\t\tpanic(time.Now().Unix())\n\t}\n}")
	r, found = runSearch(t, nil)
	const crash = "panic in seats.TestB: panic(time.Now().Unix()): N"
	checkFindings(t, "after an edit", r, "new!: "+crash, "still failing!: "+slow, "known: "+overbooked)
	text, _ := os.ReadFile(file)
	for _, want := range []string{"# A title\n", "# a note\n", "accepted: see the tracker\n", "0 - 1"} {
		if !strings.Contains(string(text), want) {
			t.Errorf("the refreshed file has no %q:\n%s", want, text)
		}
	}
	if len(found) != 2 {
		t.Errorf("%d failures were reported, although one of three is known", len(found))
	}

	// An acceptance does not follow a renamed function.
	editFile(t, "seats_test.go", "func book(", "func order(", "{ book(t) }", "{ order(t) }", "\tbook(t)", "\torder(t)")
	renamed := strings.Replace(overbooked, "book:", "order:", 1)
	r, _ = runSearch(t, func(c *Config) { c.Count, c.Timing = 1, finding.TimingOff })
	checkFindings(t, "after renaming", r, "still failing!: "+crash, "new!: "+renamed, "stale: "+overbooked)

	editFile(t, "seats_test.go", "free.Load() < 0", "free.Load() < -1", "%5 == 0", "%5 == 5")
	const orphan = "testdata/gyre/TestGone/file"
	if err := errors.Join(os.Mkdir(filepath.Dir(orphan), 0o777), os.Rename(r.Findings[0].Files[0], orphan)); err != nil {
		t.Fatal(err)
	}
	r, _ = runSearch(t, func(c *Config) { c.Count, c.Timing = 1, finding.TimingOff })
	checkFindings(t, "after the repair", r, "stale: "+crash, "fixed: "+overbooked, "fixed: "+renamed)
}

func TestScheduleThatCannotBeSavedIsKept(t *testing.T) {
	fake := fakerun.New(t, fakebin.Needs())
	check.Must(t, os.WriteFile("testdata", nil, 0o666))
	s, found := subjectOn(fake, Config{}, "TestA")
	s.recordOnly(t, fakebin.FailsAt(4))
	f := (*found)[0]
	record := accepting(fakerun.CheckAt(4), "", "TestA")
	record.Surroundings = &surroundings.Record{Zone: surroundings.Zone(os.Environ()), Machine: surroundings.Machine()}
	if f.SaveErr == nil || f.NewlySaved || f.UnsavedText != record.Insert(f.ScheduleText) ||
		f.UnsavedFile != filepath.Join("testdata", "gyre", "TestA", finding.ID(fakebin.FirstCause)) {
		t.Errorf("%+v", f)
	}
}
