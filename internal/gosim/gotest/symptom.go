package gotest

import (
	"cmp"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/finding"
)

// A symptom is one thing that went wrong in a run. Failures of different runs and tests are one finding if their
// symptoms have the same name.
type symptom struct {
	// name is the kind of failure and the site at which it happened; see Package.siteName. It has no line numbers and
	// none of the values that the test printed, because these differ between occurrences of one bug.
	name    string
	rank    finding.Rank // Crash or Violation; only shrinking can tell whether a failure needs a delay
	at      string       // the site as file:line; empty if it is not in the module under test
	message string       // one line for people

	mayBeTiming bool // it is a check of the test, which a delay alone can make fail
}

// The kinds of symptoms, with which their names begin.
const (
	kindFailure  = "failure"
	kindPanic    = "panic"
	kindDeadlock = "deadlock"
	kindLeak     = "goroutine leak"
	kindRace     = "data race"
	kindHang     = "hang"
)

// described returns the symptom by which the run is compared with others, or the zero symptom if it did not fail.
func (o *Outcome) described() symptom {
	if i := slices.IndexFunc(o.symptoms, func(s symptom) bool { return s.name == o.symptom }); i >= 0 {
		return o.symptoms[i]
	}
	return symptom{}
}

// newSymptom returns a symptom at a position in the module under test. Without a position, the test is the site.
func (t Test) newSymptom(kind string, rank finding.Rank, at, message string) symptom {
	site := t.Package.Path + "." + t.Name
	if at != "" {
		site = t.Package.siteName(at)
	}
	return symptom{name: kind + " in " + site, rank: rank, at: at, message: message, mayBeTiming: kind == kindFailure}
}

// symptomsOf returns the distinct symptoms of a failed run, of which there is at least one. failureStacks are the call
// stacks of the first failure of each test and subtest. Later failures of the same test do not count, and nor do those
// before a crash, because they usually have the same cause.
func (t Test) symptomsOf(o *Outcome, failureStacks [][]string) (all []symptom) {
	switch {
	case o.stopped():
		all = append(all, t.newSymptom(kindHang, finding.Crash, "", "Gyre stopped the test: "+o.stopReason.Error()))
	case o.crash != noCrash:
		all = append(all, t.crashSymptom(o))
	case t.Package.ginkgo: // a suite fails once, at its end, and so its stack says nothing
	default:
		for _, positions := range failureStacks {
			if s, ok := t.checkSymptom(o.Output, positions); ok {
				all = append(all, s)
			}
		}
	}
	all = append(all, t.raceSymptoms(o.Output)...)
	if len(all) == 0 {
		all = append(all, t.guessSymptom(o))
	}
	seen := map[string]bool{}
	return slices.DeleteFunc(all, func(s symptom) bool {
		repeated := seen[s.name]
		seen[s.name] = true
		return repeated
	})
}

// checkSymptom returns the symptom of a failed check, that is, of a call of t.Error or the like. positions is the stack
// of that call. The symptom names the line under which output has the check's message, and so respects t.Helper.
// Without such a message it names the innermost line in the module under test.
//
// ok is false if the test's own code did not make the call, or if the failure is only package testing's notice of a
// data race, which it gives at the next call such as t.Run.
func (t Test) checkSymptom(output string, positions []string) (s symptom, ok bool) {
	positions = slices.DeleteFunc(slices.Clone(positions), func(at string) bool { return !t.Package.inModule(at) })
	if len(positions) == 0 {
		return s, false
	}
	for _, at := range positions {
		if message, found := messageAt(output, at); found {
			return t.newSymptom(kindFailure, finding.Violation, at, message), !isRaceNotice(message)
		}
	}
	return t.newSymptom(kindFailure, finding.Violation, positions[0], "the test fails"), !isRaceNotice(output)
}

// messageAt returns the start of the first message that package testing has printed for a position.
func messageAt(output, at string) (message string, found bool) {
	pattern := regexp.MustCompile(`(?m)^\s+(?:\S*/)?` + regexp.QuoteMeta(filepath.Base(at)) + `:(?: (.*))?$`)
	m := pattern.FindStringSubmatchIndex(output)
	if m == nil {
		return "", false
	}
	if m[2] >= 0 && m[3] > m[2] {
		return output[m[2]:m[3]], true
	}
	return assertionMessage(output[m[1]:]), true
}

// guessSymptom returns the symptom of a failure for which package testing has printed no useful stack, as in a Ginkgo
// suite, in an example, or after a call of os.Exit.
func (t Test) guessSymptom(o *Outcome) symptom {
	at := ginkgoFailurePosition(o.Output)
	if !t.Package.inModule(at) {
		at = ""
	}
	message := cmp.Or(firstError(o.Output), "the test fails")
	if o.exitErr != nil {
		message = "the test process ended: " + o.exitErr.Error()
	}
	return t.newSymptom(kindFailure, finding.Violation, at, message)
}

// crashSymptom returns the symptom of a run that the runtime has ended. Tracebacks before the crash were only logged.
func (t Test) crashSymptom(o *Outcome) symptom {
	crash := crashLine.FindStringIndex(o.Output)
	message := o.Output[crash[0]:crash[1]]
	_, stacks := splitStacks(o.Output[crash[1]:])
	switch {
	case o.crash == crashLeak:
		return t.newSymptom(kindLeak, finding.Violation, t.Package.blockedSite(stacks), kindLeak)
	case o.crash == crashHang:
		return t.newSymptom(kindDeadlock, finding.Crash, t.Package.blockedSite(stacks), message)
	case len(stacks) == 0:
		return t.newSymptom(kindPanic, finding.Crash, "", message)
	}
	// The runtime prints the goroutine that panicked first.
	return t.newSymptom(kindPanic, finding.Crash, t.Package.ownPosition(&stacks[0]), message)
}

// ownPosition returns the innermost position of a stack in the module under test, or "" if it has none.
func (p *Package) ownPosition(s *stack) string {
	for _, f := range append(slices.Clone(s.frames), s.createdBy) {
		if p.inModule(f.at) {
			return f.at
		}
	}
	return ""
}

// blockedSite chooses the source position that stands for a deadlock or a leak: that of the goroutine which most likely
// caused it, or "" if there is none. The set of all blocked goroutines would not do, because it varies with what
// bystanders happened to be doing.
func (p *Package) blockedSite(stacks []stack) string {
	// Consider only goroutines that have a frame in the module under test.
	stacks = slices.DeleteFunc(slices.Clone(stacks), func(s stack) bool { return p.ownPosition(&s) == "" })
	if len(stacks) == 0 {
		return ""
	}
	// Take the most suspicious one. Names break ties, for a stable result.
	chosen := slices.MinFunc(stacks, func(a, b stack) int {
		return cmp.Or(b.suspicion()-a.suspicion(),
			strings.Compare(p.siteName(p.ownPosition(&a)), p.siteName(p.ownPosition(&b))))
	})
	return p.ownPosition(&chosen)
}

// suspicion ranks a goroutine by how likely it is to be the cause of a deadlock or a leak. Higher is likelier.
func (s *stack) suspicion() int {
	const (
		unrelated = iota
		victim    // it only waits for other goroutines to finish
		idleWorker
		waitingTest
		stuckOnSendOrCond
		stuckOnLock
	)
	switch s.reason {
	case waitLock:
		return stuckOnLock
	case waitSend, waitCond:
		return stuckOnSendOrCond
	case waitGroup:
		return victim
	case waitOther, waitSleep:
		return unrelated
	}
	// It receives, selects or waits for the network. That is normal for a worker, and less so for a test's goroutine.
	if s.createdBy.hasPrefix("testing.") {
		return waitingTest
	}
	return idleWorker
}

// raceSymptoms returns a symptom for each report of the race detector. Its name has the sites of both accesses, in an
// order that does not depend on which came first.
func (t Test) raceSymptoms(output string) (all []symptom) {
	p := t.Package
	for _, accesses := range parseRaceReports(output) {
		var sites []string
		for _, positions := range accesses {
			if own := slices.IndexFunc(positions, p.inModule); own >= 0 {
				sites = append(sites, positions[own])
			}
		}
		slices.SortFunc(sites, func(a, b string) int { return strings.Compare(p.siteName(a), p.siteName(b)) })
		sites = slices.Compact(sites)
		if len(sites) == 0 {
			all = append(all, t.newSymptom(kindRace, finding.Crash, "", kindRace))
			continue
		}
		s := t.newSymptom(kindRace, finding.Crash, sites[0], kindRace)
		if len(sites) > 1 {
			s.name += " and " + p.siteName(sites[1])
			s.message += " with " + p.displayPath(sites[1])
		}
		all = append(all, s)
	}
	return all
}
