package simtest

import (
	"context"
	"fmt"
	"iter"
	"maps"
	"path/filepath"
	"slices"
	"testing"

	"gyre/internal/campaign"
	"gyre/internal/campaign/intest"
	"gyre/internal/campaign/vary"
	"gyre/internal/cli"
	"gyre/internal/explain/handover"
	"gyre/internal/finding"
	"gyre/internal/redact"
	"gyre/internal/surroundings"
	"gyre/sim"
)

// variantsPerFinding is the number of plans around a saved one that must pass before its finding counts as fixed.
const variantsPerFinding = 100

// workAfterFailure is the work for which a search looks for other failures beside a spin, in the unit of outcome.cost.
const workAfterFailure = 1_000_000

// A planRunner is a subject without the type of its messages. Go compiles generic code again in each package that uses
// it, so this interface keeps the campaign out of the build of every user's test.
type planRunner interface {
	search(report *Report) iter.Seq[trial]
	check(p *Plan, options checkOptions) *outcome

	adoptRules(p *Plan, cause finding.Cause, body string) (byCount bool)
	misfit(seed sim.Seed, text string) error
	vary(p *Plan, rng *sim.Stream) *Plan
	lengthenFaults(p *Plan, o *outcome) *Plan
	mayLetFaultsLast(o *outcome) bool
	noteKnown(v *violation, cause finding.Cause)

	dropNeedlessClasses(p *Plan, v *violation) *Plan
	shrinkWithinCause(p, essential *Plan, v *violation) (small *Plan, runs int)
	describe(p *Plan, v *violation) *Finding
	hasStatedTail() bool
	workSoFar() uint64
	skimFromNow()
	record(run *handover.Run, p *Plan, v *violation)
}

// runCampaign replays the saved plans of a test, searches its seeds, and reports to t.
func runCampaign(t testing.TB, r planRunner, options *intest.Options) {
	t.Helper()
	driver := &campaign.Campaign[*planCase]{}
	plans := &planSubject{planRunner: r, options: options, campaign: driver, report: newReport()}
	intest.Configure(driver, options, plans).Test(t)
}

// A planSubject is the subject of the campaign that Test runs. It implements intest.Subject.
type planSubject struct {
	planRunner
	options  *intest.Options
	campaign *campaign.Campaign[*planCase]

	saved  []finding.Cause // those of the test's files
	legacy []finding.Cause // those of them that earlier releases have saved

	report     *Report
	limited    int  // the runs of the search that have reached a limit
	overflowed bool // a run had more violations than it could record
	isStuck    bool // a step has not returned, so no run can follow

	failing    []*violation // of the findings that are certain to fail the test
	skipped    int          // further failures with their symptoms
	lastWork   uint64       // at which the search ends, because such a finding makes its runs costly; 0 until there is one
	isCutShort bool
}

// A planCase is a plan that was saved, or that fails.
type planCase struct {
	plan *Plan

	// These are set for a saved plan.
	cause   finding.Cause
	misfit  error // why the world of its seed cannot run it
	byCount bool  // see checkOptions

	// These are set for a failure.
	violation *violation
	essential *Plan    // the plan without the classes of faults that the violation does not need
	finding   *Finding // once it has been shrunk or explained
}

type (
	planResult  = campaign.Result[*planCase]
	planFailure = campaign.Failure[*planCase]
)

// Decode rejects a file that is no plan, or has lost a part of it. One that names a host or an operation which is gone
// is intact, and will be stale.
func (s *planSubject) Decode(file *finding.Saved) (*planCase, error) {
	p, err := ParsePlan(file.Body)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file.Path, err)
	}
	for _, need := range file.Cause.Needs {
		if !slices.Contains(p.faultClasses(), faultClass(need)) {
			return nil, fmt.Errorf("%s: its cause needs a fault of the class %s, and its scenario has none", file.Path,
				need)
		}
	}
	s.saved = append(s.saved, file.Cause)
	if file.Cause.IsLegacy() {
		s.legacy = append(s.legacy, file.Cause)
	}
	c := &planCase{plan: p, cause: file.Cause, byCount: s.adoptRules(p, file.Cause, file.Body)}
	c.misfit = s.misfit(p.Seed, file.Body)
	return c, nil
}

// misfit returns why the world of a seed cannot run the plan with the given text. It returns nil if that world cannot
// be built, since the replay then fails in the same way.
func (s *subject[M]) misfit(seed sim.Seed, text string) (err error) {
	if b, v := s.buildWorld(seed); v == nil {
		_, err = readPlan(text, b)
	}
	return err
}

func (s *planSubject) Replay(_ context.Context, saved *planCase) planResult {
	if saved.misfit != nil {
		return planResult{Doubt: saved.misfit.Error()}
	}
	o := s.check(saved.plan, checkOptions{twice: true, isPatient: true, byCount: saved.byCount})
	s.report.gaps.addUnchecked(saved.plan.Seed, o)
	r := s.result(saved.plan, o, saved)
	r.Doubt, r.Evidence = o.doubt(saved.cause), "a run goes on after other checks have failed"
	// A shrunk plan may also fail in ways that no seed does. Those wait until its own failure is fixed or accepted.
	own := filter(r.Failures, func(f *planFailure) bool { return saved.cause.Covers(f.Cause) })
	if len(own) > 0 && s.isRepeated(own[0].Case.violation) && s.campaign.Judge(own[0].Occurrence).Fails &&
		!s.options.OnlyReplays() && !o.stopped {
		s.skipped += len(r.Failures) - len(own)
		r.Failures = own
	}
	return r
}

func (s *planSubject) Around(_ context.Context, saved *planCase) campaign.Round[*planCase] {
	if saved.misfit != nil {
		return campaign.Round[*planCase]{}
	}
	rng := sim.Seed(sim.HashString(saved.cause.String())).Stream("around")
	return campaign.Round[*planCase]{Count: variantsPerFinding, Run: func(n uint64) planResult {
		p := s.vary(saved.plan, &rng)
		options := checkOptions{twice: true, byCount: saved.byCount}
		if n%longVariantEvery == 0 && (isOfStable(saved.cause) || p.neverHeals || saved.cause.IsKind(Panic)) {
			options.isPatient = true
		}
		o := s.check(p, options)
		if n%longVariantEvery == 0 && saved.cause.Class != "" && len(o.violations) == 0 {
			p, o = s.retryWithLongFaults(p, o, saved)
		}
		r := s.result(p, o, nil)
		if v := o.last(); v.is(Limit) || v.is(Stuck) {
			r.Doubt = "a similar run ended early: " + v.property
		}
		return r
	}}
}

// longVariantEvery is the interval of the variants of a saved spin that are also run with longer faults.
const longVariantEvery = 10

// retryWithLongFaults returns a longer form of the variant p and its outcome, if that oscillates like the saved case.
// Otherwise it returns p and o.
func (s *planSubject) retryWithLongFaults(p *Plan, o *outcome, saved *planCase) (*Plan, *outcome) {
	long, options := s.lengthenFaults(p, o), checkOptions{byCount: saved.byCount}
	if isOfStable(saved.cause) && p.rules == presentRules && s.mayLetFaultsLast(o) {
		long, options.isPatient = p.lastingFrom(p.end()), true
	}
	if long == nil || p.neverHeals {
		return p, o
	}
	retried := s.check(long, options)
	retried.violations = filter(retried.violations, func(v *violation) bool {
		return v.is(Stuck) || v.is(Panic) || (v.oscillation != nil || long.neverHeals) && saved.cause.SameSymptom(v.cause())
	})
	if len(retried.violations) == 0 {
		return p, o
	}
	return long, retried
}

// vary returns a random variant of a saved plan, to test whether its bug is fixed or merely missed. It changes the
// times of the directives, which datagrams are lost, and often the seed.
func (s *subject[M]) vary(p *Plan, rng *sim.Stream) *Plan {
	variant := p.clone()
	variant.Steps = vary.Steps(rng, variant.Steps, s.config.Longest)
	for i := range variant.Steps {
		if d := &variant.Steps[i]; isLoss(d) && rng.Chance(1, 2) {
			// Count is the number of datagrams that pass before one is lost. Choose any from 0 to two more than before.
			d.Count, d.For = int(rng.Below(uint64(d.Count)+3)), lossWindow
		}
	}
	if rng.Chance(3, 4) {
		variant.Seed = sim.Seed(rng.Below(1_000_000))
	}
	// The world of another seed may lack a host or an operation that the plan names.
	if _, err := s.parse(variant.String()); err != nil {
		variant.Seed = p.Seed
	}
	return variant
}

func (s *planSubject) Rounds(context.Context) iter.Seq[campaign.Round[*planCase]] {
	return intest.OneByOne(func(yield func(func() planResult) bool) {
		for run := range s.search(s.report) {
			s.isCutShort = s.lastWork > 0 && s.workSoFar() > s.lastWork
			if s.isCutShort || !yield(func() planResult { return s.resultOfSeed(run()) }) {
				return
			}
		}
	})
}

// resultOfSeed is like result, for a plan that its seed reproduces.
func (s *planSubject) resultOfSeed(p *Plan, o *outcome) planResult {
	if o.last().is(Limit) {
		s.limited++
	}
	s.skipRepeatedSymptoms(o)
	r := s.result(p, o, nil)
	for _, f := range r.Failures {
		f.Command = s.options.SeedCommand(p.Seed)
		if *loseFlag {
			f.Command += " -gyre.lose"
		}
		isAbout := func(saved finding.Cause) bool { return saved.IsZero() || saved.SameSymptom(f.Cause) }
		if !slices.ContainsFunc(s.saved, isAbout) { // No acceptance can cover it, whatever shrinking shows.
			s.noteIfFailing(f)
		}
	}
	return r
}

// skipRepeatedSymptoms removes from o what only repeats the symptom of a finding that fails the test. One bug shows
// with many combinations of faults. If there is a second one, it is reported once the first is fixed or accepted.
func (s *planSubject) skipRepeatedSymptoms(o *outcome) {
	if o.last().is(Stuck) {
		return
	}
	others := filter(o.violations, func(v *violation) bool { return !s.isRepeated(v) })
	s.skipped += len(o.violations) - len(others)
	o.violations = others
}

// isRepeated reports whether a finding that fails the test has the symptom of v. The class does not matter, since the
// length of a fault can decide it.
func (s *planSubject) isRepeated(v *violation) bool {
	like := *v
	like.anyClass = true
	return slices.ContainsFunc(s.failing, func(failing *violation) bool { return failing.sameSymptom(&like) })
}

// noteIfFailing records f if nothing can excuse it. A command of gyre may do that later.
func (s *planSubject) noteIfFailing(f *planFailure) {
	mayBeTiming := f.Rank == finding.Timing || f.Cause.Unshrunk
	mayBeExcused := s.options.Accept != "" || s.options.Request != nil ||
		mayBeTiming && s.options.Timing != "" && s.options.Timing != finding.TimingFail
	v := f.Case.violation
	isNoted := slices.ContainsFunc(s.failing, v.sameSymptom)
	if !mayBeExcused && !isNoted && s.campaign.Judge(f.Occurrence).State != finding.Known {
		s.failing = append(s.failing, v)
		s.noteKnown(v, v.cause())
		if s.lastWork == 0 && (isOfStable(v.cause()) || v.is(Limit) || v.isInWait) {
			s.lastWork = s.workSoFar() + workAfterFailure
			s.skimFromNow()
		}
	}
}

// result converts the outcome of plan p. saved is the case whose replay that was, or nil. It identifies each violation
// by the classes of faults that it needs, which takes a few more runs. Shrinking may do without still more of them, so
// the cause is final only if a file has it already.
func (s *planSubject) result(p *Plan, o *outcome, saved *planCase) (r planResult) {
	s.overflowed = s.overflowed || o.overflowed
	for i, v := range o.violations {
		if v.is(incomparable) {
			r.Halt, r.Problems = true, []campaign.Problem{{
				Outcome: cli.BadUsage, Reason: v.text, Remedy: "Return only the data that must not keep changing.",
			}}
			break
		}
		c := &planCase{plan: p, violation: v, essential: s.dropNeedlessClasses(p, v)}
		f := &planFailure{Occurrence: occurrence(c.essential, v), Case: c}
		if earlier, ok := s.legacyOccurrence(c); ok {
			f.Occurrence = earlier
		}
		f.Subject = s.options.Test
		s.noteKnown(v, f.Cause)
		// A file without a cause stands for its first failure.
		isOfFile := saved != nil && (saved.cause.Covers(f.Cause) || saved.cause.IsZero() && i == 0)
		if v.dependsOnFaults() && !isOfFile && s.campaign.Judge(f.Occurrence).State != finding.Known {
			f.Cause.Needs, f.Cause.Unshrunk = nil, true
		}
		if isOfFile {
			s.noteIfFailing(f)
		}
		r.Failures = append(r.Failures, f)
	}
	if o.last().is(Stuck) {
		s.isStuck = true
		r.Halt, r.Problems = true, []campaign.Problem{{
			Outcome: cli.Inconclusive, Remedy: "Make the step return, or raise Config.Patience.",
			Reason: "the search ended early: a step that does not return cannot be stopped, so no run can follow it",
		}}
	}
	return r
}

// legacyOccurrence returns the failure c with the needs that an earlier release would have found, if it has saved that
// cause. It had no classes, and so did without a fault that only changes the class.
func (s *planSubject) legacyOccurrence(c *planCase) (o finding.Occurrence, ok bool) {
	v := *c.violation
	if !slices.ContainsFunc(s.legacy, func(saved finding.Cause) bool { return saved.SameSymptom(v.cause()) }) {
		return o, false
	}
	v.anyClass = true
	o = occurrence(s.dropNeedlessClasses(c.plan, &v), &v)
	return o, slices.ContainsFunc(s.legacy, func(saved finding.Cause) bool { return saved.Covers(o.Cause) })
}

// HasCause applies the rule of skipRepeatedSymptoms to the failures that have waited for the end of the search.
func (s *planSubject) HasCause(_ context.Context, f *planFailure, cause finding.Cause) bool {
	if cause.Covers(occurrence(f.Case.essential, f.Case.violation).Cause) {
		return true
	}
	o := f.Occurrence
	o.Cause = cause
	isRepeated := f.Command != "" && s.isRepeated(f.Case.violation) // Replays have no command.
	if !isRepeated || !s.campaign.Judge(o).Fails {
		return false
	}
	s.skipped++
	return true
}

func (s *planSubject) Shrink(_ context.Context, f *planFailure, _ func()) {
	c := f.Case
	if s.isStuck {
		return
	}
	small, runs := s.shrinkWithinCause(c.plan, c.essential, c.violation)
	if !f.Cause.Unshrunk && !f.Cause.Covers(occurrence(small, c.violation).Cause) {
		return // Other failures have been counted under this cause, so it needs a plan of its own.
	}
	c.finding = s.describe(small, c.violation)
	c.finding.From, c.finding.Plays, c.plan = len(c.plan.Steps), runs, small
	if c.finding.Property != c.violation.property { // The rerun has shown that the test's own code is at fault.
		c.violation = builtinViolation(c.finding.Property, c.finding.Text)
	}
	o := occurrence(small, c.violation)
	o.Subject, o.Command = f.Subject, f.Command
	f.Occurrence = o
	s.noteIfFailing(f)
}

// shrinkWithinCause shrinks plan p while it still has violation v, and returns the number of runs too. essential is p
// without the classes of faults (crashes, delays and so on) that v does not need.
func (s *subject[M]) shrinkWithinCause(p, essential *Plan, v *violation) (small *Plan, runs int) {
	minimize := func(p *Plan) *Plan {
		small, n := s.shrink(p, v, s.config.Budget)
		runs += n
		return s.dropNeedlessClasses(small, v)
	}
	small = minimize(p)
	// A plan can expose two bugs with one symptom. Shrinking must not slip to the other one, which may be known.
	needed := essential.faultClasses()
	if slices.ContainsFunc(small.faultClasses(), func(c faultClass) bool { return !slices.Contains(needed, c) }) {
		small = minimize(essential)
	}
	// Try to do without further classes of faults, by moving the remaining faults in time.
	for {
		retimed, ok := s.retimeWithoutAClass(small, v)
		if !ok {
			return small, runs
		}
		small = minimize(retimed)
	}
}

func (s *planSubject) Explain(_ context.Context, f *planFailure) {
	switch c := f.Case; {
	case c.finding != nil:
	case s.isStuck:
		c.finding = newFinding(c.plan, c.violation)
		c.finding.lacksRerun = true
	default:
		c.finding = s.describe(c.plan, c.violation)
	}
}

func (s *planSubject) Scenario(f *planFailure) string {
	return rulesLine(f.Case.plan, f.Case.violation) + f.Case.plan.String()
}

func (s *planSubject) Details(f *planFailure) string {
	text := f.Case.finding.String()
	if wantsTrace := s.hasStatedTail() || s.options.OneSeed || s.options.OnlyReplays(); !wantsTrace {
		text = f.Case.finding.brief()
	}
	// gyre report finds the package only from a local file. If gyre has started the test, it names the commands itself.
	if f.File != "" && filepath.IsLocal(f.File) && s.options.Request == nil {
		text += "\nas a page: gyre report " + cli.Quote(filepath.Join(s.options.Package, f.File)) + "\n"
	}
	return text
}

// SurroundingsOf implements campaign.Surrounded.
func (*planSubject) SurroundingsOf(*planFailure) *surroundings.Record {
	return surroundings.OfThisTest()
}

// SurroundingsNow implements campaign.Surrounded. The process is the user's, so nothing in it is restored.
func (*planSubject) SurroundingsNow(*planCase, *surroundings.Record) *surroundings.Record {
	return surroundings.OfThisTest()
}

func (s *planSubject) Totals() string {
	text := s.report.String()
	if s.skipped > 0 {
		text += "\nnot examined until the findings are fixed or accepted: " + cli.Plural(s.skipped, "failure")
	}
	if s.isCutShort {
		text += "\nthe other seeds are not run until the findings are fixed or accepted"
	}
	return "\n" + wrapLines(text)
}

func (s *planSubject) SeedsRun() uint64 { return uint64(s.report.Seeds) }

// Unfinished returns the problems that no acceptance of a finding can excuse.
func (s *planSubject) Unfinished() (problems []campaign.Problem) {
	if s.limited > 0 && s.limited >= s.report.Seeds+s.report.outages+s.report.lagging+s.report.Lossy {
		problems = append(problems, campaign.Problem{
			Outcome: cli.Inconclusive, Reason: "every run reached a limit",
			Remedy: "Raise Config.Events, or look for a runaway loop.",
		})
	}
	if s.report.Seeds == 0 && !s.options.OnlyReplays() && s.campaign.TimeIsUp() {
		problems = append(problems, campaign.NoSeedInTime)
	}
	// The plans of a single seed may well have no operation.
	if s.report.Seeds > 1 && s.report.histories > 0 && s.report.checkedHistories == 0 {
		problems = append(problems, campaign.Problem{
			Outcome: cli.Inconclusive, Remedy: "Let the clients read, and record each answer with Call.Return.",
			Reason: "linearizability was not checked: no read returned in any run",
		})
	}
	problems = append(problems, s.faultsWithoutTarget()...)
	for _, name := range slices.Sorted(maps.Keys(s.report.gaps.unchecked)) {
		problems = append(problems, campaign.Problem{
			Outcome: cli.Inconclusive, Name: name, Detail: s.report.gaps.unchecked[name], Remedy: remedyForStable,
			Reason: "their Stable values were not checked", Waiver: s.options.Waiver(s.options.Test+"/"+name, "stable"),
		})
	}
	if s.overflowed {
		problems = append(problems, campaign.Problem{
			Outcome: cli.Inconclusive, Remedy: "Make the messages of the checks less variable.",
			Reason: fmt.Sprintf("a run failed in more than the %d ways that it records", maxViolations),
		})
	}
	return problems
}

// faultsWithoutTarget returns the problems of the faults that the test has listed, and that no seed could inject. The
// world of a single seed may well lack a target.
func (s *planSubject) faultsWithoutTarget() (problems []campaign.Problem) {
	g := s.report.gaps
	if s.report.Seeds <= 1 || len(g.faults) == 0 {
		return nil
	}
	if len(g.hasTarget) == 0 {
		return []campaign.Problem{{
			Outcome: cli.Inconclusive, Remedy: "List faults that can occur, or none.",
			Reason: "no fault of Config.Faults had anything to act on: " + faultNeeds,
		}}
	}
	for _, verb := range filter(g.faults, func(verb string) bool { return !g.hasTarget[verb] }) {
		problems = append(problems, campaign.Problem{
			Outcome: cli.Inconclusive, Name: verb, Remedy: "Remove these faults from Config.Faults, or waive them.",
			Reason: "they had nothing to act on: " + faultNeeds, Waiver: s.options.Waiver(verb, "no-target"),
		})
	}
	return problems
}

// doubt is for a saved failure that has not recurred in this outcome of its plan. It says why that does not prove the
// bug fixed, or returns "" if it does. cause is zero for a plan that was written by hand.
func (o *outcome) doubt(cause finding.Cause) string {
	if o.stopped && o.last() != nil {
		return "the run ended early: " + o.last().cause().Symptom()
	}
	if slices.ContainsFunc(o.violations, func(v *violation) bool { return cause.IsKind(v.cause().Kind) }) {
		return "the same check fails in another way"
	}
	for _, s := range o.series {
		if s.unchecked != "" && (cause.IsZero() || cause.IsKind(redact.NamedVariables(s.name))) {
			return "it was not checked: " + s.unchecked
		}
	}
	builtin := []string{Panic, Determinism, incompleteCanon, Stuck, Limit, Aliasing}
	isOfCheck := func(name string) bool { return cause.IsKind(name) || cause.IsKind(redact.NamedVariables(name)) }
	if !cause.IsZero() && !slices.ContainsFunc(slices.Concat(o.checks, builtin), isOfCheck) {
		return "the test no longer has the check that failed"
	}
	if cause.IsKind(linearizable) && o.histories > 0 && o.checkedHistories == 0 {
		return "no read returned"
	}
	if len(o.missed) > 0 {
		return "a directive had no effect: " + o.missed[0]
	}
	return ""
}
