package simtest_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"gyre/sim"
	"gyre/simtest"
)

// gossip builds five hosts, each of which must have heard of some number of others in the last five seconds.
func gossip(isWrong func(heard int) bool) func(*simtest.Bed[word]) {
	return func(b *simtest.Bed[word]) {
		wrong := false
		for self := range sim.NodeID(5) {
			b.AddProcess(fmt.Sprint("n", self+1), func(p *simtest.Process[word]) {
				heard := map[sim.NodeID]bool{}
				p.Receive = func(from sim.NodeID, _ word) { heard[from] = true }
				p.Every(5*sim.Second, func() { wrong = isWrong(len(heard)); clear(heard) })
				p.Every(2*sim.Second, func() {
					for i := range sim.NodeID(4) {
						p.Datagram((self+i+1)%5+1, "alive")
					}
				})
			})
		}
		b.Always("connected", when(&wrong))
	}
}

func TestPartitionsIsolateAndSplit(t *testing.T) {
	c := simtest.Config{Seeds: 10, Faults: []string{"cut"}, Settle: sim.Second}
	for peers := range 2 {
		if f := simtest.Run(c, gossip(func(heard int) bool { return heard == peers })).Finding; f == nil || len(f.Plan.Steps) != 1 {
			t.Errorf("want one fault that leaves a host %d peers, got %v", peers, f)
		}
	}
}

func TestOnlyListedFaultsWithATargetAreInjected(t *testing.T) {
	for want, faults := range map[string][]string{
		"crash cut lose pause skew slow": nil, "slow": {"slow", "break"}, "pause": {"pause"}, "": {"stall"},
	} {
		r := simtest.Run(simtest.Config{Seeds: 15, Faults: faults, Settle: sim.Second}, gossip(func(int) bool { return false }))
		if got := strings.Join(slices.Sorted(maps.Keys(r.Drawn)), " "); got != want || r.Finding != nil {
			t.Errorf("%v: injected %q, want %q (%v)", faults, got, want, r.Finding)
		}
	}
}

// voter builds a host that votes once, among many other steps and writes, and must remember it.
func voter(sendsFirst bool) func(*simtest.Bed[word]) {
	return func(b *simtest.Bed[word]) {
		votes, wrong := 0, false
		counter := b.AddProcess("counter", func(p *simtest.Process[word]) {
			p.Receive = func(sim.NodeID, word) { votes++; wrong = votes > 1 }
		})
		b.AddProcess("voter", func(p *simtest.Process[word]) {
			p.Every(300*sim.Millisecond, func() { p.Append("noise") })
			p.Every(sim.Second, func() {
				switch {
				case p.Now() < sim.Time(20*sim.Second) || slices.Contains(p.Log(), "vote"):
				case sendsFirst:
					p.Datagram(counter, "vote")
					p.Append("vote")
				default:
					p.Append("vote")
					p.Datagram(counter, "vote")
				}
			})
		})
		b.Always("votes once", when(&wrong))
	}
}

func TestCrashFallsBetweenASendAndASave(t *testing.T) {
	c := simtest.Config{Seeds: 20, Faults: []string{"crash"}, Settle: 15 * sim.Second}
	expectFinding(t, "search", fmt.Sprint(simtest.Run(c, voter(true)).Finding), "crash voter after-send")
	if f := simtest.Run(c, voter(false)).Finding; f != nil {
		t.Error(f)
	}
	for plan, want := range map[string]string{
		"0s crash voter after-send for=21s":            "votes once",
		"0s crash voter after-send for=19s\n30s heal":  "",
		"21s crash voter after-send for=5s":            "",
		"19.7s crash voter before-save for=1s":         "",
		"19.7s crash voter before-save after=1 for=1s": "votes once",
	} {
		expectFinding(t, plan, replay(t, c, plan, voter(true)), want)
	}
}

func TestOneLinkLagsForMinutesUnlessTheTestLimitsItsFaults(t *testing.T) {
	build := func(b *simtest.Bed[word]) {
		heard, restartedMeanwhile := sim.Time(0), false
		replica := b.AddProcess("replica", func(p *simtest.Process[word]) {
			p.Receive = func(sim.NodeID, word) { heard, restartedMeanwhile = b.Now(), false }
		})
		host(b, "leader", every(sim.Second, func(_ sim.Time, out *sim.Outbox[word]) { out.Datagram(replica, "row") }))
		b.AddProcess("reader", func(*simtest.Process[word]) { restartedMeanwhile = b.Now() > 0 })
		b.Always("fresh", func() error { return when(new(restartedMeanwhile && b.Now().Sub(heard) > 2*sim.Minute))() })
	}
	expectFinding(t, "defaults", fmt.Sprint(simtest.Run(simtest.Config{Seeds: 10}, build).Finding), "crash reader")
	if f := simtest.Run(simtest.Config{Seeds: 10, Longest: 30 * sim.Second}, build).Finding; f != nil {
		t.Error(f)
	}
}
