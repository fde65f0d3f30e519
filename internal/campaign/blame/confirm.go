package blame

import (
	"fmt"
	"slices"
	"strings"

	"gyre/internal/campaign/rate"
	"gyre/internal/campaign/rerun"
	"gyre/internal/cli"
)

// This file confirms a set of hunks on fresh seeds. One replay says little, since any edit changes the schedules.

// looks are the numbers of seeds after which two rates are compared.
var looks = []int{10, 30, 100, 400, 1600}

// DecisiveSeeds is the number of seeds after which a comparison goes on only if the base has never failed.
const DecisiveSeeds = 100

// maxBatch is the number of seeds after which the progress is saved and the budget is checked.
const maxBatch = 100

// sample returns how often the floor fails with the given hunks, up to a look. Unresolved runs do not count.
func (s *search) sample(hunks set, look int) (rate.Count, error) {
	t := s.trial(hunks)
	for len(t.Samples) <= look && s.build(hunks) {
		next := looks[len(t.Samples)]
		to := min(next, t.Seeds+maxBatch)
		s.progress(fmt.Sprintf("%d fresh seeds", next))
		done := s.countWork()
		tally, err := s.program.Sample(s.ctx, t.Seeds, to)
		done()
		s.note(t, err, func() {
			t.Seeds, t.Sum = to, t.Sum.Plus(tally)
			if to == next {
				t.Samples = append(t.Samples, t.Sum)
			}
		})
	}
	if t.err != nil {
		return rate.Count{}, fmt.Errorf("fresh seeds cannot be run: %w", t.err)
	}
	sum := t.Samples[look]
	return rate.Count{Hits: sum[rerun.Fail], Runs: sum[rerun.Fail] + sum[rerun.Pass]}, nil
}

// A comparison has the rates of two subsets on the same seeds.
type comparison struct{ more, fewer rate.Count }

func (c comparison) isClear() bool { return c.more.ClearlyExceeds(c.fewer, len(looks)) }

// compare samples two sets, of which the first has more hunks, until it is clear whether that fails more often.
func (s *search) compare(more, fewer set) (comparison, error) {
	return s.compareUpTo(slices.Max(looks), more, fewer)
}

// compareUpTo is like compare, but ends at the look with the given number of seeds.
func (s *search) compareUpTo(most int, more, fewer set) (c comparison, err error) {
	for look, seeds := range looks[:1+slices.Index(looks, most)] {
		if c.more, err = s.sample(more, look); err != nil {
			return c, err
		}
		c.more.Runs = seeds // An unresolved run is no evidence against the hunks, on either side.
		// While too few seeds fail for any rate to be clearly lower, the other set need not be built.
		if !c.more.ClearlyExceeds(rate.Count{Runs: seeds}, len(looks)) && seeds != DecisiveSeeds && seeds < most {
			continue
		}
		if c.fewer, err = s.sample(fewer, look); err != nil {
			return c, err
		}
		if c.isClear() || c.fewer.Hits > 0 && seeds >= DecisiveSeeds || c.fewer.Hits >= c.more.Hits && c.more.Hits > 0 {
			break
		}
	}
	return c, nil
}

// confirm returns the part of hunks that makes the failure more likely, or an error if none clearly does.
func (s *search) confirm(hunks set) (set, error) {
	c, err := s.compare(hunks, nil)
	if err != nil {
		return nil, err
	}
	if !c.isClear() {
		return nil, olderError{error: fmt.Errorf("with the %s that the saved case needs, fresh seeds do not fail clearly "+
			"more often (%v) than on %.8s (%v), so the change may only have shifted the schedule onto an older bug",
			cli.Plural(len(hunks), "hunk"), c.more, s.commit, c.fewer)}
	}
	// A hunk may be there only because the saved case depends on its timing.
	for _, part := range slices.DeleteFunc(s.parts(hunks), func(part set) bool { return !s.works(part) }) {
		if c, err = s.compare(hunks, part); err != nil {
			return nil, err
		}
		if !c.isClear() && c.fewer.Hits > 0 {
			return s.confirm(part)
		}
	}
	return hunks, s.ctx.Err()
}

// lacksFailure reports whether a subset passes, or the saved case merely meets another bug there, as fresh seeds show:
// the subset fails clearly less often than the whole change, and has not traded that for other failures.
func (s *search) lacksFailure(hunks set) bool {
	if outcome := s.outcome(hunks); outcome != rerun.Unresolved || !s.works(hunks) {
		return outcome == rerun.Pass
	}
	all := union(s.suspects, s.tests)
	c, err := s.compare(all, hunks)
	if err != nil || !c.isClear() {
		return false
	}
	look := slices.Index(looks, c.more.Runs)
	traded := s.trial(hunks).Samples[look][rerun.Unresolved] - s.trial(all).Samples[look][rerun.Unresolved]
	return traded < c.more.Hits/rate.MinOddsRatio
}

// confirmCure returns an error unless the whole change fails clearly more often than rest, which lacks the guilty
// hunks. The saved case may merely miss the bug there.
func (s *search) confirmCure(whole, rest set) error {
	c, err := s.compare(whole, rest)
	if err == nil && !c.isClear() {
		err = fmt.Errorf("fresh seeds do not fail clearly more often with the whole change (%v) than without the hunks "+
			"that the saved case needs (%v)", c.more, c.fewer)
	}
	return err
}

// evidence says which runs have confirmed the causes, whose hunks are the guilty ones.
func (s *search) evidence(causes []cause, guilty, rest set) string {
	var with, base []string
	var reverted set
	for _, cause := range causes {
		c, _ := s.compare(cause.failing, nil) // These runs have been made.
		with, base = append(with, c.more.String()), append(base, c.fewer.String())
		reverted = union(reverted, cause.reverted)
	}
	subject, object := "this hunk alone", "it"
	switch dependents := len(guilty.without(causes[0].failing)); {
	case len(causes) > 1:
		subject, object = fmt.Sprintf("each of %d separate parts of these hunks", len(causes)), "them"
	case dependents > 0:
		subject, object = "the first of these hunks, on which the others depend", "them"
		if n := len(guilty) - dependents; n > 1 {
			subject = fmt.Sprintf("the first %d of these hunks, on which the others depend", n)
		}
	case len(guilty) > 1:
		subject, object = "these hunks together, and with no part of them that was tried", "them"
	}
	without, passes := object, "passes"
	if !s.passes(rest) {
		passes = "has only its other failures"
	}
	if kept := guilty.without(reverted); len(kept) > 0 {
		without = fmt.Sprint(len(guilty)-len(kept), " of them")
	}
	return fmt.Sprintf("The base fails with %s, and the change %s without %s. Of fresh seeds, %s fail with %s, "+
		"and %s on the base.", subject, passes, without, strings.Join(with, " and "), object,
		strings.Join(slices.Compact(base), " and "))
}
