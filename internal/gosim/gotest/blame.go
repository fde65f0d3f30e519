package gotest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/campaign"
	"gyre/internal/campaign/blame"
	"gyre/internal/campaign/rerun"
	"gyre/internal/finding"
	"gyre/internal/gitbase"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/progress"
	"gyre/internal/gosim/gotest/source"
)

// findGuiltyHunks adds to the findings of a search that has ended which hunks of the change cause them. It turns the
// copy of the base into other versions, so nothing can be compared with the base afterwards.
func (s *subject) findGuiltyHunks(ctx context.Context, report *campaign.Report[*testCase]) {
	if s.Base == nil {
		return
	}
	builder := &subsetBuilder{subject: s, builds: map[subsetBuild]builtPackage{}}
	e := &blame.Experiment{
		Base: blame.Against(s.Base), Role: roleOf,
		Progress: func(text string) { s.reporter.Report(progress.Status{Activity: text}) },
		CasesOf: func(f *finding.Finding) (cases []blame.Case) {
			for _, failure := range report.Failures {
				if failure.Finding.ID == f.ID && failure.Finding.Fails {
					cases = append(cases, &blameCase{builder, failure})
				}
			}
			return cases
		},
	}
	e.Run(ctx, s.Findings)
	for i := range s.Details {
		s.Details[i].Blame = s.Findings[i].Blame
	}
}

// changedLines returns the lines outside of tests that the change has edited, among those at which the operations race.
func (s *subject) changedLines(operations []finding.Operation) (lines []finding.Hunk) {
	if s.change == nil {
		return nil
	}
	for _, o := range operations {
		for _, position := range o.Stack[:min(len(o.Stack), max(o.Depth, 1))] {
			path, number := source.SplitPosition(position)
			for _, file := range s.change.Files {
				isIt := filepath.Base(path) == filepath.Base(file.Path()) && finding.SameFile(path, s.change.Abs(file.Path()))
				if !isIt || roleOf(s.change, file) != blame.Suspect {
					continue
				}
				if line, ok := blame.ChangedLine(file, path, number); ok && !slices.Contains(lines, line) {
					lines = append(lines, line)
				}
			}
		}
	}
	return lines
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
	err error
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
		b.generated = nil
		built.Package, built.err = (&baseVersion{subject: b.subject, commands: map[string]error{}}).build(ctx, p)
		b.builds[subsetBuild{subset, p}] = built
	}
	return built
}

// A blameCase is a failure of a test as package blame sees it.
type blameCase struct {
	builder *subsetBuilder
	*runFailure
}

// Name implements blame.Case.
func (c *blameCase) Name() string { return c.Scope.Test }

// Key implements blame.Case.
func (c *blameCase) Key() string {
	if c.Case.failure == nil {
		return ""
	}
	f := c.Case.failure
	return fmt.Sprintln(f.Package.Dir, c.builder.Build, c.Scope.Test, c.Cause, f.ScheduleText)
}

// ChangedLines implements blame.Located.
func (c *blameCase) ChangedLines() []finding.Hunk {
	if c.Case.failure == nil {
		return nil
	}
	return c.Case.failure.Changed
}

// Build implements blame.Case.
func (c *blameCase) Build(ctx context.Context, subset *gitbase.Subset) (rerun.Version, error) {
	failure := c.Case.failure
	if failure == nil || failure.ScheduleText == "" {
		return nil, errors.New("the failure has not been shrunk")
	}
	built := c.builder.build(ctx, subset, failure.Package)
	if built.err != nil {
		return nil, built.err
	}
	return c.builder.versionOf(c.Case, built.Package, blame.FirstFreshSeed)
}
