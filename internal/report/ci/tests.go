package ci

import "fmt"

// Go tests have no algorithm, evidence or directives, so their summary has other columns: the test, its package, the
// number of failing schedules, and the file of the saved schedule.

const testsHead = "| | test | package | schedules | saved to |\n|---|---|---|--:|---|\n"

func (c *Case) testsRow() string {
	return tableRow(c.Label(), c.Bucket.Class, c.Bucket.Algorithm, countOrBlank(c.Runs), c.File)
}

// An Exhaustive is the result of the exhaustive search for a test that has passed.
type Exhaustive struct {
	Complete bool   // every interleaving passes
	Text     string // how many there are, or why the search is incomplete
}

// Verdict returns "complete" or "incomplete".
func (e *Exhaustive) Verdict() string {
	if e.Complete {
		return "complete"
	}
	return "incomplete"
}

// String returns the verdict with its explanation.
func (e *Exhaustive) String() string { return "exhaustive search " + e.Verdict() + ": " + e.Text }

// Traces has the steps of a failing run beside those of a passing one.
type Traces struct {
	Compared      bool // a passing run is known, and differs; otherwise only the failing steps matter
	Rows          []TraceRow
	Before, After int // the numbers of rows that were left out at both ends
}

// A TraceRow has a step of both runs, or of one of them. The other is then nil.
type TraceRow struct{ Failing, Passing *Step }

// A Step is something that a goroutine or a timer does. All fields but Who may be empty.
type Step struct {
	Who, Position, Code, Note string
	Trigger                   string // the departure from the default schedule that happens here, such as a preemption
}

// writeIncomplete lists the tests that have passed although their exhaustive search did not finish.
func writeIncomplete(w *boundedWriter, r *Report) {
	cases := r.casesWhere(func(c *Case) bool { return c.Exhaustive != nil && !c.Exhaustive.Complete })
	if len(cases) == 0 {
		return
	}
	w.add("| test | package | its exhaustive search is incomplete |\n|---|---|---|\n")
	for _, c := range cases[:min(len(cases), rowsMax)] {
		// For Go tests, Class holds the name of the test and Algorithm its package.
		w.add(tableRow(c.Bucket.Class, c.Bucket.Algorithm, c.Exhaustive.Text))
	}
	if more := len(cases) - rowsMax; more > 0 {
		w.add(tableRow("…", "", fmt.Sprint(more, " more")))
	}
	w.add("\n")
}
