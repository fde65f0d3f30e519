//go:build unix

package verb_test

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/longtest"
)

const unreachable = "cluster controllers=3 routers=1\n10m bind db on rtr1\n10m10s allow db on rtr1\nsettle 45m\n"

func TestInterruptedCommandsReportTheFailuresSoFar(t *testing.T) {
	longtest.BeforeMerge(t, "it interrupts searches")
	nothing := func(*oddCase) string { return "" }
	for _, row := range []struct {
		line, want string
		prepare    func(*oddCase) (stdin string)
	}{
		{"run s.txt -a ziti-2.1.0 --seeds 100000 --junit j.xml", "could not reach db", nothing},
		{"matrix s.txt -a ziti-2.1.0 --seeds 10000", "reachable", nothing},
		{"compare s.txt -a reference,ziti-2.1.0 --seeds 10000", "gyre compare s.txt --seed ", nothing},
		{"replay corpus --junit j.xml", "class was other>", func(c *oddCase) string {
			text := cmdtest.ContentOf(c.t, "../../../../corpus/ziti-1.0.0-no-spin-restart.trace")
			text = strings.Replace(text, "\nclass      ", "\nclass      other>", 1)
			for i := range 500 {
				c.write(fmt.Sprintf("corpus/%d.trace", i), text)
			}
			return ""
		}},
		{"check -", "created and deleted", func(c *oddCase) (log string) {
			paths, _ := filepath.Glob("../../../../examples/logs/twins/*")
			return cmdtest.ContentOf(c.t, paths[0])
		}},
		{"fuzz ./found --seeds 1000000000 --junit j.xml", "it is odd", func(c *oddCase) string {
			c.writeGo("found/a_test.go", "machine_test.go.txt")
			c.write("found/b_test.go", "package machine\n\nimport (\"testing\"; \"time\")\n\n"+
				"func TestSlow(*testing.T) { time.Sleep(time.Hour) }\n")
			c.run("go test -run none ./found", command.ExitOK)
			return ""
		}},
	} {
		args := strings.Fields(row.line)
		t.Run(args[0], func(t *testing.T) {
			t.Parallel()
			c := &oddCase{cmdtest.NewShell(t, "GOFLAGS=-mod=mod", "GOPROXY=off"), t, rand.New(rand.NewPCG(1, 0)), "a"}
			c.write("s.txt", unreachable)
			hasFailure := func(p cmdtest.Printed) bool { return strings.Contains(p.Stdout, row.want) }
			p := c.Interrupt(t, row.prepare(c), hasFailure, args...)
			if !hasFailure(p) || p.Code != command.ExitInterrupted {
				t.Fatalf("want %q and exit code 130, got %d\n%s%s", row.want, p.Code, p.Stdout, p.Stderr)
			}
			if strings.Contains(row.line, "--junit") {
				c.run("grep -q '<failure' j.xml", command.ExitOK)
			}
		})
	}
}
