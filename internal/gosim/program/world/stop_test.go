package world

import (
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

func TestStopActsAsASupervisor(t *testing.T) {
	longtest.BeforeMerge(t, "it runs programs")
	const (
		ignoresSignal = "host n1 runs ./toy hurries\n"
		restarts      = "host n1 every 2s runs ./toy serve\nclient c at 10s runs ./toy ask n1:7000 put k v\n"
		oldFinding    = "# a: 1s n1: failed\nseed 1\nclock moves\n"
	)
	for _, c := range []struct {
		name, text string
		length     sim.Duration
		want       string
	}{
		{"it stays down", restarts + "1s stop n1 for=1m\nsettle 1s", 62 * sim.Second, "connection refused"},
		{"an earlier release restarted it", oldFinding + restarts + "1s stop n1 for=1m\nsettle 1s", 62 * sim.Second,
			"2 answer v"},
		{"it is killed, and then settles", ignoresSignal + "1s stop n1 for=1s\nsettle 5s", 36 * sim.Second, ""},
		{"an earlier release did not wait", oldFinding + ignoresSignal + "1s stop n1 for=1s\nsettle 5s", 7 * sim.Second, ""},
	} {
		o, lines := runScenario(t, programtest.Toy(t), c.text)
		if o.Violation != nil || o.Virtual != c.length || !strings.Contains(strings.Join(lines, "\n"), c.want) {
			t.Errorf("%s: %v after %v, want %v and %q in:\n%s", c.name, o.Violation, o.Virtual, c.length, c.want, lines)
		}
	}
}
