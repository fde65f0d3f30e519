package vacuity

import (
	"fmt"
	"strings"

	"gyre/internal/display"
	"gyre/model"
	"gyre/scenarios/plan"
)

// Settings returns a note if the settings keep the cluster from doing anything. set has those that override the
// scenario's, as name=value.
func Settings(p *plan.Plan, a model.Algorithm, set []string) (notes []string) {
	all := model.SettingsOf(a.Version)
	for _, s := range p.Settings {
		all = append(all, s.Name+"="+s.Value)
	}
	params := a.Release.Params()
	for _, s := range append(all, set...) {
		name, value, _ := strings.Cut(s, "=")
		_ = params.Set(name, value) // A run reports an invalid setting.
	}
	isUniform := p.Links == nil && !p.NamesVersions()
	if p.Voters > 1 && isUniform && 2*params.Latency > params.RaftLease {
		notes = append(notes, fmt.Sprintf("no leader can stay in office, because a round trip takes longer than its lease "+
			"(raft-lease=%s)", display.Time(params.RaftLease)))
	}
	return notes
}
