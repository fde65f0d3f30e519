// Package testreport says what came of gyre test: to people on a terminal, and to CI systems.
package testreport

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/gosim/gotest"
)

// Command is how gyre test was called, as far as it changes runs or what is printed.
type Command struct {
	Verbose, Short, Leaks bool
	Skip                  string
	Args                  []string // for the test binaries
}

// Rest prints what is to be said when all is played.
func (c *Command) Rest(w io.Writer, r *gotest.Result) {
	printEvery(w, r)
	if c.Verbose {
		printPassed(w, r)
	}
	printWays(w, r)
	printAside(w, r)
	printBehind(w, r)
	printCrossed(w, r)
	if s := summary(r); s != "" {
		say(w, "%s", s)
	}
}

// repeat returns the command line that repeats a failure, with every flag that changes the run.
func (c *Command) repeat(x *gotest.Failure) string {
	words := append([]string{"gyre", "test"}, x.Package.Flags...)
	if c.Short {
		words = append(words, "-short")
	}
	if c.Leaks {
		words = append(words, "--leaks")
	}
	if strings.Contains(c.Skip, "/") {
		words = append(words, "-skip", c.Skip)
	}
	if x.Real != "" {
		words = append(words, "--count", "20")
	}
	if x.Kept == "" && !x.Repeated {
		words = append(words, "--seeds", fmt.Sprintf("%d..%d", x.Seed, x.Seed))
	}
	run := "^" + x.Name + "$"
	if x.Test.Sub != "" {
		run += "/" + x.Test.Sub
	}
	words = append(append(words, "-run", run), x.Package.Named...)
	if len(c.Args) > 0 {
		words = append(append(words, "-args"), c.Args...)
	}
	for i, w := range words {
		words[i] = cli.Quote(w)
	}
	return strings.Join(words, " ")
}

// Progress says how far a search has come.
func Progress(p gotest.Progress) string {
	if p.Doing != "" {
		return p.Doing
	}
	return fmt.Sprintf("%d seeds  %d runs  %d failed", p.Seeds, p.Runs, p.Failed)
}

// summary says how many tests were played, how often, and what a pass is worth.
func summary(r *gotest.Result) string {
	broken := ""
	if n := len(r.Broken); n > 0 {
		broken = cli.Plural(n, "package") + " not built"
	}
	if r.Tests()+len(r.Aside)+r.Unseen == 0 {
		return broken
	}
	s := cli.Plural(r.Tests(), "test") + " played"
	if len(r.Passed) > 0 && r.Seeds == 0 {
		s += ", some only in plain order"
	} else if len(r.Passed) > 0 {
		s += " with " + cli.Plural(int(r.Seeds), "seed")
	}
	s += fmt.Sprintf(": %d failed", r.Failed)
	native, skipped := r.Left(gotest.Native), r.Left(gotest.Skipped)
	for _, of := range []struct {
		n    int
		text string
	}{
		{native, "failing with go test, too"}, {skipped, "skipped"}, {len(r.Aside) - skipped - native, "left out"},
		{r.InRealTime(), "in real time"}, {r.Unseen, "not reached in time"}, {r.Leaving(), "left goroutines behind"},
		{r.Varying(), "ran differently with the same seed"},
	} {
		if of.n > 0 {
			s += fmt.Sprintf(", %d %s", of.n, of.text)
		}
	}
	if broken != "" {
		s += ", " + broken
	}
	return s + fmt.Sprintf(" (%d runs, %s)", r.Runs, cli.Wall(r.Wall)) + worth(r)
}

// worth says which failures would have shown in a test that passes. If a failure happens in a part p of all orders, n
// of them miss it with a chance of (1-p)^n, which is below 5 % for p = 3/n. That seeds take turns with what they vary
// makes it smaller still.
func worth(r *gotest.Result) string {
	const least = 10 // seeds
	if len(r.Passed) == 0 || r.Seeds < least {
		return ""
	}
	if n := r.InRealTime(); n > 0 && n < len(r.Passed) {
		return fmt.Sprintf("\nIn simulated time, a failure in 3 of %d orders would have shown,\nwith 95 %% confidence.",
			r.Seeds)
	}
	return fmt.Sprintf("\nA failure in 3 of %d orders would have shown, with 95 %% confidence.", r.Seeds)
}

// printEvery says what is known of all orders of the tests that have not failed.
func printEvery(w io.Writer, r *gotest.Result) {
	for _, t := range r.Passed {
		if t.Every != nil {
			const indent = 6
			fmt.Fprintf(w, "%-*s%s", indent, t.Every.Mark(),
				cli.Hang(t.Name+": "+t.Every.String(), cli.Width(cli.PageWidth), indent))
		}
	}
	if slices.ContainsFunc(r.Passed, func(t gotest.Test) bool { return t.Every != nil }) {
		printHanging(w, 0, "These orders have one seed's random numbers, on a machine that is never late. Other numbers, "+
			"and goroutines that are late, are only sampled, by seeds:")
	}
}

func printPassed(w io.Writer, r *gotest.Result) {
	for _, t := range r.Passed {
		more := ""
		if t.Leaves {
			more = ", but it leaves goroutines behind"
		}
		if t.Varies {
			more += ", but it ran differently with the same seed"
		}
		fmt.Fprintf(w, "--- PASS: %s (%s)%s\n", t.Name, t.Package.Path, more)
	}
}

const lonely = "fails alone, also with go test -run. So it was played after the tests before it."

// printWays names the tests that passed in real time or after others, and says why.
func printWays(w io.Writer, r *gotest.Result) {
	for _, t := range r.Passed {
		if t.After != "" {
			printHanging(w, 0, fmt.Sprintf("%s (%s) %s", t.Name, t.Package.Path, lonely))
		}
		if t.Real != "" {
			printHanging(w, 0, fmt.Sprintf("%s (%s) passed with %s in real time. It fails in simulated time: %s",
				t.Name, t.Package.Path, cli.Plural(int(t.Seeds), "seed"), t.Real))
		}
	}
}

// printAside says in a line each why some tests were not played with seeds, and what to do.
func printAside(w io.Writer, r *gotest.Result) {
	for _, err := range r.Broken {
		fmt.Fprintln(w, err)
	}
	for _, a := range r.Aside {
		name := fmt.Sprintf("%s (%s)", a.Name, a.Package.Path)
		switch a.Kind {
		case gotest.Native:
			say(w, "%s fails with go test, too, so mend it first: %s", name, a.Why)
		case gotest.Needs:
			say(w, "%s needs %s, which tests do not have here: start it in the test, or use --skip", name, a.Why)
		case gotest.Strange:
			say(w, "%s passes with go test, but fails here in every order, so it was left out: %s", name, a.Why)
		case gotest.Damaged:
			say(w, "%s has a kept order that cannot be read, so mend or remove it: %s", name, a.Why)
		case gotest.Unsure:
			say(w, "%s fails here in every order, so it was left out. Does it pass with go test? %s", name, a.Why)
		}
	}
}

// printBehind says what goroutines wait for that tests leave behind in every order.
func printBehind(w io.Writer, r *gotest.Result) {
	const most = 20
	what, tests := r.Behind()
	for _, line := range what[:min(len(what), most)] {
		printHanging(w, 0, those(tests[line], "leaves", "leave")+" a goroutine behind, which waits for "+line)
	}
	if n := len(what) - most; n > 0 {
		fmt.Fprintf(w, "%d more places at which goroutines stay behind\n", n)
	}
	if len(what) > 0 {
		fmt.Fprintln(w, "With --leaks, such a test fails.")
	}
}

// printCrossed warns of locks that passing tests take in two orders.
func printCrossed(w io.Writer, r *gotest.Result) {
	const most = 20
	what, tests := r.Crossed()
	for _, line := range what[:min(len(what), most)] {
		printHanging(w, 0, "warning: "+those(tests[line], "takes", "take")+" two locks in two orders: "+line+
			". Goroutines that do both at the same time wait for each other for ever")
	}
	if n := len(what) - most; n > 0 {
		fmt.Fprintf(w, "%s more\n", cli.Plural(n, "pair"))
	}
}

// those names some tests, and what one or several of them do.
func those(names []string, one, several string) string {
	if n := len(names); n > 1 {
		return fmt.Sprintf("%s and %s %s", names[0], cli.Plural(n-1, "more test"), several)
	}
	return names[0] + " " + one
}

// printHanging prints a sentence that is indented, and its further lines a little more.
func printHanging(w io.Writer, indent int, text string) {
	fmt.Fprintf(w, "%s%s", strings.Repeat(" ", indent),
		cli.Hang(text, min(cli.Width(cli.PageWidth), cli.PageWidth), indent+2))
}

// say prints lines. They are wrapped on a terminal only, so that scripts find them whole.
func say(w io.Writer, format string, args ...any) {
	width := cli.Width(cli.Unlimited)
	for line := range strings.Lines(fmt.Sprintf(format, args...) + "\n") {
		if len(line)-1 > width {
			line = cli.Hang(line, width, 2)
		}
		fmt.Fprint(w, line)
	}
}
