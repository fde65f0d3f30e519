package checker

import (
	"fmt"

	"gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

// violation records events that violate a safety property by themselves. It keeps the details of the first one and
// counts the others.
type violation struct {
	found bool
	count uint64
	at    sim.Time
	last  sim.Time
	step  uint64
	node  sim.NodeID
	place int32 // concerned, or -1
	term  model.TermID
	undo  verdict.Undo // if it is the delete of a row
}

// record counts a violation, keeps its details if it is the first, and reports whether it is.
func (b *violation) record(s sim.Stamp, node sim.NodeID, place int32, term model.TermID) (first bool) {
	b.count, b.last = b.count+1, s.At
	if b.found {
		return false
	}
	b.found, b.at, b.step, b.node, b.place, b.term = true, s.At, s.Step, node, place, term
	return true
}

// verdict returns the verdict for the first violation, with its evidence and subject. The caller adds the text.
func (b *violation) verdict(c *Checker, rung verdict.Rung) verdict.Verdict {
	v := verdict.Verdict{Status: verdict.Violated, Rung: rung, At: b.at, Step: b.step, Breaches: b.count,
		Evidence: verdict.Evidence{Kind: verdict.AtStep, Step: b.step, Term: b.term}, Early: b.last < c.view.Focus}
	if b.undo.Applied != 0 {
		v.Evidence = verdict.Evidence{Kind: verdict.OfUndo, Undo: b.undo}
	}
	if b.place != noPlace {
		v.Subject = c.subject(b.place, b.term)
	}
	return v
}

// witnessVerdict returns the verdict for a violation that needs no further proof. how describes what happened.
func (b *violation) witnessVerdict(c *Checker, how string) verdict.Verdict {
	v := b.verdict(c, verdict.Witness)
	v.Say(verdict.Sentence{Who: c.placeName(b.place), What: fmt.Sprintf("at %s %s", formatTime(b.at), how)})
	if b.count > 1 {
		v.Remark("it happened %s in all", times(b.count))
	}
	return v
}
