// Package campaign is the one driver of all subjects: Go tests, programs, operators, simtest, gyretest and the model of
// OpenZiti. It loads the saved files, replays them, searches, has failures shrunk and explained, saves them, keeps the
// journal from which it can be resumed, and derives the verdict.
//
//	Searcher.Rounds -> failures -> draft -> shrink -> base -> explain -> file -> finding.Ledger -> Report.Outcome
//	Subject.Replay -------^                                                |
//	       ^---------------------------------------------------------------+
//
// A campaign is green only if it has done all that it owed and every failure that it saw is excused. Whatever it owed
// and has not done is a [Problem].
package campaign

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"gyre/internal/campaign/journal"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/harness"
	"gyre/internal/parallel"
	"gyre/internal/redact"
)

// A Campaign tests one subject once.
type Campaign[C any] struct {
	Subject Subject[C]
	Files   []finding.Source // the saved files, in the order in which they are replayed
	Workers int              // with at most one, everything runs on the goroutine that calls Run

	// For limits the search, or is 0. It begins when the first runs and the replays are done, since these are owed.
	// Comparisons with the base do not count towards it. For the other work on a pre-existing failure, see Extension.
	For time.Duration
	// Grace is how long shrinking may go on after For. If it is 0, there is no limit.
	Grace time.Duration
	// StopsAt, if set, reports whether a finding that fails the run ends the search.
	StopsAt func(f finding.Finding) bool
	// Aftermath, unless it is 0, is how long the search goes on after it has seen the first finding that fails the run.
	Aftermath time.Duration
	// MaxNew, unless it is 0, is the number of new findings at which the search is given up. A message that quotes its
	// data in words can give each seed a cause of its own, and each costs a shrinking and a file.
	MaxNew int

	Timing finding.TimingPolicy
	Accept string  // unless it is empty, the reason with which findings are accepted, and problems waived, at the end
	Base   Base[C] // nil unless new findings are compared with the base of a change
	// AcceptCommand returns the command that accepts the failure in an accepted file again, and no other. It may be nil.
	AcceptCommand func(file *finding.Saved) string
	// AcceptsOnlyReplayed limits Accept to the findings of the files that are replayed. Their runs may show other bugs.
	AcceptsOnlyReplayed bool

	ReplayOnly   bool // there is no search, nothing is shrunk, and no file is written but for Accept
	ReplayFirst  bool // the saved files are replayed before the subject is asked for any round
	ExplainKnown bool // known findings are explained and passed to Found too
	// Drafts saves a new finding as soon as it is seen, so that its investigation can wait for the end of the search.
	// Shrinking must then not change a cause that is not Unshrunk.
	Drafts bool
	// DropsUncompared saves no failure whose comparison with the base was interrupted. If it is an old bug, its file would
	// fail the run once it is committed.
	DropsUncompared bool
	// Refresh gives a saved file a new case if its own no longer fits the code. Otherwise a new file is added.
	Refresh bool
	// DeferTiming holds timing assumptions back until the search ends. One whose symptom has occurred without a delay by
	// then is no finding of its own.
	DeferTiming bool
	// OneAtATime investigates the failures of a package in turn, so that each can use what the earlier ones have shown.
	// Of the failures that wait, the one with the lowest rank comes first.
	OneAtATime bool

	// These may be nil, and their calls never overlap.
	Found    func(f *Failure[C])                // receives one failure of each finding, once it is explained and saved
	Shrunk   func(f *Failure[C])                // receives each failure that has been shrunk, shown or not
	Saved    func(f *Failure[C]) error          // is called when a new file has been written or renamed
	Replayed func(what string, done, total int) // reports the progress of the replays

	searcher Searcher[C] // the subject, or nil if that can only replay
	ledger   finding.Ledger
	report   Report[C]
	err      error
	saved    []*savedCase[C]
	triager[C]

	journal   *journal.File // nil unless OpenJournal was called
	resumable Resumable

	goneNotes map[string][]string // for the findings that are fixed or stale, by their IDs

	ctx       context.Context // that of Run
	searchCtx context.Context // it also ends with the search
	endSearch context.CancelCauseFunc
	clock     clock
	aftermath *time.Timer
	hunt      *harness.Hunt[Result[C]] // that of the round in progress

	wasCutShort bool // the search has ended before its last round did
	concluding  bool // see concludeSearch
}

var (
	errStopped   = errors.New("the campaign has stopped the search")
	errOutOfTime = errors.New("the time for the search is up")
)

// Run runs the campaign. Canceling ctx ends it early. The report has what was learned until the end, even if there is
// an error.
func (c *Campaign[C]) Run(ctx context.Context) (*Report[C], error) {
	c.searcher, _ = c.Subject.(Searcher[C])
	if c.searcher == nil && !c.ReplayOnly {
		panic(fmt.Sprintf("campaign: %T is not a Searcher", c.Subject))
	}
	c.ctx = ctx
	c.searchCtx, c.endSearch = context.WithCancelCause(ctx)
	defer c.release()
	c.ledger.Timing, c.ledger.AcceptCommand = c.Timing, c.AcceptCommand
	if c.AcceptsOnlyReplayed {
		c.ledger.AcceptsOnly = c.isSelected
	}
	c.report.Examples, c.report.Gone = map[string]*Failure[C]{}, map[string]Gone[C]{}
	c.triager = newTriager[C]()

	c.load()
	if c.ReplayFirst {
		c.replayAll()
	}
	c.search()
	c.wasCutShort = c.searchCtx.Err() != nil
	c.beginSecondPhase()
	c.concludeSearch()
	c.finish()
	c.endJournal()
	return &c.report, c.err
}

// search runs the subject's rounds, and the replays between those that are owed and the others.
func (c *Campaign[C]) search() {
	endOwed := sync.OnceFunc(c.replayAndStartClock)
	defer endOwed()
	if c.ReplayOnly {
		return
	}
	for round := range c.searcher.Rounds(c.searchCtx) {
		if !round.First {
			endOwed()
		}
		if round.AfterInvestigations {
			c.beginSecondPhase()
		}
		c.runRound(round, c.record)
		if c.searchCtx.Err() != nil {
			break
		}
	}
}

// concludeSearch records the failures that only the whole search can show. They count however the search has ended,
// and have their own time for shrinking.
func (c *Campaign[C]) concludeSearch() {
	subject, ok := c.Subject.(Concluder[C])
	if !ok {
		return
	}
	c.searchCtx, c.concluding = context.WithoutCancel(c.ctx), true
	c.stopped, c.StopsAt = false, nil
	c.runRound(Round[C]{Count: 1, Run: func(uint64) Result[C] { return subject.Conclude(c.ctx) }}, c.record)
}

func (c *Campaign[C]) release() {
	c.endSearch(errStopped)
	c.journal.Close()
	c.clock.stop()
	if c.aftermath != nil {
		c.aftermath.Stop()
	}
}

// replayAndStartClock does the last of what is owed, and then starts the time of the search.
func (c *Campaign[C]) replayAndStartClock() {
	if !c.replaysDone {
		c.replayAll()
	}
	if c.For != 0 {
		c.clock.start(c.For, c.runOutOfTime)
	}
}

func (c *Campaign[C]) runOutOfTime() { c.endSearch(errOutOfTime) }

// Deadline returns the time at which the search ends, which a comparison with the base postpones. It is zero if there
// is no limit, and while the campaign does what it owes. The subject may call it from any of its methods.
func (c *Campaign[C]) Deadline() time.Time { return c.clock.end() }

// TimeIsUp reports whether the deadline has passed.
func (c *Campaign[C]) TimeIsUp() bool { return c.clock.hasAtMost(0) || c.clock.hasExpired() }

// Judge returns the finding that a failure would be. The subject may call it from any of its methods, to spend less on
// a failure that is known.
func (c *Campaign[C]) Judge(o finding.Occurrence) finding.Finding { return c.ledger.Judge(o) }

// stop ends the search, and drops the results that have not been recorded. err may be nil.
func (c *Campaign[C]) stop(err error) {
	c.err, c.stopped = errors.Join(c.err, err), true
	c.endSearch(errStopped)
}

// runRound does the runs of a round on the workers, and passes their results to take in order. It returns when the
// failures among them have been investigated, or are in the backlog.
func (c *Campaign[C]) runRound(round Round[C], take func(n uint64, r *Result[C])) {
	if round.From >= round.Count || c.searchCtx.Err() != nil {
		return
	}
	c.hunt = &harness.Hunt[Result[C]]{Count: round.Count, Taken: round.From, Play: round.Run}
	c.hunt.Take = func(n uint64, r Result[C]) (more bool) {
		if c.stopped {
			return false
		}
		if r.Err == nil && r.Merge != nil {
			r.Err = r.Merge(&r)
		}
		if r.Err != nil {
			c.stop(r.Err)
			return false
		}
		c.report.Problems = append(c.report.Problems, r.Problems...)
		take(n, &r)
		if c.backlogIsDue() {
			c.startBacklog()
		}
		if r.Halt {
			c.endSearch(errStopped)
		}
		if r.Last {
			c.hunt.Stop()
		}
		return !c.stopped
	}
	c.work()
}

// work does the jobs of c.hunt on the workers. Once the search has ended, it begins only those that investigate.
func (c *Campaign[C]) work() {
	if c.Workers > 1 {
		parallel.Run(c.searchCtx, c.hunt, c.Workers)
		return
	}
	for {
		if c.searchCtx.Err() != nil {
			c.hunt.Stop()
		}
		job, _ := c.hunt.Next()
		if job == nil {
			return
		}
		job()()
	}
}

// finish completes the report, and accepts what the user has asked to.
func (c *Campaign[C]) finish() {
	c.releaseHeld()
	c.reviewAcceptances()
	c.closeReplays()
	c.report.Problems = append(c.report.Problems, c.Subject.Unfinished()...)
	if c.endsAtFinding && c.wasCutShort && !finding.AnyFails(c.ledger.Findings()) {
		c.report.Problems = append(c.report.Problems, Problem{
			Outcome: cli.Inconclusive, Reason: "the search ended at a failure that turned out to be excused",
			Remedy: "Let the search go on after the first failure.",
		})
	}
	c.report.Interrupted = c.ctx.Err() != nil
	c.report.AcceptErr = c.applyWaivers()
	if c.Accept != "" {
		c.report.AcceptErr = errors.Join(c.report.AcceptErr, c.ledger.Accept(c.Accept))
	}
	for i := range c.report.Problems { // The lines of waivers have been masked.
		p := &c.report.Problems[i]
		p.Detail, p.Messages = redact.Text(p.Detail), redact.Text(p.Messages)
	}
	c.report.Findings = c.ledger.Findings()
	c.listFailures()
	c.mergeGroups()
	c.removeEmptyDirs()
}
