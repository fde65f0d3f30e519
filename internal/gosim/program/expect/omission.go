package expect

import (
	"slices"

	"gyre/internal/gosim/program/scenario"
)

// An Omission is something that a plan asks for, and that its run has dropped, replaced or not checked.
type Omission struct {
	Kind string // one word, by which a search can waive it
	Why  string
}

// These are the kinds of omissions.
const (
	SkippedLine   = "skipped-line"   // a line of the timeline was not carried out as it is written
	ShortRun      = "short-run"      // the run ended before an "expect progress" was due
	PartialCheck  = "partial-check"  // a model of histories was checked only in part
	AssertionsOff = "assertions-off" // the program's own assertions are compiled out
	Uncompared    = "uncompared"     // an operator fails without faults, so its end state has no reference

	// Only a search has these, in its run without faults.
	NoTarget    = "no-target"    // a fault that the user has asked for has nothing to act on
	NoVariation = "no-variation" // a vary line generates no workload
)

// Omit records an omission, unless the outcome has it already.
func (o *Outcome) Omit(kind, why string) {
	if omission := (Omission{kind, why}); !slices.Contains(o.Omissions, omission) {
		o.Omissions = append(o.Omissions, omission)
	}
}

// Omitted returns the omissions that leave this run of p without a verdict, given that a person has written p. A
// finding has none: a search has generated it, and a fix may rightly take away what its faults were aimed at.
func (o *Outcome) Omitted(p *scenario.Plan) []Omission {
	if o.Violation != nil || p.IsFinding() {
		return nil
	}
	return o.Omissions
}

// OmissionsOf returns the texts of the omissions of one kind.
func (o *Outcome) OmissionsOf(kind string) (texts []string) {
	for _, omission := range o.Omissions {
		if omission.Kind == kind {
			texts = append(texts, omission.Why)
		}
	}
	return texts
}
