package campaign

import (
	"context"
	"iter"
	"math"

	"gyre/internal/finding"
	"gyre/internal/surroundings"
)

// A Subject is what a campaign tests. C is its type of case: all that is needed to repeat one run, such as a scenario
// or a schedule. A subject runs cases. It neither touches the saved files nor decides what is excused. Unless the
// campaign is ReplayOnly, its subject must be a [Searcher].
//
// Replay and the Run functions of rounds are called on the workers, several at a time. Calls of the other methods never
// overlap with each other.
type Subject[C any] interface {
	// Decode returns the case in a saved file. An error means that the file is damaged, unless it is ErrNotSelected or
	// ErrForeign. A case that is intact but no longer fits the code is no error: its replay has a Doubt. Decode may
	// complete file.Source, for example if only the content says whether the finding is known.
	Decode(file *finding.Saved) (C, error)
	// Replay runs a saved case.
	Replay(ctx context.Context, saved C) Result[C]
	// Around proposes cases like a saved one whose replay has not shown its finding. A small change of the code can make
	// the saved case just miss the bug, so they must pass too before it counts as fixed.
	Around(ctx context.Context, saved C) Round[C]
	// Unfinished returns what the subject owed and has not done. It is called once, after the search.
	Unfinished() []Problem
}

// A Searcher is a subject that also proposes new cases, and turns their failures into files. Shrink and Explain are
// called on the workers, and so is Encode if Shrink calls its checkpoint.
type Searcher[C any] interface {
	Subject[C]

	// Rounds proposes the cases of the search. The campaign finishes each round before it asks for the next. ctx ends
	// when the search must.
	Rounds(ctx context.Context) iter.Seq[Round[C]]

	// HasCause reports whether f, whose cause is Unshrunk, has a cause with the same symptom that has been seen before.
	// It spares the campaign the shrinking of every failure of a frequent bug.
	HasCause(ctx context.Context, f *Failure[C], cause finding.Cause) bool
	// Shrink makes f.Case smaller, and updates f.Occurrence. If ctx ends first, the cause may stay Unshrunk. It may call
	// checkpoint whenever f holds a smaller case that would be worth having if the process were killed.
	Shrink(ctx context.Context, f *Failure[C], checkpoint func())
	// Explain adds to f.Case what its report needs, such as a trace. It is called only for failures that are shown.
	Explain(ctx context.Context, f *Failure[C])

	// Path proposes the path of a new file for f. The campaign never overwrites another file there.
	Path(f *Failure[C]) string
	// Encode returns the text of the file for f.
	Encode(f *Failure[C], file File) (string, error)
}

// Surrounded is implemented by subjects whose runs depend on more than their case. Their files record on what, and a
// file that passes in other surroundings is stale. Both methods may return nil.
type Surrounded[C any] interface {
	// SurroundingsOf returns those of a failure that has been investigated.
	SurroundingsOf(f *Failure[C]) *surroundings.Record
	// SurroundingsNow returns those in which a saved case has been replayed, in the terms of its record.
	SurroundingsNow(saved C, then *surroundings.Record) *surroundings.Record
}

// A Concluder is a subject with failures that no single run shows, such as a rate that has risen.
type Concluder[C any] interface {
	// Conclude returns those failures. It is called once, after the search and before Unfinished. If one has
	// Occurrence.Counts, the subject has compared it with the base.
	Conclude(ctx context.Context) Result[C]
}

// A File says what a subject must write besides the case.
type File struct {
	Path   string
	Record finding.Record // to be inserted into the text
	Old    string         // the text that is replaced, whose notes must stay; empty for a new file
}

// A Round is a number of runs that do not depend on each other.
type Round[C any] struct {
	From, Count uint64 // it has the runs from From to Count-1; Count may be Unlimited
	// Run does the n-th run, or a batch of them. Calls are concurrent, but at most two epochs of harness.Hunt ahead of the
	// results that have been merged.
	Run func(n uint64) Result[C]
	// First marks the rounds with the runs that every campaign owes, such as the first run of each test. They come before
	// all others and, without Campaign.ReplayFirst, before the replays. The time limit does not apply to them.
	First bool
	// AfterInvestigations marks a round that builds on what investigating the earlier failures shows. From this round on,
	// failures no longer wait for the end of the search.
	AfterInvestigations bool
}

// Unlimited is the Count of a round that ends only with a result that is Last, or with the search.
const Unlimited = math.MaxUint64

// A Result is what one call of a subject has shown.
type Result[C any] struct {
	Failures []*Failure[C] // all that went wrong, not only the first
	Problems []Problem
	// Doubt is for replays and the runs around them. It says why the run is no evidence that the saved finding is gone.
	Doubt string
	// Evidence is for replays. If there is no Doubt, it may say how Gyre can tell that the finding is fixed.
	Evidence string
	// NotRun is for replays. It means that the saved case has not been run, and so has no state. Unless the user has
	// excluded the case, a Problem must say so, here or in Unfinished.
	NotRun bool
	// Cause is for replays and the runs around them, if files need not record their cause. Unless it is zero, the run has
	// shown that the file is about this cause. What has excused the file does not apply to another cause.
	Cause finding.Cause

	Last bool  // the round has no further runs, but those that have begun count
	Halt bool  // no further run is possible, of any round; a Problem must say why
	Err  error // the campaign cannot go on; the rest of the result is ignored

	// Merge, if set, lets the subject learn from the result. Results are merged in the order of their runs, before their
	// failures are looked at. It may change the result. An error ends the campaign.
	Merge func(r *Result[C]) error
	// Commit, if set, is called once the failures of this result and of all earlier ones are safely recorded. That is the
	// moment to count the run in a journal. It is not called for a run that a resumed campaign must repeat.
	Commit func() error
}

// A Failure is one way in which a case fails.
type Failure[C any] struct {
	// Occurrence describes it. If only shrinking can tell what the failure needs, its cause is Unshrunk. The campaign sets
	// Base and OnBase, and File, unless the subject knows that a file which is not selected has this failure.
	finding.Occurrence
	Case C

	// NeedsNoFile means that every campaign meets the failure without a search, so that it is saved only to be accepted.
	NeedsNoFile bool
	// Urgent means that its investigation must not wait for the end of the search, because each further failure like it
	// is costly until its cause is known.
	Urgent bool

	// Origin is written to its file, as finding.Record.Origin.
	Origin string

	// Deciding names the operations whose order decides the failure, if Explain has found them.
	Deciding []finding.Operation

	// Retracted is set by Shrink if the failure came from a cheap form of its run, and the real run does not have it. It
	// holds what that run has shown instead, of which Failures, Err and Merge count.
	Retracted *Result[C]

	// These are for the failure of a replay.
	Outdated bool // the file no longer fits the code exactly, and should get this case
	Replaces bool // like Outdated, but the file gets this case even without Campaign.Refresh, unless it is accepted
	Renamed  bool // it is probably the file's finding, although an edit of the code has changed its cause

	// The campaign sets the rest.
	Finding finding.Finding // as it stood when the failure was recorded
	SameAs  *Failure[C]     // an earlier failure that the same operations decide, and that is listed with this one; or nil
	Saving  Saving
	SaveErr error
	// If a new file could not be written, these are its path and its text, for the user to save.
	UnsavedFile, UnsavedText string

	stage stage
}

// Saving says how a failure is related to its file.
type Saving int

// The ways in which a failure can have a file.
const (
	NotSaved   Saving = iota
	NewlySaved        // the campaign has written a new file
	Replayed          // the failure is that of a saved file
	Refreshed         // the campaign has replaced the case in a saved file
)
