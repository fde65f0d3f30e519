package program

import (
	"fmt"
	"math/bits"
	"slices"

	"gyre/harness"
	"gyre/harness/evidence"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// "expect progress" is a liveness property that is checked while faults go on. It is violated by a period of the given
// length in which no program printed a matching line, although the same quorum of hosts was healthy throughout.

// A place is a host, or the link between two hosts in either direction.
type place struct{ low, high sim.NodeID }

func placeOf(a, b sim.NodeID) place { return place{min(a, b), max(a, b)} }

// health records the faults at each place. A host's place has 0 as its other end.
type health struct {
	active    map[activeFault]bool
	disturbed map[place]sim.Time // when a fault there last began or ended
}

type activeFault struct {
	verb       string
	host, peer sim.NodeID
}

// watchFaults makes the directives in rows keep w.health up to date, which says which hosts and links have a fault, and
// when one last began or ended there. Each row defines one directive, with a function On that begins the fault and a
// function End that ends it, and watchFaults wraps both. Only "expect progress" needs w.health, so without such a line
// rows is returned unchanged.
func (w *world) watchFaults(rows []harness.Row[*world]) []harness.Row[*world] {
	if !slices.ContainsFunc(w.plan.Expect, func(e scenario.Expectation) bool { return e.Kind == scenario.KindProgress }) {
		return rows
	}
	w.health = health{active: map[activeFault]bool{}, disturbed: map[place]sim.Time{}}
	for i, row := range rows {
		verb := row.Usage.Verb()
		if !scenario.IsFault(verb) {
			continue
		}
		// A fault lasts for a while if it has to be undone, or if its host is started again afterwards.
		hasDuration := row.End != nil || row.Starts
		rows[i].On = func(w *world, d *harness.Directive, t harness.Target) string {
			w.health.disturbed[placeOf(t.Host, t.Peer)] = w.Now()
			if hasDuration {
				w.health.active[activeFault{verb, t.Host, t.Peer}] = true
			}
			return row.On(w, d, t)
		}
		if !hasDuration {
			continue
		}
		rows[i].End = func(w *world, t harness.Target) {
			w.health.disturbed[placeOf(t.Host, t.Peer)] = w.Now()
			delete(w.health.active, activeFault{verb, t.Host, t.Peer})
			if row.End != nil {
				row.End(w, t)
			}
		}
	}
	return rows
}

// calmSince reports whether a place has had no fault since a time.
func (h *health) calmSince(at place, since sim.Time) bool {
	for f := range h.active {
		if placeOf(f.host, f.peer) == at {
			return false
		}
	}
	return h.disturbed[at] <= since
}

// healthySince reports whether a host has been running without a fault since a time. A client that is restarted
// periodically counts as running in between.
func (w *world) healthySince(h *host, since sim.Time) bool {
	isPeriodicClient := h.group.Client && h.group.Every > 0 && h.group.At <= since && !w.staysDown(h)
	runs := w.Up(h.id) && h.proc != nil && h.proc.began <= since && h.stopRequests == 0
	return (runs || isPeriodicClient) && w.health.calmSince(placeOf(h.id, 0), since)
}

// healthyQuorum returns the names of q.Size of the hosts in q that should have been able to make progress since the
// given time, or nil if there are no such hosts. They must have been free of faults, and connected to each other and to
// the hosts outside q, such as the clients.
func (w *world) healthyQuorum(q scenario.Quorum, since sim.Time) []string {
	var candidates, others []*host // the healthy hosts inside and outside q
	clients, finishedClients := 0, 0
	for _, h := range w.hosts[:len(w.plan.Hosts())] { // only those that the scenario declares
		if h.group.Client {
			clients++
		}
		healthy := w.healthySince(h, since)
		isFinishedClient := h.group.Client && h.group.Every == 0 && h.finished
		switch {
		case slices.Contains(q.Hosts, h.name):
			if healthy {
				candidates = append(candidates, h)
			}
		case healthy:
			others = append(others, h)
		case isFinishedClient:
			finishedClients++
		default: // Progress may depend on this host, which has had a fault.
			return nil
		}
	}
	if nobodyAsksForProgress := clients > 0 && finishedClients == clients; nobodyAsksForProgress {
		return nil
	}

	// Try each subset of the right size. Bit i of subset stands for candidates[i].
	for subset := range uint(1) << len(candidates) {
		if bits.OnesCount(subset) != q.Size {
			continue
		}
		if names := w.connectedSince(candidates, subset, others, since); names != nil {
			return names
		}
	}
	return nil
}

// connectedSince checks whether some of the candidates have been fully connected since the given time: no link among
// them, or from one of them to a host in others, has had a fault. subset selects them, with bit i standing for
// candidates[i]. It returns their names if so, and otherwise nil.
func (w *world) connectedSince(candidates []*host, subset uint, others []*host, since sim.Time) (names []string) {
	reached := slices.Clone(others) // the hosts to which the next candidate must be connected
	for i, h := range candidates {
		if subset>>i&1 == 0 {
			continue
		}
		for _, peer := range reached {
			if !w.health.calmSince(placeOf(h.id, peer.id), since) {
				return nil
			}
		}
		reached, names = append(reached, h), append(names, h.name)
	}
	return names
}

// watchProgress schedules the checks of an "expect progress" from now until the given time. It is violated if no
// matching line was printed for the rule's period, although a quorum of hosts was healthy throughout. A check is due
// one period after the latest match, and from then on ten times per period.
func (w *world) watchProgress(e scenario.Expectation, until sim.Time) {
	rule, _ := w.plan.ParseProgress(e.Text) // validated by Parse
	var check func()
	check = func() {
		since, lastMatch := w.Now().Add(-rule.Within), sim.Time(0)
		for _, at := range w.lastMatch[e] {
			lastMatch = max(lastMatch, at)
		}
		quorum := w.healthyQuorum(rule.Quorum, since)
		if lastMatch <= since && quorum != nil {
			w.violate(e.String(), "", fmt.Sprintf("no progress since %s, although %s had no fault for %s", lastMatch,
				harness.Join(quorum), rule.Within))
			w.outcome.Violation.Rung = evidence.Deadline.String()
			return
		}
		if next := max(lastMatch.Add(rule.Within), w.Now().Add(rule.Within/10)); next <= until {
			w.timeline.Add(next, check)
		}
	}
	if first := w.Now().Add(rule.Within); first <= until {
		w.timeline.Add(first, check)
	} else {
		w.outcome.Unjudged = append(w.outcome.Unjudged, e.String()+": not checked: the run is shorter than that")
	}
}
