// Package testreport presents the results of gyre test, on a terminal and to CI systems.
package testreport

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"gyre/internal/cli"
	"gyre/internal/gosim/gotest"
	"gyre/internal/gosim/gotest/progress"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/search"
	"gyre/internal/gosim/gotest/triage"
)

// A Command holds the flags of gyre test that affect what is printed or how a failure is reproduced.
type Command struct {
	Verbose, Short, Leaks bool
	Network               bool
	Skip, Vet             string
	Args                  []string // the arguments for the test binaries
	Flags                 runner.Flags

	Root          string // the directory in which the user has started Gyre; paths in CI reports are relative to it
	Dir           string // the value of -C
	Shuffle       *int64 // the seed of -shuffle, or nil
	CoverPackages string // the value of -coverpkg
	Accepts       bool   // the findings are accepted at the end, so a test that fails now will pass
	NamesSeeds    bool   // the user has said which seeds to run, or which files to replay
	Color         bool

	kinds   map[failureKind]int // how many failures of each kind Found has received
	printed map[string]bool     // the messages of the failures so far, each after the name of its test
}

// Rest prints everything that follows the failures in the output of gyre test: notes about tests that did not fail,
// the line of each package, the summary, and the list of findings.
func (c *Command) Rest(w io.Writer, r *gotest.Result) {
	c.printNotes(w, r)
	c.printPackages(w, r)
	c.printSummary(w, r)
}

// printNotes prints the verdicts of the exhaustive search (--all), and warnings about tests that did not fail.
func (c *Command) printNotes(w io.Writer, r *gotest.Result) {
	c.printExhaustive(w, r)
	c.printGenerated(w, r)
	printFallbacks(w, r)
	printLeaks(w, r)
	printLockInversions(w, r)
	printStale(w, r)
}

// printSummary prints the totals, what the search may have missed, the findings, and the tests without a verdict.
func (c *Command) printSummary(w io.Writer, r *gotest.Result) {
	if s := summary(r); s != "" {
		printLines(w, "%s", s)
	}
	printImpact(w, r)
	missed, barelySearched := missedBugs(r)
	if missed != "" {
		printRemark(w, cli.Limit, "%s", missed)
	}
	if missed != "" || !c.NamesSeeds { // Whoever asks for a few seeds knows that they are few.
		c.printBarelySearched(w, barelySearched)
	}
	if r.Outcome() == cli.Holds && r.LacksRaceDetector() {
		printRemark(w, cli.Advice, "Data races were not checked. Add -race for that.")
	}
	if len(r.CutByTime) > 0 {
		printRemark(w, cli.Limit, "The limit on CPU time cut the search of %s, so another machine may get further. "+
			"--seeds and --for have no such limit.", cli.Few(names(r.CutByTime)))
	}
	r.Reach.Print(w)
	printFindings(w, r)
	printProblems(w, r)
}

// Failing prints the provisional line about a test that has just failed.
func Failing(w io.Writer, test, summary string) {
	fmt.Fprintf(w, "investigating %s: %s\n", test, summary)
}

// Progress returns the status line of a search in progress.
func Progress(p progress.Status) string {
	if p.Activity != "" {
		return p.Activity
	}
	line := fmt.Sprintf("%d of %s done  %s  %s", p.Finished, cli.Plural(p.Tests, "test"),
		cli.Plural(p.Findings, "finding"), cli.Plural(int(p.Runs), "run"))
	if len(p.Running) > 0 {
		line += "  running " + strings.Join(p.Running[:min(len(p.Running), maxRunning)], "  ")
	}
	return line
}

// maxRunning limits the number of tests that the status line names.
const maxRunning = 8

func names(tests []runner.Test) (all []string) {
	for _, t := range tests {
		all = append(all, t.Name)
	}
	return all
}

// summary returns the line that counts tests, seeds and results. It omits counts that are zero, except that of the
// failures. It is empty if there were no tests and no build errors.
func summary(r *gotest.Result) string {
	broken := ""
	if n := len(r.Broken); n > 0 {
		broken = cli.Plural(n, "package") + " failed to build"
	}
	if r.Tests()+len(r.Skipped)+len(r.NotReached) == 0 {
		return broken
	}
	line := cli.Plural(r.Tests(), "test") + " run"
	switch {
	case len(r.Passed) == r.Deterministic()+r.Unaffected(): // The seeds are those of the other tests that passed.
	case r.Seeds == 0 && r.Tests() == 1:
		line += " without new seeds"
	case r.Seeds == 0:
		line += ", some only with the default schedule"
	case r.Seeds < r.MostSeeds:
		line += fmt.Sprintf(" with %d to %d seeds", r.Seeds, r.MostSeeds)
	default:
		line += " with " + cli.Plural(int(r.Seeds), "seed")
	}
	line += fmt.Sprintf(": %d failed", r.Failed)
	skipThemselves := r.CountSkipped(triage.SkipsItself)
	for _, count := range []struct {
		n    int
		text string
	}{
		{r.Warned(), "with warnings"}, {r.Tolerated - r.Warned(), "with excused findings"},
		{r.Deterministic(), "deterministic"},
		{skipThemselves, "skipped"},
		{len(r.Skipped) - skipThemselves, "that Gyre cannot run"},
		{r.InRealTime(), "in real time"}, {len(r.NotReached), "not reached"}, {r.Leaking(), "leaked goroutines"},
		{r.Nondeterministic(), "ran differently with the same seed"}, {r.Cached(), "cached"},
	} {
		if count.n > 0 {
			line += fmt.Sprintf(", %d %s", count.n, count.text)
		}
	}
	if broken != "" {
		line += ", " + broken
	}
	return line + fmt.Sprintf(" (%s, %s)", cli.Plural(int(r.Runs), "run"), cli.Wall(r.Wall))
}

// missedBugs says how rare a bug must be to have escaped the tests that passed, with or without excused findings.
// It also returns the tests for which that does not hold, because they had far fewer seeds than others or ran in real
// time. The text then says how many tests it covers, or is "" if that is none.
//
// This is the rule of three: n seeds miss a bug that a fraction p of all seeds trigger with probability (1-p)^n, which
// is below 5% for p = 3/n. Consecutive seeds cover the scheduling strategies evenly, which only lowers that
// probability.
func missedBugs(r *gotest.Result) (text string, exceptions []runner.Test) {
	fewestSeeds := uint64(math.MaxUint64) // among the other tests
	fewestFirst := func(a, b runner.Test) int { return cmp.Compare(a.Seeds, b.Seeds) }
	needsNoSeeds := func(t runner.Test) bool { return t.Deterministic || t.Unaffected }
	seeded := slices.DeleteFunc(slices.Concat(r.Passed, r.Excused), needsNoSeeds)
	for _, t := range slices.SortedStableFunc(slices.Values(seeded), fewestFirst) {
		tooFewSeeds := t.Seeds < max(search.MinSeeds, r.MostSeeds/search.MaxSeedRatio)
		slowedByRealTime := t.RealTime && t.Seeds < r.Seeds
		if tooFewSeeds || slowedByRealTime {
			exceptions = append(exceptions, t)
		} else {
			fewestSeeds = min(fewestSeeds, t.Seeds)
		}
	}
	if len(exceptions) == len(seeded) {
		return "", exceptions
	}
	percent := 300 / float64(fewestSeeds)                         // 3/n, as a percentage
	scale := math.Pow10(1 - int(math.Floor(math.Log10(percent)))) // rounds to two significant digits
	text = "A bug"
	if len(exceptions) > 0 {
		text = fmt.Sprintf("In %d of the %d tests that passed with seeds, a bug", len(seeded)-len(exceptions), len(seeded))
	}
	text += fmt.Sprintf(" that fewer than %s%% of seeds trigger may have been missed.",
		strconv.FormatFloat(math.Round(percent*scale)/scale, 'f', -1, 64))
	if r.Searched < time.Minute/2 {
		text += " Try --for 1m."
	}
	return text, exceptions
}

// printBarelySearched names the tests whose passing means little, and the command that gives the first more seeds.
func (c *Command) printBarelySearched(w io.Writer, tests []runner.Test) {
	if len(tests) == 0 {
		return
	}
	var list []string
	for _, t := range tests {
		list = append(list, fmt.Sprintf("%s (%d)", t.Name, t.Seeds))
	}
	printRemark(w, cli.Limit, "Too few seeds to mean much: %s. To run more:", cli.Few(list))
	first := tests[0]
	words := append(c.beginCommand(first.Package), "--for", "5m", "-run", "^"+first.Name+"$")
	fmt.Fprintf(w, "  %s\n", finishCommand(words, first.Package, c.Args))
}

// printExhaustive prints the verdict of the exhaustive search (--all) for each test that passed, and then what such a
// verdict does not cover.
func (c *Command) printExhaustive(w io.Writer, r *gotest.Result) {
	const indent = len("INCOMPLETE ")
	searched := false
	for _, t := range r.Passed {
		if t.Exhaustive == nil {
			continue
		}
		verdict := "INCOMPLETE"
		if t.Exhaustive.Proven() {
			verdict = "ok"
		}
		text := t.Name + ": " + t.Exhaustive.String()
		padding := strings.Repeat(" ", indent-len(verdict))
		fmt.Fprint(w, paint(c.Color, verdict), padding, cli.Hang(text, cli.Width(cli.PageWidth), indent))
		searched = true
	}
	if searched {
		printRemark(w, cli.Limit, "Exhaustive over interleavings only: random values and delays were sampled.")
	}
}

const needsEarlierTests = "fails when run alone, also under go test -run, so the tests before it were run first."

// printFallbacks names the tests that passed only in real time or after other tests, and says why.
// It also names the packages whose tests could not be searched together.
func printFallbacks(w io.Writer, r *gotest.Result) {
	limit := func(format string, args ...any) {
		paragraph{text: cli.Remark(cli.Limit, format, args...).Text}.print(w, 0)
	}
	for _, s := range r.Separations {
		limit("Gyre stopped running the tests of %s together: %s", s.Package.Path, s.Reason)
	}
	for _, t := range r.Passed {
		// t.After names the earlier tests that had to run first.
		if t.After != "" {
			limit("%s (%s) %s", t.Name, t.Package.Path, needsEarlierTests)
		}
		if t.RealTime {
			limit("%s (%s) passed with %s in real time. It fails in virtual time: %s",
				t.Name, t.Package.Path, cli.Plural(int(t.Seeds), "seed"), t.RealTimeReason)
		} else if len(t.Apart) > 0 {
			limit("%s (%s) was simulated without %s, which passed in real time. In virtual time: %s",
				t.Name, t.Package.Path, describeApart(t), t.RealTimeReason)
		}
	}
}

// describeApart names the parts of a test that run in real time.
func describeApart(t runner.Test) string {
	var names []string
	for _, part := range t.Apart {
		names = append(names, fmt.Sprintf("%q", part))
	}
	return cli.Few(names)
}

// maxFindings limits the number of leaks and of lock order inversions that are printed.
const maxFindings = 20

// printLeaks warns of goroutines that passing tests leak under every schedule, and shows where they are blocked.
func printLeaks(w io.Writer, r *gotest.Result) {
	leaks, tests := r.Leaks()
	for _, leak := range leaks[:min(len(leaks), maxFindings)] {
		note := cli.Remark(cli.Advice, "%s a goroutine under every schedule:", subjectAndVerb(tests[leak], "leak"))
		paragraph{note.Text, leak.Rows()}.print(w, 0)
	}
	if n := len(leaks) - maxFindings; n > 0 {
		fmt.Fprintf(w, "and %s\n", cli.Plural(n, "more leak"))
	}
	if len(leaks) > 0 {
		fmt.Fprintln(w, "With --leaks, such a test fails.")
	}
}

// printLockInversions warns of pairs of locks that passing tests acquire in both orders.
func printLockInversions(w io.Writer, r *gotest.Result) {
	inversions, tests := r.LockInversions()
	for _, inversion := range inversions[:min(len(inversions), maxFindings)] {
		note := cli.Remark(cli.Advice, "%s two locks in both orders, which can deadlock:",
			subjectAndVerb(tests[inversion], "acquire"))
		paragraph{note.String(), inversion.Rows()}.print(w, 0)
	}
	if n := len(inversions) - maxFindings; n > 0 {
		fmt.Fprintf(w, "and %s\n", cli.Plural(n, "more pair"))
	}
}

// subjectAndVerb begins a sentence about some tests, as in "TestA leaks" or "TestA and 2 more tests leak".
func subjectAndVerb(names []string, verb string) string {
	if n := len(names); n > 1 {
		return fmt.Sprintf("%s and %s %s", names[0], cli.Plural(n-1, "more test"), verb)
	}
	return names[0] + " " + verb + "s"
}
