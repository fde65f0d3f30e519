package checker

import (
	"fmt"
	"strings"

	"gyre/checker/ledger"
	"gyre/model"
)

// deleteReasons counts the deletes of a run by what explains them, so that a pass of no-spin can say why it is one.
type deleteReasons struct {
	byOperator, unwanted, ownCreate, afterEvent, unknown uint64
}

// add counts the delete that e reports.
func (r *deleteReasons) add(c *Checker, e *event) {
	switch {
	case e.entry.Origin == model.ByOperator:
		r.byOperator++
	case c.view.Places[e.place].Want != ledger.Wanted:
		r.unwanted++
	case c.history(e.term).causality.byCreate:
		r.ownCreate++
	case c.reactionsOver(e.place):
		r.unknown++
	default:
		r.afterEvent++
	}
}

// describe returns the text of the verdict on a run without a spin.
func (r *deleteReasons) describe(creates, deletes uint64) string {
	var parts []string
	add := func(n uint64, reason string) {
		if n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, reason))
		}
	}
	add(r.byOperator, "by the operator")
	add(r.unwanted, "of a terminator that was no longer wanted")
	add(r.afterEvent, "after a change or a fault that concerned the terminator")
	add(r.ownCreate, "caused by the preceding create, but too few in a row for a spin")
	add(r.unknown, "without a known cause, but too few in a row for a spin")
	text := "nothing spins in " + count(creates, "create") + " and " + count(deletes, "delete")
	if len(parts) == 0 {
		return text
	}
	return text + ": " + strings.Join(parts, "; ")
}
