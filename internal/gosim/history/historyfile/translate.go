package historyfile

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"gyre/internal/gosim/history"
)

// A workload is one of Jepsen's kinds of tests. It has the checkers' verb for each :f.
type workload map[string]string

var (
	registers = workload{
		"read": "get", "get": "get", "write": "put", "put": "put", "cas": "cas", "append": "append", "delete": "delete",
	}
	sets         = workload{"add": "add", "read": "members"}
	counters     = workload{"add": "incr", "incr": "incr", "read": "count"}
	queues       = workload{"enqueue": "enqueue", "dequeue": "dequeue", "drain": "drain"}
	transactions = workload{"txn": "txn", "": "txn"}
)

// workloadOf returns the workload that a model checks.
func workloadOf(m *history.Model) workload {
	verb, _, _ := strings.Cut(m.Calls[0], " ")
	return map[string]workload{
		"get": registers, "add": sets, "incr": counters, "enqueue": queues, "txn": transactions,
	}[verb]
}

// guessWorkload returns the workload that the calls belong to, or nil if they do not show it. They have been split from
// their keys.
func guessWorkload(calls []*call) workload {
	has := func(f string) bool { return slices.ContainsFunc(calls, func(c *call) bool { return c.f == f }) }
	readsNumber := func(c *call) bool { return c.f == "read" && c.output.isAtom() }
	switch {
	case has("txn") || has(""):
		return transactions
	case has("enqueue") || has("dequeue") || has("drain"):
		return queues
	case has("incr") || has("add") && slices.ContainsFunc(calls, readsNumber):
		return counters
	case has("add"):
		return sets
	case has("cas"):
		return registers
	}
	// Other workloads read and write too, but they read all that has been written, or what was there before.
	var writes, writesList, readsList bool
	for _, c := range calls {
		isRead := registers[c.f] == "get"
		writes, readsList = writes || !isRead, readsList || isRead && c.output.isList()
		writesList = writesList || registers[c.f] == "put" && c.input.isList()
	}
	if len(calls) > 0 && (!writes || readsList && !writesList) {
		return nil
	}
	return registers
}

// translate returns the operations that the calls stand for.
func translate(calls []*call, o Options) (ops []*history.Op, err error) {
	if isKeyed(calls) {
		if err := splitKeys(calls); err != nil {
			return nil, err
		}
	}
	w := guessWorkload(calls)
	if o.Model != nil {
		w = workloadOf(o.Model)
	}
	if w == nil {
		return nil, errors.New("the operations do not show which model is meant (name one with --expect)")
	}
	markEmptyResults(calls)
	var errs entryErrors
	for _, c := range calls {
		if err := c.translate(w); err != nil {
			errs.add(c.Place, err)
			// The others are most likely of the same sort.
			if _, known := w[c.f]; !known || errors.Is(err, errNoListAppend) || errs.isFull() {
				break
			}
		}
		c.key, c.input, c.output = "", "", "" // The operation is part of the call, and would keep them in memory.
		if len(c.Args) > 0 {                  // A transaction may be empty.
			ops = append(ops, &c.Op)
		}
	}
	if len(errs) > 0 {
		return nil, errs.join()
	}
	return expandDrains(ops)
}

// markEmptyResults interprets the ways in which dequeues and drains report an empty queue: as a failure, or as a result
// such as :exhausted that nobody has enqueued.
func markEmptyResults(calls []*call) {
	enqueued := map[string]bool{}
	for _, c := range calls {
		if c.f == "enqueue" {
			enqueued[c.input.atom()] = true
		}
	}
	for _, c := range calls {
		switch {
		case c.f != "dequeue" && c.f != "drain":
		case c.foundEmpty, c.output.isAtom() && c.output.saysEmpty() && !enqueued[c.output.atom()]:
			c.Status, c.Failure, c.output = history.Completed, history.FoundEmpty, ""
		case c.Status == history.Aborted:
			c.Failure = history.OtherFailure
		}
	}
}

// isKeyed reports whether the values are tuples of a key and a value, as jepsen.independent makes them. They are
// printed as any other pair, so it takes all invocations to tell.
func isKeyed(calls []*call) bool {
	return !slices.ContainsFunc(calls, func(c *call) bool {
		switch {
		case !c.input.isPair() || !c.key.isNil():
			return true
		case c.f == "cas":
			return !c.input.list()[1].isPair()
		}
		isTransaction := transactions[c.f] != ""
		return isTransaction && c.input.list()[0].isList()
	})
}

// splitKeys takes the key out of each tuple.
func splitKeys(calls []*call) error {
	for _, c := range calls {
		c.key, c.input = c.input.list()[0], c.input.list()[1]
		switch {
		case c.Status != history.Completed:
		case !c.output.isPair() || c.output.list()[0].element() != c.key.element():
			return fmt.Errorf("%s: the operation is invoked with a tuple [KEY VALUE], but its result lacks that key", c.Place)
		default:
			c.output = c.output.list()[1]
		}
	}
	return nil
}

// translate fills in the verb, the arguments and the result of the call.
func (c *call) translate(w workload) error {
	key := "x"
	if !c.key.isNil() {
		key = c.key.element()
	}
	input := c.input
	if input.isNil() { // The client may have chosen the value.
		input = c.output
	}
	c.Verb, c.Args = w[c.f], []string{key}
	switch c.Verb {
	case "get", "count":
		c.Result = c.output.word()
	case "put", "append", "incr":
		c.Args = append(c.Args, input.word())
	case "add", "enqueue":
		c.Args = append(c.Args, input.element())
	case "cas":
		if !input.isPair() {
			return errors.New("the value of a :cas must be [OLD NEW] or, if each operation has a key, [KEY [OLD NEW]]")
		}
		c.Args = append(c.Args, casOperand(input.list()[0]), casOperand(input.list()[1]))
		if c.Status == history.Completed {
			c.Result = "ok"
		}
	case "dequeue":
		if !c.output.isNil() {
			c.Result = c.output.element()
		}
	case "members", "drain":
		if c.output.isAtom() {
			return fmt.Errorf("the result of this :%s must be a collection", c.f)
		}
		c.Result = c.output.elements()
		if c.Verb == "drain" && !c.output.isSet() {
			c.Turn = 1
		}
	case "txn":
		return c.translateTransaction()
	case "delete":
	default:
		known := slices.DeleteFunc(slices.Sorted(maps.Keys(w)), func(f string) bool { return f == "" })
		return fmt.Errorf("the model has no operation %s (have :%s)", quote(":"+c.f), strings.Join(known, ", :"))
	}
	return nil
}

func casOperand(v value) string {
	if word := v.word(); word != "" {
		return word
	}
	return `""`
}

var errNoListAppend = errors.New("a transaction must consist of [:append KEY ELEMENT] and [:r KEY LIST]; " +
	"other workloads, such as rw-register, cannot be checked")

// translateTransaction translates the micro-operations of Elle's list-append workload.
func (c *call) translateTransaction() error {
	completed := c.Status == history.Completed
	if !c.input.isList() {
		return errNoListAppend
	}
	invoked, returned := c.input.list(), c.output.list()
	if completed && len(returned) != len(invoked) {
		return errors.New("the transaction completes with other steps than it was invoked with")
	}
	var steps, lists []string
	for i, mop := range invoked {
		step, err := c.translateStep(mop)
		if err != nil {
			return err
		}
		steps = append(steps, step)
		if !completed {
			continue
		}
		done := returned[i]
		if again, _ := c.translateStep(done); again != step {
			return errors.New("the transaction completes with other steps than it was invoked with")
		}
		if strings.HasPrefix(step, "read ") {
			if done.list()[2].isAtom() {
				return errNoListAppend
			}
			lists = append(lists, "["+done.list()[2].elements()+"]")
		}
	}
	c.Args, c.Result = strings.Fields(strings.Join(steps, ", ")), strings.Join(lists, " ")
	return nil
}

// translateStep returns a micro-operation as a step of a txn call.
func (c *call) translateStep(mop value) (string, error) {
	parts := mop.list()
	if len(parts) != 3 {
		return "", errNoListAppend
	}
	key := parts[1].element()
	if !c.key.isNil() {
		key = c.key.element() + "/" + key
	}
	switch parts[0].atom() {
	case "append":
		return "append " + key + " " + parts[2].element(), nil
	case "r", "read":
		return "read " + key, nil
	}
	return "", errNoListAppend
}

// expandDrains replaces each drain by dequeues that all last as long as it does: one for each element, and one that
// finds the queue empty. An unanswered drain may have taken every element.
func expandDrains(ops []*history.Op) (expanded []*history.Op, err error) {
	enqueued := map[string]int{} // by key, until a drain may have taken them all
	for _, o := range ops {
		if o.Verb == "enqueue" {
			enqueued[o.Args[0]]++
		}
	}
	for _, o := range ops {
		if o.Verb != "drain" {
			expanded = append(expanded, o)
			continue
		}
		results := append(strings.Fields(o.Result), "")
		if o.Status == history.Unanswered {
			results = make([]string, 1+enqueued[o.Args[0]])
			delete(enqueued, o.Args[0])
		}
		if len(expanded)+len(results) > history.MaxOps {
			return nil, fmt.Errorf("%s: %w", o.Place, errTooLong)
		}
		for i, element := range results {
			dequeue := *o
			if o.Turn > 0 {
				dequeue.Turn += i
			}
			dequeue.Verb, dequeue.Result = "dequeue", element
			expanded = append(expanded, &dequeue)
		}
	}
	return expanded, nil
}
