package explain

import "slices"

// How much a step matters when there is no room for all.
const (
	background = iota // a request or a log line on the way to the failure
	milestone         // a fault, or the violation
	deciding
	numbered // The sentences refer to it, so it is never left out.
)

func (s *Step) weight() int {
	switch {
	case s.Number != 0:
		return numbered
	case s.Decides:
		return deciding
	case s.Kind == Fault || s.Kind == Violation:
		return milestone
	}
	return background
}

// passingSteps returns the steps of the passing run that text shows.
func (e *Explanation) passingSteps() []Step {
	if e.Passing == nil || !slices.ContainsFunc(e.Passing.Steps, func(s Step) bool { return s.Number == 0 }) {
		return nil
	}
	return e.Passing.Steps
}

func (e *Explanation) countSteps() int { return len(e.Steps) + len(e.passingSteps()) }

// clone returns a copy that abridge may change.
func (e *Explanation) clone() *Explanation {
	c := *e
	c.Steps = slices.Clone(e.Steps)
	if e.Passing != nil {
		p := *e.Passing
		p.Steps = slices.Clone(p.Steps)
		c.Passing = &p
	}
	return &c
}

// abridge removes the least important step or frame, and reports whether there was one.
func (e *Explanation) abridge() bool {
	const usualDepth = 4 // The line that matters is seldom further from the operation than this.
	return e.dropFrame(usualDepth) || e.dropStep(background) || e.dropFrame(2) || e.dropStep(milestone) ||
		e.dropFrame(1) || e.dropStep(deciding)
}

// dropFrame removes the outermost frame of the deepest stack that is shown, if that has more than depth frames.
func (e *Explanation) dropFrame(depth int) bool {
	var deepest *Step
	for _, steps := range [][]Step{e.Steps, e.passingSteps()} {
		for i := range steps {
			if s := &steps[i]; showsFrames(s) && len(s.Stack) > depth {
				deepest, depth = s, len(s.Stack)
			}
		}
	}
	if deepest != nil {
		deepest.Stack = deepest.Stack[:depth-1]
	}
	return deepest != nil
}

// dropStep removes a step of the given weight: the last one of the passing run, which matters for where it first
// differs, or else the first one of the failing run, which matters for how it ends.
func (e *Explanation) dropStep(weight int) bool {
	for i, s := range slices.Backward(e.passingSteps()) {
		// The first step stays while the failing run has any to spare, so that there is something to compare.
		if s.weight() == weight && (i > 0 || weight > background) {
			e.Passing.Steps = slices.Delete(e.Passing.Steps, i, i+1)
			return true
		}
	}
	i := slices.IndexFunc(e.Steps, func(s Step) bool { return s.weight() == weight })
	if i < 0 {
		return false
	}
	e.Steps = slices.Delete(e.Steps, i, i+1)
	e.Omitted++
	return true
}
