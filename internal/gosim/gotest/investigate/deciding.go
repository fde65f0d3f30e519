package investigate

import (
	"slices"
	"strings"

	"gyre/internal/explain"
	"gyre/internal/finding"
)

// DecidingOperations returns the operations whose order decides the failure, or nil if they are not known. The stack of
// one in the code under test lacks the lines of the tests.
func (f *Failure) DecidingOperations() (operations []finding.Operation) {
	if known := f.Described().Deciding; known != nil {
		for _, name := range known {
			operations = append(operations, finding.Operation{Stack: []string{name}})
		}
		return operations
	}
	if race, ok := f.RaceAt(f.Described()); ok {
		for _, stack := range race.Stacks() {
			at := f.Package.Locate(stack[0]).Position
			place, _ := f.Package.PlaceOfLine(stack[0])
			operations = append(operations, finding.Operation{Stack: []string{at}, RacesIn: place.Function})
		}
		return operations
	}
	if f.Explanation == nil {
		return nil
	}
	l := f.Locus()
	fixIn := f.functionsToFix(l)
	for _, step := range f.Explanation.Steps {
		if len(step.Stack) == 0 {
			return nil
		}
		o := finding.Operation{Depth: f.depthOfRace(step), FixIn: fixIn, Involved: l.Involved}
		for _, frame := range withoutTests(step.Stack) {
			o.Stack = append(o.Stack, frame.Position())
		}
		operations = append(operations, o)
	}
	return operations
}

// functionsToFix returns the functions of the windows of f, which is decided at l. A hang without a window needs a fix
// in the functions that go on from a deciding step to wait for ever. Otherwise it returns nil.
func (f *Failure) functionsToFix(l Locus) (functions []string) {
	if l.HasWindow() {
		return l.Functions
	}
	if !f.hasTracebacksOfHang() && !f.timedOut {
		return nil
	}
	var callers []string
	for _, step := range f.Explanation.Steps {
		if len(step.Stack) > 0 && isInProduct(step) {
			callers = append(callers, functionsOf(f.linesOfStep(withoutTests(step.Stack)))...)
		}
	}
	isCaller := func(at string) bool { return f.functionAt(at) != "" && slices.Contains(callers, f.functionAt(at)) }
	for _, w := range f.waits {
		if i := slices.IndexFunc(w.At, isCaller); i >= 0 && f.isWorthListing(w) {
			functions = append(functions, f.functionAt(w.At[i]))
		}
	}
	slices.Sort(functions)
	return slices.Compact(functions)
}

// depthOfRace returns the number of frames of a step up to the function that has the race.
//
// If a goroutine is interrupted between two steps, that is the function which takes both. So two functions that each
// call get and then set without a lock have a bug each, while all callers of one of them share its bug. Otherwise it is
// the first function that does more than to wrap the operation.
func (f *Failure) depthOfRace(step explain.Step) int {
	stack, depth := withoutTests(step.Stack), 1
	for depth < len(stack) && f.Package.OnlyWraps(stack[depth-1].Position()) {
		depth++
	}
	for _, other := range f.Explanation.Steps {
		if other.Actor != step.Actor || other.Number == step.Number {
			continue
		}
		// If the function that takes both steps is the test, they belong to separate calls.
		if own, _ := depthsOfFork(step.Stack, other.Stack); own <= len(stack) {
			depth = max(depth, own)
		}
	}
	return depth
}

// depthsOfFork returns the depths of the outermost frames in which two stacks of a goroutine differ. Those are two
// lines of the function that takes both steps.
func depthsOfFork(a, b []explain.Frame) (inA, inB int) {
	inA, inB = len(a), len(b)
	for inA > 1 && inB > 1 && a[inA-1] == b[inB-1] {
		inA, inB = inA-1, inB-1
	}
	return inA, inB
}

// withoutTests returns the frames of a stack up to the first in a test file, or all if it begins in one.
func withoutTests(stack []explain.Frame) []explain.Frame {
	if i := slices.IndexFunc(stack, func(f explain.Frame) bool { return strings.HasSuffix(f.File, "_test.go") }); i > 0 {
		return stack[:i]
	}
	return stack
}
