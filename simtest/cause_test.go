package simtest

import (
	finding "gyre/internal/finding/byline"
	"gyre/sim"
	"strings"
	"testing"
	"time"
)

func TestMessagesLoseTheirData(t *testing.T) {
	for message, want := range map[string]string{
		"have -3, want 12.5":                      "have N, want N",
		"west wrote after east.":                  "HOST wrote after HOST.",
		"pod-7 (0xc000a1) is 1m2.5s late":         "N (N) is N late",
		`got "a \"b\"", want [x [y] z] in map[k]`: `got "...", want [...] in map[...]`,
		"eastern größe 5µs\nsecond line":          "eastern größe N",
	} {
		if got := withoutData(message, []string{"east", "west"}); got != want {
			t.Errorf("%q: got %q, want %q", message, got, want)
		}
	}
}

func mustParsePlan(t *testing.T, lines string) *Plan {
	t.Helper()
	p, err := ParsePlan(strings.ReplaceAll(lines, "; ", "\n"))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestOccurrenceNamesTheClassesOfFaultsAndRanksThem(t *testing.T) {
	var ordinary finding.Occurrence
	for _, c := range []struct {
		plan, property, needs string
		rank                  finding.Rank
		delay                 time.Duration
	}{
		{"1s lose 3; 2s heal", "check", "no fault", ordinary.Rank, 0},
		{"1s lose a->b; 2s stall a->b", "check", "network", ordinary.Rank, 0},
		{"1s wipe a; 2s skew a by=1s; 3s crash a; 4s pause a", "check", "crash, delay, skew, wipe", ordinary.Rank, 0},
		{"1s pause a for=3s; 2s slow a->b by=2s for=9s", "check", "delay", finding.Timing, 3 * time.Second},
		{"1s slow a->b by=4s; 2s pause a for=3s", "check", "delay", finding.Timing, 4 * time.Second},
		{"1s slow a->b by=4s; 2s pause a", "check", "delay", finding.Timing, 0},
		{"1s slow a->b by=4s; 2s overload a x=2", "check", "delay", finding.Timing, 0},
		{"1s pause a for=3s", Panic, "delay", finding.Crash, 0},
	} {
		o := occurrence(mustParsePlan(t, c.plan), &violation{property: c.property, symptom: "s"})
		if o.Cause != "s (needs: "+c.needs+")" || o.Rank != c.rank || o.Delay != c.delay {
			t.Errorf("%s: %+v, want %+v", c.plan, o, c)
		}
	}
	o := occurrence(mustParsePlan(t, "1s crash a"), &violation{property: Stuck, symptom: "s", text: "a hangs:\nstack"})
	if o.Cause != "s" || o.Summary != Stuck+": a hangs" || o.Rank != finding.Crash {
		t.Errorf("a stuck node: %+v", o)
	}
}

func TestVariantOfAPlanLosesAClassAndBeginsLater(t *testing.T) {
	p := mustParsePlan(t, "1s cut a->b; 2s crash a for=1s; 5s put 1")
	before := p.String()
	got, want := p.without(classCrash).beginningAt(sim.Time(3*sim.Second)), mustParsePlan(t, "0s cut a->b; 2s put 1")
	if got.String() != want.String() || p.String() != before {
		t.Errorf("have\n%swant\n%sand the original is\n%s", got, want, p)
	}
}
