package testreport

import (
	"strings"
	"testing"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
)

// The command has the flags that decide what the test does, and none that gyre debug would refuse.
func TestDebugCommandHasFlagsOfRun(t *testing.T) {
	pkg := &build.Package{Flags: []string{"-tags=a,b", "-trimpath=true", "-ldflags=-X a=b", "-race", "-cover"}}
	f := &investigate.Failure{Test: runner.Test{Package: pkg, Together: []string{"TestA", "TestB"}}, SavedTo: "my pkg/file"}
	c := &Command{Dir: "sub", Short: true, Skip: "A/b", Args: []string{"-x"}, Shuffle: new(int64(7)), Verbose: true}
	var have strings.Builder
	c.printDebugCommand(&have, f)
	const want = "    Debug: gyre debug -C sub -tags=a,b '-ldflags=-X a=b' -race -short -skip A/b 'my pkg/file' -- " +
		"-test.shuffle=7 -x\n"
	f.RealTime = true // it has no schedule, so nothing is added
	c.printDebugCommand(&have, f)
	if have.String() != want {
		t.Errorf("have %q, want %q", &have, want)
	}
}
