package testreport

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/gosim/gotest"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/gotest/triage"
	"gyre/internal/gosim/gotest/workload"
)

// printGoTest prints the test that repeats the calls of a generated test without Gyre.
func printGoTest(w io.Writer, f *investigate.Failure) {
	if code := f.Described().Input.GoTest; code != "" && f.SameAs == "" {
		fmt.Fprintln(w, "    This file repeats the calls under plain go test:")
		fmt.Fprintf(w, "\n%s\n", source.Printable(code))
	}
}

// printGenerated says what the generated tests have covered, and what was left out.
func (c *Command) printGenerated(w io.Writer, r *gotest.Result) {
	tests := generatedTests(r)
	for _, t := range tests {
		printCoverage(w, t, slices.ContainsFunc(r.Passed, t.is))
	}
	if !slices.ContainsFunc(r.Packages, func(p gotest.PackageResult) bool { return p.OnlyTypes }) {
		return
	}
	var untested, plain []omission
	for _, p := range r.Packages {
		for _, o := range omissionsOf(r, p, tests) {
			if o.Constructor != "" {
				untested = append(untested, o)
			} else {
				plain = append(plain, o)
			}
		}
	}
	printUntested(w, len(tests), untested)
	if c.Verbose {
		for _, o := range plain {
			printRemark(w, cli.NotApplicable, "left out: %s.%s: %s", o.pkg, o.Type, source.Printable(o.Reason))
		}
	} else if len(plain) > 0 {
		printLines(w, "Add -v for %s, such as plain data.", cli.Plural(len(plain), "other type"))
	}
}

type generatedTest struct{ runner.Test }

func (t generatedTest) is(other runner.Test) bool {
	return other.Package == t.Package && other.Name == t.Name
}

// generatedTests returns the generated tests that have a finding, or have passed with some calls.
func generatedTests(r *gotest.Result) (tests []generatedTest) {
	all := slices.DeleteFunc(slices.Clone(r.Passed), func(t runner.Test) bool {
		hasTried := t.Workload.Discarded > 0 || slices.ContainsFunc(r.CutByTime, generatedTest{t}.is)
		return t.IsGenerated() && t.Package.OnlyTypes && t.Workload.Checked == 0 && hasTried
	})
	for _, f := range r.Details {
		if f.State.Occurred() {
			all = append(all, f.Tests...)
		}
	}
	for _, t := range all {
		if t.IsGenerated() && !slices.ContainsFunc(tests, func(other generatedTest) bool { return other.is(t) }) {
			tests = append(tests, generatedTest{t})
		}
	}
	return tests
}

func printCoverage(w io.Writer, t generatedTest, hasPassed bool) {
	n := t.Workload
	if hasPassed {
		printLines(w, "%s: %s of %s, %d with their results compared; %d more discarded as misuse", t.Name,
			cli.Plural(n.Checked, "program"), cli.Plural(len(n.Methods), "method"), n.Compared, n.Discarded)
	} else if len(n.LeftOut)+len(n.Configuration) > 0 {
		printLines(w, "%s:", t.Name)
	}
	if len(n.Configuration) > 0 {
		printRemark(w, cli.NotApplicable, "  configuration, so called only first (//gyre:concurrent overrules that): %s",
			strings.Join(n.Configuration, ", "))
	}
	for _, reason := range n.LeftOut {
		printRemark(w, cli.NotApplicable, "  not called: %s", source.Printable(reason))
	}
}

// An omission is a type that --types has not tested, with the name of its package.
type omission struct {
	workload.Omission
	pkg string
}

// omissionsOf returns the types of a package that are not among those of tests. Those for which a test was tried come
// first, since they lack least.
func omissionsOf(r *gotest.Result, p gotest.PackageResult, tests []generatedTest) (all []omission) {
	add := func(t runner.Test, reason string) {
		if t.Package == p.Package {
			o := workload.Omission{Type: t.Workload.Type, Reason: reason, Constructor: t.Workload.Constructor}
			all = append(all, omission{o, p.Name})
		}
	}
	for _, t := range r.Passed {
		switch {
		case slices.ContainsFunc(tests, func(tested generatedTest) bool { return tested.is(t) }):
		case t.Workload.Discarded == 0:
			add(t, "no time was left for it")
		default:
			add(t, fmt.Sprintf("all of %s panic or block, even one call at a time", cli.Plural(t.Workload.Discarded, "program")))
		}
	}
	for _, t := range r.Skipped {
		if t.Reason == triage.HasNoCalls {
			add(t.Test, t.Detail)
		}
	}
	for _, o := range p.Omissions {
		all = append(all, omission{o, p.Name})
	}
	for i, o := range all {
		for _, t := range tests {
			if t.Package == p.Package && slices.Contains(t.Workload.Instances, o.Type) {
				all[i].Reason, all[i].Constructor = "it is tested as "+t.Name, ""
			}
		}
	}
	return all
}

// printUntested says how many of the types that are meant for concurrent use were tested, and what the others need.
func printUntested(w io.Writer, tested int, untested []omission) {
	line := fmt.Sprintf("Tested %d of %s.", tested, cli.Plural(tested+len(untested), "concurrent type"))
	if len(untested) > 0 {
		line += " To test the others, add these functions to test files, and run gyre test -race:"
	}
	printLines(w, "%s", line)
	for _, o := range untested {
		printRemark(w, cli.NotApplicable, "  %s.%s: %.200s", o.pkg, o.Type, source.Printable(o.Reason))
		fmt.Fprintf(w, "    %s { return ... }\n", source.Printable(o.Constructor))
	}
}
