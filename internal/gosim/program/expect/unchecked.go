package expect

import (
	"strings"

	"gyre/internal/gosim/program/scenario"
)

// Unchecked names what passing runs of p with the given faults have not checked: the promises that no fault has tested,
// and the objects and fields that p ignores.
func Unchecked(p *scenario.Plan, faults []Outlasted) []string {
	checks := UntestedProgress(p, faults)
	if cluster := p.Cluster(); cluster != nil {
		for _, i := range cluster.Ignores {
			checks = append(checks, strings.TrimSpace(i.Resource+" "+i.Field))
		}
	}
	return checks
}

// UncheckedNote returns one note that names the checks, or none if there are none.
func UncheckedNote(checks []string) []string {
	if len(checks) == 0 {
		return nil
	}
	return []string{"not checked: " + strings.Join(checks, ", ")}
}
