package openziti

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/drill"
	"gyre/scenarios/plan"
)

// A check that is cured only fails less often. This file finds out where it still fails: among the scenarios of the
// comparison, and in larger forms of one that is cured, since queues and rate limits defeat a design only at some size.

// A cure says how far a check is cured.
type cure struct {
	Check string `json:"check"`
	// Old and New count the runs that fail it, out of Runs. Undecided counts those that have failed it on the old side,
	// and say nothing about it on the new one.
	Old       uint64 `json:"old"`
	New       uint64 `json:"new"`
	Runs      int    `json:"runs"`
	Undecided int    `json:"undecided"`
	// Smallest is the run with the fewest steps, nodes and services among those that New counts.
	Smallest *failingRun `json:"smallest,omitempty"`

	// Scenario is the example of the cure. It passes with PassesWith more terminators. Larger is its smallest form that
	// was seen to fail, which has FailsWith more.
	Scenario   string      `json:"scenario"`
	PassesWith int         `json:"passes_with,omitempty"`
	FailsWith  int         `json:"fails_with,omitempty"`
	Larger     *failingRun `json:"larger,omitempty"`
}

// A failingRun is a run of the new side that fails a check.
type failingRun struct {
	Scenario string `json:"scenario"`
	Seed     string `json:"seed"`
	Cause    string `json:"cause"`
	Command  string `json:"command"`
}

func newFailingRun(k compare.Case, cause string, flags []string) *failingRun {
	return &failingRun{k.Name, k.Seed.String(), cause, pairCommand(k.Name, k.Seed.String(), flags)}
}

// findCures returns a cure for each row that is cured. after is the new side, and flags choose both.
func findCures(
	ctx context.Context, r *compare.Result, after compare.Side, flags []string, progress func(string),
) (all []cure, err error) {
	g := &growth{side: after, flags: flags, progress: progress, done: map[compare.Case]compare.Observation{}}
	for _, row := range r.With(compare.Cured) {
		c := cure{Check: row.Measure, Old: row.Old, New: row.New, Runs: row.Runs, Scenario: row.Scenario}
		var failing []*compare.Pair
		for _, p := range r.Pairs {
			if p.New.Fails(c.Check) {
				failing = append(failing, p)
			} else if p.Old.Fails(c.Check) && !p.New.Passes(c.Check) {
				c.Undecided++
			}
		}
		if failing != nil {
			p := slices.MinFunc(failing, smallestFirst)
			c.Smallest = newFailingRun(p.Case, p.New.Failures[c.Check], flags)
		}
		// The limits of a drill fit only its own size, and a scenario that fails as it is needs no larger form.
		isExample := func(p *compare.Pair) bool { return p.Case.Name == c.Scenario }
		if !slices.Contains(drill.LimitNames, c.Check) && !slices.ContainsFunc(failing, isExample) {
			if err := g.search(ctx, &c, row.Example.Case); err != nil {
				return nil, err
			}
		}
		all = append(all, c)
	}
	return all, nil
}

func smallestFirst(a, b *compare.Pair) int {
	size := func(p *compare.Pair) int {
		scenario, _ := p.Case.Plan() // Both sides have run it.
		names := scenario.Names()
		return len(scenario.Steps) + len(names.Nodes) + len(names.Services)
	}
	return cmp.Or(cmp.Compare(size(a), size(b)), cmp.Compare(a.New.Events, b.New.Events))
}

// The limits of the runs of larger scenarios.
const (
	mostAdded    = 128 // terminators
	seedsPerSize = 4
	growthBudget = compare.DefaultBudget / 8 // events, for all cures together
)

// A growth runs larger forms of cured scenarios on the new side.
type growth struct {
	side     compare.Side
	flags    []string
	progress func(string)

	done map[compare.Case]compare.Observation // Several cures may have one example.
	work uint64
}

// search doubles the terminators that are added to the example until the check fails, and then bisects their number.
func (g *growth) search(ctx context.Context, c *cure, example compare.Case) error {
	for n := 1; n > c.PassesWith && n <= mostAdded; {
		g.progress(fmt.Sprintf("trying %s with %s", example.Name, cli.Plural(n, "more terminator")))
		failure, passes, err := g.try(ctx, example, n, c.Check)
		switch {
		case failure != nil:
			c.FailsWith, c.Larger = n, failure
		case passes:
			c.PassesWith = n
		default:
			return err
		}
		n *= 2
		if c.Larger != nil {
			n = (c.PassesWith + c.FailsWith) / 2
		}
	}
	return nil
}

// try runs a few seeds of the example with n more terminators. They neither fail nor pass if one of them has no verdict
// on the check, or the budget is used up.
func (g *growth) try(
	ctx context.Context, example compare.Case, n int, check string,
) (_ *failingRun, passes bool, err error) {
	p, err := example.Plan()
	if err != nil {
		return nil, false, err
	}
	for _, k := range compare.NewCase(grownName(example.Name, n), compare.Named, grow(p, n)).Seeds(seedsPerSize) {
		if _, isDone := g.done[k]; !isDone && g.work < growthBudget {
			all, err := g.side(ctx, []compare.Case{k})
			if err != nil {
				return nil, false, err
			}
			g.done[k], g.work = all[0], g.work+all[0].Work
		}
		switch o := g.done[k]; {
		case o.Fails(check):
			return newFailingRun(k, o.Failures[check], g.flags), false, nil
		case !o.Passes(check):
			return nil, false, nil
		}
	}
	return nil, true, nil
}

// grow returns p with n more terminators for each line of services and each of its routers. A scenario whose hosts are
// all programs gets n services on its routers.
func grow(p *plan.Plan, n int) *plan.Plan {
	p = p.Clone()
	p.Story, p.Services = nil, slices.Clone(p.Services)
	isHosted := false
	for i := range p.Services {
		switch s := &p.Services[i]; {
		case len(s.On) == 0:
			continue
		case s.Count == 0:
			s.Terminators = max(s.Terminators, 1) + n
		case s.Each > 0:
			s.Count, s.Each = s.Count+n, s.Each+n
		default:
			s.Count += n
		}
		isHosted = true
	}
	if !isHosted {
		p.Services = append(p.Services, plan.Service{Count: n, On: []string{plan.GroupRouters}})
	}
	return p
}

// cutGrowth splits a name such as leader-spin+40. n is 0 if it has no such end.
func cutGrowth(name string) (original string, n int) {
	original, digits, _ := strings.CutLast(name, "+")
	if added, err := strconv.ParseUint(digits, 10, 16); err == nil && added > 0 {
		return original, int(added)
	}
	return name, 0
}

func grownName(name string, n int) string { return name + "+" + strconv.Itoa(n) }

// loadGrown is loadScenario, and also takes the names of larger forms.
func loadGrown(name string) (*plan.Plan, error) {
	p, err := loadScenario(name)
	original, n := cutGrowth(name)
	if err == nil || n == 0 {
		return p, err
	}
	if p, err = loadGrown(original); err != nil {
		return nil, err
	}
	if p, err = plan.Parse(name, grow(p, n).WithoutExpectations()); err != nil {
		return nil, cli.Exit(cli.BadUsage, err)
	}
	return p, nil
}

// String describes the cure in a few lines.
func (c cure) String() string {
	counts := fmt.Sprintf("%s failed %d of %s, and ", c.Check, c.Old, cli.Plural(c.Runs, "run"))
	if c.New == 0 {
		counts += "now fails none"
	} else {
		counts += fmt.Sprint("still fails ", c.New)
	}
	if c.Undecided > 0 {
		counts += fmt.Sprintf(" (%d more have no verdict on it)", c.Undecided)
	}
	text := cli.Hang(counts+".", cli.PageWidth, 2)
	say := func(format string, args ...any) {
		text += "  " + cli.Hang(cli.Printable(fmt.Sprintf(format, args...)), cli.PageWidth-2, 4)
	}
	if c.Smallest != nil {
		say("The smallest that still fails is %s: %s", c.Smallest.Scenario, c.Smallest.Cause)
		text += "    " + c.Smallest.Command + "\n"
	}
	switch {
	case c.Larger != nil:
		say("%s is cured, but still fails with %s: %s", c.Scenario, cli.Plural(c.FailsWith, "more terminator"),
			c.Larger.Cause)
		text += "    " + c.Larger.Command + "\n"
	case c.PassesWith > 0:
		say("%s also passes with %s, in %d seeds. Nothing is known beyond that.", c.Scenario,
			cli.Plural(c.PassesWith, "more terminator"), seedsPerSize)
	}
	return text
}
