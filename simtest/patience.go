package simtest

import (
	"cmp"
	"errors"
	"slices"

	"gyre/internal/finding"
	"gyre/internal/harness"
	"gyre/sim"
)

// A slow loop may do nothing in the few minutes of a run, and only then begin to spin. This file chooses the runs that
// wait although nothing changes, and adds those in which a fault never heals. Both cost as much as dozens of other
// runs, so each kind has a share of the work of the search.

const (
	// usualPatience shows a loop that acts once an hour.
	usualPatience = 70 * sim.Minute
	// fullPatience is that of the first run of a search, of replays, and of a search of one seed.
	fullPatience = 130 * sim.Minute
	// cheapEvents is the number of events for which such a run waits anyway, up to the horizon.
	cheapEvents = 4000
	// Within lagEvents, a patient run also waits for so many times its longest timer.
	usualFirings, fullFirings = 2, 80
	// timerPatienceEvery is the interval of the seeds whose runs wait at least for their slowest timer.
	timerPatienceEvery = 8
)

// The shares, in percent of the work of the ordinary runs.
const (
	patientShare   = 8
	lastingShare   = 25
	suspectedShare = 5
)

// A waitBudget counts the work of a search, in the unit of outcome.cost.
type waitBudget struct {
	ordinary, patient, lasting, suspected uint64
}

// cost returns the work of a run, in about the time that an event takes.
func (o *outcome) cost() uint64 {
	const valuesPerEvent, eventsPerRun = 16, 100
	return eventsPerRun + o.events + o.waitedEvents + o.valuesRead/valuesPerEvent
}

// checkWithinBudget checks a plan of the search, with as much patience as the budget allows.
func (s *subject[M]) checkWithinBudget(p *Plan, options checkOptions) *outcome {
	b := &s.budget
	switch {
	case b.ordinary == 0 || s.config.Seeds == 1:
		options.patience = fullPatience
	case b.patient < b.ordinary*patientShare/100:
		options.patience = usualPatience
	case p.Seed%timerPatienceEvery == 1:
		options.patience = s.config.Settle / 2
	}
	options.skipsKnown = true
	o := s.check(p, options)
	b.ordinary += o.ordinaryCost
	if options.patience >= usualPatience {
		b.patient += o.cost() - o.ordinaryCost
	}
	return o
}

// mayLetFaultsLast reports whether the outcome has a Stable check, and the test does not limit its faults.
func (s *subject[M]) mayLetFaultsLast(o *outcome) bool {
	return s.stated.Span == 0 && s.stated.Longest == 0 && slices.ContainsFunc(o.series, series.isStable)
}

// generateLasting is like generateLag, but its link never heals. Consecutive seeds take the links in turn. It returns
// nil if the budget does not allow the plan. The first round may use the work that the remaining seeds will earn.
func (s *subject[M]) generateLasting(first *Plan, o *outcome, ops []op, seedsRun int) *Plan {
	s.slowUsage = cmp.Or(s.slowUsage, o.usageWithWait, o.usage) // A slow loop uses its links only in a long run.
	if !s.mayLetFaultsLast(o) {
		return nil
	}
	slow := *o
	slow.usage = s.slowUsage
	p := s.generateLag(first, &slow, ops)
	if p == nil {
		return nil
	}
	links, earned := slow.usage.pairs("cut"), s.budget.ordinary
	if seedsRun <= len(links) {
		const plansPerSeed = 4 // Each earlier seed has had two of them, and this one its first.
		earned *= uint64(plansPerSeed * max(min(s.config.Seeds, seedsPerBatch), seedsRun) / (2*seedsRun - 1))
	}
	if s.budget.lasting > earned*lastingShare/100 {
		return nil
	}
	turn, n := uint64(p.Seed-1), uint64(len(links))
	d := &p.Steps[slices.IndexFunc(p.Steps, isLag)]
	if turn/n%4 == 0 { // A loop that has work only at its start is the most easily missed.
		d.At = 0
		if slices.Contains(s.config.Faults, "cut") {
			d.Verb, d.Span = "cut", 0
		}
	}
	d.Pairs, d.For, p.neverHeals = []harness.Pair{links[turn%n]}, 0, true
	p.sort()
	return p
}

// suspectedLasting returns a form of p that never heals, if its outcome o has a Stable value that was still changing
// late in a lag, or has grown often during another fault, and the budget allows it. Otherwise it returns nil.
func (s *subject[M]) suspectedLasting(p *Plan, o *outcome) *Plan {
	isOverBudget := s.budget.suspected > s.budget.ordinary*suspectedShare/100 && s.config.Seeds > 1
	if !s.mayLetFaultsLast(o) || isOverBudget || o.stopped || slices.ContainsFunc(o.violations, isSpin) {
		return nil
	}
	for _, all := range filter(o.series, series.isStable) {
		if n := len(all.growthInFaults); n > toleratedChanges {
			return p.lastingFrom(all.growthInFaults[n-1])
		}
		for _, d := range p.Steps {
			isLate := func(c keyChange) bool {
				return !c.isExplained && c.at > d.At.Add(d.For*2/3) && c.at < d.At.Add(d.For)
			}
			if isLag(d) && d.For > s.config.Longest && len(all.busiestKey(isLate)) > 0 {
				return p.lastingFrom(d.At.Add(d.For))
			}
		}
	}
	return nil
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

// withoutFaults returns a copy of p that has only its operations.
func (p *Plan) withoutFaults() *Plan {
	calm := p.clone()
	calm.neverHeals = false
	calm.Steps = filter(calm.Steps, func(d directive) bool { _, isFault := classOf(&d); return !isFault })
	return calm
}

// trialOfLasting returns the run of a plan that never heals, which adds its work to spent. If the plan also fails
// without its faults, the trial returns that form.
func (s *subject[M]) trialOfLasting(p *Plan, patience sim.Duration, spent *uint64, report *Report) trial {
	return func() (*Plan, *outcome) {
		options := checkOptions{patience: patience, skipsKnown: true}
		o := s.check(p, options)
		*spent += o.cost()
		report.lasting++
		s.count(report, p.Seed, p.Steps, o)
		if !slices.ContainsFunc(o.violations, isSpin) {
			return p, o
		}
		calm := p.withoutFaults()
		if control := s.check(calm, options); slices.ContainsFunc(control.violations, isSpin) {
			return calm, control
		}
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
	applying := filter(s.known, func(k knownUnrest) bool {
		return (k.cause.Class == relapse || p.neverHeals) && !slices.ContainsFunc(k.cause.Needs, lacks)
	})
	return func(check int, err error) bool {
		return slices.ContainsFunc(applying, func(k knownUnrest) bool { return k.check == check && errors.Is(err, k.err) })
	}
}
