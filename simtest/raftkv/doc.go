// Package raftkv is a replicated key-value store for tests with package simtest. It runs etcd's raft, and is a package
// of its own so that other tests do not compile that library.
//
//   - [Add] adds the replicas. They are ordinary hosts, which get every fault.
//   - [Client] reads, writes and watches from a process.
//   - [Store] shows a check what is committed, and takes the edits of a user.
//   - [Message] is the message type of the test, and also carries the test's own messages.
//
// A test begins like this:
//
//	simtest.Test(t, simtest.Config{}, func(b *simtest.Bed[raftkv.Message]) {
//		store := raftkv.Add(b, "s1", "s2", "s3")
//		b.AddProcess("controller", func(p *simtest.Process[raftkv.Message]) {
//			kv := store.Client(p)
//			p.Every(sim.Second, func() {
//				kv.GetStale("row", func(r raftkv.Response, err error) { ... })
//			})
//		})
//		b.Stable("the row", func() (value, wanted any) { return store.Value("row"), nil })
//	})
//
// # Revisions
//
// As in etcd, each change of a key increments the revision of the store. A key remembers the revision of its latest
// change, which a compare-and-swap compares. Every [Response] has the revision that its replica had reached.
//
// # Elections
//
// The seed decides who leads. A leader sends a heartbeat every second, and steps down if it has not heard from a
// majority for three to six seconds. A follower asks for pre-votes after two to three seconds without a heartbeat. Any
// replica takes any request, and forwards it to the leader if necessary.
//
// An idle store causes no events: as in CockroachDB, the heartbeats stop once every replica has caught up. So the loss
// of an idle leader is noticed only at the next write or linearizable read, which may time out.
//
// # Crashes
//
// A replica saves its log and its vote before it sends anything that relies on them, and restarts with all that it had
// applied. The log is never compacted, and the members never change. So a replica that has lost its disk to the fault
// wipe stays silent for the rest of the run: raft would not be safe if it voted again.
package raftkv
