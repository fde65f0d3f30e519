package campaign

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/finding"
	"gyre/internal/safefile"
)

// This file writes reproducers. It never writes an acceptance, and never changes the cause of a file that has one: only
// finding.Ledger.Accept does.

// recordOf returns the record of a new file for f.
func recordOf[C any](f *Failure[C]) finding.Record {
	r := finding.Record{Cause: f.Cause, Origin: f.Origin}
	if f.Scope != (finding.Scope{}) {
		r.Scope = []finding.Scope{f.Scope.Masked()}
	}
	return r
}

// saveDraft saves a failure before it is investigated, unless a file may excuse it.
func (c *Campaign[C]) saveDraft(q *inquiry[C]) {
	if !c.Drafts || c.ReplayOnly || q.draft != "" || q.file != nil || q.NeedsNoFile || q.IsRate() {
		return
	}
	if c.outdatedFileOf(q.Failure) != nil || c.hasUnselectedFile(q.Failure) {
		return
	}
	if q.Cause.Unshrunk && c.knowsSymptom(q.Failure) || c.ledger.Judge(q.Occurrence).State != finding.New {
		return
	}
	path := c.searcher.Path(q.Failure)
	c.draftDirs = append(c.draftDirs, missingDirs(filepath.Dir(path))...)
	if !c.takeOverDraft(q.Failure) {
		c.create(q.Failure)
	}
	if q.SaveErr != nil {
		return // The error will recur after shrinking.
	}
	c.supersedeDraft(q)
	q.draft, q.draftName, c.drafted[draftTopic(q.Failure)] = q.File, c.searcher.Path(q.Failure), q
	q.unsavedCommand, q.draftCause = q.Command, q.Cause
	c.noteSaved(q.Failure)
}

// draftTopic returns the set of failures for which the draft of f stands until f has been investigated.
func draftTopic[C any](f *Failure[C]) topic {
	test, _, _ := strings.Cut(f.Scope.Test, "/")
	return topic{cause: f.Cause.Symptom(), pkg: f.Package, test: test}
}

// unshrunkDraftFor returns an earlier failure with the symptom and the test of q whose shrinking has ended before its
// cause was known, or nil.
func (c *Campaign[C]) unshrunkDraftFor(q *inquiry[C]) *inquiry[C] {
	earlier := c.drafted[draftTopic(q.Failure)]
	if earlier == nil || !earlier.isSettled || !earlier.Cause.Unshrunk || earlier.File == "" {
		return nil
	}
	return earlier
}

// supersedeDraft removes the file of such an earlier failure, if it has the cause of q, which has just been saved.
func (c *Campaign[C]) supersedeDraft(q *inquiry[C]) {
	earlier := c.unshrunkDraftFor(q)
	if earlier == nil || q.Cause.Unshrunk || c.Base != nil || !areAlike(c.Judge(q.Occurrence), earlier.Finding) {
		return
	}
	c.withinGrace(func(ctx context.Context) {
		if earlier.File == earlier.draft && c.searcher.HasCause(ctx, earlier.Failure, q.Cause) {
			c.removeDraft(earlier)
		}
	})
}

// missingDirs returns dir and its parents, as far as they do not exist. The outermost comes first.
func missingDirs(dir string) []string {
	if _, err := os.Lstat(dir); !os.IsNotExist(err) || dir == filepath.Dir(dir) {
		return nil
	}
	return append(missingDirs(filepath.Dir(dir)), dir)
}

// removeDraft removes the draft of a failure that turns out to need no file. It may have none.
func (c *Campaign[C]) removeDraft(q *inquiry[C]) {
	if q.draft == "" {
		return
	}
	if err := os.Remove(q.draft); err == nil || os.IsNotExist(err) {
		c.removedDrafts = append(c.removedDrafts, q.draft)
		q.draft, q.File, q.Saving, q.Command = "", "", NotSaved, q.unsavedCommand
	}
}

// removeEmptyDirs removes the directories that were created only for drafts that are gone.
func (c *Campaign[C]) removeEmptyDirs() {
	for _, dir := range slices.Backward(c.draftDirs) {
		_ = os.Remove(dir) // This fails if it has a file.
	}
}

// checkpoint saves the progress of shrinking. It ignores errors, which recur when the result is saved.
func (c *Campaign[C]) checkpoint(q *inquiry[C]) {
	if q.draft != "" {
		_, _ = c.rewrite(q.Failure, q.draft, recordOf(q.Failure))
	}
}

// keepsFile reports whether q is the failure of the file whose replay it is, so that it is not new.
func (c *Campaign[C]) keepsFile(q *inquiry[C]) bool {
	s := q.file
	switch {
	case s == nil:
		return false
	case s.Cause.IsZero() || s.Cause.Unshrunk || s.Cause.Covers(q.Cause):
		return true
	}
	// The cause has changed. An acceptance does not follow, because this may as well be another bug. Nor does the file
	// go to a finding that is known, which would end the search for its own.
	return q.Renamed && !s.ReadOnly && s.Known == "" && !c.ReplayOnly && (s.Accepted == "" || c.Accept != "") &&
		c.ledger.Judge(q.Occurrence).State != finding.Known
}

// store gives an investigated failure the file that it needs, if any.
func (c *Campaign[C]) store(q *inquiry[C]) {
	if c.keepsFile(q) {
		c.confirmFile(q)
		return
	}
	if s := q.file; s != nil {
		s.shown, s.doubt = false, failsOtherwise
		if q.Renamed && s.Accepted != "" {
			q.Note = "it may be the accepted finding in " + s.Path + " after an edit, or another bug"
			if c.AcceptCommand != nil {
				q.Note += "; if it is the same, run: " + c.AcceptCommand(&s.Saved)
			}
		}
	}
	state := c.ledger.Judge(q.Occurrence).State
	isExcused := state == finding.Known || state == finding.Preexisting
	needsFile := !isExcused || c.Accept != "" && c.ledger.NeedsAcceptance(q.Occurrence)
	switch outdated := c.outdatedFileOf(q.Failure); {
	case c.ReplayOnly && (c.Accept == "" || c.AcceptsOnlyReplayed):
	case q.uncompared && c.DropsUncompared:
		c.removeDraft(q)
	case c.sharesFile(q), q.IsRate() && q.File != "":
	case q.draft != "" && !needsFile:
		c.removeDraft(q)
	case q.draft != "":
		c.replaceDraft(q)
	case q.NeedsNoFile && (c.Accept == "" || !c.ledger.NeedsAcceptance(q.Occurrence)):
	case outdated != nil:
		c.refresh(q.Failure, outdated, outdated.Record)
	case c.hasFile(q.Failure), c.Accept == "" && c.hasUnselectedFile(q.Failure):
	case needsFile:
		c.create(q.Failure)
		c.noteSaved(q.Failure)
	}
}

// confirmFile records that a saved file has reproduced its failure, and updates the file if it lacks something.
func (c *Campaign[C]) confirmFile(q *inquiry[C]) {
	s := q.file
	q.File, q.Saving = s.Path, Replayed
	record, getsCause := s.Record, !s.Cause.Covers(q.Cause) || s.Cause.Unshrunk
	if getsCause {
		c.ledger.Forget(s.Saved)
		if q.Renamed {
			s.Accepted = ""
		}
		cause := q.Cause
		if s.Cause.Unshrunk && !cause.Unshrunk && !s.Unreported && !c.ledger.HasFile(cause) {
			cause.FirstID = s.Cause.ID()
		}
		s.Cause, s.Scope = cause, recordOf(q.Failure).Scope
		c.ledger.Register(s.Saved)
		if s.Accepted == "" {
			record = s.Record
		}
	}
	isSmaller := q.shrunk && getsCause && s.Accepted == ""
	isReplaced := q.Replaces && s.Accepted == ""
	if isReplaced {
		record.Origin = q.Origin
	}
	if !s.ReadOnly && !c.ReplayOnly && (isSmaller || isReplaced || c.Refresh && q.Outdated) {
		c.refresh(q.Failure, s, record)
	}
}

// outdatedFileOf returns a file of the test of f that is about f but has not reproduced it, if such files are to be
// refreshed.
func (c *Campaign[C]) outdatedFileOf(f *Failure[C]) *savedCase[C] {
	if !c.Refresh || c.ReplayOnly {
		return nil
	}
	dir := filepath.Dir(c.searcher.Path(f))
	for _, s := range c.saved {
		isAbout := s.Package == f.Package && s.Cause.Covers(f.Cause) && filepath.Dir(s.Path) == dir
		// The case of a failure that the file's acceptance does not cover needs a file of its own.
		if isAbout && !s.shown && !s.notRun && !s.ReadOnly && (s.Accepted != "") == (c.Judge(f.Occurrence).Reason != "") {
			return s
		}
	}
	return nil
}

// hasFile reports whether another failure with the cause and the state of f has a file that reproduces it. Shrinking
// can lead two failures to one cause.
func (c *Campaign[C]) hasFile(f *Failure[C]) bool {
	for _, other := range c.recorded {
		if other == f || other.stage == examining { // A worker is changing the latter.
			continue
		}
		if other.File != "" && other.Cause.Covers(f.Cause) && c.topicOf(other) == c.topicOf(f) {
			return true
		}
	}
	return false
}

// hasUnselectedFile reports whether a file of the test of f is about f, and may well reproduce it: the user has not
// asked for its replay.
func (c *Campaign[C]) hasUnselectedFile(f *Failure[C]) bool {
	dir := filepath.Dir(c.searcher.Path(f))
	return slices.ContainsFunc(c.savedCauses, func(s finding.Saved) bool {
		return !c.isSelected(s.Path) && s.Accepted == "" && s.Cause.Covers(f.Cause) && filepath.Dir(s.Path) == dir
	})
}

// refresh replaces the case in a saved file with that of f.
func (c *Campaign[C]) refresh(f *Failure[C], s *savedCase[C], record finding.Record) {
	f.File, s.shown = s.Path, true
	var changed bool
	changed, f.SaveErr = c.rewrite(f, s.Path, record)
	switch {
	case changed:
		f.Saving = Refreshed
	case f.SaveErr == nil:
		f.Saving = Replayed
	}
}

// rewrite writes f to a file that exists. It reads that file first, since people may have added notes.
func (c *Campaign[C]) rewrite(f *Failure[C], path string, record finding.Record) (changed bool, err error) {
	old, _ := finding.Read(path) // without it there are no notes to keep
	text, err := c.encode(f, File{Path: path, Record: record, Old: old.Text})
	if err != nil || text == old.Text {
		return false, err
	}
	err = safefile.Replace(path, text)
	return err == nil, err
}

// encode returns the text of the file for f, which records the surroundings of that run.
func (c *Campaign[C]) encode(f *Failure[C], file File) (string, error) {
	if s, ok := c.Subject.(Surrounded[C]); ok {
		file.Record.Surroundings = s.SurroundingsOf(f)
	}
	text, err := c.searcher.Encode(f, file)
	return finding.MaskComments(text), err
}

// create writes f to a new file. If that fails, f gets the text, so that the finding is not lost.
func (c *Campaign[C]) create(f *Failure[C]) {
	if c.searcher == nil { // A replay has shown another failure than that of its file, and is to accept it.
		f.File, f.SaveErr = "", fmt.Errorf("%s has no file, and a replay saves none (gyre shrink does)", f.Cause)
		return
	}
	path := c.searcher.Path(f)
	text, err := c.encode(f, File{Path: path, Record: recordOf(f)})
	f.File, f.Saving, f.UnsavedFile, f.UnsavedText = "", NotSaved, "", ""
	if err == nil {
		f.File, err = finding.Save(path, text)
	}
	f.SaveErr = err
	if err != nil {
		f.UnsavedFile, f.UnsavedText = path, text
		return
	}
	f.Saving = NewlySaved
	c.removedDrafts = slices.DeleteFunc(c.removedDrafts, func(removed string) bool { return removed == f.File })
}

// replaceDraft saves a shrunk failure in the place of its draft. If files are named after their cause, which shrinking
// has completed, the file gets another name.
func (c *Campaign[C]) replaceDraft(q *inquiry[C]) {
	if c.isRecorded[topic{cause: q.Cause.String(), pkg: q.Package, test: q.Scope.Test}] ||
		q.draftCause.Covers(q.Cause) || c.searcher.Path(q.Failure) == q.draftName {
		q.File = q.draft
		_, q.SaveErr = c.rewrite(q.Failure, q.draft, recordOf(q.Failure))
		c.noteSaved(q.Failure)
		return
	}
	c.create(q.Failure)
	if q.SaveErr == nil {
		_ = os.Remove(q.draft) // another shard with the same finding may have removed it
	}
	c.noteSaved(q.Failure)
}

// noteSaved tells Campaign.Saved of the file of f, or notes that it could not be written.
func (c *Campaign[C]) noteSaved(f *Failure[C]) {
	err := f.SaveErr
	if err == nil && c.Saved != nil {
		err = c.Saved(f)
	}
	if err != nil {
		c.report.SaveErrors = append(c.report.SaveErrors, err)
	}
}
