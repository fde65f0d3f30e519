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

// Switchable writes an overlay in which GYRE_OFF=N switches edit N off, and returns the functions of those that it can
// switch off, by number. The others are vital, or for another architecture.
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
		if !vital[e.insert] && e.within != "g" && !strings.Contains(e.file, other) {
			e.insert = with
			rows[n+1] = e.within
		}
		edits = append(edits, e)
	}
	list, err := Write(folder(t))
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

const switches = `
var gyreOff int32

//go:linkname gyreOn
func gyreOn(n int32) bool {
	if gyreOff == 0 && envs != nil {
		gyreOff = gyreEnvNumber("GYRE_OFF")
	}
	return gyreOff != n
}
`

// vital are the insertions that cannot be switched off while a program runs: fields, a variable that the next row needs,
// and what happens before a program knows its environment. Without gyreEnded, only three runs of a hundred differ.
var vital = map[string]bool{
	"gyre gyreSched;":               true,
	"gyre *gyreSocket;":             true,
	"gyreWhy := gp.waitreason;":     true,
	"startupRand = gyreStartup[:];": true,
	"sysHugePageOS(v, n);":          true, // it only saves time
	"gyreSpins();":                  true, // see TestOrdinary of package gotest
	"gyreEnters();":                 true, // the stack must not grow there; see TestAsOnLinux of package program
	"gyreEnded();":                  true,
	"if b { return 1 }; return 0;":  true, // see TestReplaced
}
