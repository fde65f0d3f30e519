package programs_test

import (
	"fmt"
	"os"
	"runtime"
	"slices"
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

// Saved findings depend on each step of their client. The hashes also depend on the machine, for example on whether its
// kernel has IPv6. So there is a row for each known kind of machine, with what a released revision prints there.
func TestModelsOfTheClientKeepTheirRuns(t *testing.T) {
	p, scenario := mirrorProject(t)
	released := [][]string{
		{"329a3f91f013ac0c", "02ad560440c68d73", "1325e9b35e693021", "cb1c53e9b28679a7"}, // the first three also in 126bc327
		{"8491ce0542b88211", "7012b79769db0de1", "be0a35dd0c408b4a", "3980498f7736a335"}, // 4ebbdf26 on Linux 6.18
	}
	var hashes []string
	for i := range released[0] {
		scenario("", fmt.Sprintf("client-model %d\n2500ms cut c1<->n1 for=2s", i+1))
		_, rest, _ := strings.Cut(p.gyre("run s.txt", command.ExitOK, "run hash "), "run hash ")
		hashes = append(hashes, strings.Fields(rest)[0])
	}
	isKnown := slices.ContainsFunc(released, func(row []string) bool { return slices.Equal(row, hashes) })
	if !isKnown && strings.HasPrefix(runtime.Version(), "go1.27") { // Another net/http takes other steps.
		t.Errorf("the run hashes are %q, want one row of %q", hashes, released)
	}
}
