package night

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/report/ci"
	"gyre/internal/textfile"
)

// A File is a saved failure.
type File struct {
	Text string
	// OfTest means that only a test can replay it, from a certain place in its package.
	OfTest bool
	// Version is set if the file records a bug of a frozen version, which no edit is expected to fix.
	Version string
	// Label, if it is set, names that version more exactly, for a command that repeats the run.
	Label string

	name     string   // relative to found/, with slashes
	copies   []string // the paths from which it was read
	tonight  bool     // a shard has it
	replayed bool
	aside    bool // it belongs into other/
}

func (f *File) hash() string { return fmt.Sprintf("%x", sha256.Sum256([]byte(f.Text)))[:16] }

func readText(path string) (string, error) { return textfile.Read(path, finding.MaxFileSize) }

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// filesBelow returns the regular files below root that can be listed. A missing directory has none.
func filesBelow(root string) (paths []string, failed error) {
	if _, err := os.Stat(root); errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	// The separator makes WalkDir follow a root that is a symbolic link.
	_ = filepath.WalkDir(root+string(filepath.Separator), func(path string, e fs.DirEntry, err error) error {
		if err == nil && e.Type().IsRegular() {
			paths = append(paths, path)
		}
		failed = errors.Join(failed, err)
		return nil
	})
	return paths, failed
}

// nameOf returns the path of a file below found/ or one of its siblings, and otherwise its base name.
func nameOf(root, path string) string {
	rel, _ := filepath.Rel(root, path) // The path begins with root.
	parts := strings.Split(filepath.ToSlash(rel), "/")
	i := slices.IndexFunc(parts, func(dir string) bool { return dir == foundDir || dir == fixedDir || dir == otherDir })
	if i < 0 {
		return filepath.Base(path)
	}
	return strings.Join(parts[i+1:], "/")
}

func (m *merge) pathOf(f *File) string { return filepath.Join(m.Out, foundDir, f.name) }

// gather brings all saved failures to found/. Older ones come first, so that they keep their names.
func (m *merge) gather() {
	found := filepath.Join(m.Out, foundDir)
	m.checkWrite(os.MkdirAll(found, 0o777))
	for _, dir := range []string{foundDir, fixedDir, otherDir} {
		m.copyFrom(m.Out, dir, false)
	}
	if !m.Replayed && m.Earlier != "" {
		m.copyFrom(m.Earlier, ".", false)
	}
	for _, root := range m.Shards {
		m.copyFrom(root, ".", true)
	}
	var versions []string
	for _, s := range m.shards {
		versions = append(versions, s.Versions...)
	}
	if err := m.subjects.Conclude(m.journals(), found); err != nil {
		m.problem(campaign.Problem{
			Outcome: cli.BadUsage, Detail: err.Error(),
			Reason: "the rates of the shards cannot be compared", Remedy: "Check the directories of --known.",
		})
	}
	m.copyFrom(m.Out, foundDir, false)

	for _, f := range m.files {
		f.aside = !f.tonight && slices.Contains(m.past.Searched, f.Version) && !slices.Contains(versions, f.Version)
	}
	m.next.Searched = slices.Compact(slices.Sorted(slices.Values(append(versions, m.past.Searched...))))
}

// copyFrom copies the saved failures in the directory dir of root to found/. Within Out, it moves them.
func (m *merge) copyFrom(root, dir string, tonight bool) {
	paths, _ := filesBelow(filepath.Join(root, dir)) // readShards and readHistory report the errors.
	for _, path := range paths {
		f, err := m.subjects.Load(path, filepath.Join(m.Out, foundDir))
		switch {
		case err != nil && root == m.Earlier:
			m.unread("%v", err)
		case err != nil:
			m.problem(campaign.BadFile(path, err))
		case f == nil, root == m.Earlier && slices.Contains(m.past.Done, f.hash()):
		default:
			f.name, f.copies, f.tonight = nameOf(root, path), []string{path}, tonight
			err = m.add(f)
			if err == nil && (dir == fixedDir || dir == otherDir) {
				err = os.Remove(path)
			}
			m.checkWrite(err)
		}
	}
}

// add saves f in found/, unless a copy is there. If its name is taken, it gets another.
func (m *merge) add(f *File) error {
	for _, old := range m.files {
		if old.Text == f.Text && filepath.Dir(old.name) == filepath.Dir(f.name) {
			old.copies, old.tonight = append(old.copies, f.copies...), old.tonight || f.tonight
			return nil
		}
	}
	path := m.pathOf(f)
	if text, err := readText(path); err != nil || text != f.Text {
		if path, err = finding.Save(path, f.Text); err != nil {
			return err
		}
	}
	f.name, m.files = nameOf(m.Out, path), append(m.files, f)
	return nil
}

// replay adds a case for each file that needs no test to run.
func (m *merge) replay() {
	if m.Replayed {
		return
	}
	var paths []string
	for _, f := range m.files {
		if !f.OfTest && !f.aside {
			paths = append(paths, m.pathOf(f))
		}
	}
	part, outcome := m.subjects.Replay(paths, Blames{m.shardBlames(), m.past.LastGreen})
	isExplained := slices.ContainsFunc(part.Cases, func(c ci.Case) bool { return c.Status.Failed() })
	if outcome != cli.Holds && (outcome != cli.Violated || !isExplained) {
		m.problem(campaign.Problem{
			Outcome: outcome, Reason: "not all saved failures could be replayed", Remedy: "Read the output of the merge.",
		})
	}
	for _, f := range m.files {
		for i := range part.Cases {
			c := &part.Cases[i]
			f.replayed = f.replayed || m.isOf(*c, f)
			// A recording in a corpus has to keep its bug, but one that was only found need not.
			if m.isOf(*c, f) && c.Status == ci.Changed && c.Finding != nil && !c.Finding.State.Occurred() {
				c.SetFinding(*c.Finding)
			}
		}
	}
	m.report.Merge(part)
}

// isOf reports whether c is the result of the file f. A shard names a file by its place in the checkout.
func (m *merge) isOf(c ci.Case, f *File) bool {
	isFile := func(path string) bool {
		if f.OfTest || m.Replayed {
			return path != "" && strings.HasSuffix("/"+f.name, "/"+filepath.ToSlash(filepath.Clean(path)))
		}
		return filepath.Clean(path) == m.pathOf(f)
	}
	return isFile(c.File) || c.Finding != nil && slices.ContainsFunc(c.Finding.Files, isFile)
}

// casesOf returns the cases that are about f alone or, if there are none, those of its finding.
func (m *merge) casesOf(f *File) []ci.Case {
	var own, shared []ci.Case
	for _, c := range m.report.Cases {
		if m.isOf(ci.Case{File: c.File}, f) {
			own = append(own, c)
		} else if m.isOf(c, f) {
			shared = append(shared, c)
		}
	}
	if own == nil {
		return shared
	}
	return own
}

func lacksState(c ci.Case) bool { return c.Finding == nil || c.Problem != nil }

// filesPerFinding limits how many failing files with one cause are passed on. Each night may find more of them.
const filesPerFinding = 3

// sortFiles decides which files the next night needs. In doubt, it needs a file.
func (m *merge) sortFiles() {
	copies := map[string]int{}
	for _, f := range m.files {
		cases := m.casesOf(f)
		dir, isNeeded := foundDir, true
		isTracked := slices.ContainsFunc(m.next.Findings, func(e entry) bool { return e.File == f.name })
		switch failed := slices.IndexFunc(cases, fails); {
		case f.aside:
			dir = otherDir
		case len(cases) == 0 || slices.ContainsFunc(cases, lacksState):
		case failed >= 0:
			id := cases[failed].Finding.ID
			copies[id]++
			isNeeded = isTracked || f.OfTest || copies[id] <= filesPerFinding
		case slices.ContainsFunc(cases, func(c ci.Case) bool { return c.Finding.State.Occurred() }): // It is excused.
			isNeeded = false
		default:
			dir, isNeeded = fixedDir, isTracked
		}
		if dir != foundDir {
			to := filepath.Join(m.Out, dir, f.name)
			m.checkWrite(errors.Join(os.MkdirAll(filepath.Dir(to), 0o777), os.Rename(m.pathOf(f), to)))
		}
		if isNeeded {
			m.next.Files = append(m.next.Files, dir+"/"+f.name)
		} else {
			m.next.Done = append(m.next.Done, f.hash())
		}
	}
}
