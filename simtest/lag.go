package simtest

import (
	"slices"

	"gyre/internal/harness"
	"gyre/internal/harness/evidence"
	"gyre/sim"
)

// A stale read needs a replica that falls behind and still serves, which an outage of a whole host does not bring
// about. So each seed also has a plan in which one link is slow or cut for a long time, while users go on working and
// hosts restart and forget what they have seen.

const (
	longestLag = 3 * sim.Minute // unless the test limits its faults
	lagEvents  = 100_000        // a busy world gets a shorter lag, with about so many events
)

// generateLag returns that plan of a seed, given its first plan and the outcome of that. It returns nil if the
// configuration allows no such fault.
func (s *subject[M]) generateLag(first *Plan, o *outcome, ops []op) *Plan {
	c, rng := s.config, first.Seed.Stream("plan/lag")
	verbs := filter([]string{"cut", "cut", "slow"}, func(verb string) bool { return slices.Contains(c.Faults, verb) })
	links := o.usage.pairs("cut")
	if len(verbs) == 0 || len(links) == 0 {
		return nil
	}
	between := func(from, to sim.Duration) sim.Duration {
		return max(harness.RoundDown(rng.Between(from, to)), sim.Millisecond)
	}
	start, longest := between(0, c.Span/2), s.longestLag(o)
	if rng.Chance(1, 4) { // Some loops have work only at their start.
		start = 0
	}
	lag := directive{At: sim.Time(start), Verb: pick(&rng, verbs), For: between(longest*2/3, longest)}
	lag.Pairs = []harness.Pair{pick(&rng, links)}
	lag.Pairs[0].Both = rng.Chance(1, 3)
	if lag.Verb == "slow" { // Its last messages must arrive well before the deadline.
		lag.Span = between(0, min(c.Longest, c.Settle)/2)
	}
	p := &Plan{Seed: first.Seed, Jitter: first.Jitter, Shuffle: first.Shuffle, Steps: []directive{lag}}
	end, victims := max(start, min(c.Span, start+lag.For)), except(o.usage.hosts, c.Immune)
	for range rng.Below(5) {
		// The ends of the link restart seldom, since a replica may lose its old state then.
		hosts := filter(victims, func(host string) bool {
			if host == lag.Pairs[0].From || host == lag.Pairs[0].To {
				return rng.Chance(1, 8)
			}
			return rng.Chance(3, 4)
		})
		if slices.Contains(c.Faults, "crash") && len(hosts) > 0 && len(p.Steps) < c.Directives {
			p.Steps = append(p.Steps, directive{
				At: sim.Time(between(start+(end-start)/3, end)), Verb: "crash", Nodes: hosts,
				For: between(0, min(sim.Second, c.Longest)),
			})
		}
	}
	// Every third operation comes before the lag, so that the replica has an old state to serve.
	for i := range 1 + rng.Below(uint64(c.Directives)) {
		if len(ops) == 0 || len(p.Steps) >= c.Directives {
			break
		}
		at, operation := between(start, end), pick(&rng, ops)
		if i%3 == 1 {
			at = between(0, start)
		}
		n := int(rng.Below(uint64(operation.below)))
		p.Steps = append(p.Steps, directive{At: sim.Time(at), Verb: operation.name, Count: n})
	}
	p.sort()
	return p
}

// longestLag returns how long a link may lag in a world that is as busy as in the outcome o. The additional time must
// not bring a run near the limit of events.
func (s *subject[M]) longestLag(o *outcome) sim.Duration {
	if s.stated.Span != 0 || s.stated.Longest != 0 {
		return s.config.Longest
	}
	return max(s.config.Longest, s.affordable(o, longestLag))
}

// affordable returns the time in which such a world has about lagEvents, or most if that is less.
func (s *subject[M]) affordable(o *outcome, most sim.Duration) sim.Duration {
	spare := min(lagEvents, (s.config.Events-o.events)/4)
	return min(most, min(o.at.Sub(0)/sim.Duration(o.events+1), most)*sim.Duration(spare))
}

// longLagEvery is the interval of the seeds whose lag is repeated for longer if a host has a slow timer.
const longLagEvery = 4

// lengthenLag returns a slower copy of the plan p of generateLag, if its outcome o suggests that p was too short to
// show an oscillation of an Eventually check. Otherwise it returns nil.
func (s *subject[M]) lengthenLag(p *Plan, o *outcome) *Plan {
	factor := min(slowdown(o.period), min(s.affordableLag(o), maxPeriod)/p.end().Sub(0)) // No plan can say more.
	hasEventually := len(o.series) > 0 && !o.series[0].isStable()
	if p.Seed%longLagEvery != 1 || factor < 2 || !hasEventually || o.stopped || slices.ContainsFunc(o.violations, isSpin) {
		return nil
	}
	long := p.clone()
	for i := range long.Steps {
		d := &long.Steps[i]
		d.At *= sim.Time(factor)
		if isLag(*d) {
			d.For *= factor
		}
	}
	return long
}

func isLag(d directive) bool { return d.Verb == "cut" || d.Verb == "slow" }

// affordableLag returns the time in which a world that is as busy as in the outcome o uses a quarter of its events. It
// returns 0 if the test limits its faults.
func (s *subject[M]) affordableLag(o *outcome) sim.Duration {
	if s.stated.Span != 0 || s.stated.Longest != 0 {
		return 0
	}
	perEvent := o.at.Sub(0) / sim.Duration(o.events+1)
	return min(perEvent, maxPeriod) * sim.Duration(min(s.config.Events/4, 10*lagEvents))
}

// lengthenFaults returns a copy of the saved plan p whose faults suit the timers of its outcome o, or nil if the test
// limits its faults. A shrunk plan is barely long enough for its oscillation, so it passes if the loop is only slower.
func (s *subject[M]) lengthenFaults(p *Plan, o *outcome) *Plan {
	length := min(longestLag*slowdown(o.period), s.affordableLag(o))
	if length == 0 {
		return nil
	}
	long := p.clone()
	for i := range long.Steps {
		d := &long.Steps[i]
		if d.For > 0 && !isLoss(d) && (isLag(*d) || !slices.ContainsFunc(p.Steps, isLag)) {
			d.For = max(d.For, length)
		}
		if d.Verb == "slow" {
			d.Span = max(d.Span, min(2*o.period, length/10))
		}
	}
	return long
}

// dropUnowed removes the violations that the length of a lengthened lag may explain. Config.Events and the deadline of
// Eventually are meant for the usual faults, which leave less to catch up on.
func (o *outcome) dropUnowed() {
	o.shortened = o.shortened || o.last().is(Limit)
	o.violations = slices.DeleteFunc(o.violations, func(v *violation) bool {
		missesDeadline := v.rung == evidence.Deadline.String() || v.rung == evidence.Closure.String() && v.oscillation == nil
		return v.is(Limit) || missesDeadline && !isOfStable(v.cause())
	})
}
