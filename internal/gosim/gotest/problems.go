package gotest

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/search"
	"gyre/internal/gosim/gotest/triage"
	"gyre/internal/gosim/sandbox"
)

// An obstacle is a reason why a test has no verdict.
type obstacle struct {
	kind           string // the word with which it is waived; empty if it cannot be
	reason, remedy string
}

const orWaive = ", or waive them."

// A test that needs more than this machine offers has one kind of waiver, so that it holds with and without a sandbox.
const (
	kindEnvironment = "environment"
	kindSimulation  = "simulation"
	kindUnfinished  = "unfinished"
)

var (
	skipObstacles = map[triage.SkipReason]obstacle{
		triage.NeedsUnavailable: {kindEnvironment, "they need something that Gyre's network lacks",
			"Start that in the tests, run with --network" + orWaive},
		triage.NeedsRealMachine: {kindEnvironment, "they need the real machine, and there is no sandbox",
			"Allow user namespaces, run with --network" + orWaive},
		triage.FailsOnlyInGyre: {kindSimulation, "they pass under go test, but fail here under every schedule",
			"Remove what the simulation breaks" + orWaive},
		triage.Inconclusive: {kindUnfinished, "they fail here under every schedule, and go test gave no answer",
			"Look for an endless loop, raise --timeout" + orWaive},
		triage.HasNoCalls: noCalls,
	}
	noCalls = obstacle{"calls", "Gyre could generate no calls that end well when they are made one after the other",
		"Change what the constructors return, skip methods with //gyre:skip" + orWaive}
	uncallable = obstacle{"methods", "they have methods that Gyre cannot call",
		"Return their arguments from a function Concurrent..., mark them with //gyre:skip" + orWaive}
	notConstructed = obstacle{"constructor", "--types cannot construct them",
		"Write their functions Concurrent... in test files, leave them out with -skip" + orWaive}
	notReached      = obstacle{"", "the search ended before their turn", "Run gyre test to its end."}
	outlastsTimeout = obstacle{kindUnfinished, "they pass only in virtual time, and would outlast -timeout under go test",
		"Raise -timeout, shorten their waits" + orWaive}
	unclearTogether = obstacle{kindUnfinished, "they fail or hang among the other tests, and go test gave no answer",
		"Run go test on the package, raise --timeout" + orWaive}
	mayHang = obstacle{"", "they seem to hang, and time ran out before that was proven",
		"Run them with that --seed, and without --for."}
	crowdedOut = obstacle{"", "time went into investigating failures, and ran out before they had a seed",
		"Give more time with --for, or leave it out."}
	leaksUnchecked = obstacle{"leaks", "they need real time, in which Gyre cannot check for leaks",
		"Run them without --leaks" + orWaive}
	tooManyMessages = obstacle{"", "one of their checks fails with too many different messages to tell them apart",
		"Print the data of the check with %q or in brackets."}
	notExhaustive = obstacle{"incomplete", "--all has not covered every interleaving",
		"Raise --for, make the tests smaller, leave them out with -run" + orWaive}
	typeWithoutTime = obstacle{"", "the limit on CPU time was reached before any of their calls ran",
		"Give more time with --for."}
	lacksCPUs = obstacle{"cpu", "they have not run with every value of -cpu",
		"Run gyre test once for each value, shorten their waits" + orWaive}
	failsOnlyInPart = obstacle{"part", "a subtest or spec fails by itself, and Gyre has not seen that in the whole test",
		"Select it with -run or -ginkgo.focus, search longer with --for" + orWaive}
	unexamined = obstacle{"unexamined", "some runs fail an accepted check, and another bug may cause that",
		"Run them with that --seed, fix the accepted bug" + orWaive}
	testIsGone = obstacle{"missing", "they have saved schedules, but no longer exist",
		"Rename their directories in testdata/gyre, delete those" + orWaive}
)

// ProblemsOf returns the problems that concern a package, and for each the name of its test, if it has one.
func (r *Result) ProblemsOf(p *build.Package) (problems []campaign.Problem, tests []string) {
	for _, problem := range r.Problems {
		isOfItsFile := problem.Name == scheduleRoot(p) || build.IsBelow(problem.Name, scheduleRoot(p))
		if problem.Waiver.File == waiverFile(p) || isOfItsFile {
			problems, tests = append(problems, problem), append(tests, problem.Waiver.Name)
		}
	}
	return problems, tests
}

// waiverFile returns the path of the file that lists the tests of the package which need no verdict.
func waiverFile(p *build.Package) string { return filepath.Join(scheduleRoot(p), "waivers") }

// problem returns the problem of a test that has no verdict.
func (s *subject) problem(t runner.Test, o obstacle, detail string) campaign.Problem {
	name := s.nameOf(t)
	if t.Name == runner.GroupName && (o == notReached || o == crowdedOut) {
		name = "the tests of " + t.Package.ShortName() + " in one process"
	}
	return campaign.Problem{
		Outcome: cli.Inconclusive, Name: name, Reason: o.reason, Remedy: o.remedy, Detail: detail,
		Waiver: campaign.Waiver{File: waiverFile(t.Package), Name: t.Name, Kind: o.kind},
	}
}

// addProblem notes that a test has no verdict. Workers may call it.
func (s *subject) addProblem(t runner.Test, o obstacle, detail string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.problems = append(s.problems, s.problem(t, o, detail))
}

// addProblemOnce is addProblem for an obstacle that a test may meet several times.
func (s *subject) addProblemOnce(t runner.Test, o obstacle, detail string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if problem := s.problem(t, o, detail); !slices.Contains(s.problems, problem) {
		s.problems = append(s.problems, problem)
	}
}

// Unfinished returns the packages that do not build, and the tests that have no verdict.
func (s *subject) Unfinished() (problems []campaign.Problem) {
	s.restoreCached()
	for _, p := range s.listed {
		for _, hang := range s.search.UnprovenHangs(p) {
			detail := fmt.Sprintf("with seed %d it waits at %s", hang.Seed, cmp.Or(p.DisplayPath(hang.At), "an unknown place"))
			problems = append(problems, s.problem(hang.Test, mayHang, detail))
		}
		if p.Err != nil {
			problems = append(problems, campaign.Problem{
				Outcome: cli.BadUsage, Outranks: true, Name: p.Path,
				Reason: "they do not build, or go vet objects", Remedy: "Correct the errors in these packages.",
			})
		}
	}
	for _, t := range s.search.Skipped {
		if isOfType := t.Package.OnlyTypes && t.Reason == triage.HasNoCalls; t.Reason != triage.SkipsItself && !isOfType {
			problem := s.problem(t.Test, skipObstacles[t.Reason], t.Detail)
			problem.Fails, problem.Messages = strings.Join(t.Fails, "\n"), strings.Join(t.Messages, "\n")
			problems = append(problems, problem)
		}
	}
	for _, t := range s.search.Tests() {
		if !t.IsReady() && !t.IsStopped() {
			problems = append(problems, s.problem(t.Test, notReached, ""))
		}
		if s.search.WasCrowdedOut(t) && !s.hasFailed(t.Test) {
			problems = append(problems, s.problem(t.Test, crowdedOut, ""))
		}
		if now := t.Current(); now.FailOnLeak && (now.RealTime || len(now.Apart) > 0) && !s.search.WasSkipped(t) {
			problems = append(problems, s.problem(now, leaksUnchecked, now.RealTimeReason))
		}
		problems = append(problems, s.notRun(t)...)
		if why := s.whyNotExhaustive(t); why != "" {
			problems = append(problems, s.problem(t.Test, notExhaustive, why))
		}
	}
	for _, group := range s.search.Groups() {
		if s.search.WasCrowdedOut(group) && !s.hasFailed(group.Test) {
			problems = append(problems, s.problem(group.Test, crowdedOut, ""))
		}
	}
	problems = slices.Concat(problems, s.withoutInstance(), s.withoutCalls())
	for _, p := range s.listed {
		if s.search.OwesPlainRun(p) && !slices.ContainsFunc(s.search.Tests(),
			func(t *search.State) bool { return t.Package == p && !t.IsReady() }) {
			problems = append(problems, s.problem(runner.Test{Package: p, Name: runner.GroupName}, notReached, ""))
		}
	}
	if s.campaign.TimeIsUp() && s.search.HadNoTime() {
		problems = append(problems, campaign.NoSeedInTime)
	}
	return slices.Concat(problems, s.problems, s.notTaken())
}

// notRun returns the problems of a test whose search has left something out: subtests that skip themselves because of
// the sandbox, or methods that cannot be called. A waiver covers only those that it lists.
func (s *subject) notRun(t *search.State) (problems []campaign.Problem) {
	add := func(o obstacle, detail string, checks, messages []string) {
		if len(checks) > 0 {
			problem := s.problem(t.Test, o, detail)
			problem.Fails, problem.Messages = strings.Join(checks, "\n"), strings.Join(messages, "\n")
			problems = append(problems, problem)
		}
	}
	refusal, reason := t.Current().Refusal, triage.NeedsUnavailable
	if sandbox.Offline() {
		reason = triage.NeedsRealMachine
	}
	checks, messages := refusal.Checks()
	add(skipObstacles[reason], refusal.Detail, checks, messages)
	if t.IsGenerated() && len(s.Files) == 0 {
		var calls []string
		reasons := t.Covered().Uncallable
		for _, text := range reasons {
			method, _, _ := strings.Cut(text, ":")
			calls = append(calls, "call of "+method)
		}
		add(uncallable, strings.Join(reasons, "; "), calls, reasons)
	}
	return problems
}

// whyNotExhaustive says why Config.All has not covered every interleaving of t. It returns "" if it has, if that was
// not asked for, or if t has failed or lacks a verdict for another reason.
func (s *subject) whyNotExhaustive(t *search.State) string {
	switch {
	case !s.All || len(s.Files) > 0 || !t.IsReady() || s.search.WasSkipped(t) || s.hasFailed(t.Test):
		return ""
	case t.Exhaustive == nil:
		return "the search ended before its turn"
	case t.Exhaustive.Proven():
		return ""
	}
	return t.Exhaustive.String()
}

// hasFailed reports whether a finding has been shown for t that fails the run, and is not about to be accepted. For a
// group, that of any test in its package counts.
func (s *subject) hasFailed(t runner.Test) bool {
	return s.Accept == "" && slices.ContainsFunc(s.shown, func(f *runFailure) bool {
		isOfTest := t.IsGroup() || f.Subject == s.nameOf(t)
		return f.Package == t.Package.Dir && isOfTest && s.campaign.Judge(f.Occurrence).Fails
	})
}

// withoutInstance returns the types that are meant for concurrent use, and that Config.Types has not constructed.
func (s *subject) withoutInstance() (problems []campaign.Problem) {
	add := func(t runner.Test, typeName, why string) {
		if len(s.Files) == 0 && !s.isTestedByOther(t, typeName) {
			problems = append(problems, s.problem(t, notConstructed, fmt.Sprintf("%.200s", why)))
		}
	}
	for _, t := range s.search.Skipped {
		if !t.Package.OnlyTypes || t.Reason != triage.HasNoCalls {
			continue
		}
		// If the methods are known, there was an instance. Then the user has skipped them, or notRun reports them.
		n := s.search.StateOf(t.Test).Covered()
		lacksOnlyMethods := len(n.Methods) == 0 && len(n.LeftOut)+len(n.Uncallable) > 0
		if n.Constructor != "" && !lacksOnlyMethods {
			add(t.Test, n.Type, t.Detail)
		}
	}
	for _, p := range s.listed {
		for _, o := range p.Omissions {
			if o.Constructor != "" && p.Err == nil {
				add(runner.Test{Package: p, Name: o.Test}, o.Type, o.Reason)
			}
		}
	}
	return problems
}

// isTestedByOther reports whether another test than t has instances of the named type, as that of an interface may.
func (s *subject) isTestedByOther(t runner.Test, typeName string) bool {
	return slices.ContainsFunc(s.search.Tests(), func(other *search.State) bool {
		n := other.Covered()
		isTested := n.Checked > 0 || other.IsStopped() && !s.search.WasSkipped(other)
		return other.Package == t.Package && other.Name != t.Name && isTested && slices.Contains(n.Instances, typeName)
	})
}

// withoutCalls returns the generated tests of which no input has run.
func (s *subject) withoutCalls() (problems []campaign.Problem) {
	hasCalls := false
	var untried []campaign.Problem
	for _, t := range s.search.Tests() {
		wasSearched := t.IsGenerated() && t.IsReady() && !t.IsStopped() && len(s.Files) == 0 && !s.ended
		switch n := t.Covered(); {
		case wasSearched && n.Checked+n.Discarded == 0 && s.search.WasCutByTime(t):
			untried = append(untried, s.problem(t.Test, typeWithoutTime, ""))
		case wasSearched && n.Checked == 0 && (!s.Types || !s.isTestedByOther(t.Test, n.Type)):
			problems = append(problems, s.problem(t.Test, noCalls, fmt.Sprint(n.Discarded, " programs were discarded")))
		case len(n.Methods) > 0:
			hasCalls = true
		}
	}
	if s.Types && !hasCalls && len(problems)+len(untried) == 0 {
		return []campaign.Problem{{
			Outcome: cli.Inconclusive, Name: strings.Join(s.Patterns, " "), Reason: "they have no type that --types can test",
			Remedy: "Write a function Concurrent... for the types that are meant for concurrent use.",
		}}
	}
	return append(problems, untried...)
}

// addUnclear notes that the search has reason to doubt that a test passes under go test.
func (s *subject) addUnclear(t runner.Test, why search.Doubt, detail string) {
	s.addProblem(t, map[search.Doubt]obstacle{search.DoubtTimeout: outlastsTimeout,
		search.DoubtTogether: unclearTogether, search.DoubtCPUs: lacksCPUs}[why], detail)
}
