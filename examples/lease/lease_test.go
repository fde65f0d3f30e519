package lease

import (
	"os"
	"strings"
	"testing"

	"gyre/simtest"
)

const afterNewer = "nobody writes after a newer leader"

// faults lists the faults of processes, clocks and links. Those of connections are omitted, because this example has
// none.
func faults() []string { return []string{"crash", "pause", "skew", "cut", "slow"} }

// TestLeaseWithoutFencingAllowsStaleWrites: without fencing, an old leader writes after a new one, and a short plan shows it.
func TestLeaseWithoutFencingAllowsStaleWrites(t *testing.T) {
	r := simtest.Run(simtest.Config{Seeds: 200, Faults: faults()}, World(false))
	f := r.Finding
	if f == nil || f.Property != afterNewer || len(f.Plan.Steps) > 2 {
		t.Fatalf("want a short story of %q, have %v\n%s", afterNewer, f, r)
	}
	readme, err := os.ReadFile("README.md")
	if err != nil {
		t.Fatal(err)
	}
	f.Trace = nil // The README omits it.
	if !strings.Contains(string(readme), f.String()) {
		t.Errorf("the README shows something else than what is found now:\n%s", f)
	}
}

// TestEachFault finds out which faults suffice by themselves. A crashed leader writes nothing. One that is cut off
// stops before its lease ends. Clocks may jump, as client-go says, because they only measure short durations.
func TestEachFault(t *testing.T) {
	for _, c := range []struct {
		fault string
		found bool
	}{{"pause", true}, {"crash", false}, {"cut", false}, {"skew", false}} {
		r := simtest.Run(simtest.Config{Seeds: 100, Faults: []string{c.fault}}, World(false))
		if found := r.Finding != nil; found != c.found {
			t.Errorf("%s: found %v, want %v\n%s\n%v", c.fault, found, c.found, r, r.Finding)
		}
	}
}

// TestFencing: with fencing the check holds, although two candidates may believe that they lead.
func TestFencing(t *testing.T) {
	simtest.Test(t, simtest.Config{Seeds: 100, Faults: faults()}, World(true))
}
