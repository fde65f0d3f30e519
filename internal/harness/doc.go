// Package harness provides what all simulated systems share, whatever their nodes and messages: the OpenZiti model,
// real programs, the tests of a Go package, and the systems of simtest's users.
//
//   - Hunt is the search loop: it runs generated scenarios (plans) and collects their results.
//   - Search is the shrinker: it reduces a failing plan to a minimal one.
//   - Differ finds where two runs of a plan diverge.
//   - Loop detects livelock: it proves that a run repeats forever.
//   - Usage is the syntax of directives, Faults lists the host and link faults, and a Timeline injects them.
//
// A new system supplies its plan type, and says how plans are generated and run:
//
//	h := harness.Hunt[*Outcome]{Count: 1000, Play: func(n uint64) *Outcome { return Run(Draw(first + sim.Seed(n))) }}
//	h.Take = func(n uint64, o *Outcome) (more bool) {
//		if o.Failed {
//			h.After(func() { o = Shrink(o) }, func() { fmt.Println(o) })
//		}
//		return !o.Failed
//	}
//	h.Run()
//
// Shrink fills in a Search and calls those of its methods that suit the plan.
//
// Each system adds directives of its own: OpenZiti its policies and members, a test with simtest the operations of
// its users. One Row has everything about one directive, so a new directive is added in one place.
package harness
