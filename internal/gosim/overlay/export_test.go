package overlay

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
)

var shadow = regexp.MustCompile(`^(\w+) := (.*);$`)

// Switchable writes an overlay in which GYRE_OFF=N switches off edit N at run time. It returns the overlay file
// and, by number, the functions of the edits that can be switched off. The others are vital or for another
// architecture.
func Switchable(t *testing.T) (list string, rows map[int]string) {
	saved := edits
	defer func() { edits = saved }()
	edits = nil
	rows = map[int]string{}
	for n, e := range saved {
		other := map[string]string{"amd64": "arm64", "arm64": "amd64"}[runtime.GOARCH]
		with := fmt.Sprintf("if gyreOn(%d) { %s };", n+1, e.insert)
		if m := shadow.FindStringSubmatch(e.insert); m != nil {
			with = fmt.Sprintf("%s := %s; if gyreOn(%d) { %s = %s };", m[1], m[1], n+1, m[1], m[2])
		}
		if !vital[e.insert] && !testedElsewhere.MatchString(e.insert) && e.within != "g" && !strings.Contains(e.file, other) {
			e.insert = with
			rows[n+1] = e.within
		}
		edits = append(edits, e)
	}
	list, err := Write(overlayDir(t))
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{
		"runtime", "runtime_pprof", "sync", "syscall", "os", "net", "testing", "time", "crypto_internal_sysrand",
		"internal_runtime_maps", "internal_poll",
	} {
		code := "\n//go:linkname gyreOn runtime.gyreOn\nfunc gyreOn(n int32) bool\n"
		if name == "runtime" {
			code = switches
		}
		f, err := os.OpenFile(filepath.Join(filepath.Dir(list), name+"_gyre.go"), os.O_APPEND|os.O_WRONLY, 0)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := f.WriteString(code); err != nil {
			t.Fatal(err)
		}
		f.Close()
	}
	return list, rows
}

// testedElsewhere matches the insertions that change nothing in the toys, because they need other modes or an old go
// line: the scheduling points that only an exhaustive search or AllPoints has, pools that drop items, and overdue
// timers. Package gotest tests them, and those for a schedule that is compiled into a test binary.
var testedElsewhere = regexp.MustCompile(
	`gyreExtraPoint|gyreIsUserPool|gyreCountMeasurement|t\.isFake|^gyre(Read|Write)\(\w+\);$|^defer gyreWrite|` +
		`^if gyreExhaustive\(\) { t\.|^rw\.gyreAccess|^gyreLegacyPoint|gyre\w*Replay`)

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

// vital are the insertions that cannot be switched off at run time: fields, a variable that the next row needs,
// and code that runs before the environment is read. Without gyreAwaitExitingThreads only three runs in a hundred
// differ.
var vital = map[string]bool{
	"gyre gyreSched;":                   true,
	"gyre *gyreSocket;":                 true,
	"gyreReason := gp.waitreason;":      true,
	"startupRand = gyreStartupRand[:];": true,
	"sysHugePageOS(v, n);":              true, // it only saves time
	"gyreCountSpin();":                  true, // package gotest tests it
	"gyreReportFailure(c);":             true, // package gotest tests it
	"gyreBeforeKernel();":               true, // the stack must not grow there; package program tests it
	"gyreAwaitExitingThreads();":        true,
	"if b { return 1 }; return 0;":      true, // see TestIntrinsicsHaveWorkingBodies
}
