package gotest

import (
	"context"
	"iter"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/gotest/source"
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

// newSearch returns a search of the named tests of p. The failures that it reports are appended to found.
func newSearch(c Config, p *build.Package, names ...string) (s *search, found *[]*investigate.Failure) {
	found = new([]*investigate.Failure)
	c.Workers, c.Found = 1, func(f *investigate.Failure) { *found = append(*found, f) }
	var tests []runner.Test
	for _, name := range names {
		tests = append(tests, runner.Test{Package: p, Name: name, WholeProcess: true})
	}
	return searchOf(&c, tests...), found
}

// searchOf returns a search of some tests of one package.
func searchOf(c *Config, tests ...runner.Test) *search {
	p := tests[0].Package
	s := &search{Config: c, idle: make(chan *runner.Worker, c.Workers), listed: []*build.Package{p}, started: time.Now()}
	p.Selected = nil
	for _, t := range tests {
		p.Selected = append(p.Selected, t.Name)
		s.addTest(t)
	}
	return s
}

// searchOn is newSearch for the package and the worker of f.
func searchOn(f *fakerun.Binary, c Config, names ...string) (s *search, found *[]*investigate.Failure) {
	s, found = newSearch(c, f.Test.Package, names...)
	f.Pool = &s.pool
	s.idle <- f.Worker
	return s, found
}

// A partialSearch is a search with other stages than those of runStages.
type partialSearch struct {
	*search
	stages func(context.Context)
}

func (s partialSearch) Rounds(ctx context.Context) iter.Seq[round] {
	return func(yield func(round) bool) {
		s.propose = func(r round) { s.ended = s.ended || !yield(r) }
		s.stages(ctx)
	}
}

// drive runs the campaign of s with the given stages, and summarizes its report. It replays the saved schedules of
// those tests that are ready by then.
func drive(s *search, t *testing.T, stages func(context.Context)) {
	t.Helper()
	s.campaign = s.newCampaign()
	s.campaign.Subject = partialSearch{s, stages}
	report, err := s.campaign.Run(t.Context())
	check.Must(t, err)
	s.summarize(report)
}

// runRound has the campaign of s run one round.
func runRound(s *search, t *testing.T, r round) {
	t.Helper()
	drive(s, t, func(context.Context) { s.propose(r) })
}

// startClock gives a search that has a time limit its deadline, as the campaign does after the replays.
func startClock(s *search) {
	if s.For > 0 {
		s.ends.Store(new(time.Now().Add(s.For - time.Nanosecond)))
	}
}

// anchorAt returns the anchor of the nth time that TestA of fakebin.Source does an operation in a line.
func anchorAt(operation string, line, n int) schedule.Anchor {
	return schedule.Anchor{Site: source.Site{Op: operation, Function: "m.TestA", Code: fakerun.ShownAt(line).Code}, Occurrence: n}
}

func mustParseSchedule(t *testing.T, text string) schedule.Saved {
	t.Helper()
	s, err := schedule.Parse(text)
	if err != nil {
		t.Fatalf("%v in\n%s", err, text)
	}
	return s
}
