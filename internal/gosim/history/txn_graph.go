package history

import (
	"fmt"
	"slices"
	"sort"
)

// A dependency is a reason why one transaction precedes another.
type dependency uint8

const (
	writeWrite dependency = iota // the other appended after it
	writeRead                    // the other read its append
	readWrite                    // it did not read the other's append; Adya calls this an anti-dependency
	realTime                     // it returned before the other was called
	// onward leads out of a junction, which is a node that stands for no transaction. A junction joins m transactions to
	// n others with m+n edges. The edge into it has the dependency.
	onward
)

// An edge is a dependency of the node to.
type edge struct {
	to   int
	kind dependency
	list *list // nil for realTime and onward
}

// A txnGraph has the edges out of each node. The first nodes are the transactions, and the others are junctions.
type txnGraph [][]edge

func (g *txnGraph) addJunction() int {
	*g = append(*g, nil)
	return len(*g) - 1
}

// add adds an edge, unless it would lead from a node to itself.
func (g *txnGraph) add(from, to int, kind dependency, l *list) {
	if from != to {
		(*g)[from] = append((*g)[from], edge{to, kind, l})
	}
}

// dependencies returns the graph of the write-write, write-read and read-write dependencies between transactions. The
// transactions append to lists and read them, and the longest read of a list (l.order) gives the order of its appends.
//
// A committed append that nobody read comes after all that were read, but the order among such appends is unknown. To
// save edges, each list has an extra node (a junction) that leads to all of them.
func (h *txnHistory) dependencies() txnGraph {
	g := make(txnGraph, len(h.txns))
	unread := map[*list]unreadAppends{}
	for _, l := range h.lists {
		unread[l] = g.addAppendOrder(l)
	}
	h.addReadDependencies(&g, unread)
	return g
}

// unreadAppends describes the committed appends to a list that no read shows.
type unreadAppends struct {
	writers  []*txn
	junction int // the node that leads to all writers
}

// addAppendOrder adds the write-write dependencies between the appends to l. Those that a read has shown follow each
// other in l.order. The other committed appends come after all of them, in an unknown order.
//
// It returns these unread appends, with a new node (junction) that leads to each. A single edge to that node then says
// that a transaction precedes them all.
func (g *txnGraph) addAppendOrder(l *list) unreadAppends {
	for i := 1; i < len(l.order); i++ {
		g.add(l.order[i-1].writer.node, l.order[i].writer.node, writeWrite, l)
	}
	unread := unreadAppends{junction: g.addJunction()}
	for _, e := range l.appended {
		if wasRead := e.ordered; wasRead || !e.writer.committed {
			continue
		}
		unread.writers = append(unread.writers, e.writer)
		g.add(unread.junction, e.writer.node, onward, nil)
		if len(l.order) > 0 {
			g.add(l.order[len(l.order)-1].writer.node, e.writer.node, writeWrite, l)
		}
	}
	return unread
}

// addReadDependencies adds the edges of each read to g. A read comes after the last append that it saw, and before the
// first that it did not see.
func (h *txnHistory) addReadDependencies(g *txnGraph, unread map[*list]unreadAppends) {
	linkedDirectly := map[*list]bool{}
	h.eachRead(func(t *txn, step int) *Violation {
		l, length := t.steps[step].list, len(t.steps[step].read)
		if others := t.othersPart(step); len(others) > 0 {
			g.add(others[len(others)-1].writer.node, t.node, writeRead, l)
		}
		switch own := t.lastAppend(l, len(t.steps)); {
		case length < len(l.order): // Another read shows which append came next.
			g.add(t.node, l.order[length].writer.node, readWrite, l)
		case own == nil || own.ordered: // t precedes all unread appends, and none of them is its own.
			g.add(t.node, unread[l].junction, readWrite, l)
		// One of the unread appends is t's own, so the junction would lead back to t. Link t to the others directly. Once per
		// list is enough: a second such transaction is a lost update, which is reported before these edges matter.
		case !linkedDirectly[l]:
			linkedDirectly[l] = true
			for _, writer := range unread[l].writers {
				g.add(t.node, writer.node, readWrite, l)
			}
		}
		return nil
	})
}

// addRealTime adds edges to g so that each transaction precedes those that were called after it returned. To keep their
// number linear, they go through a chain of extra nodes (junctions), one for each return in order of time.
func (h *txnHistory) addRealTime(g *txnGraph) {
	completed := slices.DeleteFunc(slices.Clone(h.txns), func(t *txn) bool { return t.Status != Completed })
	slices.SortFunc(completed, func(a, b *txn) int { return byReturn(a.Op, b.Op) })
	firstJunction := len(*g)
	for i, t := range completed {
		g.add(t.node, g.addJunction(), realTime, nil)
		if i > 0 {
			g.add(firstJunction+i-1, firstJunction+i, onward, nil)
		}
	}
	// Each committed transaction follows the junction of the last return before its call, and so all earlier ones too.
	for _, t := range h.txns {
		returnedBefore := sort.Search(len(completed), func(i int) bool { return completed[i].Return.Line > t.Call.Line })
		if t.committed && returnedBefore > 0 {
			g.add(firstJunction+returnedBefore-1, t.node, onward, nil)
		}
	}
}

// findCycle returns a short cycle that the isolation level forbids, or nil. It looks for the cycles of weaker levels
// first, so as to name the worst anomaly.
func (h *txnHistory) findCycle(level isolation) *Violation {
	g := h.dependencies()
	searches := []cycleRule{{upTo: writeWrite}, {upTo: writeRead}}
	if level >= snapshotIsolation {
		searches = append(searches, cycleRule{upTo: readWrite, separateReadWrites: true})
	}
	if level >= serializable {
		searches = append(searches, cycleRule{upTo: readWrite})
	}
	if level == strictSerializable {
		h.addRealTime(&g)
		searches = append(searches, cycleRule{upTo: realTime})
	}
	for _, rule := range searches {
		if cycle := shortCycle(g, len(h.txns), rule); cycle != nil {
			return h.describeCycle(cycle, rule)
		}
	}
	return nil
}

// describeCycle returns the violation for a cycle of dependencies, in which each edge starts where the one before it
// ends. The violation lists the transactions as T1, T2 and so on, and then why each precedes the next.
func (h *txnHistory) describeCycle(cycle []edge, rule cycleRule) *Violation {
	cycle = rotateToEarliest(joinWriteChains(cycle))
	class, meaning := classify(cycle, rule)
	v := &Violation{Class: class}
	v.Text = fmt.Sprintf("%s (%s): each of %d transactions must come before the next, in a circle",
		class, meaning, len(cycle))
	label := func(i int) string { return fmt.Sprint("T", i%len(cycle)+1) }
	var reasons []string
	from := h.txns[cycle[len(cycle)-1].to]
	for i, e := range cycle {
		v.Ops = append(v.Ops, from.Op)
		// The transaction that returned last is the one that revealed the violation.
		if from.Status == Completed && (v.Op == nil || from.Return.Line > v.Op.Return.Line) {
			v.Op = from.Op
		}
		if i < maxListed {
			v.Lines = append(v.Lines, fmt.Sprintf("%s  %s", label(i), from.Op))
			reasons = append(reasons, e.explain(label(i), label(i+1), h.txns[e.to]))
		}
		from = h.txns[e.to]
	}
	// None of the transactions has returned. Such a cycle has only write-write edges, so blame the read that showed the
	// order of the writes.
	if v.Op == nil {
		v.Op = cycle[0].list.readBy.Op
		v.Ops, v.Lines = append(v.Ops, v.Op), append(v.Lines, "    "+v.Op.String())
	}
	v.Lines = append(v.Lines, reasons...)
	if len(cycle) > maxListed {
		v.Lines = append(v.Lines, fmt.Sprintf("(%d more transactions are not shown)", len(cycle)-maxListed))
	}
	return v
}

// rotateToEarliest rotates a cycle so that it begins with the transaction that was called first, which has the lowest
// node number. An edge knows only where it ends, so the edge into that transaction becomes the last.
func rotateToEarliest(cycle []edge) []edge {
	first := 0
	for i, e := range cycle {
		if e.to < cycle[first].to {
			first = i
		}
	}
	return slices.Concat(cycle[first+1:], cycle[:first+1])
}

// joinWriteChains shortens a cycle of dependencies for a report. It merges each write-write edge into the edge before
// it, if that is a write-write or read-write edge of the same list. The merged edge is true as well: whatever precedes
// one append to a list precedes all later ones.
func joinWriteChains(cycle []edge) []edge {
	continues := func(i int) bool {
		e, before := cycle[i], cycle[(i+len(cycle)-1)%len(cycle)]
		return e.kind == writeWrite && e.list == before.list && (before.kind == writeWrite || before.kind == readWrite)
	}
	// Begin at an edge that is not merged into its predecessor.
	start := 0
	for start < len(cycle) && continues(start) {
		start++
	}
	var joined []edge
	for i := range cycle {
		if k := (start + i) % len(cycle); i > 0 && continues(k) {
			joined[len(joined)-1].to = cycle[k].to
		} else {
			joined = append(joined, cycle[k])
		}
	}
	if len(joined) < 2 {
		return cycle
	}
	return joined
}

// classify returns the name that Adya and Elle give a cycle, and what it means.
func classify(cycle []edge, rule cycleRule) (class, meaning string) {
	count := map[dependency]int{}
	for _, e := range cycle {
		count[e.kind]++
	}
	switch {
	case count[readWrite] == 0 && count[writeRead] == 0:
		class, meaning = "G0", "write cycle"
	case count[readWrite] == 0:
		class, meaning = "G1c", "circular information flow"
	case count[readWrite] == 1:
		class, meaning = "G-single", "read skew"
	case rule.separateReadWrites:
		class, meaning = "G-nonadjacent", "long fork"
	default:
		class, meaning = "G2-item", "write skew"
	}
	if count[realTime] > 0 {
		return class + "-realtime", "against the order of time"
	}
	return class, meaning
}

// explain says why the transaction with the label from precedes target, which has the label to.
func (e edge) explain(from, to string, target *txn) string {
	switch e.kind {
	case writeWrite:
		return fmt.Sprintf("%s appended to %s before %s appended %s", from, e.list.key, to, target.appendedTo(e.list))
	case writeRead:
		return fmt.Sprintf("%s appended to %s what %s read", from, e.list.key, to)
	case readWrite:
		return fmt.Sprintf("%s read %s before %s appended %s", from, e.list.key, to, target.appendedTo(e.list))
	}
	return fmt.Sprintf("%s returned before %s was called", from, to)
}

func (t *txn) appendedTo(l *list) string { return t.lastAppend(l, len(t.steps)).name }
