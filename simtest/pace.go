package simtest

import "gyre/sim"

// The default lengths of faults and runs suit a loop that acts every few seconds. This file lengthens the runs of a
// Stable check for a slower loop, and for one that has much to do.

const (
	// usualPeriod is the longest period of a loop for which the defaults suffice.
	usualPeriod = 3 * sim.Second
	// longRunEvery is the interval of the seeds whose runs wait for slow timers even if nothing changes.
	longRunEvery = 8
	// maxProgress is the time for which a value may go on making progress, as a multiple of Config.Settle.
	maxProgress = 30
	// maxPeriod keeps a timer that stands for "never" from overflowing a time.
	maxPeriod = 24 * 60 * sim.Minute
)

// pace holds the delays of the timers of a run.
type pace struct {
	fired  sim.Duration     // the longest of a timer that has fired
	delays [][]sim.Duration // by host and timer; 0 if it is not armed
}

// recordPace adds the timers of one step of a host to p.
func recordPace[M sim.Canonical](p *pace, host sim.NodeID, in *sim.Input[M], effects []sim.Effect[M]) {
	p.delays = withIndex(p.delays, int(host))
	delays := &p.delays[host]
	if in.Kind == sim.Expire && int(in.Timer) < len(*delays) {
		p.fired = max(p.fired, (*delays)[in.Timer])
		(*delays)[in.Timer] = 0
	}
	for i := range effects {
		if e := &effects[i]; (e.Kind == sim.Arm || e.Kind == sim.Disarm) && e.Timer < sim.TimersMax {
			*delays = withIndex(*delays, int(e.Timer))
			(*delays)[e.Timer] = min(e.After, maxPeriod)
		}
	}
}

// withIndex extends list so that it has the index i.
func withIndex[T any](list []T, i int) []T {
	if i < len(list) {
		return list
	}
	return append(list, make([]T, i+1-len(list))...)
}

// period returns the longest delay of a timer that has fired or is still armed.
func (p *pace) period() sim.Duration {
	longest := p.fired
	for _, delays := range p.delays {
		for _, delay := range delays {
			longest = max(longest, delay)
		}
	}
	return longest
}

// slowdown returns the factor by which a loop with the given period needs more time than the defaults give it.
func slowdown(period sim.Duration) sim.Duration { return max(1, (period+usualPeriod-1)/usualPeriod) }

// extendDeadline reports whether the change c, which comes after the deadline of s, may be part of work that ends. If
// so, it lengthens the run, which then shows whether it does.
func (r *runner[M]) extendDeadline(s *stability, h *keyHistory, c keyChange) bool {
	if r.hasStatedSettle || r.plan.comparesWholeValues || c.event > r.config.Events/2 || c.recurs && !c.isExplained {
		return false
	}
	calmSince, allowed := max(r.faultsEnd, s.editedAt), r.config.Settle*slowdown(r.bed.pace.fired)
	if c.isExplained || h.calm <= changesPerEdit {
		allowed = max(allowed, maxProgress*r.config.Settle)
	}
	longestPause := max(r.config.Settle/2, 4*r.bed.pace.fired)
	if c.at.Sub(calmSince) > allowed || c.at.Sub(max(calmSince, s.changedAt)) > longestPause {
		return false
	}
	r.stableUntil = c.at.Add(2 * longestPause)
	return true
}

// runForStable continues a run beyond its usual end, for as long as its Stable checks need.
func (r *runner[M]) runForStable(end sim.Time) {
	if len(r.bed.stable) == 0 || r.hasStatedSettle || r.plan.comparesWholeValues {
		return
	}
	if r.plan.Seed%longRunEvery == 1 {
		budget := min(r.bed.Events()+lagEvents, r.config.Events/4)
		longEnd := r.faultsEnd.Add(2 * r.config.Settle * slowdown(r.bed.pace.period()))
		if longEnd > end && r.bed.Events() < budget {
			r.advance(longEnd, func() bool { return r.checkInvariants() && r.bed.Events() < budget })
		}
	}
	for !r.outcome.stopped && r.stableUntil > max(end, r.bed.Now()) {
		end = r.stableUntil
		r.advance(end, r.checkInvariants)
	}
}
