package testreport

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/gosim/gotest"
	"gyre/internal/gosim/gotest/generated"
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

// printGenerated says what the generated tests that have passed have covered, and what was left out.
func printGenerated(w io.Writer, r *gotest.Result) {
	for _, t := range r.Passed {
		if n := t.Workload; t.IsGenerated() {
			printLines(w, "%s: %s of %s, %d with their results compared; %d more discarded as misuse", t.Name,
				cli.Plural(n.Checked, "program"), cli.Plural(len(n.Methods), "method"), n.Compared, n.Discarded)
			printLeftOutMethods(w, t)
		}
	}
	for _, f := range r.Details {
		for _, t := range f.Tests {
			if t.IsGenerated() && len(t.Workload.LeftOut) > 0 && f.State.Occurred() && isFirstFinding(r, f, t) {
				printLines(w, "%s:", t.Name)
				printLeftOutMethods(w, t)
			}
		}
	}
	for _, p := range r.Packages {
		printLeftOutTypes(w, r, p)
	}
}

func isFirstFinding(r *gotest.Result, f gotest.Finding, t runner.Test) bool {
	isIt := func(other runner.Test) bool { return other.Package == t.Package && other.Name == t.Name }
	i := slices.IndexFunc(r.Details, func(other gotest.Finding) bool { return slices.ContainsFunc(other.Tests, isIt) })
	return r.Details[i].ID == f.ID
}

func printLeftOutMethods(w io.Writer, t runner.Test) {
	for _, reason := range t.Workload.LeftOut {
		printLines(w, "  not called: %s", source.Printable(reason))
	}
}

// printLeftOutTypes lists the types of a package that --types has not tested, by reason.
func printLeftOutTypes(w io.Writer, r *gotest.Result, p gotest.PackageResult) {
	leftOut := slices.Clone(p.Omissions)
	for _, t := range r.Skipped {
		if t.Package == p.Package && p.OnlyTypes && t.Reason == triage.HasNoCalls {
			name := strings.TrimPrefix(t.Name, generated.Prefix)
			leftOut = append(leftOut, workload.Omission{Type: name, Reason: t.Detail, Constructor: t.Name})
		}
	}
	example := slices.IndexFunc(leftOut, func(l workload.Omission) bool { return l.Constructor != "" })
	for rest := slices.Clone(leftOut); len(rest) > 0; {
		reason := rest[0].Reason
		var names []string
		rest = slices.DeleteFunc(rest, func(l workload.Omission) bool {
			if l.Reason == reason {
				names = append(names, p.Name+"."+l.Type)
			}
			return l.Reason == reason
		})
		printLines(w, "left out: %s: %s", strings.Join(names, ", "), source.Printable(reason))
	}
	if example >= 0 {
		name := leftOut[example].Type
		printLines(w, "To test such a type, add its constructor to a test file:")
		fmt.Fprintf(w, "  func %s%s(t *testing.T) *%s { return ... }\n", generated.Prefix, name, name)
	}
}
