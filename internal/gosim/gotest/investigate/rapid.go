package investigate

import (
	"slices"
	"time"

	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
)

// ShrinkInput lets package rapid shrink the input of a property that fails without a switch, and gives f the messages
// of that run. It does not try otherwise, because rapid needs a property that fails each time with the same input.
func ShrinkInput(w *runner.Worker, f *Failure, end time.Time) {
	if !f.Described().IsOfRapid() || len(f.Outcome.Switches) > 0 || f.Input.Rapid != "" {
		return
	}
	defer func(previous time.Time) { w.Deadline = previous }(w.Deadline)
	w.Deadline = end // The limit of rapid is in virtual time, in which computing takes none.
	t := f.Test
	t.RapidShrinks = true
	o := w.Run(t, f.RunConfig())
	// A smaller input can change the words of the message, and with them the cause.
	isAlike := func(s diagnose.Symptom) bool { return s.IsOfRapid() && s.Test == f.Described().Test }
	if o.Symptom == f.Symptom {
		f.Symptoms = o.Symptoms
	}
	if o.FocusOn(isAlike) {
		f.Output, f.Reports = o.Output, o.Reports
	}
}

// shrinkRapid shrinks the input of a property that fails only under some schedules. rapid makes its values from a list
// of random numbers, such that fewer and smaller numbers give simpler values. So this needs to know no generator.
func (s *inputSearch) shrinkRapid() {
	version, numbers := s.w.RapidNumbers(s.test, s.run.Schedule, s.run.Outcome.Symptom)
	try := func(candidate []uint64) bool {
		ok := s.try(runner.Input{Rapid: runner.RapidInput(version, candidate)})
		if ok {
			numbers = candidate
		}
		return ok
	}
	s.seeds = mostInputSeeds
	if version == "" || !try(numbers) {
		return
	}
	for before := []uint64(nil); !slices.Equal(before, numbers) && !s.outOfTime(); {
		before = numbers
		// An element of a collection takes a few numbers, so those are the likely lengths of what can go.
		for _, length := range []int{48, 24, 12, 6, 4, 3, 2, 1} {
			for at := 0; at+length <= len(numbers); {
				if !try(slices.Concat(numbers[:at], numbers[at+length:])) {
					at += max(1, length/6)
				}
			}
		}
		for i := range numbers {
			lower := func(n uint64) bool {
				candidate := slices.Clone(numbers)
				candidate[i] = n
				return try(candidate)
			}
			// Large numbers are the coins that decide whether a collection goes on, and their exact value is of no use.
			const largestValue = 1 << 32
			if numbers[i] == 0 || lower(0) || numbers[i] > largestValue && !lower(largestValue) {
				continue
			}
			for low := uint64(0); low+1 < numbers[i] && !s.outOfTime(); {
				if middle := low + (numbers[i]-low)/2; !lower(middle) {
					low = middle
				}
			}
		}
	}
}
