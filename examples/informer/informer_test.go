package informer

import (
	"os"
	"strings"
	"testing"

	"gyre/simtest"
)

const overCreated = "no more pods than were ever wanted"

// TestNaiveControllerCreatesTooManyPods: the naive controller creates too many pods, and a short plan shows it.
func TestNaiveControllerCreatesTooManyPods(t *testing.T) {
	r := simtest.Run(simtest.Config{Seeds: 300}, World(Naive))
	f := r.Finding
	if f == nil || f.Property != overCreated || len(f.Plan.Steps) > 3 {
		t.Fatalf("want a short story of %q, have %v\n%s", overCreated, f, r)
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

// Both remedies hold.
func TestExpecting(t *testing.T) { simtest.Test(t, simtest.Config{Seeds: 300}, World(Expecting)) }
func TestNaming(t *testing.T)    { simtest.Test(t, simtest.Config{Seeds: 300}, World(Naming)) }

// TestForgotten: expectations are kept in memory. If the process dies while a create is in flight, the new process
// does not expect it. With fixed names the second create is refused.
func TestForgotten(t *testing.T) {
	const plan = `
1s       scale 1
1s       slow controller->api by=5s for=1s
1.5s     crash controller for=1s
`
	f, err := simtest.Replay(simtest.Config{}, plan, World(Expecting))
	if err != nil || f == nil || f.Property != overCreated {
		t.Errorf("expecting: %v, %v", f, err)
	}
	if f, err := simtest.Replay(simtest.Config{}, plan, World(Naming)); err != nil || f != nil {
		t.Errorf("naming: %v, %v", f, err)
	}
}
