package program

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"gyre/harness"
	finding "gyre/internal/finding/byline"
	"gyre/internal/parallel"
	"gyre/internal/shard"
	"gyre/sim"
)

// A Campaign follows the findings of a scenario through their life cycle. It replays the saved ones, and then searches
// on past every failure, shrinking and saving those with a new cause. Unless time runs out, its result depends on the
// seeds and the saved findings, and not on the number of workers.
type Campaign struct {
	Search // For covers the replays too. Played is not called.

	Path string // the scenario's file, as the user named it
	// Corpus is the directory for findings and for the journal. If it is empty, findings are saved beside the scenario,
	// and there is no journal.
	Corpus string
	Known  []string // files and directories whose findings count as known; they are only read
	Accept string   // if not empty, the reason for accepting all findings that would fail the campaign
	Shard  shard.Shard
	Resume bool
	Flags  []string // the command's flags, which the journal keeps for Resume

	StopAtFirst bool // stop at the first new finding
	// Casual means that the user set no limit and is waiting for an answer. The search then ends soon after something has
	// failed, and shrinking takes as long as it needs.
	Casual bool

	Found    func(r *Reproducer) // called for each finding that has just been shrunk and saved; may be nil
	Progress func(r *Result)     // called after each seed; may be nil
	// Replayed is called after each run of a saved finding, and of each variant of it; it may be nil. Of the total runs
	// that are of this kind, done have finished.
	Replayed func(what string, done, total int)

	result    Result
	ledger    finding.Ledger
	journal   *journal
	saved     []*savedFinding
	symptoms  map[string]bool // of all findings that were saved before or have occurred
	shrinkCtx context.Context
	endSearch context.CancelFunc

	mu       sync.Mutex // guards occurred, which workers read
	occurred []Cause    // in order of first occurrence; only appended to
}

// Result is what a campaign or a replay has learned.
type Result struct {
	Findings    []finding.Finding
	Reproducers map[string]*Reproducer // by the ID of the finding
	Seeds       uint64                 // finished seeds, including the resumed ones
	Resumed     uint64                 // seeds that had finished before the campaign was resumed
	Virtual     sim.Duration
	Notes       []string
	Starved     bool    // time ran out before a single seed had finished
	FileErrors  []error // saved findings that could not be read or run, and new ones that could not be saved
}

// A Reproducer is the scenario that shows a finding, or once showed it.
type Reproducer struct {
	*Finding        // Outcome is nil if the failure did not occur
	Cause    string // as the ledger has it
	File     string // empty if it could not be saved
	Seeds    uint64 // how many generated plans showed it
}

// Limits of a campaign.
const (
	casualAftermath = 10 * time.Second // how long a casual search goes on after a failure
	maxShrinkGrace  = 20 * time.Second // how long shrinking may go on after For, at most a fifth of it
	maxCauses       = 100
)

// Run runs the campaign: it replays the saved findings, runs the scenario without faults and as written, and then runs
// one generated plan per seed. Canceling ctx ends it early. If there is an error, the result has what was learned until
// then, or is nil if the campaign could not begin.
func (c *Campaign) Run(ctx context.Context) (*Result, error) {
	if err := c.Base.checkPrograms(); err != nil {
		return nil, err
	}
	// Work on a copy of the scenario whose runs continue past every violation, so that one cannot hide another.
	c.Base = c.Base.withTargetSymptom("")
	c.Base.collectAll = true
	if err := c.loadFindings(); err != nil {
		return nil, err
	}
	err := c.openJournal()
	defer c.journal.close()
	if err != nil {
		return nil, err
	}

	searchCtx, endSearch := withLimit(ctx, c.For)
	defer endSearch()
	shrinkCtx, endShrinking := withLimit(ctx, c.shrinkTimeLimit())
	defer endShrinking()
	c.shrinkCtx, c.endSearch = shrinkCtx, endSearch

	c.replaySaved(searchCtx)
	err = c.runInitialPlans(searchCtx, func(t trial) bool { return c.triage(t, nil) && searchCtx.Err() == nil })
	if err == nil {
		err = c.runSeeds(searchCtx)
	}
	if errors.Is(err, errCanceled) {
		err = nil
	}
	// Starved means that there were seeds to run, but time ran out before any had finished.
	c.result.Starved = c.result.Seeds == 0 && c.Shard.Size(c.Count) > 0
	if ranToEnd := err == nil && ctx.Err() == nil; ranToEnd { // so there is nothing to resume
		err = c.journal.append(progress{Ended: true})
	}
	return c.finish(), err
}

// shrinkTimeLimit returns how long after the start of the campaign shrinking must stop, or 0 for no limit. It may go on
// a little longer than the search, which ends after c.For, and for any time if the user has set no limit.
func (c *Campaign) shrinkTimeLimit() time.Duration {
	if c.Casual {
		return 0
	}
	return c.For + min(c.For/5, maxShrinkGrace)
}

// A seedTrial is the run of a generated plan, and what the worker has found out about the causes of its violations.
type seedTrial struct {
	trial
	attempts attempts
}

// runSeeds generates and runs a plan for each remaining seed of the campaign's shard. The runs are parallel, but their
// results are taken in the order of the seeds: each failure is attributed to a cause, and the seed is then recorded in
// the journal, from which an interrupted campaign resumes.
func (c *Campaign) runSeeds(ctx context.Context) (err error) {
	// The workers call Play concurrently, and Take gets the results in order. A resumed campaign has taken some already.
	loop := harness.Hunt[seedTrial]{Count: c.Shard.Size(c.Count), Taken: c.result.Seeds}
	if loop.Taken >= loop.Count {
		return nil
	}
	loop.Play = func(n uint64) seedTrial {
		t := seedTrial{c.try(ctx, c.generatePlan(c.Shard.Seed(c.First, n))), attempts{}}
		// Attributing a violation to a known cause takes further runs. Do them here, in parallel, and leave their results in
		// t.attempts for triage, which is sequential.
		for _, v := range t.violations() {
			c.attribute(t.plan, v, t.attempts)
		}
		return t
	}
	loop.Take = func(_ uint64, t seedTrial) (more bool) {
		if t.canceled() {
			return false
		}
		before := c.totals()
		if err = c.tally(t.trial); err != nil {
			return false
		}
		if complete := c.triage(t.trial, t.attempts); !complete {
			return false // the seed is not recorded, so a resumed campaign repeats it
		}
		c.result.Seeds++
		c.result.Virtual += t.virtualTime()
		err = c.journal.append(c.totals().since(before))
		if c.Progress != nil {
			c.Progress(&c.result)
		}
		return err == nil && ctx.Err() == nil
	}
	parallel.Run(ctx, &loop, c.Workers)
	return err
}

func (t trial) violations() []*Violation {
	if t.err != nil {
		return nil
	}
	return t.Violations
}

// noteOccurrence records the first occurrence of a finding in this campaign, together with its reproducer. It ends the
// search if there are too many findings, or if the user asked to stop at such a one. c.ledger must know of the
// occurrence already.
func (c *Campaign) noteOccurrence(cause Cause, r *Reproducer) {
	r.Cause = cause.String()
	id := finding.ID(r.Cause)
	// An earlier entry has an outcome if the finding has occurred before, and none if it was only recorded as fixed or
	// stale.
	if earlier := c.result.Reproducers[id]; earlier != nil && earlier.Outcome != nil {
		return
	}
	c.result.Reproducers[id], c.symptoms[cause.Symptom] = r, true
	c.mu.Lock()
	c.occurred = append(c.occurred, cause)
	c.mu.Unlock()
	if !c.isReplay() { // a replay has no search to end
		c.maybeEndSearch(r)
	}
}

// maybeEndSearch ends the search, at once or soon, if the finding that r reproduces gives a reason to.
func (c *Campaign) maybeEndSearch(r *Reproducer) {
	f, _ := c.ledger.Lookup(r.Cause)
	switch {
	case len(c.occurred) == maxCauses:
		c.notef("the search stopped at %d findings; if they are one bug, make its message less variable", maxCauses)
		c.endSearch()
	// A finding that was saved before the campaign was resumed does not stop it again.
	case c.StopAtFirst && f.State == finding.New && !slices.Contains(c.journal.resumedFiles(), r.File):
		c.endSearch()
	// The user is waiting for an answer, so look for other findings only a little longer.
	case c.Casual && f.Fails && c.Accept == "":
		time.AfterFunc(casualAftermath, c.endSearch)
	}
}

func (c *Campaign) notef(format string, args ...any) {
	c.result.Notes = append(c.result.Notes, fmt.Sprintf(format, args...))
}

// finish accepts the findings if that was asked for, and returns the result.
func (c *Campaign) finish() *Result {
	if c.Accept != "" {
		c.noteFileError(c.ledger.Accept(c.Accept))
	}
	c.result.Findings = c.ledger.Findings()
	return &c.result
}

func (c *Campaign) noteFileError(err error) {
	if err != nil {
		c.result.FileErrors = append(c.result.FileErrors, err)
	}
}
