package world

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/programtest"
)

var recordLinux = flag.Bool("gyre.record", false, "run the toy natively, and write its output to testdata/linux")

// The files in testdata/linux hold what the toy printed on a real kernel, so Gyre had no part in them. The native runs
// wait in real time, which makes the tests in linux_test.go long; the simulated runs alone are quick. After a change
// of the toy, run this test with -gyre.long and -gyre.record. The part "family ends" is left out, because its
// native run depends on the load of the machine.
func TestSimulatedProgramsPrintWhatLinuxPrinted(t *testing.T) {
	longtest.BeforeMerge(t, "it runs sixteen programs")
	dir := programtest.Toy(t)
	for _, part := range []string{
		"sockets", "parent", "ondisk", "family talks", "family late", "family shells", "family reaps",
		"family forgets", "become", "clocks", "machine", "web", "addresses", "limits", "kernel", "descriptor",
	} {
		t.Run(part, func(t *testing.T) {
			file := filepath.Join("testdata", "linux", strings.ReplaceAll(part, " ", "_")+".txt")
			if *recordLinux {
				recordNativeRun(t, file, filepath.Join(dir, "toy"), strings.Fields(part))
			}
			linux, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			// A plan that may cut the power makes the host keep a journal of its disk.
			_, lines := runScenario(t, dir, "client c runs ./toy "+part+"\n1h unplug c\nsettle 1m")
			var simulated strings.Builder
			for _, line := range lines {
				_, line, _ = strings.Cut(line, " ") // Drop the number of the host.
				if line != "exit status 0" && line != "" {
					simulated.WriteString(line + "\n")
				}
			}
			if diff := cmp.Diff(string(linux), simulated.String()); diff != "" {
				t.Errorf("-Linux +Gyre\n%s", diff)
			}
		})
	}
}

func recordNativeRun(t *testing.T, file, program string, args []string) {
	t.Helper()
	c := exec.Command(program, args...)
	c.Dir = t.TempDir()
	out, err := c.Output()
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, out, 0o644); err != nil {
		t.Fatal(err)
	}
}
