package simtest_test

import (
	"fmt"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/sim"
	"gyre/simtest"
)

// A catalog is a world whose check wants the row of the host "catalog". The host "bystander" has no part in that.
type catalog struct {
	*simtest.Bed[word]
	missing bool
	backlog int // requested replacements of the row
}

const catalogHost, agentHost, bystanderHost sim.NodeID = 1, 2, 3

// newCatalog adds the hosts. agent starts the process that may replace the row.
func newCatalog(b *simtest.Bed[word], agent func(*catalog, *simtest.Process[word])) *catalog {
	c := &catalog{Bed: b}
	b.AddProcess("catalog", func(p *simtest.Process[word]) {
		p.Receive = func(_ sim.NodeID, m word) {
			switch m {
			case "delete":
				c.missing = true
				p.Datagram(agentHost, "deleted")
			case "create":
				c.missing = false
				p.Datagram(agentHost, "created")
			case "replace":
				c.backlog++
			}
		}
	})
	b.AddProcess("agent", func(p *simtest.Process[word]) { agent(c, p) })
	b.AddProcess("bystander", func(*simtest.Process[word]) {})
	b.Eventually("registered", when(&c.missing))
	return c
}

// reconciler returns an agent that replaces the row while the backlog lasts: at each tick, or else without a pause.
func reconciler(waitsForTick bool) func(*catalog, *simtest.Process[word]) {
	return func(c *catalog, p *simtest.Process[word]) {
		busy := false
		next := func() {
			if !busy && c.backlog > 0 {
				busy, c.backlog = true, c.backlog-1
				p.Datagram(catalogHost, "delete")
			}
		}
		p.Every(100*sim.Millisecond, next)
		p.Receive = func(_ sim.NodeID, m word) {
			switch m {
			case "deleted":
				p.Datagram(catalogHost, "create")
			case "created":
				busy = false
				if !waitsForTick {
					next()
				}
			}
		}
	}
}

// steadily calls do ten times a second for 20 seconds, each time as an operation.
func (c *catalog) steadily(do func(i int)) {
	for i := range 200 {
		c.At(sim.Time(i)*sim.Time(100*sim.Millisecond), fmt.Sprint("request ", i), func() { do(i) })
	}
}

// addClient adds a host that does the same as steadily, and records its calls in a history.
func (c *catalog) addClient(to sim.NodeID, m word) {
	history := c.Linearizable(simtest.Register())
	c.AddProcess("client", func(p *simtest.Process[word]) {
		p.Every(100*sim.Millisecond, func() {
			if p.Now() < sim.Time(20*sim.Second) {
				history.Call("client", "get").Return(nil)
				p.Datagram(to, m)
			}
		})
	})
}

// everyTenth returns a plan that has a directive ten times a second, for 20 seconds.
func everyTenth(directive string) string {
	var plan strings.Builder
	for i := range 200 {
		fmt.Fprintf(&plan, "%dms %s\n", 100*i, directive)
	}
	return plan.String()
}

// unrelatedEvents have no influence on the row.
var unrelatedEvents = map[string]struct {
	plan string
	add  func(*catalog)
}{
	"nothing":                {"", func(*catalog) {}},
	"operations of the plan": {everyTenth("poke 0"), func(c *catalog) { c.Op("poke", 1, func(int) {}) }},
	"commands to a bystander": {"", func(c *catalog) {
		c.steadily(func(int) { c.Command(bystanderHost, "read") })
	}},
	"commands to the same hosts": {"", func(c *catalog) {
		c.steadily(func(i int) { c.Command(catalogHost+sim.NodeID(i%2), "read") })
	}},
	"a client of the catalog": {"", func(c *catalog) { c.addClient(catalogHost, "read") }},
	"a long fault":            {"0s crash bystander for=25s", func(*catalog) {}},
	"overlapping faults": {
		"0s skew bystander by=1s for=25s\n1s cut catalog->bystander for=20s\n2s pause bystander for=20s", func(*catalog) {},
	},
	"a client and a fault": {"0s pause bystander for=25s", func(c *catalog) { c.addClient(catalogHost, "read") }},
}

var (
	catalogConfig  = simtest.Config{Settle: 25 * sim.Second}
	countingConfig = simtest.Config{Settle: 25 * sim.Second, Relapses: 10}
)

func TestUnrelatedEventsDoNotHideAnOscillation(t *testing.T) {
	longtest.BeforeMerge(t, "it runs a long scenario for each bug")
	// Each bug makes the agent replace the row many times, without a request for each.
	startsAt := func(at sim.Duration, times int) func(*catalog) {
		return func(c *catalog) {
			host(c.Bed, "trigger", every(at, func(now sim.Time, _ *sim.Outbox[word]) {
				if now == sim.Time(at) {
					c.backlog = times
				}
			}))
		}
	}
	for bug, b := range map[string]struct {
		waitsForTick bool
		add          func(*catalog)
		plan, want   string
	}{
		"ends by itself": {false, startsAt(10*sim.Second, 40), "", "oscillation"},
		"is worse":       {false, startsAt(10*sim.Second, 300), "", "oscillation"},
		"has a ticker":   {true, startsAt(10*sim.Second, 40), "", "oscillation"},
		"never ends":     {true, startsAt(10*sim.Second, 1e6), "", "registered"},
		"follows one operation": {false, func(c *catalog) {
			for i := range 15 {
				c.At(sim.Time(i)*sim.Time(sim.Second), "edit", func() { c.backlog += map[int]int{10: 40}[i] })
			}
		}, "", "oscillation"},
		"follows a fault": {true, func(c *catalog) {
			c.AddHost("replica", nil, func(life uint32) sim.Node[word] {
				c.backlog = 40 * int(life-1)
				return node{step: func(sim.Time, *sim.Input[word], *sim.Outbox[word]) {}}
			})
		}, "0s crash replica for=1s\n", "oscillation"},
	} {
		for name, unrelated := range unrelatedEvents {
			got := replay(t, countingConfig, b.plan+unrelated.plan, func(bed *simtest.Bed[word]) {
				c := newCatalog(bed, reconciler(b.waitsForTick))
				b.add(c)
				unrelated.add(c)
			})
			expectFinding(t, bug+", beside "+name, got, b.want)
		}
	}
}

func TestRelapsesThatFollowEventsAreNoOscillation(t *testing.T) {
	for cause, c := range map[string]struct {
		plan string
		add  func(*catalog)
	}{
		"each operation":        {"", func(c *catalog) { c.steadily(func(int) { c.backlog++ }) }},
		"each command":          {"", func(c *catalog) { c.steadily(func(int) { c.Command(catalogHost, "delete") }) }},
		"each queued command":   {"", func(c *catalog) { c.steadily(func(int) { c.Command(catalogHost, "replace") }) }},
		"each call of a client": {"", func(c *catalog) { c.addClient(catalogHost, "replace") }},
		"a backlog": {strings.Repeat("0s edit 0\n", 60), func(c *catalog) {
			c.Op("edit", 1, func(int) { c.backlog++ })
		}},
		"messages that a fault has delayed": {"0s slow sender->receiver by=6s for=5s\n", func(c *catalog) {
			receiver := c.AddProcess("receiver", func(p *simtest.Process[word]) {
				p.Receive = func(_ sim.NodeID, deadline word) {
					if word(fmt.Sprintf("%012d", p.Now())) > deadline {
						c.backlog++
					}
				}
			})
			host(c.Bed, "sender", every(100*sim.Millisecond, func(now sim.Time, out *sim.Outbox[word]) {
				out.Datagram(receiver, word(fmt.Sprintf("%012d", now.Add(sim.Second))))
			}))
		}},
		"a fault, while it lasts": {"0s crash replica for=10s\n", func(c *catalog) {
			replica := c.AddProcess("replica", func(*simtest.Process[word]) {})
			host(c.Bed, "monitor", every(200*sim.Millisecond, func(sim.Time, *sim.Outbox[word]) {
				if !c.Up(replica) {
					c.backlog++
				}
			}))
		}},
	} {
		for name, unrelated := range unrelatedEvents {
			if cause == "each call of a client" && strings.HasPrefix(name, "a client") {
				continue // The world has one client at most.
			}
			for _, waitsForTick := range []bool{false, true} {
				expectFinding(t, cause+", beside "+name, replay(t, countingConfig, c.plan+unrelated.plan, func(b *simtest.Bed[word]) {
					world := newCatalog(b, reconciler(waitsForTick))
					c.add(world)
					unrelated.add(world)
				}), "")
			}
		}
	}
}

func TestHiddenOscillationIsShrunkSavedAndReplayed(t *testing.T) {
	config := simtest.Config{Dir: t.TempDir(), Seeds: 3, Faults: []string{"skew"}, Relapses: 10, Settle: 25 * sim.Second}
	build := func(b *simtest.Bed[word]) {
		c := newCatalog(b, reconciler(true))
		c.backlog = 40
		c.addClient(catalogHost, "read")
	}
	for _, parts := range [][]string{{"oscillation", "do not depend on (1 client)", "needs: no fault"}, {"replayed"}} {
		r := &testRun{TB: t, name: t.Name()}
		simtest.Test(r, config, build)
		r.expect(t, true, parts...)
		for _, cleanup := range r.cleanups {
			cleanup()
		}
	}
}
