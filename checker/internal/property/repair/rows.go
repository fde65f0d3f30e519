package repair

import (
	"fmt"

	"gyre/checker/internal/liveness"
	"gyre/checker/internal/property"
	"gyre/checker/verdict"
)

// Agree returns the property agree.
func Agree() property.Property { return agree{} }

// A rowProperty is no-missing, no-orphan or no-duplicate: one part of what makes a place right.
type rowProperty struct {
	property string
	problem  string // a clause with a %s for the list of places
	item     func(r *property.Run, l *liveness.Lapse) string
}

// NoMissing returns the property no-missing.
func NoMissing() property.Property {
	return rowProperty{"no-missing", "the controllers still have no working terminator for %s",
		func(r *property.Run, l *liveness.Lapse) string {
			return r.PlaceName(l.Place) + property.GaveUpText(&l.State)
		}}
}

// NoOrphan returns the property no-orphan.
func NoOrphan() property.Property {
	return rowProperty{"no-orphan", "the controllers still list %s, which no router hosts", (*property.Run).NameOf}
}

// NoDuplicate returns the property no-duplicate.
func NoDuplicate() property.Property {
	return rowProperty{"no-duplicate", "the controllers still have %s", func(r *property.Run, l *liveness.Lapse) string {
		return fmt.Sprintf("%d rows for %s", len(l.State.Rows), r.PlaceName(l.Place))
	}}
}

func (x rowProperty) Name() string { return x.property }

func (x rowProperty) Verdict(r *property.Run, e *property.End) verdict.Verdict {
	checked, emptyText := e.WithRows, "no connected router ever had a row"
	if x.property == "no-missing" {
		checked, emptyText = e.Wanted, "no connected router should host anything"
	}
	return r.StateVerdict(e, property.StateRule{
		Property: x.property, Problem: x.problem, Item: x.item, Checked: checked, IfNone: emptyText,
	})
}

// agree finds terminators that a router takes for established although the leader has no row for them.
type agree struct{}

func (agree) Name() string { return "agree" }

func (x agree) Verdict(r *property.Run, e *property.End) verdict.Verdict {
	return r.WorkVerdict(e, x.Name(), "everything established has its row")
}
