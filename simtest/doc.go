// Package simtest runs deterministic simulation tests of your own controller, protocol or program, from go test.
//
// You build a world of your own nodes (sim.Node), list the operations of its users, and write checks: invariants that
// must always hold, and liveness conditions that must hold in the end. Test generates a plan of faults and operations
// from each seed and runs it in virtual time. If a check fails, Test shrinks the plan to a minimal case, and prints it
// with the end of the trace and the command that reproduces it. It also saves the plan under testdata/simtest, and
// replays it first from then on.
//
//	func TestController(t *testing.T) {
//		simtest.Test(t, simtest.Config{}, func(b *simtest.Bed[msg]) {
//			...
//		})
//	}
//
// TestPrograms does the same for ordinary Go programs. Your test is then one more host of their cluster: it dials them,
// and the plan says when it does what.
//
//	func TestStore(t *testing.T) {
//		simtest.TestPrograms(t, simtest.Config{}, "host n1,n2,n3 runs . serve", func(k *simtest.Cluster) {
//			k.Op("put", 100, func(n int) { ... })
//			k.Eventually("the last value is there", func() error { ... })
//		})
//	}
//
// A finding names its kind of evidence, strongest first:
//
//   - witness: an Always check failed after an event.
//   - lasso: a livelock. The state of the whole world recurs with no randomness in between, and an Eventually check
//     fails within that cycle.
//   - closure: an Eventually check held, and then failed without a fault.
//   - deadline: an Eventually check did not hold in time.
//
// Failures with the same cause are one finding, which is new, still failing, known, fixed or stale. Only the first two
// states fail a test. So does whatever the test owed and has not done, such as the replay of a damaged file.
// These flags of go test apply:
//
//	-gyre.seed N         run this seed, or begin with it
//	-gyre.seeds N        run this many seeds
//	-gyre.lose           lose datagrams although the seed is named
//	-gyre.replay FILE    run one saved plan and no seeds
//	-gyre.accept REASON  mark the present findings as known (or set GYRE_ACCEPT)
//	-gyre.timing POLICY  fail, warn or off, for failures that need only a delay (or set GYRE_TIMING)
//
// A run must depend only on its seed. Nodes therefore take random numbers from b.Seed.Stream instead of math/rand, use
// no real clocks and no goroutines, and sort the keys of a map before iterating. Some plans are run twice, and a
// difference is a finding too.
//
// Canon, the state fingerprint, must visit everything that a node's next steps depend on, because livelock and
// convergence are concluded from recurring states. If two steps of a node differ although its state and input were
// equal, that is also a finding.
package simtest
