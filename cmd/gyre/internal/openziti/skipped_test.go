package openziti_test

import (
	"os"
	"testing"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
)

func TestStepThatTheModelLeavesOutHasNoVerdict(t *testing.T) {
	const cluster = "cluster controllers=1 spares=1 routers=1\nservice web on rtr1\nsdk app via rtr1\n" +
		"sdk app via rtr1 client=ziti-edge-tunnel\nseed 1\n"
	for step, code := range map[string]int{
		"cost app on sdk1 to 9":            command.ExitOK,
		"cost app on sdk2 to 9":            command.ExitInconclusive,
		"precedence app on sdks to failed": command.ExitInconclusive,
		"drain web on rtr1":                command.ExitInconclusive,
		"restore ctl1 by=1h":               command.ExitInconclusive,
		"upgrade ctl2 2.0.3":               command.ExitInconclusive,
	} {
		t.Run(step, func(t *testing.T) {
			inDirWithScenario(t, cluster+"1m "+step+"\nsettle 45m\n")
			var why []string
			if code != command.ExitOK {
				why = []string{"the model leaves out the step 1m " + step}
			}
			mustPrint(t, "run s.txt -a ziti-fixed", code, why...)
			if longtest.On() {
				mustPrint(t, "fuzz s.txt -a ziti-fixed --seeds 1..1 --corpus found", code, why...)
			}
		})
	}
}

func TestNamedAlgorithmThatWouldRunNothingHasNoVerdict(t *testing.T) {
	inDirWithScenario(t, "cluster controllers=1 routers=1\nsdk app via rtr1\nseed 1\nsettle 45m\n")
	check.Must(t, os.WriteFile("router.txt", []byte(oneService+"settle 45m\n"), 0o644))
	const both = " -a ziti-fixed,reference"
	for line, code := range map[string]int{
		"run s.txt" + both:                                            command.ExitInconclusive,
		"run s.txt --all" + both:                                      command.ExitBadUsage,
		"fuzz s.txt --seeds 1..1" + both:                              command.ExitBadUsage,
		"fuzz --strategy small --seeds 1..1 -a reference":             command.ExitBadUsage,
		"shrink s.txt" + both:                                         command.ExitBadUsage,
		"sweep s.txt --x latency=1ms..2ms --y jitter=1ms..2ms" + both: command.ExitBadUsage,
		"compare s.txt router.txt --seeds 1 -a ziti-2.1.0,reference":  command.ExitInconclusive,
	} {
		mustPrint(t, line, code, "does not support")
	}
}
