package runreport

import (
	"fmt"
	"strings"

	"gyre/internal/ziti/study/doubt"
	"gyre/model"
	"gyre/scenarios/play"
)

// notes warns of violations in run o that the real OpenZiti may not have. One model stands for several versions, so it
// may have bugs that a simulated version has fixed. There is a note for each version with such a bug, if the run
// violates the property that the bug breaks, and a rerun does not rule the bug out.
func (r *Report) notes(o Run) []string {
	var list []string
	for _, version := range doubt.VersionsIn(r.Plan, o.Algorithm.Version) {
		var bugs model.Switches
		// These are the bugs that only the model has. One whose evidence is a "score" just makes a measurement worse.
		for _, b := range model.SurplusBugs(version) {
			if i := b.Info(); i.Rung != "score" && o.Breaks(i.Property) &&
				!failsWithoutSurplusBugs(o.Outcome, o.Algorithm.Version, i.Property) {
				bugs = bugs.With(b)
			}
		}
		if !bugs.Empty() {
			list = append(list, fmt.Sprintf("the model still has %s, which %s has fixed",
				strings.Join(bugs.Names(), " and "), version))
		}
	}
	return list
}

// failsWithoutSurplusBugs reports whether a run still violates a property without the bugs that its version has fixed.
func failsWithoutSurplusBugs(o *play.Outcome, version, property string) bool {
	if o.Plan == nil {
		return false
	}
	again, err := o.Supposing(play.Supposed{Version: version, SurplusFixed: true})
	return err == nil && again.Breaks(property)
}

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
