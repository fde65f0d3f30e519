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
// wait although nothing changes, and adds those whose faults come late or never heal. Both cost as much as dozens of other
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
	longShare      = 35
	suspectedShare = 5
)

// A search whose runs have cost more than workPerRun each, after a head start, skims them until they have not.
const workPerRun, headStart = 12_000, 3_000_000

// A waitBudget counts the work of a search, in the unit of outcome.cost.
type waitBudget struct {
	allowed, ordinary, patient, long, suspected uint64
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
	b.allowed += workPerRun
	options.skipsKnown, options.skims = true, s.isOverBudget()
	o := s.check(p, options)
	s.first = cmp.Or(s.first, o)
	b.ordinary += o.ordinaryCost
	if options.patience >= usualPatience {
		b.patient += o.cost() - o.ordinaryCost
	}
	return o
}

func (s *subject[M]) isOverBudget() bool {
	return s.first != nil && s.config.Seeds > 1 && s.work > headStart+s.budget.allowed
}

// firstChanges returns when the Stable values have changed in the first run of the search, after its last edit.
func (s *subject[M]) firstChanges() (times []sim.Time) {
	for _, all := range filter(s.first.series, series.isStable) {
		times = slices.Concat(times, all.changing.times, all.growing.times)
	}
	return times
}

// mayLetFaultsLast reports whether the outcome has a Stable check, and the test does not limit its faults.
func (s *subject[M]) mayLetFaultsLast(o *outcome) bool {
	return s.stated.Span == 0 && s.stated.Longest == 0 && slices.ContainsFunc(o.series, series.isStable)
}

// generateLong returns a plan of the seed with a long wait, or nil if the budget does not allow one. Consecutive seeds
// take turns: each link lags for ever, and then each host is restarted after the loop has had time to boot. The first
// round may use the work that the remaining seeds will earn.
func (s *subject[M]) generateLong(first *Plan, o *outcome, ops []op, seedsRun int) *Plan {
	slow := *o
	slow.usage = cmp.Or(s.first.usageWithWait, o.usage) // A slow loop uses its links only in a long run.
	var links []harness.Pair
	var hosts []string
	p := s.generateLag(first, &slow, ops)
	if p != nil {
		links = slow.usage.pairs("cut")
	}
	if slices.Contains(s.config.Faults, "crash") {
		hosts = except(o.usage.hosts, s.config.Immune)
	}
	n, earned := len(links)+len(hosts), s.budget.ordinary
	if seedsRun <= n {
		const plansPerSeed = 4 // Each earlier seed has had two of them, and this one its first.
		earned *= uint64(plansPerSeed * max(min(s.config.Seeds, seedsPerBatch), seedsRun) / (2*seedsRun - 1))
	}
	if n == 0 || !s.mayLetFaultsLast(o) || s.budget.long > earned*longShare/100 {
		return nil
	}
	turn, isPlain := int(uint64(first.Seed-1)%uint64(n)), uint64(first.Seed-1)/uint64(n)%4 == 0
	if turn >= len(links) {
		return s.lateRestart(first, o, hosts[turn-len(links)], isPlain)
	}
	d := &p.Steps[slices.IndexFunc(p.Steps, isLag)]
	if isPlain { // A loop that has work only at its start is the most easily missed.
		d.At = 0
		if slices.Contains(s.config.Faults, "cut") {
			d.Verb, d.Span = "cut", 0
		}
	}
	d.Pairs, d.For, p.neverHeals = []harness.Pair{links[turn]}, 0, true
	p.sort()
	return p
}

// lateRestart returns a plan that restarts a host as late as a run that is as busy as o can afford. Unless it is plain,
// it has the faults of first too, and begins earlier: soon after a change of the first run, if that has any.
func (s *subject[M]) lateRestart(first *Plan, o *outcome, host string, isPlain bool) *Plan {
	p, rng := first.clone(), first.Seed.Stream("plan/late")
	start := sim.Time(s.affordable(o, usualPatience))
	times := filter(s.firstChanges(), func(at sim.Time) bool { return at < start })
	switch {
	case isPlain:
		p.Steps = nil
	case len(times) > 0 && rng.Chance(1, 2):
		start = pick(&rng, times)
	default:
		start >>= rng.Below(6)
	}
	p.Steps = slices.Insert(p.Steps, 0, directive{Verb: "crash", Nodes: []string{host}, For: sim.Second})
	for i := range p.Steps {
		p.Steps[i].At += start - start%sim.Time(sim.Second) + sim.Time(sim.Second)
	}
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

// trialOfLong returns the run of a plan with a long wait, which adds its work to spent. If the plan also fails without
// its faults, the trial returns that form.
func (s *subject[M]) trialOfLong(p *Plan, patience sim.Duration, spent *uint64, report *Report) trial {
	return func() (*Plan, *outcome) {
		options := checkOptions{patience: patience, skipsKnown: true, skims: s.isOverBudget()}
		o := s.check(p, options)
		*spent += o.cost()
		if p.neverHeals {
			report.lasting++
		} else {
			report.late++
			o.violations = filter(o.violations, func(v *violation) bool { return !v.is(Limit) }) // It is for shorter runs.
		}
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
