// Package raftlog is the replicated log of the controllers. It runs real raft (go.etcd.io/raft/v3) behind a small
// interface, and reports the outcomes that OpenZiti knows from hashicorp/raft.
//
// Campaigns do not use that library, which allocates a dozen objects for each message. The engine in lean*.go sends the
// same messages in the same order, and is tested against the library: runs with either have the same digest.
//
// # Determinism
//
// The library draws its election timeout from a global source of randomness. It uses the number in one place only: when
// a follower or candidate ticks. So only leaders call Tick here. The others start an election when a
// timer of this package fires. Its duration is drawn from the run's seed. So no global state is used, any number of
// logs can run in one process, and the same seed gives the same run.
//
// # Clocks
//
// The timing is that of hashicorp/raft: see timing.go. A leader sends heartbeats at each tick, and steps down if no
// quorum has answered for RaftLease (LeaderLeaseTimeout). A follower starts an election if it has not heard from a
// leader for one to three times RaftHeartbeat (HeartbeatTimeout), and until then refuses to vote. A candidate first
// asks for pre-votes, and tries again after one to two times RaftElection (ElectionTimeout). With the defaults, a
// crashed leader is replaced after about six seconds, and a follower that returns stays behind for up to ten.
//
// # Storage
//
// A member saves its state as records before it sends anything that relies on it. A crash may cut off the effects of a
// step at any point. So the records are written in an order that always leaves a valid log. The vote comes before
// entries. A conflicting tail is erased from its end before it is overwritten. A snapshot is saved before the entries
// it replaces are erased. A new membership is saved before the host saves that it has applied it. As in hashicorp/raft,
// the commit index is not saved: a restarted member begins with what it had applied, and learns from the leader what
// else is committed.
//
// The example RaftMonitor of [gyre/scenarios/play.Run] shows this package in a whole cluster.
package raftlog
