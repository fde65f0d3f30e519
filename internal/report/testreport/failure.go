package testreport

import (
	"fmt"
	"io"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/gosim/gotest"
)

// Failure says what went wrong in a test, how often and why, and how to repeat it. Stacks come last.
func (c *Command) Failure(w io.Writer, x *gotest.Failure) {
	fmt.Fprintln(w, x.Complaint())
	for _, line := range x.Waits() {
		printHanging(w, 4, line)
	}
	for i, line := range whyTest(x, c.Verbose) {
		printHanging(w, 4+2*min(i, 1), line)
	}
	if cause := x.Cause(); len(cause) > 0 {
		fmt.Fprintln(w, "    What follows:")
		for _, line := range cause {
			printHanging(w, 6, line)
		}
	}
	if x.New {
		printHanging(w, 4, fmt.Sprintf("kept in %s: later runs play it first", x.File()))
	}
	fmt.Fprintf(w, "    repeat it with: %s\n", c.repeat(x))
	if c.Verbose {
		printStory(w, x.Story())
	} else if x.HasStory() {
		fmt.Fprintln(w, "    add -v to see the run step by step")
	}
	const most = 8
	stacks := x.Stacks()
	for i, s := range stacks {
		if i == most && !c.Verbose {
			fmt.Fprintf(w, "\n%d more stacks: -v shows them\n", len(stacks)-most)
			break
		}
		fmt.Fprintf(w, "\n%s", s)
	}
	fmt.Fprintln(w)
}

// printStory prints what the goroutines did, step by step, and beside it what they do in an order that passes. Of what
// both begin with, it prints the last steps.
func printStory(w io.Writer, rows [][2]string) {
	const before, most, column = 10, 80, 38
	begin := 0
	for begin < len(rows) && rows[begin][0] == rows[begin][1] {
		begin++
	}
	begin = max(0, begin-before)
	if len(rows) == 0 {
		return
	}
	fmt.Fprintf(w, "\n%-*s  %s\n", column, "GOROUTINE, STEP", "IN AN ORDER THAT PASSES")
	if begin > 0 {
		fmt.Fprintf(w, "%s before, in both\n", cli.Plural(begin, "step"))
	}
	for _, r := range rows[begin:min(len(rows), begin+most)] {
		printBeside(w, column, r)
	}
	if n := len(rows) - begin - most; n > 0 {
		fmt.Fprintf(w, "%s more\n", cli.Plural(n, "step"))
	}
}

// printBeside prints two texts side by side, each in as many lines as it needs.
func printBeside(w io.Writer, column int, texts [2]string) {
	const indent = "  "
	var rows [][2]string
	for side, text := range texts {
		for i, line := range cli.Wrap(text, column-len(indent)) {
			if i == len(rows) {
				rows = append(rows, [2]string{})
			}
			rows[i][side] = strings.Repeat(indent, min(i, 1)) + line
		}
	}
	for _, r := range rows {
		fmt.Fprintln(w, strings.TrimRight(fmt.Sprintf("%-*s  %s", column, r[0], r[1]), " "))
	}
}

// whyTest says how often a test fails, and the least that it takes.
func whyTest(x *gotest.Failure, verbose bool) []string {
	const most = 8
	often := fmt.Sprintf("It fails in %d of %d orders", x.Failing, x.Orders)
	if x.Failing == 0 && x.Repeated {
		often = fmt.Sprintf("It fails in none of %d orders", x.Orders)
	} else if x.Failing == 0 && x.OfAll() {
		often = fmt.Sprintf("It fails in an order that none of %d seeds draws", x.Orders)
	} else if x.Failing == 0 {
		often = fmt.Sprintf("It fails with seed %d, but with none of the first %d", x.Seed, x.Orders)
	}
	turns := x.Turns()
	var lines []string
	switch {
	case x.Real != "":
		lines = []string{often + ". It was played in real time, where a seed does not always give the same run. " +
			"It fails in simulated time: " + x.Real}
	case x.Repeated:
		also := "also"
		if x.Failing == 0 {
			also = "but"
		}
		lines = []string{often + ", " + also + " in the plain one, in which no goroutine is interrupted."}
	case x.Drawn:
		lines = []string{often + ". No smaller number of switches was found."}
	case len(turns) == 0 && (x.Failing == x.Orders || strings.Contains(x.Output, "WARNING: DATA RACE")):
		lines = []string{often + ". It takes no switch between goroutines."}
	case len(turns) == 0 && x.OfAll():
		lines = []string{often + ". It takes no switch between goroutines, if each select takes a certain one of its ready " +
			"cases, runtime.Gosched lets nobody run, and timers that are due fire last."}
	case len(turns) == 0:
		lines = []string{often + fmt.Sprintf(". It takes no switch between goroutines: the random numbers or the time of "+
			"the seed make it fail (%s).", x.Clock().Format("2006-01-02 15:04:05.000"))}
	case len(turns) > most && !verbose:
		lines = append(lines, fmt.Sprintf("%s. It takes %d steps (-v shows them), the last ones:", often, len(turns)))
		lines = append(lines, turns[len(turns)-most:]...)
	default:
		lines = append([]string{often + ". All it takes:"}, turns...)
	}
	if !x.Exact && !x.Drawn {
		lines = append(lines, "Two more runs went another way: something in the test does not depend on the seed.")
	}
	if x.After != "" {
		lines = append(lines, "It "+lonely)
	}
	if x.Lost != nil {
		lines = append(lines, fmt.Sprintf("This could not be kept: %v", x.Lost))
	}
	return lines
}
