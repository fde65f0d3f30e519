// Package intest runs a campaign inside go test, for packages simtest and gyretest. It defines the flags -gyre.*, says
// where a test keeps its files, and passes the report on to the test. Any outcome but success fails the test.
package intest

import (
	"context"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"

	"gyre/internal/campaign"
	"gyre/internal/campaign/viatest"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/redact"
	"gyre/internal/surroundings"
)

// A Subject is a campaign.Searcher without the methods that place and frame files, which are the same for all tests,
// and with those that describe its results.
type Subject[C any] interface {
	campaign.Subject[C]
	Rounds(ctx context.Context) iter.Seq[campaign.Round[C]]
	HasCause(ctx context.Context, f *campaign.Failure[C], cause finding.Cause) bool
	Shrink(ctx context.Context, f *campaign.Failure[C], checkpoint func())
	Explain(ctx context.Context, f *campaign.Failure[C])

	// Scenario returns the text that Decode turns into the case of f.
	Scenario(f *campaign.Failure[C]) string
	// Details describes a failure that has been explained: the violation, the scenario and the trace.
	Details(f *campaign.Failure[C]) string
	// Totals says how much the search has run.
	Totals() string
	// SeedsRun returns how many seeds the search has run.
	SeedsRun() uint64
}

// maxNew is the number of new findings at which the search of a test ends.
const maxNew = 10

// A Campaign is the campaign of one test.
type Campaign[C any] struct {
	driver  *campaign.Campaign[C]
	subject *testSubject[C]

	answerName string // see viatest.Request.Send
}

// Configure makes c the campaign of the test with the options o, and gives it the subject s. Unless the caller sets
// c.Workers, the subject runs on the goroutine that calls Run.
func Configure[C any](c *campaign.Campaign[C], o *Options, s Subject[C]) Campaign[C] {
	subject := &testSubject[C]{Subject: s, Options: o}
	c.Subject, c.Files = subject, subject.listFiles()
	c.Timing, c.Accept, c.MaxNew, c.Drafts = o.Timing, o.Accept, maxNew, true
	c.ExplainKnown = o.OneSeed || o.ReplayOnly != "" // the user has asked for this very run
	if r := o.Request; r != nil {
		c.For, c.StopsAt, c.ExplainKnown = r.For, r.Stop.Func(), c.ExplainKnown || r.ExplainKnown
		c.Grace = r.For / 5
	}
	c.AcceptCommand = func(file *finding.Saved) string {
		return o.command() + " -gyre.accept " + cli.Quote(file.Accepted) + " -gyre.replay " + cli.Quote(file.Path)
	}
	_, isGrouper := s.(Grouper[C]) // Its file stands for a group of failures, which are accepted together.
	c.AcceptsOnlyReplayed = o.OnlyReplays() && !isGrouper
	return Campaign[C]{c, subject, viatest.NewAnswerName()}
}

// Run runs the campaign.
func (c Campaign[C]) Run(ctx context.Context) (*campaign.Report[C], error) { return c.driver.Run(ctx) }

// OneByOne returns a round for each of the runs. A run is over before the next is asked for, so it may decide what
// that is.
func OneByOne[C any](runs iter.Seq[func() campaign.Result[C]]) iter.Seq[campaign.Round[C]] {
	return func(yield func(campaign.Round[C]) bool) {
		for run := range runs {
			if !yield(campaign.Round[C]{Count: 1, Run: func(uint64) campaign.Result[C] { return run() }}) {
				return
			}
		}
	}
}

// A testSubject completes a Subject to a campaign.Searcher.
type testSubject[C any] struct {
	Subject[C]
	*Options
	problems  []campaign.Problem // of the test's files
	hasShrunk atomic.Bool
}

// listFiles returns the files of the test, and those that the user has named. It notes what keeps files from being
// replayed.
func (s *testSubject[C]) listFiles() (files []finding.Source) {
	paths, err := finding.Files(s.Dir, viatest.Extension)
	if err != nil {
		s.problems = append(s.problems, campaign.BadFile(s.Dir, err))
	}
	for _, named := range s.namedFiles() {
		if _, err := os.Stat(named); err != nil {
			s.problems = append(s.problems, campaign.Problem{
				Outcome: cli.BadUsage, Name: named, Reason: "there are no such files",
				Remedy: "Give -gyre.replay a path that is relative to the directory of the package.",
			})
		} else if !slices.ContainsFunc(paths, func(path string) bool { return finding.SameFile(path, named) }) {
			paths = append(paths, named)
		}
	}
	if !s.OneSeed && !s.OnlyReplays() {
		s.problems = append(s.problems, s.orphans()...)
	}
	readOnly := s.Request != nil && s.Request.ReplayOnly && s.Accept == ""
	for _, path := range paths {
		files = append(files, finding.Source{Path: path, ReadOnly: readOnly})
	}
	return files
}

// selects reports whether the command line asks for a replay of the file at path.
func (o *Options) selects(path string) bool {
	if !o.OnlyReplays() {
		return !o.OneSeed
	}
	return slices.ContainsFunc(o.namedFiles(), func(named string) bool { return finding.SameFile(path, named) })
}

func (s *testSubject[C]) Decode(file *finding.Saved) (C, error) {
	c, err := s.Subject.Decode(file)
	if err == nil && !s.selects(file.Path) {
		err = campaign.ErrNotSelected
	}
	return c, err
}

func (s *testSubject[C]) Rounds(ctx context.Context) iter.Seq[campaign.Round[C]] {
	if s.OnlyReplays() {
		return func(func(campaign.Round[C]) bool) {}
	}
	return s.Subject.Rounds(ctx)
}

// Shrink begins no further shrinking once time is up. One that has begun runs to its end, and so does the first.
func (s *testSubject[C]) Shrink(ctx context.Context, f *campaign.Failure[C], checkpoint func()) {
	if isFirst := !s.hasShrunk.Swap(true); isFirst || ctx.Err() == nil {
		s.Subject.Shrink(ctx, f, checkpoint)
	}
}

// Details masks the credentials in the description of a failure.
func (s *testSubject[C]) Details(f *campaign.Failure[C]) string {
	return redact.Text(s.Subject.Details(f))
}

// Totals masks the credentials in the totals, whose notes may quote output.
func (s *testSubject[C]) Totals() string { return redact.Text(s.Subject.Totals()) }

func (s *testSubject[C]) Path(f *campaign.Failure[C]) string {
	return filepath.Join(s.Dir, fileName(f.Cause))
}

func (s *testSubject[C]) Encode(f *campaign.Failure[C], file campaign.File) (string, error) {
	header := viatest.Header
	if file.Record.Origin != "" {
		header = viatest.HeaderWithOrigin
	}
	isUnmaskedHeader := func(comment string) bool { return comment+"\n" == header(s.Test) }
	text := file.Record.Insert(header(redact.Test(s.Test))) + "\n" + s.Scenario(f)
	return finding.KeepNotes(file.Old, text, isUnmaskedHeader), nil
}

func (s *testSubject[C]) SurroundingsOf(f *campaign.Failure[C]) *surroundings.Record {
	if subject, ok := s.Subject.(campaign.Surrounded[C]); ok {
		return subject.SurroundingsOf(f)
	}
	return nil
}

func (s *testSubject[C]) SurroundingsNow(saved C, then *surroundings.Record) *surroundings.Record {
	if subject, ok := s.Subject.(campaign.Surrounded[C]); ok {
		return subject.SurroundingsNow(saved, then)
	}
	return nil
}

func (s *testSubject[C]) Unfinished() []campaign.Problem {
	return slices.Concat(s.problems, s.Subject.Unfinished())
}
