package gotest

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	finding "gyre/internal/finding/byline"
)

// A cause names a function and quotes a line, so renaming the one or editing the other changes it. This file recognizes
// a saved finding after such an edit, so that it keeps its state and its acceptance.

// replayFile replays a saved schedule, and returns whether its failure still occurs. A failure is named after its
// symptom and its line of source (its site), so an edit can rename it. If the replay shows the saved failure under
// another name, the result has that name in newCause.
func (w *worker) replayFile(t Test, file *scheduleFile) replay {
	// saved is the name of the symptom: the cause without the suffix which says that the failure needs a delay.
	saved := strings.TrimSuffix(file.Cause, needsDelay)
	t.focus = saved
	t.Together = file.schedule.together
	r := replay{file: file, replayResult: replayResult{verdict: replayNotFollowed, test: t}}
	// The schedule cannot be followed if a test that shared its process is gone.
	for _, name := range t.Together {
		if !slices.Contains(t.Package.testNames, name) {
			r.detail = "the package has no test " + printable(name)
			return r
		}
	}
	isSaved := func(o *Outcome) bool { return saved == "" || finding.ID(o.symptom) == finding.ID(saved) }
	// If the saved site is gone, any failure of its kind may be the saved one, and so rules out "fixed".
	mayBeSaved := func(o *Outcome) bool { return isSaved(o) || t.Package.mayHaveReplaced(o, saved) }
	if t.RealTime {
		r.replayResult = w.replayInRealTime(t, file.schedule.Seed, mayBeSaved)
		r.searched = true // real time follows no schedule, so any failure counts as found by a search
	} else {
		r.replayResult = w.replaySaved(t, file.schedule, mayBeSaved)
	}
	if r.failure == nil || isSaved(&r.failure.outcome) {
		return r
	}

	// The run failed under another name. Either an edit has renamed the failure, or this is another one.
	o := &r.failure.outcome
	switch {
	case t.Package.isRenamed(o, saved, r.searched):
		delaySuffix := strings.TrimPrefix(file.Cause, saved)
		r.newCause, r.outdated = o.symptom+delaySuffix, true
	case !t.RealTime && w.mayBeArtifact(r.test, r.failure): // the simulation itself may have caused the failure
		r.replayResult = replayResult{verdict: replayNotFollowed, test: t} // leave it to the search with seeds
	}
	return r
}

// isRenamed reports whether the failure o should be taken for the one that was saved under another name. searched says
// that o comes from a search near the saved schedule, and not from that schedule itself. It may then be another bug,
// which must not inherit the user's acceptance of the saved one, so the two names must also resemble each other.
func (p *Package) isRenamed(o *Outcome, saved string, searched bool) bool {
	return p.mayHaveReplaced(o, saved) && (!searched || resembles(o.symptom, saved))
}

// mayHaveReplaced reports whether the failure o may be a saved failure whose line of source has been edited. That is so
// if both are of the same kind, and the saved line no longer exists. saved has the form "KIND in SITE", where a site is
// written "importpath.Function: code".
func (p *Package) mayHaveReplaced(o *Outcome, saved string) bool {
	kind, site, _ := strings.Cut(saved, " in ")
	sameKind := strings.HasPrefix(o.symptom, kind+" in ")
	if !sameKind || kind == kindRace { // a race has two sites
		return false
	}
	// Find the directory of the saved site. It may be in the package of the present failure, or in that of the test.
	failingFile, _ := splitPosition(p.absPath(o.described().at))
	for _, file := range []string{failingFile, p.testFiles[0]} {
		functionAndCode, inPackage := strings.CutPrefix(site, p.importPathOf(file)+".")
		quotesCode := strings.Contains(functionAndCode, ": ")
		if file != "" && inPackage && quotesCode {
			stillExists := p.hasSite(filepath.Dir(file), site)
			return !stillExists
		}
	}
	return false
}

// hasSite reports whether the line of source that name stands for still exists in the Go files of dir. name has the
// form that siteName returns, "importpath.Function: code".
func (p *Package) hasSite(dir, name string) bool {
	entries, _ := os.ReadDir(dir) // the compiler has just read it
	for _, e := range entries {
		file := filepath.Join(dir, e.Name())
		if filepath.Ext(file) != ".go" {
			continue
		}
		for i, code := range p.source(file).lines {
			// Compute the full name only for lines whose text occurs in name.
			quoted := code != "" && strings.Contains(name, ": "+strings.Join(strings.Fields(code), " "))
			if quoted && finding.ID(p.siteName(file+":"+strconv.Itoa(i+1))) == finding.ID(name) {
				return true
			}
		}
	}
	return false
}

// resembles reports whether two symptoms are in the same function, or quote much the same code.
func resembles(a, b string) bool {
	functionA, codeA, _ := strings.Cut(a, ": ")
	functionB, codeB, _ := strings.Cut(b, ": ")
	return functionA == functionB || similarity(codeA, codeB) >= 0.75
}

// renameFinding gives a saved finding a new cause, in its file and in this search.
func (s *search) renameFinding(file *scheduleFile, cause string) {
	file.Cause = cause
	_ = finding.ChangeCause(file.Path, cause) // if this fails, so does the refresh that follows, which reports it
	s.ledger.Register(file.Saved)
	id := finding.ID(cause)
	s.accepted[id] = s.accepted[id] || file.Accepted != ""
}
