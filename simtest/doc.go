// Package simtest runs deterministic simulation tests of your own system from go test. A test needs few of its names:
//
//   - [Test] injects faults that are generated from seeds, shrinks each failure, and saves it as a regression test.
//   - [Bed] is what the test builds for each run: hosts, operations and checks.
//   - [Process] is the clock, the network and the disk of one host.
//   - [TestPrograms] takes ordinary Go programs instead, with real sockets and files, as a [Cluster].
//
// # Writing a test
//
// The function that you pass to Test builds the system anew for each run. It must be deterministic: it starts no
// goroutines, and takes time and random numbers only from the simulator.
//
//	func TestStore(t *testing.T) {
//		simtest.Test(t, simtest.Config{}, func(b *simtest.Bed[message]) {
//			server := b.AddProcess("server", func(p *simtest.Process[message]) { ... })
//			b.Op("put", 100, func(n int) { b.Command(server, message{Value: n}) })
//			b.Always("no write is lost", func() error { ... })
//		})
//	}
//
// [Bed.AddProcess] adds a host that is written with callbacks, and [Bed.AddHost] one that is a [sim.Node]. [Bed.Op]
// adds something that a user does; the seed decides when. The zero [Config] injects all usual faults.
//
// # Choosing a check
//
//   - [Bed.Always] must hold after every event, also during faults.
//   - [Bed.Eventually] must become true after the last fault, and stay true.
//   - [Bed.Stable] fails if a value keeps changing although what is wanted stays the same.
//   - [Bed.Linearizable] checks the operations of clients against a [Model], such as [Map].
//
// # After a failure
//
// Test prints the shrunk scenario, the steps that led to the failure, and the command that replays it. Commit the file
// that it saves in testdata/simtest. The test then fails until the bug is fixed, or accepted with -gyre.accept REASON.
// [Run] and [Replay] return a [Finding] instead of failing a test, and touch no file.
//
// docs/own-controller.md is the guide, and has the flags.
package simtest
