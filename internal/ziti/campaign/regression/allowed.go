package regression

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/trial"
	"gyre/scenarios/corpusfile"
)

// describeRise returns the line "found" of the test for a rise.
func describeRise(r baseline.Rise) string {
	text := "gyre fuzz, in " + r.String()
	if r.Scenario == "" { // The sign may be a documented bug, while the test names a property.
		text += ", counting " + r.Sign
	}
	return text
}

var risePattern = regexp.MustCompile(`^gyre fuzz, in (?:generated scenarios \((.+?)\)|(variations of )?(.+?)): ` +
	`(\d+ of \d+) runs, against (\d+ of \d+) in the baseline(?:, counting ([^;, ]+))?`)

// riseOf returns the rise for which a test was saved, if its file tells.
func riseOf(e *corpusfile.Entry) (r baseline.Rise, ok bool) {
	m := risePattern.FindStringSubmatch(e.Found)
	if m == nil || m[1] != "" && m[6] == "" {
		return r, false
	}
	r.Group, r.Sign = baseline.Group{Kind: m[1], Varied: m[2] != "", Scenario: m[3]}, cmp.Or(m[6], e.Property)
	_, err := fmt.Sscanf(m[4]+" "+m[5], "%d of %d %d of %d", &r.Now.Hits, &r.Now.Runs, &r.Before.Hits, &r.Before.Runs)
	const maxRuns = 1 << 30
	return r, err == nil && r.Now.Hits <= r.Now.Runs && r.Before.Hits <= r.Before.Runs &&
		max(r.Now.Runs, r.Before.Runs) <= maxRuns
}

// IsAllowed reports whether b, which may be nil, allows the rise for which the failing test e was saved. That takes a
// baseline that was recorded with the rise. The limits of a drill do not come from the baseline, and always hold.
// The counts of b are compared with those in e, so it does not matter whether Gyre has changed since.
func IsAllowed(e *corpusfile.Entry, b *baseline.Baseline, run trial.RunFunc) bool {
	words, hasLimits := strings.CutPrefix(e.Limits, ofBaseline+" ")
	rise, ok := riseOf(e)
	if !ok || !hasLimits || b == nil || b.Algorithm != e.Algorithm || e.Property == verdict.Fault {
		return false
	}
	l, err := parseLimits(e.Property, words)
	if err != nil {
		return false
	}
	if cost := baseline.CostOf(l.sign); cost != nil {
		i := slices.IndexFunc(b.Entries, func(e baseline.Entry) bool { return e.Name == rise.Scenario })
		if i >= 0 && b.Entries[i].Usual[cost.Name] > l.usual {
			l.usual = b.Entries[i].Usual[cost.Name]
			updated := *e
			updated.Limits = l.String()
			if r, err := Check(&updated, run); err == nil && r.Sign == "" && r.Doubt == "" {
				return true
			}
		}
	}
	today := b.Recorded(rise.Group)
	found := baseline.Sample{Tally: baseline.Tally{Runs: rise.Now.Runs, Hits: map[string]int{rise.Sign: rise.Now.Hits}}}
	hasGrown := int64(today.Hits[rise.Sign])*int64(rise.Before.Runs) > int64(rise.Before.Hits)*int64(today.Runs)
	return hasGrown && len(found.Rises(today)) == 0
}
