// Package blame finds, by experiment, the hunks of a change that cause a finding.
//
// It is delta debugging of changes (Zeller, "Yesterday, my program worked. Today, it does not. Why?", 1999). A subject
// builds the base with a subset of the hunks, and replays the failure there. A subset fails, passes, or is unresolved
// because it does not build or fails in another way. A set of hunks is blamed only if all of this has been seen:
//
//   - The whole change fails, and the base passes.
//   - The base fails with the set alone, and with no smaller part of it that was tried.
//   - The change passes without the set, also on fresh seeds, and fails again with it.
//   - On fresh seeds, the set fails clearly more often than the base, and than each of its parts that builds. A
//     harmless edit can shift a schedule onto an old bug, and would otherwise take the blame.
//
// If the failure is committed, its commit is found first; see commits.go. Hunks that are guilty of one failure are
// blamed for another if reverting them cures that too; see cure.go.
//
// The experiment runs after a campaign has reached its verdict, and only sets [finding.Finding.Blame].
package blame

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"gyre/internal/campaign/rerun"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gitbase"
)

// A Case is one failure of a finding, as its subject can run it on other versions of the code.
type Case interface {
	// Build returns the version that a subset is. That need only work until the next call. Equal subsets are the same
	// pointer, for all cases, so a subject can keep what it has built. An error says why there is no such version, as a
	// clause such as "it does not build: ...". The version counts its seeds from FirstFreshSeed.
	Build(ctx context.Context, s *gitbase.Subset) (rerun.Version, error)
	// Name tells the case from the others of its finding, as the name of a test does.
	Name() string
	// Key returns a text that changes whenever the same version of the code could give the case another outcome. The
	// progress of an unfinished experiment is kept under it.
	Key() string
}

// A Differ is a Case that can say where its run first differs between two versions.
type Differ interface {
	// FirstDifference returns that event, or nil. The subsets differ in the hunks, and the first has been built.
	FirstDifference(ctx context.Context, with, without *gitbase.Subset, hunks []finding.Hunk) *finding.Event
}

// A Located is a Case that knows at which lines its failure is decided. If the change has edited one of them, that says
// more than hunks do, and so there is no experiment unless the user has set LimitVariable.
type Located interface {
	// ChangedLines returns those of the lines that the change has edited; see ChangedLine.
	ChangedLines() []finding.Hunk
}

// FirstFreshSeed is the seed from which subjects count fresh ones. It is far above those that campaigns are given.
const FirstFreshSeed = 1 << 40

// The limits of an experiment.
const (
	maxFindings = 20
	maxCases    = 10 // of one finding
	maxHunks    = 2000
)

// An Experiment finds the guilty hunks of the findings of one campaign.
type Experiment struct {
	Base FindBase
	// Since, which may be nil, finds an older commit that is thought to be good. If Base has a failure too, the commits
	// after that one are searched. Their cases must be able to build subsets of several changes.
	Since FindBase
	// CasesOf returns the failures of a finding that fails the run, or nil if it needs no experiment. Each may have
	// other guilty hunks.
	CasesOf func(f *finding.Finding) []Case
	// Role says what becomes of the hunks of a file. If it is nil, all are suspects.
	Role func(c *gitbase.Change, f *gitbase.File) Role
	// IgnoresLayout says that no run depends on the comments of Go files, or on where in its package a declaration is.
	// Versions that differ only in that are built once.
	IgnoresLayout bool
	// Found, which may be nil, receives each set of guilty hunks as soon as it is confirmed, without its Event.
	Found func(b *finding.Blame)
	// Dir is the directory to which the paths of hunks are relative. If it is empty, that is the working directory.
	Dir string
	// Progress, which may be nil, receives a line once a second. Its parts are two spaces apart, as for cli.Live.
	Progress func(text string)
	// Resume is the command that continues an unfinished experiment. If it is empty, that is the present command.
	Resume string

	budget  *budget
	records []*record      // of the searches so far
	saved   []string       // the files of the findings
	change  func() *change // since Base
	history func() *history
	step    atomic.Pointer[string] // what it is doing

	digests   map[*gitbase.Subset]string
	versions  map[string]*gitbase.Subset // the subset that is built for each digest
	solutions []*solution                // so far
}

// A Role is the part that a file has in an experiment.
type Role int

// The roles.
const (
	Suspect Role = iota
	Test         // It is in every subset, so that a new test can show which other hunk it fails with.
	Fixture      // It is in every subset, and is never blamed.
)

// FindBase returns a base of the change, or a clause that says why there is no such base.
type FindBase func(ctx context.Context) (*gitbase.Base, error)

// Against returns the FindBase for a base that is known.
func Against(base *gitbase.Base) FindBase {
	return func(context.Context) (*gitbase.Base, error) { return base, nil }
}

// Run sets the Blame of the findings that fail the run. It returns soon after ctx has ended.
func (e *Experiment) Run(ctx context.Context, findings []finding.Finding) {
	var err error
	e.budget, err = newBudget()
	if e.budget.limit == 0 && err == nil || ctx.Err() != nil {
		return
	}
	ctx, cancel := e.budget.start(ctx)
	defer cancel()
	defer e.discardRecordsIfDone(ctx)
	defer e.reportProgress()()
	e.digests, e.versions = map[*gitbase.Subset]string{}, map[string]*gitbase.Subset{}
	e.history = sync.OnceValue(func() *history { return e.readHistory(ctx) })
	e.change = sync.OnceValue(func() *change {
		base, err := e.Base(ctx)
		if err != nil {
			return &change{err: err}
		}
		return e.readChange(ctx, base)
	})
	for _, f := range findings {
		e.saved = append(e.saved, f.Files...)
	}
	inquiries := make([][]*inquiry, len(findings))
	for i := range findings {
		f := &findings[i]
		if !f.Fails {
			continue
		}
		cases := e.CasesOf(f)
		switch located := e.locate(cases); {
		case len(cases) == 0:
		case located != nil:
			f.Blame = located
		case err != nil:
			f.Blame = &finding.Blame{Inconclusive: err.Error()}
		default:
			for _, c := range cases {
				inquiries[i] = append(inquiries[i], &inquiry{e: e, ctx: ctx, c: c, finding: i + 1})
			}
		}
	}
	runAll(slices.DeleteFunc(slices.Clone(inquiries), func(all []*inquiry) bool { return all == nil }))
	for i, all := range inquiries {
		var results []finding.NamedBlame
		for _, q := range all {
			results = append(results, finding.NamedBlame{Name: q.c.Name(), Blame: q.result})
		}
		findings[i].Blame = cmp.Or(finding.JoinBlames(results), findings[i].Blame)
	}
}

// runAll makes the inquiries of some findings. Each finding gets its first one before any gets its second, so that one
// with many failures does not take the time of the others.
func runAll(findings [][]*inquiry) {
	var begun, later []*inquiry
	searches := 0
	for _, all := range findings {
		switch q := all[0]; {
		case q.tryCure():
		case searches == maxFindings:
			q.result = &finding.Blame{Inconclusive: fmt.Sprintf("only the first %d findings get an experiment", maxFindings)}
			begun = append(begun, q)
			continue
		default:
			searches++
			q.search()
		}
		begun, later = append(begun, all[0]), append(later, all[1:min(len(all), maxCases)]...)
	}
	for _, q := range later {
		if !q.tryCure() {
			q.search()
		}
	}
	for _, q := range append(begun, later...) { // A later failure may have shown the cause of an earlier one.
		q.tryCure()
	}
}

// locate returns the changed lines at which the cases of a finding are decided, or nil if it needs an experiment.
func (e *Experiment) locate(cases []Case) *finding.Blame {
	if os.Getenv(LimitVariable) != "" {
		return nil
	}
	b := &finding.Blame{Deciding: true}
	for _, c := range cases {
		var lines []finding.Hunk
		if located, ok := c.(Located); ok {
			lines = located.ChangedLines()
		}
		if len(lines) == 0 && !slices.Contains(b.Unexplained, c.Name()) {
			b.Unexplained = append(b.Unexplained, c.Name())
		}
		for _, line := range lines {
			if !slices.Contains(b.Hunks, line) {
				b.Hunks = append(b.Hunks, line)
			}
		}
	}
	if len(b.Hunks) == 0 {
		return nil
	}
	b.Base = e.change().commit
	b.Evidence = fmt.Sprintf("To test the hunks of the change too, set %s=5m.", LimitVariable)
	return b
}

// reportProgress calls e.Progress once a second, until the returned function is called.
func (e *Experiment) reportProgress() (stop func()) {
	began := time.Now()
	return cli.Every(time.Second, func() {
		if step := e.step.Load(); step != nil && e.Progress != nil {
			e.Progress(fmt.Sprintf("looking for the guilty hunks  %s  %s", e.budget.describe(time.Since(began)), *step))
		}
	})
}
