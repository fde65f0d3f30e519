package compare

import (
	"context"
	"slices"
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/testkit/check"
	"gyre/internal/ziti/campaign/drill"
)

// exceeding returns a side whose drills exceed the given limits. Like a real one, each reports only the first.
func exceeding(limits ...string) Side {
	return func(_ context.Context, cases []Case) (all []Observation, _ error) {
		for _, c := range cases {
			o := Observation{Holds: slices.Clone(drill.LimitNames), Work: 1}
			if i := slices.IndexFunc(limits, func(l string) bool { return !strings.Contains(c.Tolerate, l) }); i >= 0 {
				o = Observation{Drill: limits[i], Failures: map[string]string{limits[i]: "why"}, Work: 1}
			}
			all = append(all, o)
		}
		return all, nil
	}
}

func TestWaiverCoversOnlyTheCheckThatItNames(t *testing.T) {
	for _, c := range []struct{ exceeded, waived, want string }{
		{"asks-once", "", "broken asks-once"},
		{"asks-once", "asks-once", "waived asks-once"},
		{"asks-once", "reconnects", "broken asks-once"},
		{"asks-once reconnects", "asks-once", "broken reconnects, waived asks-once"},
		{"asks-once reconnects", "reconnects asks-once", "waived asks-once, waived reconnects"},
	} {
		for _, kind := range []Kind{Drill, Named} {
			r, err := Run(t.Context(), Config{
				Old: exceeding(), New: exceeding(strings.Fields(c.exceeded)...), Waived: strings.Fields(c.waived),
				Cases: numbered(kind, map[Kind]int{Drill: 20, Named: 1}[kind]),
			})
			check.Must(t, err)
			name, isBroken := c.exceeded+" with a waiver for "+c.waived, strings.Contains(c.want, "broken")
			check.Equal(t, name, verdicts(r.Rows), c.want)
			check.Equal(t, name+": fails", r.Outcome() != cli.Holds, isBroken)
			check.Equal(t, name+": lists worse scenarios", len(r.Worse) > 0, isBroken)
			check.Equal(t, name+": failing runs", int(r.Rows[len(r.Rows)-1].New), len(r.Pairs))
			check.Equal(t, name+": conclusion", strings.Contains(r.conclusion(), "waived"), strings.Contains(c.want, "waived"))
		}
	}
}
