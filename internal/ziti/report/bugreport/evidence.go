package bugreport

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/parallel"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/campaign/suite"
	"gyre/internal/ziti/study/exhaust"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// A Budget limits the searches of a report, in events, so that it is the same on every machine. A search whose budget
// is 0 is left out.
type Budget struct {
	Seeds  uint64
	Orders uint64 // for each algorithm
	Cost   uint64
}

// DefaultBudget takes 5 to 15 CPU seconds.
var DefaultBudget = Budget{Seeds: 1_000_000, Orders: 2_000_000, Cost: 4_000_000}

// A subject is the scenario of a bug, and the algorithms in which a report runs it.
type subject struct {
	*report
	plan       *plan.Plan
	algorithms []model.Algorithm // as in columns
}

// columns returns the titles of the algorithms that a report compares.
func (r *report) columns() []string {
	if r.bug.IsFixed() {
		return []string{"before the fix", "with the fix", "in the newest release"}
	}
	return []string{"today", "with the fix", "with all of Gyre's fixes"}
}

// lastReleaseWithout returns the newest release in which a fix is still to be made.
func lastReleaseWithout(fix model.Switches) (last model.Algorithm) {
	for _, a := range model.Algorithms() {
		if a.Release.HasFixSwitches() && a.Fixes().Intersect(fix).Empty() {
			last = a
		}
	}
	return last
}

// evidence adds a section for each search of the bug's fix.
func (r *report) evidence(ctx context.Context, budget Budget) error {
	fix, err := model.ParseSwitches(r.bug.FixName(), model.SuspectFix)
	if err != nil {
		return err
	}
	buggy, best := lastReleaseWithout(fix), model.Fixed()
	if r.bug.IsFixed() {
		best = model.Newest()
	}
	withFix, err := buggy.WithSwitches(fix)
	if err != nil {
		return err
	}
	s := subject{report: r, algorithms: []model.Algorithm{buggy, withFix, best}}
	if s.plan, err = r.bug.Plan(); err != nil {
		return err
	}
	for _, search := range []struct {
		run    func(context.Context, uint64) error
		budget uint64
	}{{s.seeds, budget.Seeds}, {s.orders, budget.Orders}, {s.worstCost, budget.Cost}} {
		if search.budget == 0 {
			continue
		}
		if err := search.run(ctx, search.budget); err != nil {
			return err
		}
	}
	return nil
}

func (s subject) side(column int) compare.Side {
	return judge.InProcess(s.algorithms[column], play.Run)
}

// names returns the algorithms as the flag -a takes them.
func (s subject) names() string {
	return s.algorithms[0].Name + "," + s.algorithms[1].Name + "," + s.algorithms[2].Name
}

// seeds runs the scenario with the seeds from 1, and counts the runs that fail each check.
func (s subject) seeds(ctx context.Context, budget uint64) error {
	const maxSeeds, batch = 100, 5
	next := compare.NewCase(s.bug.Scenario, compare.Named, s.plan)
	failures := map[string][3]int{}
	var work uint64
	for next.Seed = 1; next.Seed <= maxSeeds && work < budget; next.Seed += batch {
		for i := range s.algorithms {
			observed, err := s.side(i)(ctx, next.Seeds(batch))
			if err != nil {
				return err
			}
			for _, o := range observed {
				if o.Skipped != "" {
					return fmt.Errorf("%s: %s", s.bug.Scenario, o.Skipped)
				}
				work += o.Work
				for check := range o.Failures {
					counts := failures[check]
					counts[i]++
					failures[check] = counts
				}
			}
		}
	}
	s.paragraph("### Other seeds")
	last, result := next.Seed-1, "No run violates a check."
	if len(failures) > 0 {
		result = "No run violates a check that has no row.\n\n| runs that | " + strings.Join(s.columns(), " | ") +
			" |\n|---|--:|--:|--:|\n"
	}
	for _, check := range slices.Sorted(maps.Keys(failures)) {
		title, n := "violate `"+check+"`", failures[check]
		if check == compare.Undecided {
			title = "have no verdict"
		}
		result += fmt.Sprintf("| %s | %d | %d | %d |\n", title, n[0], n[1], n[2])
	}
	command := fmt.Sprintf("gyre matrix %s -a %s --seeds %s --long", s.bug.Scenario, s.names(), last)
	s.paragraph(fmt.Sprintf("The scenario was run with the seeds 1 to %s (`%s`). %s", last, command, result))
	return nil
}

// orders explores the orders of the scenario's messages as gyre run --all does.
func (s subject) orders(ctx context.Context, budget uint64) error {
	s.paragraph("### Every order of messages")
	if err := exhaust.CheckSize(s.plan); err != nil {
		s.paragraph("This was not tried. " + err.Error() + ".")
		return nil
	}
	table := "| | result |\n|---|---|\n"
	var window, caveat string
	i := 0
	for result, err := range parallel.Try(len(s.algorithms), func(i int) (*exhaust.Result, error) {
		return exhaust.Search(&exhaust.Config{
			Plan: s.plan, Options: play.Options{Algorithm: s.algorithms[i], Set: s.plan.SettingsFor("")},
			GiveUp: func(r *exhaust.Result) bool { return r.Work > budget || ctx.Err() != nil },
		})
	}) {
		if err != nil {
			return err
		}
		text := strings.Join(strings.Fields(result.String()), " ")
		if result.Order != nil && len(result.Order.Switches) > 0 {
			text += fmt.Sprintf(" (`gyre run %s -a %s --order %s`)", s.bug.Scenario, s.algorithms[i].Name, result.Order)
		}
		table += fmt.Sprintf("| %s | %s |\n", s.columns()[i], text)
		window = fmt.Sprintf("from %s to %s", display.Time(result.From), display.Time(result.Until))
		if i == 0 && result.Failure == nil {
			caveat = "Without the fix, nothing is violated within that bound either, so this does not show that the fix works."
		}
		i++
	}
	s.paragraph(fmt.Sprintf("`gyre run %s --all -a %s` tries the orders in which messages arrive %s, and one crash, "+
		"with one seed and no delays. A switch is a deviation from the default order, and schedules with fewer come "+
		"first. This report has stopped each search after a fixed amount of work, or at its first violation, which "+
		"may be that of another bug. With `--for`, the command goes further.", s.bug.Scenario, s.names(), window))
	s.paragraph(table)
	s.paragraph(caveat)
	return ctx.Err()
}

// worstCost searches variations of the scenario for those in which the fix costs most.
func (s subject) worstCost(ctx context.Context, budget uint64) error {
	worst, err := compare.CostSearch{
		Old: s.side(0), New: s.side(1), Vary: suite.Vary, Budget: budget,
		Start: compare.NewCase(s.bug.Scenario, compare.Generated, s.plan),
	}.Run(ctx)
	if err != nil {
		return err
	}
	s.paragraph("### The worst cost that was found")
	result := "It has found no rise that further seeds confirm. Other scenarios may have one."
	if worst.Rises != nil {
		result = "Other scenarios may be worse."
	}
	s.paragraph(fmt.Sprintf("A search has compared %s without and with the fix: generated ones, and variations of the "+
		"one above with more services, other latencies and other steps. It has looked for the count, and for the "+
		"time, that the fix raises by the largest factor. %s", cli.Plural(worst.Scenarios, "scenario"), result))
	for _, rise := range worst.Rises {
		s.rise(rise)
	}
	return nil
}

func (s subject) rise(r compare.Rise) {
	title, amount := r.Cost.Title, r.Cost.Format(r.New)
	if r.Cost.Span != nil {
		title = "longest " + title
	}
	if r.Example.New.Cut {
		amount = "at least " + amount
	}
	command := fmt.Sprintf("gyre compare FILE -a %s --without %s --seed %s", s.algorithms[0].Name, s.bug.FixName(),
		r.Example.Case.Seed)
	s.paragraph(fmt.Sprintf("**The fix raises the %s from %s to %s** in the scenario below. This cost rises with %d "+
		"of %d further seeds, and falls with %d. The figures are those of the median rise, which `%s` shows with all "+
		"other costs.", title, r.Cost.Format(r.Old), amount, r.Worse, r.Runs, r.Better, command))
	if check := r.Example.Broken(); check != "" {
		s.paragraph(fmt.Sprintf("With that seed, only the run with the fix fails the check `%s`.", check))
	}
	s.code("text", r.Example.Case.String())
}
