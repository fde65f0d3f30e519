package harness_test

import (
	"fmt"
	"slices"
	"strings"

	"gyre/internal/harness"
	"gyre/sim"
)

// faults is the plan type of the example.
type faults struct{ steps []harness.Directive }

func (p *faults) String() string {
	var verbs []string
	for _, step := range p.steps {
		verbs = append(verbs, step.Verb)
	}
	return strings.Join(verbs, " ")
}

// Hunt searches for a seed that fails, and Search shrinks its plan. The system under test is a stand-in that fails
// whenever a crash follows a pause.
func Example() {
	fails := func(p *faults) bool { return strings.Contains(p.String(), "pause crash") }
	hunt := harness.Hunt[*faults]{Count: 100}
	hunt.Play = func(n uint64) *faults {
		p, random := &faults{}, sim.Seed(n).Stream("faults")
		for range 8 {
			p.steps = append(p.steps, harness.Directive{Verb: []string{"crash", "cut", "pause", "slow"}[random.Below(4)]})
		}
		return p
	}
	hunt.Take = func(_ uint64, p *faults) (more bool) {
		if !fails(p) {
			return true
		}
		search := harness.Search[*faults]{
			Best:  p,
			Clone: func(p *faults) *faults { return &faults{slices.Clone(p.steps)} },
			Steps: func(p *faults) *[]harness.Directive { return &p.steps },
			Fails: func(p *faults) (*faults, bool) { return p, fails(p) },
			Over:  func() bool { return false },
		}
		search.DropSteps()
		fmt.Printf("%d faults shrunk to: %s\n", len(p.steps), search.Best)
		return false
	}
	hunt.Run()
	// Output:
	// 8 faults shrunk to: pause crash
}
