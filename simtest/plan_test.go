package simtest_test

import (
	"strings"
	"testing"

	"gyre/sim"
	"gyre/simtest"
)

// TestDirectivesDecideWhichDatagramsArrive sends a, b and c at time 0 and again each second, until the plan ends.
func TestDirectivesDecideWhichDatagramsArrive(t *testing.T) {
	for plan, want := range map[string]string{
		"0s lose x->y":         "bcabcabc",
		"0s lose x->y after=4": "abcacabc",
		"1s lose x<->y\n1s lose x->y after=2 for=1s": "abcbabc",
		"500ms lose x->y for=500ms":                  "abcabcabc",
		"0s lose y->x":                               "abcabcabc",
		"500ms partition x | y for=1s":               "abcabc",
		"500ms partition x->y\n1500ms heal":          "abcabc",
		"0s lose 1\n0s partition 0":                  "LPabcabcabc",
	} {
		var got *strings.Builder
		f, err := simtest.Replay(simtest.Config{Settle: sim.Millisecond}, plan+"\n2500ms heal", func(b *simtest.Bed[word]) {
			got = &strings.Builder{}
			y := host(b, "y", node{step: func(_ sim.Time, in *sim.Input[word], _ *sim.Outbox[word]) { got.WriteString(string(in.Msg)) }})
			host(b, "x", every(sim.Second, func(_ sim.Time, out *sim.Outbox[word]) {
				for _, w := range []word{"a", "b", "c"} {
					out.Datagram(y, w)
				}
			}))
			b.Op("lose", 2, func(int) { got.WriteString("L") })
			b.Op("partition", 2, func(int) { got.WriteString("P") })
		})
		if f != nil || err != nil || got.String() != want {
			t.Errorf("%q: received %s, want %s (%v, %v)", plan, got, want, f, err)
		}
	}
}

func TestPlanIsPrintedAsItWasParsed(t *testing.T) {
	const text = "seed 7\n0s       cut a,b | c for=1s\n1s       heal\n1s       resume a\n" +
		"2s       lose a->b after=2 for=5s\n3s       lose 4\n"
	p, err := simtest.ParsePlan(strings.Replace(text, "cut", "partition", 1))
	if err != nil || p.String() != text {
		t.Errorf("%v, printed:\n%s", err, p)
	}
}
