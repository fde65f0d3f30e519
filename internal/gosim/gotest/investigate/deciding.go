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
	for _, step := range f.Explanation.Steps {
		if len(step.Stack) == 0 {
			return nil
		}
		o := finding.Operation{Depth: f.depthOfRace(step)}
		for _, frame := range withoutTests(step.Stack) {
			o.Stack = append(o.Stack, frame.Position())
		}
		operations = append(operations, o)
	}
	return operations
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
		// The outermost frames in which the two stacks differ are two lines of the function that takes both steps.
		own, theirs := len(step.Stack), len(other.Stack)
		for own > 1 && theirs > 1 && step.Stack[own-1] == other.Stack[theirs-1] {
			own, theirs = own-1, theirs-1
		}
		// If that is the test, the steps belong to separate calls.
		if own <= len(stack) {
			depth = max(depth, own)
		}
	}
	return depth
}

// withoutTests returns the frames of a stack up to the first in a test file, or all if it begins in one.
func withoutTests(stack []explain.Frame) []explain.Frame {
	if i := slices.IndexFunc(stack, func(f explain.Frame) bool { return strings.HasSuffix(f.File, "_test.go") }); i > 0 {
		return stack[:i]
	}
	return stack
}
