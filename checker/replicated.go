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
	log         []logged // by index modulo logSize
	breach      breach
	how         split
	sum         uint64 // of the rows and rules
	base        uint64 // the sum before the first entry of the run
	difference  string // how a restored database differs
	compared    uint64 // restored snapshots that were compared with the log
	notCompared uint64 // restored snapshots that are older than the entries remembered
}

const (
	logSize  = 1 << 12 // applied entries remembered; a power of two
	logFirst = 1 << 6  // room for a short run; a power of two
)

// logged is an entry as the first controller applied it.
type logged struct {
	index uint64
	prev  uint64 // index of the previous entry; raft's own entries may lie between the two
	at    sim.Time
	code  model.Code
	entry *model.Entry
	sum   uint64 // of the registry after it
}

// split says in what way two controllers differ.
type split uint8

const (
	splitResult split = iota
	splitEntry
	splitSkipped
	splitAgain
	splitRestored
)

var splitWords = [...]string{ //tidy:ok constant table
	splitResult:   "applied an entry with another result than the controller before it",
	splitEntry:    "applied another entry under an index than the controller before it",
	splitSkipped:  "left out an entry of the log",
	splitAgain:    "applied an entry again",
	splitRestored: "restored a snapshot that is not what the log says",
}

func (*replicated) about() verdict.Property {
	return verdict.Property{Name: "replicated", Mode: verdict.AtRest,
		Why: "every live controller applies the same entries with the same results, and catches up"}
}

func (x *replicated) follow(c *Checker, e *event) {
	switch e.what {
	case applied:
		if entry, ok := e.msg.Body.(*model.Entry); ok {
			x.applied(c, e.stamp, e.msg, entry, e.index)
		}
	case begun:
		x.updateSum(c.view.Log.Facts())
		x.base = x.sum
	case restored:
		x.restored(c, e.stamp, e.msg)
	}
}

// applied handles a controller's note that it applied an entry. newest is the newest index that was applied before.
func (x *replicated) applied(c *Checker, s sim.Stamp, n *model.Msg, e *model.Entry, newest uint64) {
	first := n.Index > newest
	if first {
		x.add(logged{index: n.Index, prev: newest, at: s.At, code: n.Code, entry: e}, c.view.Log.Facts())
	}
	p := c.members.member(s.Node)
	if p == nil {
		return
	}
	slot := x.find(n.Index)
	switch {
	case slot == nil:
		p.applied, p.judged = max(p.applied, n.Index), true
		return // too old to compare
	case slot.code != n.Code:
		x.differ(s, splitResult, e)
	case !same(slot.entry, e):
		x.differ(s, splitEntry, e)
	}
	switch {
	case slot.prev > p.applied:
		x.differ(s, splitSkipped, slot.entry)
	case n.Index <= p.applied && !p.mayRepeat:
		x.differ(s, splitAgain, e)
	}
	p.applied, p.mayRepeat, p.judged = n.Index, false, true
}

// add remembers an entry that was applied for the first time.
func (x *replicated) add(l logged, facts []ledger.Fact) {
	x.updateSum(facts)
	l.sum = x.sum
	at := l.index % logSize
	for at >= uint64(len(x.log)) {
		x.log = append(x.log, make([]logged, max(logFirst, len(x.log)))...)
	}
	x.log[at] = l
}

// find returns a remembered entry, or nil.
func (x *replicated) find(index uint64) *logged {
	if at := index % logSize; at < uint64(len(x.log)) && x.log[at].index == index && index != 0 {
		return &x.log[at]
	}
	return nil
}

// same reports whether two entries are equal. It also compares who submitted them.
func same(a, b *model.Entry) bool {
	return a == b || a.Verb == b.Verb && a.N == b.N && a.Origin == b.Origin && a.Service == b.Service &&
		a.Router == b.Router && a.Source == b.Source && a.Term == b.Term && slices.Equal(a.Terms, b.Terms) &&
		a.Gen == b.Gen && slices.Equal(a.Gens, b.Gens)
}

// differ notes that a controller differs from the others, and reports whether it is the first time.
func (x *replicated) differ(s sim.Stamp, how split, e *model.Entry) (first bool) {
	id := e.Term
	if id == 0 && len(e.Terms) > 0 {
		id = e.Terms[0]
	}
	if !x.breach.note(s, s.Node, -1, id) {
		return false
	}
	x.how = how
	return true
}

// behind returns since when a controller lacks an entry that another has applied; Never if it lacks none.
func (x *replicated) behind(p *member, newest uint64) sim.Time {
	since := sim.Never
	for index := newest; index > p.applied; {
		slot := x.find(index)
		if slot == nil {
			return min(since, 0) // for longer than the log remembers
		}
		since, index = slot.at, slot.prev
	}
	return since
}

// snapshots says how many restored snapshots were compared, if there were any.
func (x *replicated) snapshots() string {
	text := ""
	if x.compared > 0 {
		text = fmt.Sprintf(", and %s held what the log says", count(x.compared, "restored snapshot"))
	}
	if x.notCompared > 0 {
		text += fmt.Sprintf(", and %s came from too long ago to compare", count(x.notCompared, "restored snapshot"))
	}
	return text
}

func (x *replicated) verdict(c *Checker, e *end) verdict.Verdict {
	if b := &x.breach; b.found {
		v := b.verdict(c, verdict.Witness)
		v.Text = fmt.Sprintf("%s %s, at %s", c.node(b.node), splitWords[x.how], point(b.at))
		if b.term != 0 {
			v.Text += ": " + c.id(b.term)
		}
		if x.how == splitRestored {
			v.Remark("%s", x.difference)
		}
		return v
	}
	newest, base := c.view.Log.Index(), uint64(len(c.cfg.Genesis))
	live, late, worst := 0, []string{}, sim.Never
	for i := range c.members.list {
		p := &c.members.list[i]
		if !p.up || !p.judged || p.left || c.view.Hangs(p.node) {
			continue
		}
		live++
		if since := x.behind(p, newest); since != sim.Never {
			worst = min(worst, max(since, c.quiet))
			late = append(late, c.node(p.node))
		}
	}
	lasted := c.at.Sub(min(worst, c.at))
	switch {
	case live < 2 || newest == base:
		return verdict.Verdict{Status: verdict.NotJudged, Text: "no two live members had an entry to apply"}
	case !c.settled:
		return verdict.Verdict{Status: verdict.Unknown, Text: "the run had no quiet phase"}
	case len(late) == 0:
		return verdict.Verdict{Status: verdict.Holds, Text: fmt.Sprintf(
			"%d live members applied the same %d entries%s", live, newest-base,
			x.snapshots())}
	case lasted >= e.Bound.Length:
		return withBound(&e.Bound, verdict.Verdict{
			Status: verdict.Violated, Rung: verdict.Deadline, At: worst.Add(e.Bound.Length),
			Text: fmt.Sprintf("%s lacked entries for the last %s", some(late), span(lasted))})
	case c.at.Sub(c.quiet) < e.Bound.Length:
		return c.tooShort(e.Report, some(late)+" not caught up yet")
	}
	return verdict.Verdict{Status: verdict.Holds, Text: fmt.Sprintf(
		"%s lacked entries at the end, but for %s only", some(late),
		span(lasted))}
}
