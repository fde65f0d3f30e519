package overlay

import (
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Reports are what the runtime and package testing of a test process say about a run. Unlike the output, they do not
// depend on what the test prints.
type Reports struct {
	Failures []TestFailure         // in order
	Results  map[string]TestResult // of the tests and subtests that failed, and under -test.v of all, by name
	End      End
	EndAt    int               // the offset in the output at which the runtime began to end the process
	TestOf   map[string]string // the test of each goroutine whose traceback the runtime has printed, by its ID
	Ticking  []string          // the IDs of those that timers have kept running while the test hung

	Obstacles []Obstacle // in order
	Facts     []Fact     // in order
}

// A Fact is something that a test with a generated input tells its generator.
type Fact struct {
	Key, Value string
	At         int // the offset in the output
}

// SplitAtFact returns the parts of the output of a process that each begin with a fact of the given key.
func SplitAtFact(output, key string) []string {
	marker := "\x00gyre: calls\t" + key + "\t"
	parts := strings.Split(output, marker)[1:]
	for i := range parts {
		parts[i] = marker + parts[i]
	}
	return parts
}

// An Obstacle is the first attempt of a test to use something that is not simulated, or that it is refused offline.
type Obstacle struct {
	Test  string // with the subtest; empty for the initialization and TestMain
	After int    // the number of failures that were reported before it
}

// An End says why the runtime has ended a process.
type End string

// The reasons for which the runtime ends a process.
const (
	NoEnd   End = ""
	Crashed End = "crash" // a panic, a fatal error or a signal
	Leaked  End = "leak"  // the test has passed, but has left goroutines behind
)

// A TestFailure is a call of Error, Fatal, Fail or the like.
type TestFailure struct {
	Test    string   // with the subtest
	Message string   // as package testing has logged it, beginning with file:line; empty for Fail and FailNow
	Stack   []string // positions as file:line, innermost first
	// Consequence means that package testing has made the call, because of a panic or a report of the race detector.
	Consequence bool
}

// A TestResult is how a test or subtest has ended.
type TestResult struct {
	Failed, Skipped bool
	Took            time.Duration // on the clock of the test
	// Work compares the cost of the test with that of others, without their subtests. Only a run with a trace counts it.
	Work uint64
}

// reportLine matches what _std/runtime/gyre_report.go describes. It may begin within a line of the test's own output.
var reportLine = regexp.MustCompile("\x00gyre: (failure|result|end|goroutine|ticking|obstacle|calls)\t(.*)\n")

// CutReports separates the output of a test process from the reports in it.
func CutReports(output string) (rest string, r Reports) {
	matches := reportLine.FindAllStringSubmatchIndex(output, -1)
	if matches == nil {
		return output, r
	}
	r.Results, r.TestOf = map[string]TestResult{}, map[string]string{}
	var b strings.Builder
	done := 0
	for _, m := range matches {
		b.WriteString(output[done:m[0]])
		done = m[1]
		r.add(output[m[2]:m[3]], strings.Split(output[m[4]:m[5]], "\t"), b.Len())
	}
	return b.String() + output[done:], r
}

// SplitBeforeEnds splits the output of a process with many runs before each report of a leak or a crash.
func SplitBeforeEnds(output string) []string {
	const report = "\x00gyre: end\t"
	parts := strings.Split(output, report)
	for i := 1; i < len(parts); i++ {
		parts[i] = report + parts[i]
	}
	return parts
}

// add adds one report, which was at the given offset of the remaining output.
func (r *Reports) add(kind string, fields []string, offset int) {
	switch {
	case kind == "failure" && len(fields) >= 3:
		message, _ := strconv.Unquote(fields[2]) // a line that was cut short has no message
		r.Failures = append(r.Failures, TestFailure{fields[0], message, fields[3:], fields[1] != "plain"})
	case kind == "result" && len(fields) >= 3 && !r.Results[fields[0]].Failed: // with -test.count, a failure stays
		took, _ := strconv.ParseInt(fields[2], 10, 64)
		work, _ := strconv.ParseUint(strings.Join(fields[3:], ""), 10, 64)
		r.Results[fields[0]] = TestResult{fields[1] == "fail", fields[1] == "skip", time.Duration(took), work}
	case kind == "end" && r.End != Crashed:
		r.End, r.EndAt = End(fields[0]), offset
	case kind == "goroutine" && len(fields) == 2:
		r.TestOf[fields[0]] = fields[1]
	case kind == "calls" && len(fields) == 2:
		value, _ := strconv.Unquote(fields[1]) // as for a failure
		r.Facts = append(r.Facts, Fact{fields[0], value, offset})
	case kind == "ticking":
		r.Ticking = append(r.Ticking, fields[0])
	case kind == "obstacle":
		r.Obstacles = append(r.Obstacles, Obstacle{fields[0], len(r.Failures)})
	}
}
