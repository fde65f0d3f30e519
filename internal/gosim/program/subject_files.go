package program

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/safefile"
)

// This file finds the saved findings that belong to a scenario.

// FindSaved returns the sorted paths of the saved findings of real programs among paths, including damaged ones. It
// searches directories recursively and ignores the other files in them. A path that names a file is accepted if the
// file is any scenario of real programs, even one that is not a finding.
func FindSaved(paths []string) (files []string, err error) {
	for _, root := range paths {
		info, err := os.Stat(root)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", root, safefile.Bare(err))
		}
		if !info.IsDir() {
			if !info.Mode().IsRegular() { // reading a pipe would consume it
				continue
			}
			if saved, _ := finding.Read(root); scenario.Real(saved.Text) || isFindingFile(root) {
				files = append(files, filepath.Clean(root))
			}
			continue
		}
		// The separator makes WalkDir follow a root that is a symbolic link.
		err = filepath.WalkDir(root+string(filepath.Separator), func(path string, e fs.DirEntry, err error) error {
			if err == nil && !e.IsDir() && isFindingFile(path) {
				files = append(files, path)
			}
			return err
		})
		if err != nil {
			return nil, fmt.Errorf("%s: %w", root, safefile.Reason(err))
		}
	}
	slices.SortFunc(files, CompareFileNames)
	return slices.Compact(files), nil
}

// CompareFileNames sorts kv-found.txt before kv-found-2.txt.
func CompareFileNames(a, b string) int {
	return cmp.Compare(strings.TrimSuffix(a, ".txt"), strings.TrimSuffix(b, ".txt"))
}

// savedName matches the names that Gyre gives to findings, beside a scenario or in a corpus. Its group is the name of
// the scenario.
var savedName = regexp.MustCompile(`^(.+)-(?:found|[0-9a-f]{8})(?:-\d+)?\.txt$`)

// scenarioOfName returns the scenario that the name of a saved finding states, or "" if Gyre has not chosen the name.
func scenarioOfName(path string) string {
	if m := savedName.FindStringSubmatch(filepath.Base(path)); m != nil {
		return m[1]
	}
	return ""
}

func isFindingFile(path string) bool { return IsSaved(finding.Inspect(path)) }

// IsSaved reports whether a file in a directory is a saved finding, even a damaged one.
func IsSaved(f finding.Listed) bool {
	path := f.Path
	if f.Kind != finding.NoKind {
		return f.Is(finding.ProgramsFile, filepath.Ext(path) == ".txt")
	}
	// The findings of early releases have no header.
	if !f.Is(finding.ProgramsFile, strings.Contains(filepath.Base(path), ".txt")) {
		return false
	}
	saved, err := finding.Read(path)
	isReal, isOfModel := scenario.Language(saved.Text)
	switch {
	case isOfModel:
		return false
	case scenarioOfName(path) != "" || saved.Cause.Notation == finding.OfFaults:
		return true
	case err != nil: // It is unreadable, or has a damaged record.
		return errors.Is(err, fs.ErrPermission) || isReal
	}
	p, _ := scenario.Parse(path, saved.Body)
	return isReal && p != nil && (!saved.Cause.IsZero() || p.IsFinding())
}

// knownSources returns the findings in the paths s.Known, which count as accepted and are never written to.
func (s *Subject) knownSources() (sources []finding.Source, err error) {
	paths, err := FindSaved(s.Known)
	if err != nil {
		return nil, fmt.Errorf("--known %w", err)
	}
	for _, path := range paths {
		sources = append(sources, finding.Source{Path: path, Known: "it is in " + filepath.Dir(path), ReadOnly: true})
	}
	return sources, nil
}

func hasSource(sources []finding.Source, path string) bool {
	return slices.ContainsFunc(sources, func(source finding.Source) bool { return source.Path == path })
}

// listForReplay returns the given files, and the others whose acceptances count for them: those of s.Known, and those
// that lie beside a given one. A run may show several findings, and its verdict must not depend on which were named.
func (s *Subject) listForReplay(files []string) ([]finding.Source, error) {
	sources, err := s.knownSources()
	if err != nil {
		return nil, err
	}
	s.unnamed = map[string]bool{}
	for _, known := range sources {
		s.unnamed[known.Path] = !slices.Contains(files, known.Path)
	}
	dirs := map[string]bool{}
	for _, path := range files {
		if !hasSource(sources, path) {
			sources = append(sources, finding.Source{Path: path, Unreported: len(s.Known) > 0})
		}
	}
	for _, path := range files {
		if dirs[filepath.Dir(path)] {
			continue
		}
		dirs[filepath.Dir(path)] = true
		beside, _ := finding.Files(filepath.Dir(path), ".txt")
		for _, other := range beside {
			if p, err := readPlan(other); err == nil && !p.Target.IsZero() && !hasSource(sources, other) {
				sources = append(sources, finding.Source{Path: other, Unreported: len(s.Known) > 0})
				s.unnamed[other] = true
			}
		}
	}
	return sources, nil
}

// readPlan reads a saved finding. If there is an error, the plan has as much as could be parsed, and may be nil.
func readPlan(path string) (*scenario.Plan, error) {
	saved, readErr := finding.Read(path)
	p, err := scenario.Parse(path, saved.Text)
	return p, cmp.Or(readErr, err)
}

// listFiles returns the findings that earlier campaigns have saved for the scenario. They come from the paths in
// s.Known, and from the corpus and the scenario's own directory.
func (s *Subject) listFiles() ([]finding.Source, error) {
	if s.Scenario == "" {
		return nil, nil
	}
	sources, err := s.knownSources()
	if err != nil {
		return nil, err
	}
	own, err := s.ownFiles()
	if err != nil {
		return nil, err
	}
	for _, path := range own {
		isListed := func(source finding.Source) bool { return source.Path == path || finding.SameFile(source.Path, path) }
		if !slices.ContainsFunc(sources, isListed) {
			sources = append(sources, finding.Source{Path: path})
		}
	}
	s.noteLeftBehind(sources)
	return slices.DeleteFunc(sources, func(source finding.Source) bool {
		owner := s.ownerOf(source.Path)
		if owner == noScenario && !source.ReadOnly {
			s.noteOrphan(source.Path, "Rename these findings after their scenario and move them beside it, or remove them.")
		}
		return owner != thisScenario
	}), nil
}

// ownFiles returns the paths of the findings beside the scenario, and of those in the corpus directory, which it
// creates if necessary. Where new findings are saved must not decide which old ones count.
func (s *Subject) ownFiles() ([]string, error) {
	files, err := s.filesBeside()
	if s.Corpus == "" || err != nil {
		return files, err
	}
	if err := os.MkdirAll(s.Corpus, 0o777); err != nil {
		return nil, fmt.Errorf("corpus %s: %w", s.Corpus, safefile.Reason(err))
	}
	inCorpus, err := FindSaved([]string{s.Corpus})
	return append(inCorpus, files...), err
}

// filesBeside returns the paths of the findings in the directory of the scenario.
func (s *Subject) filesBeside() (files []string, err error) {
	if info, err := os.Stat(filepath.Dir(s.Scenario)); err != nil || !info.IsDir() {
		return nil, nil //nolint:nilerr // there is no directory, so there are no findings
	}
	files, err = finding.Files(filepath.Dir(s.Scenario), ".txt")
	files = slices.DeleteFunc(files, func(path string) bool { return !isFoundFile(path) })
	slices.SortFunc(files, CompareFileNames)
	return files, err
}

// ShrunkSuffix ends the name that gyre shrink gives its result by default.
const ShrunkSuffix = ".shrunk.txt"

// isFoundFile reports whether a file beside a scenario is one of its regression tests. The result of gyre shrink is a
// copy to work on, and must not keep a search from saving the finding.
func isFoundFile(path string) bool {
	f := finding.Inspect(path)
	isRenamed := f.Kind == finding.ProgramsFile && !strings.HasSuffix(path, ShrunkSuffix)
	return (isRenamed || scenario.IsFoundName(strings.TrimSuffix(path, ".txt"))) && IsSaved(f)
}

// An owner says to which scenario a saved finding belongs. Several scenarios may share a directory or a corpus.
type owner int

const (
	thisScenario owner = iota
	anotherScenario
	noScenario // its scenario has been renamed, moved or removed, and is not like this one
)

// ownerOf goes by the best evidence that the finding at path has: the scenario file that it names, or else the name of
// the scenario, or else its contents.
func (s *Subject) ownerOf(path string) owner {
	p, err := readPlan(path)
	if p == nil {
		return thisScenario // so that its error is reported
	}
	name := scenarioOfName(path)
	if p.Origin != "" {
		name = p.ScenarioName()
	}
	is := func(own bool) owner {
		if own {
			return thisScenario
		}
		return anotherScenario
	}
	switch {
	case p.File == s.Base.File:
		return anotherScenario
	case p.Origin != "" && exists(p.Origin):
		// The campaign may itself run on a saved finding, whose origin is then the scenario.
		return is(finding.SameFile(p.Origin, cmp.Or(s.Base.Origin, s.Base.File)))
	case name == s.Base.Name:
		return thisScenario
	case name == "":
		return is(err != nil || p.Like(s.Base))
	case s.Base.IsFinding() || exists(filepath.Join(filepath.Dir(path), name+".txt")) ||
		exists(filepath.Join(filepath.Dir(s.Base.File), name+".txt")):
		return anotherScenario
	case err != nil || p.Like(s.Base): // The scenario has been renamed.
		return thisScenario
	}
	return noScenario
}

// noteLeftBehind notes the findings that stayed in another directory when the scenario was moved. It looks among the
// files that git tracks, except for sources.
func (s *Subject) noteLeftBehind(sources []finding.Source) {
	if s.Base.IsFinding() {
		return
	}
	dir := filepath.Dir(s.Scenario)
	list := exec.Command("git", "ls-files", "-z", "--", ":(top)*-found*.txt")
	list.Dir = dir
	out, _ := list.Output() // Without git or a repository there is nowhere else to look.
	for name := range strings.SplitSeq(string(out), "\x00") {
		path := filepath.Join(dir, name)
		isListed := func(source finding.Source) bool { return finding.SameFile(source.Path, path) }
		if !exists(path) || !isFoundFile(path) || slices.ContainsFunc(sources, isListed) {
			continue
		}
		p, _ := readPlan(path)
		if p != nil && !exists(p.ScenarioFile()) && (p.ScenarioName() == s.Base.Name || p.Like(s.Base)) {
			s.noteOrphan(path, "Move these findings beside their scenario, or remove them.")
		}
	}
}

// noteOrphan notes a saved finding that no campaign would replay.
func (s *Subject) noteOrphan(path, remedy string) {
	s.problems = append(s.problems, campaign.Problem{
		Outcome: cli.Inconclusive, Name: path, Reason: "their scenario has been renamed, moved or removed", Remedy: remedy,
		Waiver: s.waiver(s.Base, oneWord("orphan "+filepath.Base(path))),
	})
}
