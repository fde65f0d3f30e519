package doubt

import (
	"slices"

	"gyre/checker/verdict"
	"gyre/scenarios/plan"
)

// legacyInCluster describes a gap. Every minute a router reports its legacy logins to all controllers
// (router/state/heartbeat.go, v1.0.0 to 804f55abb). Each but the issuer answers that they were removed
// (controller/handler_edge_ctrl/heartbeat.go), and the router closes their channels
// (router/xgress_edge/connections.go). OpenZiti's changelog of 2.0 says that clusters require OIDC.
const legacyInCluster = "OpenZiti does not support legacy sessions in a cluster: the other controllers call the " +
	"login removed, so a real router closes the program's connection within a minute, and the model keeps it open"

const legacySessions = "legacy-sessions"

func (s *situation) hasLegacyInCluster() bool {
	isLegacy := func(programs plan.SDKs) bool { return programs.Legacy != "" }
	hasPeers := s.plan.Controllers > 1 || s.plan.Spares > 0 && uses(s.plan, "join")
	return hasPeers && slices.ContainsFunc(s.plan.SDKs, isLegacy)
}

// fromLegacySessions finds the violations that need a program with a legacy session in a cluster.
func (s *situation) fromLegacySessions() []Doubt {
	if !s.hasLegacyInCluster() {
		return nil
	}
	others, theirServices := s.plan.Clone(), map[string]bool{}
	for i, programs := range slices.Backward(s.plan.SDKs) {
		if programs.Legacy != "" {
			others.DropSDKs(i, i+1)
			theirServices[programs.Service] = true
		}
	}
	again, err := withPlan(others)(*s.outcome)
	if !isComplete(again, err) {
		return nil
	}
	// A violation about their own services needs no further seeds, however rare it is.
	names := s.plan.Names().Services
	cured := violatedWhere(s.outcome, func(v *verdict.Verdict) bool {
		return theirServices[names[v.Subject.Service]] && !again.Breaks(v.Property)
	})
	if len(cured) < len(violatedWhere(s.outcome, nil)) {
		cured = append(cured, s.curedBy(withPlan(others))...)
	}
	slices.Sort(cured)
	return causing(slices.Compact(cured), Topic{Kind: legacySessions}, legacyInCluster)
}
