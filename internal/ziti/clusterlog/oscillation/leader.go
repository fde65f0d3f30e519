package oscillation

import (
	"cmp"
	"slices"
	"time"

	"gyre/internal/ziti/clusterlog/eventlog"
)

// leaders knows which controller leads the cluster, and whether its log is there. Only the leader writes changes, so
// without its log nobody can say that all is well.
type leaders struct {
	Now    string               // the newest leader, or empty
	Since  time.Time            // when it began to lead
	Silent time.Time            // since when it has led without a line in the log; zero if it has written one
	Heard  map[string]time.Time // newest line of each controller
	Others time.Time            // newest line of a controller that does not lead
	Blind  map[string]Blind     // by leader
	Quiet  Blind                // the longest time in which the leader wrote nothing, though others did
}

// Blind is a time in which a controller led, and its log has nothing.
type Blind struct {
	Leader   string
	From, To time.Time
}

// quietMin is the shortest gap in a leader's log that is reported.
const quietMin = 10 * time.Minute

// clocksMax is the largest difference between the clocks of two controllers.
const clocksMax = time.Minute

// note takes every event.
func (l *leaders) note(e *eventlog.Event) {
	leader := l.Now
	switch e.Kind {
	case eventlog.HasLeader:
		leader = e.ID
	case eventlog.LeadershipGained:
		leader = cmp.Or(e.Controller, l.Now)
	}
	if leader != l.Now {
		l.pause(e.Time)
		l.heard(e.Time)
		l.Now, l.Since = leader, e.Time
		if e.Time.Sub(l.Heard[leader]) > clocksMax {
			l.Silent = e.Time
		}
	}
	if e.Controller == l.Now {
		l.pause(e.Time)
	} else {
		l.Others = e.Time
	}
	if e.Controller != "" {
		l.Heard[e.Controller] = e.Time
	}
	switch {
	case l.Silent.IsZero():
	case e.Controller == l.Now:
		l.heard(e.Time)
	case e.Replicated() && (e.Controller == "" || e.Time.Sub(l.Silent) > clocksMax):
		l.Silent = time.Time{} // lines do not say who wrote them, or every controller writes all changes
	}
}

// pause notes that the leader has written nothing until now. It may be that nothing happened.
func (l *leaders) pause(now time.Time) {
	since, known := l.Heard[l.Now]
	if since.Before(l.Since) {
		since = l.Since
	}
	if q := now.Sub(since); known && l.Others.Sub(since) > clocksMax && q > max(quietMin, l.Quiet.To.Sub(l.Quiet.From)) {
		l.Quiet = Blind{l.Now, since, now}
	}
}

// heard ends the time in which the leader has written nothing.
func (l *leaders) heard(now time.Time) {
	if b, blind := l.blind(now); blind {
		if before, known := l.Blind[b.Leader]; known {
			b.From = before.From
		}
		l.Blind[b.Leader] = b
	}
	l.Silent = time.Time{}
}

// blind returns the time until now in which the leader has written nothing, if that is not a matter of clocks.
func (l *leaders) blind(now time.Time) (Blind, bool) {
	_, known := l.Heard[l.Now]
	return Blind{l.Now, l.Silent, now}, !l.Silent.IsZero() && (!known || now.Sub(l.Silent) > clocksMax)
}

// Quiet returns the longest time in which the controller that led wrote nothing, though others did. If there is none,
// no leader is named.
func (j *Judge) Quiet() Blind {
	last := j.Leaders
	last.pause(j.To)
	return last.Quiet
}

// Missing returns when the cluster had a leader whose log is missing, for each such controller, oldest first.
func (j *Judge) Missing() []Blind {
	last := j.Leaders
	last.Blind = map[string]Blind{}
	for id, b := range j.Leaders.Blind {
		last.Blind[id] = b
	}
	last.heard(j.To)
	var all []Blind
	for _, b := range last.Blind {
		all = append(all, b)
	}
	slices.SortFunc(all, func(a, b Blind) int {
		return cmp.Or(a.From.Compare(b.From), cmp.Compare(a.Leader, b.Leader))
	})
	return all
}
