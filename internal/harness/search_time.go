package harness

import "gyre/sim"

// Spans returns round spans, shortest first.
func Spans() []sim.Duration {
	return []sim.Duration{
		0, sim.Second, 5 * sim.Second, 10 * sim.Second, 30 * sim.Second, sim.Minute, 2 * sim.Minute, 5 * sim.Minute,
		10 * sim.Minute, 15 * sim.Minute, 20 * sim.Minute, 25 * sim.Minute, 30 * sim.Minute, 40 * sim.Minute, sim.Hour,
	}
}

// Times is the pass of a shrinker that shortens the timeline of a failing scenario, keeping each change with which it
// still fails. It first caps all gaps between directives at once, then shortens and rounds each gap, and finally ends
// repeating directives sooner. Whenever directives move earlier it calls moved, which may be nil, so that the caller
// can shift whatever follows the last one.
func (s *Search[P]) Times(moved func(p P, by sim.Duration)) {
	// shiftEarlier moves directive i and all later ones.
	shiftEarlier := func(p P, i int, by sim.Duration) {
		steps := *s.Steps(p)
		for k := i; k < len(steps); k++ {
			d := &steps[k]
			d.At = d.At.Add(-by)
			if d.Until > 0 {
				d.Until = d.Until.Add(-by)
			}
		}
		if moved != nil {
			moved(p, by)
		}
	}

	s.capAllGaps(shiftEarlier)
	for i := range *s.Steps(s.Best) {
		s.shrinkGap(i, shiftEarlier)
	}
	for i := range *s.Steps(s.Best) {
		if repeats := (*s.Steps(s.Best))[i].Until > 0; repeats {
			s.shrinkRepetitions(i)
		}
	}
}

// capAllGaps limits all pauses between directives to the shortest round duration with which the scenario still fails.
// The callback shiftEarlier moves directive i and all later ones earlier.
func (s *Search[P]) capAllGaps(shiftEarlier func(p P, i int, by sim.Duration)) {
	for _, maxGap := range Spans() {
		capGaps := func(p P) {
			for i := range *s.Steps(p) {
				if gap := gapBefore(*s.Steps(p), i); gap > maxGap {
					shiftEarlier(p, i, gap-maxGap)
				}
			}
		}
		if stillFails := s.Try(capGaps); stillFails {
			return
		}
	}
}

// gapBefore is the time between a directive and the one before it.
func gapBefore(steps []Directive, i int) sim.Duration {
	if i == 0 {
		return steps[0].At.Sub(0)
	}
	return steps[i].At.Sub(steps[i-1].At)
}

// shrinkGap shortens the pause before directive i to a round value with which the scenario still fails. The callback
// shiftEarlier moves directive i and all later ones earlier. If no shorter pause keeps the failure, shrinkGap tries
// rounding up to a whole millisecond.
func (s *Search[P]) shrinkGap(i int, shiftEarlier func(p P, i int, by sim.Duration)) {
	gap := gapBefore(*s.Steps(s.Best), i)
	for _, d := range Spans() {
		if d >= gap {
			break
		}
		if s.Try(func(p P) { shiftEarlier(p, i, gap-d) }) {
			return
		}
	}
	for _, d := range Roundings(gap) {
		if s.Try(func(p P) { shiftEarlier(p, i, gap-d) }) {
			return
		}
	}
	if roundedUp := (gap + sim.Millisecond - 1) / sim.Millisecond * sim.Millisecond; roundedUp > gap {
		s.Try(func(p P) { shiftEarlier(p, i, gap-roundedUp) })
	}
}

// shrinkRepetitions moves the end time (Until) of the repeating directive i earlier, provided that the scenario still
// fails. It tries fewer repetitions first, and otherwise ends the directive exactly on its last repetition.
func (s *Search[P]) shrinkRepetitions(i int) {
	d := (*s.Steps(s.Best))[i]
	period := d.Span
	repetitions := int(d.Until.Sub(d.At) / max(1, period))
	until := func(n int) func(p P) {
		return func(p P) { (*s.Steps(p))[i].Until = d.At.Add(sim.Duration(n) * period) }
	}
	// Below lists some smaller counts, smallest first.
	for _, n := range Below(repetitions) {
		if s.Try(until(n)) {
			return
		}
	}
	s.Try(until(repetitions))
}
