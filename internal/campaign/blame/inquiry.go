package blame

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"gyre/internal/campaign/rerun"
	"gyre/internal/finding"
	"gyre/internal/gitbase"
)

// An inquiry is the experiment for one case, with what its searches share.
type inquiry struct {
	e       *Experiment
	ctx     context.Context
	c       Case
	finding int // its number

	record      *record // nil until the first search is opened
	isCommitted bool    // the base of the change has the failure too
	last        *search // the one that was opened last
	result      *finding.Blame
}

// open returns a new search in a change.
func (q *inquiry) open(ch *change) *search {
	if q.record == nil {
		q.record = q.e.openRecord(q.e.change().commit, q.c)
	}
	q.last = &search{
		change: ch, c: q.c, ctx: q.ctx, budget: q.e.budget, record: q.record, isCommitted: q.isCommitted,
		trials:   map[*gitbase.Subset]*trial{},
		progress: func(step string) { q.e.step.Store(new(fmt.Sprintf("finding %d: %s", q.finding, step))) },
	}
	return q.last
}

// tryCure sets the result if hunks that are already guilty cause this failure too, and reports whether it is known.
func (q *inquiry) tryCure() bool {
	if !q.result.IsKnown() {
		if found := q.cure(); found != nil {
			q.result = found.explain()
		}
	}
	return q.result.IsKnown()
}

// search sets the result by searching the change, and then the history.
func (q *inquiry) search() {
	e := q.e
	b := &finding.Blame{Base: e.change().commit}
	found, err := q.searchChangeAndHistory(b)
	switch older, isOlder := errors.AsType[olderError](err); {
	case err == nil:
		isSame := func(other *solution) bool { return other.Key() == found.Key() }
		if e.Found != nil && !slices.ContainsFunc(e.solutions, isSame) {
			e.Found(new(found.Blame))
		}
		e.solutions, b = append(e.solutions, found), found.explain()
	case errors.Is(context.Cause(q.ctx), context.Canceled):
		b.Inconclusive = "the experiment was interrupted" + q.last.progressSoFar(e.Dir) + e.howToGoOn()
	case q.ctx.Err() != nil:
		b.Inconclusive = context.Cause(q.ctx).Error() + q.last.progressSoFar(e.Dir) + e.howToGoOn()
	default:
		b.Inconclusive, b.Old = err.Error(), isOlder && older.certain
	}
	q.result = b
}

// searchChangeAndHistory returns the guilty hunks, or a clause that says why there are none. It sets the Base of b to
// the oldest commit that was to be tried.
func (q *inquiry) searchChangeAndHistory(b *finding.Blame) (*solution, error) {
	if err := q.e.change().err; err != nil {
		return nil, err
	}
	s := q.open(q.e.change())
	s.version(union(s.suspects, s.change.tests)) // The working tree is the quickest of its equals to build.
	found, first := s.run()
	older, isOlder := errors.AsType[olderError](first)
	if !isOlder || q.e.Since == nil || q.ctx.Err() != nil {
		return found, first
	}
	h := q.e.history()
	err := h.err
	if err == nil {
		b.Base, q.isCommitted = h.base.Commit, older.certain
		found, err = (&bisection{history: h, inquiry: q, outcomes: map[string]rerun.Outcome{}}).run()
	}
	switch isUnchanged := errors.Is(err, errUnchanged); {
	case isUnchanged && !older.certain:
		err = first
	case err != nil && !isUnchanged && (h.err != nil || !errors.Is(first, errUnchanged)):
		err = fmt.Errorf("%s, and %w", first.Error(), err)
	}
	return found, err
}

// An olderError says that the cause of a failure may be older than a base.
type olderError struct {
	error
	certain bool // no edit since the base is needed for it
}

func (e olderError) Unwrap() error { return e.error }

var errUnchanged = errors.New("the code has not changed")
