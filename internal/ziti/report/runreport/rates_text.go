package runreport

import (
	"fmt"
	"io"

	"gyre/internal/cli"
)

// printRates is printText for several seeds. It says how often each version fails in each way, describes an example of
// each failure, and explains one of them in full.
func (r *Report) printRates() {
	groups := r.groupByOutcome()
	fmt.Fprintf(r.W, "Runs by outcome, with %s:\n", r.rates.describe())
	r.printRatesTable()
	r.releaseVerdict(groups)
	r.blankLine(essential)

	featured := featuredGroup(groups)
	example := r.exampleOf(featured)
	example.printStepsNotDone()
	example.printExample(true)
	r.blankLine(extra)
	for _, g := range groups {
		if g != featured && !g.isClean() {
			if !r.Verbose && len(groups) > 3 { // There is no room, so their reruns would be wasted.
				r.abridge()
				break
			}
			if r.Verbose {
				r.exampleOf(g).printStepsNotDone()
			}
			r.exampleOf(g).printExample(false)
			if !g.isFailure() {
				r.printField("  run", r.commandFor("run", g.run, g.seed))
			}
			r.blankLine(extra)
		}
	}
	if r.Verbose && r.Seeds.Count == 0 {
		fmt.Fprintln(r.W, "Each release, with the seed that decides its result:")
	}
	r.printDetails(example)
	r.section(essential)
	if featured.isClean() {
		r.printField("replay", r.Repeat())
	} else if !featured.isFailure() {
		r.printField("replay", r.commandFor("run", featured.run, featured.seed))
	}
	r.printViews(featured)
	r.section(essential)
	r.printSampleLimits()
}

func (x *rates) describe() string {
	if x.Count == 1 {
		return "only seed " + x.First.String()
	}
	return fmt.Sprintf("the seeds %s to %s", x.First, x.last())
}

// printExample describes the only run of a report. Unless that run is the featured one, the text is a single section.
func (r *Report) printExample(isFeatured bool) {
	groups := r.groupByOutcome()
	r.printGroup(groups[0], isFeatured)
	if isFeatured {
		r.section(caveat)
	}
	if !r.printDoubts(groups) {
		if outcome, why := r.conclude(); outcome == cli.Inconclusive && r.Runs[0].Limit == nil && !r.isSaidLast(why) {
			io.WriteString(r.W, cli.Hang("But "+PlainVersions(why)+".", cli.Width(cli.PageWidth), 2))
		}
	}
}

// printSampleLimits says which seed decides the exit code. If the default sample of seeds passes, it gives the command
// that counts more.
func (r *Report) printSampleLimits() {
	_, decision := r.decidingSeed()
	if outcome, _ := r.conclude(); r.Seeds.Count > 0 || outcome == cli.Violated {
		r.printRemark("seeds", decision)
		return
	}
	text, more := "A rarer failure needs more:", Seeds{r.rates.First, 10 * r.rates.Count}
	if r.rates.Count < sampleSeeds {
		text = fmt.Sprintf("The scenario has too many events for the usual %d seeds. %s", sampleSeeds, text)
	}
	r.printRemark("seeds", decision+" "+text)
	r.printField("", r.repeatWith(more))
}
