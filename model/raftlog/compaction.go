package raftlog

import (
	"gyre/model"
	"gyre/sim"
)

// snapshotInterval is the default of both OpenZiti (DefaultRaftSnapshotInterval) and hashicorp/raft.
const snapshotInterval = 2 * sim.Minute

// A snapshotClock decides when a member compacts its log (runSnapshots in hashicorp/raft 1.7.3, snapshot.go).
//
// It needs no timer of the simulator, because a running member handles a heartbeat or a timeout every few seconds.
// Like the start of the log, it is not part of the state's fingerprint.
type snapshotClock struct {
	rng   sim.Stream
	due   sim.Time // of the next check
	index uint64   // of the last snapshot
}

func (s *snapshotClock) reset(now sim.Time) {
	s.due = now.Add(s.rng.Between(snapshotInterval, 2*snapshotInterval))
}

// startSnapshotClock starts the clock of a member that has loaded its log, and snap with it. The member's own snapshots
// are not saved, so the index of the last follows from where the log begins.
func (l *replica) startSnapshotClock(snap snapshot, rng sim.Stream) {
	l.snapshots = snapshotClock{rng: rng, index: snap.index}
	if l.disk.base > snap.index {
		l.snapshots.index = min(l.disk.applied, l.disk.base+l.trailingLogs())
	}
	l.snapshots.reset(l.now)
}

// maybeSnapshot takes a snapshot if a check is due, and the log has grown enough since the last (shouldSnapshot).
func (l *replica) maybeSnapshot() {
	if l.now < l.snapshots.due {
		return
	}
	l.snapshots.reset(l.now)
	if l.disk.last() >= l.snapshots.index+uint64(l.cfg.Params.SnapshotEvery) {
		l.takeSnapshot()
	}
}

// A snapshotWatcher is a Host that wants to know when its state would be the one that lagging followers are sent.
type snapshotWatcher interface {
	SnapshotTaken()
}

// takeSnapshot drops the applied entries, except for those near the end of the log (compactLogsWithTrailing).
func (l *replica) takeSnapshot() {
	l.snapshots.index = l.disk.applied
	if keep := l.trailingLogs(); l.disk.last() > keep {
		l.compact(min(l.disk.applied, l.disk.last()-keep))
		if host, ok := l.host.(snapshotWatcher); ok {
			host.SnapshotTaken()
		}
	}
}

// trailingLogs returns the number of entries that a compaction keeps (TrailingLogs in hashicorp/raft).
func (l *replica) trailingLogs() uint64 {
	if l.cfg.Params.SnapshotEvery == model.RaftSnapshots {
		return 10_240
	}
	return uint64(max(1, l.cfg.Params.SnapshotEvery))
}
