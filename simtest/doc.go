// Package simtest tests your own controller or protocol in a simulated world, with go test.
//
// You build a world of your own nodes (sim.Node), list the operations of its users, and write checks: what must always
// hold, and what must hold in the end. Test draws a plan of faults and operations from each seed and plays it in
// virtual time. If a check fails, Test shrinks the plan. Then it prints the plan, the end of the trace, and the command
// that repeats it.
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
// A finding says how the failure is proven, strongest first:
//
//   - witness: an Always check failed after an event.
//   - lasso: an Eventually check fails for ever, or again and again. The state of the whole world repeats, and nothing
//     in between is random.
//   - closure: an Eventually check held, and then failed without a fault.
//   - deadline: an Eventually check did not hold in time.
//
// A run must depend only on its seed. So nodes draw random numbers from b.Seed.Stream instead of math/rand, use no
// clocks and no goroutines, and sort the keys of a map before they range over it. Some runs are played twice. If they
// differ, that is a finding too.
//
// Canon must show all that the next steps of a node depend on, since "for ever" is concluded from states that come
// back. If two steps of a node differ although its state and its input were the same, that is a finding, too.
package simtest
