package blame

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"gyre/internal/campaign/rate"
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

	floor set // the hunks that are in every subset
	// onlyExact means that the floor fails around the saved case, so that such failures say nothing about a subset.
	onlyExact bool

	trials  map[*gitbase.Subset]*trial
	built   *gitbase.Subset // what version is
	version Version
}

// A trial is what is known about one subset.
type trial struct {
	err           error // why it is unresolved
	builds        bool
	exact, around *bool        // the results of Replay and Around; nil until they are needed
	samples       []rate.Count // for each look so far
}

// trial returns the record of the floor with the given hunks.
func (s *search) trial(hunks set) *trial {
	subset := s.subset(union(s.floor, hunks))
	if s.trials[subset] == nil {
		s.trials[subset] = &trial{}
	}
	return s.trials[subset]
}

// build makes s.version the floor with the given hunks, and reports whether it could.
func (s *search) build(hunks set) bool {
	t, subset := s.trial(hunks), s.subset(union(s.floor, hunks))
	if t.err == nil {
		t.err = s.ctx.Err()
	}
	if t.err == nil && s.built != subset {
		s.progress(fmt.Sprintf("%d of %s", len(hunks), cli.Plural(len(s.suspects), "hunk")))
		s.built = subset
		s.version, t.err = s.c.Build(s.ctx, subset)
		t.builds = t.err == nil
	}
	return t.err == nil
}

func (s *search) builds(hunks set) bool { return s.trial(hunks).builds || s.build(hunks) }

// ask returns the result of a replay of the floor with the given hunks, which it makes only once. It is false if that
// subset is unresolved.
func (s *search) ask(hunks set, result **bool, replay func(Version, context.Context) (bool, error)) bool {
	t := s.trial(hunks)
	if *result == nil && s.build(hunks) {
		fails, err := replay(s.version, s.ctx)
		*result, t.err = &fails, errors.Join(err, s.ctx.Err()) // A run that was cut short has not passed.
	}
	return t.err == nil && **result
}

func (s *search) failsExactly(hunks set) bool {
	return s.ask(hunks, &s.trial(hunks).exact, Version.Replay)
}

// fails reports whether the saved case or one around it fails.
func (s *search) fails(hunks set) bool {
	return s.failsExactly(hunks) || !s.onlyExact && s.ask(hunks, &s.trial(hunks).around, Version.Around)
}

// run fills in b, or returns a clause that says why the experiment is inconclusive. Paths are relative to dir.
func (s *search) run(b *finding.Blame, dir string) error {
	all := union(s.suspects, s.tests)
	if len(all) == 0 {
		return olderError{error: fmt.Errorf("the code has not changed since %.8s", s.commit), certain: true}
	}
	switch fails, t := s.fails(all), s.trial(all); {
	case t.err != nil:
		return fmt.Errorf("the working tree cannot be checked: %w", t.err)
	case !fails:
		return errors.New("the failure does not occur in a fresh build of the working tree, " +
			"so what has failed may have been built from other source")
	}
	if err := s.chooseFloor(); err != nil {
		return err
	}
	suspects := all.without(s.floor)
	guilty, rest, err := s.isolate(suspects)
	if err != nil {
		return err
	}
	for _, hunks := range guilty {
		if !slices.ContainsFunc(s.guilty, func(known set) bool { return slices.Equal(known, hunks) }) {
			s.guilty = append(s.guilty, hunks)
		}
	}
	b.Hunks, b.Of, b.Evidence = s.describe(union(guilty...), dir), len(s.suspects), s.evidence(guilty)
	b.Of = max(b.Of, len(b.Hunks))
	if differ, ok := s.c.(Differ); ok {
		b.Difference = differ.FirstDifference(s.ctx, s.subset(all), s.subset(union(s.floor, rest)))
	}
	return nil
}

// chooseFloor finds the smallest subset, which must pass. It is the base with the tests of the change, and with the
// hunks without which these or the fixtures do not build.
func (s *search) chooseFloor() error {
	s.floor = s.tests
	var needed set
	if !s.builds(nil) {
		needed = s.minimize(s.suspects, s.builds)
	}
	s.floor = union(s.tests, needed)
	if s.failsExactly(nil) && needed != nil && s.tests != nil {
		// The hunks that some new test needs may be the ones that break an old test.
		withTests := s.floor
		s.floor = nil
		if s.failsExactly(nil) || s.trial(nil).err != nil {
			s.floor = withTests
		}
	}
	s.onlyExact = s.fails(nil)
	switch floor := s.trial(nil); {
	case floor.err != nil:
		return fmt.Errorf("%.8s cannot be checked: %w", s.commit, floor.err)
	case !s.failsExactly(nil) && s.fails(union(s.suspects, s.tests)):
		return nil
	case needed != nil:
		return fmt.Errorf("it fails with the least of the change that builds, which has %s",
			cli.Plural(len(needed), "hunk"))
	case s.tests != nil:
		return olderError{error: fmt.Errorf("%.8s fails too once it has the tests of the change, "+
			"so the cause is older or lies in these tests", s.commit)}
	}
	return olderError{error: fmt.Errorf("%.8s fails too", s.commit), certain: true}
}

// maxSets is the number of independent causes of one failure that a search looks for.
const maxSets = 3

// isolate returns the sets of hunks of which each makes the floor fail, and the other hunks, with which it passes.
func (s *search) isolate(suspects set) (guilty []set, rest set, err error) {
	for rest = suspects; len(guilty) < maxSets; {
		hunks, err := s.confirm(s.smallest(rest))
		if err != nil {
			return nil, nil, err
		}
		guilty, rest = append(guilty, hunks), rest.without(hunks)
		if !s.builds(rest) { // Some of the others need what the guilty hunks declare, and must go too.
			others := rest
			rest = others.without(s.minimize(others, func(gone set) bool { return s.builds(others.without(gone)) }))
		}
		switch fails, t := s.fails(rest), s.trial(rest); {
		case t.err != nil:
			return nil, nil, fmt.Errorf("the change cannot be checked without the hunks that fail: %w", t.err)
		case !fails:
			return guilty, rest, nil
		}
	}
	return nil, nil, fmt.Errorf("the change still fails without %d sets of hunks that fail by themselves", maxSets)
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
