package testreport

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"gyre/harness/evidence"
	"gyre/internal/cli"
	"gyre/internal/gosim/gotest"
	"gyre/internal/report/ci"
)

// AnyOrder is the property that gyre test checks.
const AnyOrder = "any-order"

// Fill puts the result into a CI report, with a case for each test.
func (c *Command) Fill(report *ci.Report, r *gotest.Result, failures []*gotest.Failure) {
	report.Tests = true
	report.Facts = [][2]string{{"runs", fmt.Sprint(r.Runs)}, {"time", cli.Wall(r.Wall)}}
	if len(r.Passed) > 0 {
		report.Facts = append(report.Facts, [2]string{"seeds of each test that passed", fmt.Sprint(r.Seeds)})
	}
	if n := r.InRealTime(); n > 0 {
		report.Facts = append(report.Facts, [2]string{"tests in real time, which may have fewer seeds", fmt.Sprint(n)})
	}
	bucket := func(t gotest.Test) evidence.Bucket {
		return evidence.Bucket{Algorithm: t.Package.Path, Property: AnyOrder, Class: t.Name}
	}
	for _, x := range failures {
		report.Cases = append(report.Cases, ci.Case{
			Bucket: bucket(x.Test), Status: ci.New, Detail: "failed", Seed: fmt.Sprint(x.Seed), File: nearby(x.Kept),
			Text: x.Complaint(), More: slices.Concat(x.Waits(), whyTest(x, true), x.Cause()), Repeat: c.repeat(x),
			Runs: x.Orders, Wall: x.Took,
		})
	}
	for _, a := range r.Aside {
		one := ci.Case{Bucket: bucket(a.Test), Status: ci.LeftOut, Detail: left[a.Kind], Text: a.Why, Wall: a.Took}
		if a.Kind == gotest.Native || a.Kind == gotest.Damaged {
			one.Status = ci.New
		}
		report.Cases = append(report.Cases, one)
	}
	for _, t := range r.Passed {
		report.Cases = append(report.Cases, ci.Case{Bucket: bucket(t), Status: ci.Holds, Runs: t.Seeds, Wall: t.Took})
	}
}

// nearby returns the path of a file relative to the working folder, which is the same on every machine.
func nearby(file string) string {
	here, err := os.Getwd()
	if err != nil || file == "" {
		return file
	}
	if path, err := filepath.Rel(here, file); err == nil {
		return filepath.ToSlash(path)
	}
	return file
}

// left says in a few words why a test was not played with seeds.
var left = map[gotest.Kind]string{
	gotest.Skipped: "it skips itself",
	gotest.Native:  "it fails with go test, too",
	gotest.Damaged: "a kept order cannot be read",
	gotest.Needs:   "it needs what is not there",
	gotest.Strange: "it passes with go test, but fails here in every order",
	gotest.Unsure:  "it fails here in every order, and go test gave no clear answer",
}
