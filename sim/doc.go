// Package sim is a deterministic discrete-event simulator for distributed control planes.
//
// A program needs five of its names:
//
//   - [Node] is the code under test, which gets an [Input] and fills an [Outbox].
//   - [World] runs nodes in virtual time, and injects faults.
//   - [Observer] sees all that happens in it.
//
// The simulator knows time, seeds, the event queue, hosts, connections, disks, faults and the history of client
// operations. It knows nothing of what is simulated: the message type M is yours. Nothing here reads a clock, starts a
// goroutine, ranges over a map unsorted or touches a file, so a run is a function of its [Config] and of your calls.
//
// # Writing a node
//
// The code under test is a [Node]: a state machine that gets one [Input] at a time, and puts what it wants done into an
// [Outbox]. It never blocks and does no I/O of its own. This one sends a heartbeat every second:
//
//	func (n *node) Step(now sim.Time, in *sim.Input[Msg], out *sim.Outbox[Msg]) {
//		switch in.Kind {
//		case sim.Boot:
//			out.Arm(heartbeat, sim.Second)
//		case sim.Expire:
//			out.Datagram(n.peer, Msg{Sent: now})
//			out.Arm(heartbeat, sim.Second)
//		case sim.Deliver:
//			n.lastHeard = now
//		}
//	}
//
// [InputKind] and [EffectKind] list all that can happen to a node, and all that it can do. Datagrams may be lost or
// reordered. A connection, which begins with [Outbox.Dial], delivers in order until it breaks. Only what a node has
// given to [Outbox.Save] survives a crash.
//
// A node and its messages also have a method Canon, which writes their fields to a [Canon]. The world hashes that, so
// leave out nothing that influences a later step.
//
// # Running a world
//
// A [World] has hosts. Each has a function that makes a new node whenever its process starts:
//
//	w := sim.New[Msg](sim.Config{Seed: 7, Link: sim.Link{Latency: 10 * sim.Millisecond}})
//	a := w.AddHost("a", nil, func(life uint32) sim.Node[Msg] { return &node{peer: 2} })
//	b := w.AddHost("b", nil, func(life uint32) sim.Node[Msg] { return &node{peer: 1} })
//	w.Start(a)
//	w.Start(b)
//	err := w.RunUntil(sim.Time(sim.Minute))
//
// [World.Step] is the event loop. It takes the earliest event from the queue, moves the clock to it, calls Step of one
// node, and applies the effects in order, which schedules further events. Time passes only between events, so an idle
// hour costs nothing. An error is a [Limit]: the run was too large, and proves nothing.
//
// # Injecting faults
//
// Between two calls of RunUntil, change the world: [World.Crash], [World.Pause], [World.Cut], [World.Slow] and
// [World.Skew] are some of the faults. [World.CrashAfter] ends a process in the middle of a step, after only some of
// its effects. [World.Command] passes a node a request from outside.
//
// # Checking a run
//
// An [Observer] sees each input, effect and fault, and cannot change them. Each step has a [Stamp] that names the step
// that caused it, so that a check can follow a failure back to the fault with which it began.
//
// [World.Digest] is a hash of the run so far. Two runs with one seed must have the same digest; if they differ, a node
// is not deterministic. A node that needs random numbers takes them from a named [Stream] of the [Seed]. Streams are
// independent, so a draw from one does not change the numbers of another.
//
// This package makes one run. To search seeds, inject random faults and shrink a failure, use package simtest.
package sim
