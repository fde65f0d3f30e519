package runreport

import (
	"strings"

	"gyre/internal/ziti/campaign/vacuity"
)

// notes warns of settings that decide run o, or have no effect on it, in a way that a user would not expect.
func (r *Report) notes(o Run) []string { return vacuity.Settings(r.Plan, o.Algorithm, r.Set) }

// pinnedVersions describes the versions that the scenario itself assigns to nodes or upgrades them to, which -a
// does not change.
func (r *Report) pinnedVersions() string {
	var own []string
	for _, v := range r.Plan.Versions {
		own = append(own, strings.Join(v.Nodes, ",")+" at "+v.Release)
	}
	for i := range r.Plan.Steps {
		if s := &r.Plan.Steps[i]; s.Verb == "upgrade" {
			own = appendNew(own, "an upgrade to "+s.Word)
		}
	}
	return strings.Join(own, " and ")
}

// withPinned adds the pinned versions to the description of the versions under test, so that a failure is not
// blamed on the latter alone.
func (r *Report) withPinned(tested string) string {
	switch own := r.pinnedVersions(); {
	case own == "":
		return tested
	case r.Plan.OwnVersion() != "":
		return "with " + own
	default:
		return tested + ", with " + own
	}
}
