package harness

import "gyre/sim"

// DrawFault draws the target of a fault, its parameters and how long it lasts. hosts are all hosts; victims are those
// that may have the fault themselves.
func DrawFault(s *sim.Stream, d *Directive, u Usage, hosts, victims []string, longest sim.Duration) {
	d.Verb = u.Verb()
	lasts := u.Has("for=")
	if u.Links() {
		near := s.Below(uint64(len(hosts)))
		far := (near + 1 + s.Below(uint64(len(hosts)-1))) % uint64(len(hosts))
		both := u.Has("A<->B") || lasts && s.Chance(1, 2)
		d.Pairs = []Pair{{From: hosts[near], To: hosts[far], Both: both}}
	} else {
		d.Nodes = []string{victims[s.Below(uint64(len(victims)))]}
	}
	if lasts {
		d.For = drawSpan(s, longest)
	}
	switch {
	case u.Has("after="):
		if s.Chance(1, 2) {
			d.Count = 1 + int(s.Below(4))
		}
	case u.Has("x="):
		d.Count = 2 << s.Below(8)
	case u.Has("by=SPAN"):
		d.Span = drawSpan(s, longest/2)
	case u.Has("by="): // or back
		d.Span = drawSpan(s, longest)
		if s.Chance(1, 2) {
			d.Span = -d.Span
		}
	}
}

// drawSpan draws a duration from 10 ms to longest. All orders of magnitude are equally likely.
func drawSpan(s *sim.Stream, longest sim.Duration) sim.Duration {
	shortest := min(10*sim.Millisecond, longest)
	magnitudes := uint64(1)
	for d := shortest; d < longest; d *= 2 {
		magnitudes++
	}
	top := min(shortest<<s.Below(magnitudes), longest)
	return max(RoundDown(s.Between(top/2, top)), sim.Millisecond)
}

// RoundDown rounds a duration to a value that people would write.
func RoundDown(d sim.Duration) sim.Duration {
	unit := sim.Millisecond
	for d >= 100*unit {
		unit *= 10
	}
	return d / unit * unit
}
