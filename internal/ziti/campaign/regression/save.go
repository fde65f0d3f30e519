package regression

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/drill"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/campaign/samecause"
	"gyre/internal/ziti/trial"
	"gyre/model"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/scenarios/shrink"
)

// A Maker turns failures of the newest release into regression tests. It is not safe for concurrent use.
type Maker struct {
	baseline.Meter
	Baseline  *baseline.Baseline
	Scenarios []baseline.Scenario // its fixed ones
	Runs      baseline.FailedRuns // may be nil
	// Generated runs the n-th generated scenario of the baseline, if it is of the given kind, and returns the property
	// that it violates with the sign. That is empty if the run lacks the sign.
	Generated func(n int, kind, sign string) (p *plan.Plan, property string, err error)
	// Stop reports whether shrinking has to end. It may be nil.
	Stop func() bool
}

// NewMaker returns a Maker for the baseline of a release in a corpus directory.
func NewMaker(dir string, release model.Algorithm) (m *Maker, err error) {
	m = &Maker{Meter: baseline.Meter{Algorithm: release, Run: play.Run}}
	if m.Baseline, err = baseline.Read(filepath.Join(dir, baseline.FileName)); err != nil {
		return nil, err
	}
	if m.Baseline, err = m.Baseline.For(release.Name); err != nil {
		return nil, err
	}
	if m.Runs, err = m.Baseline.ReadRuns(); err != nil {
		return nil, err
	}
	m.Scenarios, err = baseline.Scenarios(nil)
	return m, err
}

// Shrinking one test ends after so many events, which take about two seconds. A mistake that makes requests storm
// raises many rates, and makes each run slow.
const shrinkEvents = 3_000_000

// Test returns the regression test for a regression. Its scenario is one that is known to pass without the regression:
// a drill, a run that violates no documented bug, or a run that has passed in the baseline. The first two can be
// shrunk. The last cannot, since a smaller scenario may always have failed.
func (m *Maker) Test(r *baseline.Regression) (e *corpusfile.Entry, err error) {
	rise := r.Rises[0]
	if rise.Example.Drill != nil {
		e, err = m.OfDrill(rise.Example.Drill, "gyre fuzz, drill "+rise.Example.Drill.Seed.String())
	} else {
		e, err = m.ofRise(rise)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", r.Cause(), err)
	}
	return e, nil
}

func (m *Maker) scenario(g baseline.Group) *baseline.Scenario {
	if i := slices.IndexFunc(m.Scenarios, func(s baseline.Scenario) bool { return s.Name == g.Scenario }); i >= 0 {
		return &m.Scenarios[i]
	}
	return nil
}

// budgeted returns m.Run, and a function that reports whether shrinking has to end.
func (m *Maker) budgeted() (run trial.RunFunc, isOver func() bool) {
	events := uint64(0)
	run = func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
		out, err := m.Run(p, o)
		if err == nil {
			events += out.Events
		}
		return out, err
	}
	return run, func() bool { return events > shrinkEvents || m.Stop != nil && m.Stop() }
}

// OfDrill shrinks a drill that fails, and returns its test. found says where it comes from.
func (m *Maker) OfDrill(d *drill.Drill, found string) (*corpusfile.Entry, error) {
	first, err := checkDrill(d, m.Algorithm, m.Run)
	if err != nil {
		return nil, err
	}
	run, isOver := m.budgeted()
	small := d.Shrink(func(candidate *drill.Drill) bool {
		if isOver() {
			return false
		}
		r, _ := checkDrill(candidate, m.Algorithm, run)
		return r.Sign == first.Sign
	})
	if small.Seed == 0 {
		found += shrunk(d.Plan, small.Plan)
	}
	p := drill.UpgradingTo(small.Plan, m.Algorithm.Release)
	return m.entry(p, first.Sign, ofDrill+" "+small.Limits(), drill.MaxEvents, found)
}

// Shrink returns a smaller test in place of e, which has limits and fails. It returns nil if e is no drill.
func (m *Maker) Shrink(e *corpusfile.Entry) (*corpusfile.Entry, error) {
	words := DrillLimits(e)
	if words == "" {
		return nil, nil
	}
	d, err := drill.Parse(e.Plan, words)
	if err != nil || d.Seed == 0 {
		return nil, err
	}
	return m.OfDrill(d, e.Found)
}

func shrunk(from, to *plan.Plan) string {
	if len(from.Steps) == len(to.Steps) {
		return ", shrunk"
	}
	return fmt.Sprintf(", shrunk from %s to %d", cli.Plural(len(from.Steps), "directive"), len(to.Steps))
}

// ofRise returns the test for a rise that is not of a drill.
func (m *Maker) ofRise(rise baseline.Rise) (*corpusfile.Entry, error) {
	l := limits{sign: rise.Sign, seeds: 1, events: baseline.RunEvents}
	s := m.scenario(rise.Group)
	if cost := baseline.CostOf(rise.Sign); cost != nil {
		l.usual = m.Baseline.Entry(s.Hash).Usual[cost.Name]
	}
	found := describeRise(rise)
	if s != nil && !rise.Varied && !rise.Searched && rise.Before.Hits > 0 {
		// Some of these seeds have always failed, and any harmless edit changes which.
		l.seeds, l.first, l.allowed = rise.Now.Runs, s.Plan.Seed, rise.Threshold()
		return m.entry(rise.Example.Plan, l.sign, l.String(), l.events, found)
	}
	p, err := m.firstThatPassed(rise, &l)
	switch {
	case err != nil:
		return nil, err
	case p == nil:
		p, found = rise.Example.Plan, found+"; the baseline does not say whether this run used to pass"
		if l.sign, err = m.propertyOf(p, rise.Sign); err != nil {
			return nil, err
		}
	default:
		found += "; this run passed in the baseline"
	}
	if e := m.ofUndocumented(p, l, found); e != nil {
		return e, nil
	}
	return m.entry(p, l.sign, l.String(), l.events, found)
}

// firstThatPassed returns a recorded run of the rise's group that lacked the sign then and has it now, or nil. It
// completes the limits for that run.
func (m *Maker) firstThatPassed(rise baseline.Rise, l *limits) (*plan.Plan, error) {
	s, group := m.scenario(rise.Group), baseline.GeneratedRuns
	if s != nil {
		group = s.VariedRuns()
	}
	var failed []int
	isKnown := s != nil && rise.Before.Hits == 0
	if !isKnown && (s == nil || rise.Varied) {
		failed, isKnown = m.Runs[group]
	}
	if s == nil {
		l.events, rise.Before.Runs = plan.EventsMax, m.Baseline.Generated["all"].Runs
	}
	for n := 0; isKnown && n < rise.Before.Runs; n++ {
		if slices.Contains(failed, n) {
			continue
		}
		if s == nil {
			if p, property, err := m.Generated(n, rise.Kind, rise.Sign); property != "" || err != nil {
				l.sign = property
				return p, err
			}
			continue
		}
		p := s.Run(rise.Group, n)
		if r, err := l.check(p, m.Algorithm, m.Run); r.Sign == l.sign || err != nil {
			return p, err
		}
	}
	return nil, nil
}

// propertyOf returns the sign itself or, if it names a documented bug, the property that this bug violates in p.
func (m *Maker) propertyOf(p *plan.Plan, sign string) (string, error) {
	if attribution.Named(sign).Name == "" {
		return sign, nil
	}
	o, err := m.Run(p, play.Options{Algorithm: m.Algorithm, NoDigest: true, Lean: true, Hush: true})
	if err != nil {
		return "", err
	}
	violations := judge.Causes(o, m.Run, o.Violated()...)
	i := slices.IndexFunc(violations, func(v attribution.Violation) bool { return v.Bug == sign })
	if i < 0 {
		return "", fmt.Errorf("%s no longer fails as with %s", p.Name, sign)
	}
	return violations[i].Property, nil
}

// ofUndocumented returns a shrunk test without limits if the violation in p is a new bug, and else nil.
func (m *Maker) ofUndocumented(p *plan.Plan, l limits, found string) *corpusfile.Entry {
	options := play.Options{Algorithm: m.Algorithm, Events: uint64(l.events), NoDigest: true, Lean: true, Hush: true}
	o, err := m.Run(p, options)
	if err != nil || o.Limit != nil || !slices.Contains(o.Violated(), l.sign) {
		return nil
	}
	violations := judge.Causes(o, m.Run, l.sign)
	if violations[0].Bug != "" || violations[0].IsUnnamed {
		return nil
	}
	e, _ := m.OfViolation(p, violations[0], found) // Without it, the test with limits takes its place.
	return e
}

// OfViolation shrinks p, which has a violation that no bug explains, and returns its test. found says where it comes
// from.
func (m *Maker) OfViolation(p *plan.Plan, v attribution.Violation, found string) (*corpusfile.Entry, error) {
	a, err := plan.Algorithm(v.Algorithm)
	if err != nil {
		return nil, err
	}
	const maxEvents = 10 * baseline.RunEvents
	run, isOver := m.budgeted()
	shrinker := samecause.Shrinker{Policy: judge.Policy{Use: judge.Replay}, Case: judge.Case{Run: run}}
	small, _, err := shrinker.Shrink(context.Background(), p, shrink.Options{
		Options: play.Options{Algorithm: a, Events: maxEvents, Lean: true, Hush: true},
		Bucket:  v.Bucket, Stop: isOver, Budget: shrinkRuns,
	})
	if err != nil {
		return nil, err
	}
	o, err := m.Run(small, play.Options{Algorithm: a, Events: maxEvents, Lean: true})
	if err != nil {
		return nil, err
	}
	if o.Limit != nil {
		return nil, o.Limit
	}
	e, err := corpus.Finding(o, v.Bucket, found+shrunk(p, small))
	if err != nil {
		return nil, err
	}
	e.Version = corpusfile.TestVersion
	corpus.SetCause(e, v.Cause())
	return e, nil
}

// Name returns the name for the file of a test, without its extension.
func Name(e *corpusfile.Entry) string {
	return strings.TrimSuffix(e.FileName("regression", 1), corpus.Extension)
}

// shrinkRuns limits the candidates of shrinking, beside the events of the runs that attribute their violations.
const shrinkRuns = 300

// entry returns the test of p with the given limits, which p must exceed.
func (m *Maker) entry(p *plan.Plan, sign, limits string, events int, found string) (*corpusfile.Entry, error) {
	p = p.Clone()
	p.Expect, p.Story = nil, p.Story[:min(1, len(p.Story))]
	e := &corpusfile.Entry{
		Name: p.Name, Version: corpusfile.TestVersion, Algorithm: m.Algorithm.Name, Seed: p.Seed.String(), Property: sign,
		Found: found, Plan: p, Limits: limits,
	}
	r, err := Check(e, m.Run)
	if err != nil {
		return nil, err
	}
	if r.Sign == "" {
		return nil, fmt.Errorf("%s has passed when it was run again", p.Name)
	}
	e.Property, e.Why = r.Sign, strings.Join(strings.Fields(r.Text), " ")
	corpus.SetCause(e, Cause(e, r.Sign))
	e.Trace, e.Digest, err = trace(p, m.Algorithm, r.Sign, uint64(events))
	return e, err
}

// trace returns the excerpt of the trace for a test with limits, and the hash of its run.
func trace(p *plan.Plan, a model.Algorithm, sign string, events uint64) ([]string, uint64, error) {
	options := play.Options{Algorithm: a, Events: events, Lean: true}
	o, err := play.Run(p, options)
	if err != nil {
		return nil, 0, err
	}
	return corpus.Trace(o, sign, options)
}
