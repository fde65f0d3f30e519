package gotest

import (
	"slices"
	"strings"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/campaign/reach"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/search"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/gotest/triage"
)

// A Result summarizes a search.
type Result struct {
	Packages []PackageResult // in the order of go test
	// Verdict has the findings and the problems, and decides the exit code.
	campaign.Verdict
	Details []Finding // Verdict.Findings, with their tests and failures

	Failed      int                  // the number of tests with a finding that fails the run
	Tolerated   int                  // the number of other tests with a finding, which is known or only a warning
	Excused     []runner.Test        // those of the tolerated tests that the search has run, except for generated ones
	Passed      []runner.Test        // the tests in which no finding occurred
	Skipped     []triage.SkippedTest // the tests that were not run with seeds
	Separations []search.Separation  // the packages whose tests could not be searched together
	Broken      []error              // one error for each package that does not build
	NotReached  []runner.Test        // the tests for which no time was left
	// the tests whose seeds were limited by the CPU time of Config.Budget, and not by steps
	CutByTime []runner.Test

	SparesUnaffected bool  // only the tests that the change can affect were given seeds
	Affected         int   // the number of those among Tests
	ChangeErr        error // why the change since the base is not known
	// Reach says which changed statements the runs have executed. It is nil unless there are some, and the search passes.
	Reach *reach.Report

	Seeds     uint64        // the least number of seeds that a passing test has completed
	MostSeeds uint64        // the greatest
	Runs      uint64        // the number of runs, including those for shrinking
	Wall      time.Duration // the duration of Run
	Searched  time.Duration // the part of Wall after the build
}

// A Finding is a cause of failure, with its state and the tests that have it.
type Finding struct {
	finding.Finding
	Tests   []runner.Test        // the tests in which it occurred, or else one for which it was saved
	States  []finding.Finding    // for each test in which it occurred, the finding as it stands in that test
	Failure *investigate.Failure // the occurrence that was investigated; nil if the finding is fixed or stale
	Detail  string               // for a finding that is fixed or stale, how Gyre can tell; it may be empty
}

// A PackageResult has what a Result says about a package as a whole.
type PackageResult struct {
	*build.Package
	HasTestFiles bool
	Selected     []string // the tests that -run and -skip select, in the order of go test
	BuildErr     error
	Cached       bool           // the results of its tests are those of an earlier search
	AllAffected  string         // why the change counts as affecting all its tests, if they could not be told apart
	Coverage     *build.Profile // nil without -cover, or if no process has written a profile
}

func packageResult(p *build.Package, cached bool) PackageResult {
	r := PackageResult{
		Package: p, HasTestFiles: p.HasTests(), Selected: p.Selected, BuildErr: p.Err, Cached: cached,
	}
	if p.Coverage != nil && !p.Coverage.IsEmpty() {
		r.Coverage = p.Coverage
	}
	return r
}

// summarize fills in s.Result from the report of the campaign. It completes the findings, sorts each test into failed,
// tolerated, skipped, passed or not reached, and adds the totals.
func (s *subject) summarize(report *campaign.Report[*testCase]) {
	s.Runs = s.search.Conclude()
	s.Skipped, s.Separations = s.search.Skipped, s.search.Separations
	fails := map[*search.State]bool{} // for each test with a finding, whether one of them fails the run
	s.Verdict = report.Verdict
	for i, f := range report.Findings {
		s.Details = append(s.Details, s.detailsOf(f, report, fails))
		s.Findings[i] = s.Details[i].Finding
	}
	for _, t := range s.search.Tests() {
		switch failed, hasFinding := fails[t]; {
		case failed:
			s.Failed++
		case hasFinding: // it has findings, but none that counts as a failure
			s.Tolerated++
			if t.IsReady() && !t.IsGenerated() {
				s.Excused = append(s.Excused, t.Test)
			}
		case t.IsStopped() || t.Obstructed: // it is among s.Skipped
		case t.IsReady():
			s.Passed = append(s.Passed, t.Test)
		default:
			s.NotReached = append(s.NotReached, t.Test)
		}
		if s.search.WasCutByTime(t) {
			s.CutByTime = append(s.CutByTime, t.Test)
		}
	}
	s.Affected = s.Tests() - s.Unaffected()
	for t := range fails {
		if t.Unaffected {
			s.Affected--
		}
	}
	s.Seeds, s.MostSeeds = s.search.SeedRange(func(t *search.State) bool {
		_, hasFinding := fails[t]
		return hasFinding
	})
	for _, p := range s.listed {
		result := packageResult(p, s.of(p).cached != nil)
		result.AllAffected = s.of(p).impact.Reason
		s.Packages = append(s.Packages, result)
	}
}

// detailsOf returns a finding with its tests and its failure, and enters those tests into fails.
func (s *subject) detailsOf(
	found finding.Finding, report *campaign.Report[*testCase], fails map[*search.State]bool,
) Finding {
	d := Finding{Finding: found}
	example := report.Examples[found.ID]
	if example == nil {
		gone := report.Gone[found.ID]
		d.Tests, d.Detail = []runner.Test{gone.Case.test}, gone.Why
		return d
	}
	var subtests []string
	for _, f := range report.Failures {
		if f.Finding.ID != found.ID {
			continue
		}
		if strings.Contains(f.Scope.Test, "/") && !slices.Contains(subtests, f.Scope.Test) {
			subtests = append(subtests, source.Printable(f.Scope.Test))
		}
		if example.Case.failure == nil && f.Case.failure != nil {
			example = f
		}
		t := s.stateOrMain(runner.Test{Package: f.Case.test.Package, Name: source.TopLevel(f.Scope.Test)})
		fails[t] = fails[t] || f.Finding.Fails
		i := slices.IndexFunc(d.Tests, func(other runner.Test) bool {
			return other.Package == t.Package && other.Name == t.Name
		})
		if i < 0 {
			d.Tests, d.States = append(d.Tests, t.Test), append(d.States, f.Finding)
		} else if f.Finding.Fails {
			d.States[i] = f.Finding
		}
	}
	if len(subtests) > 1 {
		d.Notes = append(slices.Clip(d.Notes), "in the subtests "+cli.Few(slices.Sorted(slices.Values(subtests))))
	}
	d.Failure = export(example)
	return d
}

// stateOrMain returns the state of a test that has failed. If that is search.MainTest, it joins the selected tests.
func (s *subject) stateOrMain(t runner.Test) *search.State {
	if s.search.StateOf(t) == nil {
		s.search.AddTest(t)
		t.Package.Selected = append(t.Package.Selected, t.Name)
	}
	return s.search.StateOf(t)
}

// Tests returns the number of tests that were run, whatever their result.
func (r *Result) Tests() int { return r.Failed + r.Tolerated + len(r.Passed) }

// Warned returns the number of the tolerated tests that have a warning.
func (r *Result) Warned() (n int) {
	type test struct {
		pkg  *build.Package
		name string
	}
	warns, fails := map[test]bool{}, map[test]bool{}
	for _, d := range r.Details {
		for i, state := range d.States {
			t := test{d.Tests[i].Package, d.Tests[i].Name}
			warns[t], fails[t] = warns[t] || state.IsWarning(), fails[t] || state.Fails
		}
	}
	for t, hasWarning := range warns {
		if hasWarning && !fails[t] {
			n++
		}
	}
	return n
}

// LacksRaceDetector reports whether tests have passed in which data races would have gone unnoticed.
func (r *Result) LacksRaceDetector() bool {
	return r.countPassed(func(t runner.Test) bool { return !t.Package.DetectsRaces() && !t.Deterministic }) > 0
}

// Leaking returns the number of tests that passed although they leak goroutines under every schedule.
func (r *Result) Leaking() int {
	return r.countPassed(func(t runner.Test) bool { return t.AlwaysLeaks })
}

// Cached returns the number of tests that passed in an earlier search, and were not run again.
func (r *Result) Cached() int {
	return r.countPassed(func(t runner.Test) bool {
		return slices.ContainsFunc(r.Packages, func(p PackageResult) bool { return p.Package == t.Package && p.Cached })
	})
}

// Deterministic returns the number of tests that passed without seeds, because a seed decides nothing in them.
func (r *Result) Deterministic() int {
	return r.countPassed(func(t runner.Test) bool { return t.Deterministic })
}

// InRealTime returns the number of tests that passed in real time.
func (r *Result) InRealTime() int {
	return r.countPassed(func(t runner.Test) bool { return t.RealTime })
}

// Nondeterministic returns the number of tests that passed, but ran differently with the same seed.
func (r *Result) Nondeterministic() int {
	return r.countPassed(func(t runner.Test) bool { return t.Nondeterministic })
}

func (r *Result) countPassed(matches func(runner.Test) bool) int {
	n := 0
	for _, t := range r.Passed {
		if matches(t) {
			n++
		}
	}
	return n
}

// Leaks returns the distinct leaks of the tests that passed, and for each the names of the tests that have it.
func (r *Result) Leaks() ([]diagnose.Leak, map[diagnose.Leak][]string) {
	return groupFindings(r.Passed, func(t runner.Test) []diagnose.Leak { return diagnose.PlacesOf(t.Leaked) })
}

// LockInversions returns the distinct lock order inversions of the tests that passed, and for each the names of the
// tests that have it.
func (r *Result) LockInversions() ([]diagnose.LockInversion, map[diagnose.LockInversion][]string) {
	return groupFindings(r.Passed, func(t runner.Test) []diagnose.LockInversion { return t.LockInversions })
}

// groupFindings returns the distinct findings of some tests in order of appearance, and for each the names of the tests
// that have it.
func groupFindings[F comparable](tests []runner.Test, findingsOf func(runner.Test) []F) (distinct []F,
	names map[F][]string) {
	names = map[F][]string{}
	for _, t := range tests {
		for _, finding := range findingsOf(t) {
			if names[finding] == nil {
				distinct = append(distinct, finding)
			}
			names[finding] = append(names[finding], t.Name)
		}
	}
	return distinct, names
}

// CountSkipped returns the number of tests that were skipped for a reason.
func (r *Result) CountSkipped(reason triage.SkipReason) int {
	n := 0
	for _, t := range r.Skipped {
		if t.Reason == reason {
			n++
		}
	}
	return n
}

// Coverage returns the sum of the profiles of all packages.
func (r *Result) Coverage() *build.Profile {
	sum := &build.Profile{}
	for _, p := range r.Packages {
		if p.Coverage != nil {
			sum.Merge(p.Coverage.String())
		}
	}
	return sum
}
