// Package replication has the property replicated.
package replication

import (
	"fmt"
	"slices"

	"gyre/checker/internal/liveness"
	"gyre/checker/internal/member"
	"gyre/checker/internal/phrase"
	"gyre/checker/internal/property"
	"gyre/checker/verdict"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// Replicated returns the property replicated for one run.
func Replicated() property.Property { return new(replicated) }

// replicated checks that all controllers apply the same log. Each must apply the entries in order and leave none out,
// with the same content and the same result as the controller that applied the entry first. Then its rows are those of
// the registry as of its newest entry. After a controller restored a snapshot, its database is compared with the log:
// see snapshot.go. At the end no controller may have lacked an entry for longer than the bound.
type replicated struct {
	log         []logRecord // by index modulo logSize
	violation   property.Violation
	divergence  divergence
	sum         uint64 // of the rows and rules
	initialSum  uint64 // the sum before the first entry of the run
	difference  string // how a restored database differs
	compared    uint64 // restored snapshots that were compared with the log
	notCompared uint64 // restored snapshots that are older than the entries remembered
}

const (
	logSize  = 1 << 12 // applied entries remembered; a power of two
	logFirst = 1 << 6  // room for a short run; a power of two
)

// logRecord is an entry as the first controller applied it.
type logRecord struct {
	index uint64
	prev  uint64 // index of the previous entry; raft's own entries may lie between the two
	at    sim.Time
	code  model.Code
	entry *model.Entry
	sum   uint64 // of the registry after it
}

// divergence says in what way two controllers differ.
type divergence uint8

const (
	differentResult divergence = iota
	differentEntry
	skippedEntry
	reappliedEntry
	badSnapshot
)

func (*replicated) Name() string { return "replicated" }

// Follow checks that controllers replicate the same log. It compares each entry that one applies with what the first to
// apply it saw, and each snapshot that one restores with x.sum, a running checksum of the database. Entries that
// precede the run (genesis) only go into that checksum.
func (x *replicated) Follow(r *property.Run, e *property.Event) {
	switch e.Kind {
	case property.Applied:
		if entry, ok := e.Msg.Body.(*model.Entry); ok {
			x.checkApply(r, e.Stamp, e.Msg, entry, e.Index)
		}
	case property.GenesisApplied:
		x.updateSum(r.View.LogFacts())
		x.initialSum = x.sum
	case property.Restored:
		x.checkSnapshot(r, e.Stamp, e.Msg)
	}
}

// checkApply compares an entry that a controller applied with the first apply of that index. Content and result
// must match, no entry may be skipped, and none may be applied twice except after a restart or a snapshot. newest
// is the highest index that any controller had applied before.
func (x *replicated) checkApply(r *property.Run, s sim.Stamp, note *model.Msg, entry *model.Entry, newest uint64) {
	isNewEntry := note.Index > newest
	if isNewEntry {
		x.add(logRecord{index: note.Index, prev: newest, at: s.At, code: note.Code, entry: entry}, r.View.LogFacts())
	}
	// ctl tracks how far this controller has come.
	ctl := r.Members.Member(s.Node)
	if ctl == nil {
		return
	}
	firstApply := x.find(note.Index)
	if firstApply == nil { // The record is gone, so there is nothing to compare with.
		return
	}

	switch {
	case firstApply.code != note.Code:
		x.recordDivergence(s, differentResult, entry)
	case !equalEntries(firstApply.entry, entry):
		x.recordDivergence(s, differentEntry, entry)
	}

	skipsPredecessor, appliesAgain := firstApply.prev > ctl.Applied, note.Index <= ctl.Applied
	switch {
	case skipsPredecessor:
		x.recordDivergence(s, skippedEntry, firstApply.entry)
	case appliesAgain && !ctl.MayReapply:
		x.recordDivergence(s, reappliedEntry, entry)
	}
}

// add remembers an entry that was applied for the first time.
func (x *replicated) add(l logRecord, facts []ledger.Fact) {
	x.updateSum(facts)
	l.sum = x.sum
	at := l.index % logSize
	for at >= uint64(len(x.log)) {
		x.log = append(x.log, make([]logRecord, max(logFirst, len(x.log)))...)
	}
	x.log[at] = l
}

// find returns a remembered entry, or nil.
func (x *replicated) find(index uint64) *logRecord {
	if at := index % logSize; at < uint64(len(x.log)) && x.log[at].index == index && index != 0 {
		return &x.log[at]
	}
	return nil
}

// equalEntries reports whether two entries are equal. It also compares who submitted them.
func equalEntries(a, b *model.Entry) bool {
	return a == b || a.Verb == b.Verb && a.N == b.N && a.Origin == b.Origin && a.Service == b.Service &&
		a.Router == b.Router && a.Source == b.Source && a.Term == b.Term && slices.Equal(a.Terms, b.Terms) &&
		a.Gen == b.Gen && slices.Equal(a.Gens, b.Gens) && a.IfAbsent == b.IfAbsent && a.Update == b.Update
}

// recordDivergence records that a controller diverged from the others at entry e, and reports whether this is the
// first divergence.
func (x *replicated) recordDivergence(s sim.Stamp, how divergence, e *model.Entry) (first bool) {
	id := e.Term
	if id == 0 && len(e.Terms) > 0 {
		id = e.Terms[0]
	}
	if !x.violation.Record(s, s.Node, property.NoPlace, id) {
		return false
	}
	x.divergence = how
	return true
}

// Lapses implements property.Obliger.
func (x *replicated) Lapses(r *property.Run, yield func(liveness.Lapse)) {
	for i := range r.Members.List {
		ctl := &r.Members.List[i]
		if since := x.laggingSince(ctl, r.View.LogIndex()); since != sim.Never && isLive(r, ctl) {
			earned := since.Add(r.View.TimeToCatchUp(ctl.Node))
			since = max(since, min(earned, ctl.Advanced))
			yield(liveness.At(0, ctl.Node, liveness.Behind, since))
		}
	}
}

// laggingSince returns since when controller ctl has lagged behind the log, whose last index is newest. That is when
// another controller first applied the oldest entry that ctl lacks. It returns Never if ctl has caught up.
func (x *replicated) laggingSince(ctl *member.Member, newest uint64) sim.Time {
	since := sim.Never
	for index := newest; index > ctl.Applied; {
		record := x.find(index)
		if record == nil {
			return min(since, 0) // for longer than the log remembers
		}
		since, index = record.at, record.prev
	}
	return since
}

// Verdict reports the first divergence between controllers, if there was one. Otherwise it says whether the members
// have caught up in time.
func (x *replicated) Verdict(r *property.Run, e *property.End) verdict.Verdict {
	// A divergence is a proof by itself (a witness), so no deadline applies.
	if x.violation.Found {
		return x.describeDivergence(r)
	}
	open := r.Deadlines.Open(x.Name(), r.Now(), false)
	if miss, ok := r.MissedDeadline(e, x.Name(), open); ok {
		v := r.VerdictOn(miss, fmt.Sprintf("%s stayed behind the raft log for %s",
			r.Join(miss.Lapses, (*property.Run).NameOf), phrase.Span(miss.Until.Sub(miss.From))))
		v.Problem = "" // Saved failures have none.
		return property.WithBound(&e.Bound, v)
	}
	entries, live := r.View.LogIndex()-uint64(len(r.Config.Genesis)), 0
	for i := range r.Members.List {
		if isLive(r, &r.Members.List[i]) {
			live++
		}
	}
	switch lagging := r.Join(open, (*property.Run).NameOf); {
	case live < 2 || entries == 0:
		return verdict.Verdict{Status: verdict.NotJudged, Text: "no two live members had an entry to apply"}
	case !r.Clock.Settled():
		return verdict.Verdict{Status: verdict.Unknown, Text: "the run had no quiet phase"}
	case open == nil:
		return verdict.Verdict{Status: verdict.Holds, Text: fmt.Sprintf(
			"%d live members applied the same %d entries%s", live, entries, x.describeSnapshots())}
	case !r.IsRoutine(e, open):
		return r.OpenVerdict(e, open, lagging+" not caught up yet")
	default:
		return verdict.Verdict{Status: verdict.Holds, Text: fmt.Sprintf(
			"%s ended behind the raft log, but only by %s", lagging, phrase.Span(r.Now().Sub(open[0].Since)))}
	}
}

// isLive reports whether a controller is a running member of the cluster that no fault keeps from the healthy core.
func isLive(r *property.Run, ctl *member.Member) bool {
	return ctl.Joined && !ctl.Left && ctl.Up && !r.View.Hangs(ctl.Node) && r.Deadlines.Owes(ctl.Node)
}
