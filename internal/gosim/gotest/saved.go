package gotest

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/gotest/search"
	"gyre/internal/gosim/gotest/source"
)

// scheduleRoot returns the directory that has a subdirectory of saved schedules for each test of the package.
func scheduleRoot(p *build.Package) string {
	return p.DisplayPath(filepath.Join(p.Dir, "testdata", "gyre"))
}

// scheduleDir returns the directory that holds the saved schedules of the test.
func scheduleDir(t runner.Test) string { return filepath.Join(scheduleRoot(t.Package), t.Name) }

// savedFiles lists the saved schedules of the packages that are tested. It includes those of the tests that are not
// selected, since an acceptance may list several tests, and the acceptances of earlier releases in the rest of their
// modules.
func (s *subject) savedFiles() (files []finding.Source) {
	tested, modules := map[string]bool{}, map[string]*build.Package{}
	for _, p := range s.listed {
		if p.Binary == "" {
			continue
		}
		paths, err := schedulesBelow(scheduleRoot(p))
		if err != nil {
			s.problems = append(s.problems, campaign.BadFile(scheduleRoot(p), err))
		}
		for _, path := range paths {
			files = append(files, finding.Source{Path: path, Package: p.Dir, ReadOnly: len(s.Files) > 0 && s.Accept == ""})
		}
		tested[p.Dir] = true
		if p.ModuleDir != "" && modules[p.ModuleDir] == nil {
			modules[p.ModuleDir] = p
		}
	}
	for _, p := range s.listed {
		if modules[p.ModuleDir] == p {
			files = append(files, legacyAcceptances(p, tested)...)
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
func legacyAcceptances(p *build.Package, tested map[string]bool) (files []finding.Source) {
	p.WalkDirs(func(dir string) {
		if tested[dir] {
			return
		}
		// A directory that cannot be read has no acceptances, which can only make a finding new.
		paths, _ := schedulesBelow(p.DisplayPath(filepath.Join(dir, "testdata", "gyre")))
		for _, path := range paths {
			if saved, err := finding.Read(path); err == nil && saved.Cause.IsLegacy() && saved.Accepted != "" {
				files = append(files, finding.Source{Path: path, Package: dir})
			}
		}
	})
	return files
}

// Decode parses a saved schedule. Its directory names its test.
func (s *subject) Decode(saved *finding.Saved) (*testCase, error) {
	p := s.packageIn(saved.Package)
	test := runner.Test{Package: p, Name: filepath.Base(filepath.Dir(saved.Path))}
	if p != nil {
		saved.Cause = p.FollowMoves(saved.Cause, test.Name)
		s.of(p).savedCauses = append(s.of(p).savedCauses, saved.Cause)
	}
	isIt := func(path string) bool { return finding.SameFile(path, saved.Path) }
	if p == nil || p.Binary == "" || len(s.Files) > 0 && !slices.ContainsFunc(s.Files, isIt) {
		return nil, campaign.ErrNotSelected
	}
	sched, err := schedule.Parse(saved.Body)
	if err != nil {
		return nil, fmt.Errorf("%s:%w", saved.Path, err)
	}
	c := &testCase{file: &schedule.File{Saved: *saved, Schedule: sched}, state: s.search.StateOf(test), test: test,
		subject: s.nameOf(test)}
	switch {
	case c.state != nil && c.file.AppliesTo(c.state.Test, s.Args): // It is replayed.
		c.state.HasSavedSchedules = true
		s.noteSavedBug(c)
	case c.state == nil && sched.OfTypes != s.Types:
		return nil, campaign.ErrNotSelected
	// The test may have been renamed or deleted. That is reported only if -run does not select among the tests.
	case s.Run == "" && !slices.Contains(p.TestNames, test.Name) && !p.HasExcludedTest(test.Name) &&
		test.Name != search.MainTest:
	default:
		return nil, campaign.ErrNotSelected
	}
	s.taken, s.of(p).decoded = append(s.taken, saved.Path), append(s.of(p).decoded, c)
	return c, nil
}

// notTaken returns a problem for each of Config.Files that is intact, but fits none of the tests that were built.
func (s *subject) notTaken() (problems []campaign.Problem) {
	for _, file := range s.Files {
		dir, _, _ := schedule.TestOf(file) // Without a directory there is no package.
		p := s.packageIn(dir)
		isTaken := slices.ContainsFunc(s.taken, func(path string) bool { return finding.SameFile(path, file) })
		if isTaken || p != nil && p.Err != nil {
			continue
		}
		if p != nil {
			file = p.DisplayPath(file)
		}
		problems = append(problems, campaign.Problem{
			Outcome: cli.Inconclusive, Name: file, Reason: "their tests are gone, or these flags leave them out",
			Remedy: "Give the flags with which gyre test has saved these schedules, such as -tags, or delete them.",
		})
	}
	return problems
}

// Replay follows a saved schedule and, if that passes, searches the schedules near it.
func (s *subject) Replay(ctx context.Context, c *testCase) runResult {
	t := c.state
	switch {
	case t == nil:
		r := runResult{Doubt: "the package has no test " + source.Printable(c.test.Name)}
		if c.file.Accepted == "" { // An accepted failure could not have failed the run.
			r.Problems = append(r.Problems, s.problem(c.test, testIsGone, c.file.Path))
		}
		return r
	case s.of(t.Package).cached != nil:
		s.restoreSetting(ctx, c)
		return s.of(t.Package).cached.Replays[c.file.Path].result()
	case !t.IsReady() || s.search.WasSkipped(t): // Unfinished says so.
		return runResult{NotRun: true}
	}
	w, release := s.search.Acquire(t, s.search.Deadline())
	defer release()
	replayed := s.replayFile(ctx, w, t.Current(), c.file)
	if replayed.Verdict == schedule.Passes || replayed.Verdict == schedule.NotFollowed {
		replayed = s.replayAsSaved(ctx, w, c, replayed)
	}
	s.vetReplayOfPart(w, t, &replayed)
	otherBug := s.vetReplay(w, c, &replayed)
	return runResult{Merge: func(r *runResult) error {
		passed := passedReplay{replayed.Verdict, replayed.Detail}
		if t.Obstructed && passed.Verdict == schedule.Passes {
			passed = passedReplay{schedule.NotFollowed, "it passes, but Gyre can run only a part of the test here"}
		}
		s.of(t.Package).replays[c.file.Path] = passed
		*r = passed.result()
		r.Failures = s.failuresOfReplay(c, replayed)
		if otherBug != nil {
			r.Failures = append(r.Failures, s.failuresAt(t, replayed.Test, *otherBug)...)
		}
		return nil
	}}
}

// replayFile replays a saved schedule as it was recorded. Only an edit of the code can make the margin of its delays
// matter. The releases whose files do not identify the code may have added none.
func (s *subject) replayFile(
	ctx context.Context, w *runner.Worker, t runner.Test, file *schedule.File,
) schedule.Result {
	replay := func(file *schedule.File) schedule.Result {
		return schedule.ReplayFile(w, t, file, s.search.RunsApart(t.Package))
	}
	r := replay(file)
	if then := file.Surroundings; then == nil || then.Code == "" || then.Code == t.Package.Code(ctx) {
		return r
	}
	end := time.Now().Add(s.Config.Shrink)
	outOfTime := func() bool { return ctx.Err() != nil || w.OutOfTime() || time.Now().After(end) }
	return investigate.DiscountMargin(w, file, r, replay, outOfTime)
}

// restoreSetting returns the setting that is nearest to the surroundings in a saved schedule, and notes in c what those
// are then. It returns nil if that is the user's setting.
func (s *subject) restoreSetting(ctx context.Context, c *testCase) *runner.Setting {
	then, t := c.file.Surroundings, c.test
	if then == nil {
		return nil
	}
	t.Together = c.file.Schedule.Together()
	given := runner.Setting{Env: os.Environ(), Args: s.Args, Flags: s.Flags}
	restored := given.Restore(then)
	c.surroundings = restored.Describe(ctx, t, then)
	if reflect.DeepEqual(c.surroundings, given.Describe(ctx, t, then)) {
		return nil
	}
	return &restored
}

// replayAsSaved replays a schedule that has not failed in the user's setting again, in the one in which it was saved.
// Other failures do not count there, since the user has not asked for it.
func (s *subject) replayAsSaved(
	ctx context.Context, w *runner.Worker, c *testCase, first schedule.Result,
) schedule.Result {
	t := c.state.Current()
	t.Setting = s.restoreSetting(ctx, c)
	if t.Setting == nil {
		return first
	}
	r := s.replayFile(ctx, w, t, c.file)
	if r.Failure == nil {
		first.Verdict, first.Detail = r.Verdict, r.Detail
		return first
	}
	r.Others = first.Others
	return r
}

// failuresOfReplay returns all failures that a replay has met. That of the saved schedule, if any, comes first.
func (s *subject) failuresOfReplay(saved *testCase, r schedule.Result) (failures []*runFailure) {
	if r.Failure != nil {
		s.search.AddHints(saved.state.Package, saved.file.Schedule)
		for _, f := range s.failuresOf(saved.state, r.Test, r.Failure) {
			if f.Case.test.Focus != r.Failure.Outcome.Symptom {
				failures = append(failures, f)
				continue
			}
			f.Case.file, f.Case.run.Saved = saved.file, true
			f.Case.variant, f.Case.decidedIn, f.Case.window = saved.file.Cause.Variant, saved.decidedIn, saved.window
			f.Occurrence = f.Case.withVariant(f.Occurrence)
			f.Outdated, f.Renamed = r.Outdated, r.Renamed
			failures = slices.Insert(failures, 0, f)
		}
	}
	r.Test.Setting = nil // See replayAsSaved.
	for _, other := range r.Others {
		failures = append(failures, s.failuresOf(saved.state, r.Test, other)...)
	}
	return failures
}

// Around proposes nothing, since Replay has searched near the schedule. Each of those runs depends on earlier ones.
func (s *subject) Around(context.Context, *testCase) round { return round{} }

// A passedReplay is the result of a saved schedule that has not reproduced its failure.
type passedReplay struct {
	Verdict schedule.Verdict
	Detail  string
}

func (r passedReplay) result() runResult {
	switch {
	case r.Verdict == schedule.Passes:
		return runResult{Evidence: r.Detail}
	case r.Detail == "":
		return runResult{Doubt: "the test fails in another way under it"}
	}
	return runResult{Doubt: r.Detail}
}
