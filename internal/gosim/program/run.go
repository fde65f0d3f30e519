// Package program makes the scenarios of real programs and of operators a subject of package campaign.
//
// The work is done below it. Package scenario parses a plan, generate varies and shrinks it, and world runs it, with
// the models in network and disk, while expect judges the run. Package kube/operator adds a Kubernetes cluster.
package program

import (
	"context"

	"gyre/internal/gosim/kube/operator"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/world"
	"gyre/sim"
)

// Run runs a plan with or without a cluster, as world.Run describes it.
func Run(p *scenario.Plan, observers ...sim.Observer[world.Message]) (*expect.Outcome, error) {
	return runContext(context.Background(), p, observers...)
}

// runContext is like Run, but gives up when ctx ends.
func runContext(ctx context.Context, p *scenario.Plan,
	observers ...sim.Observer[world.Message],
) (*expect.Outcome, error) {
	if p.HasCluster() {
		return operator.Run(ctx, p, observers...)
	}
	return world.RunContext(ctx, p, observers...)
}
