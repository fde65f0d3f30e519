package operator

import (
	"gyre/internal/cli"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
)

// armPodFault tells the control plane to make a pod or a Job fail. It returns why that is impossible, or "". A crash of
// the control plane cancels the fault.
func (c *clusterRun) armPodFault(d *harness.Directive) string {
	f := protocol.PodFault{ID: len(c.podFaults), Kind: protocol.PodFaultKind(d.Verb), Pattern: protocol.Pattern(d.Word)}
	why := c.send(protocol.Command{PodFault: &f})
	if why == "" {
		c.trace(scenario.FormatDirective(d))
		c.podFaults = append(c.podFaults, d)
		c.checker.Disturb(c.world.Now()) // so that the run does not end before a pod that is starting can fail
	}
	return why
}

// handlePodFailure records that a fault has struck a pod, and returns a line for the trace.
func (c *clusterRun) handlePodFailure(f *protocol.PodFailure) string {
	c.podFaults[f.Fault.ID], c.lastFault = nil, max(c.lastFault, c.world.Now())
	if note := c.checker.PodFailed(c.world.Now(), f); note != "" {
		c.world.Judge.AddCaveat(cli.NotApplicable, note)
	}
	return kube.DescribePodFailure(f)
}

// skipUnusedPodFaults reports the faults of pods that never struck.
func (c *clusterRun) skipUnusedPodFaults() {
	for _, d := range c.podFaults {
		if d != nil {
			c.world.Timeline.Skip(scenario.FormatDirective(d), "nothing of that name was running")
		}
	}
}

// mayInject reports whether a search of the scenario p may inject a fault. It makes pods fail only if the scenario
// names that kind of fault, since a correct operator may then end in another state.
func mayInject(p *scenario.Plan, d harness.Directive) bool {
	return p.Allows(d) && (!kube.IsPodFault(d.Verb) || len(p.FaultRules) > 0 || p.HasDirective(d.Verb))
}
