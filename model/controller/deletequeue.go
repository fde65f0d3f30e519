package controller

import "gyre/model"

// deleteQueue is an ordered set of the terminators that routers have denied and that are to be deleted. After a
// restart of all routers of a large cluster there are tens of thousands.
type deleteQueue struct {
	list      []model.TermID // 0 is a gap
	position  map[model.TermID]int32
	head      int            // all before are gaps
	maybeGone []model.TermID // those that may have no row
}

// add appends a terminator to the queue. It returns false, and does nothing, if the terminator is queued already.
func (q *deleteQueue) add(term model.TermID) bool {
	if _, ok := q.position[term]; ok {
		return false
	}
	if worthCompacting(len(q.list), len(q.position)) {
		q.compact()
	}
	q.position[term] = int32(len(q.list))
	q.list = append(q.list, term)
	return true
}

// worthCompacting reports whether a list is long and consists mostly of gaps.
func worthCompacting(length, items int) bool { return length > 64 && length > 2*items }

// drop removes a terminator, if it is there.
func (q *deleteQueue) drop(term model.TermID) {
	if i, ok := q.position[term]; ok {
		q.list[i] = 0
		delete(q.position, term)
	}
}

func (q *deleteQueue) compact() {
	n := 0
	for _, term := range q.list {
		if term != 0 {
			q.list[n], q.position[term] = term, int32(n)
			n++
		}
	}
	q.list, q.head = q.list[:n], 0
}

// peek returns up to limit terminators from the front of the queue, without removing them.
func (q *deleteQueue) peek(limit int64) []model.TermID {
	// Removed terminators leave zeros in the list. Skip those at the front for good.
	for q.head < len(q.list) && q.list[q.head] == 0 {
		q.head++
	}
	var terms []model.TermID
	for _, term := range q.list[q.head:] {
		foundAll := len(terms) == len(q.position) // Only zeros follow.
		if int64(len(terms)) == limit || foundAll {
			break
		}
		if term != 0 {
			terms = append(terms, term)
		}
	}
	return terms
}

// noteDeletedRows marks the queued deletes whose rows the newest entry has removed, so that the validation loop
// can drop them.
func (c *controller) noteDeletedRows() {
	queue := &c.validator.deletes
	if len(queue.position) == 0 {
		return
	}
	for i := range c.db.justDeleted {
		if _, ok := queue.position[c.db.justDeleted[i].term]; ok {
			queue.maybeGone = append(queue.maybeGone, c.db.justDeleted[i].term)
		}
	}
}
