// Package fakerun gives a fake test binary a package, a test and a worker.
package fakerun

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
)

// A Binary is a fake test binary with a worker to run it.
type Binary struct {
	*runner.Worker
	*fakebin.Process
	Test runner.Test // TestA of fakebin.Source
}

// New returns a fake binary for the package of Package.
func New(t *testing.T, b fakebin.Behavior) *Binary {
	t.Helper()
	process, p := fakebin.NewProcess(t, b), Package(t)
	p.Binary = process.Path
	p.UseNative(p.Binary, nil)
	w := &runner.Worker{Board: process.Shared, Timeout: time.Minute, Repeat: 1, Pool: new(runner.Pool)}
	return &Binary{Worker: w, Process: process, Test: runner.Test{
		Package: p, Name: "TestA", Options: runner.Options{WholeProcess: true},
	}}
}

// Package returns a package whose file a_test.go has fakebin.Source, and makes its directory the working directory.
func Package(t *testing.T) *build.Package {
	fakebin.EnterModule(t, "m", map[string]string{"a_test.go": fakebin.Source})
	dir, err := os.Getwd()
	check.Must(t, err)
	return &build.Package{
		Tree: source.Tree{
			Path: "m", Name: "m", ModulePath: "m", Dir: dir, ModuleDir: dir, WorkDir: dir,
			TestFiles: []string{filepath.Join(dir, "a_test.go")}, TestNames: []string{"TestA", "TestB"},
		},
		Selected: []string{"TestA", "TestB"},
	}
}

// ShownAt returns a line of fakebin.Source as reports show it.
func ShownAt(line int) source.Location {
	return source.Location{Position: fmt.Sprint("a_test.go:", line),
		Code: strings.TrimSpace(strings.Split(fakebin.Source, "\n")[line-1])}
}

// CheckIn returns the cause of a check that fails with the message "wrong".
func CheckIn(function, code string, needs ...string) finding.Cause {
	return finding.Cause{
		Notation: finding.OfTest, Kind: diagnose.KindFailure, Places: []finding.Place{{Function: function, Code: code}},
		Message: "wrong", Needs: needs,
	}
}

// CheckAt returns the cause of fakebin.FailsAt(line).
func CheckAt(line int, needs ...string) finding.Cause {
	return CheckIn("m.TestA", ShownAt(line).Code, needs...)
}

// OutcomeFor returns the outcome of a run of t that has this result.
func OutcomeFor(r fakebin.Result, t runner.Test) diagnose.Outcome {
	var err error
	if r.Failed {
		err = &exec.ExitError{}
	}
	o := t.Target().Outcome(r.Output, err)
	o.Record = r.Record
	return o
}

// AnyFailure accepts the outcome of any run that has failed.
func AnyFailure(o *diagnose.Outcome) bool { return o.Failed }

// GroupOf returns the group of some tests of a package.
func GroupOf(p *build.Package, members ...string) runner.Test {
	return runner.Test{
		Package: p, Name: "(together)", Together: members, Options: runner.Options{WholeProcess: true},
	}
}
