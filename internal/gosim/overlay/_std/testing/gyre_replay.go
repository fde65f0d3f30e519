package testing

import (
	"flag"
	"fmt"
	"os"
	"runtime"
	"strings"
	"syscall"
	_ "unsafe" // for go:linkname
)

// This file is the part of package testing in a binary that replays a schedule by itself. See gyre_debug.go in package
// runtime.

//go:linkname gyreActiveReplay runtime.gyreActiveReplay
func gyreActiveReplay() *runtime.GyreReplay

//go:linkname gyreBeginReplayedTests runtime.gyreBeginReplayedTests
func gyreBeginReplayedTests()

//go:linkname gyreCheckReplay runtime.gyreCheckReplay
func gyreCheckReplay(passed bool)

//go:linkname gyreHideFromReplay runtime.gyreHideFromReplay
func gyreHideFromReplay() bool

//go:linkname gyreShowToReplay runtime.gyreShowToReplay
func gyreShowToReplay()

func init() {
	if !gyreHideFromReplay() {
		return
	}
	defer gyreShowToReplay()
	r := gyreActiveReplay()
	os.Args = append(os.Args, r.Args...)
	syscall.Setenv("GYRE_REPLAYING", "1")
	if runtime.GOOS == "windows" && r.StartTime != 0 { // there the program does not see the runtime's environment
		syscall.Setenv("GYRE_HOST", "gyre")
		syscall.Setenv("GYRE_HOSTS", "gyre")
	}
	for i := range r.Goroutines {
		gyreFindLines(&r.Goroutines[i].Origin)
	}
	for i := range r.Steps {
		gyreFindLines(&r.Steps[i].At)
	}
}

// gyreFindLines updates the line numbers of a place from the source, so that the user can add log lines. They stay as
// they are if the file cannot be read.
func gyreFindLines(p *runtime.GyrePlace) {
	if p.Code == "" {
		return
	}
	text, err := gyreReadFile(p.File)
	if err != nil {
		return
	}
	p.Lines = nil
	for i, line := range strings.Split(text, "\n") {
		if strings.TrimSpace(line) == p.Code {
			p.Lines = append(p.Lines, i+1)
		}
	}
}

// gyreReadFile is os.ReadFile without package os, whose lazy initialisation must be left to the test.
func gyreReadFile(name string) (string, error) {
	fd, err := syscall.Open(name, syscall.O_RDONLY, 0)
	if err != nil {
		return "", err
	}
	defer syscall.Close(fd)
	var text strings.Builder
	buffer := make([]byte, 1<<14)
	for {
		n, err := syscall.Read(fd, buffer)
		if n <= 0 {
			return text.String(), err
		}
		text.Write(buffer[:n])
	}
}

// gyreConfigureReplay sets the flags that a replay needs, whatever go test or an editor has passed. It returns false if
// the command line asks for other tests, which cannot run in a process that is set up for this one.
func (m *M) gyreConfigureReplay() bool {
	r := gyreActiveReplay()
	if r == nil {
		return true
	}
	if gyreHideFromReplay() {
		defer gyreShowToReplay()
	}
	selection := newMatcher(m.deps.MatchString, *match, "-test.run", "")
	if _, selected, _ := selection.fullName(nil, r.Test); !selected {
		fmt.Fprintf(os.Stderr, "gyre: these tests were built to replay %s\n", r.File)
		fmt.Fprintf(os.Stderr, "gyre: run %s, or remove the replay's settings to run other tests\n", r.Test)
		return false
	}
	for _, f := range r.Flags {
		if err := flag.Set(f[0], f[1]); err != nil {
			panic(err)
		}
	}
	gyreBeginReplayedTests()
	return true
}

// gyreFailUnlessReplayed fails the replayed test if it is about to be reported as passed. The process would fail
// anyway, but an editor shows the result of the test.
//
//go:norace
func (t *T) gyreFailUnlessReplayed() {
	if r := gyreActiveReplay(); r != nil && r.FailsInTest && t.level == 1 && t.name == r.Test && !t.isSynctest &&
		!t.failed {
		gyreCheckReplay(true)
		t.Fail()
	}
}
