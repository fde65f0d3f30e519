package overlay

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
)

var shadow = regexp.MustCompile(`^(\w+) := (.*);$`)

// Switchable writes an overlay in which GYRE_OFF=N switches off edit N at run time. It returns the overlay file
// and, by number, the functions of the edits that can be switched off. See isSwitchable for the others.
func Switchable(t *testing.T) (list string, rows map[int]string) {
	saved := edits
	defer func() { edits = saved }()
	edits = nil
	rows = map[int]string{}
	packages := map[string]bool{}
	for n, e := range saved {
		with := fmt.Sprintf("if gyreOn(%d) { %s };", n+1, e.insert)
		if m := shadow.FindStringSubmatch(e.insert); m != nil {
			with = fmt.Sprintf("%s := %s; if gyreOn(%d) { %s = %s };", m[1], m[1], n+1, m[1], m[2])
		}
		if e.isSwitchable() {
			e.insert = with
			rows[n+1] = e.within
			packages[path.Dir(e.file)] = true
		}
		edits = append(edits, e)
	}
	list, err := Write(overlayDir(t))
	if err != nil {
		t.Fatal(err)
	}
	for name := range packages {
		declareSwitches(t, filepath.Dir(list), name)
	}
	return list, rows
}

// declareSwitches adds gyreOn to a package of the standard library, in one of the files that the overlay in dir adds.
func declareSwitches(t *testing.T, dir, pkg string) {
	code := "\n//go:linkname gyreOn runtime.gyreOn\nfunc gyreOn(n int32) bool\n"
	if pkg == "runtime" {
		code = switches
	}
	added, _ := filepath.Glob(filepath.Join(dir, strings.ReplaceAll(pkg, "/", "_")+"_gyre*.go"))
	if len(added) == 0 {
		t.Fatalf("the overlay adds no file to package %s", pkg)
	}
	f, err := os.OpenFile(added[0], os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if _, err := f.WriteString(code); err != nil {
		t.Fatal(err)
	}
}

// isSwitchable reports whether e can be switched off at run time, with an effect that a run on this machine must show.
func (e edit) isSwitchable() bool {
	const simulatedCPUs = 4 // gyreCPUs
	otherArch := map[string]string{"amd64": "arm64", "arm64": "amd64"}[runtime.GOARCH]
	switch {
	case strings.Contains(e.file, otherArch), e.within == "NumCPU" && runtime.NumCPU() == simulatedCPUs:
		return false
	case e.within == "g", essential[e.insert]: // the edit of g adds fields
		return false
	case e.within == "mLockProfile.recordUnlock": // it matters only if threads happen to contend for a lock
		return false
	}
	return !unobservable[e.insert] && !testedElsewhere.MatchString(e.insert)
}

// essential are the insertions that cannot be switched off at run time.
var essential = map[string]bool{
	"gyre gyreSched;":                   true, // a field
	"gyreStart int64;":                  true, // a field
	"gyre *gyreSocket;":                 true, // a field
	"gyreReason := gp.waitreason;":      true, // the next row needs the variable
	"startupRand = gyreStartupRand[:];": true, // it runs before the environment is read
	"gyreBeforeKernel();":               true, // the stack must not grow there; package world tests it
	"if b { return 1 }; return 0;":      true, // see TestIntrinsicsHaveWorkingBodies
}

// unobservable are the insertions whose absence no run shows reliably. No test covers them.
var unobservable = map[string]bool{
	"sysHugePageOS(v, n);":       true, // it only saves time
	"gyreExecFailed();":          true, // it only saves time
	"gyreAwaitExitingThreads();": true, // without it three runs in a hundred differ
	"nanotime := nanotime1;":     true, // it matters only if a thread happens to wait for another
}

// testedElsewhere matches the insertions that package gotest tests: those for overdue timers, busy-wait loops, the
// reports of failures, pools under the race detector, and a schedule that is compiled into a test binary.
var testedElsewhere = regexp.MustCompile(`t\.isFake &&|&& t\.isFake|gyreCountSpin|gyreRacePool|gyre\w*Replay|` +
	`gyreReport(Failure|Result|End|Goroutine)|gyreSwapMessage|gyrePrintResult|gyreEnterTest|\.gyreTest =|gyreInitFlags|` +
	`gyreAddedTests`)

const switches = `
var gyreOff int32

// RawSyscall calls this between fork and exec, where the stack must not grow.
//
//go:linkname gyreOn
//go:nosplit
func gyreOn(n int32) bool {
	if gyreOff == 0 && envs != nil {
		gyreOff = gyreEnvNumber("GYRE_OFF")
	}
	return gyreOff != n
}
`
