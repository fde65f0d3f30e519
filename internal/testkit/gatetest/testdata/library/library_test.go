// Package library_test has tests of simtest and gyretest whose code has the bugs that a file lists.
package library_test

import (
	"errors"
	"flag"
	"os"
	"strings"
	"testing"

	"gyre/gyretest"
	"gyre/model"
	"gyre/model/hosting"
	"gyre/model/hosting/releases"
	"gyre/scenarios/generate"
	"gyre/sim"
	"gyre/simtest"
)

var bugsFile = flag.String("bugs", "", "the file with the bugs and the number of harmless edits")

// read returns a function that reports whether the test has a bug, and whether the code has been edited.
func read(t *testing.T) (has func(bug string) bool, edited bool) {
	text, err := os.ReadFile(*bugsFile)
	if err != nil {
		t.Fatal(err)
	}
	has = func(bug string) bool { return strings.Contains(string(text), "{"+t.Name()+" "+bug+"}") }
	return has, !strings.HasSuffix(string(text), " 0")
}

type message struct{}

func (message) Canon(*sim.Canon) {}

type idle struct{ message }

func (idle) Step(sim.Time, *sim.Input[message], *sim.Outbox[message]) {}

func TestShop(t *testing.T)  { testBooks(t) }
func TestDepot(t *testing.T) { testBooks(t) }

func testBooks(t *testing.T) {
	has, edited := read(t)
	config := simtest.Config{Faults: []string{"crash"}, Directives: 4}
	simtest.Test(t, config, func(b *simtest.Bed[message]) {
		starts, refunded := map[string]int{}, false
		var id sim.NodeID
		for _, host := range []string{"a", "b"} {
			id = b.AddHost(host, nil, func(uint32) sim.Node[message] { starts[host]++; return idle{} })
		}
		b.Op("refund", 2, func(n int) { refunded = refunded || n == 1; b.Command(id, message{}) })
		if edited {
			b.Op("browse", 2, func(int) {})
		}
		b.Always("balance", func() error {
			switch {
			case has("lost") && starts["a"] > 1, has("other fault") && refunded:
				return errors.New("money is lost")
			case has("other message") && starts["b"] > 1:
				return errors.New("money is minted")
			}
			return nil
		})
		b.Always("audit", func() error {
			if has("second failure") && starts["a"] > 1 {
				return errors.New("the books are open")
			}
			return nil
		})
	})
}

// A registry is that of the release, but for its bugs.
type registry struct {
	hosting.Registry
	has func(bug string) bool
}

func (r registry) Host(key hosting.Key) {
	if !r.has("never hosts") {
		r.Registry.Host(key)
	}
}

func (r registry) Close(key hosting.Key) {
	if !r.has("never closes") {
		r.Registry.Close(key)
	}
}

func TestRegistry(t *testing.T) {
	has, _ := read(t)
	h := gyretest.Hosting{
		Plans:  generate.Config{Controllers: 1, Routers: 1, Services: 2, Cards: 4, FaultFree: true},
		Budget: 10,
	}
	gyretest.TestHosting(t, h, func(release model.Release, env hosting.Env) hosting.Registry {
		return registry{releases.New(release, env), has}
	})
}
