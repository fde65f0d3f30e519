package diagnose

import (
	"regexp"
	"slices"
	"strings"

	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
)

var (
	testsHaveEnded = inLinesWith(`^PASS$`, "PASS")
	skippedSpecs   = regexp.MustCompile(`(?m)^SUCCESS!.* \| [1-9]\d* Skipped$`)
)

// NeverStarted reports whether a run with -test.v has succeeded without the test, as when TestMain does not call m.Run.
func (t Test) NeverStarted(o *Outcome) bool {
	// A TestMain may keep the reports from Gyre, as when it runs the tests in a child. The output then tells.
	_, hasEnded := o.Reports.Results[t.Name]
	hasRun := strings.Contains(o.Verbose, "=== RUN   "+t.Name) || testsHaveEnded.occursIn(o.Verbose) && !o.RanNothing()
	return !o.Failed && !o.OutOfTime && !hasEnded && !hasRun
}

// Skips returns the name of the test if a run with -test.v has skipped it or never started it, and otherwise the sorted
// names of the subtests that it has skipped.
func (t Test) Skips(o *Outcome) (names []string) {
	if o.Skipped(t.Name) || t.NeverStarted(o) {
		return []string{t.Name}
	}
	for name, result := range o.Reports.Results {
		if result.Skipped && t.includes(name) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// SkipsSpecs reports whether a Ginkgo suite has passed without some of its specs.
func (t Test) SkipsSpecs(o *Outcome) bool { return t.Ginkgo && skippedSpecs.MatchString(o.Output) }

// MetObstacle reports whether the named test or subtest, or code that has prepared it, was refused something.
func (o *Outcome) MetObstacle(test string) bool {
	return slices.ContainsFunc(o.Reports.Obstacles, func(met overlay.Obstacle) bool { return concerns(met, test) })
}

// concerns reports whether an obstacle may affect a test. It concerns its own test with the parents and the subtests of
// that, but no sibling. One in TestMain, or in a test that has prepared another, concerns everything.
func concerns(obstacle overlay.Obstacle, test string) bool {
	return source.TopLevel(obstacle.Test) != source.TopLevel(test) || AreNested(obstacle.Test, test)
}
