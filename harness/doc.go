// Package harness is what all simulated systems share, whatever their nodes and messages are: the model of OpenZiti,
// real programs, the tests of a Go package, and what users of simtest bring.
//
//   - Hunt plays the plans of a search and takes what comes of them.
//   - Search makes a plan smaller that fails.
//   - Differ finds where two runs of a plan part.
//   - Loop proves that a run repeats itself for ever.
//   - Usage is the syntax of directives, Faults are those of hosts and links, and a Timeline carries them out.
//
// A new subject brings its plans, and says how they are drawn and played:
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
