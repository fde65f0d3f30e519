// Package guilty finds the commit and the hunks of the model that cause its failures. It is the model as a subject of
// package blame: it builds package probe in the checkout, with an overlay that reverts the other hunks.
package guilty

import (
	"context"
	"errors"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/campaign/blame"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gitbase"
	"gyre/internal/ziti/campaign/checkout"
	"gyre/internal/ziti/campaign/explanation"
	"gyre/internal/ziti/campaign/probe"
	"gyre/model"
	"gyre/scenarios/plan"
)

// Options configures an experiment.
type Options struct {
	// Base is that of the change, and the oldest commit that is tried. If it is nil, that is LastGreen.
	Base *gitbase.Base
	// LastGreen is the commit of the last green night. If it is empty, or git lacks it, the oldest commit that is tried
	// is the one that last accepted a change of the model.
	LastGreen string
	// FromRoot makes paths relative to the top of the checkout, and not to the working directory.
	FromRoot bool
	Progress func(text string) // as in blame.Experiment
	Resume   string            // as in blame.Experiment
	// Found, which may be nil, receives the lines that show an edit, as soon as that is known to be guilty.
	Found func(text string)
	// Begin, which may be nil, is called once if there is an experiment, before it takes any time.
	Begin func()
}

// Find sets the Blame of those failures that a change of the model may have caused.
func Find(ctx context.Context, failures []*explanation.Failure, o Options) {
	cases := make([]*failure, len(failures))
	for i, f := range failures {
		cases[i] = &failure{Failure: f}
	}
	find(ctx, cases, o)
}

func find(ctx context.Context, failures []*failure, o Options) {
	root, err := checkout.Root()
	b := &builder{root: root, programs: map[*gitbase.Subset]program{}}
	defer b.close()
	inCheckout := func(find func(context.Context, string) (*gitbase.Base, error)) blame.FindBase {
		return func(ctx context.Context) (*gitbase.Base, error) {
			if err != nil {
				return nil, err
			}
			return find(ctx, root)
		}
	}
	head := func(ctx context.Context, root string) (*gitbase.Base, error) { return gitbase.LastCommit(ctx, root) }
	e := &blame.Experiment{
		Base: inCheckout(head), Since: inCheckout(lastAccepted), Role: b.roleOf, Progress: o.Progress, Resume: o.Resume,
		IgnoresLayout: true, // The model has no global variables, and no run reads the position of a line.
	}
	if o.Found != nil {
		e.Found = func(b *finding.Blame) { o.Found(explanation.Edit(b, cli.Width(cli.PageWidth))) }
	}
	if o.Base != nil && err == nil {
		e.Since = blame.Against(o.Base)
	} else if o.LastGreen != "" && err == nil {
		if green, err := gitbase.Find(ctx, o.LastGreen); err == nil && green.Commit != "" {
			e.Since = blame.Against(green)
		}
	}
	if o.FromRoot {
		e.Dir = root
	}
	// The smallest scenarios come first. They take the least time, and their hunks are tried first for the others.
	slices.SortStableFunc(failures, func(a, b *failure) int { return len(a.Plan.Steps) - len(b.Plan.Steps) })
	findings := make([]finding.Finding, len(failures))
	for i, f := range failures {
		findings[i] = finding.Finding{ID: strconv.Itoa(i), Fails: o.Base != nil || isUnexpected(f.Failure)}
	}
	e.CasesOf = func(f *finding.Finding) []blame.Case {
		if o.Begin != nil {
			o.Begin()
			o.Begin = nil
		}
		i, _ := strconv.Atoi(f.ID) // See above.
		failures[i].builder = b
		return []blame.Case{failures[i]}
	}
	e.Run(ctx, findings)
	for i, f := range failures {
		f.Blame = findings[i].Blame
	}
}

// isUnexpected reports whether a failure suggests a mistake in the model. Whoever searches an old release, or one that
// has been given a bug or lacks a safeguard, expects to find something.
func isUnexpected(f *explanation.Failure) bool {
	if f.Sign == probe.RaftsAgree {
		return true
	}
	a, _ := model.LookupAlgorithm(f.Algorithm)
	isUnmodified := a.Switches().Empty() || a.Name == model.Fixed().Name
	return f.Bug == "" && isUnmodified && (a.Release.HasFixSwitches() || a.Release == model.Reference)
}

// testDirs has the directories outside the model whose Go files decide whether a run has failed.
var testDirs = []string{
	"internal/ziti/trial", "internal/ziti/campaign/attribution", "internal/ziti/campaign/drill",
	"internal/ziti/campaign/judge", "internal/ziti/campaign/repeats",
}

// roleOf takes all other files from the working tree, so that a base need not have the present probe.
func (b *builder) roleOf(c *gitbase.Change, f *gitbase.File) blame.Role {
	rel, err := filepath.Rel(b.root, c.Abs(f.Path()))
	rel = filepath.ToSlash(rel)
	switch {
	case err != nil || path.Ext(rel) != ".go" || strings.HasSuffix(rel, "_test.go"):
		return blame.Fixture
	case checkout.IsModel(rel):
		return blame.Suspect
	case slices.Contains(testDirs, path.Dir(rel)):
		return blame.Test
	}
	return blame.Fixture
}

// describe returns a failure for the probe. Its cause is the one that it has in this program.
func describe(f *explanation.Failure) (d probe.Failure, err error) {
	d = probe.Failure{Algorithm: f.Algorithm, Scenario: f.Plan.String(), Sign: f.Sign, Limits: f.Limits}
	if f.Limits != "" || f.Sign == probe.RaftsAgree {
		return d, nil
	}
	a, err := plan.Algorithm(f.Algorithm)
	if err == nil {
		err = d.Describe(f.Plan, a)
	}
	if err == nil && d.Cause == "" {
		err = errors.New("the scenario does not fail by itself, or only after a very long run")
	}
	return d, err
}
