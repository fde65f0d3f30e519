package phrase

import (
	"testing"

	"gyre/sim"
)

func TestFormatSpan(t *testing.T) {
	for d, want := range map[sim.Duration]string{
		0: "0s", 7: "7us", 42100: "42.1ms", 40000: "40ms", 5214 * sim.Millisecond: "5.214s",
		5 * sim.Minute: "5m0s", sim.Hour + 2*sim.Minute: "1h2m0s", -sim.Second: "-1s",
	} {
		if have := Span(d); have != want {
			t.Errorf("%d: have %s, want %s", d, have, want)
		}
	}
	if have := Time(sim.Time(sim.Minute + 192*sim.Millisecond)); have != "1m00.192s" {
		t.Error(have)
	}
}
