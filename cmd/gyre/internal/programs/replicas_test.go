package programs_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
)

const statedReplicas = "replicas http://n1..n3\n"

// mirrorProject returns a built copy of testdata/mirror, and a function that writes a scenario for it as s.txt.
func mirrorProject(t *testing.T) (p userProject, scenario func(variables, lines string)) {
	longtest.BeforeMerge(t, "it builds and runs programs")
	cmdtest.NeedSandbox(t)
	t.Parallel()
	p = userProject{t, t.TempDir()}
	check.Must(t, os.CopyFS(p.dir, os.DirFS("testdata/mirror")))
	p.write("go.mod", "module mirror\n\ngo 1.26\n")
	p.gyre("build -ldflags=-w -o mirror .", command.ExitOK, "")
	return p, func(variables, lines string) {
		p.write("s.txt", "host n1..n3 runs "+variables+" ./mirror\nclient c1 sends requests.hurl to http://n1..n3\n"+
			"backoff up to 3m\n"+lines+"\nsettle 12s\n")
	}
}

func TestVerdictNamesWhatOnlyAPromiseWouldCheck(t *testing.T) {
	p, scenario := mirrorProject(t)
	for _, c := range []struct{ variables, lines, unchecked, promise, violated string }{
		{"BUG=copies-nothing ON=n2,n3", "", "replication", statedReplicas, "replicas agree"},
		{"BUG=upserts ON=n1", "", "updates after deletes", "final-deletes note", "a deleted object stays gone"},
	} {
		scenario(c.variables, c.lines)
		p.gyre("run s.txt", command.ExitOK, "; not checked: "+c.unchecked)
		scenario(c.variables, c.lines+c.promise)
		p.gyre("run s.txt --no-explain", command.ExitViolated, "violated "+c.violated)
	}
}

func TestFollowersMayRefuseReadsUnlessTheyHaveServedThemOrAreNamed(t *testing.T) {
	p, scenario := mirrorProject(t)
	const refusing, unchecked = "BUG=refuses ON=n2,n3", "; not checked: reads at http://n2,http://n3"
	scenario(refusing, statedReplicas+"faults pause\n3s crash n2 for=1s")
	p.gyre("run s.txt", command.ExitOK, unchecked)
	p.gyre("fuzz s.txt --seeds 1..2", command.ExitOK, unchecked)
	scenario(refusing+" FROM=5s", "")
	p.gyre("run s.txt --no-explain", command.ExitViolated, "violated the service recovers")
	scenario(refusing, statedReplicas+"readers http://n1")
	p.gyre("run s.txt", command.ExitOK, "; not checked: replication")
	scenario(refusing, statedReplicas+"readers http://n1..n3")
	p.gyre("run s.txt --no-explain", command.ExitViolated, "violated the service recovers")
}

func TestWorseReplicasNeverHold(t *testing.T) {
	longtest.AtNight(t, "it has dozens of runs")
	p, scenario := mirrorProject(t)
	for _, lines := range []string{"", statedReplicas} {
		scenario("", lines+"faults cut,pause\nfaults crash on n2,n3\nexpect progress within 10s while 3 of n1..n3")
		if out := p.gyre("fuzz s.txt --seeds 1..3", command.ExitOK, ""); strings.Contains(out, "not checked") {
			t.Errorf("correct replicas:\n%s", out)
		}
		for _, bug := range strings.Fields("copies-some copies-nothing keeps-deleted keeps-old-text hangs refuses") {
			for _, degree := range []string{"ON=n3 FROM=5s", "ON=n3", "ON=n2,n3"} {
				t.Log(lines, bug, degree)
				scenario("BUG="+bug+" "+degree, lines)
				switch {
				case bug == "copies-nothing" && lines == "" && !strings.Contains(degree, "FROM"): // These may be shards.
					p.gyre("run s.txt", command.ExitOK, "; not checked: replication")
				case bug == "refuses" && (lines == "" && degree == "ON=n3" || degree == "ON=n2,n3"): // These may leave reads to their leader.
					p.gyre("run s.txt", command.ExitOK, "; not checked: reads at")
				default:
					p.gyre("run s.txt --no-explain", command.ExitViolated, "")
				}
			}
		}
	}
}

// Saved findings depend on each step of their client. So each of its models has the runs that it has in a released
// revision. That one runs here too, since the hashes also depend on the version of Go and on the kernel.
func TestModelsOfTheClientKeepTheirRuns(t *testing.T) {
	longtest.AtNight(t, "it builds a released revision of Gyre, and a program with its runtime")
	const revision, models = "a3b2e492", 5
	released := t.TempDir()
	build := exec.CommandContext(t.Context(), "sh", "-ec",
		`git archive "$1" | tar -x -C "$2"; go build -C "$2" -trimpath -o gyre ./cmd/gyre`, "sh", revision, released)
	build.Dir = "../../../.."
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	p, scenario := mirrorProject(t)
	hashes := func(lines string, gyre func(args string) string) (list []string) {
		for model := range models {
			scenario("", fmt.Sprintf("%sclient-model %d\n2500ms cut c1<->n1 for=2s", lines, model+1))
			_, rest, _ := strings.Cut(gyre("run s.txt"), "run hash ")
			list = append(list, strings.Fields(rest)[0])
		}
		return list
	}
	// A finding that the released revision has saved runs on the real machine.
	now := hashes("machine real\n", func(args string) string { return p.gyre(args, command.ExitOK, "run hash ") })
	old := func(args string) string {
		c := exec.CommandContext(t.Context(), filepath.Join(released, "gyre"), strings.Fields(args)...)
		c.Dir = p.dir
		out, err := c.CombinedOutput()
		if err != nil {
			t.Fatalf("gyre %s: %v\n%s", args, err, out)
		}
		return string(out)
	}
	old("build -ldflags=-w -o mirror .")
	check.Equal(t, "the run hashes", now, hashes("", old))
}
