package page

import (
	"fmt"
	"slices"
	"strings"

	"gyre/internal/report/ci"
)

// Sizes of the picture of a campaign.
const (
	growthWidth  = 720
	growthHeight = 160
)

// Curve returns the points of the SVG polyline that plots coverage, in transitions, against the number of seeds.
func (c *Cases) Curve(h *ci.History) string {
	var b strings.Builder
	step := max(1, len(h.Reached)/growthWidth)
	for i := 0; i < len(h.Reached); i += step {
		fmt.Fprintf(&b, "%d,%d ", c.x(i+1), c.y(h.Reached[i]))
	}
	fmt.Fprintf(&b, "%d,%d", c.x(len(h.Reached)), c.y(h.Reached[len(h.Reached)-1]))
	return b.String()
}

// Dot returns where a finding lies on the line of its campaign.
func (c *Cases) Dot(h *ci.History, f ci.First) [2]int {
	return [2]int{c.x(f.Seed), c.y(h.Reached[f.Seed-1])}
}

func (c *Cases) x(seeds int) int {
	return 4 + seeds*(growthWidth-8)/c.axisMax(func(h *ci.History) int { return len(h.Reached) })
}

func (c *Cases) y(reached int) int {
	return growthHeight - 4 - reached*(growthHeight-8)/c.axisMax(c.Reached)
}

// axisMax returns the larger value of a measure in the two campaigns, and at least 1.
func (c *Cases) axisMax(of func(*ci.History) int) int {
	n := max(1, of(c.History))
	if c.Earlier != nil {
		n = max(n, of(c.Earlier))
	}
	return n
}

// Reached returns how many transitions a campaign saw.
func (*Cases) Reached(h *ci.History) int { return h.Reached[len(h.Reached)-1] }

// Last returns how many transitions the last tenth of the seeds added.
func (*Cases) Last(h *ci.History) int {
	n := len(h.Reached)
	return h.Reached[n-1] - h.Reached[n-1-n/10]
}

// Trend is the difference between two campaigns.
type Trend struct {
	Seeds       int // that both have run
	Now, Before int // transitions that each knew after so many seeds
	New, Gone   []ci.First
}

// Trend compares this fuzzing campaign with the earlier one: their coverage after the same number of seeds, and the
// kinds of violations (buckets) that only one of them found.
func (c *Cases) Trend() Trend {
	n := min(len(c.History.Reached), len(c.Earlier.Reached))
	lacks := func(h *ci.History) func(ci.First) bool {
		return func(f ci.First) bool {
			return !slices.ContainsFunc(h.Found, func(g ci.First) bool { return g.Bucket == f.Bucket })
		}
	}
	pick := func(all []ci.First, keep func(ci.First) bool) []ci.First {
		return slices.DeleteFunc(slices.Clone(all), func(f ci.First) bool { return !keep(f) })
	}
	return Trend{Seeds: n, Now: c.History.Reached[n-1], Before: c.Earlier.Reached[n-1],
		New: pick(c.History.Found, lacks(c.Earlier)), Gone: pick(c.Earlier.Found, lacks(c.History))}
}
