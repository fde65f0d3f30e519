// Package failfile gives the failures of simtest and gyretest the life cycle of package finding. A test saves each
// failure to a file under testdata, as rapid does, and replays those files before it tries seeds.
//
// A test opens a [Session], lets it replay the saved scenarios, records the result of each scenario that it generates,
// and closes the session, which fails the test unless every finding that occurred is known.
package failfile

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/campaign/intest"
	finding "gyre/internal/finding/byline"
	"gyre/sim"
)

// A Scenario is something that a test can run.
type Scenario interface {
	Run() Result
	// Vary returns a random scenario with the same faults and operations, at slightly different times.
	Vary(rng *sim.Stream) Scenario
}

// A Result is what one run of a scenario showed.
type Result struct {
	Failures []Failure
	// Doubt says why the run is no evidence that a finding with the given cause is gone: it did not carry out the whole
	// scenario, or the check behind the cause was not evaluated or did not pass. It returns "" if it is evidence.
	Doubt func(cause string) string
	// Halt says why no further scenario can be run. It is empty if the search may continue.
	Halt string
}

// A Failure is one of the ways in which a run failed.
type Failure struct {
	finding.Occurrence
	// Explain describes the failure for people, after shrinking its scenario if shrink is set. It is slow, and is called
	// only for a cause that has not occurred yet.
	Explain func(shrink bool) Explanation
}

// An Explanation is a failure as it is printed and saved. Shrinking may have changed its cause.
type Explanation struct {
	finding.Occurrence
	Scenario string // the text to save
	Details  string // the text to print: the violation, the scenario and the trace
}

// A Reporter receives the messages of a session. A testing.TB is one.
type Reporter interface {
	Helper()
	Log(args ...any)
	Error(args ...any)
}

// MaxNew is the number of new findings at which a search ends. A message that quotes its data in words can give each
// seed a cause of its own, and each new finding costs a shrinking and a file.
const MaxNew = 10

// A Session is one execution of one test.
type Session struct {
	*intest.Options
	ToReplay []finding.Saved // the saved scenarios that Replay will run

	t      Reporter
	ledger finding.Ledger
	saved  []finding.Saved
	added  int    // new findings so far
	halt   string // why the search cannot continue, or empty
}

// Open reads the saved scenarios of a test. A file that cannot be read fails the test.
func Open(t Reporter, o *intest.Options) *Session {
	t.Helper()
	s := &Session{Options: o, t: t}
	s.ledger.Timing = o.Timing
	saved, err := finding.Load(o.Dir, ".txt")
	if err != nil {
		t.Error(err)
	}
	s.saved = saved
	for _, file := range saved {
		s.ledger.Register(file)
	}
	s.ToReplay = s.filesToReplay()
	return s
}

// Searching reports whether the test should run another generated scenario.
func (s *Session) Searching() bool { return s.ReplayOnly == "" && s.canContinue() }

func (s *Session) canContinue() bool { return s.halt == "" && s.added < MaxNew }

// Replay runs the failures that earlier executions of the test have saved. If one does not occur again, Replay also
// runs up to variants copies of its scenario with slightly different timing. If none of them fails either, the finding
// is fixed, or stale if the runs are inconclusive. parse returns an error if a file does not fit the test any more.
func (s *Session) Replay(parse func(finding.Saved) (Scenario, error), variants int) {
	s.t.Helper()
	type candidate struct {
		file     finding.Saved
		scenario Scenario
		doubt    string // why its run is no evidence that the finding is gone, or empty
	}
	// All files are replayed before any search, so that a finding with several files is shown by one that reproduces.
	var passing []candidate
	for _, file := range s.ToReplay {
		scenario, err := parse(file)
		if err != nil {
			s.markStale(file, err.Error())
			continue
		}
		if cannotContinue := s.halt != ""; cannotContinue {
			continue // The remaining files are only parsed, to find the stale ones.
		}
		result := scenario.Run()
		reproduced := s.recordReplay(file, result)
		if !reproduced {
			passing = append(passing, candidate{file, scenario, result.Doubt(file.Cause)})
		}
	}

	for _, c := range passing {
		complete := s.searchAround(c.file, c.scenario, variants)
		switch {
		case s.occurred(c.file.Cause): // A variant or another file has reproduced it.
		case c.doubt != "":
			s.markStale(c.file, c.doubt)
		case !complete:
			s.markStale(c.file, "the search around it ended early")
		default:
			s.ledger.NotReproduced(c.file, s.Test, finding.Passed)
		}
	}
}

// filesToReplay returns all saved files, unless the command line asks for a single file or a single seed.
func (s *Session) filesToReplay() []finding.Saved {
	s.t.Helper()
	switch {
	case s.ReplayOnly != "":
		file, err := finding.Read(s.ReplayOnly)
		if err != nil {
			s.t.Error(fmt.Sprintf("-gyre.replay: %v (the path is relative to the directory of the package)", err))
			return nil
		}
		s.ledger.Register(file)
		return []finding.Saved{file}
	case s.OneSeed:
		return nil
	}
	return s.saved
}

func (s *Session) markStale(file finding.Saved, why string) {
	s.t.Helper()
	s.t.Log(fmt.Sprintf("%s: %s", file.Path, why))
	s.ledger.NotReproduced(file, s.Test, finding.Diverged)
}

// recordReplay records the failures of a saved scenario, and reports whether its own finding is among them. A file
// that names no cause, such as one written by hand, stands for its first failure.
func (s *Session) recordReplay(file finding.Saved, result Result) (reproduced bool) {
	s.t.Helper()
	own := slices.IndexFunc(result.Failures, func(f Failure) bool {
		return file.Cause == "" || sameCause(file.Cause, f.Cause)
	})
	if own >= 0 {
		f := result.Failures[own]
		firstOccurrence := !s.occurred(f.Cause)
		f.Subject, f.File, f.Command = s.Test, file.Path, "go test -gyre.replay "+file.Path
		s.ledger.Reproduced(file, f.Occurrence)
		if firstOccurrence && s.wantsDetails(f.Occurrence) {
			const shrink = false // The saved scenario is small already.
			s.print(f.Cause, f.Explain(shrink).Details, "replayed "+file.Path, f.Command)
		}
	}
	s.Record(result, "")
	return own >= 0
}

// searchAround runs up to variants copies of a saved scenario with slightly different timing, and stops early if its
// failure occurs again or the search must end. It reports whether it ran all of them.
func (s *Session) searchAround(file finding.Saved, scenario Scenario, variants int) (complete bool) {
	s.t.Helper()
	rng := sim.Seed(sim.HashString(file.Cause)).Stream("around")
	for range variants {
		if s.occurred(file.Cause) || !s.canContinue() {
			return false
		}
		s.Record(scenario.Vary(&rng).Run(), "")
	}
	return s.halt == ""
}

// Record adds the failures of one run. The first failure of each cause is shrunk, saved and printed, unless it is
// known. command repeats the run; if it is empty, the command that replays the saved file is printed instead.
func (s *Session) Record(result Result, command string) {
	s.t.Helper()
	s.halt = cmp.Or(s.halt, result.Halt) // the first reason why the search cannot go on, if any
	for _, f := range result.Failures {
		if enoughNewFindings := s.added >= MaxNew; enoughNewFindings {
			continue
		}
		// A cause that is known or was reported before need not be shrunk.
		if handled := s.recordWithoutDetails(f.Occurrence); handled {
			continue
		}
		const shrink = true
		e := f.Explain(shrink)
		// Shrinking may have shown that the failure has another cause, so ask again.
		if handled := s.recordWithoutDetails(e.Occurrence); handled {
			continue
		}
		e.Subject, e.Command = s.Test, command
		s.report(e)
	}
}

// recordWithoutDetails handles a failure that need not be shrunk and printed, because its cause has occurred before or
// the user does not want its details. It returns false, and records nothing, for any other failure.
func (s *Session) recordWithoutDetails(o finding.Occurrence) bool {
	if s.occurred(o.Cause) {
		return true
	}
	if s.wantsDetails(o) {
		return false
	}
	o.Subject = s.Test
	s.ledger.Observe(o)
	return true
}

// wantsDetails reports whether a failure is printed with its trace. A known one is only listed, unless the command
// line asks for this very run.
func (s *Session) wantsDetails(o finding.Occurrence) bool {
	if o.Rank == finding.Timing && s.Timing == finding.TimingOff {
		return false
	}
	return !s.isAccepted(o.Cause) || s.OneSeed || s.ReplayOnly != ""
}

func (s *Session) isAccepted(cause string) bool {
	return slices.ContainsFunc(s.saved, func(f finding.Saved) bool {
		return f.Accepted != "" && sameCause(f.Cause, cause)
	})
}

func (s *Session) occurred(cause string) bool {
	f, ok := s.ledger.Lookup(cause)
	return ok && f.State.Occurred()
}

// sameCause compares causes as files record them, with their white space normalized.
func sameCause(a, b string) bool { return finding.ID(a) == finding.ID(b) }

// report adds the first failure of a cause to the test's findings, saves its scenario to a file, and prints it with the
// path. It saves at once, so that a test that is interrupted or times out later loses nothing. A failure that is known
// has a file already, and is only printed.
func (s *Session) report(e Explanation) {
	s.t.Helper()
	s.ledger.Observe(e.Occurrence)
	f, _ := s.ledger.Lookup(e.Cause)
	if f.State == finding.New {
		s.added++
	}
	// A finding that is saved but still failing normally gets a new file, since the old ones did not reproduce it. With a
	// single seed they have not been tried.
	savedButNotReplayed := f.State == finding.StillFailing && s.OneSeed
	if f.State == finding.Known || savedButNotReplayed {
		s.print(e.Cause, e.Details, "saved before in "+strings.Join(f.Files, ", "), e.Command)
		return
	}
	text := fmt.Sprintf("# %s replays this scenario before it tries seeds.\n", s.Test)
	text = finding.Record{Cause: e.Cause}.Insert(text) + "\n" + e.Scenario
	path, err := finding.Save(filepath.Join(s.Dir, "fail-"+finding.ID(e.Cause)[:8]+".txt"), text)
	if err != nil {
		s.print(e.Cause, e.Details, fmt.Sprintf("%v\nto keep the finding, save this text there:\n\n%s", err, text), e.Command)
		return
	}
	// Observe the failure again, so that the list of findings has its file and command.
	e.File, e.Command = path, cmp.Or(e.Command, "go test -gyre.replay "+path)
	s.ledger.Observe(e.Occurrence)
	s.print(e.Cause, e.Details, "saved to "+path, e.Command)
}

// print shows a failure, as an error if its finding is going to fail the test.
func (s *Session) print(cause, details, whereSaved, command string) {
	s.t.Helper()
	text := details + "\n" + whereSaved + "\n"
	if command != "" {
		text += "reproduce: " + command + "\n"
	}
	if f, _ := s.ledger.Lookup(cause); f.Fails && s.Accept == "" {
		s.t.Error(text)
	} else {
		s.t.Log(text)
	}
}

// listWidth fits the list of findings into 80 columns after go test has indented it.
const listWidth = 72

// Close accepts the findings if the user asked for that, and prints the list of findings. It fails the test if one is
// new or still failing, or if the search could not be completed.
func (s *Session) Close() {
	s.t.Helper()
	if s.Accept != "" {
		if err := s.ledger.Accept(s.Accept); err != nil {
			s.t.Error(err)
		}
	}
	switch {
	case s.halt != "":
		s.t.Error("the search ended early: " + s.halt)
	case s.added >= MaxNew:
		s.t.Error(fmt.Sprintf("the search ended early, after %d new findings: run the test again to see more", MaxNew))
	}
	findings := s.ledger.Findings()
	list := finding.List(findings, listWidth)
	switch {
	case finding.AnyFails(findings):
		s.t.Error(list + "To mark them as known, run the test with -gyre.accept REASON.")
	case len(findings) > 0:
		s.t.Log(strings.TrimSuffix(list, "\n"))
	}
}
