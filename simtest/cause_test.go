package simtest

import (
	"strings"
	"testing"
	"time"

	"gyre/internal/finding"
	"gyre/sim"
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
		o := occurrence(mustParsePlan(t, c.plan), &violation{property: c.property, rung: "witness", message: "s"})
		if o.Cause.String() != c.property+": s (needs: "+c.needs+")" || o.Rank != c.rank || o.Delay != c.delay {
			t.Errorf("%s: %+v, want %+v", c.plan, o, c)
		}
	}
	o := occurrence(mustParsePlan(t, "1s crash a"), &violation{property: Stuck, text: "a hangs:\nstack"})
	if o.Cause.String() != Stuck || o.Summary != Stuck+": a hangs" || o.Rank != finding.Crash {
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

// The IDs of findings are hashes of these texts.
func TestCausesKeepTheirText(t *testing.T) {
	for want, v := range map[string]violation{
		"no loss: N gone (needs: crash)":              {property: "no  loss", rung: "lasso", message: "N gone"},
		"no loss: (needs: crash)":                     {property: "no loss", rung: "witness"},
		": gone (needs: crash)":                       {rung: "witness", message: "gone"},
		"panic in kv.Step: oops (needs: crash)":       {property: Panic, function: "kv.Step", message: "oops"},
		"limit: too many":                             {property: Limit, rung: "witness", message: "too many"},
		"limit":                                       {property: Limit, text: "more than 9 events"},
		"up: down (after it had held) (needs: crash)": {property: "up", rung: "closure", message: "down", class: relapse},
	} {
		cause := occurrence(mustParsePlan(t, "1s crash a"), &v).Cause
		record, _, err := finding.Split(finding.Record{Cause: cause}.Insert("seed 1\n"))
		if cause.String() != want || err != nil || !record.Cause.Covers(cause) {
			t.Errorf("the cause is %q, and in a file %q (%v); want %q", cause, record.Cause, err, want)
		}
	}
}
