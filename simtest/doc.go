// Package simtest runs deterministic simulation tests of your own controller, protocol or program, from go test.
//
// You build a world of hosts (Bed.AddHost, Bed.AddProcess), list the operations of its users, and add checks: Always,
// Eventually and Linearizable. Test generates plans of faults and operations from each seed and runs them in virtual
// time. It shrinks a failing plan, prints it, saves it under testdata/simtest, and replays it first from then on.
//
//	func TestController(t *testing.T) {
//		simtest.Test(t, simtest.Config{}, func(b *simtest.Bed[msg]) {
//			...
//		})
//	}
//
// TestPrograms does the same for ordinary Go programs. docs/own-controller.md is the guide.
//
// These flags of go test apply:
//
//	-gyre.seed N         run this seed, or begin with it
//	-gyre.seeds N        run this many seeds
//	-gyre.lose           lose datagrams although the seed is named
//	-gyre.replay FILE    run one saved plan and no seeds
//	-gyre.accept REASON  mark the present findings as known (or set GYRE_ACCEPT)
//	-gyre.timing POLICY  fail, warn or off, for failures that need only a delay (or set GYRE_TIMING)
//
// A run must depend only on its seed. Nodes therefore take random numbers from b.Seed.Stream or from crypto/rand, which
// is seeded, use no real clocks and no goroutines, and sort the keys of a map before iterating.
package simtest
