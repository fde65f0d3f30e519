package generate

import (
	"gyre/checker"
	"gyre/internal/zitibase/cluster"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// UntilVerdict returns p if its settle phase is long enough for every property to get a verdict in every release, and
// otherwise a copy in which it is. A shrunk scenario often ends before another release has done anything.
func UntilVerdict(p *plan.Plan) *plan.Plan {
	needed := settleDuration(p, anyRelease)
	if p.Settle < needed {
		p = p.Clone()
		p.Settle = needed
	}
	return p
}

// settleDuration returns how long the settle phase (the fault-free end of a run) must be for every property to get a
// verdict. The operator may go on retrying for a while, and after that the cluster gets the time that the checker
// allows it for converging. release is the one that will run the scenario, or anyRelease.
func settleDuration(p *plan.Plan, release model.Release) sim.Duration {
	const operatorRetries = cluster.OperatorPatience + cluster.ReplyPatience
	const margin = 2 * sim.Minute
	lastEvent := p.SettleStart().Add(operatorRetries)
	needed := operatorRetries + timeToConverge(p, release, lastEvent)
	wholeMinutes := needed / sim.Minute * sim.Minute
	return wholeMinutes + margin
}

// timeToConverge returns how long the checker allows the cluster of p to converge after the last outside event. For
// anyRelease it returns the longest time of all releases that can run p.
func timeToConverge(p *plan.Plan, release model.Release, lastEvent sim.Time) (longest sim.Duration) {
	params := model.DefaultParams()
	for _, s := range p.Settings {
		if err := params.Set(s.Name, s.Value); err != nil {
			sim.Fail("%s: set: %v", p.Name, err)
		}
	}
	terminators := maxTerminators(p) // the time grows with their number
	releases := []model.Release{release}
	if release == anyRelease {
		releases = nil
		for _, a := range p.Algorithms() {
			releases = append(releases, a.Release)
		}
	}
	for _, release := range releases {
		cfg := &model.Config{Release: release, Others: p.OtherReleases(release, &params), Params: params}
		longest = max(longest, checker.Converge(cfg, lastEvent, terminators).Length)
	}
	return longest
}

// maxTerminators returns an upper bound on the number of terminators that a scenario asks for.
func maxTerminators(p *plan.Plan) int {
	n := 0
	p.EachHosted(func(_ string, _ sim.NodeID, count int) { n += count })
	for i := range p.Steps {
		if d := &p.Steps[i]; plan.Form(d.Verb).Usage.Has("terminators=") {
			n += max(1, d.Count) * len(p.Resolve(d.Nodes, noLeader))
		}
	}
	p.EachSDK(func(s *plan.SDKs, _ sim.NodeID) { n += len(p.Resolve(s.Via, noLeader)) })
	return n
}

// Zero values with a meaning of their own.
const (
	noLeader   sim.NodeID    = 0 // the leader for Plan.Resolve: none is known while a scenario is generated
	anyRelease model.Release = 0
)
