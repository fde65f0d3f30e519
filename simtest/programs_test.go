package simtest_test

import (
	"bufio"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/testkit/longtest"
	"gyre/sim"
	"gyre/simtest"
)

// say sends a line to a server and returns its answer.
func say(to, line string) (string, error) {
	c, err := net.DialTimeout("tcp", to, time.Second)
	if err != nil {
		return "", err
	}
	defer c.Close()
	c.SetDeadline(time.Now().Add(time.Second))
	fmt.Fprintln(c, line)
	answer, err := bufio.NewReader(c).ReadString('\n')
	return strings.TrimSpace(answer), err
}

// store returns a test body that writes with the given verb and checks that the last acknowledged value survives.
// The toy server syncs before it answers "put", but not "try".
func store(verb string) func(*simtest.Cluster) {
	return func(k *simtest.Cluster) {
		want := ""
		k.Op("write", 9, func(n int) {
			if _, err := say("n1:7000", fmt.Sprint(verb, " k ", n)); err == nil {
				want = fmt.Sprint(n)
			}
		})
		k.Eventually("what was written is there", func() error {
			have, err := say("n1:7000", "get k")
			if err == nil && have != want && want != "" {
				err = errors.New("have " + have + ", want " + want)
			}
			return err
		})
	}
}

// listener is a testing.TB that expects a test to fail.
type listener struct {
	testing.TB
	text string
}

func (l *listener) Error(args ...any) { l.text += fmt.Sprintln(args...) }

// needsSimulation skips a test of programs unless it is asked for and this machine can run it.
func needsSimulation(t *testing.T) {
	if os.Getenv("GYRE_HOST") == "" { // The test also runs on a simulated host, whose environment has no stage.
		longtest.BeforeMerge(t, "it compiles the standard library")
	}
	if os.Getenv("GYRE_TEST") != "" {
		return
	}
	_, err := overlay.Cached()
	if err := errors.Join(sandbox.Available(), err); err != nil {
		t.Skip(err)
	}
}

const server = "host n1 runs ../internal/gosim/program/testdata/toy serve"

// A server that answers before it syncs loses a write when the power fails. Each subtest is one run of go test.
func TestPrograms(t *testing.T) {
	if os.Getenv("GYRE_HOST") == "" {
		longtest.AtNight(t, "it makes five searches of a program")
	}
	needsSimulation(t)
	c := simtest.Config{Dir: t.TempDir(), Settle: 10 * sim.Second, Faults: []string{"unplug"}, Tail: 200}
	// Another test's files are replayed by giving them its name.
	inherit := func(from, to string) {
		_ = os.Rename(filepath.Join(c.Dir, "TestPrograms", from), filepath.Join(c.Dir, "TestPrograms", to))
	}
	previous := ""
	for _, run := range []struct {
		name, accept string
		body         func(*simtest.Cluster)
		fails        bool
		parts        []string
	}{
		{"early", "", store("try"), true, []string{
			"what was written is there (deadline): have , want ", "2 directives kept", "unplug n1 for=", "tell test write 0",
			"n1 ! crash", "-run '^TestPrograms$/^early$' -gyre.seed", "saved to " + c.Dir,
		}},
		{"accepted", "it's slow", store("try"), false, []string{"replayed " + c.Dir, "known", "accepted: it's slow"}},
		{"synced", "", store("put"), false, []string{"fixed"}},
		{"renamed", "", func(k *simtest.Cluster) { k.Op("write", 9, func(int) {}) }, false,
			[]string{"stale", "no longer has the check"}},
		{"another-error", "", func(k *simtest.Cluster) {
			errs, began := []string{"have , want 0", "garbled"}, time.Now()
			k.Eventually("what was written is there", func() error { return errors.New(errs[min(1, time.Since(began)/(15*time.Second))]) })
		}, true, []string{"what was written is there: garbled, N after", "what was written is there: have , want N after"}},
	} {
		inherit(previous, run.name)
		previous = run.name
		t.Run(run.name, func(t *testing.T) {
			t.Setenv("GYRE_ACCEPT", run.accept)
			r := &testRun{TB: t, name: t.Name()}
			simtest.TestPrograms(r, c, server, run.body)
			if simulated := os.Getenv("GYRE_TEST") != ""; !simulated {
				r.expect(t, run.fails, run.parts...)
			}
		})
		c.Seeds = 1 // the later runs are about the saved finding
	}
}

// A test may as well do everything itself.
func TestBodyCanInjectFaultsItself(t *testing.T) {
	needsSimulation(t)
	l := &listener{TB: t}
	simtest.TestPrograms(l, simtest.Config{Dir: t.TempDir(), Seeds: 1, Faults: []string{}}, server, func(k *simtest.Cluster) {
		for n := range 3 {
			if _, err := say("n1:7000", fmt.Sprint("try k ", n)); err != nil {
				t.Fatal(err)
			}
			k.Fault([]string{"crash n1 for=1s", "skew n1 by=1s", "unplug n1 for=1s"}[n])
			time.Sleep(time.Minute)
			if v, err := say("n1:7000", "get k"); v != fmt.Sprint(n) {
				t.Fatalf("have %q, want %d, %v", v, n, err)
			}
		}
	})
	// The first values were on the disk after half a minute.
	if want := `the test passes: programs_test.go:`; !strings.Contains(l.text, want) ||
		!strings.Contains(l.text, `have "1", want 2`) {
		t.Errorf("want %s, have %s", want, l.text)
	}
}

func TestRelapsesOfProgramsFailOnlyByACount(t *testing.T) {
	needsSimulation(t)
	const oscillation = "oscillation: the check passed and failed again 8 times"
	dir := t.TempDir()
	for i, c := range []struct {
		relapses int
		want     string
	}{{0, "may be a workload"}, {5, oscillation}, {0, oscillation}} {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			// Each subtest inherits the files of the one before, if that has saved any.
			files := filepath.Join(dir, t.Name())
			_ = os.Rename(strings.TrimSuffix(files, fmt.Sprint(i))+fmt.Sprint(i-1), files)
			l := &testRun{TB: t, name: t.Name()}
			config := simtest.Config{Dir: dir, Seeds: 1, Faults: []string{}, Settle: 20 * sim.Second, Budget: 1, Relapses: c.relapses}
			simtest.TestPrograms(l, config, server, func(k *simtest.Cluster) {
				calls := 0
				k.Eventually("registered", func() error {
					calls++
					return when(new(calls <= 16 && calls%2 == 0))()
				})
			})
			if os.Getenv("GYRE_TEST") == "" && !strings.Contains(l.output, c.want) {
				t.Errorf("want %s, have %s", c.want, l.output)
			}
			for _, cleanup := range l.cleanups {
				cleanup()
			}
		})
	}
}

func TestTimelineIsDamagedOrStale(t *testing.T) {
	needsSimulation(t)
	c := simtest.Config{Dir: t.TempDir(), Seeds: 1, Settle: 2 * sim.Second, Faults: []string{"unplug"}}
	const record = "# A note.\ncause: what was written is there: gone [faults: unplug]\naccepted: later\n\nseed 1\n"
	for name, timeline := range map[string]string{
		"host": "1s unplug n7..n9 for=1s\n", "operation": "1s unplug n1 for=1s\n2s tell test erase 0\n",
		"syntax": "1s unplug n1 for=\n", "conflict": "=======\n1s unplug n1 for=1s\n", "truncated": "",
	} {
		if os.Getenv("GYRE_TEST") == "" {
			save(t, filepath.Join(c.Dir, t.Name(), "fail-"+name+".txt"), strings.Replace(record, "gone", name, 1)+timeline)
		}
	}
	r := &testRun{TB: t, name: t.Name()}
	simtest.TestPrograms(r, c, server, store("put"))
	if os.Getenv("GYRE_TEST") == "" {
		r.expect(t, true, "Findings: 2 stale", "name hosts that the scenario no longer has", "no longer has the operation erase",
			"fail-syntax.txt:6: unplug:", "fail-conflict.txt:6: the file has an unresolved", "needs the fault unplug")
		simtest.TestPrograms(r, c, server, store("try"))
		r.expect(t, true, "only once in a test")
	}
}

// A skipRecorder ends its goroutine in place of skipping the test.
type skipRecorder struct {
	testing.TB
	skipped bool
}

func (r *skipRecorder) Skipped() bool { return r.skipped }

func (r *skipRecorder) Skip(...any) {
	r.skipped = true
	runtime.Goexit()
}

// A Go that Gyre cannot find stands for any machine that cannot simulate programs.
func TestMachineThatCannotSimulateFailsUnlessItIsWaived(t *testing.T) {
	c := simtest.Config{Dir: t.TempDir()}
	t.Setenv("PATH", "")
	for _, step := range []struct {
		accept string
		fails  bool
	}{{"", true}, {"a laptop", false}, {"", false}} {
		t.Setenv("GYRE_ACCEPT", step.accept)
		skip := &skipRecorder{TB: t}
		r := &testRun{TB: skip}
		var test sync.WaitGroup
		test.Go(func() { simtest.TestPrograms(r, c, server, store("put")) })
		test.Wait()
		for _, cleanup := range r.cleanups {
			cleanup()
		}
		r.expect(t, step.fails, map[bool]string{true: "this machine cannot simulate programs", false: "waived"}[step.fails])
		if skip.skipped == step.fails {
			t.Errorf("skipped is %t:\n%s", skip.skipped, r.output)
		}
	}
}
