package oscillation

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"gyre/internal/ziti/clusterlog/eventlog"
)

// A leaderTracker tracks which controller leads and whether its log is present. Only the leader writes changes, so
// without its log no verdict can be Holds.
type leaderTracker struct {
	Now    string               // the newest leader, or empty
	Since  time.Time            // when it began to lead
	Silent time.Time            // since when it has led without a line in the log; zero if it has written one
	Heard  map[string]time.Time // newest line of each controller
	Others time.Time            // newest line of a controller that does not lead
	Blind  map[string]Blind     // by leader
	Quiet  Blind                // the longest time in which the leader wrote nothing, though others did
}

// A Blind is an interval in which a controller led but its log has no lines.
type Blind struct {
	Leader   string
	From, To time.Time
}

// quietMin is the shortest gap in a leader's log that is reported.
const quietMin = 10 * time.Minute

// clockSkewMax is the largest difference between the clocks of two controllers.
const clockSkewMax = time.Minute

// observe updates from event e which controller leads (l.Now), and whether its log seems to be missing from the input.
// That matters because normally only the leader logs changes of the database. There are two signs of a missing log: the
// leader has written nothing since it took over (l.Silent), or nothing for a long time while others have (l.Quiet).
func (l *leaderTracker) observe(e *eventlog.Event) {
	leader := l.Now
	switch e.Kind {
	case eventlog.HasLeader:
		leader = e.ID
	case eventlog.LeadershipGained:
		leader = cmp.Or(e.Controller, l.Now)
	}
	if leader != l.Now {
		l.changeLeader(leader, e.Time)
	}

	if e.Controller == l.Now {
		l.updateQuiet(e.Time) // The leader's line ends a time in which it wrote nothing.
	} else {
		l.Others = e.Time // the latest line of a follower
	}
	if e.Controller != "" {
		l.Heard[e.Controller] = e.Time
	}
	l.updateSilent(e)
}

// changeLeader closes the intervals in which the old leader wrote nothing, and records that leader has taken over at
// the given time. It counts as silent from then on, unless it has written a line so recently that clock skew may
// explain it.
func (l *leaderTracker) changeLeader(leader string, at time.Time) {
	l.updateQuiet(at)
	l.endSilence(at)
	l.Now, l.Since = leader, at
	if at.Sub(l.Heard[leader]) > clockSkewMax {
		l.Silent = at
	}
}

// updateSilent decides from e whether the log of a new leader still seems to be missing. l.Silent is the time at which
// that leader took over, as long as no line of it has been seen, and otherwise zero. The suspicion ends with its first
// line. It is dropped if e shows that changes of the database are logged even without the leader.
func (l *leaderTracker) updateSilent(e *eventlog.Event) {
	leader, takeover := l.Now, l.Silent
	if takeover.IsZero() {
		return
	}
	if e.Controller == leader {
		l.endSilence(e.Time)
		return
	}
	// A follower's line just after the takeover shows nothing: with clock skew, it may have been written before.
	wellAfterTakeover := e.Time.Sub(takeover) > clockSkewMax
	isChange, writerUnknown := e.Replicated(), e.Controller == ""
	if isChange && (writerUnknown || wellAfterTakeover) {
		l.Silent = time.Time{}
	}
}

// updateQuiet records the leader's silence up to now if it is the longest so far, exceeds quietMin, and other
// controllers wrote meanwhile. Such a silence may be harmless.
func (l *leaderTracker) updateQuiet(now time.Time) {
	since, known := l.Heard[l.Now]
	if since.Before(l.Since) {
		since = l.Since
	}
	othersWrote := l.Others.Sub(since) > clockSkewMax
	longestSoFar := now.Sub(since) > max(quietMin, l.Quiet.To.Sub(l.Quiet.From))
	if known && othersWrote && longestSoFar {
		l.Quiet = Blind{l.Now, since, now}
	}
}

// endSilence closes the interval in which the leader's log was absent, and records it unless clock skew explains
// it.
func (l *leaderTracker) endSilence(now time.Time) {
	if b, blind := l.blindInterval(now); blind {
		if before, known := l.Blind[b.Leader]; known {
			b.From = before.From
		}
		l.Blind[b.Leader] = b
	}
	l.Silent = time.Time{}
}

// blindInterval returns the interval up to now in which the leader's log was absent, and reports whether that is
// more than clock skew.
func (l *leaderTracker) blindInterval(now time.Time) (Blind, bool) {
	_, known := l.Heard[l.Now]
	return Blind{l.Now, l.Silent, now}, !l.Silent.IsZero() && (!known || now.Sub(l.Silent) > clockSkewMax)
}

// LongestLeaderSilence returns the longest interval in which the leader wrote nothing although other controllers
// did. Its Leader is empty if there is none.
func (d *Detector) LongestLeaderSilence() Blind {
	last := d.Leaders
	last.updateQuiet(d.To)
	return last.Quiet
}

// MissingLeaderLogs returns an interval for each controller that led the cluster while its log is missing, oldest
// first. Only the leader logs changes, so nothing is known about terminators in these intervals.
func (d *Detector) MissingLeaderLogs() []Blind {
	// Work on a copy, so that closing the interval that is still open does not change the detector.
	tracker := d.Leaders
	tracker.Blind = map[string]Blind{}
	maps.Copy(tracker.Blind, d.Leaders.Blind)
	tracker.endSilence(d.To)
	var intervals []Blind
	for _, b := range tracker.Blind {
		intervals = append(intervals, b)
	}
	slices.SortFunc(intervals, func(a, b Blind) int {
		return cmp.Or(a.From.Compare(b.From), cmp.Compare(a.Leader, b.Leader))
	})
	return intervals
}
