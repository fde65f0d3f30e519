package guilty

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"sync"

	"gyre/checker/verdict"
	"gyre/internal/campaign/blame"
	"gyre/internal/finding"
	"gyre/internal/gitbase"
	"gyre/internal/ziti/campaign/checkout"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/explanation"
	"gyre/internal/ziti/campaign/probe"
	"gyre/model"
)

// A Base is the model without a change, as a side of comparisons. It is built when it is first needed, and is safe for
// concurrent use.
type Base struct {
	Commit string
	Files  []string // of the model that the change touches, relative to the top of the checkout

	base    *gitbase.Base
	change  *gitbase.Change
	subset  *gitbase.Subset // of program; nil if that has the old probe too
	builder builder
	once    sync.Once
	program program
	fixes   []string
}

// OpenBase reads the change from base to the working tree. The caller must close the result. An error is a clause.
func OpenBase(ctx context.Context, base *gitbase.Base) (*Base, error) {
	root, err := checkout.Root()
	if err != nil {
		return nil, err
	}
	b := &Base{Commit: base.Commit, base: base, builder: builder{root: root, programs: map[*gitbase.Subset]program{}}}
	if b.change, err = base.Change(ctx); err != nil {
		return nil, err
	}
	for _, f := range b.change.Files {
		if b.isOfModel(f) {
			rel, _ := filepath.Rel(root, b.change.Abs(f.Path())) // It is below the root.
			b.Files = append(b.Files, filepath.ToSlash(rel))
		}
	}
	return b, nil
}

func (b *Base) isOfModel(f *gitbase.File) bool { return b.builder.roleOf(b.change, f) == blame.Suspect }

// Close removes the program.
func (b *Base) Close() { b.builder.close() }

// build reverts only the model, so that both sides are measured by the same code. If that code needs the new model, it
// reverts the whole change.
func (b *Base) build(ctx context.Context) {
	b.subset = &gitbase.Subset{Change: b.change, Has: func(h *gitbase.Hunk) bool { return !b.isOfModel(h.File) }}
	b.program = b.builder.programOf(ctx, b.subset)
	if b.program.err != nil {
		b.subset = nil
		b.program = b.builder.programOf(ctx, &gitbase.Subset{
			Change: b.change, Has: func(*gitbase.Hunk) bool { return false },
		})
	}
	reply, err := b.program.ask(ctx, probe.Request{ListFixes: true})
	if b.program.err == nil && err != nil {
		b.program.err = fmt.Errorf("it is too old for a comparison, or crashes: %w", err)
	}
	b.fixes = reply.Fixes
}

// NewFixes returns the fixes that this program has as switches, and the base lacks.
func (b *Base) NewFixes(ctx context.Context) (added model.Switches, err error) {
	b.once.Do(func() { b.build(ctx) })
	if b.program.err != nil {
		return added, b.failed(b.program.err)
	}
	for _, fix := range probe.Fixes().List() {
		if !slices.Contains(b.fixes, fix.String()) {
			added = added.With(fix)
		}
	}
	return added, nil
}

// Side returns the side that runs an algorithm in the base, without those of its fixes that the base lacks.
func (b *Base) Side(a model.Algorithm) compare.Side {
	return func(ctx context.Context, cases []compare.Case) ([]compare.Observation, error) {
		added, err := b.NewFixes(ctx)
		if err != nil || len(cases) == 0 {
			return nil, err
		}
		old, _ := a.WithSwitches(a.Switches().Minus(added)) // Only adding a switch can fail.
		request := probe.Request{Failure: probe.Failure{Algorithm: old.Name}, Version: a.Version, Cases: cases}
		reply, err := b.program.ask(ctx, request)
		if err != nil {
			return nil, b.failed(err)
		}
		return reply.Observations, nil
	}
}

func (b *Base) failed(err error) error {
	return fmt.Errorf("the model of %.8s cannot be run: %w", b.Commit, err)
}

// Blame returns the hunks of the change for which a run fails a check. about is the terminator that is harmed.
func (b *Base) Blame(
	ctx context.Context, a model.Algorithm, c compare.Case, check string, about verdict.Subject, progress func(string),
) *finding.Blame {
	p, err := c.Plan()
	if err != nil {
		return &finding.Blame{Inconclusive: err.Error()}
	}
	f := &failure{
		Failure:   &explanation.Failure{Algorithm: a.Name, Version: a.Version, Sign: check, Limits: c.Limits, Plan: p},
		described: probe.Failure{Algorithm: a.Name, Scenario: p.String(), About: about}, compared: &c,
	}
	find(ctx, []*failure{f}, Options{Base: b.base, Progress: progress})
	return f.Blame
}

// Event returns the event in which a run of the working tree first differs from that of the base, or nil.
func (b *Base) Event(ctx context.Context, a model.Algorithm, c compare.Case, about verdict.Subject) *finding.Event {
	b.once.Do(func() { b.build(ctx) })
	if b.subset == nil {
		return nil
	}
	now := b.builder.programOf(ctx, &gitbase.Subset{Change: b.change, Has: func(*gitbase.Hunk) bool { return true }})
	run := probe.Failure{Algorithm: a.Name, Scenario: c.String(), About: about}
	return b.builder.eventOfEdit(ctx, run, now, b.subset, nil)
}
