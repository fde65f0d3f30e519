package finding

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"gyre/internal/cli"
	"gyre/internal/redact"
)

// This file decides which failures an acceptance covers, and is the only code that writes one.

// reason returns why the finding in the file is known, or "" if it is not.
func (s *Saved) reason() string { return cmp.Or(s.Accepted, s.Known) }

// isWiderThan reports whether the file is of an earlier release, and says less about o than a new one would.
func (s *Saved) isWiderThan(o *Occurrence) bool {
	return s.Cause.IsLegacy() && (o.Scope != Scope{} || s.Cause.asSaved().String() != o.Cause.unmasked().String())
}

// excuses reports whether the file, which is about the cause of o, makes o known.
func (s *Saved) excuses(o *Occurrence) bool {
	switch {
	case s.reason() == "", o.Worsened:
		return false
	case s.Cause.IsLegacy():
		return !o.BeyondLegacy
	}
	return o.Scope == Scope{} || slices.ContainsFunc(s.Scope, func(scope Scope) bool { return scope.covers(o.Scope) })
}

// isOfOtherTest reports whether the file was saved for a failure in another test or subtest than that of o.
func (s *Saved) isOfOtherTest(o *Occurrence) bool {
	return len(s.Scope) > 0 && !slices.ContainsFunc(s.Scope, func(scope Scope) bool { return scope.Names(o.Scope.Test) })
}

// Masks reports whether o only looks like the failure in the file s: it is excused in its test, while s is not accepted
// and was saved for another.
func (l *Ledger) Masks(o Occurrence, s Saved) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.masks(l.merged(&o), &s)
}

func (l *Ledger) masks(seen *sighting, s *Saved) bool {
	return s.reason() == "" && s.isOfOtherTest(&seen.Occurrence) && l.judge(seen).State == Known
}

// filesOf returns the saved files that are about o, those of this release first. They are in the package of its test.
// Only an acceptance of an earlier release counts in other packages too, as it did then. The caller holds l.mu.
func (l *Ledger) filesOf(o *Occurrence) (files []*Saved) {
	if o.IsRate() {
		return nil
	}
	candidates := l.files[o.Cause.String()]
	for _, earlier := range o.Cause.earlierForms() {
		candidates = slices.Concat(candidates, l.files[earlier.String()])
	}
	for _, s := range candidates {
		if s.Package == o.Package && !s.isWiderThan(o) {
			files = append(files, s)
		}
	}
	for _, s := range l.legacy {
		if !s.isWiderThan(o) || !s.Cause.Covers(o.Cause) {
			continue
		}
		if s.Package == o.Package || s.Accepted != "" && o.Cause.hasLegacySymptom(s.Cause.legacy) {
			files = append(files, s)
		}
	}
	return files
}

// judge derives the finding of the failures at one site from the saved files. The caller holds l.mu.
func (l *Ledger) judge(s *sighting) Finding {
	o := &s.Occurrence
	f := Finding{
		State: New, Cause: o.Cause.String(), Summary: oneLine(redact.Text(o.Summary)), Rank: o.Rank, Delay: o.Delay,
		Command: o.Command, Subjects: slices.Clone(s.subjects), Files: slices.Clone(s.files), Reason: oneLine(o.Known),
	}
	files := l.filesOf(o)
	for _, file := range files {
		f.Files = addSorted(f.Files, file.Path)
	}
	isOld := o.OnBase && !o.UnderGoTest
	excuse, unaccepted := l.excuseOf(o, files), slices.IndexFunc(files, func(file *Saved) bool {
		return file.reason() == "" && !file.Unreported && !(file.Untracked && isOld)
	})
	switch {
	case excuse != nil: // The finding has the cause of its file, so that one of an earlier release keeps its ID.
		f.State, f.Cause, f.Reason = Known, excuse.Cause.textFor(o.Cause), excuse.reason()
		f.LacksAcceptance = excuse.Accepted == ""
	case o.Known != "":
		f.State, f.LacksAcceptance = Known, true
	case unaccepted >= 0:
		f.State, f.Cause = StillFailing, files[unaccepted].Cause.textFor(o.Cause)
	case o.IsRate() && l.isUnaccepted(o.File):
		f.State = StillFailing
	case isOld:
		f.State = Preexisting
	}
	tolerated := o.Rank == Timing && l.Timing == TimingWarn && !o.UnderGoTest || o.OnlyWarns
	f.ID, f.Fails = l.idOf(f.Cause), (f.State == New || f.State == StillFailing) && !tolerated
	f.Notes = append(slices.Clone(o.Counts), l.notes(o, files, excuse)...)
	if f.State == Preexisting && slices.ContainsFunc(files, func(file *Saved) bool { return file.Untracked }) {
		f.Notes = append(f.Notes, "an earlier run has saved it: remove that file, which fails the run once it is committed")
	}
	return f
}

// isUnaccepted reports whether the file at path was saved before, and has no excuse. The caller holds l.mu.
func (l *Ledger) isUnaccepted(path string) bool {
	for _, files := range l.files {
		if slices.ContainsFunc(files, func(s *Saved) bool { return s.Path == path && s.reason() == "" && !s.Unreported }) {
			return true
		}
	}
	return false
}

// excuseOf returns the one of files that makes o known, or nil. It prefers a file of this release, then one that
// a person has accepted, and then the greatest reason, so that the order of the files does not matter.
func (l *Ledger) excuseOf(o *Occurrence, files []*Saved) (excuse *Saved) {
	for _, s := range files {
		if s.excuses(o) && (excuse == nil || s.isWiderThan(o) == excuse.isWiderThan(o) &&
			cmp.Or(cmp.Compare(s.Accepted, excuse.Accepted), cmp.Compare(s.Known, excuse.Known)) > 0) {
			excuse = s
		}
	}
	return excuse
}

// notes returns what the list of findings says about the excuse of o, or about its lack of one.
func (l *Ledger) notes(o *Occurrence, files []*Saved, excuse *Saved) (notes []string) {
	var accepted []string
	for _, file := range files {
		for _, scope := range file.Scope {
			if file.Accepted != "" {
				accepted = addSorted(accepted, scope.Test)
			}
		}
	}
	switch {
	case excuse != nil && excuse.isWiderThan(o) && !excuse.ReadOnly && excuse.Accepted != "" && l.AcceptCommand != nil:
		notes = append(notes, "this acceptance is from an earlier release, and covers other failures of the same check; "+
			"to narrow it, run: "+l.AcceptCommand(excuse))
	case excuse != nil, o.Worsened:
	case slices.ContainsFunc(accepted, func(test string) bool { return redact.IsTest(test, o.Scope.Test) }):
		notes = append(notes, "it was accepted while "+o.Scope.Test+" passed under the default schedule, which now fails")
	case len(accepted) > 0:
		notes = append(notes, "it is accepted for "+cli.Few(accepted)+", but not for "+o.Scope.Test)
	}
	if o.UnderGoTest {
		notes = append(notes, "it fails under plain go test too")
	} else if o.Base != "" {
		notes = append(notes, o.Base)
	}
	if o.Note != "" && excuse == nil {
		notes = append(notes, o.Note)
	}
	return notes
}

// NeedsAcceptance reports whether Accept would write an acceptance for o, and so needs a file that reproduces it.
func (l *Ledger) NeedsAcceptance(o Occurrence) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.needsAcceptance(l.merged(&o))
}

// needsAcceptance reports whether the failures at a site lack an excuse, have one only because of where their file
// lies, or have an acceptance of an earlier release that can be narrowed. The caller holds l.mu.
func (l *Ledger) needsAcceptance(s *sighting) bool {
	if !l.mayAccept(s) {
		return false
	}
	if excuse := l.excuseOf(&s.Occurrence, l.filesOf(&s.Occurrence)); excuse != nil {
		return !excuse.ReadOnly && (excuse.Accepted == "" || excuse.isWiderThan(&s.Occurrence))
	}
	state := l.judge(s).State
	return (state == New || state == StillFailing) && !s.IsRate()
}

// mayAccept reports whether AcceptsOnly allows an acceptance of the failures at a site. The caller holds l.mu.
func (l *Ledger) mayAccept(s *sighting) bool {
	isNamed := func(file *Saved) bool { return l.AcceptsOnly(file.Path) && !file.isOfOtherTest(&s.Occurrence) }
	return l.AcceptsOnly == nil || slices.ContainsFunc(s.files, l.AcceptsOnly) ||
		slices.ContainsFunc(l.filesOf(&s.Occurrence), isNamed)
}

// An acceptance is what Accept writes for one cause in one package.
type acceptance struct {
	Record
	pkg      string
	files    []string // the reproducers that get it
	replaces []*Saved // the acceptances of earlier releases that it narrows
}

// Accept marks the failures that are new or still failing as known, and writes the reason and their scope into their
// reproducers. An acceptance of an earlier release keeps its reason, and is narrowed to the failures that it has
// covered in this command. A finding whose acceptance could not be written to any file stays as it was, because the
// next run would not know of it.
func (l *Ledger) Accept(reason string) error {
	if err := CheckReason(reason); err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	acceptances := l.planAcceptances(redact.Variables(reason))
	var errs []error
	for _, a := range acceptances {
		errs = append(errs, l.write(a))
	}
	if err := errors.Join(errs...); err != nil {
		return err
	}
	for _, a := range acceptances {
		for _, wide := range a.replaces {
			errs = append(errs, l.withdraw(wide))
		}
	}
	return errors.Join(errs...)
}

// planAcceptances groups the failures that need an acceptance by their cause and package. The caller holds l.mu.
func (l *Ledger) planAcceptances(reason string) (all []*acceptance) {
	byCause := map[site]*acceptance{}
	for _, s := range l.sightings() {
		if !l.needsAcceptance(s) {
			continue
		}
		key := site{cause: s.Cause.String(), pkg: s.Package}
		if byCause[key] == nil {
			byCause[key] = &acceptance{Record: Record{Cause: s.Cause, Accepted: reason}, pkg: s.Package}
			all = append(all, byCause[key])
		}
		a := byCause[key]
		if s.Scope != (Scope{}) {
			a.Scope = append(a.Scope, s.Scope.Masked())
		}
		for _, path := range s.files {
			a.files = addSorted(a.files, path)
		}
		for _, file := range l.filesOf(&s.Occurrence) {
			switch wide := file.isWiderThan(&s.Occurrence); {
			case file.ReadOnly:
				a.files = slices.DeleteFunc(a.files, func(path string) bool { return path == file.Path })
			case wide && file.Accepted != "" && file.excuses(&s.Occurrence):
				a.Accepted, a.replaces = file.Accepted, append(a.replaces, file)
			case !wide && file.Accepted == "" && !file.isOfOtherTest(&s.Occurrence):
				a.files = addSorted(a.files, file.Path)
			}
		}
	}
	return all
}

// write writes an acceptance into its files. The caller holds l.mu.
func (l *Ledger) write(a *acceptance) error {
	switch {
	case a.Cause.Unshrunk:
		return fmt.Errorf("cannot accept a finding before it is shrunk (run again, with more time): %s", a.Cause)
	case a.Cause.IsZero(): // Such a file would excuse whatever its replay shows.
		return errors.New("cannot accept a failure that has no cause")
	case len(a.files) == 0:
		return fmt.Errorf("cannot accept a finding that is not saved: %s", a.Cause)
	}
	var errs []error
	for _, path := range a.files {
		old := Saved{Source: Source{Path: path}}
		record, err := updateRecord(path, func(r *Record) {
			old.Record, *r = *r, a.extending(*r)
		})
		if err == nil {
			l.forget(&old)
			l.register(&Saved{Source: Source{Path: path, Package: a.pkg}, Record: record})
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// extending returns the record of a file that had the record old and gets the acceptance a. What the file has accepted
// for the same cause stays accepted.
func (a *acceptance) extending(old Record) Record {
	r := Record{Cause: a.Cause, Scope: slices.Clone(a.Scope), Accepted: a.Accepted, Surroundings: old.Surroundings}
	r.Origin = old.Origin
	r.Cause.FirstID, r.Cause.DecidedIn, r.Cause.Window = old.Cause.FirstID, old.Cause.DecidedIn, old.Cause.Window
	if old.Accepted != "" && !old.Cause.IsLegacy() && old.Cause.Covers(a.Cause) {
		for _, scope := range old.Scope {
			if !slices.ContainsFunc(r.Scope, func(s Scope) bool { return s.covers(scope) }) {
				r.Scope = append(r.Scope, scope)
			}
		}
	}
	slices.SortFunc(r.Scope, func(x, y Scope) int { return cmp.Compare(x.Test, y.Test) })
	r.Scope = slices.Compact(r.Scope) // Two names may differ only in their credentials.
	return r
}

// withdraw removes the acceptance from a file of an earlier release, unless a narrower one has taken its place there.
// It leaves alone the file of a package whose tests have not shown the failure, since they may not have run. The caller
// holds l.mu.
func (l *Ledger) withdraw(wide *Saved) error {
	showsIt := func(s *sighting) bool { return s.Package == wide.Package && wide.Cause.Covers(s.Cause) }
	if !slices.Contains(l.legacy, wide) || !slices.ContainsFunc(l.sightings(), showsIt) {
		return nil
	}
	_, err := updateRecord(wide.Path, func(r *Record) { r.Accepted = "" })
	if err == nil {
		wide.Accepted = ""
	}
	return err
}
