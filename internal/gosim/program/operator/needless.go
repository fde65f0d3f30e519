package operator

import (
	"context"
	"fmt"
	"slices"

	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/story"
	"gyre/internal/gosim/program/world"
	"gyre/sim"
)

// This file counts the requests of a pass that change nothing, and finds the lines that make them.

const (
	countedPasses = 3
	// passTime is enough for the 30 requests that a client of client-go may make at once, and for 40 more.
	passTime = 2 * sim.Second
)

// countPasses touches only the objects of the workload, a few times. Each touch makes the operator reconcile its object
// once, which shows how many requests a pass has.
func (c *clusterRun) countPasses() error {
	w, paths := c.world, c.checker.PassPaths()
	if c.plan.Rules.HasOldChecks() || len(paths) == 0 || countedPasses*len(paths) > maxProbeTouches {
		return nil
	}
	c.trace("probe: the objects of the workload are touched, to count the requests of a pass")
	for range countedPasses {
		c.checker.BeginPass(w.Now())
		c.touch(paths)
		next := w.Now().Add(passTime)
		if err := c.advanceUntil(func() bool { return w.Now() >= next }); err != nil {
			return err
		}
	}
	c.checker.BeginPass(w.Now())
	return nil
}

func noSource(sim.Time, *protocol.Request) string { return "" }

// hasShownSoughtWork reports whether a run that is only recorded for its needless work may end.
func (c *clusterRun) hasShownSoughtWork() bool {
	return c.soughtWork != nil && slices.Equal(c.checker.NeedlessWork(noSource).Notes(), c.soughtWork.Notes())
}

// A needlessKey is the key of some warnings in scenario.Cluster.References. It has their texts without source lines.
type needlessKey string

// needlessWork returns the warnings for the needless requests of a run of p, which checker has followed. Only a
// recorded run has source lines, so it repeats the run until the probe has shown them again. A search does that once
// for all runs that have the same requests.
func needlessWork(ctx context.Context, p *scenario.Plan, checker *kube.Checker) kube.Warnings {
	bare := checker.NeedlessWork(noSource)
	if len(bare) == 0 || !p.Target.IsZero() { // Runs that shrink or explain a violation show no warnings.
		return bare
	}
	key := needlessKey(fmt.Sprint(bare.Notes()))
	if known, ok := p.Cluster().References.Load(key); ok {
		return known.(kube.Warnings)
	}
	again, log := p.Clone(), new(world.EventLog)
	again.Keep = ""
	o, recorded, err := run(ctx, again, bare, log)
	if ctx.Err() != nil { // Without their lines, the warnings of other runs would be repeated.
		return nil
	}
	if err != nil { // The run itself has succeeded, so only the lines are lost.
		return bare
	}
	warnings := recorded.NeedlessWork(story.NewRun(again, o, log.Events).RequestSources())
	if len(warnings) == 0 {
		return bare
	}
	p.Cluster().References.Store(key, warnings)
	return warnings
}
