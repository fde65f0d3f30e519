package gotest

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/campaign"
	"gyre/internal/finding"
)

// A scheduleFile is the reproducer of a finding that an earlier search has saved.
type scheduleFile struct {
	finding.Saved // its Path is relative to the working directory, as it is printed
	schedule      savedSchedule
}

// scheduleRoot returns the directory that has a subdirectory of saved schedules for each test of the package.
func (p *Package) scheduleRoot() string {
	return p.displayPath(filepath.Join(p.Dir, "testdata", "gyre"))
}

// scheduleDir returns the directory that holds the saved schedules of the test.
func (t Test) scheduleDir() string { return filepath.Join(t.Package.scheduleRoot(), t.Name) }

// savedFiles lists the saved schedules of the packages that are tested. It includes those of the tests that are not
// selected, since an acceptance may list several tests, and the acceptances of earlier releases in the rest of their
// modules.
func (s *search) savedFiles() (files []finding.Source) {
	tested, modules := map[string]bool{}, map[string]*Package{}
	for _, p := range s.listed {
		if p.binary == "" {
			continue
		}
		paths, err := schedulesBelow(p.scheduleRoot())
		if err != nil {
			s.problems = append(s.problems, campaign.BadFile(p.scheduleRoot(), err))
		}
		for _, path := range paths {
			files = append(files, finding.Source{Path: path, Package: p.Dir})
		}
		tested[p.Dir] = true
		if p.ModuleDir != "" && modules[p.ModuleDir] == nil {
			modules[p.ModuleDir] = p
		}
	}
	for _, p := range s.listed {
		if modules[p.ModuleDir] == p {
			files = append(files, p.legacyAcceptances(tested)...)
		}
	}
	return files
}

// schedulesBelow returns the paths of the files in the subdirectories of root, which may be missing.
func schedulesBelow(root string) (paths []string, err error) {
	entries, err := os.ReadDir(root)
	if err != nil && !os.IsNotExist(err) {
		if info, statErr := os.Stat(root); statErr == nil && info.IsDir() {
			return nil, err
		}
	}
	for _, e := range entries {
		dir := filepath.Join(root, e.Name())
		if info, err := os.Stat(dir); err != nil || !info.IsDir() {
			continue
		}
		files, err := finding.Files(dir, "")
		if err != nil {
			return paths, err
		}
		paths = append(paths, files...)
	}
	return paths, nil
}

// legacyAcceptances returns the accepted files of earlier releases in the module of p, outside the directories in
// tested. Such an acceptance covers the tests of all packages, and must do so whichever of them the user has named.
func (p *Package) legacyAcceptances(tested map[string]bool) (files []finding.Source) {
	// A directory that cannot be read has no acceptances, which can only make a finding new.
	_ = filepath.WalkDir(p.ModuleDir, func(dir string, e fs.DirEntry, err error) error {
		if err != nil || !e.IsDir() || dir == p.ModuleDir {
			return nil
		}
		if name := e.Name(); name != "testdata" {
			_, err := os.Stat(filepath.Join(dir, "go.mod"))
			if err == nil || name[0] == '.' || name[0] == '_' || name == "vendor" || name == "node_modules" {
				return fs.SkipDir
			}
			return nil
		}
		if tested[filepath.Dir(dir)] {
			return fs.SkipDir
		}
		paths, _ := schedulesBelow(p.displayPath(filepath.Join(dir, "gyre")))
		for _, path := range paths {
			if saved, err := finding.Read(path); err == nil && saved.Cause.IsLegacy() && saved.Accepted != "" {
				files = append(files, finding.Source{Path: path, Package: filepath.Dir(dir)})
			}
		}
		return fs.SkipDir
	})
	return files
}

// Decode parses a saved schedule. Its directory names its test.
func (s *search) Decode(saved *finding.Saved) (*testCase, error) {
	p := s.packageIn(saved.Package)
	if p == nil || p.binary == "" {
		return nil, campaign.ErrNotSelected
	}
	schedule, err := parseSchedule(saved.Body)
	if err != nil {
		return nil, fmt.Errorf("%s:%w", saved.Path, err)
	}
	test := Test{Package: p, Name: filepath.Base(filepath.Dir(saved.Path))}
	c := &testCase{file: &scheduleFile{*saved, schedule}, state: s.stateOf(test), test: test, subject: s.subject(test)}
	switch {
	case c.state != nil && c.file.appliesTo(c.state.Test):
	// The test may have been renamed or deleted. That is reported only if -run does not select among the tests.
	case s.Run == "" && !slices.Contains(p.testNames, test.Name) && !p.hasExcludedTest(test.Name) && test.Name != mainTest:
	default:
		return nil, campaign.ErrNotSelected
	}
	return c, nil
}

// appliesTo reports whether replaying the file in t can tell anything about its finding. That is not so for a data race
// without the race detector, or if the schedule needs tests or subtests that the user has excluded.
func (file *scheduleFile) appliesTo(t Test) bool {
	p := t.Package
	lacksDetector := file.Cause.IsKind(kindRace) && !p.detectsRaces()
	otherSubtests := t.Sub != "" && t.Sub != file.schedule.Sub
	skipsCompanion := slices.ContainsFunc(file.schedule.together, func(name string) bool {
		return slices.Contains(p.skipped, name)
	})
	return !lacksDetector && !otherSubtests && !skipsCompanion
}

// stateOf returns the state of a test of the search, or nil if the test is not selected.
func (s *search) stateOf(test Test) *testState { return test.Package.states[test.Name] }

// Replay follows a saved schedule and, if that passes, searches the schedules near it.
func (s *search) Replay(_ context.Context, c *testCase) runResult {
	t := c.state
	switch {
	case t == nil:
		r := runResult{Doubt: "the package has no test " + printable(c.test.Name)}
		if c.file.Accepted == "" { // An accepted failure could not have failed the run.
			r.Problems = append(r.Problems, s.problem(c.test, testIsGone, c.file.Path))
		}
		return r
	case t.Package.cached != nil:
		return t.Package.cached.Replays[c.file.Path].result()
	case !t.ready || s.wasSkipped(t): // Unfinished says so.
		return runResult{NotRun: true}
	}
	w, release := s.acquireWorker(t, s.deadline())
	defer release()
	replayed := w.replayFile(t.current(), c.file)
	return runResult{Merge: func(r *runResult) error {
		passed := passedReplay{replayed.verdict, replayed.detail}
		t.Package.replays[c.file.Path] = passed
		*r = passed.result()
		r.Failures = s.failuresOfReplay(c, replayed)
		return nil
	}}
}

// failuresOfReplay returns all failures that a replay has met. That of the saved schedule, if any, comes first.
func (s *search) failuresOfReplay(saved *testCase, r replayResult) (failures []*runFailure) {
	if r.failure != nil {
		s.addHints(saved.state.Package, saved.file.schedule)
		for _, f := range s.failuresOf(saved.state, r.test, r.failure) {
			if f.Case.test.focus != r.failure.outcome.symptom {
				failures = append(failures, f)
				continue
			}
			f.Case.file, f.Case.run.saved = saved.file, true
			f.Outdated, f.Renamed = r.outdated, r.renamed
			failures = slices.Insert(failures, 0, f)
		}
	}
	for _, other := range r.others {
		failures = append(failures, s.failuresOf(saved.state, r.test, other)...)
	}
	return failures
}

// Around proposes nothing, since Replay has searched near the schedule. Each of those runs depends on earlier ones.
func (s *search) Around(context.Context, *testCase) round { return round{} }

// A passedReplay is the result of a saved schedule that has not reproduced its failure.
type passedReplay struct {
	Verdict replayVerdict
	Detail  string
}

func (r passedReplay) result() runResult {
	switch {
	case r.Verdict == replayPasses:
		return runResult{Evidence: r.Detail}
	case r.Detail == "":
		return runResult{Doubt: "the test fails in another way under it"}
	}
	return runResult{Doubt: r.Detail}
}

// titleAsComments returns the lines above the header of a schedule file that are not comments yet, as comments.
func titleAsComments(body string) (comments string) {
	for line := range strings.Lines(body) {
		line = strings.TrimSpace(line)
		if strings.HasPrefix(line, headerPrefix) {
			break
		}
		if line != "" && !strings.HasPrefix(line, "#") {
			comments += "# " + line + "\n"
		}
	}
	return comments
}
