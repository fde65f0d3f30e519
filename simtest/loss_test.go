package simtest

import (
	"testing"

	"gyre/sim"
)

func TestLossLetsEarlierDatagramsOfItsMillisecondPass(t *testing.T) {
	on := func(from, to sim.NodeID, at sim.Time) datagram {
		return datagram{datagramKind{link: link{from, to}}, at}
	}
	earlier := []datagram{on(1, 2, 2999), on(1, 2, 3000), on(2, 1, 3100), on(1, 2, 3200)}
	d := lossOf(on(1, 2, 3456), earlier, []string{"a", "b"})
	if got, want := d.At.String()+" "+loseKind().Usage.Print(&d), "3ms lose a->b after=2 for=5s"; got != want {
		t.Errorf("have %s, want %s", got, want)
	}
}

func TestLossIsMissedUntilItsDatagramIsSent(t *testing.T) {
	d := &mustParsePlan(t, "1s lose a->b after=2").Steps[0]
	for seen, want := range map[int]int{2: 1, 3: 0} {
		n := lossyNetwork[sim.Canonical]{losses: []pendingLoss{{Directive: d, seen: seen}}}
		if got := n.missed(); len(got) != want {
			t.Errorf("after %d datagrams: %q", seen, got)
		}
	}
}
