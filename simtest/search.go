package simtest

import (
	"fmt"
	"iter"
	"slices"

	"gyre/internal/finding"
	"gyre/internal/harness"
	"gyre/sim"
)

// determinismCheckEvery is the interval, in seeds, at which a plan is run twice to check determinism.
const determinismCheckEvery = 8

// seedsPerBatch is the number of seeds whose plans with lost datagrams or a lagging link wait for their other plans. A
// failure is thus found with a short and simple plan if possible.
const seedsPerBatch = 100

// A trial runs one plan of a search, and returns it with its outcome.
type trial = func() (*Plan, *outcome)

// search proposes the runs of Test and Run, which count themselves in report. Each must be made before the next is
// asked for. Each seed has a plan of scattered faults and, if the faults allow it, one of outages and one with a
// lagging link. If the loss of datagrams is enabled, the first is run again with a few of them lost. The last two
// kinds are collected, and made in batches. For a Stable check, some plans are also run with a fault that never heals,
// or comes late, and each batch ends with the small lasting faults.
func (s *subject[M]) search(report *Report) iter.Seq[trial] {
	return func(yield func(trial) bool) {
		var lossy, lagging []trial // the current batch
		var long *Plan             // a longer form of the plan that has just been run, or nil
		// propose yields a trial, and then the form of its plan with a longer lag, if its outcome suggests one.
		propose := func(run trial) bool {
			long = nil
			return yield(run) && (long == nil || yield(s.trialOfLongLag(long, report)))
		}
		for n := range s.config.Seeds {
			var outages, lag, lasting *Plan
			ofSeed := func() (*Plan, *outcome) {
				p, o, b := s.runSeed(s.config.First+sim.Seed(n), n%determinismCheckEvery == 0, report)
				if len(o.datagrams) > 0 {
					again := withLosses(p, o.datagrams, b.hostNames())
					lossy = append(lossy, func() (*Plan, *outcome) { return again, s.runLossy(again, report) })
				}
				if o.usage != nil {
					outages, lag = generateOutages(s.config, p, o.usage, b.ops), s.generateLag(p, o, b.ops)
					lasting = s.generateLong(p, o, b.ops, uint64(n+1))
					s.noteForLasting(p, o, b.ops)
				}
				return p, o
			}
			if !propose(ofSeed) || outages != nil && !propose(s.trialOf(outages, report, &report.outages)) {
				return
			}
			if lag != nil {
				lagging = append(lagging, func() (*Plan, *outcome) {
					_, o := s.trialOf(lag, report, &report.lagging)()
					long = s.lengthenLag(lag, o)
					return lag, o
				})
			}
			if lasting != nil && !yield(s.trialOfLong(lasting, report)) {
				return
			}
			if (n+1)%seedsPerBatch != 0 && n < s.config.Seeds-1 && !s.isTimed {
				continue
			}
			for _, run := range slices.Concat(lossy, lagging) {
				if !propose(run) {
					return
				}
			}
			lossy, lagging = nil, nil
			for run := range s.lastingTrials(report) {
				if !yield(run) {
					return
				}
			}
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
		o = s.checkWithinBudget(p, checkOptions{twice: checkDeterminism, record: true})
	}
	report.Seeds++
	if o.converged {
		report.Resting++
	}
	if checkDeterminism && len(o.violations) == 0 {
		report.Twice++
	}
	for _, verb := range s.stated.Faults {
		if !report.gaps.hasTarget[verb] && s.hasTarget(verb, b, o) {
			report.gaps.hasTarget[verb] = true
		}
	}
	s.count(report, seed, p.Steps, o)
	return p, o, b
}

// aimFaults runs p until it knows which of its faults have nothing to act on, and replaces those. If that run cannot be
// completed, as after a panic, it leaves p alone. It returns an outcome only if the run is stuck.
func (s *subject[M]) aimFaults(p *Plan, b *Bed[M]) *outcome {
	if !slices.ContainsFunc(p.Steps, func(d directive) bool { return len(d.Pairs) > 0 }) {
		return nil
	}
	probe := s.runOnce(p, runOptions[M]{
		recordUsage: true, skipsSettle: true, skims: true, stopAt: never,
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

// trialOf returns the run of a further plan of a seed, which counts itself in report and in runs.
func (s *subject[M]) trialOf(p *Plan, report *Report, runs *int) trial {
	return func() (*Plan, *outcome) {
		o := s.checkWithinBudget(p, checkOptions{})
		*runs++
		s.count(report, p.Seed, p.Steps, o)
		return p, o
	}
}

// trialOfLongLag is like trialOf, for a plan of lengthenLag.
func (s *subject[M]) trialOfLongLag(p *Plan, report *Report) trial {
	return func() (*Plan, *outcome) {
		o := s.check(p, checkOptions{skipsKnown: true})
		o.dropUnowed()
		report.longLags++
		s.count(report, p.Seed, p.Steps, o)
		return p, o
	}
}

// runLossy runs a plan that loses datagrams, and counts the run in report. Its other directives have been counted with
// its seed.
func (s *subject[M]) runLossy(p *Plan, report *Report) *outcome {
	o := s.checkWithinBudget(p, checkOptions{})
	report.Lossy++
	s.count(report, p.Seed, filter(p.Steps, func(d directive) bool { return isLoss(&d) }), o)
	return o
}

func newReport() *Report {
	return &Report{Drawn: map[string]int{}, gaps: gaps{
		timers: map[timerName]bool{}, lines: map[timerName]string{}, hasTarget: map[string]bool{},
		unproven: map[string]busiestRun{}, unchecked: map[string]string{},
	}}
}

// count adds a run to the totals of r.
func (s *subject[M]) count(r *Report, seed sim.Seed, injected []directive, o *outcome) {
	r.gaps.faults = s.stated.Faults
	r.gaps.add(seed, o)
	r.checks.add(o)
	r.checks.settle = s.config.Settle
	if i := slices.IndexFunc(o.series, series.lacksVerdict); i >= 0 {
		s.known = append(s.known, knownUnrest{i, errUndecided, finding.Cause{Class: relapse}})
	}
	r.Events += o.events + o.waitedEvents
	r.Virtual += o.at.Sub(0) + o.waitedTime
	r.histories += o.histories
	r.checkedHistories += o.checkedHistories
	r.canonGap = s.canonGap
	for _, d := range injected {
		r.Drawn[d.Verb]++
	}
}

type checkOptions struct {
	twice   bool // check that a second run is identical, and that no spin hides among edits
	record  bool // record what the further plans of the seed are generated from
	byCount bool // judge relapses by their count, as the release that has saved the plan did

	isPatient  bool // see runOptions
	skipsKnown bool // see runOptions.isKnown
	skims      bool // see runOptions

	watch watch // see runOptions.watchFor
}

// check runs a plan and returns its outcome. Further runs may add a violation: that a second run differs from the
// first, or that a check oscillates.
func (s *subject[M]) check(p *Plan, options checkOptions) *outcome {
	first := runOptions[M]{
		waits: true, isPatient: options.isPatient, skims: options.skims, watchFor: options.watch,
		recordUsage: options.record, recordDatagrams: options.record && slices.Contains(s.config.Faults, loseVerb),
		recordTimers: true, checksAliasing: options.twice || p.Seed%aliasingCheckEvery == 1,
	}
	if options.skipsKnown && len(s.known) > 0 {
		first.isKnown = s.knownIn(p)
	}
	if options.skims {
		for _, all := range filter(s.first.series, series.isStable) {
			first.busyUntil = max(first.busyUntil, all.changing.lastAt, all.growing.lastAt)
		}
	}
	if options.isPatient && !options.skipsKnown { // A replay does not depend on earlier runs.
		clear(s.roles)
	}
	o := s.runWithRoles(p, first)
	if o.isSkimmed && len(o.violations) > 0 && !o.last().is(Stuck) { // Only what a full run confirms is a failure.
		options.skims = false
		return s.check(p, options)
	}
	switch {
	case o.stopped:
	case options.twice && !o.same(s.runOnce(p, runOptions[M]{skims: true, stopAt: never})):
		o.stopWith(builtinViolation(Determinism, s.describeDivergence(p)))
	default:
		s.addOscillations(p, o, options.twice && !o.isSkimmed, options.byCount || s.stated.Relapses != 0)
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
