package simtest_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/sim"
	"gyre/simtest"
)

// These tests try to get a passing test that should not pass.

func TestDamagedFileFailsTheTest(t *testing.T) {
	longtest.BeforeMerge(t, "it runs a search for each kind of damage and each set of flags")
	found := t.TempDir()
	volumes{waitsForever: true}.test(t, found, "gyre.accept", "later")
	text := read(t, "", savedFiles(t, found)[0])
	fault := regexp.MustCompile(`(?m)^\d.* lose .*\n`)
	for name, c := range map[string]struct{ text, want string }{
		"conflict":    {fault.ReplaceAllString(text, "<<<<<<< HEAD\n$0=======\n>>>>>>> topic\n"), "unresolved merge conflict"},
		"emptied":     {"", "has nothing to replay"},
		"only record": {text[:strings.Index(text, "\nseed ")], "has nothing to replay"},
		"truncated":   {fault.ReplaceAllString(text, ""), "needs a fault of the class network"},
		"syntax":      {text + "3s crash\n", "crash: write TIME crash"},
		"other cause": {strings.Replace(text, "cause: converged", "cause: sane", 1), "the identity does not fit"},
	} {
		for _, flags := range [][]string{nil, {"gyre.accept", "all"}, {"gyre.seed", "1"}} {
			t.Run(name, func(t *testing.T) {
				dir := t.TempDir()
				save(t, filepath.Join(dir, "TestVolumes", "fail-1.txt"), c.text)
				volumes{}.test(t, dir, flags...).expect(t, true, "Restore these saved files", "fail-1.txt", c.want)
			})
		}
	}
	volumes{}.test(t, found, "gyre.replay", "missing.txt").expect(t, true, "relative to the directory of the package")
}

func save(t *testing.T, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		t.Fatal(err)
	}
	write(t, "", path, text)
}

// clocked runs a test without faults whose one check is a function of the time. With lasso, the state of its world is
// the result of the check, and may recur.
func clocked(t *testing.T, dir string, always, lasso bool, check func(second int) error, flags ...string) *testRun {
	c := simtest.Config{Dir: dir, Seeds: 2, Faults: []string{}, Settle: 10 * sim.Second}
	return goTest(t, func(tb testing.TB) {
		simtest.Test(tb, c, func(b *simtest.Bed[word]) {
			second := 0
			n := every(sim.Second, func(now sim.Time, _ *sim.Outbox[word]) { second = int(now.Sub(0) / sim.Second) })
			n.state = func(c *sim.Canon) {
				c.Str("result", fmt.Sprint(check(second)))
				if !lasso {
					c.Int("second", int64(second))
				}
			}
			host(b, "a", n)
			add := map[bool]func(string, func() error){true: b.Always, false: b.Eventually}[always]
			add("ok", func() error { return check(second) })
		})
	}, flags...)
}

func TestAcceptedFailureOfACheckHidesNoOtherOfIt(t *testing.T) {
	old, other := errors.New("old"), errors.New("other")
	either := func(first func(second int) bool, a, b error) func(int) error {
		return func(second int) error { return map[bool]error{true: a, false: b}[first(second)] }
	}
	early, even := func(s int) bool { return s < 15 }, func(s int) bool { return s%2 == 0 }
	odd := func(s int) bool { return !even(s) }
	for name, c := range map[string]struct {
		always, lasso bool
		check         func(second int) error
		want          string
	}{
		"joined":             {true, false, func(int) error { return errors.Join(old, other) }, "1 new, 1 known new ok: other ("},
		"wrapped and nested": {false, false, func(int) error { return fmt.Errorf("%w", errors.Join(old, errors.Join(old, other))) }, "new ok: other ("},
		"after the deadline": {false, false, either(early, old, other), "1 new, 1 known new ok: other (needs"},
		"in a cycle":         {false, true, either(even, old, other), "1 new, 1 known new ok: other (needs"},
		"in the other phase": {false, true, either(odd, old, other), "1 new, 1 known new ok: other (needs"},
		"relapse":            {false, false, either(early, nil, old), "new ok: old (after it had held) (needs: no fault)"},
		// However it is caught, flapping is one finding.
		"flapping in a cycle":      {false, true, either(even, nil, old), "1 new, 1 stale new ok: old (after it had held)"},
		"flapping at the deadline": {false, false, either(even, old, nil), "1 new, 1 stale new ok: old (after it had held)"},
		"flapping after it":        {false, false, either(odd, old, nil), "1 new, 1 stale new ok: old (after it had held)"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			clocked(t, dir, c.always, c.lasso, func(int) error { return old }, "gyre.accept", "later").expect(t, false, "1 known")
			clocked(t, dir, c.always, c.lasso, c.check).expect(t, true, c.want)
		})
	}
}

// manyErrors returns a check that fails in n ways at once.
func manyErrors(n int) func(int) error {
	var errs []error
	for i := range n {
		errs = append(errs, errors.New(strings.Repeat("x", i+1)))
	}
	return func(int) error { return errors.Join(errs...) }
}

func TestRunThatEndsTheSearchCountsWithAllItsFailures(t *testing.T) {
	dir := t.TempDir()
	clocked(t, dir, true, false, manyErrors(12), "gyre.accept", "later").expect(t, true, "12 known", "ended early")
	clocked(t, dir, true, false, manyErrors(12)).expect(t, false, "12 known")
	clocked(t, dir, true, false, manyErrors(33), "gyre.accept", "later").expect(t, true, "32 known")
	clocked(t, dir, true, false, manyErrors(33)).expect(t, true, "32 known", "more than the 32 ways")
}

func TestAcceptedLimitDoesNotPassWithoutAnyVerdict(t *testing.T) {
	c := simtest.Config{Dir: t.TempDir(), Seeds: 3, Faults: []string{}, Events: 5}
	body := func(tb testing.TB) {
		simtest.Test(tb, c, func(b *simtest.Bed[word]) {
			host(b, "a", every(0, func(sim.Time, *sim.Outbox[word]) {}))
		})
	}
	goTest(t, body, "gyre.accept", "later").expect(t, true, "1 known", "every run reached a limit")
}

func TestSingleSeedShowsASavedFailureWithoutSavingItAgain(t *testing.T) {
	dir, buggy := t.TempDir(), volumes{alwaysWrong: true}
	buggy.test(t, dir)
	buggy.test(t, dir, "gyre.seed", "7").expect(t, true, "saved before in "+dir, "-gyre.seed 7", "1 still failing")
	buggy.test(t, dir, "gyre.accept", "later")
	buggy.test(t, dir, "gyre.seed", "7").expect(t, false, "seed 7, sane (single event)", "saved before in "+dir, "1 known")
	if r := buggy.test(t, dir); strings.Contains(r.output, "(single event)") {
		t.Errorf("a known finding is explained:\n%s", r.output)
	}
	if files := savedFiles(t, dir); len(files) != 1 {
		t.Errorf("saved %v, want one file", files)
	}
}

func TestFileThatWasWrittenByHandIsReplayedAndLeftAlone(t *testing.T) {
	dir, text := t.TempDir(), "seed 3\n1s claim 1\n2s claim 3\n"
	path := filepath.Join(dir, "TestVolumes", "mine.txt")
	save(t, path, text)
	volumes{panics: true}.test(t, dir).expect(t, true, "replayed "+path, "Findings: 1 still failing")
	volumes{}.test(t, dir).expect(t, false, "Findings: 1 fixed")
	if read(t, "", path) != text || len(savedFiles(t, dir)) != 1 {
		t.Errorf("the files have changed: %v\n%s", savedFiles(t, dir), read(t, "", path))
	}
}

// An earlier release had no classes. It dropped a fault that only changes how the check fails.
func TestAcceptanceOfAnEarlierReleaseKeepsItsScope(t *testing.T) {
	const file = "# TestVolumes replays this scenario before it tries seeds.\n" +
		"cause: ok: wrong (needs: no fault)\naccepted: issue 12\n\nseed 1\n"
	for name, isWrong := range map[string]func(life uint32, now sim.Time) bool{
		"for good":        func(uint32, sim.Time) bool { return true },
		"flapping":        func(_ uint32, now sim.Time) bool { return now.Sub(0)/sim.Second%2 == 0 },
		"after a restart": func(life uint32, now sim.Time) bool { return life == 1 || now.Sub(0)/sim.Second%2 == 0 },
	} {
		t.Run(name, func(t *testing.T) {
			c := simtest.Config{Dir: t.TempDir(), Seeds: 10, Faults: []string{"crash"}, Settle: 10 * sim.Second}
			save(t, filepath.Join(c.Dir, "TestVolumes", "fail-ok.txt"), file)
			body := func(tb testing.TB) {
				simtest.Test(tb, c, func(b *simtest.Bed[word]) {
					wrong := false
					b.AddHost("a", nil, func(life uint32) sim.Node[word] {
						n := every(sim.Second, func(now sim.Time, _ *sim.Outbox[word]) { wrong = isWrong(life, now) })
						n.state = func(c *sim.Canon) { c.Int("now", int64(b.Now())) }
						return n
					})
					b.Eventually("ok", when(&wrong))
				})
			}
			r := goTest(t, body)
			r.expect(t, false, "Findings: 1 known known ok: wrong (needs: no fault)", "accepted: issue 12")
			if name == "flapping" {
				r.expect(t, false, "to narrow it, run: go test ./simtest -run '^TestVolumes$' -gyre.accept 'issue 12'")
				goTest(t, body, "gyre.accept", "narrower")
				goTest(t, body).expect(t, false, "1 known known ok: wrong (after it had held)", "accepted: issue 12")
			}
		})
	}
}

func TestFilesWithoutATestFailTheTest(t *testing.T) {
	const source = `package p
func TestVolumes(t *testing.T) { for _, c := range []row{{name: "one zone"}, {name: "b"}} { t.Run(c.name, f) } }
func TestComputed(t *testing.T) { t.Run("b", f); t.Run(fmt.Sprint(1), f) }`
	for _, c := range []struct{ test, dir, want string }{
		{"TestVolumes", "TestOld", "no test has their name"},
		{"TestVolumes/b", "TestOld+2/sub", "no test has their name"},
		{"TestVolumes", "TestVolumes+2", "has not made the call"},
		{"TestVolumes/b", "TestVolumes/old", "no subtest seems to have their name"},
		{"TestVolumes/b", "TestVolumes/one_zone", ""},
		{"TestVolumes/b", "TestVolumes/b-01-fb516cf6", ""},
		{"TestVolumes/7", "TestVolumes/8", ""},
		{"TestComputed/b", "TestComputed/1", ""},
		{"TestVolumes", "TestComputed+2", ""},
		{"TestVolumes", "golden", ""},
		{"TestOfAnotherPackage", "TestOld", ""},
	} {
		t.Run(c.dir, func(t *testing.T) {
			if testing.Short() && strings.Contains(c.want, "call") {
				t.Skip("under -short a test may leave out calls")
			}
			t.Chdir(t.TempDir())
			save(t, "p_test.go", source)
			save(t, filepath.Join("testdata/simtest", c.dir, "fail-1.txt"), "seed 1\n")
			body := func(tb testing.TB) {
				tb.(*testRun).name = c.test
				simtest.Test(tb, simtest.Config{Seeds: 1}, volumes{}.build)
			}
			goTest(t, body).expect(t, c.want != "", c.want)
			// Only a guess can be waived.
			stays := c.want != "" && !strings.Contains(c.want, "seems")
			goTest(t, body, "gyre.accept", "it exists").expect(t, stays)
			goTest(t, body).expect(t, stays)
		})
	}
}

func TestInvariantIsCheckedAlthoughNoEventFollowsAnOperation(t *testing.T) {
	for name, add := range map[string]func(b *simtest.Bed[word], do func()){
		"operation": func(b *simtest.Bed[word], do func()) { b.Op("spoil", 1, func(int) { do() }) },
		"call":      func(b *simtest.Bed[word], do func()) { b.At(sim.Time(sim.Second), "spoil", do) },
		"with a liveness check": func(b *simtest.Bed[word], do func()) {
			b.Op("spoil", 1, func(int) { do() })
			b.Eventually("quiet", func() error { return nil })
		},
	} {
		t.Run(name, func(t *testing.T) {
			goTest(t, func(tb testing.TB) {
				simtest.Test(tb, simtest.Config{Dir: t.TempDir(), Seeds: 10, Faults: []string{"crash"}}, func(b *simtest.Bed[word]) {
					wrong := false
					host(b, "idle", node{step: func(sim.Time, *sim.Input[word], *sim.Outbox[word]) {}})
					add(b, func() { wrong = true })
					b.Always("ok", when(&wrong))
				})
			}).expect(t, true, "Findings: 1 new new ok: wrong (needs: no fault)")
		})
	}
}

func TestTraceOfAFailureShowsNoCredential(t *testing.T) {
	c := simtest.Config{Dir: t.TempDir(), Seeds: 1, Faults: []string{}}
	r := goTest(t, func(tb testing.TB) {
		simtest.Test(tb, c, func(b *simtest.Bed[word]) {
			received := false
			server := host(b, "server", node{step: func(_ sim.Time, in *sim.Input[word], _ *sim.Outbox[word]) {
				received = received || in.Kind == sim.Deliver
			}})
			host(b, "client", every(sim.Second, func(_ sim.Time, out *sim.Outbox[word]) {
				out.Datagram(server, "GET /?password=hunter2&page=7")
			}))
			b.Eventually("asked", func() error { return map[bool]error{false: errors.New("no request")}[received] })
			b.Always("quiet", func() error { return map[bool]error{true: errors.New("a request")}[received] })
		})
	})
	r.expect(t, true, "password=***&page=7")
	if strings.Contains(r.output, "hunter2") {
		t.Errorf("the password is shown:\n%s", r.output)
	}
}
