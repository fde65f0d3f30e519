package campaign

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gitbase"
	"gyre/internal/surroundings"
)

// These are the errors with which Subject.Decode declines an intact file.
var (
	// ErrNotSelected means that the user has not asked for a replay of the file. Its acceptance counts all the same.
	ErrNotSelected = errors.New("the file is not selected")
	// ErrForeign means that the file belongs to another scenario that shares the directory.
	ErrForeign = errors.New("the file belongs to another scenario")
)

// A savedCase is a file that the campaign owes a replay, and what has become of it.
type savedCase[C any] struct {
	finding.Saved
	c C

	replayed bool   // the subject has answered for it
	notRun   bool   // see Result.NotRun
	shown    bool   // its replay has a failure that may be its own
	cutShort bool   // an interruption has left its replay, or the search around it, without a verdict
	doubt    string // why the runs so far are no evidence that its finding is gone
	evidence string
}

// load reads the saved files and registers their findings. A file that cannot be read is a problem.
func (c *Campaign[C]) load() {
	for _, source := range c.Files {
		file, err := finding.Read(source.Path)
		file.Source = source
		var decoded C
		if err == nil {
			decoded, err = c.Subject.Decode(&file)
		}
		// An earlier run may have saved the file only because it could not compare the failure with the base.
		if c.Base != nil && !file.Cause.IsZero() && file.Accepted+file.Known == "" {
			file.Untracked = gitbase.IsUntracked(c.ctx, file.Path)
		}
		switch {
		case errors.Is(err, ErrForeign):
		case errors.Is(err, ErrNotSelected):
			c.register(file)
		case err != nil:
			c.report.Problems = append(c.report.Problems, BadFile(source.Path, err))
		default:
			c.register(file)
			c.saved = append(c.saved, &savedCase[C]{Saved: file, c: decoded})
		}
	}
}

// isSelected reports whether the campaign owes the file at path a replay.
func (c *Campaign[C]) isSelected(path string) bool {
	return slices.ContainsFunc(c.saved, func(s *savedCase[C]) bool { return s.Path == path })
}

func (c *Campaign[C]) register(file finding.Saved) {
	c.savedCauses = append(c.savedCauses, file)
	if !file.Cause.Unshrunk { // its cause may still change
		c.ledger.Register(file)
	}
}

// replayAll replays the saved files, and then searches around those that have not shown their findings. All are
// replayed first, so that a finding with several files is shown by one that reproduces it.
func (c *Campaign[C]) replayAll() {
	replays := Round[C]{Count: uint64(len(c.saved)), Run: func(n uint64) Result[C] {
		return c.Subject.Replay(c.ctx, c.saved[n].c)
	}}
	c.runRound(replays, func(n uint64, r *Result[C]) {
		c.recordReplay(c.saved[n], r)
		c.reportReplayed("saved findings", int(n)+1, len(c.saved))
	})
	c.replaysDone = true
	c.triageWaiting()
	for _, s := range c.saved {
		if s.replayed && !s.notRun && !s.shown && !c.ledger.Occurred(s.Saved) {
			c.searchAround(s)
			s.cutShort = s.doubt != "" && c.ctx.Err() != nil
		}
	}
}

// recordReplay records the result of replaying s. The first failure that may be its own is tied to it, and the others
// are treated like those of the search.
func (c *Campaign[C]) recordReplay(s *savedCase[C], r *Result[C]) {
	c.identify(s, r.Cause)
	own := slices.IndexFunc(r.Failures, func(f *Failure[C]) bool { return c.mayShow(f, s) && !f.Renamed })
	if own < 0 {
		own = slices.IndexFunc(r.Failures, func(f *Failure[C]) bool { return f.Renamed })
	}
	s.replayed, s.notRun, s.shown, s.doubt, s.evidence = true, r.NotRun, own >= 0, doubtOf(r), r.Evidence
	if own < 0 && len(r.Failures) > 0 && r.Evidence == "" {
		s.doubt = cmp.Or(s.doubt, failsOtherwise)
	}
	run := c.beginRun(r)
	if own >= 0 {
		c.triage(&inquiry[C]{Failure: r.Failures[own], run: run, file: s})
	}
	for i, f := range r.Failures {
		if i != own {
			c.triage(&inquiry[C]{Failure: f, run: run})
		}
	}
	c.commitRuns()
}

// identify applies Result.Cause to s. The file itself does not change.
func (c *Campaign[C]) identify(s *savedCase[C], cause finding.Cause) {
	if cause.IsZero() || s.Cause.Covers(cause) {
		return
	}
	c.ledger.Forget(s.Saved)
	s.Record, s.Known = finding.Record{Cause: cause}, ""
	c.ledger.Register(s.Saved)
}

// failsOtherwise is the doubt about a file whose replay has another failure, which may have cut the run short.
const failsOtherwise = "it now fails in another way"

// doubtOf returns why a result is no evidence that a saved finding is gone, or "".
func doubtOf[C any](r *Result[C]) string {
	if r.Doubt == "" && len(r.Problems) > 0 {
		return "a run has no verdict"
	}
	return r.Doubt
}

// mayShow reports whether f is the failure of the file s, as far as that can be told before f is shrunk. A file without
// a cause, such as one that was written by hand, stands for any failure.
func (c *Campaign[C]) mayShow(f *Failure[C], s *savedCase[C]) bool {
	if s.Cause.Unshrunk || f.Cause.Unshrunk {
		return s.Cause.IsZero() || s.Cause.SameSymptom(f.Cause)
	}
	return s.Cause.IsZero() || s.Cause.Covers(f.Cause) && !c.ledger.Masks(f.Occurrence, s.Saved)
}

// searchAround runs the cases around s until one shows its finding.
func (c *Campaign[C]) searchAround(s *savedCase[C]) {
	round, done, shown := c.Subject.Around(c.ctx, s.c), uint64(0), false
	c.runRound(round, func(n uint64, r *Result[C]) {
		if shown {
			return // What the other workers have run meanwhile must not change the result.
		}
		done++
		c.identify(s, r.Cause)
		shown = slices.ContainsFunc(r.Failures, func(f *Failure[C]) bool { return c.mayShow(f, s) })
		s.doubt, r.Last = cmp.Or(s.doubt, doubtOf(r)), r.Last || shown
		c.record(n, r)
		c.reportReplayed("variants of "+s.Path+", which passes", int(done), int(round.Count))
	})
	switch {
	case shown: // This matters only if the failure turns out to have another cause.
		s.doubt = cmp.Or(s.doubt, "a similar run fails in much the same way")
		c.clearBacklog()
	case done < round.Count:
		s.doubt = cmp.Or(s.doubt, fmt.Sprintf("only %d of the %d runs around it were made", done, round.Count))
	}
}

func (c *Campaign[C]) reportReplayed(what string, done, total int) {
	if c.Replayed != nil {
		c.Replayed(what, done, total)
	}
}

// closeReplays tells the ledger of the files that have not shown their findings, and notes those that were never
// replayed.
func (c *Campaign[C]) closeReplays() {
	c.goneNotes = map[string][]string{}
	for _, s := range c.saved {
		switch {
		case !s.replayed, s.cutShort && !s.shown:
			c.report.Problems = append(c.report.Problems, Problem{
				Outcome: cli.Inconclusive, Name: s.Path,
				Reason: "the campaign ended before they were replayed", Remedy: "Run it again to its end.",
			})
		case !s.notRun && !s.shown:
			note := c.compareSurroundings(s)
			result := finding.Passed
			if s.doubt != "" {
				result = finding.Diverged
			}
			id := c.ledger.NotReproduced(s.Saved, c.subjectOf(s), result)
			if note != "" && !slices.Contains(c.goneNotes[id], note) {
				c.goneNotes[id] = append(c.goneNotes[id], note)
			}
			if _, listed := c.report.Gone[id]; !listed || s.doubt != "" {
				c.report.Gone[id] = Gone[C]{File: s.Saved, Case: s.c, Why: cmp.Or(s.doubt, s.evidence)}
			}
		}
	}
}

// compareSurroundings returns a note on how the surroundings of a file differ that has not shown its finding, or "". If
// they may be the reason, it adds that doubt.
func (c *Campaign[C]) compareSurroundings(s *savedCase[C]) (note string) {
	subject, ok := c.Subject.(Surrounded[C])
	if !ok || s.Surroundings == nil {
		return ""
	}
	doubt, remark := surroundings.Compare(s.Surroundings, subject.SurroundingsNow(s.c, s.Surroundings))
	if doubt != "" {
		s.doubt = cmp.Or(s.doubt, "it passes here, but may well fail where it was saved")
	}
	return cli.Printable(cmp.Or(doubt, remark))
}

// subjectOf returns the name of the test or scenario to which a saved case belongs, if the case has one.
func (c *Campaign[C]) subjectOf(s *savedCase[C]) string {
	if named, ok := any(s.c).(Named); ok {
		return named.SubjectName()
	}
	return ""
}

// Named is implemented by cases that know the test or scenario to which they belong. The list of findings shows that
// name for one that is fixed or stale.
type Named interface{ SubjectName() string }
