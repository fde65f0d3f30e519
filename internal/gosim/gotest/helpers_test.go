package gotest

import (
	"context"
	"fmt"
	"iter"
	"testing"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/gotest/search"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

// failureOf returns the failure of t in line 4 under a schedule with these switches.
func failureOf(t runner.Test, switches ...overlay.Switch) *investigate.Failure {
	return &investigate.Failure{Test: t, Schedule: schedule.Schedule{Switches: switches},
		Outcome: fakerun.OutcomeFor(fakebin.FailsAt(4).After(switches...), t)}
}

// A fakeSubject is a subject whose rounds a test proposes.
type fakeSubject struct {
	*subject
	stages  func(context.Context) // nil for those of the search
	propose func(search.Round)
}

// newFakeSubject returns a subject with the named tests of p. The failures that it reports are appended to found.
func newFakeSubject(c Config, p *build.Package, names ...string) (s *fakeSubject, found *[]*investigate.Failure) {
	found = new([]*investigate.Failure)
	c.Workers, c.Found = 1, func(f *investigate.Failure) { *found = append(*found, f) }
	return &fakeSubject{subject: subjectOf(&c, namedTests(p, names)...)}, found
}

func namedTests(p *build.Package, names []string) (tests []runner.Test) {
	for _, name := range names {
		tests = append(tests, runner.Test{Package: p, Name: name, Options: runner.Options{WholeProcess: true}})
	}
	return tests
}

// subjectOf returns a subject with some tests of one package.
func subjectOf(c *Config, tests ...runner.Test) *subject {
	s, p := newSubject(c), tests[0].Package
	s.listed, p.Selected = []*build.Package{p}, nil
	for _, t := range tests {
		p.Selected = append(p.Selected, t.Name)
	}
	s.search.AddPackage(p, tests...)
	return s
}

// subjectOn is newFakeSubject for the package and the worker of f.
func subjectOn(f *fakerun.Binary, c Config, names ...string) (s *fakeSubject, found *[]*investigate.Failure) {
	s, found = newFakeSubject(c, f.Test.Package, names...)
	s.search.AddWorker(f.Worker)
	return s, found
}

func (s *fakeSubject) Rounds(ctx context.Context) iter.Seq[round] {
	if s.stages == nil {
		return s.subject.Rounds(ctx)
	}
	return func(yield func(round) bool) {
		s.propose = func(r search.Round) { s.ended = s.ended || !yield(s.roundOf(r)) }
		s.stages(ctx)
	}
}

// drive runs the campaign of s with the given stages, and summarizes its report. It replays the saved schedules of
// those tests that are ready by then.
func (s *fakeSubject) drive(t *testing.T, stages func(context.Context)) {
	t.Helper()
	s.stages, s.campaign = stages, s.newCampaign()
	s.campaign.Subject = s
	report, err := s.campaign.Run(t.Context())
	check.Must(t, err)
	s.summarize(report)
}

// test returns the state of the nth test.
func (s *fakeSubject) test(n int) *search.State { return s.search.Tests()[n] }

// skipFirstRuns makes all tests ready, as if they had passed.
func (s *fakeSubject) skipFirstRuns() {
	for _, t := range s.search.Tests() {
		s.search.Restore(t, search.Record{Test: t.Test})
	}
}

// preemptionAt returns a saved schedule that preempts TestA when it first does an operation in a line.
func preemptionAt(operation string, line int) string {
	return fakebin.GoroutineA + fmt.Sprintf("preempt A for A at %s[1] in m.TestA %q\n", operation, fakerun.ShownAt(line).Code)
}

func hintsAt(t *testing.T, operation string, line int) []schedule.Hint {
	return mustParseSchedule(t, preemptionAt(operation, line)).AppendHints(nil)
}

func mustParseSchedule(t *testing.T, text string) schedule.Saved {
	t.Helper()
	s, err := schedule.Parse(text)
	if err != nil {
		t.Fatalf("%v in\n%s", err, text)
	}
	return s
}
