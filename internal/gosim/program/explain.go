package program

import (
	"context"

	"gyre/internal/explain"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/nearest"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/story"
	"gyre/internal/gosim/program/world"
	"gyre/sim"
)

// Limits of the cost of an explanation. They count runs and events, and not time, so that it is the same every time.
const (
	maxReruns = 60
	// A run with more events is slow, so the search for a passing run ends with the first that it finds.
	maxCheapEvents = 20_000
)

// Explain says why the run of p, whose outcome is o, has its violation. It reruns p and variants of it, and calls
// progress, unless that is nil, after each run. It returns nil if the first of them has no outcome, as when ctx ends.
// If ctx ends later, the explanation says less.
func Explain(ctx context.Context, p *scenario.Plan, o *expect.Outcome, progress func(runs int)) *explain.Explanation {
	return explainRun(ctx, p, o, nil, progress)
}

// explainRun is Explain for a run whose events may have been recorded already.
func explainRun(ctx context.Context, p *scenario.Plan, o *expect.Outcome, log *world.EventLog, progress func(runs int),
) *explain.Explanation {
	p = p.WithTarget(o.Violation.Cause)
	p.Keep, p.Baseline, p.KeepHistory = "", nil, false
	x := &explainer{ctx: ctx, progress: progress}
	var failing *story.Run
	if log != nil {
		failing = story.NewRun(p, o, log.Events)
	} else {
		failing = x.record(p)
	}
	if failing == nil {
		return nil
	}
	if failing.Violation == nil || !p.Target.SameSymptom(failing.Violation.Cause) {
		const summary = "The cause is not known: the failure did not recur in a recorded run, so a trace may lack it too"
		return &explain.Explanation{Summary: summary, Reruns: x.runs}
	}

	if hasOutwaited(p, o, shortPatience) {
		x.patience = shortPatience
	}
	preemption := x.decidingSwitch(p)

	const reserve = 6 // for the two runs that are compared, and for the last one of the search, which may all be repeated
	search := nearest.Search{
		Plan: p, Violation: failing.Violation, Run: func(p *scenario.Plan) (*expect.Outcome, error) { return x.run(p) },
		Over:     func() bool { return ctx.Err() != nil || x.runs > maxReruns-reserve },
		Thorough: !p.HasCluster() && !p.HasRealServers() && o.Events <= maxCheapEvents,
	}
	found := search.Find()
	passing, difference := x.compare(failing, found)
	e := story.Tell(failing, found, passing, difference)
	e.Summary, e.Reruns = preemption+e.Summary, x.runs
	return e
}

// An explainer makes and counts the runs for one explanation.
type explainer struct {
	ctx      context.Context
	progress func(runs int)
	runs     int
	patience sim.Duration // of the clients, if it is shortened
}

func (x *explainer) run(p *scenario.Plan, observers ...sim.Observer[world.Message]) (*expect.Outcome, error) {
	if x.patience > 0 {
		p = p.WithPatience(x.patience)
	}
	o, err := kindOf(p).Run(x.ctx, p, observers...)
	x.runs++
	if err == nil && p.HasRealServers() && !nearest.Passes(o) { // The world has repeated the run, to confirm it.
		x.runs++
	}
	if x.progress != nil {
		x.progress(x.runs)
	}
	return o, err
}

// record runs a plan and returns what has happened in it, or nil if the run has no outcome.
func (x *explainer) record(p *scenario.Plan) *story.Run {
	log := new(world.EventLog)
	o, err := x.run(p, log)
	if err != nil {
		return nil
	}
	return story.NewRun(p, o, log.Events)
}

// compare records the two nearest runs that the search has found, and returns how they differ. The runs of real servers
// are not quite deterministic, so it claims nothing if the passing one does not pass again.
func (x *explainer) compare(failing *story.Run, found nearest.Result) (*explain.Passing, *story.Difference) {
	if found.Passing == nil {
		return nil, nil
	}
	result := &explain.Passing{Condition: found.Condition, Scenario: passingText(found.Passing)}
	if x.patience > 0 {
		result.Condition += " (in runs that wait only " + x.patience.String() + " for the service)"
	}
	passing := x.record(found.Passing)
	if passing != nil && !nearest.Passes(passing.Outcome) {
		return nil, nil
	}
	if found.Failing != failing.Plan {
		failing = x.record(found.Failing)
	}
	if passing == nil || failing == nil || failing.ViolationWith(failing.Plan.Target) == nil {
		return result, nil
	}
	difference := story.Compare(failing, passing)
	result.Steps = difference.Steps
	if len(result.Steps) > 0 {
		result.Condition += ". " + found.Contrast
	}
	return result, difference
}

// passingText returns a passing plan as a scenario that can be saved beside the failing one.
func passingText(p *scenario.Plan) string { return p.TextAt(p.File, nil) }
