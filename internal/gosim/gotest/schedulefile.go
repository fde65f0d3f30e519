package gotest

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	finding "gyre/internal/finding/byline"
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

// loadSchedules reads the saved schedules of the test. If some cannot be read, it returns the others and an error.
func (t Test) loadSchedules() (files []*scheduleFile, err error) {
	all, err := finding.Load(t.scheduleDir(), "")
	for _, saved := range all {
		schedule, parseErr := parseSchedule(saved.Body)
		if parseErr != nil {
			err = errors.Join(err, fmt.Errorf("%s:%w", saved.Path, parseErr))
			continue
		}
		files = append(files, &scheduleFile{saved, schedule})
	}
	return files, err
}

// testsWithSchedules returns the names of the tests for which the package has saved schedules. The tests may no longer
// exist.
func (p *Package) testsWithSchedules() (names []string) {
	entries, _ := os.ReadDir(p.scheduleRoot()) // loadSchedules reports a directory that cannot be read
	for _, e := range entries {
		if e.IsDir() {
			names = append(names, e.Name())
		}
	}
	return names
}

// save writes the schedule of a failure to a new file in the test's directory, where later searches find and replay it.
// The file is named after the cause, so that two shards or branches that find the same bug choose the same name.
func (f *Failure) save() {
	text := finding.Record{Cause: f.Cause()}.Insert(f.scheduleText)
	file := filepath.Join(f.scheduleDir(), finding.ID(f.Cause()))
	f.SavedTo, f.SaveErr = finding.Save(file, text)
	f.NewlySaved = f.SaveErr == nil
	if f.SaveErr != nil {
		f.UnsavedFile, f.UnsavedText = file, text
	}
}

// refresh replaces the schedule in a file with that of f, which has the same cause but fits the present code. What
// people wrote into the file stays.
func (f *Failure) refresh(file *scheduleFile) {
	f.SaveErr = finding.Refresh(file.Path, f.Cause(), titleAsComments(file.Body)+f.scheduleText, nil)
	f.SavedTo, f.Refreshed = file.Path, f.SaveErr == nil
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

// A replay is what became of a saved schedule.
type replay struct {
	replayResult
	file     *scheduleFile
	newCause string // if set, an edit has changed the name of the file's cause to this
}

// replayFiles replays the saved schedules of a test that apply to this search.
func (w *worker) replayFiles(t Test, files []*scheduleFile) (replays []replay) {
	for _, file := range files {
		if file.appliesTo(t) {
			replays = append(replays, w.replayFile(t, file))
		}
	}
	return replays
}

// appliesTo reports whether replaying the file in t can tell anything about its finding. That is not so for a data race
// without the race detector, or if the schedule needs tests or subtests that the user has excluded.
func (file *scheduleFile) appliesTo(t Test) bool {
	p := t.Package
	lacksDetector := strings.HasPrefix(file.Cause, kindRace) && !slices.Contains(p.Flags, "-race")
	otherSubtests := t.Sub != "" && t.Sub != file.schedule.Sub
	skipsCompanion := slices.ContainsFunc(file.schedule.together, func(name string) bool {
		return slices.Contains(p.skipped, name)
	})
	return !lacksDetector && !otherSubtests && !skipsCompanion
}
