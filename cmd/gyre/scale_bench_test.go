package main

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/internal/zitibase/steps"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

func must(b *testing.B, err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}

// cpuTime returns the CPU time of a command, which must give a verdict.
func cpuTime(b *testing.B, cmd *exec.Cmd) time.Duration {
	out, err := cmd.CombinedOutput()
	if err != nil && (cmd.Args[1] != "run" || !cmdtest.IsVerdict(cmd.ProcessState.ExitCode())) {
		b.Fatalf("%v\n%s", err, out)
	}
	return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
}

// measureRun returns the CPU time of gyre run with a scenario.
func measureRun(b *testing.B, algorithm, text string) time.Duration {
	run := exec.Command(cmdtest.Binary, "run", "scenario.txt", "-a", algorithm, "--seed", "1")
	run.Dir = b.TempDir()
	must(b, os.WriteFile(filepath.Join(run.Dir, "scenario.txt"), []byte(text), 0o600))
	return cpuTime(b, run)
}

// A growthCase is a scenario of any size, without its last line.
type growthCase struct {
	name, algorithm string
	size            int
	scenario        func(size int) string
}

// growthOfEveryVerb returns a case for each row of the table of verbs, with the services of a router and with programs.
// Its step hits all of them, or their router, if the verb allows that.
func growthOfEveryVerb(b *testing.B) (all []growthCase) {
	services := steps.Targets{
		Controllers: []string{"ctl1"}, Peers: []string{"ctl2"}, Spares: []string{"ctl4"},
		Routers: []string{"rtr1", "rtr2"}, Hosted: [][2]string{{plan.GroupServices, "rtr1"}},
	}
	programs := services
	programs.Programs, programs.Hosted = []string{"sdks"}, [][2]string{{"app", "sdks"}}
	for _, verb := range steps.Verbs() {
		name, before := strings.Fields(string(verb.Usage))[1], len(all)
		for _, hosts := range []struct {
			name, line string
			targets    *steps.Targets
		}{{"services", "services %d on rtr1", &services}, {"programs", "sdk app via rtr1 x=%d", &programs}} {
			scenario := func(step steps.Step, n int) string {
				return fmt.Sprintf("cluster controllers=3 routers=2 spares=1\n"+hosts.line+"\n%s\n", n,
					step.At(10*sim.Minute, steps.StandardTiming()))
			}
			choices := slices.DeleteFunc(hosts.targets.Steps(&verb), func(step steps.Step) bool {
				_, err := plan.Parse(name, scenario(step, 1)+"settle 45m")
				return err != nil
			})
			if len(choices) == 0 {
				continue
			}
			names := func(node string) int {
				return slices.IndexFunc(choices, func(step steps.Step) bool { return strings.Contains(string(step), node) })
			}
			step := choices[cmp.Or(names("sdks")+1, names("rtr1")+1, 1)-1]
			all = append(all, growthCase{
				hosts.name + "/" + name, model.Newest().Name, 500, func(n int) string { return scenario(step, n) },
			})
		}
		if len(all) == before {
			b.Errorf("no scenario has the verb %s", name)
		}
	}
	return all
}

// BenchmarkGrowth compares the CPU time of gyre run for a scenario, and for one with ten times as much of something.
// The ratio should be at most 15.
func BenchmarkGrowth(b *testing.B) {
	for _, c := range append([]growthCase{
		{"deletes", "reference", 80, func(n int) string {
			return fmt.Sprintf("cluster controllers=3 routers=10\nservices %d on routers\n10m delete services on routers\n", n)
		}},
		{"links", "ziti-2.1.0", 40, func(n int) string {
			return fmt.Sprintf("cluster controllers=3 routers=100\nsdk app via rtr1,rtr2 x=%d\n10m cut sdks<->routers for=10s\n", n)
		}},
		{"routers", "ziti-2.1.0", 200, func(n int) string {
			return fmt.Sprintf("cluster controllers=3 routers=100\nsdk app via routers x=%d\n", n)
		}},
		{"restarts", "ziti-2.1.0", 10, func(n int) string {
			var text strings.Builder
			text.WriteString("cluster controllers=3 routers=1\nservice web on rtr1\n")
			for i := range n { // They differ in length, so that no two are the same step.
				fmt.Fprintf(&text, "%dm restart rtr1 down=%ds\n", 10*(i+1), 120+i)
			}
			return text.String()
		}},
	}, growthOfEveryVerb(b)...) {
		b.Run(c.name, func(b *testing.B) {
			const samples = 4 // of the short run, whose time varies more
			var small, large time.Duration
			for b.Loop() {
				for range samples {
					small += measureRun(b, c.algorithm, c.scenario(c.size)+"settle 45m") / samples
				}
				large += measureRun(b, c.algorithm, c.scenario(10*c.size)+"settle 45m")
			}
			b.ReportMetric(small.Seconds()/float64(b.N), "cpu-s/small")
			b.ReportMetric(large.Seconds()/float64(b.N), "cpu-s/large")
			b.ReportMetric(large.Seconds()/small.Seconds(), "ratio")
		})
	}
}

// leaderCrash has 60,000 terminators.
const leaderCrash = `cluster controllers=3 routers=100
services 600 on routers
seed 1
10m crash leader for=1m
settle 45m`

// BenchmarkSimulation runs leaderCrash with its checks, and with nothing else of gyre run.
func BenchmarkSimulation(b *testing.B) {
	p, err := plan.Parse("leader-crash", leaderCrash)
	must(b, err)
	a, _ := model.LookupAlgorithm("ziti-2.1.0")
	for b.Loop() {
		_, err := play.Run(p, play.Options{Algorithm: a})
		must(b, err)
	}
}

// BenchmarkVerdict compares the CPU time of gyre run with that of a process which runs BenchmarkSimulation once. The
// ratio should be at most 1.5.
func BenchmarkVerdict(b *testing.B) {
	self, err := os.Executable()
	must(b, err)
	var bare, whole time.Duration
	for b.Loop() {
		simulation := exec.Command(self, "-test.run=^$", "-test.bench=^BenchmarkSimulation$", "-test.benchtime=1x")
		simulation.Env = append(os.Environ(), cmdtest.BeGyre+"=", "GOGC=400") // The command gyre has that GOGC.
		bare += cpuTime(b, simulation)
		whole += measureRun(b, "ziti-2.1.0", leaderCrash)
	}
	b.ReportMetric(bare.Seconds()/float64(b.N), "cpu-s/simulation")
	b.ReportMetric(whole.Seconds()/float64(b.N), "cpu-s/verdict")
	b.ReportMetric(whole.Seconds()/bare.Seconds(), "ratio")
}
