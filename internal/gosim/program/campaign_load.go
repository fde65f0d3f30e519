package program

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gyre/harness"
	finding "gyre/internal/finding/byline"
	"gyre/internal/safefile"
)

// A savedFinding is a file that an earlier campaign saved, and what became of it in this one.
type savedFinding struct {
	finding.Saved
	plan     *Plan // what a replay runs
	readOnly bool  // it belongs to Campaign.Known
	// countsAsNew is set if the finding is news although it has a file: the resumed campaign itself saved it, or it is
	// being compared with other corpora.
	countsAsNew bool
	// misfit says why a run of plan proves nothing about the finding. It is empty if the finding fits the scenario.
	misfit   string
	runnable bool // the scenario still has the hosts that the faults name, and allows these faults
}

// FindSaved returns the sorted paths of the saved findings of real programs among paths. It searches directories
// recursively and ignores the other files in them. A path that names a file is accepted if the file is any scenario of
// real programs, even one that is not a finding.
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
			if saved, err := finding.Read(root); err == nil && Real(saved.Body) {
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
	slices.SortFunc(files, compareFileNames)
	return slices.Compact(files), nil
}

// compareFileNames sorts kv-found.txt before kv-found-2.txt.
func compareFileNames(a, b string) int {
	return cmp.Compare(strings.TrimSuffix(a, ".txt"), strings.TrimSuffix(b, ".txt"))
}

// isFindingFile reports whether a file in a directory is a saved finding, even a damaged one.
func isFindingFile(path string) bool {
	if filepath.Ext(path) != ".txt" || finding.IsStray(filepath.Base(path)) {
		return false
	}
	saved, err := finding.Read(path)
	if err != nil {
		return errors.Is(err, fs.ErrPermission)
	}
	p, _ := Parse(path, saved.Body)
	return Real(saved.Body) && p != nil && (saved.Cause != "" || p.IsFinding() || p.HasFoundName())
}

// readSaved reads a saved finding. Its programs are in dir or, if that is empty, where the file says. If the file has
// mistakes, the result is as much as could be parsed.
func readSaved(path, dir string) (*savedFinding, error) {
	saved, err := finding.Read(path)
	if err != nil {
		return nil, err
	}
	p, err := parseIn(dir, path, saved.Body)
	if p == nil {
		return nil, err
	}
	p.Cause, p.Accepted = parseCause(saved.Cause), saved.Accepted
	if p.Cause.Symptom == "" && saved.Cause != "" {
		err = errors.Join(err, fmt.Errorf("%s: its cause line is damaged (remove it, and the finding gets a new one)", path))
	}
	return &savedFinding{Saved: saved, plan: p, runnable: true}, err
}

// loadFindings reads the failures that earlier campaigns have saved for this scenario into c.saved. They come from the
// paths in c.Known, whose findings count as accepted and are never written to, and from the corpus or the scenario's
// own directory. A file that cannot be read is noted in the result.
func (c *Campaign) loadFindings() error {
	c.begin() // creates the maps in which the campaign collects its results
	known, err := FindSaved(c.Known)
	if err != nil {
		return fmt.Errorf("--known %w", err)
	}
	own, err := c.ownFiles()
	if err != nil {
		return err
	}
	own = slices.DeleteFunc(own, func(path string) bool { return slices.Contains(known, path) })
	for _, path := range slices.Concat(known, own) {
		saved, err := readSaved(path, c.Base.Dir)
		// A file with mistakes is parsed as far as possible. If it belongs to another scenario, its error does not matter.
		if saved != nil && !c.isOwnFinding(saved.plan) {
			continue
		}
		if err != nil {
			c.noteFileError(err)
			continue
		}
		if slices.Contains(known, path) {
			saved.markKnown()
		}
		c.adaptToScenario(saved)
		c.saved = append(c.saved, saved)
	}
	return nil
}

func (c *Campaign) begin() {
	c.result.Reproducers, c.symptoms = map[string]*Reproducer{}, map[string]bool{}
}

func (s *savedFinding) markKnown() {
	s.readOnly, s.Accepted = true, cmp.Or(s.Accepted, "it is in "+filepath.Dir(s.Path))
}

// ownFiles returns the paths of the findings that earlier campaigns have saved. They are in the corpus directory, which
// it creates if necessary. Without a corpus they lie beside the scenario, and are named like kv-found-2.txt.
func (c *Campaign) ownFiles() (files []string, err error) {
	if c.Corpus != "" {
		if err := os.MkdirAll(c.Corpus, 0o777); err != nil {
			return nil, fmt.Errorf("corpus %s: %w", c.Corpus, safefile.Reason(err))
		}
		return FindSaved([]string{c.Corpus})
	}
	dir := filepath.Dir(c.Path)
	entries, _ := os.ReadDir(dir) // a directory that cannot be listed has no findings that could be replayed
	for _, e := range entries {
		name, isText := strings.CutSuffix(e.Name(), ".txt")
		if isText && foundName.MatchString(name) && foundName.ReplaceAllString(name, "") == c.Base.Name {
			files = append(files, filepath.Join(dir, e.Name()))
		}
	}
	slices.SortFunc(files, compareFileNames)
	return files, nil
}

// isOwnFinding reports whether p is a finding of the campaign's scenario. Several scenarios may share a corpus. It goes
// by the best evidence that p has: the scenario file that it names, or else the scenario's name, or else its contents.
func (c *Campaign) isOwnFinding(p *Plan) bool {
	isScenarioItself, namesScenarioFile := p.file == c.Base.file, p.origin != ""
	switch {
	case isScenarioItself:
		return false
	case namesScenarioFile && exists(p.origin):
		// The campaign may itself run on a saved finding, whose origin is then the scenario.
		return sameFile(p.origin, cmp.Or(c.Base.origin, c.Base.file))
	case namesScenarioFile || p.HasFoundName(): // a file name such as kv-found-2.txt contains the scenario's
		return p.ScenarioName() == c.Base.Name
	}
	return p.Like(c.Base) // compares the hosts and expectations
}

func sameFile(a, b string) bool {
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(infoA, infoB)
}

// adaptToScenario replaces the plan of a saved finding by the current scenario with that finding's seed and faults,
// since the scenario may have been edited after the finding was saved. If a run of the result could not show whether
// the finding is fixed, s.misfit says why.
func (c *Campaign) adaptToScenario(s *savedFinding) {
	old, p := s.plan, c.Base.clone()
	// From the finding, take what defines its run, why it failed, and what is needed to write its file again.
	p.Seed, p.Steps, p.Without, p.Clock = old.Seed, old.Steps, old.Without, old.Clock
	p.Cause, p.Accepted = old.Cause, old.Accepted
	p.collectAll = false // The run need not continue past all violations.
	p.Story, p.laterComments, p.hasSeedLine, p.origin = old.Story, old.laterComments, old.hasSeedLine, old.origin
	// An upgrade names a further program, so the executables must be checked again.
	p.checked = p.checked && !p.hasDirective("upgrade")
	s.plan = p

	// Parsing the plan's own text validates the host names in its faults.
	if _, err := parseIn(p.Dir, s.Path, p.String()); err != nil {
		s.misfit, s.runnable = "its faults name hosts that the scenario no longer has", false
		return
	}

	// Besides what its rules allow, the scenario allows the kinds of faults in its own timeline, and the simpler kinds
	// into which shrinking may have turned them.
	ownKinds := c.Base.faultKinds()
	for _, kind := range ownKinds {
		ownKinds = append(ownKinds, simplerKinds[kind])
	}
	forbidden := func(d harness.Directive) bool { return !p.allows(d) && !slices.Contains(ownKinds, d.Verb) }
	// p.Without lists the hosts that stay down at the end of the run.
	if slices.ContainsFunc(p.Steps, forbidden) || !c.Base.mayLeaveDown(p.Without) {
		s.misfit, s.runnable = "the scenario no longer allows its faults", false
		return
	}

	// The scenario may have gained expectations, since these do not change what the programs do.
	dropped := func(e Expectation) bool { return !slices.Contains(p.Expect, e) }
	if slices.ContainsFunc(old.Expect, dropped) || old.setup() != p.setup() {
		s.misfit = "the scenario has changed since it was saved"
	}
}

// setup formats everything that determines a run except its seed, faults and expectations.
func (p *Plan) setup() string {
	bare := Plan{Groups: p.Groups, Files: p.Files, Roles: p.Roles, Links: p.Links, Date: p.Date, Disk: p.Disk}
	bare.Settle = p.Settle
	return bare.String()
}
