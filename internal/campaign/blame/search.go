package blame

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"gyre/internal/campaign/rerun"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gitbase"
)

// A search looks for the guilty hunks of one case in one change.
type search struct {
	*change
	c        Case
	ctx      context.Context
	progress func(step string)
	budget   *budget
	record   *record

	isCommitted bool // a later base has the failure too

	tests    set  // those of the change, or none if the search uses the tests of the base
	floor    set  // the hunks that are in every subset
	hasFloor bool // the floor is known to lack the failure
	// onlyExact means that the floor fails around the saved case, so that such failures say nothing about a subset.
	onlyExact bool

	fewest set // the smallest set so far with which the saved case fails on the floor

	trials  map[*gitbase.Subset]*trial
	built   *gitbase.Subset // what program is
	program rerun.Version
}

// A trial is what is known about one subset.
type trial struct {
	*answers
	err error // why none of its runs counts
}

// trial returns the record of the floor with the given hunks.
func (s *search) trial(hunks set) *trial {
	subset := s.version(union(s.floor, hunks))
	if s.trials[subset] == nil {
		t := &trial{answers: s.record.of(s.digest(subset))}
		if t.Unusable != "" {
			t.err = errors.New(t.Unusable)
		}
		s.trials[subset] = t
	}
	return s.trials[subset]
}

// build makes s.program the floor with the given hunks, and reports whether it could.
func (s *search) build(hunks set) bool {
	t, subset := s.trial(hunks), s.version(union(s.floor, hunks))
	if t.err == nil {
		s.budget.endIfSpent()
		t.err = s.ctx.Err()
	}
	if t.err == nil && s.built != subset {
		step := fmt.Sprintf("commit %.8s", s.commit)
		if applied := union(s.floor, hunks).without(s.tests); len(s.hunks) > 0 {
			step = fmt.Sprintf("%d of %s", len(applied), cli.Plural(len(s.suspects), "hunk"))
		}
		s.progress(step)
		s.built = subset
		var err error
		s.program, err = s.c.Build(s.ctx, subset)
		s.budget.spendOnBuild(subset, err)
		if err != nil {
			s.note(t, err, nil)
		}
	}
	return t.err == nil
}

// note records the result of a build or of some runs, which is either err or what add puts into t. It records nothing
// once the experiment has ended, because a run that was cut short has neither passed nor failed.
func (s *search) note(t *trial, err error, add func()) {
	t.err = cmp.Or(err, s.ctx.Err())
	switch {
	case s.ctx.Err() != nil:
		return
	case err != nil:
		t.Unusable = err.Error()
	default:
		add()
	}
	s.record.save()
}

// countWork returns a function that charges the budget with the work that s.program has done since this call.
func (s *search) countWork() (done func()) {
	before := s.program.Work()
	return func() { s.budget.spend(s.program.Work() - before) }
}

// ask returns the outcome of a replay of the floor with the given hunks, which it makes only once.
func (s *search) ask(
	hunks set, result **rerun.Outcome, replay func(rerun.Version, context.Context) (rerun.Outcome, error),
) rerun.Outcome {
	t := s.trial(hunks)
	if *result == nil && s.build(hunks) {
		defer s.countWork()()
		outcome, err := replay(s.program, s.ctx)
		s.note(t, err, func() { *result = &outcome })
	}
	if t.err != nil {
		return rerun.Unresolved
	}
	return **result
}

// replay returns the outcome of the saved case.
func (s *search) replay(hunks set) rerun.Outcome {
	outcome := s.ask(hunks, &s.trial(hunks).Exact, rerun.Version.Replay)
	if outcome == rerun.Fail && s.hasFloor && len(hunks) > 0 && (s.fewest == nil || len(hunks) < len(s.fewest)) {
		s.fewest = slices.Clone(hunks)
	}
	return outcome
}

// progressSoFar returns a clause, after a semicolon, that says how far a search has come that was cut short. It returns
// "" if s is nil, or has ruled out nothing.
func (s *search) progressSoFar(dir string) string {
	if s == nil || s.fewest == nil || len(s.fewest) >= len(s.suspects) {
		return ""
	}
	var names []string
	for _, h := range s.describe(s.fewest, dir) {
		names = append(names, h.String())
	}
	return fmt.Sprintf("; so far, the saved case fails with only %d of %s, which fresh seeds have yet to confirm: %s",
		len(s.fewest), cli.Plural(len(s.suspects), "hunk"), cli.Few(names))
}

// outcome returns Fail if the saved case or one around it fails, and Pass only if the saved case itself passes.
func (s *search) outcome(hunks set) rerun.Outcome {
	exact := s.replay(hunks)
	if exact == rerun.Fail || s.onlyExact || !s.works(hunks) {
		return exact
	}
	if around := s.ask(hunks, &s.trial(hunks).Around, rerun.Version.Around); around != rerun.Pass {
		return around
	}
	return exact
}

func (s *search) failsExactly(hunks set) bool { return s.replay(hunks) == rerun.Fail }
func (s *search) fails(hunks set) bool        { return s.outcome(hunks) == rerun.Fail }
func (s *search) passes(hunks set) bool       { return s.outcome(hunks) == rerun.Pass }

// works reports whether a subset builds and has a run that is resolved. Half of a refactoring often has none.
func (s *search) works(hunks set) bool {
	if s.replay(hunks) != rerun.Unresolved {
		return true
	}
	resolved, _ := s.sample(hunks, 0) // After an error there are no runs.
	return resolved.Runs > 0
}

// whyUnresolved returns a clause about a subset that neither passes nor fails.
func (s *search) whyUnresolved(hunks set) error {
	return cmp.Or(s.trial(hunks).err, errors.New("it fails in another way, or has no verdict"))
}

// run returns the guilty hunks, or a clause that says why the experiment is inconclusive.
func (s *search) run() (*solution, error) {
	s.tests = s.change.tests
	found, err := s.blame()
	if err == nil || s.tests == nil {
		return found, err
	}
	// A changed test may demand what only the change provides, and so fail on the base. The old test can still tell.
	s.floor, s.hasFloor, s.onlyExact, s.tests = nil, false, false, nil
	if s.fails(s.change.tests) && s.passes(nil) {
		if found, err := s.blame(); err == nil {
			found.Evidence += " These runs have the tests of the base."
			return found, nil
		}
	}
	return nil, err
}

// blame is like run, with the tests that s has.
func (s *search) blame() (*solution, error) {
	all := union(s.suspects, s.tests)
	if len(all) == 0 {
		return nil, olderError{error: fmt.Errorf("%w since %.8s", errUnchanged, s.commit), certain: true}
	}
	if s.outcome(all) == rerun.Unresolved {
		return nil, fmt.Errorf("the working tree cannot be checked: %w", s.whyUnresolved(all))
	}
	if s.passes(all) {
		return nil, errors.New("the failure does not occur in a fresh build of the working tree, " +
			"so what has failed may have been built from other source")
	}
	if err := s.chooseFloor(); err != nil {
		return nil, err
	}
	suspects := all.without(s.floor)
	causes, rest, err := s.isolate(suspects)
	if err == nil {
		err = s.confirmCure(suspects, rest)
	}
	if err != nil {
		return nil, err
	}
	var guilty, failing set
	for _, c := range causes {
		guilty, failing = union(guilty, c.failing, c.reverted), union(failing, c.failing)
		if !slices.ContainsFunc(s.guilty, func(known set) bool { return slices.Equal(known, c.failing) }) {
			s.guilty = append(s.guilty, c.failing)
		}
	}
	if code := guilty.without(s.tests); len(code) > 0 { // The tests have only had to follow it.
		guilty = code
	}
	dependents := guilty.without(failing)
	b := finding.Blame{Base: s.commit, Of: max(len(s.suspects), len(guilty)), Evidence: s.evidence(causes, guilty, rest)}
	b.Hunks = append(s.describe(guilty.without(dependents), s.e.Dir), s.describe(dependents, s.e.Dir)...)
	if len(b.Hunks) == 0 {
		return nil, errors.New("no part of the change that fails by itself does so beside the others")
	}
	return &solution{Blame: b, search: s, rest: rest, causes: len(causes)}, nil
}

// chooseFloor finds the smallest subset, which must pass. It is the base with the tests of the change, and with the
// hunks without which these or the fixtures do not work.
func (s *search) chooseFloor() error {
	var needed set
	if !s.works(s.tests) {
		needed = s.minimize(s.suspects, func(hunks set) bool { return s.works(union(s.tests, hunks)) })
	}
	floor := union(s.tests, needed)
	if needed != nil && s.failsExactly(floor) && s.replay(nil) == rerun.Pass {
		floor = nil // The hunks that some new test needs may be the ones that break an old test.
	}
	s.onlyExact = s.fails(floor)
	switch {
	case !s.onlyExact && !s.lacksFailure(floor):
		return fmt.Errorf("%.8s cannot be checked: %w", s.commit, s.whyUnresolved(floor))
	case s.lacksFailure(floor) && s.fails(union(s.suspects, s.tests)):
		s.floor, s.hasFloor = floor, true
		return nil
	}
	s.onlyExact = false
	return s.whyFloorFails(needed)
}

// whyFloorFails returns the result of a search whose smallest subset fails. That has the tests and the needed hunks.
func (s *search) whyFloorFails(needed set) error {
	switch {
	case s.fails(nil):
		return olderError{error: fmt.Errorf("%.8s fails too", s.commit), certain: true}
	case needed != nil:
		return fmt.Errorf("it fails with the least of the change that works, which has %s",
			cli.Plural(len(needed), "hunk"))
	case s.isCommitted && s.trial(nil).err != nil: // Only the present tests can check the old code.
		return olderError{error: fmt.Errorf("%.8s fails too, with the present tests", s.commit), certain: true}
	}
	return olderError{error: fmt.Errorf("%.8s fails too once it has the tests of the change, "+
		"so the cause is older or lies in these tests", s.commit)}
}

// maxSets is the number of independent causes of one failure that a search looks for.
const maxSets = 3

// A cause is a part of the change that suffices for the failure. Its two sets differ if other hunks depend on it.
type cause struct {
	failing  set // the floor fails with these hunks
	reverted set // the change is rid of this cause without these
}

// isolate returns the causes of the failure, and the hunks that are left when these are reverted, which pass.
func (s *search) isolate(suspects set) (causes []cause, rest set, err error) {
	for rest = suspects; s.fails(rest); {
		if len(causes) == maxSets {
			return nil, nil, fmt.Errorf("the change still fails without %d sets of hunks that fail by themselves", maxSets)
		}
		failing, err := s.confirm(s.smallest(rest))
		if err != nil {
			return nil, nil, err
		}
		reverted := s.revert(rest, failing)
		causes, rest = append(causes, cause{failing, reverted}), rest.without(reverted)
	}
	if !s.lacksFailure(rest) {
		return nil, nil, fmt.Errorf("the change cannot be checked without the hunks that fail: %w", s.whyUnresolved(rest))
	}
	// Half of a correct refactoring may fail by itself, but does not beside its other half.
	var confirmed []cause
	for _, c := range causes {
		switch with := union(rest, c.reverted); s.outcome(with) {
		case rerun.Fail:
			confirmed = append(confirmed, c)
		case rerun.Pass:
			rest = with
		case rerun.Unresolved:
			return nil, nil, fmt.Errorf("a part of the change that fails cannot be checked beside the others: %w",
				s.whyUnresolved(with))
		}
	}
	return confirmed, rest, nil
}

// revert returns the hunks that must be taken from all to undo the failing ones, so that what is left works.
func (s *search) revert(all, failing set) set {
	others := all.without(failing)
	if s.works(others) {
		return failing
	}
	// The others need some of the failing hunks, such as a declaration. Either those stay, or their users go too.
	for _, kept := range s.parts(failing) {
		if s.passes(union(others, kept)) {
			return failing.without(kept)
		}
	}
	return union(failing, s.minimize(others, func(gone set) bool { return s.works(others.without(gone)) }))
}

// smallest returns a small part of hunks that fails as they do. One mistake often has many findings, so it begins with
// the sets of the earlier ones.
func (s *search) smallest(hunks set) set {
	for _, known := range s.guilty {
		if len(known.without(hunks)) == 0 && s.fails(known) {
			hunks = known
			break
		}
	}
	if s.failsExactly(hunks) { // Most subsets pass, and the cases around the saved one take most of the time.
		hunks = s.minimize(hunks, s.failsExactly)
	}
	return s.minimize(hunks, s.fails)
}

// minimize returns a part of hunks that has a property, which hunks has and the empty set lacks. It first keeps linked
// hunks together, since most other subsets would not build, and then takes away what it can.
func (s *search) minimize(hunks set, has func(set) bool) set {
	hunks = ddmin(s.ctx, s.links.groups(hunks), has)
	for s.ctx.Err() == nil {
		parts := s.parts(hunks)
		i := slices.IndexFunc(parts, has)
		if i < 0 {
			break
		}
		hunks = ddmin(s.ctx, s.links.groups(parts[i]), has)
	}
	return hunks
}

// maxPaired is the size up to which parts also takes each pair of hunks away. That finds what the links have missed.
const maxPaired = 5

// parts returns proper parts of hunks that may build, the smallest first.
func (s *search) parts(hunks set) (all []set) {
	for i, h := range hunks {
		all = append(all, hunks.without(set{h}), s.links.remove(hunks, h))
		for _, other := range hunks[i+1:] {
			if len(hunks) <= maxPaired {
				all = append(all, hunks.without(set{h, other}))
			}
		}
	}
	slices.SortFunc(all, func(a, b set) int { return cmp.Or(len(a)-len(b), slices.Compare(a, b)) })
	return slices.DeleteFunc(slices.CompactFunc(all, slices.Equal), func(part set) bool { return len(part) == 0 })
}

// ddmin returns the union of some of the groups that has a property, and loses it without any one of them. It is the
// algorithm of Zeller and Hildebrandt, "Simplifying and isolating failure-inducing input", 2002.
func ddmin(ctx context.Context, groups []set, has func(set) bool) set {
	for n := 2; len(groups) > 1 && ctx.Err() == nil; {
		n = min(n, len(groups))
		var subsets, complements [][]set
		for i := range n {
			from, to := i*len(groups)/n, (i+1)*len(groups)/n
			subsets = append(subsets, groups[from:to])
			complements = append(complements, slices.Concat(groups[:from], groups[to:]))
		}
		holds := func(some []set) bool { return has(union(some...)) }
		if i := slices.IndexFunc(subsets, holds); i >= 0 {
			groups, n = subsets[i], 2
		} else if i := slices.IndexFunc(complements, holds); i >= 0 {
			groups, n = complements[i], max(n-1, 2)
		} else if n < len(groups) {
			n *= 2
		} else {
			break
		}
	}
	return union(groups...)
}
