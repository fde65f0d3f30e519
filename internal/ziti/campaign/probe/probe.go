// Package probe runs the model in a program of its own, which package guilty builds with subsets of a
// change. It imports little, because all that imports the model is compiled again for each subset.
package probe

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/campaign/rerun"
	"gyre/internal/parallel"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/deciding"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/campaign/regression"
	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A Failure is a scenario, and the way in which it fails.
type Failure struct {
	Algorithm string
	Scenario  string // its text
	Sign      string // the property, the limit of a drill or the cost
	Limits    string // as in corpusfile.Entry
	Cause     string // of the violation, unless there are Limits

	About verdict.Subject // the terminator that is harmed, if that is known
}

// RaftsAgree is the Sign of a failure in which the lightweight raft and etcd's raft give different runs.
const RaftsAgree = "rafts-agree"

// A Request asks for runs of a failure's scenario.
type Request struct {
	Failure
	Runs  []Run
	Steps bool // the steps of the run with its own seed are wanted

	// A comparison asks for one of these instead. Of the failure, its cases need only the algorithm.
	Cases     []compare.Case
	Version   string // of OpenZiti, for which that algorithm stands
	ListFixes bool
}

// A Run is a variant of a scenario.
type Run struct {
	Seed   sim.Seed
	Retime bool // the gaps between its directives are stretched or shortened, as the seed decides
	Single bool // it is one run, even if the limits are about many seeds
}

// A Reply has the results of a Request.
type Reply struct {
	Outcomes rerun.Tally // of the runs
	Steps    []deciding.Step

	Observations []compare.Observation // of the cases
	Fixes        []string
}

// Fixes returns the documented and proposed fixes that this program has as switches.
func Fixes() (fixes model.Switches) {
	for _, row := range model.SwitchTable() {
		if _, isFix := row.Switch.(model.Suspect); isFix {
			fixes = fixes.With(row.Switch)
		}
	}
	return fixes
}

// maxEvents limits a run. A storm has shown itself long before.
const maxEvents = 3_000_000

func options(a model.Algorithm) play.Options {
	return play.Options{Algorithm: a, Events: maxEvents, NoDigest: true, Lean: true, Hush: true}
}

func runBounded(p *plan.Plan, o play.Options) (*play.Outcome, error) {
	if o.Events == 0 || o.Events > maxEvents {
		o.Events = maxEvents
	}
	return play.Run(p, o)
}

// Answer makes the runs of a request with the model that this program was built with.
func Answer(r Request) (reply Reply, err error) {
	if r.ListFixes {
		return Reply{Fixes: Fixes().Names()}, nil
	}
	a, err := plan.Algorithm(r.Algorithm)
	if err != nil {
		return reply, err
	}
	if r.Cases != nil {
		a.Version = r.Version
		reply.Observations, err = judge.InProcess(a, play.Run)(context.Background(), r.Cases)
		return reply, err
	}
	p, err := plan.Parse("scenario", r.Scenario)
	if err != nil {
		return reply, fmt.Errorf("it cannot read the scenario: %w", err)
	}
	run := func(i int) (rerun.Outcome, error) { return r.run(p, a, r.Runs[i]) }
	for outcome, err := range parallel.Try(len(r.Runs), run) {
		if err != nil {
			return reply, err
		}
		reply.Outcomes[outcome]++
	}
	if r.Steps {
		log, o := &deciding.Log{About: r.About}, options(a)
		o.Observers, steering.Of(&o).Enough, o.NoChecks = []sim.Observer[model.Msg]{log}, log.IsFull, true
		_, err = play.Run(p, o)
		reply.Steps = log.Steps()
	}
	return reply, err
}

// run runs a variant of the scenario. As in a campaign, a run that has only documented bugs passes.
func (f *Failure) run(p *plan.Plan, a model.Algorithm, run Run) (rerun.Outcome, error) {
	p = p.Clone()
	p.Seed, p.Expect = run.Seed, nil
	if f.Limits != "" {
		e := &corpusfile.Entry{Algorithm: f.Algorithm, Property: f.Sign, Plan: p, Limits: f.Limits}
		if run.Single {
			e.Limits = regression.ForOneRun(f.Limits)
		}
		r, err := regression.Check(e, play.Run)
		return OutcomeOf(r.Sign == f.Sign, r.Sign == "" && r.Doubt == ""), err
	}
	if run.Retime {
		retime(p)
	}
	outcome, err := f.judge(p, a)
	if run.Retime && err != nil { // Two of its faults may now overlap in a way that no scenario may have.
		return rerun.Unresolved, nil
	}
	return outcome, err
}

func (f *Failure) judge(p *plan.Plan, a model.Algorithm) (rerun.Outcome, error) {
	if f.Sign == RaftsAgree {
		return compareRafts(p, a)
	}
	d, err := decide(p, a)
	if err != nil {
		return rerun.Unresolved, err
	}
	return OutcomeOf(causeIn(d, f.Sign) == f.Cause, d.Outcome.Limit == nil && !d.Fails()), nil
}

func compareRafts(p *plan.Plan, a model.Algorithm) (rerun.Outcome, error) {
	o := options(a)
	o.NoDigest, o.NoChecks = false, true
	lean, leanErr := play.Run(p, o)
	o.Lean = false
	library, err := play.Run(p, o)
	if err = cmp.Or(leanErr, err); err != nil {
		return rerun.Unresolved, err
	}
	return OutcomeOf(lean.Digest != library.Digest || lean.Events != library.Events, true), nil
}

func decide(p *plan.Plan, a model.Algorithm) (*judge.Decision, error) {
	c := judge.Case{Plan: p, Options: options(a), Run: runBounded}
	return judge.Policy{Use: judge.Replay}.Judge(context.Background(), c)
}

// OutcomeOf returns the outcome of a run, which may have neither failed nor passed.
func OutcomeOf(fails, passes bool) rerun.Outcome {
	switch {
	case fails:
		return rerun.Fail
	case passes:
		return rerun.Pass
	}
	return rerun.Unresolved
}

// Describe runs the failure's scenario p, and sets Cause and About. Cause stays empty if the run lacks the failure.
func (f *Failure) Describe(p *plan.Plan, a model.Algorithm) error {
	d, err := decide(p, a)
	if err != nil {
		return err
	}
	f.Cause = causeIn(d, f.Sign)
	for _, run := range d.Runs() {
		if run.Outcome.Fault == nil && run.Outcome.Breaks(f.Sign) {
			f.About = run.Outcome.Report.Verdict(f.Sign).Subject
			break
		}
	}
	return nil
}

func causeIn(d *judge.Decision, property string) string {
	for _, run := range d.Runs() {
		if i := slices.IndexFunc(run.Rulings, func(r judge.Ruling) bool { return r.Property == property }); i >= 0 {
			return run.Rulings[i].Cause()
		}
	}
	return ""
}

// retime multiplies each gap between the directives of p by a factor from 0.5 to 2. Shrinking has tuned their times to
// one version of the model, so a new seed alone might never meet an old bug that lies a little earlier or later. The
// first directive only moves back, since the cluster has to start.
func retime(p *plan.Plan) {
	rng := p.Seed.Stream("retime")
	compare.Retime(p, func(i int) uint64 {
		percent := 50 + rng.Below(151)
		if i == 0 {
			percent = max(percent, 100)
		}
		return 10 * percent
	})
}
