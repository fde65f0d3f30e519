// Package program makes scenarios a subject of package campaign: it keeps their files and journal, searches and
// shrinks.
//
// The work is done below it. Package scenario parses a plan, generate varies and shrinks it, and world runs it, with
// the models in network and disk, while expect judges the run. Packages nearest and story explain a failure.
// Operators are written as scenarios too, but are run, searched and shrunk in their own way, which package operator
// defines with the help of package kube.
package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"gyre/internal/cli"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/generate"
	"gyre/internal/gosim/program/operator"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/world"
	"gyre/sim"
)

// A kind is what differs between the subjects that are written as scenarios. Only Plan and Notes depend on what Learn
// has seen.
type kind interface {
	// Run runs a plan, and gives up when ctx ends.
	Run(ctx context.Context, p *scenario.Plan, observers ...sim.Observer[world.Message]) (*expect.Outcome, error)
	// Baseline returns the plan without faults that a search runs first.
	Baseline(g *generate.Generator) *scenario.Plan
	// Learn takes the outcome of the baseline, or the error that has prevented one. It returns an error if no search is
	// possible.
	Learn(ctx context.Context, g *generate.Generator, baseline *scenario.Plan, o *expect.Outcome, err error) error
	// Plan returns the plan of a seed.
	Plan(g *generate.Generator, seed sim.Seed) *scenario.Plan
	// Tally takes the outcome of a seed's run. Its calls do not overlap.
	Tally(o *expect.Outcome)
	// Notes say how far a search has come after the given number of seeds.
	Notes(seeds uint64, runsAllSeeds bool) []cli.Note
	// Unjudged returns what the run of a seed could not check, beyond what the baseline has shown.
	Unjudged(o *expect.Outcome) []cli.Note
	// HasTimeline reports whether a scenario as written does more than its baseline.
	HasTimeline(p *scenario.Plan) bool
	// Neighbor returns the i-th variant of p, for testing whether a bug is fixed or merely missed.
	Neighbor(p *scenario.Plan, i int) *scenario.Plan
	// MayShrink reports whether a failure of p may be shrunk to the plan smaller.
	MayShrink(p, smaller *scenario.Plan) bool
}

// kindOf returns the kind of a plan, which has learned nothing yet.
func kindOf(p *scenario.Plan) kind {
	if p.HasCluster() {
		return &operator.Subject{}
	}
	return &programs{}
}

// Run runs a plan of either kind, as world.Run describes it. It first adds to p the traits that p lacks.
func Run(p *scenario.Plan, observers ...sim.Observer[world.Message]) (*expect.Outcome, error) {
	(&Search{Base: p}).learnTraits(context.Background())
	return kindOf(p).Run(context.Background(), p, observers...)
}

// programs is the kind of scenarios without Kubernetes. It places faults where the baseline has shown activity.
type programs struct {
	learned generate.Learned
	span    sim.Duration // in which faults begin; 0 until it is learned
}

func (*programs) Run(ctx context.Context, p *scenario.Plan,
	observers ...sim.Observer[world.Message],
) (*expect.Outcome, error) {
	return world.Run(ctx, p, nil, observers...)
}

func (*programs) Baseline(g *generate.Generator) *scenario.Plan { return g.Baseline() }

func (k *programs) Learn(ctx context.Context, g *generate.Generator, baseline *scenario.Plan, o *expect.Outcome,
	err error,
) error {
	if errors.As(err, new(sim.Limit)) { // The run teaches nothing, but other plans may stay within the limit.
		return nil
	}
	if err != nil {
		return err
	}
	// An aimed fault hits its message only in a run that repeats the one in which that message was seen.
	if again := generate.WithoutJournal(baseline); again != nil {
		switch _, err := k.Run(ctx, again); {
		case err == nil:
			baseline.Baseline.Messages = again.Baseline.Messages
		case !errors.As(err, new(sim.Limit)):
			return err
		}
	}
	for _, asked := range g.WithoutTarget() {
		o.Omit(expect.NoTarget, fmt.Sprintf("%q has nothing to act on: a fault needs a host that is not immune, and one "+
			"of the network needs two", asked))
	}
	g.Learn(baseline.Baseline, o)
	k.learned, k.span = g.Learned, g.Span
	baseline.Baseline = nil // Further runs of this plan must not collect events.
	return nil
}

func (k *programs) Plan(g *generate.Generator, seed sim.Seed) *scenario.Plan {
	g.Learned, g.Span = k.learned, cmp.Or(k.span, g.Span)
	return g.Plan(seed)
}

// aimed returns the further plans of a seed.
func (k *programs) aimed(g *generate.Generator, seed sim.Seed) []*scenario.Plan {
	g.Learned, g.Span = k.learned, cmp.Or(k.span, g.Span)
	return g.Aimed(seed)
}

func (*programs) Tally(*expect.Outcome) {}

func (*programs) Notes(uint64, bool) []cli.Note { return nil }

func (*programs) Unjudged(*expect.Outcome) []cli.Note { return nil }

func (*programs) HasTimeline(p *scenario.Plan) bool { return len(p.Steps)+len(p.Without) > 0 }

func (*programs) Neighbor(p *scenario.Plan, i int) *scenario.Plan { return generate.Neighbor(p, i) }

func (*programs) MayShrink(_, _ *scenario.Plan) bool { return true }
