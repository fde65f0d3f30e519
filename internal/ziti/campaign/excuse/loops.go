package excuse

import (
	"fmt"
	"slices"

	"gyre/internal/display"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// testLoops returns a result for each loop that a step, or the end of the run, has cut short. One run cannot tell
// whether that would have ended by itself. So the scenario runs again up to the loop's last write, and then stands
// still for long enough. Loops that follow the same steps share that run.
func (x *experiments) testLoops() (results []*Result) {
	o := x.original
	if o.Breaks("no-spin") {
		return nil
	}
	isTested := map[string]bool{}
	for _, loop := range o.Report.Harm.Loops {
		// The deadline for converging has to pass, and then the loop has to repeat several times, even if it backs off.
		more := 2*o.Report.Bound.Length + 2*loop.RoundTrip + 16*loop.LongestGap
		still, lastSteps := standingStill(x.whole, loop.To, more)
		if loop.IsOver || loop.IsUnanswered || isTested[lastSteps] {
			continue
		}
		isTested[lastSteps] = true
		what := fmt.Sprintf("%s on %s was written %d times in a row from %s on",
			o.Names.Name(model.ClassService, uint64(loop.Service)), o.Names.Name(sim.Nodes, uint64(loop.Router)), loop.Writes,
			display.Time(loop.From.Sub(0)/sim.Second*sim.Second))
		longer := x.run("still "+lastSteps, func() *plan.Plan { return still }, x.options)
		if longer == nil || !longer.Breaks("no-spin") {
			results = append(results, x.result(what, "that ends by itself if the scenario stands still"))
			continue
		}
		x.unresolved = ""
		return append(results, &Result{Outcome: Refuted, Without: longer, Property: "no-spin", Text: fmt.Sprintf(
			"%s, and that goes on if the scenario then stands still for %s, with the faults that were in force.", what,
			display.Time(more/sim.Minute*sim.Minute))})
	}
	return results
}

// standingStill returns a scenario that is like p up to a time, and in which nothing changes for a while after that.
// lastSteps identifies the steps that are then in force, and the last one before.
func standingStill(p *plan.Plan, from sim.Time, more sim.Duration) (still *plan.Plan, lastSteps string) {
	still, until := p.Clone(), from.Add(more)
	if start := settleStart(p); start <= from {
		still.Settle = until.Sub(start)
		return still, "settle"
	}
	still.Steps = slices.DeleteFunc(still.Steps, func(d plan.Directive) bool { return d.At > from })
	for i := range still.Steps {
		d := &still.Steps[i]
		length := &d.For
		if plan.Form(d.Verb).Usage.Has("down=") {
			length = &d.Span
		}
		if isInForce := d.At.Add(*length) > from; isInForce || i == len(still.Steps)-1 {
			lastSteps += plan.Text(d) + "\n"
			if isInForce {
				*length = until.Sub(d.At)
			}
		}
		d.Until = min(d.Until, from)
	}
	still.SettleAt = until
	return still, lastSteps
}
