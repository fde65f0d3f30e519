package investigate

import (
	"slices"

	"gyre/internal/gosim/gotest/why"
)

// If the window of one bug begins where that of another ends, reruns find a single window for both. This file tells
// such a hang from the known one.

// locateAdjacent returns where the shrunk failure f is decided, if that is not in a bug of the filter although it seems
// to share its window. Each of these also occurs in runs of one bug, so all must hold: f has no known trigger, it lacks
// a goroutine that each example leaves blocked, and other operations decide it.
func (x *Filter) locateAdjacent(s shrinker, f *Failure) (_ Locus, ok bool) {
	if len(x.examples) == 0 || len(f.Switches) > FewSwitches || x.MayFilterOut(f) {
		return Locus{}, false
	}
	blocked := f.blockedLines(s.w)
	for _, example := range x.examples {
		isMissing := func(line string) bool { return !slices.Contains(blocked, line) }
		if len(blocked) == 0 || !slices.ContainsFunc(example.blockedLines(s.w), isMissing) {
			return Locus{}, false
		}
	}
	explained := s.withOrder(f)
	deciding := explained.decidingLines()
	for _, example := range x.examples {
		// The example may have no order any more, since reversing that leads into the other bug.
		if len(deciding) == 0 || Overlap(deciding, s.withOrder(example).decidingLines()) {
			return Locus{}, false
		}
	}
	l := explained.Locus()
	return l, len(l.Functions) > 0 && !Overlap(x.Functions, l.Functions)
}

// withOrder returns a copy of f that has its explanation, and no windows.
func (s shrinker) withOrder(f *Failure) *Failure {
	f = new(*f)
	f.windows = nil
	if f.Explanation == nil {
		f.Explanation, f.Evidence = why.Explain(s.w, f.Test, f.Schedule, f.Symptom, s.outOfTime)
	}
	return f
}

// decidingLines returns the innermost position in the module of each step of the explanation.
func (f *Failure) decidingLines() (lines []string) {
	if f.Explanation == nil {
		return nil
	}
	for _, step := range f.Explanation.Steps {
		if len(step.Stack) > 0 {
			lines = append(lines, step.Stack[0].Position())
		}
	}
	return lines
}
