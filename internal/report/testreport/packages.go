package testreport

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/gosim/gotest"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/triage"
)

// This file states the results of tests and packages in the words and the layout of go test, which tools parse.

// A testID tells the tests of a search apart.
type testID struct {
	pkg  *build.Package
	name string
}

func idOf(t runner.Test) testID { return testID{t.Package, t.Name} }

// A testVerdict is the result of one test.
type testVerdict struct {
	runner.Test
	action   diagnose.Action // pass, fail or skip
	notes    []string        // what Gyre has to say about it, one line each
	showsLog bool            // it was run, so that its output under the default schedule means something
}

// A packageVerdict is the result of one package.
type packageVerdict struct {
	gotest.PackageResult
	tests      []*testVerdict // in the order of go test
	unverified int            // the number of its problems that are not waived
	statements int            // the number to which its coverage refers
}

// verdicts returns the results of all packages and their tests.
func (c *Command) verdicts(r *gotest.Result) (all []packageVerdict) {
	tests := testVerdicts(r)
	_, statementsOfAll := r.Coverage().Statements()
	for _, p := range r.Packages {
		v := packageVerdict{PackageResult: p, statements: statementsOfAll}
		// v.statements is the total of which the coverage is a percentage. It is the package's own number of statements,
		// except that with -coverpkg a package with tests is measured against all covered packages.
		if p.Coverage != nil && (c.CoverPackages == "" || !p.HasTestFiles) {
			_, v.statements = p.Coverage.Statements()
		}
		for _, name := range p.Selected {
			if t := tests[testID{p.Package, name}]; t != nil {
				v.tests = append(v.tests, t)
			}
		}
		problems, names := r.ProblemsOf(p.Package)
		for i, problem := range problems {
			if problem.Waived == "" {
				v.unverified++
			}
			if t := tests[testID{p.Package, names[i]}]; t != nil {
				t.addProblem(problem)
			}
		}
		all = append(all, v)
	}
	return all
}

// addProblem notes why a test has no verdict. Unless that is waived, tools that read the format of go test must see a
// failure, since the exit code is not 0.
func (v *testVerdict) addProblem(p campaign.Problem) {
	v.notes = append(v.notes, "no verdict: "+p.String())
	if p.Waived == "" {
		v.action = diagnose.ActionFail
	}
}

// testVerdicts decides for each test whether go test's format shows it as passed, failed or skipped, and collects
// Gyre's notes on it. A test with findings fails only if one of them fails the run.
func testVerdicts(r *gotest.Result) map[testID]*testVerdict {
	all := map[testID]*testVerdict{}
	for _, t := range r.Passed {
		all[idOf(t)] = &testVerdict{Test: t, action: diagnose.ActionPass, notes: []string{describePass(t)}, showsLog: true}
	}
	for _, t := range r.NotReached {
		all[idOf(t)] = &testVerdict{Test: t, action: diagnose.ActionSkip}
	}
	for _, t := range r.Skipped {
		all[idOf(t.Test)] = &testVerdict{Test: t.Test, action: diagnose.ActionSkip, showsLog: t.Reason == triage.SkipsItself}
	}
	for _, f := range r.Details {
		if f.Failure == nil { // It was saved earlier, and did not occur in this run.
			continue
		}
		for i, t := range f.Tests {
			if all[idOf(t)] == nil {
				all[idOf(t)] = &testVerdict{Test: t, action: diagnose.ActionPass, showsLog: true}
			}
			v := all[idOf(t)]
			v.notes = append(v.notes, fmt.Sprintf("%s: %s", f.States[i].State, f.Title()))
			if f.States[i].Fails {
				v.action = diagnose.ActionFail
			}
		}
	}
	return all
}

// describePass says with how many seeds a test has passed, and whether it leaks goroutines or is nondeterministic.
func describePass(t runner.Test) string {
	text := "passed with " + cli.Plural(int(t.Seeds), "seed")
	if t.Unaffected {
		text = "passed, and the change cannot affect it"
	} else if t.Deterministic {
		text = "passed, and is deterministic"
	} else if t.Interleavings > 1 && !t.RealTime {
		text += " and " + cli.Plural(t.Interleavings, "interleaving")
	}
	if t.RealTime {
		text += " in real time"
	} else if len(t.Apart) > 0 {
		text += ", and " + describeApart(t) + " in real time"
	}
	if t.AlwaysLeaks {
		text += ", but it leaks goroutines"
	}
	if t.Nondeterministic {
		text += ", but it ran differently with the same seed"
	}
	return text
}

// body returns what go test -v prints for the test between its first line and its verdict, and the verdicts of its
// subtests.
func (v *testVerdict) body() (lines []diagnose.LogLine) {
	if v.showsLog {
		lines = v.Log()
	}
	// A subtest whose failure is excused passes, like its test.
	for i, line := range lines {
		if line.Action == diagnose.ActionFail && v.action != diagnose.ActionFail {
			lines[i] = line.WithVerdict(diagnose.ActionPass)
		}
	}
	for _, note := range v.notes {
		lines = append(lines, diagnose.LogLine{Test: v.Name, Action: diagnose.ActionOutput, Text: "    gyre: " + note + "\n"})
	}
	return lines
}

func runLine(test string) string { return "=== RUN   " + test + "\n" }

// line returns the verdict as go test -v prints it. The time is that of all runs of the test.
func (v *testVerdict) line(color bool) string {
	word := paint(color, strings.ToUpper(string(v.action)))
	return fmt.Sprintf("--- %s: %s (%.2fs)\n", word, v.Name, v.Took.Seconds())
}

func (p *packageVerdict) action() diagnose.Action {
	fails := func(t *testVerdict) bool { return t.action == diagnose.ActionFail }
	switch {
	case p.BuildErr != nil || p.unverified > 0 || slices.ContainsFunc(p.tests, fails):
		return diagnose.ActionFail
	case !p.HasTestFiles && p.Coverage == nil:
		return diagnose.ActionSkip
	}
	return diagnose.ActionPass
}

// elapsed returns the time that workers have spent on the package's tests.
func (p *packageVerdict) elapsed() (sum time.Duration) {
	for _, t := range p.tests {
		sum += t.Took
	}
	return sum
}

// packageLine returns the line with which go test ends the output of a package.
func (c *Command) packageLine(p *packageVerdict) string {
	took := fmt.Sprintf("%.3fs", p.elapsed().Seconds())
	switch {
	case p.BuildErr != nil:
		return paint(c.Color, "FAIL") + "\t" + p.Path + " [build failed]\n"
	case p.unverified > 0:
		suffix := " [" + cli.Plural(p.unverified, "test") + " without a verdict]\n"
		return paint(c.Color, "FAIL") + "\t" + p.Path + "\t" + took + c.coverageSuffix(p) + suffix
	case p.action() == diagnose.ActionFail:
		return paint(c.Color, "FAIL") + "\t" + p.Path + "\t" + took + c.coverageSuffix(p) + "\n"
	case !p.HasTestFiles && p.Coverage != nil:
		return "\t" + p.Path + "\t" + c.coverageSuffix(p) + "\n"
	case !p.HasTestFiles && p.OnlyTypes:
		return "?   \t" + p.Path + "\t[no types to test]\n"
	case !p.HasTestFiles:
		return "?   \t" + p.Path + "\t[no test files]\n"
	case p.Cached:
		took = "(cached)"
	}
	line := paint(c.Color, "ok") + "  \t" + p.Path + "\t" + took + c.coverageSuffix(p)
	wasRun := func(t *testVerdict) bool { return !t.MatchedNothing() }
	if !slices.ContainsFunc(p.tests, wasRun) {
		line += " [no tests to run]"
	}
	return line + "\n"
}

// coverageSuffix returns the coverage that go test appends to the line of a package, beginning with a tab. It returns
// "" if coverage was not measured.
func (c *Command) coverageSuffix(p *packageVerdict) string {
	switch {
	case p.Coverage == nil:
		return ""
	case p.statements == 0:
		return "\tcoverage: [no statements]"
	}
	covered, _ := p.Coverage.Statements()
	text := fmt.Sprintf("\tcoverage: %.1f%% of statements", 100*float64(covered)/float64(p.statements))
	if c.CoverPackages != "" && p.HasTestFiles {
		text += " in " + strings.ReplaceAll(c.CoverPackages, ",", ", ")
	}
	return text
}

// printPackages prints the line of each package. With -v, the logs and verdicts of its tests precede it.
func (c *Command) printPackages(w io.Writer, r *gotest.Result) {
	for _, p := range c.verdicts(r) {
		if p.BuildErr != nil {
			fmt.Fprintln(w, p.BuildErr)
		}
		if c.Verbose {
			for _, t := range p.tests {
				c.printTest(w, t)
			}
		}
		fmt.Fprint(w, c.packageLine(&p))
	}
}

// printTest prints a test as go test -v does: first the output of the test and its subtests, then the test's verdict
// line, and then those of the subtests.
func (c *Command) printTest(w io.Writer, t *testVerdict) {
	verdicts := t.line(c.Color) // collected, to be printed last
	fmt.Fprint(w, runLine(t.Name))
	current := t.Name // the test or subtest that printed the previous line
	for _, line := range t.body() {
		switch {
		case line.Action.IsVerdict():
			verdicts += line.Text
			continue
		case line.Action == diagnose.ActionOutput && line.Test != current:
			fmt.Fprintf(w, "=== NAME  %s\n", line.Test)
		}
		fmt.Fprint(w, line.Text)
		current = line.Test
	}
	fmt.Fprint(w, verdicts)
}

// List prints the names of the selected tests of each package, as go test -list does.
func (c *Command) List(w io.Writer, packages []gotest.PackageResult) {
	for _, p := range packages {
		fmt.Fprint(w, listing(p))
	}
}

func listing(p gotest.PackageResult) string {
	if !p.HasTestFiles {
		return "?   \t" + p.Path + "\t[no test files]\n"
	}
	return strings.Join(append(slices.Clone(p.Selected), "ok  \t"+p.Path+"\t0.000s\n"), "\n")
}

var verdictColors = map[string]string{
	"ok": cli.Green, "PASS": cli.Green, "FAIL": cli.BoldRed,
	"SKIP": cli.Yellow, "KNOWN": cli.Yellow, "PRE-EXISTING": cli.Yellow, "WARN": cli.Yellow,
	"INCOMPLETE": cli.Yellow,
}

// paint gives a verdict such as FAIL its colour, if color is set.
func paint(color bool, verdict string) string {
	return cli.Paint(color, verdictColors[verdict], verdict)
}
