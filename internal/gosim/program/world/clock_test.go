package world

import (
	"fmt"
	"testing"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/programtest"
)

// Hosts that start together see different times, with other last digits, and get other ports than before. However often
// they start, their clocks differ by less than a message takes.
func TestHostsStartWithDistinctClocksAndPorts(t *testing.T) {
	longtest.BeforeMerge(t, "it runs programs many times")
	const hosts, period, latency = 12, 10_000_000, 30_000 // nanoseconds
	_, lines := runScenario(t, programtest.Toy(t), "client c1..c12 every 10ms runs ./toy starts\nlink c1<->c2 latency=30us\nsettle 55ms")
	moments, digits, ports := map[int64]bool{}, map[int64]bool{}, map[[2]int64]bool{}
	for _, line := range lines {
		var host, at, port int64
		if n, _ := fmt.Sscanf(line, "%d starts %d %d", &host, &at, &port); n == 3 {
			moments[at/1000], digits[at%1000], ports[[2]int64{host, port}] = true, true, true
			if at%period >= latency {
				t.Errorf("the clock is too far ahead: %s", line)
			}
		}
	}
	if len(moments) != 6*hosts || len(ports) != 6*hosts || len(digits) < hosts {
		t.Errorf("%d starts have %d moments, %d last digits and %d ports", 6*hosts, len(moments), len(digits), len(ports))
	}
	_, lines = runScenario(t, programtest.Toy(t), "client c at 5s runs ./toy starts\nclock stands\nsettle 6s")
	if want := "1 starts 1767225605000000000 32768"; lines[0] != want {
		t.Errorf("a finding of an earlier release has %q, want %q", lines[0], want)
	}
}

// Earlier releases used up one random number when a program first looked at a file. Their findings depend on it.
func TestNumbersOfStoredFindings(t *testing.T) {
	_, plain := runScenario(t, programtest.Toy(t), "client c runs ./toy draws\nclock stands\nsettle 1s")
	_, looked := runScenario(t, programtest.Toy(t), "client c runs ./toy draws . .\nclock stands\nsettle 1s")
	if looked[0] != plain[1] {
		t.Errorf("the numbers are %q, and %q after a look at files", plain, looked)
	}
}

func TestClockMovesUnlessThePlanSaysOtherwise(t *testing.T) {
	for clock, moving := range map[string]bool{"": true, "moves": true, scenario.ClockStands: false} {
		if (runConfig(&scenario.Plan{Clock: clock}, 1).Modes&overlay.CurrentClock != 0) != moving {
			t.Errorf("clock %q: moving should be %t", clock, moving)
		}
	}
}
