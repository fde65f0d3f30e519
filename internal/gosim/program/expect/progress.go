package expect

import (
	"fmt"
	"math/bits"
	"slices"

	"gyre/internal/display"
	"gyre/internal/explain"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/internal/harness/evidence"
	"gyre/sim"
)

// "expect progress" is a liveness property that is checked while faults go on. It is violated by a period of the given
// length in which no program printed a matching line, although the same quorum of hosts was healthy throughout.

// A place is a host, or the link between two hosts in either direction.
type place struct{ low, high sim.NodeID }

func placeOf(a, b sim.NodeID) place { return place{min(a, b), max(a, b)} }

// health records the faults at each place. A host's place has 0 as its other end.
type health struct {
	active    map[activeFault]sim.Time // since when
	disturbed map[place]sim.Time       // when a fault there last began or ended, plus the backoff after it
	unstalled map[place]sim.Time       // the same for the ends of stalls, which disturbed leaves out
}

type activeFault struct {
	verb       string
	host, peer sim.NodeID
}

// watchFaults makes the directives in rows keep j.health up to date, which says which hosts and links have a fault, and
// when one last began or ended there. Each row defines one directive, with a function On that begins the fault and a
// function End that ends it, and watchFaults wraps both. Only "expect progress" needs j.health, so without such a line
// rows is returned unchanged.
func watchFaults[W harness.World](j *Judge, rows []harness.Row[W]) []harness.Row[W] {
	if !slices.ContainsFunc(j.plan.Expect, func(e scenario.Expectation) bool { return e.Kind == scenario.KindProgress }) {
		return rows
	}
	j.health = health{
		active: map[activeFault]sim.Time{}, disturbed: map[place]sim.Time{}, unstalled: map[place]sim.Time{},
	}
	for i, row := range rows {
		verb := row.Usage.Verb()
		if !scenario.IsFault(verb) {
			continue
		}
		// A fault lasts for a while if it has to be undone, or if its host is started again afterwards.
		hasDuration := row.End != nil || row.Starts
		rows[i].On = func(w W, d *harness.Directive, t harness.Target) string {
			j.health.begin(activeFault{verb, t.Host, t.Peer}, j.now(), hasDuration)
			return row.On(w, d, t)
		}
		if !hasDuration {
			continue
		}
		rows[i].End = func(w W, t harness.Target) {
			j.noteOutlasted()
			j.health.end(activeFault{verb, t.Host, t.Peer}, j.now(), j.plan)
			if row.End != nil {
				row.End(w, t)
			}
		}
	}
	return rows
}

// begin records that a fault strikes now.
func (h *health) begin(f activeFault, now sim.Time, hasDuration bool) {
	at := placeOf(f.host, f.peer)
	h.disturbed[at] = max(h.disturbed[at], now)
	if _, isActive := h.active[f]; hasDuration && !isActive {
		h.active[f] = now
	}
}

// end records that a fault is over now. Its place stays disturbed while the programs of p may still back off.
func (h *health) end(f activeFault, now sim.Time, p *scenario.Plan) {
	calm := now
	if began, isActive := h.active[f]; isActive && scenario.IsOutage(f.verb) {
		calm = now.Add(p.BackoffAfter(now.Sub(began)))
	}
	times, at := h.disturbed, placeOf(f.host, f.peer)
	if f.verb == "stall" {
		times = h.unstalled
	}
	times[at] = max(times[at], calm)
	delete(h.active, f)
}

// A period is the time that one check of an "expect progress" looks back on.
type period struct {
	since         sim.Time
	despiteStalls bool // a stall counts only if it has begun in the period
}

// isCalm reports whether a place has had no fault in a period.
func (h *health) isCalm(at place, in period) bool {
	for f := range h.active {
		if placeOf(f.host, f.peer) == at && (f.verb != "stall" || !in.despiteStalls) {
			return false
		}
	}
	return h.disturbed[at] <= in.since && (in.despiteStalls || h.unstalled[at] <= in.since)
}

// hasStall reports whether some link has been stalled since a time.
func (h *health) hasStall(since sim.Time) bool {
	for f := range h.active {
		if f.verb == "stall" {
			return true
		}
	}
	for _, until := range h.unstalled {
		if until > since {
			return true
		}
	}
	return false
}

// healthySince reports whether a host has been running without a fault since a time. A client that is restarted
// periodically counts as running in between.
func (j *Judge) healthySince(h *Host, since sim.Time) bool {
	isPeriodicClient := h.group.Client && h.group.Every > 0 && h.group.At <= since && !j.StaysDown(h)
	runs := j.kernel.Up(h.id) && h.proc != nil && h.proc.began <= since && h.stopRequests == 0
	return (runs || isPeriodicClient) && j.health.isCalm(placeOf(h.id, 0), period{since: since})
}

// healthyQuorum returns the names of q.Size of the hosts in q that should have been able to make progress in the
// given period, or nil if there are no such hosts. They must have been free of faults, and connected to each other and
// to the hosts outside q, such as the clients.
func (j *Judge) healthyQuorum(q scenario.Quorum, in period) []string {
	var candidates, others []*Host // the healthy hosts inside and outside q
	clients, finishedClients := 0, 0
	for _, h := range j.hosts[:len(j.plan.Hosts())] { // only those that the scenario declares
		if slices.Contains(j.plan.Omitted, h.name) {
			continue
		}
		if h.group.Client {
			clients++
		}
		healthy := j.healthySince(h, in.since)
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
		if names := j.connected(candidates, subset, others, in); names != nil {
			return names
		}
	}
	return nil
}

// connected checks whether some of the candidates have been fully connected in the given period: no link among
// them, or from one of them to a host in others, has had a fault. subset selects them, with bit i standing for
// candidates[i]. It returns their names if so, and otherwise nil.
func (j *Judge) connected(candidates []*Host, subset uint, others []*Host, in period) (names []string) {
	reached := slices.Clone(others) // the hosts to which the next candidate must be connected
	for i, h := range candidates {
		if subset>>i&1 == 0 {
			continue
		}
		for _, peer := range reached {
			if !j.health.isCalm(placeOf(h.id, peer.id), in) {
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
func (j *Judge) watchProgress(e scenario.Expectation, until sim.Time) {
	rule, _ := j.plan.ParseProgress(e.Text) // validated by Parse
	var check func()
	check = func() {
		j.noteOutlasted()
		since, lastMatch := j.now().Add(-rule.Within), sim.Time(0)
		for _, at := range j.lastMatch[e] {
			lastMatch = max(lastMatch, at)
		}
		lacking, writesFail := "progress", j.writesFailSince(e)
		if lastMatch > since && writesFail <= since && j.keepsTryingToWrite(rule.Within) {
			lacking, lastMatch = "acknowledged write", writesFail
		}
		quorum := j.healthyQuorum(rule.Quorum, period{since, rule.DespiteStalls})
		if lastMatch <= since && quorum != nil && j.isProgressAskedFor(e) {
			excuse := "had no fault"
			if rule.DespiteStalls && j.health.hasStall(since) {
				excuse = "could use new connections"
			}
			j.violate(e.String(), "", fmt.Sprintf("no %s since %s, although %s %s for %s", lacking,
				explain.At(lastMatch), harness.Join(quorum), excuse, display.Time(rule.Within)))
			v := j.Outcome.Violation
			v.Rung, v.IsRefusal, v.RefusedSince = evidence.Deadline.String(), true, since
			return
		}
		if next := max(min(lastMatch, writesFail).Add(rule.Within), j.now().Add(rule.Within/10)); next <= until {
			j.timeline.Add(next, check)
		}
	}
	if first := j.now().Add(rule.Within); first <= until {
		j.timeline.Add(first, check)
	} else {
		j.Outcome.Omit(ShortRun, TooShortFor(e))
	}
}

// TooShortFor describes the omission of a run that ends before an "expect progress" is first due.
func TooShortFor(e scenario.Expectation) string {
	return e.String() + ": the run is shorter than that (lengthen settle)"
}

// needsWrites reports whether e is an "expect progress" for which the writes in files of requests must be acknowledged.
func (j *Judge) needsWrites(e scenario.Expectation) bool {
	return e.CountsAnswers() && len(j.senders) > 0 && j.plan.ClientVersion() >= 5
}

// isProgressAskedFor reports whether some client may still send an operation that would count for e.
func (j *Judge) isProgressAskedFor(e scenario.Expectation) bool {
	return !j.needsWrites(e) || j.hasOwnClients() || slices.ContainsFunc(j.hosts, func(h *Host) bool {
		return h.group.Requests != nil && !j.StaysDown(h) && j.checkerOf(h).AsksForProgress(h.name)
	})
}

// WatchProgress schedules the checks of each "expect progress", from now until the given time.
func (j *Judge) WatchProgress(until sim.Time) {
	for _, e := range j.plan.Expect {
		if e.Kind == scenario.KindProgress {
			j.watchProgress(e, until)
		}
	}
}

// requireSomeProgress keeps programs that hang from the start from passing a run without faults that is too short for
// the deadline of e.
func (j *Judge) requireSomeProgress(e scenario.Expectation) {
	if len(j.lastMatch[e]) == 0 && len(j.Outcome.Violations) == 0 && !j.plan.HasFaults() && !j.plan.HasTest() &&
		j.isProgressAskedFor(e) {
		j.Outcome.leaveUndecided("no-progress", "there was no progress at all, but the run ended before any was due. "+
			"Give it more time to settle.")
	}
}
