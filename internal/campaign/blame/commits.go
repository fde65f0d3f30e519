package blame

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"gyre/internal/campaign/rerun"
	"gyre/internal/finding"
	"gyre/internal/gitbase"
)

// This file finds the commit that has brought a failure, as git bisect does. Its hunks are then sought in the working
// tree, by reverting them there, so that their lines and their runs are those of today.

// A history has the commits between a base and HEAD, with what the searches of all cases share.
type history struct {
	base *gitbase.Base
	err  error // why nothing else is known
	// commits has those that change a suspect or a test, newest first. The base comes last.
	commits []gitbase.Commit
	guilty  []int // the indexes of those that have been blamed

	trees, reverts, since map[int]*change
}

func (e *Experiment) readHistory(ctx context.Context) *history {
	h := &history{trees: map[int]*change{}, reverts: map[int]*change{}, since: map[int]*change{}}
	h.base, h.err = e.Since(ctx)
	if h.err != nil {
		return h
	}
	h.commits, h.err = h.base.Later(ctx)
	matters := func(path string) bool {
		return e.roleOf(&gitbase.Change{Root: h.base.Root()}, &gitbase.File{NewPath: path}) != Fixture
	}
	h.commits = slices.DeleteFunc(h.commits, func(c gitbase.Commit) bool { return !slices.ContainsFunc(c.Paths, matters) })
	h.commits = append(h.commits, gitbase.Commit{Hash: h.base.Commit})
	return h
}

func once(cache map[int]*change, i int, read func() *change) *change {
	if cache[i] == nil {
		cache[i] = read()
	}
	return cache[i]
}

// A bisection looks for the guilty commit of one case.
type bisection struct {
	*history
	open func(ch *change) *search
	e    *Experiment
	ctx  context.Context

	outcomes map[int]rerun.Outcome
	// onlyExact is as in a search. With freshSeeds, a commit passes only if those do too.
	onlyExact, freshSeeds bool
}

// maxSkipped is the number of commits without a result after which a bisection gives up. Beyond some age, no commit can
// read today's scenarios.
const maxSkipped = 8

// run fills in b, or returns a clause that says why no commit is blamed. HEAD is known to have the failure, or a cause
// of it.
func (s *bisection) run(b *finding.Blame) error {
	oldest := len(s.commits) - 1
	b.Base = s.base.Commit
	if oldest == 0 {
		return olderError{error: fmt.Errorf("%w since %.8s", errUnchanged, b.Base), certain: true}
	}
	for _, i := range s.guilty { // One mistake often has many findings.
		if s.blameCommit(b, i) == nil {
			return nil
		}
	}
	if s.outcome(oldest) == rerun.Fail {
		s.onlyExact, s.outcomes = true, map[int]rerun.Outcome{}
		if s.outcome(oldest) == rerun.Fail {
			return olderError{error: fmt.Errorf("%.8s fails too", b.Base), certain: true}
		}
	}
	failing, passing := s.narrow(0, oldest)
	err := s.blameRange(b, failing, passing)
	// A harmless commit may have shifted the schedule, so that the saved case misses the bug in the earlier ones.
	if older := (olderError{}); errors.As(err, &older) && !older.certain && !s.onlyExact {
		s.freshSeeds, s.outcomes = true, map[int]rerun.Outcome{}
		if s.outcome(oldest) == rerun.Fail {
			return olderError{error: fmt.Errorf("%.8s fails too, with other seeds", s.base.Commit)}
		}
		if from, to := s.narrow(failing, oldest); to != passing {
			return s.blameRange(b, from, to)
		}
	}
	return err
}

// outcome runs the case on a commit. That is built as it was, with its own fixtures and tests.
func (s *bisection) outcome(i int) rerun.Outcome {
	if outcome, ok := s.outcomes[i]; ok {
		return outcome
	}
	t := s.open(once(s.trees, i, func() *change { return readTree(s.ctx, s.base.At(s.commits[i].Hash)) }))
	outcome := rerun.Unresolved
	if t.change.err == nil {
		t.onlyExact = s.onlyExact
		outcome = t.outcome(nil)
	}
	if outcome == rerun.Pass && s.freshSeeds {
		if count, _ := t.sample(nil, slices.Index(looks, DecisiveSeeds)); count.Hits > 0 { // An error leaves no hits.
			outcome = rerun.Fail
		}
	}
	s.outcomes[i] = outcome
	return outcome
}

// narrow moves the indexes of a commit that fails and of an older one towards each other. The commits that are left
// between them have no result.
func (s *bisection) narrow(failing, passing int) (int, int) {
	for skipped := 0; skipped < maxSkipped && s.ctx.Err() == nil; {
		i, ok := s.next(failing, passing)
		if !ok {
			break
		}
		switch s.outcome(i) {
		case rerun.Fail:
			failing = i
		case rerun.Pass:
			passing = i
		case rerun.Unresolved:
			skipped++
		}
	}
	return failing, passing
}

// next chooses an untried commit between two others, among the newest that no skipped one separates. Recent commits are
// the likeliest, and the quickest to build. So it takes the first two in turn, and then the geometric mean.
func (s *bisection) next(failing, passing int) (i int, ok bool) {
	isTried := func(i int) bool {
		_, tried := s.outcomes[i]
		return tried
	}
	first := failing + 1
	for first < passing && isTried(first) {
		first++
	}
	end := first
	for end < passing && !isTried(end) {
		end++
	}
	if first <= 2 {
		return first, first < end
	}
	return min(max(int(math.Round(math.Sqrt(float64((first-1)*end)))), first), end-1), first < end
}

// blameRange looks for the guilty hunks in the commits from failing up to, but not including, passing.
func (s *bisection) blameRange(b *finding.Blame, failing, passing int) error {
	for i := failing; i < min(passing, failing+maxSkipped); i++ {
		err := s.blameCommit(b, i)
		if older := (olderError{}); err == nil || errors.As(err, &older) && !older.certain && passing == failing+1 {
			return err
		}
	}
	// Later commits build on the guilty one, or have a cause of their own.
	ch := once(s.since, passing, func() *change { return s.e.readChange(s.ctx, s.base.At(s.commits[passing].Hash)) })
	err := ch.err
	b.Base = ch.commit
	if err == nil {
		err = s.open(ch).run(b, s.e.Dir)
	}
	if err == nil || s.outcomes[passing] != rerun.Pass {
		return err
	}
	// A commit has passed, so the failure is not old, whatever err says.
	c := s.commits[failing]
	return fmt.Errorf("%.8s passes and %.8s %q fails, but no hunk is confirmed: %s",
		b.Base, c.Hash, c.Subject, err.Error())
}

// blameCommit looks for the guilty hunks in the i-th commit.
func (s *bisection) blameCommit(b *finding.Blame, i int) error {
	commit := s.commits[i]
	ch := once(s.reverts, i, func() *change {
		reverted, err := s.base.Revert(s.ctx, commit)
		return s.e.newChange(commit.Hash+" reverted", reverted, err)
	})
	err := ch.err
	if err == nil {
		err = s.open(ch).run(b, s.e.Dir)
	}
	if err != nil {
		return err
	}
	b.Base, b.Commit, b.Subject = s.commits[i+1].Hash, commit.Hash, commit.Subject
	b.Evidence += " The base is the working tree without the commit."
	if !slices.Contains(s.guilty, i) {
		s.guilty = append(s.guilty, i)
	}
	return nil
}

// readTree returns a change whose only subset is the base with all of its files.
func readTree(ctx context.Context, base *gitbase.Base) *change {
	c := &change{commit: base.Commit + " whole"}
	c.Change, c.err = base.Change(ctx)
	none := &gitbase.Subset{Change: c.Change, Has: func(*gitbase.Hunk) bool { return false }}
	c.subsets = map[string]*gitbase.Subset{fmt.Sprint(set(nil)): none}
	return c
}
