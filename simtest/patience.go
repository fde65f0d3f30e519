package simtest

import (
	"cmp"
	"errors"
	"slices"

	"gyre/internal/finding"
	"gyre/internal/harness"
	"gyre/sim"
)

// A slow loop may do nothing in the few minutes of a run, and only then begin to spin. So some runs are patient: they
// wait although nothing changes. This file adds such runs, whose faults come late or never heal, within a budget.

const (
	// patience shows a loop that acts once an hour. Up to the horizon, a patient run also waits for so many events, and
	// within lagEvents for so many times its longest timer.
	patience, patientEvents, patientFirings = 130 * sim.Minute, 4000, 80
	// longShare is the work of the added runs, in percent of that of the ordinary ones.
	longShare = 35
	// A search skims its runs while they have cost more than workPerRun each, beyond a head start.
	workPerRun, headStart = 12_000, 3_000_000
)

// A waitBudget has the work that a search may do before it skims, and the total length of each kind of its runs. So
// which runs it has does not depend on the size of the Stable values.
type waitBudget struct{ allowed, ordinary, long, lasting uint64 }

// skimFromNow is for a search that fails whatever else it finds.
func (s *subject[M]) skimFromNow() { s.isFailing = true }

// cost returns the work of a run, in about the time that an event takes.
func (o *outcome) cost() uint64 {
	const valuesPerEvent = 16
	return o.length() + o.valuesRead/valuesPerEvent
}

// length is like cost, without the reads of the Stable values.
func (o *outcome) length() uint64 {
	const eventsPerRun = 100
	return eventsPerRun + o.events + o.waitedEvents
}

// checkWithinBudget checks a plan of the search. The first run is patient, and so are all in a search of one seed.
func (s *subject[M]) checkWithinBudget(p *Plan, options checkOptions) *outcome {
	options.isPatient = options.isPatient || s.first == nil || s.config.Seeds == 1
	options.skipsKnown = true
	options.skims = s.skims()
	o := s.check(p, options)
	s.first = cmp.Or(s.first, o)
	s.budget.allowed += workPerRun
	s.budget.ordinary += o.ordinaryLength
	return o
}

// skims reports whether the next run of the search is skimmed.
func (s *subject[M]) skims() bool {
	return s.config.Seeds > 1 && s.first != nil && (s.isFailing || s.work > headStart+s.budget.allowed)
}

// mayLetFaultsLast reports whether the outcome has a Stable check, and the test does not limit its faults.
func (s *subject[M]) mayLetFaultsLast(o *outcome) bool {
	return s.stated.Span == 0 && s.stated.Longest == 0 && slices.ContainsFunc(o.series, series.isStable)
}

// generateLong returns a plan of the seed for a patient run, or nil if the budget does not allow one. Consecutive seeds
// take turns: each link lags for ever, each host is restarted once the loop has booted, and each stays down.
func (s *subject[M]) generateLong(first *Plan, o *outcome, ops []op, seedsRun uint64) *Plan {
	slow := *o
	slow.usage = cmp.Or(s.first.usageWithWait, o.usage) // A slow loop uses its links only in a long run.
	p := s.generateLag(first, &slow, ops)
	mayCrash := slices.Contains(s.config.Faults, "crash")
	links := filter(slow.usage.pairs("cut"), func(harness.Pair) bool { return p != nil })
	hosts := filter(o.usage.hosts, func(host string) bool { return mayCrash && !slices.Contains(s.config.Immune, host) })
	n, allowed := uint64(len(links)+2*len(hosts)), s.budget.ordinary*longShare/100
	if seedsRun <= n {
		allowed += 2 * headStart
	}
	if n == 0 || !s.mayLetFaultsLast(o) || s.budget.long > allowed {
		return nil
	}
	turn, round := int(uint64(first.Seed-1)%n), uint64(first.Seed-1)/n
	if i := turn - len(links); i >= 0 {
		crash := directive{At: sim.Time(s.config.Span / 2), Verb: "crash", Nodes: []string{hosts[i%len(hosts)]}}
		if i < len(hosts) {
			crash.At, crash.For = sim.Time(s.affordable(o, patience/2)/sim.Second*sim.Second), sim.Second
		}
		p = first.clone()
		p.Steps, p.neverHeals = []directive{crash}, crash.For == 0
		return p
	}
	d := &p.Steps[slices.IndexFunc(p.Steps, isLag)]
	if round%4 == 0 && slices.Contains(s.config.Faults, "cut") { // A loop may have work only at its start.
		d.At, d.Verb, d.Span = 0, "cut", 0
	}
	d.Pairs, d.For, p.neverHeals = []harness.Pair{links[turn]}, 0, true
	p.sort()
	return p
}

// lastingFrom returns a copy of p that ends at the given time, and in which the faults of that time never heal.
func (p *Plan) lastingFrom(at sim.Time) *Plan {
	lasting := p.clone()
	lasting.neverHeals = true
	lasting.Steps = filter(lasting.Steps, func(d directive) bool { return d.At <= at })
	for i := range lasting.Steps {
		if d := &lasting.Steps[i]; d.At.Add(d.For) >= at && !isLoss(d) && !isCrashPoint(d) {
			d.For = 0
		}
	}
	return lasting
}

// hasLastingFault reports whether a fault of p never heals.
func (p *Plan) hasLastingFault() bool {
	return p.neverHeals && slices.ContainsFunc(p.Steps, func(d directive) bool {
		_, isFault := classOf(&d)
		return isFault && d.For == 0
	})
}

// trialOfLong returns the patient run of a plan, which has a budget of its own.
func (s *subject[M]) trialOfLong(p *Plan, report *Report) trial {
	return func() (*Plan, *outcome) {
		o := s.checkWithinBudget(p, checkOptions{isPatient: true})
		s.budget.long += o.length()
		s.budget.ordinary -= o.ordinaryLength
		o.violations = filter(o.violations, func(v *violation) bool { return !v.is(Limit) || p.neverHeals })
		report.long++
		report.checks.hasLastingFaults = report.checks.hasLastingFaults || p.neverHeals
		s.count(report, p.Seed, p.Steps, o)
		return p, o
	}
}

// A knownUnrest is a failure that the search has found. A run that would only wait for it again does not wait.
type knownUnrest struct {
	check int
	err   error
	cause finding.Cause
}

func (s *subject[M]) noteKnown(v *violation, cause finding.Cause) {
	if v.unrest != nil {
		s.known = append(s.known, knownUnrest{v.check, v.unrest.err, cause})
	}
}

// knownIn returns runOptions.isKnown for a run of p.
func (s *subject[M]) knownIn(p *Plan) func(check int, err error) bool {
	classes := p.faultClasses()
	lacks := func(need string) bool { return !slices.Contains(classes, faultClass(need)) }
	return func(check int, err error) bool {
		return slices.ContainsFunc(s.known, func(k knownUnrest) bool {
			return k.check == check && errors.Is(err, k.err) && (k.cause.Class == relapse || p.neverHeals) &&
				!slices.ContainsFunc(k.cause.Needs, lacks)
		})
	}
}
