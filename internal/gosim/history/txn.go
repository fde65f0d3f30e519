package history

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Transactions are checked by the list-append method of Elle (Kingsbury and Alvaro, VLDB 2021). Each key holds a list,
// and each append adds a unique element. A read thus reveals the order of all earlier writes to its key, and which
// transaction made each. That gives Adya's dependency graph, in which each isolation level forbids certain cycles.

// An isolation is an isolation level. Each forbids what the ones before it forbid.
type isolation int

const (
	readCommitted isolation = iota
	snapshotIsolation
	serializable
	strictSerializable
)

const classLostUpdate = "lost update"

// A txn is a transaction.
type txn struct {
	*Op
	node      int // in the dependency graph
	steps     []txnStep
	committed bool // it completed, or a completed transaction has read one of its appends
}

// A txnStep is an append or a read.
type txnStep struct {
	list    *list
	element *listElement   // what it appends; nil for a read
	read    []*listElement // what a read of a completed transaction returned
}

// A list is what the history says about one key.
type list struct {
	key      string
	elements map[string]*listElement
	appended []*listElement // in the order of their transactions' calls
	// order is the longest read, which readBy made. Every other read must be a prefix of it.
	order  []*listElement
	readBy *txn
}

// A listElement is a value that was appended or read.
type listElement struct {
	name           string
	writer         *txn         // nil if nobody appended it
	previous, next *listElement // the writer's neighbouring appends to the same list; may be nil
	ordered        bool         // it is in the list's order
}

// A txnHistory is a history of transactions.
type txnHistory struct {
	txns  []*txn
	lists []*list
	byKey map[string]*list
}

// check checks that a history of transactions satisfies the isolation level. It looks first for reads that no level
// allows, then for lost updates, and then for cycles of dependencies. Without a completed read there is no verdict.
func (level isolation) check(_ *Checker, ops []*Op) (Result, error) {
	h, err := parseTxns(ops)
	if err != nil {
		return Result{}, err
	}
	v := h.checkReads()
	if v == nil && level >= snapshotIsolation {
		v = h.findLostUpdate()
	}
	if v == nil {
		v = h.findCycle(level)
	}
	if v == nil && !slices.ContainsFunc(h.lists, func(l *list) bool { return l.readBy != nil }) {
		return Result{Unknown: "no transaction with a read completed"}, nil
	}
	return Result{Violation: v}, nil
}

// parseTxns parses each operation as a transaction of appends and reads, and links each element that was read to the
// transaction that appended it.
func parseTxns(ops []*Op) (*txnHistory, error) {
	h := &txnHistory{byKey: map[string]*list{}}
	for i, o := range ops {
		t := &txn{Op: o, node: i, committed: o.Status == Completed}
		if err := h.parseSteps(t); err != nil {
			return nil, err
		}
		h.txns = append(h.txns, t)
	}
	// A read may return what a transaction with a later call appends, so results are parsed last.
	for _, t := range h.txns {
		if t.Status != Completed {
			continue
		}
		if err := t.parseResult(); err != nil {
			return nil, err
		}
	}
	return h, nil
}

// txnWords returns the arguments of a transaction without the separators of its steps.
func txnWords(args []string) []string {
	return strings.FieldsFunc(strings.Join(args, " "), func(r rune) bool { return r == ' ' || r == ',' || r == ';' })
}

// parseSteps parses the call of a transaction, such as "append x 1, read y".
func (h *txnHistory) parseSteps(t *txn) error {
	words := txnWords(t.Args)
	for len(words) > 0 {
		switch {
		case words[0] == "read" && len(words) >= 2:
			t.steps, words = append(t.steps, txnStep{list: h.list(words[1])}), words[2:]
		case words[0] == verbAppend && len(words) >= 3:
			if err := t.addAppend(h.list(words[1]), words[2]); err != nil {
				return err
			}
			words = words[3:]
		default:
			return t.errorf("%q begins no step (write read KEY, or append KEY ELEMENT)", words[0])
		}
	}
	return nil
}

func (h *txnHistory) list(key string) *list {
	if h.byKey[key] == nil {
		h.byKey[key] = &list{key: key, elements: map[string]*listElement{}}
		h.lists = append(h.lists, h.byKey[key])
	}
	return h.byKey[key]
}

// addAppend adds to t a step that appends the named element to l. It returns an error if the name is invalid, or if the
// list gets that element twice from transactions that were not aborted.
func (t *txn) addAppend(l *list, name string) error {
	if !isElement(name) {
		return t.errorf("%v", errBadElement)
	}
	// previous and next link this transaction's appends to the same list.
	e := &listElement{name: name, writer: t, previous: t.lastAppend(l, len(t.steps))}
	if e.previous != nil {
		e.previous.next = e
	}
	t.steps = append(t.steps, txnStep{list: l, element: e})
	// A transaction that was aborted may be retried with the same elements.
	switch old := l.elements[name]; {
	case old == nil || old.writer.Status == Aborted:
		l.elements[name], l.appended = e, append(l.appended, e)
	case t.Status != Aborted:
		return t.errorf("%s has appended %s to %s before (elements must be unique)", old.writer.Client.Name, name, l.key)
	}
	return nil
}

// lastAppend returns the last element that the first n steps append to l, or nil.
func (t *txn) lastAppend(l *list, n int) *listElement {
	for _, s := range slices.Backward(t.steps[:n]) {
		if s.list == l && s.element != nil {
			return s.element
		}
	}
	return nil
}

// innermostList matches a list that has no list in it. Brackets around all lists of a result are thus ignored.
var innermostList = regexp.MustCompile(`\[[^\[\]]*\]`)

// parseResult parses the lists that a transaction returned, one for each read.
func (t *txn) parseResult() error {
	var reads []*txnStep
	for i := range t.steps {
		if t.steps[i].element == nil {
			reads = append(reads, &t.steps[i])
		}
	}
	// A transaction without reads returns an empty list, or only an acknowledgment.
	if len(reads) == 0 && t.Result != "[]" {
		return t.checkAcknowledgment()
	}
	results := innermostList.FindAllString(t.Result, -1)
	if len(reads) > 0 && len(results) != len(reads) {
		return t.resultError("one list for each read, as in return [1 2] [], or return aborted")
	}
	for i, s := range reads {
		for _, name := range listElements(results[i]) {
			e := s.list.elements[name]
			if e == nil { // nobody appended it, which checkReads reports
				e = &listElement{name: name}
			}
			s.read = append(s.read, e)
		}
	}
	return nil
}

// eachRead calls visit for each read of a completed transaction, in the order of the calls, until it returns a
// violation.
func (h *txnHistory) eachRead(visit func(t *txn, step int) *Violation) *Violation {
	for _, t := range h.txns {
		for i, s := range t.steps {
			if t.Status != Completed || s.element != nil {
				continue
			}
			if v := visit(t, i); v != nil {
				return v
			}
		}
	}
	return nil
}

// checkReads looks for the anomalies that no isolation level allows and that show without a dependency graph. All reads
// of a list must be prefixes of one sequence, which has no element twice, and has the appends of each transaction in
// their order. As a side effect, it stores that sequence, the longest read, in list.order.
func (h *txnHistory) checkReads() *Violation {
	return h.eachRead(func(t *txn, step int) *Violation {
		readStep := t.steps[step]
		l, common := readStep.list, min(len(readStep.read), len(readStep.list.order))
		// Each element must have a valid writer, and agree with the longest read so far.
		for i, e := range readStep.read {
			if v := checkOrigin(t, l, e); v != nil {
				return v
			}
			if i < common && e != l.order[i] {
				text := fmt.Sprintf("two reads of %s disagree: element %d is %s in one and %s in the other", l.key, i+1,
					l.order[i].name, e.name)
				return newViolation("incompatible order", text, t.Op, l.readBy.Op, e.writer.Op, l.order[i].writer.Op)
			}
		}
		// The rest of the read extends the known order.
		for _, e := range readStep.read[common:] {
			switch {
			case e.ordered: // it is in the sequence already
				return newViolation(classDuplicate, readHas(l, e)+" twice", t.Op, e.writer.Op)
			case e.previous != nil && !e.previous.ordered: // its writer's previous append is not
				return newViolation("partial write", readHas(l, e)+" without "+e.previous.name+" before it", t.Op, e.writer.Op)
			}
			e.ordered, e.writer.committed = true, true // a write that was read has committed
		}
		if l.readBy == nil || len(readStep.read) > len(l.order) {
			l.order, l.readBy = readStep.read, t
		}
		return t.checkOwnWrites(step)
	})
}

func readHas(l *list, e *listElement) string {
	return fmt.Sprintf("a read of %s has %s", l.key, abbreviate(e.name))
}

// checkOrigin checks that an element that t has read comes from a transaction that may have committed.
func checkOrigin(t *txn, l *list, e *listElement) *Violation {
	switch {
	case e.writer == nil:
		return newViolation(classUnexpected, readHas(l, e)+", which nobody appended", t.Op)
	case e.writer.Status == Aborted:
		return newViolation("G1a", "G1a (aborted read): "+readHas(l, e)+", whose transaction was aborted", t.Op, e.writer.Op)
	}
	return nil
}

// othersPart returns what a read returned, without the reader's own appends at its end.
func (t *txn) othersPart(step int) []*listElement {
	read := t.steps[step].read
	for len(read) > 0 && read[len(read)-1].writer == t {
		read = read[:len(read)-1]
	}
	return read
}

// checkOwnWrites checks the end of the list that a read step of t returned. The list must end with all that t has
// appended to it so far. The element before those must be the last that its own transaction appended, or else t has
// seen an intermediate state.
func (t *txn) checkOwnWrites(step int) *Violation {
	s, others := t.steps[step], t.othersPart(step)
	var lastOwn *listElement
	if len(others) < len(s.read) {
		lastOwn = s.read[len(s.read)-1]
	}
	if lastOwn != t.lastAppend(s.list, step) {
		text := fmt.Sprintf("a read of %s does not end with what its own transaction has appended so far", s.list.key)
		return newViolation("internal inconsistency", text, t.Op)
	}
	if len(others) == 0 {
		return nil
	}
	if last := others[len(others)-1]; last.next != nil {
		text := fmt.Sprintf("G1b (intermediate read): %s, but not %s, which the same transaction appended after it",
			readHas(s.list, last), last.next.name)
		return newViolation("G1b", text, t.Op, last.writer.Op)
	}
	return nil
}

// findLostUpdate looks for two transactions that read the same version of a list and both append to it. The search for
// cycles of dependencies would miss this if nobody has read their appends.
func (h *txnHistory) findLostUpdate() *Violation {
	// Lists only grow, so a length identifies a version.
	type version struct {
		list   *list
		length int
	}
	updater := map[version]*txn{}
	return h.eachRead(func(t *txn, step int) *Violation {
		l := t.steps[step].list
		if t.lastAppend(l, len(t.steps)) == nil { // t does not append to l
			return nil
		}
		read := version{l, len(t.othersPart(step))} // without t's own appends
		if other := updater[read]; other != nil && other != t {
			text := fmt.Sprintf("lost update: two transactions read the same version of %s, and both appended to it", l.key)
			return newViolation(classLostUpdate, text, t.Op, other.Op)
		}
		updater[read] = t
		return nil
	})
}
