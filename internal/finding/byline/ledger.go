package byline

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"
)

// An Occurrence is one failure, found by a search or by replaying a reproducer.
type Occurrence struct {
	Cause   string // what identifies the finding
	Subject string // the test or scenario that failed
	Summary string // what happened, in one line for people; if it is empty, lists show Cause
	Rank    Rank
	Delay   time.Duration // for the rank Timing, the smallest delay that suffices
	File    string        // the reproducer, or empty if none was saved
	Command string        // the command that reproduces the failure
}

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
	Timing TimingPolicy // set before the first call

	mu      sync.Mutex
	entries map[string]*entry // by cause
}

// An entry holds the facts about one cause.
type entry struct {
	savedBefore bool   // a reproducer existed when the command began
	reason      string // why it is accepted, or empty
	files       []string
	subjects    []string

	easiest  *Occurrence // the occurrence that takes the least to provoke; nil if there was none
	passed   bool        // a replay had the result Passed
	diverged bool        // a replay had the result Diverged
}

// entryFor returns the entry of a cause, creating it if necessary. The caller holds l.mu.
func (l *Ledger) entryFor(cause string) *entry {
	cause = oneLine(cause)
	if l.entries == nil {
		l.entries = map[string]*entry{}
	}
	if l.entries[cause] == nil {
		l.entries[cause] = &entry{}
	}
	return l.entries[cause]
}

// Register tells the ledger of a reproducer that was saved before this command, whether or not it will be replayed. It
// ignores a file that records no cause, since only a replay can tell what such a file shows. To declare a cause known
// that has no file, such as a documented bug, leave Path empty and set Accepted.
func (l *Ledger) Register(s Saved) {
	if s.Cause == "" {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	e := l.entryFor(s.Cause)
	e.savedBefore = true
	// Of several reasons the greatest wins, so that the choice does not depend on the order of the calls.
	e.reason = max(e.reason, oneLine(s.Accepted))
	e.files = addSorted(e.files, s.Path)
}

// Reproduced records that replaying the saved reproducer s, or a variant of it, failed as o describes. If s records
// another cause, the failure is a finding of its own, and does not inherit the acceptance of s. Since it may have cut
// the run short, the replay then proves nothing about s, and counts as Diverged.
func (l *Ledger) Reproduced(s Saved, o Occurrence) {
	if s.Cause != "" && oneLine(s.Cause) != oneLine(o.Cause) {
		l.NotReproduced(s, o.Subject, Diverged)
		if o.File == s.Path { // that file remains the reproducer of its own cause
			o.File = ""
		}
		l.Observe(o)
		return
	}
	s.Cause = o.Cause // the file may record none
	l.Register(s)
	l.Observe(o)
}

// NotReproduced records that neither replaying the saved reproducer s in the given test or scenario, nor running
// variants of it, showed its finding. result says whether that proves a fix.
func (l *Ledger) NotReproduced(s Saved, subject string, result Replay) {
	s.Cause = cmp.Or(s.Cause, "the failure saved in "+s.Path)
	l.Register(s)
	l.mu.Lock()
	defer l.mu.Unlock()
	e := l.entryFor(s.Cause)
	e.subjects = addSorted(e.subjects, subject)
	if result == Passed {
		e.passed = true
	} else {
		e.diverged = true
	}
}

// Observe records a failure, and reports whether it is the first with its cause in this command. It may be called again
// for the same failure, for example with its file once it has been saved.
func (l *Ledger) Observe(o Occurrence) (first bool) {
	if o.Rank == Timing && l.Timing == TimingOff {
		return false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	e := l.entryFor(o.Cause)
	// Of all occurrences, the report shows the one that is easiest to reproduce.
	first = e.easiest == nil
	if first || compareOccurrences(&o, e.easiest) <= 0 {
		e.easiest = &o
	}
	e.subjects = addSorted(e.subjects, o.Subject)
	e.files = addSorted(e.files, o.File)
	return first
}

// compareOccurrences puts the occurrence that takes less to provoke first. Among equals it prefers one that has a
// command, and then the alphabet decides.
func compareOccurrences(a, b *Occurrence) int {
	hasCommand := func(o *Occurrence) int { return min(len(o.Command), 1) }
	return cmp.Or(cmp.Compare(a.Rank, b.Rank), cmp.Compare(a.Delay, b.Delay), hasCommand(b)-hasCommand(a),
		cmp.Compare(a.Subject, b.Subject), cmp.Compare(a.Summary, b.Summary), cmp.Compare(a.Command, b.Command))
}

// addSorted adds a non-empty name to a sorted set.
func addSorted(set []string, name string) []string {
	at, present := slices.BinarySearch(set, name)
	if present || name == "" {
		return set
	}
	return slices.Insert(set, at, name)
}

// state derives the state of a finding from what the command has learned about it. ok is false if the finding neither
// occurred nor was replayed.
func (e *entry) state() (s State, ok bool) {
	occurred := e.easiest != nil
	switch {
	case occurred && e.reason != "":
		return Known, true
	case occurred && e.savedBefore:
		return StillFailing, true
	case occurred:
		return New, true
	case e.diverged: // one reproducer that was not followed leaves doubt, however many others pass
		return Stale, true
	case e.passed:
		return Fixed, true
	}
	return "", false
}

// Lookup returns the finding with the given cause as it stands now. There is none until it has occurred or one of its
// reproducers has been replayed.
func (l *Ledger) Lookup(cause string) (f Finding, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.lookup(oneLine(cause))
}

// lookup returns the finding with the given cause, if it has occurred or was replayed. The caller must hold l.mu.
func (l *Ledger) lookup(cause string) (f Finding, ok bool) {
	e := l.entries[cause]
	if e == nil {
		return f, false
	}
	state, ok := e.state()
	if !ok {
		return f, false
	}
	f = Finding{
		ID: ID(cause), State: state, Cause: cause, Reason: e.reason,
		Subjects: slices.Clone(e.subjects), Files: slices.Clone(e.files),
	}
	if o := e.easiest; o != nil {
		f.Summary, f.Rank, f.Delay, f.Command = oneLine(o.Summary), o.Rank, o.Delay, o.Command
	}
	tolerated := f.Rank == Timing && l.Timing == TimingWarn
	f.Fails = (state == New || state == StillFailing) && !tolerated
	return f, true
}

// Findings returns all findings in the order of reports. Those that need attention come first, by rank, so that timing
// assumptions are the last of them. Known, stale and fixed ones follow.
func (l *Ledger) Findings() []Finding {
	l.mu.Lock()
	defer l.mu.Unlock()
	all := []Finding{}
	for cause := range l.entries {
		if f, ok := l.lookup(cause); ok {
			all = append(all, f)
		}
	}
	slices.SortFunc(all, compareFindings)
	return all
}

func compareFindings(a, b Finding) int {
	position := func(s State) int { return slices.Index(States, s) }
	// New and still failing findings share a section, in which the rank matters more than the state.
	section := func(s State) int { return max(position(s), position(StillFailing)) }
	return cmp.Or(cmp.Compare(section(a.State), section(b.State)), cmp.Compare(a.Rank, b.Rank),
		cmp.Compare(a.Delay, b.Delay), cmp.Compare(position(a.State), position(b.State)), cmp.Compare(a.Cause, b.Cause))
}

// Accept marks the findings that are new or still failing as known, and writes the reason into their reproducers.
// Findings that are known already keep their reason. A finding whose acceptance could not be written to any file stays
// as it was, because the next run would not know of it.
func (l *Ledger) Accept(reason string) error {
	if err := CheckReason(reason); err != nil {
		return err
	}
	var errs []error
	for _, f := range l.Findings() {
		if f.State != New && f.State != StillFailing {
			continue
		}
		if len(f.Files) == 0 {
			errs = append(errs, fmt.Errorf("cannot accept a finding that is not saved: %s", f.Cause))
		}
		for _, path := range f.Files {
			if err := Accept(path, f.Cause, reason); err != nil {
				errs = append(errs, err)
				continue
			}
			l.Register(Saved{Path: path, Record: Record{Cause: f.Cause, Accepted: reason}})
		}
	}
	return errors.Join(errs...)
}
