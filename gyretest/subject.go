package gyretest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/campaign"
	"gyre/internal/campaign/intest"
	"gyre/internal/cli"
	"gyre/internal/explain/handover"
	"gyre/internal/finding"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/report/clustertrace"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A subject is a search as the subject of a campaign. It implements intest.Subject.
type subject struct {
	*search
	test     *intest.Options
	driver   campaign.Campaign[*testCase]
	deadline time.Time // zero if the test has none

	report      HostingReport
	files       []*finding.Saved // those that are replayed
	failedRuns  int
	isComplete  bool                     // all seeds have run
	wasCutShort bool                     // by the deadline
	groups      judge.Groups[*testCase]  // by property
	causes      map[string]bool          // of all failures so far
	problems    map[campaign.Waiver]bool // those that have been reported
	undecided   int                      // generated scenarios that have no verdict, and need none
	unresolved  int                      // passes with harm whose excuse could not be tested
	shrunk      int                      // failures
}

func newSubject(s *search, o *intest.Options) *subject {
	t := &subject{
		driver: campaign.Campaign[*testCase]{ReplayFirst: true}, // A saved failure stands for those of the search.
		search: s, test: o, causes: map[string]bool{}, problems: map[campaign.Waiver]bool{},
	}
	t.groups.Key = func(c *testCase) string { return c.Bucket.Property }
	t.groups.Lead = func(c *testCase) judge.Lead {
		fails := t.fails(&failure{Occurrence: c.occurrence()})
		return judge.Lead{Violation: attribution.Violation{Bucket: c.Bucket}, Fails: fails}
	}
	return t
}

// A timedTest knows when -timeout ends it. A benchmark does not.
type timedTest interface{ Deadline() (time.Time, bool) }

var _ timedTest = (*testing.T)(nil)

// test runs the campaign of a search, and reports to t. It returns the options that the flags have chosen.
func (s *search) test(t testing.TB) *intest.Options {
	t.Helper()
	if testing.Short() && s.pinned == nil && s.Seeds > 0 {
		s.Seeds = (s.Seeds + 4) / 5 // as in rapid
	}
	if err := intest.ApplySeeds(&s.First, &s.Seeds); err != nil {
		t.Fatal(err)
	}
	options, err := intest.ReadOptions(t, s.Dir)
	if err != nil {
		t.Fatal(err)
	}
	s.Budget, s.hasOwnBudget = options.ShrinkBudget(s.Budget), s.hasOwnBudget || options.Request != nil
	if intest.SeedsGiven() {
		s.builtin = nil
	}
	subject := newSubject(s, options)
	if timed, ok := t.(timedTest); ok {
		if deadline, ok := timed.Deadline(); ok { // The rest of the time is for the last run, and for the report.
			subject.deadline = deadline.Add(-min(time.Until(deadline)/4, 30*time.Second))
		}
	}
	intest.Configure(&subject.driver, options, subject).Test(t)
	return options
}

func (s *subject) timeIsUp() bool { return !s.deadline.IsZero() && time.Now().After(s.deadline) }

// A testCase is a scenario that fails, or a saved one, of whose HostingFinding only Plan is set.
type testCase struct {
	HostingFinding
	alsoViolated []string // the other properties that it stands for
	effects      []string // the other properties that its file names; see effectsOf

	// These are set for a saved one.
	cause finding.Cause
	path  string
	from  *origin // nil unless the file was shrunk from a test's own scenario
}

type (
	result  = campaign.Result[*testCase]
	failure = campaign.Failure[*testCase]
)

// runScenario runs one scenario of the search.
func (s *subject) runScenario(p *plan.Plan, seed sim.Seed) result {
	name := p.Name
	if s.given == nil && !slices.Contains(s.builtin, p) {
		name = "seed-" + seed.String()
	}
	out, err := s.run(p, &s.report, func(p *plan.Plan) (*review, error) { return s.reviewInSearch(name, p) })
	return s.resultInSearch(name, seed, out, err)
}

// resultInSearch is result for a scenario that the test asks for, and so owes every verdict.
func (s *subject) resultInSearch(name string, seed sim.Seed, out *review, err error) result {
	r := s.result(name, seed, out, err)
	if err != nil {
		return r
	}
	r.Problems = append(r.Problems, out.waived...)
	if s.given != nil {
		setOrigin(r.Failures, s.originOf(seed))
	}
	for _, e := range out.Runs() {
		for _, bug := range e.Known() {
			known := &testCase{HostingFinding: HostingFinding{Bucket: bug.Bucket, Plan: e.Outcome.Plan, Seed: seed}}
			r.Failures = append(r.Failures, &failure{Occurrence: bug.Occurrence(bug.Cause()), NeedsNoFile: true, Case: known})
		}
	}
	if r.Doubt == "" {
		r.Problems = append(r.Problems, s.unjudged(name, out)...)
	}
	// All seeds of a given scenario have the same problems.
	r.Problems = slices.DeleteFunc(r.Problems, func(p campaign.Problem) bool {
		isReported := s.problems[p.Waiver]
		s.problems[p.Waiver] = s.given != nil
		return isReported
	})
	return r
}

// reviewInSearch reviews the named scenario. A history that is too long for the checks ends its run. Their waivers
// excuse no built-in property, so with those it runs again without the checks.
func (s *subject) reviewInSearch(name string, p *plan.Plan) (*review, error) {
	out, err := s.reviewAsNeeded(p)
	if err != nil {
		return out, err
	}
	waived := s.waivedChecks(name, out)
	if waived != nil {
		out, err = s.withoutChecks(func() (*review, error) { return s.reviewAsNeeded(p) })
		out.waived = waived
	}
	return out, err
}

// reviewAsNeeded reviews a scenario to its end, or to a spin that ends the search.
func (s *subject) reviewAsNeeded(p *plan.Plan) (*review, error) {
	// The verdict of gyre run is about the whole scenario.
	if isLikeRun := s.given != nil && s.options.Registry == nil; isLikeRun || !s.spinEndsSearch() {
		return s.reviewWhole(p)
	}
	return s.reviewUntilSpin(p, func(f HostingFinding) bool { return s.endsSearch(&failure{Occurrence: f.occurrence()}) })
}

// result converts the review of the named scenario. seed is the seed from which that was generated, or
// 0. The result has a Doubt if the run could not be completed.
func (s *subject) result(name string, seed sim.Seed, out *review, err error) (r result) {
	if errors.Is(err, errNondeterministic) {
		return result{Doubt: err.Error(), Halt: true, Problems: []campaign.Problem{{
			Outcome: cli.BadUsage, Name: name, Detail: err.Error(), Reason: "a failure does not repeat",
			Remedy: "Look for a range over a map, a goroutine, a global variable, or a use of package time or rand.",
		}}}
	}
	if err != nil {
		return result{Doubt: err.Error(), Halt: true, Problems: []campaign.Problem{{
			Outcome: cli.BadUsage, Name: name, Detail: err.Error(),
			Reason: "they cannot be run", Remedy: "Correct the test's checks, or choose another version.",
		}}}
	}
	for _, open := range out.Open {
		if open.Limit != nil {
			r.Doubt = "the run ended early"
		}
		if open.Limit != nil && open.Excuse == "" {
			r.Problems = []campaign.Problem{{
				Outcome: cli.Inconclusive, Name: name, Detail: open.Limit.Error(), Waiver: s.test.Waiver(name, "limit"),
				Reason: "their runs reached a limit", Remedy: "Look for a runaway loop, or waive them.",
			}}
		}
	}
	for _, e := range out.Runs() {
		if e.Disagreement != nil {
			r.Halt, r.Problems = true, append(r.Problems, e.Problem(s.nameRun(name, out), e.Outcome.Algorithm.Name))
		}
	}
	for _, found := range out.findings(seed) {
		f := &failure{Occurrence: found.occurrence(), Case: &testCase{HostingFinding: found}}
		f.Subject, s.causes[f.Cause.String()] = s.test.Test, true
		if fault := out.Last().Outcome.Fault; fault != nil {
			f.Summary = fault.Text
		}
		if seed != 0 {
			f.Command = s.test.SeedCommand(seed)
		}
		r.Failures = append(r.Failures, f)
	}
	return r
}

// HasCause is never called, because the causes here do not depend on shrinking.
func (s *subject) HasCause(context.Context, *failure, finding.Cause) bool { return false }

// shrinkEvents bounds the work of shrinking the first failure, unless the user has set a budget. The n-th failure gets
// the n-th part of it. gyre shrink continues from a saved file.
const shrinkEvents = 4_000_000

func (s *subject) Shrink(_ context.Context, f *failure, _ func()) {
	s.shrunk++
	limit := s.work + eventCounter(shrinkEvents/s.shrunk)
	var keep func(*plan.Plan) bool
	switch {
	case f.Case.isOfCheck:
	case s.test.Accept != "":
		keep = func(p *plan.Plan) bool { return s.showsOnlySeenCauses(p, f.Cause) }
	case f.Case.label != "":
		keep = func(p *plan.Plan) bool { return s.shows(p, f.Cause) }
	}
	s.shrink(&f.Case.HostingFinding, keep, func() bool { return s.timeIsUp() || !s.hasOwnBudget && s.work > limit })
}

// showsOnlySeenCauses reports whether a scenario fails with a cause, and violates no built-in property for one that the
// search has not seen. The next run would replay its file, and fail for that.
func (s *subject) showsOnlySeenCauses(p *plan.Plan, cause finding.Cause) (shows bool) {
	r, err := s.reviewOnce(p)
	if err != nil {
		return false
	}
	for _, f := range r.findings(0) {
		own := f.occurrence().Cause
		if !f.isOfCheck && !s.causes[own.String()] {
			return false
		}
		shows = shows || cause.Covers(own)
	}
	return shows
}

func (s *subject) Explain(_ context.Context, f *failure) {
	f.Case.effects = s.effectsOf(f.Case)
	if _, err := s.describe(&f.Case.HostingFinding); err != nil {
		f.Case.Text += fmt.Sprintf(" (it could not be run again: %v)", err)
	}
}

func (s *subject) Details(f *failure) string { return f.Case.String() }

// Record implements intest.Recorder.
func (s *subject) Record(f *failure) *handover.Run {
	p, property, names := f.Case.Plan, f.Case.Bucket.Property, f.Case.Plan.Names()
	run := &handover.Run{
		Seed: p.Seed.String(), Plan: s.Scenario(f), Property: property, Text: f.Case.Text,
		Hosts: names.Nodes[1:], // Node 0 is the outside world.
	}
	options := s.options
	if !f.Case.isOfCheck { // A history that is too long for them would end the run.
		options.Checks = nil
	}
	options.Observers = append(slices.Clip(options.Observers), handover.Observe(run, names, clustertrace.OpenZiti))
	out, err := play.Run(p, options)
	if err != nil {
		run.Text += fmt.Sprintf(" (the rerun for the trace failed: %v)", err)
		return run
	}
	if n := len(run.Calls); n > 0 { // A failed assertion has no verdict, and ends the run.
		run.At = run.Calls[n-1].Stamp.At
	}
	for _, v := range out.Report.Verdicts {
		if v.Property == property && v.Status == verdict.Violated {
			run.At, run.Rung = v.At, v.Rung.String()
		}
	}
	return run
}

func (s *subject) Totals() string {
	text := s.report.String()
	if s.builtin == nil {
		text = cli.Plural(s.report.Seeds, "seed") + " in " + s.options.Algorithm.FullName()
	}
	if s.failedRuns > 0 {
		text = fmt.Sprintf("%d of %s failed", s.failedRuns, cli.Plural(s.report.Scenarios+s.report.Seeds, "run"))
	}
	if s.undecided > 0 {
		text += fmt.Sprintf(", %d without a verdict", s.undecided)
	}
	if s.unresolved > 0 {
		text += fmt.Sprintf(", %d with harm whose excuse could not be tested", s.unresolved)
	}
	return text
}

func (s *subject) SeedsRun() uint64 { return uint64(s.report.Seeds) }
