package gotest

import (
	"cmp"
	"context"
	"os"
	"slices"
	"strings"

	"gyre/internal/campaign/blame"
	"gyre/internal/finding"
	"gyre/internal/gitbase"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/progress"
)

// findGuiltyHunks adds to the findings of a search that has ended which hunks of the change cause them. It turns the
// copy of the base into other versions, so nothing can be compared with the base afterwards.
func (s *subject) findGuiltyHunks(ctx context.Context) {
	if s.Base == nil {
		return
	}
	builder := &subsetBuilder{subject: s, builds: map[subsetBuild]builtPackage{}}
	e := &blame.Experiment{
		Bases: blame.Against(s.Base), Role: roleOf,
		Progress: func(text string) { s.reporter.Report(progress.Status{Activity: text}) },
		CaseOf: func(f *finding.Finding) blame.Case {
			i := slices.IndexFunc(s.Details, func(d Finding) bool { return d.ID == f.ID })
			if failure := s.Details[i].Failure; failure != nil && failure.ScheduleText != "" {
				return &blameCase{builder, failure}
			}
			return nil
		},
	}
	e.Run(ctx, s.Findings)
	for i := range s.Details {
		s.Details[i].Blame = s.Findings[i].Blame
	}
}

// roleOf keeps the files that only go test reads in every subset.
func roleOf(_ *gitbase.Change, f *gitbase.File) blame.Role {
	if strings.HasSuffix(f.Path(), "_test.go") || strings.Contains("/"+f.Path(), "/testdata/") {
		return blame.Test
	}
	return blame.Suspect
}

// A subsetBuilder compiles packages in the copy of the base, with some hunks of the change.
type subsetBuilder struct {
	*subject
	builds  map[subsetBuild]builtPackage
	applied *gitbase.Subset
}

type subsetBuild struct {
	subset *gitbase.Subset
	of     *build.Package
}

type builtPackage struct {
	*build.Package
	version *baseVersion
	err     error
}

// build returns p as it is in a subset. The copy is that subset afterwards, because tests read its files.
func (b *subsetBuilder) build(ctx context.Context, subset *gitbase.Subset, p *build.Package) builtPackage {
	if b.applied != subset {
		b.applied = nil
		if err := b.Base.Apply(ctx, *subset); err != nil {
			return builtPackage{err: err}
		}
		b.applied = subset
	}
	built, ok := b.builds[subsetBuild{subset, p}]
	if !ok {
		for _, file := range b.generated { // They may have been made from other hunks.
			_ = os.Remove(file)
		}
		built.version, b.generated = &baseVersion{subject: b.subject, commands: map[string]error{}}, nil
		built.Package, built.err = built.version.build(ctx, p)
		b.builds[subsetBuild{subset, p}] = built
	}
	return built
}

// A blameCase is a failure of a test as package blame sees it.
type blameCase struct {
	builder *subsetBuilder
	failure *investigate.Failure
}

// Build implements blame.Case.
func (c *blameCase) Build(ctx context.Context, subset *gitbase.Subset) (blame.Version, error) {
	built := c.builder.build(ctx, subset, c.failure.Package)
	if built.err != nil {
		return nil, built.err
	}
	comparison, err := built.version.compare(c.failure, built.Package)
	return subsetTest{comparison}, err
}

// A subsetTest runs the test of a failure on one subset, which has the place of the base in its comparison.
type subsetTest struct{ c *comparison }

// Replay implements blame.Version.
func (t subsetTest) Replay(ctx context.Context) (bool, error) { return t.replay(ctx, true) }

// Around implements blame.Version.
func (t subsetTest) Around(ctx context.Context) (bool, error) { return t.replay(ctx, false) }

func (t subsetTest) replay(ctx context.Context, exactly bool) (bool, error) {
	t.c.acquire(ctx, nil)
	defer t.c.Close()
	r, err := t.c.replayOnBase(exactly)
	return r.Failure != nil, cmp.Or(err, t.c.version.checkInputs(ctx, t.c.baseTest.Package))
}

// Sample implements blame.Version.
func (t subsetTest) Sample(ctx context.Context, from, to int) (hits int, err error) {
	t.c.acquire(ctx, nil)
	defer t.c.Close()
	for n := from; n < to && ctx.Err() == nil; n++ {
		outcome, err := t.c.runOnBase(t.c.scheduleOf(blame.FirstFreshSeed + uint64(n)))
		if err != nil {
			return 0, err
		}
		if t.c.failsOnBase(&outcome) {
			hits++
		}
	}
	return hits, nil
}
