package testreport

import (
	"fmt"
	"io"

	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/overlay"
)

// DebugBuildFlags are the build flags with values that gyre debug has. The others do not change what a test does.
var DebugBuildFlags = []string{"gcflags", "ldflags", "mod", "modfile", "tags"}

// printDebugCommand prints the command that opens a failure in a debugger. That needs a saved schedule, which a run in
// real time does not have.
func (c *Command) printDebugCommand(w io.Writer, f *investigate.Failure) {
	if f.SavedTo == "" || f.RealTime || f.Package.OnlyTypes {
		return
	}
	words := []string{"gyre", "debug"}
	if c.Dir != "" {
		words = append(words, "-C", c.Dir)
	}
	words = append(words, c.fileFlags(f.Package.Flags)...)
	if c.Network || f.Uses.Has(overlay.UsedChild) { // Without a sandbox, a child process needs this flag.
		words = append(words, "--network")
	}
	words = append(words, f.SavedTo)
	args := append(c.Flags.Simulated(f.Test), c.Args...)
	// The order of tests matters only if the failure needs several of them in one process.
	if c.Shuffle != nil && len(f.Together) > 0 {
		args = append([]string{fmt.Sprint("-test.shuffle=", *c.Shuffle)}, args...)
	}
	fmt.Fprintf(w, "    Debug: %s\n", finishFileCommand(words, args))
}
