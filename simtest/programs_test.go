package simtest_test

import (
	"bufio"
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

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

const server = "host n1 runs ../internal/gosim/program/testdata/toy serve"

// TestPrograms tests a cluster of ordinary Go programs under simulation. hosts declares what they run, in the
// syntax of docs/programs.md. A program may be given as the directory of its package: "host n1,n2,n3 runs .
// serve".
//
// body runs as one more host of the cluster. It reaches the others by name, its time is virtual, and it may inject
// faults. If it adds operations and checks, generated plans decide when they happen, as in Test. Either way,
// faults are generated from each seed unless Config.Faults is empty, and a failure is shrunk.
//
// The whole test function is executed again for each plan, in an empty directory, including whatever precedes the
// call to TestPrograms. If this machine cannot simulate programs, the test is skipped with the reason.
func TestPrograms(t *testing.T) {
	longtest.Only(t, "it compiles the standard library")
	c := simtest.Config{Settle: 10 * sim.Second, Faults: []string{"unplug"}}
	t.Run("early", func(t *testing.T) {
		l := &listener{TB: t}
		simtest.TestPrograms(l, c, server, store("try"))
		for _, part := range []string{
			"what was written is there (deadline): have , want ", "shrunk to 2", "unplug n1 for=", "tell test write 0",
			"n1    ! crash", "-run '^TestPrograms$/^early$' -gyre.seed",
		} {
			if !strings.Contains(l.text, part) {
				t.Errorf("the message lacks %q:\n%s", part, l.text)
			}
		}
	})
	t.Run("synced", func(t *testing.T) { simtest.TestPrograms(t, c, server, store("put")) })
}

// A test may as well do everything itself.
func TestBodyCanInjectFaultsItself(t *testing.T) {
	longtest.Only(t, "it compiles the standard library")
	l := &listener{TB: t}
	simtest.TestPrograms(l, simtest.Config{Faults: []string{}}, server, func(k *simtest.Cluster) {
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
