package investigate

import (
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"gyre/internal/explain"
	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakerun"
)

func TestOperationsAreTheSameUpToTheFunctionThatHasTheRace(t *testing.T) {
	test := runner.Test{Package: fakerun.Package(t)}
	check.Must(t, os.WriteFile("p.go", []byte(`package m
var mu sync.Mutex
func set(n int) { store(n) }
func lookUp() {
	if load() == 0 {
		store(1)
	}
}
`), 0o666))
	// operations takes steps such as "g1 5 20": a goroutine, and lines of p.go from the innermost on.
	operations := func(steps string) []finding.Operation {
		f := &Failure{Test: test, Explanation: new(explain.Explanation)}
		for i, step := range strings.Split(steps, ", ") {
			words := strings.Fields(step)
			s := explain.Step{Number: i + 1, Actor: words[0]}
			for _, word := range words[1:] {
				line, _ := strconv.Atoi(word)
				s.Stack = append(s.Stack, explain.Frame{File: "p.go", Line: line})
			}
			s.Stack = append(s.Stack, explain.Frame{File: "a_test.go", Line: len(steps)})
			f.Explanation.Steps = append(f.Explanation.Steps, s)
		}
		return f.DecidingOperations()
	}
	for _, c := range []struct {
		name, a, b string
		same       bool
	}{
		{"one function, other callers", "g1 5 20, g1 6 20", "g1 5 30 31, g1 6 30 31", true},
		{"one step each, other callers", "g1 5 20, g2 6 21", "g1 5 30, g2 6", true},
		{"two functions with the same helpers", "g1 5 20, g1 6 21", "g1 5 30, g1 6 31", false},
		{"one function with helpers, other callers", "g1 5 20 40, g1 6 21 40", "g1 5 20 50, g1 6 21 50", true},
		{"a setter, other callers", "g1 3 20, g2 6", "g1 3 30, g2 6", false},
		{"a setter, the same caller", "g1 3 20 40, g2 6", "g1 3 20 50, g2 6", true},
	} {
		check.Equal(t, c.name, slices.EqualFunc(operations(c.a), operations(c.b), finding.Operation.Same), c.same)
	}
}
