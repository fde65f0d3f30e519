package simtest_test

import (
	"strings"
	"testing"

	"gyre/sim"
	"gyre/simtest"
)

// replay returns the text of the finding of a plan, or "".
func replay(t *testing.T, c simtest.Config, plan string, build func(*simtest.Bed[word])) string {
	t.Helper()
	f, err := simtest.Replay(c, plan, build)
	if err != nil {
		t.Fatal(err)
	}
	if f == nil {
		return ""
	}
	return f.String()
}

// expectFinding checks that a finding has the part want, or that there is none if want is empty.
func expectFinding(t *testing.T, name, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) || want == "" && got != "" {
		t.Errorf("%s: want %q, got:\n%s", name, want, got)
	}
}

func TestRelapsesBeyondWhatEventsExplainAreAnOscillation(t *testing.T) {
	for name, c := range map[string]struct {
		relapses, allowed int // ten a second, from the start
		plan, want        string
	}{
		"as many as are allowed":     {14, 0, "", ""},
		"one more":                   {15, 0, "", "oscillation: the check passed and failed again 15 times"},
		"allowed by the user":        {50, 50, "", ""},
		"before an unrelated fault":  {50, 0, "30s crash b for=1s", "oscillation"},
		"between operations":         {50, 0, "1s poke 0\n2s poke 0\n3s poke 0\n4s poke 0\n5s poke 0", "oscillation"},
		"after unrelated operations": {50, 0, strings.Repeat("0s poke 0\n", 18), "do not depend on (16 operations)"},
		"during an unrelated fault":  {50, 0, "0s cut a->b for=6s", "do not depend on (1 fault)"},
		"after a fault":              {50, 0, "0s cut a->b for=1s", "oscillation"},
	} {
		config := simtest.Config{Relapses: max(c.allowed, 10), Settle: 10 * sim.Second}
		expectFinding(t, name, replay(t, config, c.plan, func(b *simtest.Bed[word]) {
			ticks, wrong := 0, false
			host(b, "a", every(50*sim.Millisecond, func(sim.Time, *sim.Outbox[word]) {
				ticks++
				wrong = ticks%2 == 0 && ticks <= 2*c.relapses
			}))
			b.AddProcess("b", func(*simtest.Process[word]) {})
			b.Op("poke", 1, func(int) {})
			b.Eventually("ok", when(&wrong))
		}), c.want)
	}
}

// The node's Canon hides its clock, so its state seems to recur every second.
func TestHiddenStateDecidesNoVerdict(t *testing.T) {
	for name, c := range map[string]struct {
		isWrong         func(second int) bool
		always, noCanon bool
		want            string
	}{
		"recovers":            {isWrong: func(s int) bool { return s < 9 }},
		"recovers too late":   {isWrong: func(s int) bool { return s < 150 }, want: "2m after the last fault"},
		"never recovers":      {isWrong: func(int) bool { return true }, want: "forever"},
		"has no fingerprint":  {isWrong: func(int) bool { return true }, noCanon: true, want: "2m after the last fault"},
		"breaks late":         {isWrong: func(s int) bool { return s > 200 }, want: "then failed again"},
		"flaps for a while":   {isWrong: func(s int) bool { return s < 90 && s%2 == 1 }, want: "oscillation"},
		"has only invariants": {isWrong: func(s int) bool { return s == 100 }, always: true, want: "at 1m40s"},
	} {
		r := simtest.Run(simtest.Config{Seeds: 1, Faults: []string{}, Relapses: 10}, func(b *simtest.Bed[word]) {
			wrong := false
			host(b, "a", every(sim.Second, func(now sim.Time, _ *sim.Outbox[word]) {
				wrong = c.isWrong(int(now.Sub(0) / sim.Second))
			}))
			if c.noCanon {
				b.AddProcess("b", func(*simtest.Process[word]) {})
			}
			map[bool]func(string, func() error){true: b.Always, false: b.Eventually}[c.always]("ok", when(&wrong))
		})
		got := ""
		if r.Finding != nil {
			got = r.Finding.String()
		} else if !strings.Contains(r.String(), "a Canon omits state") {
			t.Errorf("%s: the report does not mention the omission:\n%s", name, r)
		}
		expectFinding(t, name, got, c.want)
	}
}
