package page

import (
	"fmt"
	"slices"
	"strings"

	"gyre/internal/campaign"
)

// Sizes of the picture of a campaign.
const (
	growthWidth  = 720
	growthHeight = 160
	growthMargin = 4
)

// Curve returns the points of the SVG polyline that plots coverage, in transitions, against the number of seeds.
func (c *Cases) Curve(h *campaign.History) string {
	var b strings.Builder
	step := max(1, len(h.Reached)/growthWidth)
	for i := 0; i < len(h.Reached); i += step {
		fmt.Fprintf(&b, "%d,%d ", c.x(i+1), c.y(h.Reached[i]))
	}
	fmt.Fprintf(&b, "%d,%d", c.x(len(h.Reached)), c.y(h.Reached[len(h.Reached)-1]))
	return b.String()
}

// Dot returns where a finding lies on the line of its campaign.
func (c *Cases) Dot(h *campaign.History, f campaign.FirstFinding) [2]int {
	return [2]int{c.x(f.Seed), c.y(h.Reached[f.Seed-1])}
}

func (c *Cases) x(seeds int) int {
	mostSeeds := c.axisMax(func(h *campaign.History) int { return len(h.Reached) })
	return growthMargin + seeds*(growthWidth-2*growthMargin)/mostSeeds
}

func (c *Cases) y(reached int) int {
	return growthHeight - growthMargin - reached*(growthHeight-2*growthMargin)/c.axisMax(c.FinalCoverage)
}

// axisMax returns the larger value of a measure in the two campaigns, and at least 1.
func (c *Cases) axisMax(of func(*campaign.History) int) int {
	n := max(1, of(c.History))
	if c.Earlier != nil {
		n = max(n, of(c.Earlier))
	}
	return n
}

// FinalCoverage returns how many transitions a campaign saw.
func (*Cases) FinalCoverage(h *campaign.History) int { return h.Reached[len(h.Reached)-1] }

// LateCoverage returns how many transitions the last tenth of the seeds added.
func (*Cases) LateCoverage(h *campaign.History) int {
	n := len(h.Reached)
	return h.Reached[n-1] - h.Reached[n-1-n/10]
}

// Trend is the difference between two campaigns.
type Trend struct {
	Seeds       int // that both have run
	Now, Before int // transitions that each knew after so many seeds
	New, Gone   []campaign.FirstFinding
}

// Trend compares this fuzzing campaign with the earlier one: their coverage after the same number of seeds, and the
// kinds of violations (buckets) that only one of them found.
func (c *Cases) Trend() Trend {
	n := min(len(c.History.Reached), len(c.Earlier.Reached))
	return Trend{Seeds: n, Now: c.History.Reached[n-1], Before: c.Earlier.Reached[n-1],
		New: foundOnlyBy(c.History, c.Earlier), Gone: foundOnlyBy(c.Earlier, c.History)}
}

// foundOnlyBy returns the findings of the campaign h whose buckets the other campaign lacks.
func foundOnlyBy(h, other *campaign.History) []campaign.FirstFinding {
	return slices.DeleteFunc(slices.Clone(h.Found), func(f campaign.FirstFinding) bool {
		return slices.ContainsFunc(other.Found, func(g campaign.FirstFinding) bool { return g.Bucket == f.Bucket })
	})
}
