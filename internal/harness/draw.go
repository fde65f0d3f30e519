package harness

import "gyre/sim"

// DrawFault fills in d with a random fault: its target, parameters and duration. usage, the syntax line of a directive
// such as "TIME pause NODES [for=SPAN]", says which kind of fault it is and which options it takes. A link fault may
// join any two of hosts; a host fault hits one of victims. No duration exceeds longest.
func DrawFault(rng *sim.Stream, d *Directive, usage Usage, hosts, victims []string, longest sim.Duration) {
	d.Verb = usage.Verb()
	hasDuration := usage.Has("for=")
	if usage.Links() {
		from := rng.Below(uint64(len(hosts)))
		// Choose among the other hosts, so that the link does not join a host to itself.
		to := (from + 1 + rng.Below(uint64(len(hosts)-1))) % uint64(len(hosts))
		// Some faults always affect both directions. One that has a duration does so half of the time.
		both := usage.Has("A<->B") || hasDuration && rng.Chance(1, 2)
		d.Pairs = []Pair{{From: hosts[from], To: hosts[to], Both: both}}
	} else {
		d.Nodes = []string{victims[rng.Below(uint64(len(victims)))]}
	}
	if hasDuration {
		d.For = randomSpan(rng, longest)
	}
	switch {
	// Sometimes crash in the middle of a step, after one to four of its effects.
	case usage.Has("after="):
		if rng.Chance(1, 2) {
			d.Count = 1 + int(rng.Below(4))
		}
	// The slowdown factor is a power of two from 2 to 256.
	case usage.Has("x="):
		d.Count = 2 << rng.Below(8)
	case usage.Has("by=SPAN"):
		d.Span = randomSpan(rng, longest/2)
	// The duration is signed, as that of a clock skew is.
	case usage.Has("by="):
		d.Span = randomSpan(rng, longest)
		if rng.Chance(1, 2) {
			d.Span = -d.Span
		}
	}
}

// randomSpan returns a round duration between about 10 ms and longest. All orders of magnitude are equally likely.
func randomSpan(s *sim.Stream, longest sim.Duration) sim.Duration {
	shortest := min(10*sim.Millisecond, longest)
	magnitudes := uint64(1)
	for d := shortest; d < longest; d *= 2 {
		magnitudes++
	}
	top := min(shortest<<s.Below(magnitudes), longest)
	return max(RoundDown(s.Between(top/2, top)), sim.Millisecond)
}

// RoundDown rounds a duration down to whole milliseconds and two significant digits.
func RoundDown(d sim.Duration) sim.Duration {
	unit := sim.Millisecond
	for d >= 100*unit {
		unit *= 10
	}
	return d / unit * unit
}
