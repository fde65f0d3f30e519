package trial

// An Answer is the result of an experiment.
type Answer uint8

// The answers.
const (
	Unresolved Answer = iota
	No
	Yes
)

// A Side runs a scenario with the n-th seed after its own, and returns the status of the check in question. Two sides
// differ in one thing, such as a fix, a gap of the model or an edit.
type Side func(n int) Status

// An Effort is the evidence that an experiment asks for. Any change of a run shifts its schedule, so a violation that
// only some seeds have can vanish by chance.
type Effort struct {
	Holds      int // runs of the other side that must hold
	Violations int // runs of the failing side that must fail, with seeds for which the other side holds
	Seeds      int // the most that are tried; a seed whose run has no verdict shows nothing
}

// The efforts. Each counts the seed of the violation too.
var (
	// Once has only the seed of the violation.
	Once = Effort{Holds: 1, Violations: 1, Seeds: 1}
	// Quick is for an answer that a campaign may need often.
	Quick = Effort{Holds: 3, Violations: 3, Seeds: 13}
	// Careful is for an answer on which somebody acts, such as the name of a bug or that a bug is new.
	Careful = Effort{Holds: 9, Violations: 3, Seeds: 13}
	// Paired also rules out a rare race. If the sides are alike, it answers yes with a probability of at most 1 in 64.
	Paired = Effort{Holds: 7, Violations: 7, Seeds: 33}
	// Thorough is for the claim that a recorded bug is gone. The rarest of these need about one seed in a hundred.
	Thorough = Effort{Holds: 384, Seeds: 384}
)

// Differs answers whether a violation of the side failing is absent from the side other, for a reason other than
// chance. One violation of other is enough for No. If failing is nil, only other is run: the answer is then
// yes for a rare race too.
func Differs(failing, other Side, e Effort) Answer {
	holds, violations := 0, 0
	if failing == nil {
		e.Violations = 0
	}
	for n := range e.Seeds {
		switch other(n) {
		case Violated:
			return No
		case Holds:
			holds++
			if violations < e.Violations && failing(n) == Violated {
				violations++
			}
		case Undecided, NotApplicable:
		}
		if holds >= e.Holds && violations >= e.Violations {
			return Yes
		}
	}
	return Unresolved
}
