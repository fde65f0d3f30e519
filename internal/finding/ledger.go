package finding

import (
	"cmp"
	"slices"
	"sync"
	"time"
)

// An Occurrence is one failure, found by a search or by replaying a reproducer.
type Occurrence struct {
	Cause   Cause
	Subject string // the test or scenario that failed, for people
	Summary string // what happened, in one line for people; if it is empty, lists show Cause
	Rank    Rank
	Delay   time.Duration // for the rank Timing, the smallest delay that suffices
	File    string        // the reproducer, or empty if none was saved
	Command string        // the command that reproduces the failure

	// Known, unless it is empty, is why the failure is excused without a file, as a documented bug of the model is.
	Known string
	// Base says what a comparison with the base of the change has shown, and OnBase that this excuses the failure.
	Base   string
	OnBase bool
	// Worsened means that the failure is accepted, but clearly more frequent than on the base. That voids the acceptance.
	Worsened bool
	Note     string // anything else that the list of findings should say

	// Counts, unless it is nil, makes the failure a rate that has risen, and has a line for each group of runs that
	// shows this. File is then only an example, with a cause of its own. No file excuses a rate, nor can it be accepted.
	Counts []string
	// Package is the directory of a Go test's package, or another name for a set of files. Only the files of that set
	// count for the failure.
	Package string

	// These apply only to Go tests.
	Scope       Scope
	UnderGoTest bool // the test fails under plain go test too, which only an acceptance excuses
	OnlyWarns   bool // the check is a guess of Gyre's
	// BeyondLegacy means that an earlier release could not accept this failure, so its acceptances do not apply.
	BeyondLegacy bool
}

// IsRate reports whether the failure is a rate that has risen.
func (o *Occurrence) IsRate() bool { return o.Counts != nil }

// A Replay is the result of replaying a reproducer that did not show its finding.
type Replay int

const (
	// Diverged means that the run could not follow the reproducer, or that it is not known whether it did. This is the
	// zero value, because it claims the least.
	Diverged Replay = iota
	// Passed means that the run followed the reproducer to its end without the failure, and that a complete search
	// around it did not find the failure either.
	Passed
)

// A Ledger collects what one command learns about findings. The result does not depend on the order of the calls,
// except that Register must precede the calls that concern the same cause. The zero Ledger is empty and ready to use.
// It is safe for concurrent use.
type Ledger struct {
	// Set these before the first call.
	Timing TimingPolicy
	// AcceptCommand returns the command that accepts the failure in a saved file, and no other. It may be nil.
	AcceptCommand func(file *Saved) string
	// AcceptsOnly, unless it is nil, limits Accept to the failures of the files for which it returns true.
	AcceptsOnly func(path string) bool

	mu     sync.Mutex
	files  map[string][]*Saved // the reproducers that existed when the command began, by the text of their cause
	legacy []*Saved            // those of them whose cause may cover others
	sites  map[site]*sighting
	passed map[string]*passedReplays // by the text of their cause
}

// A site is a cause in one test. The failures at a site are excused or not together.
type site struct{ cause, pkg, test, unmasked string }

// siteOf returns the site of o. A file of an earlier release is only about the failures with its own credentials, so
// those have a site of their own. The caller holds l.mu.
func (l *Ledger) siteOf(o *Occurrence) site {
	s := site{cause: o.Cause.String(), pkg: o.Package, test: o.Scope.Test}
	needsCredentials := func(file *Saved) bool { return file.Cause.asSaved().String() != s.cause }
	if o.Cause.Unmasked != "" && slices.ContainsFunc(l.filesOf(o), needsCredentials) {
		s.unmasked = o.Cause.Unmasked
	}
	return s
}

// A sighting sums up the failures at one site.
type sighting struct {
	Occurrence // the one that takes the least to provoke, with the flags and notes of all
	files      []string
	subjects   []string
}

// passedReplays sums up the replays that did not show their finding.
type passedReplays struct {
	diverged bool // one of them had the result Diverged
	reason   string
	files    []string
	subjects []string
}

// Register tells the ledger of a reproducer that was saved before this command, whether or not it will be replayed. It
// replaces what the ledger knew of that file. It ignores a file that records no cause, since only a replay can tell
// what such a file shows.
func (l *Ledger) Register(s Saved) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.register(&s)
}

func (l *Ledger) register(s *Saved) {
	if s.Cause.IsZero() {
		return
	}
	if l.files == nil {
		l.files = map[string][]*Saved{}
	}
	text, samePath := s.Cause.asSaved().String(), func(old *Saved) bool { return old.Path == s.Path }
	l.files[text] = append(slices.DeleteFunc(l.files[text], samePath), s)
	l.legacy = slices.DeleteFunc(l.legacy, samePath)
	if s.Cause.IsLegacy() && s.Cause.Notation != Plain {
		l.legacy = append(l.legacy, s)
	}
}

// Forget undoes Register, for a file that is about to get another cause.
func (l *Ledger) Forget(s Saved) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.forget(&s)
}

func (l *Ledger) forget(s *Saved) {
	text, samePath := s.Cause.asSaved().String(), func(old *Saved) bool { return old.Path == s.Path }
	if files := l.files[text]; files != nil {
		l.files[text] = slices.DeleteFunc(files, samePath)
	}
	l.legacy = slices.DeleteFunc(l.legacy, samePath)
}

// NotReproduced records that neither replaying the saved reproducer s in the given test or scenario, nor running
// variants of it, showed its finding. result says whether that proves a fix. It returns the ID of the finding.
func (l *Ledger) NotReproduced(s Saved, subject string, result Replay) (id string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	text := cmp.Or(s.Cause.String(), oneLine("the failure saved in "+s.Path))
	if l.passed == nil {
		l.passed = map[string]*passedReplays{}
	}
	if l.passed[text] == nil {
		l.passed[text] = &passedReplays{}
	}
	p := l.passed[text]
	// Of several reasons the greatest wins, so that the choice does not depend on the order of the calls.
	p.diverged, p.reason = p.diverged || result == Diverged, max(p.reason, s.reason())
	p.files, p.subjects = addSorted(p.files, s.Path), addSorted(p.subjects, subject)
	return l.idOf(text)
}

// idOf returns the ID of the finding whose cause has the given text. One that was first reported unshrunk keeps the ID
// that it had then, unless another finding has that too. The caller holds l.mu.
func (l *Ledger) idOf(text string) string {
	i := slices.IndexFunc(l.files[text], func(s *Saved) bool { return s.Cause.FirstID != "" })
	if i < 0 {
		return ID(text)
	}
	unshrunk := l.files[text][i].Cause
	unshrunk.Needs, unshrunk.Unshrunk = nil, true
	id, isTaken := unshrunk.ID(), l.passed[unshrunk.String()] != nil
	for site := range l.sites {
		isTaken = isTaken || site.cause == unshrunk.String()
	}
	for other, files := range l.files {
		isTaken = isTaken || other != text && slices.ContainsFunc(files, func(s *Saved) bool { return s.Cause.FirstID == id })
	}
	if isTaken || id != unshrunk.FirstID {
		return ID(text)
	}
	return id
}

// HasFile reports whether a saved file records a cause.
func (l *Ledger) HasFile(c Cause) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.files[c.String()]) > 0
}

// Observe records a failure. It may be called again for the same failure, for example with its file once that has been
// saved.
func (l *Ledger) Observe(o Occurrence) {
	if l.Ignores(&o) {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.sites == nil {
		l.sites = map[site]*sighting{}
	}
	s := l.merged(&o)
	s.files, s.subjects = addSorted(s.files, o.File), addSorted(s.subjects, o.Subject)
	l.sites[l.siteOf(&o)] = s
}

// Ignores reports whether a failure is a timing assumption of which the user does not want to hear.
func (l *Ledger) Ignores(o *Occurrence) bool {
	return o.Rank == Timing && l.Timing == TimingOff && !o.UnderGoTest
}

// merged returns what the ledger would know about the site of o if it observed o. The caller holds l.mu.
func (l *Ledger) merged(o *Occurrence) *sighting {
	old := l.sites[l.siteOf(o)]
	if old == nil {
		return &sighting{Occurrence: *o}
	}
	s := *old
	if compareOccurrences(o, &old.Occurrence) <= 0 {
		s.Occurrence = *o
	}
	s.Scope.ByDefault = o.Scope.ByDefault || old.Scope.ByDefault
	s.UnderGoTest, s.BeyondLegacy = o.UnderGoTest || old.UnderGoTest, o.BeyondLegacy || old.BeyondLegacy
	s.Base, s.OnBase = max(o.Base, old.Base), o.OnBase || old.OnBase
	s.Worsened = o.Worsened || old.Worsened
	s.Known, s.Note = max(o.Known, old.Known), max(o.Note, old.Note)
	return &s
}

// compareOccurrences puts the occurrence that takes less to provoke first. Among equals it prefers one that has a
// command, then one that has a file, since that is the one that reports explain, and then the alphabet decides.
func compareOccurrences(a, b *Occurrence) int {
	hasCommand := func(o *Occurrence) int { return min(len(o.Command), 1) }
	hasFile := func(o *Occurrence) int { return min(len(o.File), 1) }
	return cmp.Or(cmp.Compare(a.Rank, b.Rank), cmp.Compare(a.Delay, b.Delay), hasCommand(b)-hasCommand(a),
		hasFile(b)-hasFile(a), cmp.Compare(a.Subject, b.Subject), cmp.Compare(a.Summary, b.Summary),
		cmp.Compare(a.Command, b.Command))
}

// addSorted adds a non-empty name to a sorted set.
func addSorted(set []string, name string) []string {
	at, present := slices.BinarySearch(set, name)
	if present || name == "" {
		return set
	}
	return slices.Insert(set, at, name)
}

// Judge returns the finding that o would be if it were the only failure with its cause, but for those in the same test.
// It does not record o.
func (l *Ledger) Judge(o Occurrence) Finding {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.judge(l.merged(&o))
}

// Occurred reports whether a failure has been observed that the reproducer s is about.
func (l *Ledger) Occurred(s Saved) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, seen := range l.sites {
		if seen.Package == s.Package && s.Cause.Covers(seen.Cause) && !l.masks(seen, &s) {
			return true
		}
	}
	return false
}

// Findings returns all findings in the order of reports. Those that need attention come first: rates, and then the
// others by rank, so that timing assumptions are the last of them. Pre-existing, known, stale and fixed ones follow.
func (l *Ledger) Findings() []Finding {
	l.mu.Lock()
	defer l.mu.Unlock()
	byID, occurred, rates := map[string]*Finding{}, map[string]bool{}, map[string]int{}
	for _, s := range l.sightings() {
		f := l.judge(s)
		byID[f.ID], occurred[s.Cause.String()] = combine(byID[f.ID], f), true
		rates[f.ID] = min(len(s.Counts), 1)
		for _, file := range l.filesOf(&s.Occurrence) {
			occurred[file.Cause.String()] = true
		}
	}
	all := []Finding{}
	for _, f := range byID {
		all = append(all, *f)
	}
	for text, p := range l.passed {
		if occurred[text] {
			continue
		}
		f := Finding{ID: l.idOf(text), State: Fixed, Cause: text, Reason: p.reason}
		f.Subjects, f.Files = slices.Clone(p.subjects), slices.Clone(p.files)
		if p.diverged { // one reproducer that was not followed leaves doubt, however many others pass
			f.State = Stale
		}
		all = append(all, f)
	}
	slices.SortFunc(all, func(a, b Finding) int {
		return cmp.Or(cmp.Compare(section(a.State), section(b.State)), rates[b.ID]-rates[a.ID], compareFindings(a, b))
	})
	return all
}

// sightings returns all sightings, the easiest to provoke first. The caller holds l.mu.
func (l *Ledger) sightings() (all []*sighting) {
	for _, s := range l.sites {
		all = append(all, s)
	}
	slices.SortFunc(all, func(a, b *sighting) int {
		x, y := l.siteOf(&a.Occurrence), l.siteOf(&b.Occurrence)
		return cmp.Or(compareOccurrences(&a.Occurrence, &b.Occurrence),
			cmp.Compare(x.cause, y.cause), cmp.Compare(x.pkg, y.pkg), cmp.Compare(x.test, y.test),
			cmp.Compare(x.unmasked, y.unmasked))
	})
	return all
}

// combine returns the finding that consists of sum, which may be nil, and of its failures in one more test, f. The test
// in which the finding is least excused decides its state and its description.
func combine(sum *Finding, f Finding) *Finding {
	if sum == nil {
		return &f
	}
	worse, other := sum, &f
	if f.Fails != sum.Fails && f.Fails || f.Fails == sum.Fails && position(f.State) < position(sum.State) {
		worse, other = other, worse
	}
	// The notes say to which tests an acceptance does not apply.
	const maxNotes = 5
	for _, note := range other.Notes {
		if worse.Fails == other.Fails && !slices.Contains(worse.Notes, note) && len(worse.Notes) < maxNotes {
			worse.Notes = append(worse.Notes, note)
		}
	}
	for _, name := range other.Subjects {
		worse.Subjects = addSorted(worse.Subjects, name)
	}
	for _, name := range other.Files {
		worse.Files = addSorted(worse.Files, name)
	}
	return worse
}

// Absorb adds to f another finding that is the same bug, and is excused no more and no less.
func (f *Finding) Absorb(other Finding) {
	if other.State == StillFailing {
		f.State = StillFailing
	}
	if other.Title() != f.Title() {
		other.Notes = append([]string{"it also causes " + other.Title()}, other.Notes...)
	}
	other.State = f.State
	*f = *combine(f, other)
}

// position returns the place of a state in reports.
func position(s State) int { return slices.Index(States, s) }

// section is like position, but new and still failing findings share one, in which the rank matters more.
func section(s State) int { return max(position(s), position(StillFailing)) }

func compareFindings(a, b Finding) int {
	return cmp.Or(cmp.Compare(a.Rank, b.Rank), cmp.Compare(a.Delay, b.Delay),
		cmp.Compare(position(a.State), position(b.State)), cmp.Compare(a.Cause, b.Cause))
}
