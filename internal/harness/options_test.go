package harness_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"gyre/internal/harness"
	"gyre/sim"
)

func TestOptionsAreKnownUniqueAndHaveValues(t *testing.T) {
	for _, c := range []struct{ words, allowed, want string }{
		{"for=1s x=a=b", "for x", "map[for:1s x:a=b]"},
		{"", "", "map[]"},
		{"now", "", `unexpected "now"`},
		{"now", "for x", `unexpected "now" (options are written for=..., x=...)`},
		{"y=1", "", `unknown option "y" (this directive has no options)`},
		{"y=1", "for x", `unknown option "y" (have for, x)`},
		{"x=1 x=1", "x", "x is given twice"},
		{"x=", "x", "x= has no value"},
	} {
		values, err := harness.Options(strings.Fields(c.words), strings.Fields(c.allowed)...)
		have := fmt.Sprint(values)
		if err != nil {
			have = err.Error()
		}
		if have != c.want {
			t.Errorf("%q with the keys %q: %s, want %s", c.words, c.allowed, have, c.want)
		}
	}
}

func TestShortestStaysBelowTheDurationAndKeepsItsSign(t *testing.T) {
	const ms = sim.Millisecond
	for d, want := range map[sim.Duration][]sim.Duration{
		0:        nil,
		10 * ms:  nil,
		11 * ms:  {10 * ms},
		500 * ms: {10 * ms, 20 * ms, 50 * ms, 100 * ms, 200 * ms},
		-30 * ms: {-10 * ms, -20 * ms},
	} {
		if have := harness.Shortest(d); !slices.Equal(have, want) {
			t.Errorf("Shortest(%s) = %v, want %v", d, have, want)
		}
	}
}
