package runreport

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"gyre/internal/cli"
)

// printRates is printText for several seeds. It says how often each version fails in each way, describes an example of
// each failure, and explains one of them in full.
func (r *Report) printRates() {
	groups := r.groupByOutcome()
	heading := "With "
	if r.Versions != nil {
		heading = "OpenZiti, with "
	}
	fmt.Fprintf(r.W, "%s%s:\n", heading, r.rates.describe())
	for _, g := range groups {
		r.printRatesOf(g)
	}
	io.WriteString(r.W, "\n")

	featured := featuredGroup(groups)
	for _, g := range groups {
		if g != featured && !g.isClean() {
			r.exampleOf(g).printExample()
			r.printField("  run", r.commandFor("run", g.run, g.seed))
			io.WriteString(r.W, "\n")
		}
	}
	example := r.exampleOf(featured)
	example.printExample()
	if g := example.groupByOutcome()[0]; g.Main.Dispute != nil && !r.Verbose {
		example.printCycle(g)
	}
	io.WriteString(r.W, "\n")
	if r.Verbose && r.Seeds.Count == 0 {
		fmt.Fprintf(r.W, "Each model, with seed %s:\n", r.rates.First)
	}
	r.printDetails(example)
	if featured.isClean() {
		r.printField("replay", r.Repeat())
	} else {
		r.printField("replay", r.commandFor("run", featured.run, featured.seed))
	}
	r.printViews(featured)
	r.printSampleLimits()
}

func (x *rates) describe() string {
	if x.Count == 1 {
		return "only seed " + x.First.String()
	}
	return fmt.Sprintf("the seeds %s to %s", x.First, x.last())
}

// printRatesOf prints a line for each number of seeds with which some versions have the result of a group, the highest
// first. A clean pass is listed only for the versions that have it with every seed.
func (r *Report) printRatesOf(g *runGroup) {
	countOf := func(run int) int { return r.rates.find(run, g.Words).count }
	var counts []int
	for _, run := range g.runs {
		counts = append(counts, countOf(run))
	}
	slices.Sort(counts)
	for _, count := range slices.Backward(slices.Compact(counts)) {
		row := *g
		row.runs = slices.DeleteFunc(slices.Clone(g.runs), func(run int) bool { return countOf(run) != count })
		if versions := r.describeVersions(&row); versions != "" && (!g.isClean() || count == r.rates.Count) {
			text := cli.Hang(r.rates.phrase(g.Words, count)+": "+r.withPinned(versions), cli.Width(cli.PageWidth)-2, 4)
			io.WriteString(r.W, "  "+strings.Replace(text, g.Words, cli.Paint(r.Color, g.outcomeColor(), g.Words), 1))
		}
	}
}

// phrase returns a rate in words, as in "spins with 4 of 10 seeds".
func (x *rates) phrase(result string, count int) string {
	return fmt.Sprintf("%s with %d of %s", result, count, cli.Plural(x.Count, "seed"))
}

// printExample describes the only run of a report.
func (r *Report) printExample() {
	groups := r.groupByOutcome()
	r.printStepsNotDone()
	r.printGroup(groups[0])
	r.printEarlyFailure(groups[0])
	r.printBugs(groups[0])
	if !r.printDoubts(groups) {
		if outcome, why := r.conclude(); outcome == cli.Inconclusive && r.Runs[0].Limit == nil {
			io.WriteString(r.W, cli.Hang("But "+PlainVersions(why)+".", cli.Width(cli.PageWidth), 2))
		}
	}
}

// printSampleLimits says what the default sample of seeds leaves open, and gives the command that counts more.
func (r *Report) printSampleLimits() {
	if r.Seeds.Count > 0 {
		return
	}
	var own tally
	own.outcome, _ = r.conclude()
	text, more := "A rarer failure needs more seeds:", Seeds{r.rates.First, 10 * r.rates.Count}
	for run := range r.planned {
		if byGravity(r.rates.gravest(run), own) > 0 {
			text = fmt.Sprintf("The exit code is that of seed %s alone. This command counts them all:", r.rates.First)
			more = r.rates.Seeds
		}
	}
	if r.rates.Count < sampleSeeds {
		text = fmt.Sprintf("The scenario has too many events for the usual %d seeds. %s", sampleSeeds, text)
	}
	r.printRemark("seeds", text)
	r.printField("", r.repeatWith(more))
}
