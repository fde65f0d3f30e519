package history

import (
	"fmt"
	"slices"
	"sort"
)

// The queue checker looks for the four violations of Henzinger, Sezgin and Vafeiadis ("Aspect-Oriented Linearizability
// Proofs", CONCUR 2013): an element that nobody enqueued, one that is dequeued twice, a dequeue that overlooks an
// element, and a dequeue out of order. Unlike a search for a linearization, this takes O(n log n) time.

// A queueElement is what the history says about one element of a queue.
type queueElement struct {
	enqueue *Op
	dequeue *Op // of the dequeues that returned it, the one that was called first; nil if there is none
}

// A queue is the history of one key, prepared for the question which elements were waiting at some moment.
type queue struct {
	*Checker
	elements   map[string]*queueElement
	dequeues   []*Op // completed ones, in the order of their calls
	unanswered []*Op // dequeues, in the order of their calls; each may have taken one element
	lastFailed *Op   // of the dequeues that failed for a reason other than an empty queue, the last; may be nil

	// youngest has, by the call of a drain, the element so far in it whose enqueue was called last.
	youngest map[Moment]*queueElement

	// acknowledged is in the order of the enqueues' returns. The other two describe its first i elements, for each i.
	acknowledged  []*queueElement
	neverDequeued []int
	dequeuedLast  []*queueElement // the one whose dequeue was called last; nil if none was dequeued
}

// checkQueues checks the operations on each queue, and returns the violation that was revealed first. There is no
// verdict if no dequeue completed. Elements that never came out are only noted, since they may still be in the queue,
// unless a dequeue has failed after them, which may mean that the queue was empty.
func checkQueues(c *Checker, ops []*Op) (Result, error) {
	var result Result
	anyDequeued, undrained := false, 0
	for _, ofKey := range groupByKey(ops) {
		q, err := newQueue(c, ofKey)
		if err != nil {
			return Result{}, err
		}
		result.add(q.firstViolation())
		if o := q.lastFailed; o != nil {
			if waiting, _ := q.neverCameOut(q.visibleTo(o), len(q.unanswered)); waiting != "" {
				result.Unknown = fmt.Sprintf("%s, and it is not known whether the dequeue of %s failed because the queue was "+
					"empty (give such a failure the :value :empty)", waiting, o.Place)
			}
		}
		anyDequeued = anyDequeued || len(q.dequeues) > 0
		undrained += q.neverDequeued[len(q.acknowledged)] // Entry n counts among the first n acknowledged elements.
	}
	switch {
	case result.Violation != nil:
		result.Unknown = ""
	case result.Unknown != "":
	case !anyDequeued:
		result.Unknown = "no dequeue operation completed"
	case undrained > 0:
		result.Note = fmt.Sprintf("%d of the enqueued elements never came out, and the history does not show whether they "+
			"are lost (dequeue until the queue is empty)", undrained)
	}
	return result, nil
}

// newQueue indexes the operations on one queue, which are in the order of their calls. It returns an error if an
// enqueue is malformed.
func newQueue(c *Checker, ops []*Op) (*queue, error) {
	q := &queue{Checker: c, elements: map[string]*queueElement{}, youngest: map[Moment]*queueElement{}}
	for _, o := range ops {
		switch {
		case o.Verb == verbEnqueue:
			if err := q.addEnqueue(o); err != nil {
				return nil, err
			}
		case o.Status == Completed:
			q.dequeues = append(q.dequeues, o)
		case o.Status == Unanswered:
			q.unanswered = append(q.unanswered, o)
		case o.Failure == OtherFailure:
			q.lastFailed = o
		}
	}

	// Match each element with the first dequeue that returned it.
	for _, o := range q.dequeues {
		if e := q.elements[o.Result]; e != nil && e.dequeue == nil {
			e.dequeue = o
		}
	}

	q.indexAcknowledged()
	return q, nil
}

// indexAcknowledged sorts the elements whose enqueue has returned by the time of that return. For each prefix of them,
// it then counts those that were never dequeued, and finds the one whose dequeue was called last.
func (q *queue) indexAcknowledged() {
	slices.SortFunc(q.acknowledged, func(a, b *queueElement) int { return byReturn(a.enqueue, b.enqueue) })
	q.neverDequeued, q.dequeuedLast = []int{0}, []*queueElement{nil}
	for i, e := range q.acknowledged {
		count, last := q.neverDequeued[i], q.dequeuedLast[i]
		if e.dequeue == nil {
			count++
		} else if last == nil || e.dequeue.Call.Line > last.dequeue.Call.Line {
			last = e
		}
		q.neverDequeued, q.dequeuedLast = append(q.neverDequeued, count), append(q.dequeuedLast, last)
	}
}

// addEnqueue records the element of "enqueue KEY ELEMENT". Elements must be unique, except that an aborted enqueue,
// which had no effect, may have the same element as another.
func (q *queue) addEnqueue(o *Op) error {
	name := o.Args[1]
	if !isElement(name) {
		return o.errorf("%v", errBadElement)
	}
	if old := q.elements[name]; old != nil && old.enqueue.Status != Aborted {
		if o.Status == Aborted {
			return nil
		}
		return o.errorf("%s has enqueued this element before (elements must be unique)", old.enqueue.Client.Name)
	}
	e := &queueElement{enqueue: o}
	q.elements[name] = e
	if o.Status == Completed {
		q.acknowledged = append(q.acknowledged, e)
	}
	return o.checkAcknowledgment()
}

// firstViolation checks the completed dequeues in the order of their returns, and returns the first violation or nil.
func (q *queue) firstViolation() *Violation {
	for _, o := range slices.SortedStableFunc(slices.Values(q.dequeues), byReturn) {
		if v := q.checkDequeue(o); v != nil {
			return v
		}
	}
	return nil
}

// checkDequeue checks the result of a completed dequeue, and returns a violation or nil. An empty result is wrong if an
// element must have been waiting. An element is wrong if it was not enqueued, was delivered before, or, in a FIFO
// queue, has overtaken another.
func (q *queue) checkDequeue(o *Op) *Violation {
	acknowledgedAt := func(i int) Moment { return q.acknowledged[i].enqueue.Return }
	if foundEmpty := o.Result == ""; foundEmpty {
		waiting, ops := q.stillWaiting(q.visibleTo(o), o)
		if o.Failure == FoundEmpty {
			waiting, ops = q.neverCameOut(q.visibleTo(o), len(q.unanswered))
		}
		if waiting != "" {
			return newViolation("missing element", fmt.Sprintf("%s found nothing, but %s", o.call(), waiting), o, ops...)
		}
		return nil
	}
	e, returned := q.elements[o.Result], fmt.Sprintf("%s returned %s", o.call(), abbreviate(o.Result))
	switch {
	case e == nil:
		return newViolation(classUnexpected, returned+", which nobody enqueued", o)
	case e.enqueue.Status == Aborted:
		return newViolation(classUnexpected, returned+", whose enqueue was aborted", o, e.enqueue)
	case o.Return.Line < e.enqueue.Call.Line:
		return newViolation(classUnexpected, returned+" before it was enqueued", o, e.enqueue)
	case e.dequeue != o && !q.atLeastOnce:
		return newViolation(classDuplicate, returned+" a second time", o, e.enqueue, e.dequeue)
	case !q.fifo:
		return nil
	}

	// The elements that were acknowledged before e's enqueue was called must have left the queue first.
	ahead := sort.Search(len(q.acknowledged), func(i int) bool { return acknowledgedAt(i).Line > e.enqueue.Call.Line })
	if waiting, ops := q.stillWaiting(ahead, o); waiting != "" {
		return newViolation("out of order", returned+", but ahead of it "+waiting, o, append(ops, e.enqueue)...)
	}
	return q.checkTurn(o, e)
}

// checkTurn checks that the element e, which the dequeue o returned as a part of a drain, does not follow one in that
// drain that was enqueued after it. An element that may be delivered again has no certain place.
func (q *queue) checkTurn(o *Op, e *queueElement) *Violation {
	if o.Turn == 0 || q.atLeastOnce && (e.dequeue != o || len(q.unanswered) > 0) {
		return nil
	}
	switch before := q.youngest[o.Call]; {
	case before == nil || before.enqueue.Call.Line < e.enqueue.Call.Line:
		q.youngest[o.Call] = e
	case e.enqueue.Return.Line < before.enqueue.Call.Line:
		text := fmt.Sprintf("a drain returned %s before %s, which was ahead of it", abbreviate(before.enqueue.Args[1]),
			abbreviate(o.Result))
		return newViolation("out of order", text, o, e.enqueue, before.enqueue)
	}
	return nil
}

// visibleTo returns how many of the acknowledged elements the dequeue o must see.
func (q *queue) visibleTo(o *Op) int {
	return q.countVisible(len(q.acknowledged), func(i int) Moment { return q.acknowledged[i].enqueue.Return }, o)
}

// stillWaiting finds out whether one of the first n acknowledged elements must have been in the queue until dequeue o
// returned, whatever the dequeues without an answer did. If so, it describes that element and returns the operations
// that prove it. Otherwise the description is empty.
func (q *queue) stillWaiting(n int, o *Op) (description string, ops []*Op) {
	// Each unanswered dequeue that was called before o returned may have taken one element.
	unanswered := sort.Search(len(q.unanswered), func(i int) bool { return q.unanswered[i].Call.Line > o.Return.Line })
	// If elements may be delivered again, an unanswered dequeue may have taken even one that came out later.
	excused := q.atLeastOnce && unanswered > 0
	// An element whose dequeue was called only after o returned was still in the queue. Of the first n, it is enough to
	// check the one that was dequeued last.
	if e := q.dequeuedLast[n]; e != nil && e.dequeue.Call.Line > o.Return.Line && !excused {
		return e.enqueue.Args[1] + " was waiting", []*Op{e.enqueue, e.dequeue}
	}
	return q.neverCameOut(n, unanswered)
}

// neverCameOut finds out whether more of the first n acknowledged elements were never dequeued than the given number of
// unanswered dequeues can have taken. If so, one was still waiting, and the results are as for stillWaiting.
func (q *queue) neverCameOut(n, unanswered int) (description string, ops []*Op) {
	if q.neverDequeued[n] <= unanswered {
		return "", nil
	}
	// One element more than there are unanswered dequeues is proof enough.
	for _, e := range q.acknowledged[:n] {
		if e.dequeue == nil && len(ops) <= unanswered {
			ops = append(ops, e.enqueue)
		}
	}
	if unanswered == 0 {
		return ops[0].Args[1] + " was enqueued and never came out", ops
	}
	description = fmt.Sprintf("%d elements never came out, and unanswered dequeues can have taken only %d",
		q.neverDequeued[n], unanswered)
	return description, append(ops, q.unanswered[:unanswered]...)
}
