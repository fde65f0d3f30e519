package program

import (
	"context"
	"regexp"
	"slices"

	"gyre/harness"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// Faults expose the most bugs near certain events: a client's last request, a file sync, a leader election. A baseline
// run without faults shows when these happen.

// hotspots holds the times near which faults are likely to expose bugs, in one non-empty list per kind of event.
type hotspots [][]sim.Time

// election matches server output that suggests a leader election.
var election = regexp.MustCompile(`(?i)\b(leader|candidate|elect(ed|ion|ing)|votes?|primary|term|epoch)\b`)

// recordActivity notes, during a baseline run, that h sent or printed something. It tracks each client's last
// activity before the faults end, and server output that looks like an election.
func (w *world) recordActivity(h *host, line string) {
	if r := w.plan.Baseline; r != nil && h.group.Client && h.check == nil && !w.judge.FaultsHaveEnded() {
		r.Last[h.machine.name] = w.Now()
	} else if r != nil && !h.group.Client && election.MatchString(line) {
		r.AddVote(w.Now())
	}
}

// runBaseline runs the scenario once without faults, to learn when faults are worth injecting, and returns that trial.
// It stores what it has learned in s; see learnFaultTimes.
func (s *Search) runBaseline(ctx context.Context) trial {
	if s.Base.HasCluster() {
		return s.runClusterBaseline(ctx)
	}
	plan := s.Base.Clone()
	plan.Seed, plan.Steps, plan.Without = s.First, s.Base.Workload(), nil
	plan.Baseline = &scenario.Activity{Last: map[string]sim.Time{}}
	span := s.span()
	if !plan.HasTest() {
		// The run begins to settle after its last directive. Add one without effect, so that it lasts as long as a run with
		// faults.
		plan.Steps = append(plan.Steps, harness.Directive{At: sim.Time(max(span, minimumSpan(s.Base))), Verb: "heal"})
	}
	t := s.try(ctx, plan)
	if t.err != nil {
		return t
	}

	s.learnFaultTimes(plan.Baseline, t.Ready, span)
	s.lostReplies = s.faultsThatLose(plan.Baseline.Replies)
	plan.Baseline = nil // Further runs of this plan must not collect events.
	return t
}

// learnFaultTimes decides when the search injects faults, from the events of a run without faults whose programs
// finished their setup at ready. Faults begin between s.ready and s.span(), which is maxSpan before the call. Many of
// them begin near s.hotspots, the moments at which they are likely to expose bugs.
func (s *Search) learnFaultTimes(events *scenario.Activity, ready sim.Time, maxSpan sim.Duration) {
	var clientEnds []sim.Time // the time of each client's last activity
	for _, at := range events.Last {
		clientEnds = append(clientEnds, at)
	}
	slices.Sort(clientEnds)
	for _, times := range [][]sim.Time{clientEnds, events.Syncs, events.Votes} {
		if len(times) > 0 {
			s.hotspots = append(s.hotspots, times)
		}
	}

	if ready != sim.Never {
		s.ready = ready
	}
	if setByCaller := s.Span != 0; !setByCaller && len(clientEnds) > 0 && !s.Base.HasTest() {
		s.Span = min(maxSpan, s.spanToCover(slices.Max(clientEnds)))
	}
	if setupOutlastsSpan := s.ready > sim.Time(s.span()); setupOutlastsSpan {
		s.Span = s.ready.Sub(0) + s.span()
	}
}

// spanToCover returns how long the period in which faults begin must be if the clients are done at lastActivity. It
// also covers the scenario's own faults.
func (s *Search) spanToCover(lastActivity sim.Time) sim.Duration {
	const margin = 2 * sim.Second // faults shortly after the last request may still matter
	const shortest = 5 * sim.Second
	return max(lastActivity.Sub(0)+margin, shortest, minimumSpan(s.Base))
}

// hasTimeline reports whether the scenario has faults or operations of its own.
func hasTimeline(p *scenario.Plan) bool {
	if p.HasCluster() { // its baseline run has the workload, and nothing else
		return p.HasFaults()
	}
	return len(p.Steps)+len(p.Without) > 0
}

// pickNear returns a random time at most soon before or after a random hotspot.
func (m hotspots) pickNear(rng *sim.Stream, soon sim.Duration) sim.Time {
	kind := m[rng.Below(uint64(len(m)))]
	at := kind[rng.Below(uint64(len(kind)))]
	by := harness.RoundDown(rng.Between(0, soon>>rng.Below(10)))
	if rng.Chance(1, 2) {
		return max(at.Add(-by), 0)
	}
	return at.Add(by)
}
