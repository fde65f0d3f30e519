package program

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"gyre/internal/gosim/proctree"
	"gyre/internal/testkit/longtest"
)

// The runs compete for the CPUs, so their processes are scheduled differently each time.
func TestHostsWithChildrenReproduceExactly(t *testing.T) {
	dir := toy(t)
	parts := []string{"family races"}
	if longtest.On() {
		parts = append(parts, "parent", "become", "family talks", "family ends", "family late", "family shells",
			"family reaps")
	}
	for _, part := range parts {
		t.Run(part, func(t *testing.T) {
			p, err := Parse(filepath.Join(dir, "test.txt"), "host n1 runs ./toy "+part+"\nsettle 2h")
			if err != nil {
				t.Fatal(err)
			}
			log, out := NewRunLog(p), &outputLog{}
			first, err := Run(p, log, out)
			if err != nil || first.Violation != nil || !slices.Contains(out.lines, "1 exit status 0") {
				t.Fatalf("%v, %+v\n%s", err, first, strings.Join(out.lines, "\n"))
			}
			var runs sync.WaitGroup
			for range 4 {
				runs.Go(func() {
					if where, err := log.Again(p.clone(), first); where != "" || err != nil {
						t.Errorf("%v\n%s", err, where)
					}
				})
			}
			runs.Wait()
		})
	}
}

func TestCrashKillsAndReapsDaemons(t *testing.T) {
	dir := toy(t)
	before := len(proctree.List(os.Getpid()))
	_, lines := runScenario(t, dir, "host n1 runs ./toy daemon\n1s crash n1 for=1s\nsettle 1s")
	if locked := `1 "locked\n" <nil>`; !slices.Equal(lines, []string{locked, locked}) {
		t.Errorf("the program should get the lock in both of its lives: %q", lines)
	}
	if after := proctree.List(os.Getpid()); len(after) > before {
		t.Errorf("%d processes before the run, and after it: %+v", before, after)
	}
}

func TestHostHasADefaultRoute(t *testing.T) {
	_, lines := runScenario(t, toy(t), "client a,b runs ./toy route\nsettle 1s")
	if !slices.Contains(lines, "2 [10.0.0.2/8] <nil>") {
		t.Errorf("%q", lines)
	}
}

// Without the cancellation, these runs would not end within the test's time limit.
func TestCancellationEndsAStepThatIsStuck(t *testing.T) {
	dir := toy(t)
	defer func(d time.Duration) { stepTimeout = d }(stepTimeout)
	stepTimeout = time.Hour
	for _, part := range []string{"spin", "busy-child"} {
		p, err := Parse(filepath.Join(dir, "test.txt"), "host n1 runs ./toy "+part+"\nsettle 1m")
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
		if _, err := RunContext(ctx, p); !errors.Is(err, errCanceled) {
			t.Errorf("%s: %v", part, err)
		}
		cancel()
	}
}

func TestTellDoesNotWaitForAProgramThatNeverReads(t *testing.T) {
	tell := "1s tell n1 [" + strings.Repeat("1,", 10_000) + "1]\n"
	o, _ := runScenario(t, toy(t), "host n1 runs ./toy serve\n"+strings.Repeat(tell, 100)+"settle 1s")
	if o.Violation != nil {
		t.Error(o.Violation)
	}
}

// A program that has started a child asks the simulator to connect it to its own machine. A native child is no node of
// the simulation, so there may be no other program to refuse the dial.
func TestDialToOwnMachineIsRefusedAfterANativeChild(t *testing.T) {
	for _, address := range []string{"c:7000", "localhost:7000"} {
		t.Run(address, func(t *testing.T) {
			o, lines := runScenario(t, toy(t), "client c runs ./toy knock "+address+"\nsettle 1s")
			if all := strings.Join(lines, "\n"); o.Violation != nil || !strings.Contains(all, "connection refused") {
				t.Errorf("violation %v, output:\n%s", o.Violation, all)
			}
		})
	}
}
