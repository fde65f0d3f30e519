package generate

import (
	"gyre/checker"
	"gyre/harness"
	"gyre/model"
	"gyre/scenarios/cluster"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// settleDuration returns how long the settle phase (the fault-free end of a run) must be for every property to get a
// verdict. That is the time for which the operator may still retry, plus the checker's bound for convergence, rounded
// down to minutes, plus two minutes. release is the one that will run the scenario; anyRelease takes the maximum
// over all.
func settleDuration(p *plan.Plan, release model.Release) sim.Duration {
	params := model.DefaultParams()
	for _, s := range p.Settings {
		if err := params.Set(s.Name, s.Value); err != nil {
			sim.Fail("%s: set: %v", p.Name, err)
		}
	}
	const operatorRetries = cluster.OperatorPatience + cluster.ReplyPatience
	lastEvent := settleStart(p).Add(operatorRetries)
	terminators := maxTerminators(p) // the bound grows with their number
	bound := sim.Duration(0)
	releases := []model.Release{release}
	if release == anyRelease {
		releases = releases[:0]
		for _, a := range p.Algorithms() {
			releases = append(releases, a.Release)
		}
	}
	for _, release := range releases {
		cfg := &model.Config{Release: release, Others: p.OtherReleases(release, &params), Params: params}
		bound = max(bound, checker.Converge(cfg, lastEvent, terminators).Length)
	}
	return (bound+operatorRetries)/sim.Minute*sim.Minute + 2*sim.Minute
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

// settleStart returns the latest time at which the settle phase (the fault-free end of a run) can start: when the last
// directive has ended.
func settleStart(p *plan.Plan) sim.Time {
	settle := p.SettleAt
	for i := range p.Steps {
		d := &p.Steps[i]
		settle = max(settle, d.At.Add(d.For))
		// A repeating directive ends at Until, unless it disturbs nothing (Quiet). A restart ends when the node is up
		// again.
		switch form := plan.Form(d.Verb); {
		case form.Usage.Has("every=") && !form.Quiet:
			settle = max(settle, d.Until)
		case form.Usage.Has("down="):
			settle = max(settle, d.At.Add(max(d.Span, harness.RestartDown)))
		}
	}
	return settle
}
