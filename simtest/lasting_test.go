package simtest_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/sim"
	"gyre/simtest"
)

// sessions builds an agent that registers at a leader, and registers again if a follower has another session. The
// leader ends a session after four seconds of silence. The fixed agent ignores a follower that is behind.
func sessions(fixed bool) func(*simtest.Bed[*ticket]) {
	return func(b *simtest.Bed[*ticket]) {
		const leader, follower = 1, 2
		session, copied := int64(1), int64(0)
		b.AddProcess("leader", func(p *simtest.Process[*ticket]) {
			heard := p.Now()
			p.Every(sim.Second, func() { p.Datagram(follower, &ticket{version: session}) })
			p.Serve = func(_ sim.NodeID, m *ticket, reply func(*ticket)) {
				if m.version == session || p.Now().Sub(heard) > 4*sim.Second {
					session++
				}
				heard = p.Now()
				reply(&ticket{version: session})
			}
		})
		b.AddProcess("follower", func(p *simtest.Process[*ticket]) {
			p.Receive = func(_ sim.NodeID, m *ticket) { copied = m.version }
			p.Serve = func(_ sim.NodeID, _ *ticket, reply func(*ticket)) { reply(&ticket{version: copied}) }
		})
		b.AddProcess("agent", func(p *simtest.Process[*ticket]) {
			var mine, replaced int64
			p.Every(sim.Second, func() {
				p.Request(leader, &ticket{version: replaced}, sim.Second/2, func(m *ticket, ok bool) {
					if ok {
						mine = m.version
					}
				})
			})
			p.Every(5*sim.Second, func() {
				p.Request(follower, &ticket{}, sim.Second/2, func(m *ticket, ok bool) {
					if ok && m.version != 0 && m.version != mine && (!fixed || m.version > mine) {
						replaced = mine
					}
				})
			})
		})
		b.Stable("the session", func() (value, wanted any) { return session, nil })
	}
}

func TestLoopThatNeedsALastingCutAndALongCrashIsFound(t *testing.T) {
	longtest.BeforeMerge(t, "it has three searches")
	r := simtest.Run(simtest.Config{}, sessions(false))
	f := r.Finding
	for _, want := range []string{"keeps changing", "never heal", " cut leader", " crash agent for="} {
		expectFinding(t, "faulty", fmt.Sprint(f), want)
	}
	expectFinding(t, "a search that has ended early", r.String(), "with small lasting faults (more seeds")
	if f == nil {
		return
	}
	alone := simtest.Run(simtest.Config{First: f.Seed, Seeds: 1}, sessions(false))
	expectFinding(t, "its seed alone", fmt.Sprint(alone.Finding), "keeps changing")
	fixed := simtest.Run(simtest.Config{}, sessions(true))
	check.Equal(t, "the finding of the fixed form", fixed.Finding, nil)
	expectFinding(t, "fixed", fixed.String(), "all small lasting faults")
}

func TestLoopOnAReplicaThatIsCutOffFromBothPeersIsFound(t *testing.T) {
	longtest.BeforeMerge(t, "it has two searches")
	for behaviour, want := range map[behaviour]string{spinsInIsolation: "never heal", ignoresOldReads: "<nil>"} {
		l := loop{Behaviour: behaviour, Period: sim.Minute, Look: sim.Minute, Reads: "mirror", Replicas: true, Keys: 1}
		expectFinding(t, string(behaviour), fmt.Sprint(simtest.Run(simtest.Config{}, l.build).Finding), want)
	}
}

// pingers builds hosts that ping each other. It describes what each run has ended with: the links that have long been
// silent, the hosts that are down, and those that have restarted.
func pingers(names []string, ends map[string]bool) func(*simtest.Bed[word]) {
	return func(b *simtest.Bed[word]) {
		heard := map[[2]sim.NodeID]sim.Time{}
		for i, name := range names {
			self := sim.NodeID(i + 1)
			b.AddProcess(name, func(p *process) {
				p.Receive = func(from sim.NodeID, _ word) { heard[[2]sim.NodeID{from, self}] = b.Now() }
				p.Every(10*sim.Second, func() {
					for peer := range sim.NodeID(len(names)) {
						if peer+1 != self {
							p.Datagram(peer+1, "")
						}
					}
					if now := b.Now().Sub(0); now >= 100*sim.Second && now < 110*sim.Second {
						ends[describePingers(b, names, heard)] = true
					}
				})
			})
		}
		b.Stable("nothing", func() (value, wanted any) { return 0, nil })
	}
}

func describePingers(b *simtest.Bed[word], names []string, heard map[[2]sim.NodeID]sim.Time) string {
	var parts []string
	for i, name := range names {
		id := sim.NodeID(i + 1)
		switch {
		case !b.Up(id):
			parts = append(parts, name+" down")
		case b.Life(id) > 1:
			parts = append(parts, name+" restarted")
		}
		for j, peer := range names[:i] {
			other := sim.NodeID(j + 1)
			last := max(heard[[2]sim.NodeID{id, other}], heard[[2]sim.NodeID{other, id}])
			if b.Up(id) && b.Up(other) && b.Now().Sub(last) > 40*sim.Second {
				parts = append(parts, peer+name)
			}
		}
	}
	slices.Sort(parts)
	return strings.Join(parts, " ")
}

func TestSearchIsolatesEachSmallGroupBesideAnotherFault(t *testing.T) {
	longtest.BeforeMerge(t, "it has a whole search")
	ends := map[string]bool{}
	r := simtest.Run(simtest.Config{}, pingers([]string{"a", "b", "c", "d"}, ends))
	check.Equal(t, "the finding", r.Finding, nil)
	for _, want := range []string{
		"ab ac ad", "ab bc bd", "ac bc cd", "ad bd cd", // a host
		"ac ad bc bd", "ab ad bc cd", "ab ac bd cd", // two hosts
		"ac bc", // a host that d still reaches
		"a down b down", "ab ac d down", "ab ac ad bc bd", "ab ac ad c restarted", "ac ad bc bd d restarted",
		"ac bc c restarted",
	} {
		if !ends[want] {
			t.Errorf("no run has ended with %q", want)
		}
	}
}

func TestLastingFaultsKeepToTheConfiguration(t *testing.T) {
	ends := map[string]bool{}
	c := simtest.Config{Seeds: 30, Faults: []string{"crash"}, Immune: []string{"a"}}
	expectFinding(t, "the report", simtest.Run(c, pingers([]string{"a", "b", "c"}, ends)).String(), "small lasting faults")
	for end := range ends {
		if strings.HasPrefix(end, "a") {
			t.Errorf("a run has ended with %q", end)
		}
	}
}
