// Package ranking orders fixes by the outages that each removes from generated scenarios, and finds a few that
// together remove nine in ten.
package ranking

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"gyre/internal/cli"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/suite"
	"gyre/model"
	"gyre/sim"
)

// outage is the property that a run with an outage violates.
const outage = "reachable"

// DefaultSize is the number of generated scenarios, with which a ranking takes about seven CPU minutes.
const DefaultSize = 2000

// Config describes a ranking.
type Config struct {
	Fixes    []model.Switch                    // those that the newest release has already are left out
	With     func(model.Switches) compare.Side // returns that release with some of them
	Size     int                               // the number of scenarios
	Progress func(text string)
}

// An Effect is what some fixes do to a sample of runs.
type Effect struct {
	Fixes   []string `json:"fixes"`
	Outages int      `json:"outages"` // the runs that have one without the fixes
	Removed int      `json:"removed"`
	Added   int      `json:"added"`
	// Worse has the checks and costs that are significantly worse across the sample.
	Worse []compare.Row `json:"worse,omitempty"`
}

func (e Effect) net() int { return e.Removed - e.Added }

func (e Effect) isEnough() bool { return 10*e.net() >= 9*e.Outages }

// A Ranking is the result of Rank.
type Ranking struct {
	Size int      `json:"scenarios"`
	Each []Effect `json:"fixes"` // the most effective first
	// Set has its fixes in the order in which they were chosen, and is measured on as many other scenarios.
	Set Effect `json:"set"`
}

// Of returns the effect of one fix, and whether the ranking has it.
func (r *Ranking) Of(fix string) (Effect, bool) {
	if i := slices.IndexFunc(r.Each, func(e Effect) bool { return e.Fixes[0] == fix }); i >= 0 {
		return r.Each[i], true
	}
	return Effect{}, false
}

// A sample is some cases, as the release runs them without fixes.
type sample []*compare.Pair

// Rank compares the release with each of its fixes. Most scenarios have no outage that a fix could remove, so the fixes
// run only those that do, and a tenth of the others, which shows their costs.
func Rank(ctx context.Context, c Config) (*Ranking, error) {
	c.Fixes = slices.DeleteFunc(slices.Clone(c.Fixes), model.Newest().Fixes().Has)
	c.Progress("looking for outages")
	all, err := c.sample(ctx, 1)
	if err != nil {
		return nil, err
	}
	var chosen sample
	for i, p := range all {
		if i%10 == 0 || p.Old.Fails(outage) {
			chosen = append(chosen, p)
		}
	}
	r := &Ranking{Size: c.Size}
	for _, fix := range c.Fixes {
		pairs, err := c.run(ctx, chosen, fix)
		if err != nil {
			return nil, err
		}
		r.Each = append(r.Each, effectOf(pairs, fix))
	}
	slices.SortStableFunc(r.Each, func(a, b Effect) int { return b.net() - a.net() })
	outages := slices.DeleteFunc(all, func(p *compare.Pair) bool { return !p.Old.Fails(outage) })
	c.Fixes = slices.DeleteFunc(c.Fixes, func(fix model.Switch) bool {
		e, _ := r.Of(fix.String())
		return e.Removed == 0
	})
	r.Set, err = c.findSet(ctx, outages)
	return r, err
}

// findSet is the greedy algorithm for set cover: it adds the fix that removes most of the remaining outages. Scenarios
// that have no part in that choice decide when the set is large enough. Rank offers it only the fixes that remove
// an outage alone.
func (c Config) findSet(ctx context.Context, outages sample) (result Effect, err error) {
	others, err := c.sample(ctx, sim.Seed(1+c.Size))
	if err != nil {
		return result, err
	}
	var set []model.Switch
	for left := outages; ; {
		best, err := c.bestAddition(ctx, left, set)
		if err != nil {
			return result, err
		}
		if best != nil {
			set = append(set, best)
		}
		if left, err = c.run(ctx, outages, set...); err != nil {
			return result, err
		}
		if best == nil || effectOf(left).isEnough() {
			pairs, err := c.run(ctx, others, set...)
			result = effectOf(pairs, set...)
			if err != nil || best == nil || result.isEnough() {
				return result, err
			}
		}
		left = slices.DeleteFunc(left, func(p *compare.Pair) bool { return p.New.Passes(outage) })
	}
}

// bestAddition returns the fix with which a set removes most of the outages that it has left, or nil if none helps.
func (c Config) bestAddition(ctx context.Context, left sample, set []model.Switch) (best model.Switch, err error) {
	most := 0
	for _, fix := range c.Fixes {
		if slices.Contains(set, fix) {
			continue
		}
		open := slices.DeleteFunc(slices.Clone(left), func(p *compare.Pair) bool {
			return !p.New.DependsOn(model.SwitchesOf(fix))
		})
		pairs, err := c.run(ctx, open, append(slices.Clip(set), fix)...)
		if err != nil {
			return nil, err
		}
		if removed, _ := compare.Count(pairs, outage); removed > most {
			best, most = fix, removed
		}
	}
	return best, nil
}

// sample runs generated scenarios without fixes. It makes no experiments on their excuses, which for a large cluster
// can cost a hundred runs, and would be repeated with each fix.
func (c Config) sample(ctx context.Context, first sim.Seed) (s sample, err error) {
	for n := range sim.Seed(c.Size) {
		p := &compare.Pair{Case: suite.Generated(first + n)}
		p.Case.Bare = true
		s = append(s, p)
	}
	s, err = c.run(ctx, s)
	for _, p := range s {
		p.Old = p.New
	}
	return s, err
}

// run returns the pairs of a sample whose new side has the fixes. It repeats no run that they cannot change.
func (c Config) run(ctx context.Context, s sample, fixes ...model.Switch) (pairs sample, err error) {
	on := model.SwitchesOf(fixes...)
	c.Progress(fmt.Sprintf("%s with %s", cli.Plural(len(s), "run"), cmp.Or(on.String(), "no fix")))
	var cases []compare.Case
	var open sample
	for _, p := range s {
		pair := &compare.Pair{Case: p.Case, Old: p.Old, New: p.Old}
		pairs = append(pairs, pair)
		if p.Old.DependsOn(on) {
			cases, open = append(cases, p.Case), append(open, pair)
		}
	}
	observed, err := c.With(on)(ctx, cases)
	for i, o := range observed {
		open[i].New = o
	}
	return pairs, err
}

func effectOf(pairs sample, fixes ...model.Switch) (e Effect) {
	for _, fix := range fixes {
		e.Fixes = append(e.Fixes, fix.String())
	}
	for _, p := range pairs {
		if p.Old.Fails(outage) {
			e.Outages++
		}
	}
	e.Removed, e.Added = compare.Count(pairs, outage)
	e.Worse = slices.DeleteFunc(compare.Trends(pairs), func(r compare.Row) bool { return r.Better > r.Worse })
	return e
}
