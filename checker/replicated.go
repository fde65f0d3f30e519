package checker

import (
	"fmt"
	"slices"

	"gyre/checker/ledger"
	"gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

// replicated checks that all controllers apply the same log. Each must apply the entries in order and leave none out,
// with the same content and the same result as the controller that applied the entry first. Then its rows are those of
// the registry as of its newest entry. After a controller restored a snapshot, its database is compared with the log:
// see snapshot.go. At the end no controller may have lacked an entry for longer than the bound.
type replicated struct {
	log         []logRecord // by index modulo logSize
	violation   violation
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

var divergenceText = [...]string{ //tidy:ok constant table
	differentResult: "got a different result from a raft entry than another controller",
	differentEntry:  "applied a different raft entry than another controller did at the same index",
	skippedEntry:    "skipped an entry of the raft log",
	reappliedEntry:  "applied an entry of the raft log twice",
	badSnapshot:     "restored a snapshot whose terminators or policies are not those of the log",
}

func (*replicated) name() string { return "replicated" }

// follow checks that controllers replicate the same log. It compares each entry that one applies with what the first to
// apply it saw, and each snapshot that one restores with x.sum, a running checksum of the database. Entries that
// precede the run (genesis) only go into that checksum.
func (x *replicated) follow(c *Checker, e *event) {
	switch e.kind {
	case applied:
		if entry, ok := e.msg.Body.(*model.Entry); ok {
			x.checkApply(c, e.stamp, e.msg, entry, e.index)
		}
	case genesisApplied:
		x.updateSum(c.view.Log.Facts())
		x.initialSum = x.sum
	case restored:
		x.checkSnapshot(c, e.stamp, e.msg)
	}
}

// checkApply compares an entry that a controller applied with the first apply of that index. Content and result
// must match, no entry may be skipped, and none may be applied twice except after a restart or a snapshot. newest
// is the highest index that any controller had applied before.
func (x *replicated) checkApply(c *Checker, s sim.Stamp, note *model.Msg, entry *model.Entry, newest uint64) {
	isNewEntry := note.Index > newest
	if isNewEntry {
		x.add(logRecord{index: note.Index, prev: newest, at: s.At, code: note.Code, entry: entry}, c.view.Log.Facts())
	}
	// ctl tracks how far this controller has come. Applying an entry also shows that it has joined the cluster.
	ctl := c.members.member(s.Node)
	if ctl == nil {
		return
	}
	firstApply := x.find(note.Index)
	if firstApply == nil { // The record is gone, so there is nothing to compare with.
		ctl.applied, ctl.joined = max(ctl.applied, note.Index), true
		return
	}

	switch {
	case firstApply.code != note.Code:
		x.recordDivergence(s, differentResult, entry)
	case !equalEntries(firstApply.entry, entry):
		x.recordDivergence(s, differentEntry, entry)
	}

	skipsPredecessor, appliesAgain := firstApply.prev > ctl.applied, note.Index <= ctl.applied
	switch {
	case skipsPredecessor:
		x.recordDivergence(s, skippedEntry, firstApply.entry)
	case appliesAgain && !ctl.mayReapply:
		x.recordDivergence(s, reappliedEntry, entry)
	}
	ctl.applied, ctl.mayReapply, ctl.joined = note.Index, false, true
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
		a.Gen == b.Gen && slices.Equal(a.Gens, b.Gens)
}

// recordDivergence records that a controller diverged from the others at entry e, and reports whether this is the
// first divergence.
func (x *replicated) recordDivergence(s sim.Stamp, how divergence, e *model.Entry) (first bool) {
	id := e.Term
	if id == 0 && len(e.Terms) > 0 {
		id = e.Terms[0]
	}
	if !x.violation.record(s, s.Node, noPlace, id) {
		return false
	}
	x.divergence = how
	return true
}

// laggingSince returns since when controller ctl has lagged behind the log, whose last index is newest. That is when
// another controller first applied the oldest entry that ctl lacks. It returns Never if ctl has caught up.
func (x *replicated) laggingSince(ctl *member, newest uint64) sim.Time {
	since := sim.Never
	for index := newest; index > ctl.applied; {
		record := x.find(index)
		if record == nil {
			return min(since, 0) // for longer than the log remembers
		}
		since, index = record.at, record.prev
	}
	return since
}

// describeSnapshots says how many restored snapshots were compared, if there were any.
func (x *replicated) describeSnapshots() string {
	text := ""
	if x.compared > 0 {
		text = fmt.Sprintf(", and %s held what the log says", count(x.compared, "restored snapshot"))
	}
	if x.notCompared > 0 {
		text += fmt.Sprintf(", and %s came from too long ago to compare", count(x.notCompared, "restored snapshot"))
	}
	return text
}

// verdict reports the first divergence between controllers, if there was one. Otherwise it says whether the members
// have caught up in time.
func (x *replicated) verdict(c *Checker, e *endState) verdict.Verdict {
	// A divergence is a proof by itself (a witness), so no deadline applies.
	if first := &x.violation; first.found {
		v := first.verdict(c, verdict.Witness)
		v.Text = fmt.Sprintf("%s %s, at %s", c.nodeName(first.node), divergenceText[x.divergence], formatTime(first.at))
		if first.term != 0 {
			v.Text += "; the entry is about " + c.termName(first.term)
		}
		if x.divergence == badSnapshot {
			v.Remark("%s", x.difference)
		}
		return v
	}
	open := c.monitor.Open(x.name(), c.now, false)
	if miss, ok := c.missedDeadline(e, x.name(), open); ok {
		v := c.verdictOn(miss, fmt.Sprintf("%s stayed behind the raft log for %s", c.join(miss.lapses, (*Checker).nameOf),
			formatSpan(miss.until.Sub(miss.from))))
		v.Problem = "" // Saved failures have none.
		return withBound(&e.Bound, v)
	}
	entries, live := c.view.Log.Index()-uint64(len(c.cfg.Genesis)), 0
	for i := range c.members.list {
		if c.isLive(&c.members.list[i]) {
			live++
		}
	}
	switch lagging := c.join(open, (*Checker).nameOf); {
	case live < 2 || entries == 0:
		return verdict.Verdict{Status: verdict.NotJudged, Text: "no two live members had an entry to apply"}
	case !c.faultsOver:
		return verdict.Verdict{Status: verdict.Unknown, Text: "the run had no quiet phase"}
	case open == nil:
		return verdict.Verdict{Status: verdict.Holds, Text: fmt.Sprintf(
			"%d live members applied the same %d entries%s", live, entries, x.describeSnapshots())}
	case !c.isRoutine(e, open):
		return c.openVerdict(e, open, lagging+" not caught up yet")
	default:
		return verdict.Verdict{Status: verdict.Holds, Text: fmt.Sprintf(
			"%s ended behind the raft log, but only by %s", lagging, formatSpan(c.now.Sub(open[0].Since)))}
	}
}

// isLive reports whether a controller is a running member of the cluster that no fault keeps from the healthy core.
func (c *Checker) isLive(ctl *member) bool {
	return ctl.joined && !ctl.left && ctl.up && !c.view.Hangs(ctl.node) && c.monitor.Owes(ctl.node)
}
