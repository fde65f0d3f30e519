package generate

import (
	"slices"

	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/sim"
)

// Faults expose the most bugs near certain events: a client's last request, a file sync, a leader election. A baseline
// run without faults shows when these happen.

// hotspots holds the times near which faults are likely to expose bugs, in one non-empty list per kind of event.
type hotspots [][]sim.Time

// learnFaultTimes decides when the search injects faults, from the events of a run without faults whose programs
// finished their setup at ready. Faults begin between g.ready and g.span(), which is maxSpan before the call. Many of
// them begin near g.hotspots, the moments at which they are likely to expose bugs.
func (g *Generator) learnFaultTimes(events *scenario.Activity, ready sim.Time, maxSpan sim.Duration) {
	var clientEnds []sim.Time // the time of each client's last activity
	for _, at := range events.Last {
		clientEnds = append(clientEnds, at)
	}
	slices.Sort(clientEnds)
	for _, times := range [][]sim.Time{clientEnds, events.Syncs, events.Votes} {
		if len(times) > 0 {
			g.hotspots = append(g.hotspots, times)
		}
	}

	if ready != sim.Never {
		g.ready = ready
	}
	if setByCaller := g.Span != 0; !setByCaller && len(clientEnds) > 0 && !g.Base.HasTest() {
		g.Span = min(maxSpan, g.spanToCover(slices.Max(clientEnds)))
	}
	if setupOutlastsSpan := g.ready > sim.Time(g.span()); setupOutlastsSpan {
		g.Span = g.ready.Sub(0) + g.span()
	}
}

// spanToCover returns how long the period in which faults begin must be if the clients are done at lastActivity. It
// also covers the scenario's own faults.
func (g *Generator) spanToCover(lastActivity sim.Time) sim.Duration {
	const margin = 2 * sim.Second // faults shortly after the last request may still matter
	const shortest = 5 * sim.Second
	return max(lastActivity.Sub(0)+margin, shortest, minimumSpan(g.Base))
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

// Baseline returns the scenario without faults, whose run collects its activity for Learn.
func (g *Generator) Baseline() *scenario.Plan {
	plan := g.Base.Clone()
	plan.Seed, plan.Steps, plan.Without = g.First, g.Base.Workload(), nil
	plan.Baseline = &scenario.Activity{Last: map[string]sim.Time{}}
	if !plan.HasTest() {
		// The run begins to settle after its last directive. Add one without effect, so that it lasts as long as a run with
		// faults.
		end := sim.Time(max(g.span(), minimumSpan(g.Base)))
		plan.Steps = append(plan.Steps, harness.Directive{At: end, Verb: "heal"})
	}
	return plan
}

// WithoutJournal takes the baseline after its run, and returns a copy that shows when the messages are sent in a plan
// that cuts no power. It returns nil if the baseline has shown that itself, because no program has changed a file, or
// because all runs keep a journal, as they do with a test program.
func WithoutJournal(baseline *scenario.Plan) *scenario.Plan {
	if !baseline.Baseline.HasJournaled || baseline.HasTest() {
		return nil
	}
	plan := baseline.Clone()
	plan.Keep, plan.Baseline = "", &scenario.Activity{Last: map[string]sim.Time{}, SkipsJournal: true}
	return plan
}

// Learn sets g.Learned and g.Span from the activity and the outcome of the baseline run.
func (g *Generator) Learn(events *scenario.Activity, o *expect.Outcome) {
	g.learnFaultTimes(events, o.Ready, g.span())
	g.classifyMessages(&events.Traffic)
	g.links, g.serves = topology(&events.Traffic)
	g.events, g.virtual = o.Events, o.Virtual
	g.lostReplies = g.faultsThatLose(events.Replies)
	g.commitCrashes = g.crashesBefore(events.Replies)
	g.changeCrashes = g.crashesBehindChanges(events.Changes)
	g.lostAcknowledgements = g.faultsThatLoseAcknowledgements(events.Changes)
}
