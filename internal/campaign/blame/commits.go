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

// This file finds the commit that has brought a failure. It narrows the suspects down as git bisect does, and reverts
// the last ones in the working tree. The hunks are sought there, so that their lines and their runs are those of today.

// A bisection looks for the guilty commit of one case.
type bisection struct {
	*history
	*inquiry

	outcomes map[string]rerun.Outcome // by the hash of a commit
	// onlyExact is as in a search. With freshSeeds, a commit passes only if those do too.
	onlyExact, freshSeeds bool

	left    []*commit // the suspects that the last attempt could not rule out
	passing *commit   // the last one that has passed in that attempt, or nil
}

const (
	// maxSkipped is the number of commits without a result after which a bisection gives up. Beyond some age, no commit
	// can read today's scenarios.
	maxSkipped = 8
	// fewSuspects is the number of commits that take fewer builds if each is reverted, than with a further bisection.
	fewSuspects = 3
)

// errInnocent says that the failure does not depend on a commit, or that the experiment cannot show that it does.
var errInnocent = errors.New("no single commit can be reverted so that it passes")

// run returns the guilty commit with its hunks, or a clause that says why nothing is blamed. HEAD is known to have the
// failure, or a cause of it. The base is built only if no commit is guilty, since that build may take the longest.
func (s *bisection) run() (*solution, error) {
	base := s.base.Commit
	if len(s.suspects) == 0 {
		return nil, olderError{error: fmt.Errorf("%w since %.8s", errUnchanged, base), certain: true}
	}
	found, err := s.attempt()
	if err != nil && s.outcome(base) == rerun.Fail {
		s.onlyExact, s.outcomes = true, map[string]rerun.Outcome{}
		if s.outcome(base) == rerun.Fail {
			return nil, s.whyBaseFails()
		}
		found, err = s.attempt()
	}
	// A harmless commit may have shifted the schedule, so that the saved case misses the bug in the earlier ones.
	if mayBeShifted(err) && !s.onlyExact {
		s.freshSeeds, s.outcomes = true, map[string]rerun.Outcome{}
		if s.outcome(base) == rerun.Fail {
			return nil, olderError{error: fmt.Errorf("%.8s fails too, with other seeds", base)}
		}
		found, err = s.attempt()
	}
	if err != nil && !mayBeShifted(err) {
		found, err = s.blameAllSince()
	}
	if err != nil {
		return nil, err
	}
	return s.latest(found), nil
}

func mayBeShifted(err error) bool {
	older, ok := errors.AsType[olderError](err)
	return ok && !older.certain
}

// whyBaseFails returns the result for a case that fails on the base, with the present fixtures if these build there.
func (s *bisection) whyBaseFails() error {
	if s.runOn(s.base.Commit, false) == rerun.Pass {
		return fmt.Errorf("%.8s passes as it was, but fails with the present files that have no suspects", s.base.Commit)
	}
	return olderError{error: fmt.Errorf("%.8s fails too", s.base.Commit), certain: true}
}

// attempt looks for a commit without which the working tree passes. The newest one comes first: it is the likeliest,
// and takes a single build.
func (s *bisection) attempt() (*solution, error) {
	s.left, s.passing = s.suspects, nil
	if len(s.left) > fewSuspects && !s.left[0].isMerge() && s.without(s.left[0]) == rerun.Pass {
		if found, err := s.blameCommit(s.left[0]); err == nil {
			return found, nil
		}
	}
	for skipped := 0; len(s.left) > fewSuspects && skipped < maxSkipped && s.ctx.Err() == nil; {
		c := s.next()
		if c == nil {
			break
		}
		switch s.outcome(c.Hash) {
		case rerun.Fail:
			s.left = slices.DeleteFunc(slices.Clone(s.left), func(other *commit) bool { return !c.ancestors[other] })
		case rerun.Pass:
			s.left = slices.DeleteFunc(slices.Clone(s.left), func(other *commit) bool { return c.ancestors[other] })
			s.passing = c
		case rerun.Unresolved:
			skipped++
		}
	}
	return s.blameOneOf(s.left[:min(len(s.left), maxSkipped)])
}

// next chooses an untried commit that divides the suspects that are left, or nil. Recent ones are the likeliest and the
// quickest to build, so they weigh more. A commit whose result may come from an edit that is gone is the last choice.
func (s *bisection) next() (best *commit) {
	least := math.Inf(1)
	for _, c := range s.commits {
		if _, isTried := s.outcomes[c.Hash]; isTried || !c.isMerge() && !slices.Contains(s.left, c) {
			continue
		}
		var with, without float64
		for _, suspect := range s.left {
			if weight := 1 / float64(2+slices.Index(s.suspects, suspect)); c.ancestors[suspect] {
				with += weight
			} else {
				without += weight
			}
		}
		imbalance := math.Abs(with-without) / (with + without)
		if c.hasRevertedEdit() {
			imbalance++
		}
		if with > 0 && without > 0 && imbalance < least {
			best, least = c, imbalance
		}
	}
	return best
}

// outcome runs the case on a commit. That gets the present fixtures, so that less is compiled, unless they need later
// code.
func (s *bisection) outcome(hash string) rerun.Outcome {
	outcome, ok := s.outcomes[hash]
	if !ok {
		outcome = s.runOn(hash, true)
		if outcome == rerun.Unresolved {
			outcome = s.runOn(hash, false)
		}
		s.outcomes[hash] = outcome
	}
	return outcome
}

func (s *bisection) runOn(hash string, withFixtures bool) rerun.Outcome {
	return s.runWithout(s.once(fmt.Sprint(hash, withFixtures), func() *change {
		return s.e.readTree(s.ctx, s.base.At(hash), withFixtures)
	}))
}

// without runs the case on the working tree without a commit.
func (s *bisection) without(c *commit) rerun.Outcome { return s.runWithout(s.reverted(c)) }

// runWithout runs the case without all hunks of a change.
func (s *bisection) runWithout(ch *change) rerun.Outcome {
	if ch.err != nil {
		return rerun.Unresolved
	}
	t := s.open(ch)
	t.onlyExact = s.onlyExact
	outcome := t.outcome(nil)
	if outcome == rerun.Pass && s.freshSeeds {
		if count, _ := t.sample(nil, slices.Index(looks, DecisiveSeeds)); count.Hits > 0 { // An error leaves no hits.
			return rerun.Fail
		}
	}
	return outcome
}

func (s *bisection) reverted(c *commit) *change {
	return s.once(c.Hash+" reverted", func() *change {
		reverted, err := s.base.Revert(s.ctx, c.Commit)
		ch := s.e.newChange(c.Hash+" reverted", reverted.Change, err)
		ch.hasLaterEdits = reverted.HasLaterEdits
		return ch
	})
}

// blameOneOf reverts some commits in turn, until one is guilty. Those come last that take more builds: merges, and
// commits that cannot be reverted as a whole.
func (s *bisection) blameOneOf(commits []*commit) (*solution, error) {
	var postponed []*commit
	err := errInnocent
	try := func(c *commit) *solution {
		found, why := s.blameCommit(c)
		if mayBeShifted(why) {
			err = why
		}
		return found
	}
	for _, c := range commits {
		switch {
		case c.isMerge() || s.without(c) == rerun.Unresolved:
			postponed = append(postponed, c)
		case s.without(c) == rerun.Fail:
		case postponed != nil && s.isBeforeMistake(c, postponed):
		default:
			if found := try(c); found != nil {
				return found, nil
			}
		}
	}
	for i, c := range postponed {
		if s.isBeforeMistake(c, postponed[:i]) {
			continue
		}
		if found := try(c); found != nil {
			return found, nil
		}
	}
	return nil, err
}

// isBeforeMistake reports whether a commit passes, while one of some later ones may be guilty. Reverting the commit may
// then cure the failure only because that removes the call of what has been broken since.
func (s *bisection) isBeforeMistake(c *commit, others []*commit) bool {
	isLater := func(other *commit) bool { return !other.isMerge() && other.ancestors[c] }
	return slices.ContainsFunc(others, isLater) && s.outcome(c.Hash) == rerun.Pass
}

// blameCommit looks for the guilty hunks in a commit. If reverting that also reverts others, the commit itself must
// fail, and its parents must pass.
func (s *bisection) blameCommit(c *commit) (*solution, error) {
	ch := s.reverted(c)
	if ch.err != nil {
		return nil, ch.err
	}
	doesNotPass := func(parent string) bool { return s.outcome(parent) != rerun.Pass }
	if (c.isMerge() || ch.hasLaterEdits) &&
		(slices.ContainsFunc(c.Parents, doesNotPass) || s.outcome(c.Hash) != rerun.Fail) {
		return nil, errInnocent
	}
	found, err := s.open(ch).run()
	if err != nil {
		return nil, err
	}
	found.commit, found.Commit, found.Subject = c, c.Hash, c.Subject
	found.Evidence += " The base is the working tree without the commit."
	found.Base = ""
	if len(c.Parents) > 0 {
		found.Base = c.Parents[0]
	}
	return found, nil
}

// blameAllSince looks for the guilty hunks among all edits since a commit that has passed, or else since the base. It
// is for a guilty commit that later ones build on, or that the bisection has missed.
func (s *bisection) blameAllSince() (*solution, error) {
	since := s.base.Commit
	if s.passing != nil {
		since = s.passing.Hash
	}
	ch := s.once(since, func() *change { return s.e.readChange(s.ctx, s.base.At(since)) })
	var found *solution
	err := ch.err
	if err == nil {
		found, err = s.open(ch).run()
	}
	if err == nil || s.outcome(since) != rerun.Pass || len(s.left) == 0 {
		return found, err
	}
	// A commit has passed, so the failure is not old, whatever err says.
	return nil, fmt.Errorf("%.8s passes, and the bisection has led to %.8s %q, but no hunk is confirmed: %s",
		since, s.left[0].Hash, s.left[0].Subject, err.Error())
}

// latest returns the solution with the newest guilty commit among those that have edited the guilty lines. A mistake
// that was reverted and made again belongs to the second commit.
func (s *bisection) latest(found *solution) *solution {
	var candidates []*commit
	for _, c := range s.commits {
		if c == found.commit {
			break
		}
		isEdited := func(h finding.Hunk) bool {
			// Of hunks outside functions, such as imports, only the first may be the mistake.
			return (slices.Contains(c.functions, h.Function) || h.Function == "" && h == found.Hunks[0]) &&
				s.reverted(c).touches(h, s.e.Dir)
		}
		// A merge has the lines of all commits that it brings.
		if c.delta != 0 && (found.commit == nil || !c.isMerge()) && len(candidates) < maxSkipped &&
			slices.ContainsFunc(found.Hunks, isEdited) {
			candidates = append(candidates, c)
		}
	}
	if later, err := s.blameOneOf(candidates); err == nil {
		return later
	}
	return found
}

// readTree returns a change whose only subset is a commit, with its own fixtures or with those of the working tree.
func (e *Experiment) readTree(ctx context.Context, base *gitbase.Base, withFixtures bool) *change {
	c := &change{e: e, commit: base.Commit + " whole"}
	c.Change, c.err = base.Change(ctx)
	has := func(h *gitbase.Hunk) bool { return withFixtures && e.roleOf(c.Change, h.File) == Fixture }
	c.subsets = map[string]*gitbase.Subset{fmt.Sprint(set(nil)): {Change: c.Change, Has: has}}
	return c
}
