package campaign

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"gyre/internal/cli"
	"gyre/internal/finding"
)

// A trial is a case of the fake subject.
type trial struct {
	seed  uint64
	small bool // it has been shrunk
}

// A bug makes some seeds of the fake subject fail.
type bug struct {
	name  string
	seeds []uint64
	needs string // if it is set, only shrinking finds it out
	test  string // if it is set, the failure is that of a Go test
	delay time.Duration

	deciding []string
}

func (b bug) cause() finding.Cause {
	c := finding.Cause{Notation: finding.OfFaults, Kind: b.name}
	if b.needs != "" {
		c.Needs = []string{b.needs}
	} else if b.delay > 0 {
		c.Needs = []string{finding.NeedsDelay}
	}
	return c
}

func on(seeds ...uint64) []uint64 { return seeds }

// A fake is a subject whose failures are listed in a table. Its files stay from one campaign to the next.
type fake struct {
	t     *testing.T
	dir   string
	bugs  []bug
	seeds uint64 // the search runs those below it
	first uint64 // those below it are owed

	// These may be nil.
	onRun      func(seed uint64, r *Result[trial]) // edits a result of the search
	onReplay   func(r *Result[trial])
	onShrink   func(ctx context.Context, f *Failure[trial], checkpoint func()) (complete bool)
	unfinished []Problem

	mu        sync.Mutex
	shrinks   int
	found     []string
	committed []uint64
}

func newFake(t *testing.T, bugs ...bug) *fake {
	return &fake{t: t, dir: t.TempDir(), bugs: bugs, seeds: 20}
}

// jitter varies the order in which the workers finish.
func jitter() {
	for range rand.IntN(20) {
		runtime.Gosched()
	}
}

func (s *fake) result(c trial) (r Result[trial]) {
	jitter()
	for _, b := range s.bugs {
		if !slices.Contains(b.seeds, c.seed) {
			continue
		}
		o := finding.Occurrence{Cause: b.cause(), Subject: b.test, Scope: finding.Scope{Test: b.test}, Delay: b.delay}
		if b.needs != "" && !c.small {
			o.Cause.Needs, o.Cause.Unshrunk = nil, true
		} else if b.delay > 0 {
			o.Rank = finding.Timing
		}
		r.Failures = append(r.Failures, &Failure[trial]{Occurrence: o, Case: c})
	}
	return r
}

// shrunk returns the failure that f is after shrinking.
func (s *fake) shrunk(f *Failure[trial]) *Failure[trial] {
	all := s.result(trial{f.Case.seed, true}).Failures
	return all[slices.IndexFunc(all, func(g *Failure[trial]) bool {
		return g.Cause.Kind == f.Cause.Kind && g.Scope.Test == f.Scope.Test
	})]
}

func (s *fake) Decode(file *finding.Saved) (c trial, err error) {
	switch {
	case strings.Contains(file.Body, "# foreign"):
		return c, ErrForeign
	case strings.Contains(file.Body, "# not selected"):
		return c, ErrNotSelected
	}
	_, err = fmt.Sscan(file.Body, &c.seed, &c.small)
	return c, err
}

func (s *fake) Replay(_ context.Context, c trial) Result[trial] {
	r := s.result(c)
	if s.onReplay != nil {
		s.onReplay(&r)
	}
	return r
}

// Around proposes the next three seeds.
func (s *fake) Around(_ context.Context, c trial) Round[trial] {
	return Round[trial]{Count: 3, Run: func(n uint64) Result[trial] { return s.result(trial{seed: c.seed + 1 + n}) }}
}

func (s *fake) Rounds(context.Context) iter.Seq[Round[trial]] {
	run := func(seed uint64) Result[trial] {
		r := s.result(trial{seed: seed})
		r.Commit = func() error { s.committed = append(s.committed, seed); return nil }
		if s.onRun != nil {
			s.onRun(seed, &r)
		}
		return r
	}
	return slices.Values([]Round[trial]{{Count: s.first, Run: run, First: true}, {From: s.first, Count: s.seeds, Run: run}})
}

func (s *fake) HasCause(_ context.Context, f *Failure[trial], cause finding.Cause) bool {
	return s.shrunk(f).Cause.Covers(cause)
}

func (s *fake) Shrink(ctx context.Context, f *Failure[trial], checkpoint func()) {
	s.mu.Lock()
	s.shrinks++
	s.mu.Unlock()
	if s.onShrink == nil || s.onShrink(ctx, f, checkpoint) {
		small := s.shrunk(f)
		f.Case, f.Cause, f.Rank, f.File = small.Case, small.Cause, small.Rank, ""
	}
}

func (s *fake) Explain(_ context.Context, f *Failure[trial]) {
	jitter()
	for _, b := range s.bugs {
		if b.name == f.Cause.Kind {
			f.Deciding = nil
			for _, operation := range b.deciding {
				f.Deciding = append(f.Deciding, finding.Operation{Stack: []string{operation}})
			}
		}
	}
}

func (s *fake) Path(f *Failure[trial]) string {
	test, _, _ := strings.Cut(f.Scope.Test, "/")
	return filepath.Join(s.dir, test+f.Cause.ID()+".txt")
}

func (s *fake) Encode(f *Failure[trial], file File) (string, error) {
	return file.Record.Insert(fmt.Sprintln(f.Case.seed, f.Case.small)), nil
}

func (s *fake) Unfinished() []Problem { return s.unfinished }

// An option changes a campaign before it runs.
type option = func(*Campaign[trial])

func accept(c *Campaign[trial])      { c.Accept = "later" }
func drafts(c *Campaign[trial])      { c.Drafts = true }
func refresh(c *Campaign[trial])     { c.Refresh = true }
func replayOnly(c *Campaign[trial])  { c.ReplayOnly = true }
func deferTiming(c *Campaign[trial]) { c.DeferTiming = true }
func stopAtFirst(c *Campaign[trial]) { c.StopsAt = func(finding.Finding) bool { return true } }

func workers(n int) option                 { return func(c *Campaign[trial]) { c.Workers = n } }
func timing(p finding.TimingPolicy) option { return func(c *Campaign[trial]) { c.Timing = p } }

func (s *fake) paths() []string {
	paths, _ := finding.Files(s.dir, ".txt")
	return paths
}

// campaign returns a campaign over the files that exist now.
func (s *fake) campaign(options ...option) *Campaign[trial] {
	s.shrinks, s.found, s.committed = 0, nil, nil
	c := &Campaign[trial]{Subject: s, Workers: 4}
	c.Found = func(f *Failure[trial]) { s.found = append(s.found, f.Finding.Cause) }
	for _, path := range s.paths() {
		c.Files = append(c.Files, finding.Source{Path: path})
	}
	for _, apply := range options {
		apply(c)
	}
	return c
}

func (s *fake) run(options ...option) *Report[trial] {
	s.t.Helper()
	report, err := s.campaign(options...).Run(s.t.Context())
	if err != nil {
		s.t.Fatal(err)
	}
	return report
}

var abbreviate = strings.NewReplacer(" [no faults]", "", " [faults: ", "[").Replace

// states describes the findings of a report, in their order.
func states(r *Report[trial]) string {
	var all []string
	for _, f := range r.Findings {
		all = append(all, fmt.Sprintf("%s: %s", abbreviate(f.Cause), f.State))
	}
	return strings.Join(all, ", ")
}

// expect runs a campaign, and checks its outcome and its findings.
func (s *fake) expect(outcome cli.Outcome, findings string, options ...option) *Report[trial] {
	s.t.Helper()
	r := s.run(options...)
	if r.Outcome() != outcome || states(r) != findings {
		s.t.Fatalf("got %s with %q, want %s with %q\nproblems: %v, %v", r.Outcome(), states(r), outcome, findings,
			r.Problems, r.AcceptErr)
	}
	return r
}

// files describes the saved files by their causes and cases, with an exclamation mark for an acceptance.
func (s *fake) files() string {
	var all []string
	for _, path := range s.paths() {
		file, err := finding.Read(path)
		text := cmp.Or(abbreviate(file.Cause.String()), fmt.Sprint(err)) + " " + strings.TrimSpace(file.Body)
		if file.Accepted != "" {
			text += "!"
		}
		all = append(all, text)
	}
	slices.Sort(all)
	return strings.Join(all, ", ")
}

func (s *fake) expectFiles(want string) {
	s.t.Helper()
	if got := s.files(); got != want {
		s.t.Errorf("the files are %q, want %q", got, want)
	}
}

func (s *fake) write(name, text string) string {
	path := filepath.Join(s.dir, name)
	if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
		s.t.Fatal(err)
	}
	return path
}
