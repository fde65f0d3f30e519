package spin

import (
	"fmt"

	"gyre/checker/internal/bound"
	"gyre/checker/internal/lasso"
	"gyre/checker/internal/phrase"
	"gyre/checker/internal/property"
	"gyre/checker/verdict"
)

// describe returns the violation for the worst episode of a run, in which so many terminators have spun.
func (x *noSpin) describe(r *property.Run, worst *episode, worstPlace int32, spinning int) verdict.Verdict {
	v := verdict.Verdict{
		Status: verdict.Violated, Rung: verdict.Closure, At: worst.firstDelete, Period: worst.periods.median(),
		Length: worst.lastChange.Sub(worst.firstDelete), Creates: worst.creates, Deletes: worst.deletes,
		Going: worst.stillGoing(r.Now()), Growth: worst.growthRatio(), Early: worst.lastDelete < r.View.Focus(),
		Subject:  r.Subject(worstPlace, r.View.PlaceAt(worstPlace).Newest),
		Evidence: verdict.Evidence{Kind: verdict.OfUndo, Undo: worst.undo, Cycle: x.spins[worstPlace].exampleCycle},
	}
	v.Say(verdict.Sentence{Who: r.PlaceName(worstPlace), What: worst.describe(r, worstPlace)})
	v.Remark("%s", worst.describeCause())

	addRecurrence(r, &v, worstPlace)
	if others := spinning - 1; others == 1 {
		v.Remark("one other terminator spun too")
	} else if others > 1 {
		v.Remark("%d other terminators spun too", others)
	}
	return v
}

// addRecurrence strengthens v, the verdict on the spin at a place, if the state of the whole world recurred during that
// spin. Without random choices in between, that proves a livelock. Otherwise v says which of those choices would have
// to repeat for ever.
func addRecurrence(r *property.Run, v *verdict.Verdict, place int32) {
	if r.Lasso.FoundAt(place) {
		loop := &r.Lasso.Loop
		v.Rung, v.Period = verdict.Lasso, loop.Period
		v.Loop = &verdict.Loop{At: loop.From.At, Period: loop.Period, Event: loop.From.Events,
			Events: loop.Again.Events - loop.From.Events,
			State:  loop.Hash, Confirmed: loop.Confirmed}
		v.Remark("the state of the whole world repeats every %s with no random choice in between, "+
			"so it never ends (%s)", phrase.Span(loop.Period), lasso.PeriodsText(loop.Confirmed))
		return
	}
	if random := &r.Lasso.RandomLoop; random.Times > 0 && random.Place == place {
		v.Fairness = random.Describe(&r.Config.Params)
		v.Remark("%s", v.Fairness)
	}
}

// describe says how often and how fast a terminator spun (was created and deleted over and over), for how long,
// and how the spin ended.
func (e *episode) describe(r *property.Run, place int32) string {
	text := "deleted " + phrase.Times(e.deletes) + " and created again " + phrase.Times(e.creates)
	if e.creates == e.deletes {
		text = "created and deleted " + phrase.Times(e.deletes) + " each"
	}

	// Compare the time between two creates early and late in the spin.
	first, last := e.periods.growth()
	slowsDown := last > first+first/2
	switch {
	case slowsDown:
		text += fmt.Sprintf(", at first every %s, at last every %s", phrase.Span(first), phrase.Span(last))
		if ratio := e.growthRatio(); ratio > 0 {
			hundredths := int64(ratio+5) / 10 // ratio is in thousandths
			text += fmt.Sprintf(" (damped: each period is %s times the one before)", phrase.Decimal(hundredths, 100))
		}
	case e.creates > 1:
		text += ", every " + phrase.Span(e.periods.median())
	}

	text += fmt.Sprintf(", from %s for %s", phrase.Time(e.firstDelete), phrase.Span(e.lastChange.Sub(e.firstDelete)))
	switch {
	case e.resumedAt != 0:
		text += ", then it stopped, and began again at " + phrase.Time(e.resumedAt)
	case e.stillGoing(r.Now()):
		text += ", and it was still going at the end"
	// An outside event came after the last delete, and may have ended the spin.
	case e.phase != r.PhaseOf(place).Event:
		text += ", then it stopped"
	default:
		text += ", then it stopped by itself"
		switch p := r.View.PlaceAt(place); {
		case p.Wrong && len(p.Rows) == 0:
			text += ", and left the terminator missing"
		case p.Wrong:
			text += ", and left a stale terminator behind"
		}
	}
	return text
}

// describeCause explains why the deletes of a terminator that is created and deleted over and over cannot be
// blamed on an outside event, such as a fault. Either the preceding create caused each delete, or the delete came
// after all reactions to outside events must have ended.
func (e *episode) describeCause() string {
	switch {
	case e.otherDeletes > 0:
		return fmt.Sprintf("changes or faults explain only %d of the deletes", e.otherDeletes)
	case e.lateDeletes == e.deletes:
		return "the last change or fault was too long ago to have caused it"
	case e.lateDeletes == 0 && e.indirectDeletes == 0:
		return "each delete was caused by the answer to the create before it"
	case e.lateDeletes == 0:
		return "each delete was a reaction to the create before it"
	default:
		return "each delete was a reaction to the create before it, or came when no change or fault could have caused it"
	}
}

// verdict says when and how the terminator went wrong, and why no outside event is an excuse.
func (x *departure) verdict(r *property.Run) verdict.Verdict {
	v := verdict.Verdict{
		Status: verdict.Violated, Rung: verdict.Closure, At: x.at, Subject: r.Subject(x.place, x.undo.Term),
		Evidence: verdict.Evidence{Kind: verdict.OfUndo, Undo: x.undo}, Early: x.early,
	}
	what := fmt.Sprintf("%s at %s, %s", x.describeHow(), phrase.Time(x.at), x.describeCause())
	v.Say(verdict.Sentence{Who: r.PlaceName(x.place), What: what})
	if !x.byCreate {
		reaction := bound.Reaction(r.Config, x.lastEvent)
		v.Remark("the cluster should have finished reacting within %s, the sum of its longest waits: %s",
			phrase.Span(reaction.Length), reaction.Text)
	}
	return v
}

// describeHow says in what way the terminator went wrong.
func (x *departure) describeHow() string {
	switch x.undo.How {
	case verdict.EntryLeft:
		return "the router dropped this terminator"
	case verdict.RowAppeared:
		return "an unwanted terminator was created"
	}
	return "the controllers deleted this terminator"
}

// describeCause says by which path the terminator's own create set the departure off, or else how long ago the last
// outside event was.
func (x *departure) describeCause() string {
	if !x.byCreate {
		return phrase.Span(x.at.Sub(x.lastEvent)) + " after the last change or fault"
	}
	cause := "the create itself"
	if x.byAnswer {
		cause = "the controller's answer to the create request"
	}
	return fmt.Sprintf("%s after it was created, because of %s, with no change or fault in between",
		phrase.Span(x.at.Sub(x.createdAt)), cause)
}
