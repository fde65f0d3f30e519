package spin

import (
	"fmt"
	"strings"

	"gyre/checker/internal/phrase"
	"gyre/checker/internal/property"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
)

// deleteReasons counts the deletes of a run by what explains them, so that a pass of no-spin can say why it is one.
type deleteReasons struct {
	byOperator, unwanted, ownCreate, afterEvent, unknown uint64
}

// add counts the delete that e reports.
func (x *deleteReasons) add(r *property.Run, e *property.Event) {
	switch {
	case e.Entry.Origin == model.ByOperator:
		x.byOperator++
	case r.View.PlaceAt(e.Place).Want != ledger.Wanted:
		x.unwanted++
	case r.Causes.Of(e.Term).ByCreate:
		x.ownCreate++
	case r.ReactionsOver(e.Place):
		x.unknown++
	default:
		x.afterEvent++
	}
}

// describe returns the text of the verdict on a run without a spin.
func (x *deleteReasons) describe(creates, deletes uint64) string {
	var parts []string
	add := func(n uint64, reason string) {
		if n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, reason))
		}
	}
	add(x.byOperator, "by the operator")
	add(x.unwanted, "of a terminator that was no longer wanted")
	add(x.afterEvent, "after a change or a fault that concerned the terminator")
	add(x.ownCreate, "caused by the preceding create, but too few in a row for a spin")
	add(x.unknown, "without a known cause, but too few in a row for a spin")
	text := "nothing spins in " + phrase.Count(creates, "create") + " and " + phrase.Count(deletes, "delete")
	if len(parts) == 0 {
		return text
	}
	return text + ": " + strings.Join(parts, "; ")
}
