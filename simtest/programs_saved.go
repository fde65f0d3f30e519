package simtest

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/finding"
	"gyre/internal/testkit/failfile"
	"gyre/internal/testkit/seedflag"
	"gyre/sim"
)

// stageFindings writes the saved findings into dir as complete scenarios, under the names that a campaign looks for. It
// returns the path of each copy by that of its original. The saved files have no hosts, because the command of the test
// host differs from run to run.
func stageFindings(files []finding.Saved, hostLines, settleLine, dir string) (copies map[string]string, err error) {
	copies = map[string]string{}
	for i, file := range files {
		copies[file.Path] = filepath.Join(dir, fmt.Sprintf("%s-found-%d.txt", scenarioName, i+1))
		text := file.Insert(hostLines + file.Body + "\n" + settleLine)
		if err := os.WriteFile(copies[file.Path], []byte(text), 0o666); err != nil {
			return nil, err
		}
	}
	return copies, nil
}

// A finishedReplay is a saved scenario that the campaign has already run and searched around. It implements
// failfile.Scenario.
type finishedReplay failfile.Result

func (r finishedReplay) Run() failfile.Result               { return failfile.Result(r) }
func (r finishedReplay) Vary(*sim.Stream) failfile.Scenario { return r }

// record passes the findings of the search, which ran in another process, on to session, which saves and reports the
// findings of the test. The search replayed temporary copies of the saved findings; copies maps the path of each
// original to that of its copy.
func (r *searchReport) record(session *failfile.Session, copies map[string]string) {
	isCopy := map[string]bool{}
	for _, path := range copies {
		isCopy[path] = true
	}
	// First record the failures that the search found itself, each with the command that reproduces it, if there is one.
	for _, f := range r.Findings {
		wasSaved := slices.ContainsFunc(f.Files, func(path string) bool { return isCopy[path] })
		switch {
		case !f.State.Occurred() || isCopy[f.ShownBy]:
			// The results of replays are passed on below.
		case wasSaved:
			// The failure may come from the search around a saved scenario, which no seed reproduces.
			session.Record(f.result(), "")
		case session.Searching():
			session.Record(f.result(), seedflag.Command(session.Test, f.Seed))
		}
	}

	// Then let the session replay each saved file. Nothing runs again: the result is looked up in the report. The search
	// has tried variants of each saved scenario already, so the session tries none.
	const variants = 0
	session.Replay(func(file finding.Saved) (failfile.Scenario, error) {
		i := slices.IndexFunc(r.Findings, func(f reportedFinding) bool { return slices.Contains(f.Files, copies[file.Path]) })
		if i < 0 {
			return nil, errors.New("it could not be replayed")
		}
		f := r.Findings[i]
		if f.ShownBy == copies[file.Path] { // The copy of this file still fails.
			return finishedReplay(f.result()), nil
		}
		whyStale := f.Doubt
		if f.State != finding.Fixed {
			whyStale = cmp.Or(whyStale, "its run does not show that the failure is gone")
		}
		// The copy passed. Doubt says why that does not prove a fix, or returns "" if it does.
		return finishedReplay{Doubt: func(string) string { return whyStale }}, nil
	}, variants)
}

// result returns a finding that has occurred as the result of a run.
func (f *reportedFinding) result() failfile.Result {
	o := finding.Occurrence{Cause: f.Cause, Rank: f.Rank}
	explain := func(bool) failfile.Explanation {
		return failfile.Explanation{Occurrence: o, Scenario: f.Timeline, Details: f.Details}
	}
	return failfile.Result{
		Failures: []failfile.Failure{{Occurrence: o, Explain: explain}},
		Doubt:    func(string) string { return "it fails in another way" },
	}
}

// summary returns the totals and the notes, in which the copies of saved findings have their original paths.
func (r *searchReport) summary(copies map[string]string) string {
	text := strings.Join(append([]string{r.Totals}, r.Notes...), "\nnote: ")
	for original, path := range copies {
		text = strings.ReplaceAll(text, path, original)
	}
	return text
}
