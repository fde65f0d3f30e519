package investigate

import (
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/explain"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/why"
)

// A Locus says in which functions a failure is decided. It has no line numbers, so it can be compared across edits. It
// is zero if nothing is known.
type Locus struct {
	Functions []string // those that have the race, sorted
	Stacks    []string // Functions with their callers and the helpers that they call
	Involved  []string // all that take part in the explanation or are interrupted by the schedule
}

// Locate shrinks and explains a failed run to find its Locus. It spares the explanation if the shrunk schedule only
// preempts goroutines inside the known functions.
func Locate(w *runner.Worker, t runner.Test, r *runner.FailedRun, known []string, outOfTime func() bool) Locus {
	t.Focus = r.Outcome.Symptom
	f := Shrink(w, t, r, outOfTime)
	l := f.Locus()
	isKnown := slices.ContainsFunc(l.Stacks, func(name string) bool { return slices.Contains(known, name) })
	if isKnown && isSimple(f.Switches) || !f.Reproducible {
		return l
	}
	f.Explanation, f.Evidence = why.Explain(w, f.Test, f.Schedule, f.Symptom, outOfTime)
	return f.Locus()
}

// Locus returns where f is decided according to its explanation, or else where its short schedule interrupts the code.
func (f *Failure) Locus() (l Locus) {
	if len(f.Switches) <= FewSwitches {
		for _, stop := range f.Stops {
			var stack []string
			for _, frame := range stop.Stopped.Frames {
				name := f.functionAt(frame.At)
				l.Involved = append(l.Involved, name)
				if name != "" && !strings.Contains(frame.At, "_test.go:") {
					stack = append(stack, name)
				}
			}
			if f.Explanation == nil { // Any of the frames may have the race.
				l.Functions, l.Stacks = append(l.Functions, stack...), append(l.Stacks, stack...)
			}
		}
	}
	if f.Explanation != nil {
		for _, step := range f.Explanation.Steps {
			l.Involved = append(l.Involved, f.functionsOf(step.Stack)...)
		}
		for _, step := range racingSteps(f.Explanation.Steps) {
			stack := f.functionsOf(withoutTests(step.Stack))
			l.Functions, l.Stacks = append(l.Functions, stack[f.depthOfRace(step)-1]), append(l.Stacks, stack...)
		}
	}
	slices.Sort(l.Functions)
	l.Functions = slices.DeleteFunc(slices.Compact(l.Functions), func(name string) bool { return name == "" })
	return l
}

// racingSteps returns the steps of an explanation that say where the bug is. It prefers the code under test to the
// test, and a goroutine that is interrupted between two steps to the one that comes between them.
func racingSteps(steps []explain.Step) []explain.Step {
	steps = slices.DeleteFunc(slices.Clone(steps), func(s explain.Step) bool { return len(s.Stack) == 0 })
	isInTest := func(s explain.Step) bool { return strings.HasSuffix(s.Stack[0].File, "_test.go") }
	isSingle := func(s explain.Step) bool {
		return !slices.ContainsFunc(steps, func(o explain.Step) bool { return o.Actor == s.Actor && o.Number != s.Number })
	}
	for _, saysLess := range []func(explain.Step) bool{isInTest, isSingle} {
		if rest := slices.DeleteFunc(slices.Clone(steps), saysLess); len(rest) > 0 {
			steps = rest
		}
	}
	return steps
}

func (f *Failure) functionsOf(stack []explain.Frame) (names []string) {
	for _, frame := range stack {
		if !filepath.IsAbs(frame.File) {
			frame.File = filepath.Join(f.Package.WorkDir, frame.File)
		}
		names = append(names, f.functionAt(frame.Position()))
	}
	return names
}

// functionAt returns the function of the module under test that contains a position, or "".
func (f *Failure) functionAt(at string) string {
	if !f.Package.InModule(at) {
		return ""
	}
	place, _ := f.Package.PlaceOfLine(at)
	if strings.Contains(place.Function, "/") { // It names a file.
		return ""
	}
	return place.Function
}
