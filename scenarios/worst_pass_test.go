package scenarios_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"gyre/checker"
	"gyre/internal/parallel"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/excuse"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/ziti/trial"
	"gyre/model"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A passing run may do at most this much more harm than the reference does in the same scenario.
const (
	extraOutage  = 5 * sim.Minute
	extraDeletes = 10
)

// longestLag is where the exemption slow-leader begins. The reference has no timeouts, and so copes with any lag.
const longestLag = 30 * sim.Second

// TestWorstPassingRun searches for excuses that are too wide. It runs scenarios with long faults, measures the harm in
// each run that passes with a plain count, and compares that with the reference. For a longer search:
//
//	go test ./scenarios -run TestWorstPassingRun -v -gyre.seed=1000001 -gyre.seeds=20000
func TestWorstPassingRun(t *testing.T) {
	algorithms := []string{"ziti-2.1.0", "2.0.0", "ziti-2.1.0", "1.6.8", "ziti-2.1.0+B43", "1.3.2", "ziti-2.1.0", "1.6.20"}
	if a, ok := chosenAlgorithm(t); ok {
		algorithms = []string{a.FullName()}
	}
	night, _ := longtest.NightNumber()
	first := parseFirstSeed(t) + sim.Seed(night)<<32
	count := cmp.Or(int(*seedCount), longtest.OrAtNight(longtest.Or(8, 100), 10_000))
	results := map[string]int{}
	for result := range parallel.Each(count, func(i int) string {
		seed := first + sim.Seed(i)
		return compareHarm(t, seed, algorithms[seed%sim.Seed(len(algorithms))])
	}) {
		results[result]++
	}
	t.Log(results)
}

// compareHarm runs the scenario of a seed, and says in a word how its harm compares with that of the reference.
func compareHarm(t *testing.T, seed sim.Seed, algorithm string) string {
	p := longScenario(seed, generate.Config{OneRelease: true, SDKs: algorithm == "ziti-2.1.0"})
	addNoise(t, p, seed)
	o := runQuickly(t, p, algorithm)
	if !passes(o) {
		return "no-pass"
	}
	reference, isWorse := isWorseThanReference(t, o)
	if !isWorse {
		return "pass"
	}
	// Two algorithms draw other random numbers. So a crash point, an election or the backoff of a dial can hit them at
	// different times, and the reference is then as unlucky with another seed.
	const otherSeeds = 10
	for n := range sim.Seed(otherSeeds) {
		other := p.Clone()
		other.Seed += 1 + n
		if !exceeds(o, runReference(t, other)) {
			t.Logf("seed %d, %s: the reference does as much harm with seed %d", seed, algorithm, other.Seed)
			return "unlucky"
		}
	}
	// A fault that does prevent a repair may have come just after the reference's repair, and just before a slower one.
	// Then the reference suffers too if the fault comes earlier, or the algorithm does not if it comes later.
	began := o.Report.Harm.OutageFrom
	later := runQuickly(t, withStepsMoved(p, began, func(at sim.Time) sim.Time { return at.Add(extraOutage) }), algorithm)
	earlier := withStepsMoved(p, began, func(at sim.Time) sim.Time {
		if at.Sub(began) <= extraOutage {
			return began
		}
		return at
	})
	if _, isWorse := isWorseThanReference(t, later); passes(later) && !isWorse || !exceeds(o, runReference(t, earlier)) {
		t.Logf("seed %d, %s: a fault has interrupted a repair that was still in time", seed, algorithm)
		return "interrupted"
	}
	if isAboutToFail(t, o, algorithm) {
		t.Logf("seed %d, %s: the fault has ended less than %v before the deadline", seed, algorithm, extraOutage)
		return "before-deadline"
	}
	if !couldWriteDuringOutage(t, o) {
		t.Logf("seed %d, %s: its repair needs a write, which nobody could make, and the reference needs none", seed, algorithm)
		return "no-writes"
	}
	if h := o.Report.Harm; h.Outage <= extraOutage && noMajorityKeptUp(o) && len(p.SDKs) > 0 {
		// The reference has not run. A program binds anew after three failed creates, which may all commit later.
		t.Logf("seed %d, %s: no majority kept up, and a program had %d terminators", seed, algorithm, h.Recreations)
		return "timed-out-binds"
	}
	if isDueToLongLag(t, o, algorithm) {
		t.Logf("seed %d, %s: the controllers lag by %v or more, at which OpenZiti owes nothing", seed, algorithm, longestLag)
		return "long-lag"
	}
	isRefuted := func(r *excuse.Result) bool { return r.Outcome == excuse.Refuted }
	if slices.ContainsFunc(excuse.Test(o, play.Options{}, play.Run), isRefuted) {
		t.Logf("seed %d, %s: an experiment refutes the excuse, so Gyre fails the run", seed, algorithm)
		return "refuted"
	}
	t.Errorf("seed %d: %s passes with the harm %+v, and the reference has %+v:\n%s", seed, algorithm, o.Report.Harm,
		reference.Report.Harm, p)
	return "too-harmful"
}

// addNoise gives every third scenario with three controllers a fault of its last controller, which recurs every few
// seconds until the last step.
func addNoise(t *testing.T, p *plan.Plan, seed sim.Seed) {
	rng := seed.Stream("noise")
	if p.Controllers < 3 || len(p.Steps) == 0 || rng.Below(3) != 0 {
		return
	}
	fault := fmt.Sprintf(followerNoise[rng.Below(uint64(len(followerNoise)))], fmt.Sprint("ctl", p.Controllers))
	until := max(sim.Minute, p.Steps[len(p.Steps)-1].At.Sub(0))
	noise := plantest.Parse(t, fmt.Sprintf("cluster controllers=%d routers=1\n20s %s every=%ds until=%s\nsettle 1s",
		p.Controllers, fault, 8+rng.Below(20), until))
	p.Steps = append(p.Steps, noise.Steps...)
	p.Sort()
}

// isAboutToFail reports whether nothing has stopped the clock during the longest outage of o, and the run fails if that
// outage lasts a little longer. A router may take up to ten minutes to redial, which is more than extraOutage.
func isAboutToFail(t *testing.T, o *play.Outcome, algorithm string) bool {
	harm := o.Report.Harm
	if len(harm.Exemptions) > 0 || harm.Recreations > 0 || harm.Outage > 2*extraOutage {
		return false
	}
	end := harm.OutageFrom.Add(harm.Outage)
	if last := harm.OutageAfter[1]; end.Sub(last) < sim.Second { // That event has ended the outage.
		end = last
	}
	longer := withStepsMoved(o.Plan, end-1, func(at sim.Time) sim.Time { return at.Add(extraOutage) })
	return runQuickly(t, longer, algorithm).Breaks("reachable")
}

// noMajorityKeptUp reports whether writes have timed out, because there was no majority or all controllers lagged.
func noMajorityKeptUp(o *play.Outcome) bool {
	slowsAll := func(d plan.Directive) bool {
		return d.Verb == "lag" && d.Span >= model.DialWait && slices.Contains(d.Nodes, plan.GroupControllers)
	}
	return slices.Contains(o.Report.Harm.Exemptions, "no-majority") || slices.ContainsFunc(o.Plan.Steps, slowsAll)
}

// isDueToLongLag reports whether the run passes with its harm only because a lag is so long that it stops the clock.
func isDueToLongLag(t *testing.T, o *play.Outcome, algorithm string) bool {
	p, isChanged := o.Plan.Clone(), false
	for i := range p.Steps {
		if d := &p.Steps[i]; d.Verb == "lag" && d.Span >= longestLag {
			d.Span, isChanged = longestLag-sim.Second, true
		}
	}
	if !isChanged {
		return false
	}
	shorter := runQuickly(t, p, algorithm)
	_, isWorse := isWorseThanReference(t, shorter)
	return !passes(shorter) || !isWorse
}

// couldWriteDuringOutage reports false if the longest outage of o has ended with the replacement of a terminator, and an
// operator who tries once a minute cannot write to the reference's cluster either, until shortly before that.
func couldWriteDuringOutage(t *testing.T, o *play.Outcome) bool {
	harm := o.Report.Harm
	probe := &writeProbe{from: harm.OutageFrom.Add(sim.Second), until: harm.OutageFrom.Add(harm.Outage - extraOutage)}
	// It does not matter who can write while not even the reference can serve.
	for _, shared := range runReference(t, o.Plan).Report.Harm.LongOutages {
		switch {
		case shared.Service != harm.Service:
		case shared.From == harm.OutageFrom:
			probe.from = max(probe.from, shared.To.Add(sim.Second))
		case shared.From > harm.OutageFrom && shared.To >= probe.until:
			probe.until = min(probe.until, shared.From)
		}
	}
	if harm.Recreations == 0 || probe.until.Sub(probe.from) < 5*sim.Second {
		return true
	}
	p := o.Plan.Clone()
	for at := probe.from; at < probe.until; at = at.Add(sim.Minute) {
		p.Steps = append(p.Steps, plan.Directive{At: at, Verb: "touch-identity", Nodes: []string{"rtr1"}})
	}
	p.Sort()
	runReference(t, p, probe)
	return probe.hasWritten
}

// A writeProbe notes whether an edit of a router's identity takes effect within a period.
type writeProbe struct {
	from, until sim.Time
	hasWritten  bool
}

func (*writeProbe) Input(sim.Stamp, *sim.Input[model.Msg]) {}
func (*writeProbe) Event(sim.Time, sim.Outside)            {}

func (w *writeProbe) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	if entry, ok := e.Msg.Body.(*model.Entry); ok && e.Msg.Kind == model.NoteApplied && entry.Verb == model.TouchIdentity {
		w.hasWritten = w.hasWritten || s.At >= w.from && s.At < w.until
	}
}

// withStepsMoved returns a copy of p with other times for the steps, and the ends of faults, after a time.
func withStepsMoved(p *plan.Plan, after sim.Time, move func(sim.Time) sim.Time) *plan.Plan {
	p = p.Clone()
	for i := range p.Steps {
		d := &p.Steps[i]
		if end := d.At.Add(d.For); d.At <= after && end > after {
			d.For = max(sim.Millisecond, move(end).Sub(d.At))
		}
		if d.At > after {
			if d.Until != 0 {
				d.Until += move(d.At) - d.At
			}
			d.At = move(d.At)
		}
	}
	return p
}

// runReference runs p with the reference. That has no SDKs, so for those the newest release with all fixes stands in.
func runReference(t *testing.T, p *plan.Plan, observers ...sim.Observer[model.Msg]) *play.Outcome {
	name := []string{"reference"}
	if len(p.SDKs) > 0 {
		name[0] = "ziti-2.1.0"
		for _, fix := range model.SuspectCures() {
			name = append(name, fix.Suspect.String())
		}
	}
	return runQuickly(t, p, strings.Join(name, "-"), observers...)
}

func passes(o *play.Outcome) bool {
	return o.Fault == nil && trial.WhyUndecided(o) == "" && !slices.ContainsFunc(o.Report.Verdicts, isFailure)
}

func isWorseThanReference(t *testing.T, o *play.Outcome) (reference *play.Outcome, isWorse bool) {
	if harmless := new(play.Outcome); !exceeds(o, harmless) {
		return nil, false
	}
	reference = runReference(t, o.Plan)
	return reference, exceeds(o, reference)
}

// exceeds reports whether o has done much more harm than another run. Each outside event explains one delete.
func exceeds(o, other *play.Outcome) bool {
	a, b := o.Report.Harm, other.Report.Harm
	// The other run may have the same outage in parts. Also, Harm.Outage leaves out the first minute of a service.
	var shared sim.Duration
	from, to := a.OutageFrom, a.OutageFrom.Add(a.Outage)
	for _, outage := range slices.SortedFunc(slices.Values(b.LongOutages), byStart) {
		if end := min(outage.To, to); outage.Service == a.Service && end > max(outage.From, from) {
			shared, from = shared+end.Sub(max(outage.From, from)), end
		}
	}
	b.Outage = max(b.Outage, shared)
	return a.Outage > b.Outage+extraOutage || a.Recreations > b.Recreations+o.Report.Causes+extraDeletes
}

func byStart(a, b checker.LongOutage) int { return cmp.Compare(a.From, b.From) }

func TestWriteProbeTellsWhetherAFaultPreventsWrites(t *testing.T) {
	for fault, want := range map[string]bool{"read-only on": false, "crash ctl1,ctl2": false, "cut rtr1<->controllers": true} {
		p := plantest.Parse(t, threeControllers+"service web on rtr1\n1m "+fault+" for=8m\n1m restart rtr1\nsettle 10m")
		check.Equal(t, fault, couldWriteDuringOutage(t, runQuickly(t, p, "ziti-2.1.0")), want)
	}
}
