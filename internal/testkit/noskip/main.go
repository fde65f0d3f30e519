// Noskip checks that every test has run, or will run at a later stage. It reads the output of go test -json:
//
//	go test -json ./... | go run ./internal/testkit/noskip
//
// It prints what go test would, and then the slowest tests. It fails if a test has failed, if one was skipped although
// its stage has come (see package longtest), or if a tested directory declares a test that go test has not started, as
// happens with a build constraint that does not hold. So go test must not have been given -run or -skip.
//
// An argument names the directory of the tested module, if that is not the working directory.
//
// After the first stage, most tests would only do again what they have done. With -select, noskip reads import paths,
// and prints the arguments with which go test runs only the tests that do more in the current stage. With -selected,
// it requires only those to have started.
package main

import (
	"bufio"
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"gyre/internal/testkit/longtest"
)

func main() {
	selects := flag.Bool("select", false, "print the arguments of go test for the tests that do more in this stage")
	selected := flag.Bool("selected", false, "go test has got the arguments that -select prints")
	flag.Parse()
	root := cmp.Or(flag.Arg(0), ".")
	var ok bool
	var err error
	if *selects {
		err = printSelection(os.Stdin, os.Stdout, root)
		ok = err == nil
	} else {
		ok, err = check(os.Stdin, os.Stdout, root, *selected)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "noskip:", err)
	}
	if !ok {
		os.Exit(1)
	}
}

// printSelection reads import paths, and prints the arguments of go test for their selected tests, one in each line.
func printSelection(packages io.Reader, out io.Writer, root string) error {
	list, err := io.ReadAll(packages)
	if err != nil {
		return err
	}
	s, err := newSelector(root)
	if err != nil {
		return err
	}
	words, err := s.arguments(strings.Fields(string(list)))
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(out, strings.Join(words, "\n"))
	return err
}

// An event is a line of go test -json; see go doc test2json.
type event struct {
	Action, Package, Test, Output string
	Elapsed                       float64 // seconds
}

// A testID names a test or a subtest. Without a name, it stands for the package.
type testID struct{ pkg, name string }

// A tally is what is known about a run of go test.
type tally struct {
	out      io.Writer
	output   map[testID][]string // of the tests that have not ended
	started  map[testID]bool
	packages []string
	passed   []event
	problems []string

	failed, postponed int
}

// check reads the events of go test for the module in the directory root, and reports whether all is well.
func check(events io.Reader, out io.Writer, root string, onlySelected bool) (ok bool, err error) {
	t := &tally{out: out, output: map[testID][]string{}, started: map[testID]bool{}}
	lines := bufio.NewScanner(events)
	lines.Buffer(nil, 1<<20) // test2json splits longer lines of output
	for lines.Scan() {
		var e event
		if err := json.Unmarshal(lines.Bytes(), &e); err != nil {
			return false, fmt.Errorf("%q is no line of go test -json: %w", lines.Text(), err)
		}
		t.add(e)
	}
	if err := lines.Err(); err != nil {
		return false, err
	}
	if err := t.findUnstarted(root, onlySelected); err != nil {
		return false, err
	}
	if len(t.passed) == 0 {
		t.problems = append(t.problems, "no test has passed")
	}
	t.printSummary()
	return len(t.problems) == 0, nil
}

func (t *tally) add(e event) {
	id := testID{e.Package, e.Test}
	switch e.Action {
	case "build-output":
		fmt.Fprint(t.out, e.Output)
	case "output":
		if !strings.HasPrefix(e.Output, "=== ") {
			t.output[id] = append(t.output[id], e.Output)
		}
	case "run":
		t.started[id] = true
	case "pass", "fail", "skip":
		if e.Test == "" {
			t.endPackage(e)
		} else {
			t.endTest(e, t.output[id])
		}
		delete(t.output, id)
	}
}

func (t *tally) endTest(e event, output []string) {
	switch {
	case e.Action == "pass":
		t.passed = append(t.passed, e)
		return
	case e.Action == "fail":
		t.failed++
		t.problems = append(t.problems, fmt.Sprintf("%s: %s has failed", e.Package, e.Test))
	case slices.ContainsFunc(output, longtest.Postponed):
		t.postponed++
		return
	default:
		t.problems = append(t.problems, fmt.Sprintf("%s: %s was skipped: install what it needs", e.Package, e.Test))
	}
	fmt.Fprint(t.out, strings.Join(output, ""))
}

func (t *tally) endPackage(e event) {
	t.packages = append(t.packages, e.Package)
	output := t.output[testID{e.Package, ""}]
	if e.Action != "fail" {
		fmt.Fprint(t.out, strings.Join(output[max(0, len(output)-1):], ""))
		return
	}
	// A panic or a timeout is in the output of a test that never ends.
	for id, unfinished := range t.output {
		if id.pkg == e.Package && id.name != "" {
			fmt.Fprint(t.out, strings.Join(unfinished, ""))
		}
	}
	fmt.Fprint(t.out, strings.Join(output, ""))
	t.problems = append(t.problems, e.Package+" has failed")
}

// findUnstarted adds a problem for each test that a tested directory declares, and that has not been started.
func (t *tally) findUnstarted(root string, onlySelected bool) error {
	s, err := newSelector(root)
	if err != nil {
		return err
	}
	required := declaredTests
	if onlySelected {
		required = s.stagedTests
	}
	for _, pkg := range t.packages {
		names, err := required(s.dirOf(pkg))
		if err != nil {
			return err
		}
		for _, name := range names {
			if !t.started[testID{pkg, name}] {
				t.problems = append(t.problems, fmt.Sprintf("%s: %s has not been started", pkg, name))
			}
		}
	}
	return nil
}

func (t *tally) printSummary() {
	const shown = 10
	slowest := slices.DeleteFunc(slices.Clone(t.passed), func(e event) bool { return strings.Contains(e.Test, "/") })
	slices.SortStableFunc(slowest, func(a, b event) int { return cmp.Compare(b.Elapsed, a.Elapsed) })
	fmt.Fprintln(t.out, "\nThe slowest tests:")
	for _, e := range slowest[:min(shown, len(slowest))] {
		fmt.Fprintf(t.out, "%8.1fs  %s of %s\n", e.Elapsed, e.Test, e.Package)
	}
	fmt.Fprintln(t.out)
	for _, problem := range t.problems {
		fmt.Fprintln(t.out, problem)
	}
	fmt.Fprintf(t.out, "%d passed, %d failed, %d skipped\n", len(t.passed), t.failed, t.postponed)
}
