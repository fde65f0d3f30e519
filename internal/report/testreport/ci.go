package testreport

import (
	"fmt"
	"os"
	"path/filepath"

	"gyre/harness/evidence"
	"gyre/internal/cli"
	"gyre/internal/gosim/gotest"
	"gyre/internal/report/ci"
)

// AnyOrder identifies in CI reports the property that gyre test checks: a test passes under every schedule.
const AnyOrder = "any-order"

// Fill adds the result of a search to a CI report, with one case for each test. A skipped test counts as a failure if
// the user has to fix something: it fails under plain go test, or a saved schedule is unreadable.
func (c *Command) Fill(report *ci.Report, r *gotest.Result, failures []*gotest.Failure) {
	report.Tests = true
	report.Facts = [][2]string{{"runs", fmt.Sprint(r.Runs)}, {"time", cli.Wall(r.Wall)}}
	if len(r.Passed) > 0 {
		report.Facts = append(report.Facts, [2]string{"seeds of each test that passed", fmt.Sprint(r.Seeds)})
	}
	if n := r.InRealTime(); n > 0 {
		report.Facts = append(report.Facts, [2]string{"tests in real time, which may have fewer seeds", fmt.Sprint(n)})
	}
	// A bucket identifies a case. For Go tests its fields Algorithm and Class hold the package and the test.
	bucket := func(t gotest.Test) evidence.Bucket {
		return evidence.Bucket{Algorithm: t.Package.Path, Property: AnyOrder, Class: t.Name}
	}
	for _, f := range failures {
		report.Cases = append(report.Cases, ci.Case{
			Bucket: bucket(f.Test), Status: ci.New, Detail: "failed", Seed: fmt.Sprint(f.Seed), File: relativePath(f.SavedTo),
			Text: headerAndMessages(f), More: explanationLines(f), Repeat: c.reproduceCommand(f),
			Runs: f.Sampled, Wall: f.Took,
		})
	}
	for _, a := range r.Skipped {
		skipped := ci.Case{
			Bucket: bucket(a.Test), Status: ci.LeftOut, Detail: skipReasons[a.Reason], Text: a.Detail, Wall: a.Took,
		}
		if a.Reason == gotest.FailsUnderGoTest || a.Reason == gotest.BadScheduleFile {
			skipped.Status = ci.New
		}
		report.Cases = append(report.Cases, skipped)
	}
	for _, t := range r.Passed {
		report.Cases = append(report.Cases, ci.Case{Bucket: bucket(t), Status: ci.Holds, Runs: t.Seeds, Wall: t.Took})
	}
}

// explanationLines returns the full explanation of a failure, in a layout that does not depend on the terminal.
func explanationLines(f *gotest.Failure) (lines []string) {
	const width = 120
	for _, p := range explain(f, true) {
		lines = append(lines, p.text)
		lines = append(lines, formatTable(p.rows, 2, width)...)
	}
	return lines
}

// relativePath returns the path of a file relative to the working directory, which is the same on every machine.
func relativePath(file string) string {
	here, err := os.Getwd()
	if err != nil || file == "" {
		return file
	}
	if path, err := filepath.Rel(here, file); err == nil {
		return filepath.ToSlash(path)
	}
	return file
}

// skipReasons says in a few words why a test was not run with seeds.
var skipReasons = map[gotest.SkipReason]string{
	gotest.SkipsItself:      "it skips itself",
	gotest.FailsUnderGoTest: "it also fails under plain go test",
	gotest.BadScheduleFile:  "a saved schedule cannot be read",
	gotest.NeedsUnavailable: "it needs something that the sandbox lacks",
	gotest.FailsOnlyInGyre:  "it passes under go test, but fails here under every schedule",
	gotest.Inconclusive:     "it fails here under every schedule, and go test was inconclusive",
}
