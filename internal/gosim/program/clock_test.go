package program

import (
	"fmt"
	"strings"
	"testing"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// What earlier releases have found is run with their clock, everything else with one that moves.
func TestClockOfStoredFindings(t *testing.T) {
	const hosts = "host n1 runs ./kv\nseed 7\n\nsettle 1m\n"
	f := &Finding{Outcome: &expect.Outcome{Violation: &expect.Violation{Host: "n1", At: 65 * sim.Time(sim.Second), Text: "it ended"}}}
	var err error
	if f.Plan, err = scenario.Parse("a b.txt", hosts); err != nil {
		t.Fatal(err)
	}
	today := f.Text()
	former := strings.Replace(today, "clock moves\n", "", 1)
	if former == today || !strings.HasPrefix(former, "# a b: 1m5s n1: it ended\n") {
		t.Fatalf("a finding is stored in another way:\n%s", today)
	}
	for text, moving := range map[string]bool{
		hosts: true, "# kv: three servers\n\n" + hosts: true, today: true, former: false,
		strings.ReplaceAll(former, "\n", "\r\n"): false, hosts + "clock stands\n": false,
	} {
		p, err := scenario.Parse("kv.txt", text)
		if err != nil {
			t.Fatal(err)
		}
		again, err := scenario.Parse("kv.txt", p.String())
		if err != nil || again.Clock != p.Clock {
			t.Errorf("%s becomes %s", p.Clock, again.Clock)
		}
		if (runConfig(p, 1).Modes == overlay.CurrentClock) != moving {
			t.Errorf("moving should be %t:\n%s", moving, text)
		}
	}
}

// Hosts that start together see different times, with other last digits, and get other ports than before. However often
// they start, their clocks differ by less than a message takes.
func TestHostsStartWithDistinctClocksAndPorts(t *testing.T) {
	const hosts, period, latency = 12, 10_000_000, 30_000 // nanoseconds
	_, lines := runScenario(t, toy(t), "client c1..c12 every 10ms runs ./toy starts\nlink c1<->c2 latency=30us\nsettle 55ms")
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
	_, lines = runScenario(t, toy(t), "client c at 5s runs ./toy starts\nclock stands\nsettle 6s")
	if want := "1 starts 1767225605000000000 32768"; lines[0] != want {
		t.Errorf("a finding of an earlier release has %q, want %q", lines[0], want)
	}
}

// Earlier releases used up one random number when a program first looked at a file. Their findings depend on it.
func TestNumbersOfStoredFindings(t *testing.T) {
	_, plain := runScenario(t, toy(t), "client c runs ./toy draws\nclock stands\nsettle 1s")
	_, looked := runScenario(t, toy(t), "client c runs ./toy draws . .\nclock stands\nsettle 1s")
	if looked[0] != plain[1] {
		t.Errorf("the numbers are %q, and %q after a look at files", plain, looked)
	}
}
