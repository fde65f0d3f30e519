package overlay_test

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/sandbox"
)

// A workload runs the toys that TestWithoutEach has built in dir, and returns all that can be observed of the run.
// disabled is the number of the edit to switch off.
type workload func(t *testing.T, dir string, disabled int) string

// none takes the place of an edit's number in the reference runs, which switch nothing off.
const none = 999

// runTimeout returns how long a run may take. Switching an edit off may make it hang. A reference run takes a second or
// two, but a busy machine must not cut it short.
func runTimeout(disabled int) time.Duration {
	if disabled == none {
		return 10 * time.Minute
	}
	return 20 * time.Second
}

// switchOff returns the environment variable that switches an edit off. It has the same length for all edits, so
// that it does not move other things in memory.
func switchOff(edit int) string { return fmt.Sprintf("GYRE_OFF=%03d", edit) }

// toyPrograms runs a scenario in testdata, and observes its trace.
func toyPrograms(name string) workload {
	return func(t *testing.T, dir string, disabled int) string {
		text, err := os.ReadFile(filepath.Join("testdata", name))
		if err != nil {
			t.Fatal(err)
		}
		off, scenario := switchOff(disabled), filepath.Join(dir, name)
		if err := os.WriteFile(scenario, bytes.ReplaceAll(text, []byte("./toy"), []byte(off+" ./toy")), 0o600); err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), runTimeout(disabled))
		defer cancel()
		out, _ := exec.CommandContext(ctx, filepath.Join(dir, "gyre"), "trace", scenario).CombinedOutput()
		return strings.ReplaceAll(string(out), off, "")
	}
}

// seededTests runs the named tests with one seed, which schedules the goroutines in their synctest bubbles.
func seededTests(names string, modes overlay.Modes) workload {
	return func(t *testing.T, dir string, disabled int) string {
		c, shared := toyTestCommand(t, dir, disabled, "-test.run", names)
		defer shared.Close()
		config := overlay.Seeded(1)
		config.Modes = modes
		shared.Attach(c, config)
		return observe(c, shared, runTimeout(disabled))
	}
}

// standaloneTests simulates the whole process of the named tests, for a batch of two seeds and with a trace.
func standaloneTests(names string, modes overlay.Modes) workload {
	start := time.Date(2100, 1, 1, 0, 0, 0, 0, time.UTC) // later than any file's real time
	return func(t *testing.T, dir string, disabled int) string {
		c, shared := toyTestCommand(t, dir, disabled, "-test.run", names, "-test.count=2", "-test.benchtime=10x")
		defer shared.Close()
		c.Env = append(c.Env, "REAL_TIME="+time.Now().UTC().Format("2006-01-02T15:04:05.000000Z"))
		batch := []overlay.RunConfig{overlay.Seeded(1), overlay.Seeded(2)}
		for i := range batch {
			batch[i].Modes, batch[i].StandaloneStart, batch[i].Trace = modes|overlay.CurrentClock, start, true
		}
		shared.AttachBatch(c, batch)
		return observe(c, shared, runTimeout(disabled))
	}
}

// deadlocks simulates the whole process of the named test, and observes only whether that ends in a deadlock. With all
// edits, the answer must be want.
func deadlocks(name string, want bool) workload {
	return func(t *testing.T, dir string, disabled int) string {
		output := standaloneTests(name, 0)(t, dir, disabled)
		got := strings.Contains(output, "all goroutines are asleep")
		if disabled == none && got != want {
			t.Fatalf("%s: deadlock is %v, want %v:\n%s", name, got, want, output)
		}
		return fmt.Sprint(name, " deadlocks: ", got)
	}
}

// exhaustiveRun makes the first run of an exhaustive search of the named test, and observes its event log.
func exhaustiveRun(name string, modes overlay.Modes) workload {
	return func(t *testing.T, dir string, disabled int) string {
		c, shared := toyTestCommand(t, dir, disabled, "-test.run", name, "-test.count=2")
		defer shared.Close()
		runner, err := shared.StartRunner(c, overlay.RunConfig{Modes: modes | overlay.Exhaustive | overlay.CurrentClock})
		if c.Process != nil {
			defer func() {
				_ = c.Process.Kill()
				_ = c.Wait()
			}()
		}
		if err != nil {
			return err.Error()
		}
		defer runner.Close()
		var log strings.Builder
		for _, step := range runner.Run(nil, runTimeout(disabled)).Steps {
			fmt.Fprintln(&log, "goroutine", step.Goroutine, "of", step.Enabled, "case", step.Case, "of", step.Cases)
			for _, access := range step.Accesses {
				fmt.Fprintln(&log, "access", access.Op)
			}
		}
		return log.String()
	}
}

// toyTestCommand returns the command that runs the toy's tests with one edit switched off, and memory to share with it.
func toyTestCommand(t *testing.T, dir string, disabled int, args ...string) (*exec.Cmd, *overlay.SharedMem) {
	shared, err := overlay.NewSharedMem()
	if err != nil {
		t.Fatal(err)
	}
	c := sandbox.Command(filepath.Join(dir, "toy.test"), append(args, "-test.v")...)
	c.Env = append(c.Env, switchOff(disabled))
	return c, shared
}

// durationPattern matches how long a test took: as package testing prints it, and at the end of Gyre's own report.
var durationPattern = regexp.MustCompile(`(?m)\d+\.\d+s|(gyre: result\t.*\t)\d+\t\d+$`)

// observe runs a test binary, and returns its output and what it has recorded in the shared memory.
func observe(c *exec.Cmd, shared *overlay.SharedMem, timeout time.Duration) string {
	var out bytes.Buffer
	c.Stdout, c.Stderr = &out, &out
	if err := c.Start(); err != nil {
		return err.Error()
	}
	kill := time.AfterFunc(timeout, func() { _ = c.Process.Kill() })
	defer kill.Stop()
	err := c.Wait()
	fmt.Fprintf(&out, "exit: %v\nhash %x\n%d points\nruns %v\n", err, shared.Record().Hash, shared.Points(), shared.Runs())
	for _, step := range shared.Trace() {
		fmt.Fprintln(&out, step.Number, step.Event, step.After.Nanoseconds())
	}
	return durationPattern.ReplaceAllString(out.String(), "$1")
}
