package world

import (
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
)

// To the simulator, each program of a before line is a boot of its host, which ends in an immediate restart.

// preparation is how far a host has come with its before lines.
type preparation struct {
	steps     []scenario.Preparation
	current   int          // the index of the step that the latest boot runs, or len(steps) for the host's own program
	succeeded bool         // that step has
	done      map[int]bool // the steps that have succeeded on this disk
	boots     uint32       // that have run a step
}

// boot chooses what a boot of the host runs. After a failure, it begins again with the first step.
func (p *preparation) boot() {
	p.current++
	if !p.succeeded {
		p.current = 0
	}
	for p.step() != nil && p.step().IsOnce && p.done[p.current] {
		p.current++
	}
	p.succeeded = false
	if p.step() != nil {
		p.boots++
	}
}

// step returns what the latest boot runs, or nil if that is the host's own program.
func (p *preparation) step() *scenario.Preparation {
	if p.current >= len(p.steps) {
		return nil
	}
	return &p.steps[p.current]
}

// finishStep reports whether a process that has exited was a step, and has succeeded.
func (p *process) finishStep() bool {
	b := &p.host.preparation
	b.succeeded = b.step() != nil && p.exit == expect.ExitSuccess && !p.shutdown.begun
	if b.succeeded {
		b.done[b.current] = true
	}
	return b.succeeded
}
