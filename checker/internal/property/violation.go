package property

import (
	"fmt"

	"gyre/checker/internal/phrase"
	"gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

// Violation records events that violate a safety property by themselves. It keeps the details of the first one and
// counts the others.
type Violation struct {
	Found bool
	Count uint64
	At    sim.Time
	Last  sim.Time
	Step  uint64
	Node  sim.NodeID
	Place int32 // concerned, or -1
	Term  model.TermID
	Undo  verdict.Undo // if it is the delete of a row
}

// Record counts a violation, keeps its details if it is the first, and reports whether it is.
func (b *Violation) Record(s sim.Stamp, node sim.NodeID, place int32, term model.TermID) (first bool) {
	b.Count, b.Last = b.Count+1, s.At
	if b.Found {
		return false
	}
	b.Found, b.At, b.Step, b.Node, b.Place, b.Term = true, s.At, s.Step, node, place, term
	return true
}

// Verdict returns the verdict for the first violation, with its evidence and subject. The caller adds the text.
func (b *Violation) Verdict(r *Run, rung verdict.Rung) verdict.Verdict {
	v := verdict.Verdict{Status: verdict.Violated, Rung: rung, At: b.At, Step: b.Step, Breaches: b.Count,
		Evidence: verdict.Evidence{Kind: verdict.AtStep, Step: b.Step, Term: b.Term}, Early: b.Last < r.View.Focus()}
	if b.Undo.Applied != 0 {
		v.Evidence = verdict.Evidence{Kind: verdict.OfUndo, Undo: b.Undo}
	}
	if b.Place != NoPlace {
		v.Subject = r.Subject(b.Place, b.Term)
	}
	return v
}

// WitnessVerdict returns the verdict for a violation that needs no further proof. how describes what happened.
func (b *Violation) WitnessVerdict(r *Run, how string) verdict.Verdict {
	v := b.Verdict(r, verdict.Witness)
	v.Say(verdict.Sentence{Who: r.PlaceName(b.Place), What: fmt.Sprintf("at %s %s", phrase.Time(b.At), how)})
	if b.Count > 1 {
		v.Remark("it happened %s in all", phrase.Times(b.Count))
	}
	return v
}
