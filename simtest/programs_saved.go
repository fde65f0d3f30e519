package simtest

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	finding "gyre/internal/finding/byline"
	"gyre/internal/testkit/failfile"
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
	r.recordSearchFailures(session, copies)
	// The session expects to replay each saved file. The search has done that, and has tried variants of each scenario
	// too, so nothing runs again.
	const variants = 0
	session.Replay(func(file finding.Saved) (failfile.Scenario, error) {
		return r.replayOfCopy(copies[file.Path])
	}, variants)
}

// recordSearchFailures gives session, which saves and reports findings, the failures that the search found with plans
// of its own. The search also replayed temporary copies of the saved findings, whose paths are the values of copies. A
// failure of such a replay is left out here; replayOfCopy reports it.
func (r *searchReport) recordSearchFailures(session *failfile.Session, copies map[string]string) {
	isCopy := map[string]bool{}
	for _, path := range copies {
		isCopy[path] = true
	}
	for _, f := range r.Findings {
		failedInReplay := isCopy[f.ShownBy] // ShownBy is the file whose scenario failed.
		if !f.State.Occurred() || failedInReplay {
			continue
		}
		wasSaved := slices.ContainsFunc(f.Files, func(path string) bool { return isCopy[path] })
		switch {
		case wasSaved:
			// The failure may come from a variant of the saved scenario, which no seed reproduces. So give no command.
			session.Record(f.result(), "")
		case session.Searching(): // The finding is new, and the session still takes new ones.
			session.Record(f.result(), session.SeedCommand(f.Seed))
		}
	}
}

// replayOfCopy returns the result of replaying a saved finding, without running anything: the search has already
// replayed the temporary copy of it at path. The result is the failure if the copy still fails. Otherwise it says
// whether passing proves a fix.
func (r *searchReport) replayOfCopy(path string) (failfile.Scenario, error) {
	i := slices.IndexFunc(r.Findings, func(f reportedFinding) bool { return slices.Contains(f.Files, path) })
	if i < 0 {
		return nil, errors.New("it could not be replayed")
	}
	f := r.Findings[i]
	if stillFails := f.ShownBy == path; stillFails {
		return finishedReplay(f.result()), nil
	}
	whyUnproven := f.Doubt // empty if the fix is proven
	if f.State != finding.Fixed {
		whyUnproven = cmp.Or(whyUnproven, "its run does not show that the failure is gone")
	}
	return finishedReplay{Doubt: func(cause string) string { return whyUnproven }}, nil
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
