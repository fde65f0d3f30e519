package simtest

import (
	"fmt"
	"iter"
	"slices"

	"gyre/harness"
	"gyre/sim"
)

// determinismCheckEvery is the interval, in seeds, at which a plan is run twice to check determinism.
const determinismCheckEvery = 8

// lossBatch is the number of plans with lost datagrams that wait until the plans of all their seeds have run. A
// failure is thus found with the plan of a seed if possible, which the seed alone reproduces.
const lossBatch = 1000

// A trial runs one plan of a search, and returns it with its outcome.
type trial = func() (*Plan, *outcome)

// search proposes the runs of Test and Run, which count themselves in report. Each must be made before the next is
// asked for. Each seed has a plan of scattered faults and, if the faults allow it, one of outages. If the loss of
// datagrams is enabled, the former is run again with a few of them lost. Those runs are collected, and made in batches.
func (s *subject[M]) search(report *Report) iter.Seq[trial] {
	return func(yield func(trial) bool) {
		var lossy []*Plan // the current batch
		for n := range s.config.Seeds {
			var outages *Plan
			ofSeed := func() (*Plan, *outcome) {
				p, o, b := s.runSeed(s.config.First+sim.Seed(n), n%determinismCheckEvery == 0, report)
				if len(o.datagrams) > 0 {
					lossy = append(lossy, withLosses(p, o.datagrams, b.hostNames()))
				}
				if o.usage != nil {
					outages = generateOutages(s.config, p, o.usage, b.ops)
				}
				return p, o
			}
			if !yield(ofSeed) {
				return
			}
			if outages != nil && !yield(func() (*Plan, *outcome) { return outages, s.runOutages(outages, report) }) {
				return
			}
			if len(lossy) < lossBatch && n < s.config.Seeds-1 {
				continue
			}
			for _, p := range lossy {
				if !yield(func() (*Plan, *outcome) { return p, s.runLossy(p, report) }) {
					return
				}
			}
			lossy = nil
		}
	}
}

// runSeed generates the first plan of a seed, runs it, and counts the run in report. It also returns
// that seed's world. If the world cannot be built, the plan is empty and the outcome has the reason.
func (s *subject[M]) runSeed(seed sim.Seed, checkDeterminism bool, report *Report) (*Plan, *outcome, *Bed[M]) {
	b, buildFailure := s.buildWorld(seed)
	if buildFailure != nil {
		return &Plan{Seed: seed}, &outcome{violations: []*violation{buildFailure}, stopped: true}, nil
	}
	p := generatePlan(s.config, b, seed)
	o := s.aimFaults(p, b)
	if o == nil {
		o = s.check(p, checkOptions{twice: checkDeterminism, record: true})
	}
	report.Seeds++
	if o.converged {
		report.Resting++
	}
	if checkDeterminism && len(o.violations) == 0 {
		report.Twice++
	}
	s.count(report, p.Steps, o)
	return p, o, b
}

// aimFaults runs p until it knows which of its faults have nothing to act on, and replaces those. If that run cannot be
// completed, as after a panic, it leaves p alone. It returns an outcome only if the run is stuck.
func (s *subject[M]) aimFaults(p *Plan, b *Bed[M]) *outcome {
	if !slices.ContainsFunc(p.Steps, func(d directive) bool { return len(d.Pairs) > 0 }) {
		return nil
	}
	probe := s.runOnce(p, runOptions[M]{
		recordUsage: true, skipsSettle: true, stopAt: func(*violation) bool { return false },
		until: func(b *Bed[M]) bool { return b.Events()%64 == 0 && !slices.ContainsFunc(p.Steps, b.usage.isWasted) },
	})
	if probe.last().is(Stuck) {
		return probe
	}
	if !probe.stopped {
		replaceWastedFaults(s.config, b, p, probe.usage)
	}
	return nil
}

// runOutages runs the second plan of a seed, and counts the run in report.
func (s *subject[M]) runOutages(p *Plan, report *Report) *outcome {
	o := s.check(p, checkOptions{})
	report.outages++
	s.count(report, p.Steps, o)
	return o
}

// runLossy runs a plan that loses datagrams, and counts the run in report. Its other directives have been counted with
// its seed.
func (s *subject[M]) runLossy(p *Plan, report *Report) *outcome {
	o := s.check(p, checkOptions{})
	report.Lossy++
	s.count(report, filter(p.Steps, func(d directive) bool { return isLoss(&d) }), o)
	return o
}

func newReport() *Report { return &Report{Drawn: map[string]int{}} }

// count adds a run to the totals of r.
func (s *subject[M]) count(r *Report, injected []directive, o *outcome) {
	r.Events += o.events
	r.Virtual += o.at.Sub(0)
	r.histories += o.histories
	r.checkedHistories += o.checkedHistories
	r.canonGap = s.canonGap
	for _, d := range injected {
		r.Drawn[d.Verb]++
	}
}

type checkOptions struct {
	twice  bool // check that a second run is identical
	record bool // record what the further plans of the seed are generated from
}

// check runs a plan and returns its outcome. Further runs may add a violation: that a second run differs from the
// first, or that a check oscillates between the faults or beside unrelated events.
func (s *subject[M]) check(p *Plan, options checkOptions) *outcome {
	early := s.runBetweenFaults(p)
	if early.last().is(Stuck) {
		return early
	}
	o := s.runOnce(p, runOptions[M]{
		recordUsage: options.record, recordDatagrams: options.record && slices.Contains(s.config.Faults, loseVerb),
	})
	switch {
	case o.stopped:
	case options.twice && !o.same(s.runOnce(p, runOptions[M]{})):
		o.stopWith(builtinViolation(Determinism, s.describeDivergence(p)))
	default:
		o.addOscillations(early)
		s.addHiddenOscillations(p, o, early)
	}
	return o
}

// describeDivergence reruns a nondeterministic plan several times and describes the first difference between the
// traces.
func (s *subject[M]) describeDivergence(p *Plan) string {
	d, _ := harness.Differ(func(trace *harness.Transcript) error {
		s.runOnce(p, runOptions[M]{watch: traceTo[M](trace)})
		return nil
	})
	if d != nil {
		return fmt.Sprintf("two runs of one scenario diverge at line %d of the trace:\n    %s\n    %s\n%s",
			d.Line, d.One, d.Other, nondeterminismAdvice)
	}
	return "two runs of one scenario have equal traces, but the state of some node differs\n" + nondeterminismAdvice
}
