// Package evidence defines the terms in which every subject states a result: whether a property holds, how strong the
// evidence of a violation is, and which violations count as the same finding.
package evidence

// Status is the outcome of a property.
type Status uint8

// Outcomes.
const (
	_         Status = iota
	Holds            // judged, and no violation found
	Violated         // Rung says how strong the proof is
	Unknown          // the run was too short, or had no quiet phase
	NotJudged        // nothing in the run concerns the property
)

var statusWords = [...]string{ //tidy:ok constant table
	Holds: "holds", Violated: "violated", Unknown: "unknown", NotJudged: "not-judged",
}

func (s Status) String() string { return word(statusWords[:], int(s)) }

// Rung is the kind of evidence for a violation, ordered by strength. A lasso, for example, implies closure and
// also proves that the problem never ends.
type Rung uint8

// Rungs, lowest first.
const (
	None             Rung = iota
	Score                 // amplification: ranks runs, but proves no violation
	Deadline              // the desired state was not reached within a bound computed from the configuration
	Statistical           // a missed deadline, and no repetition with other random numbers escapes
	AdversarialLasso      // the state repeats if the same random choices are made again
	Closure               // something right went wrong without an outside cause
	Lasso                 // the state repeats with no random choice in between, so it does forever
	Witness               // one event that must never happen is the whole proof
)

var rungWords = [...]string{ //tidy:ok constant table
	None: "none", Score: "score", Deadline: "deadline", Statistical: "statistical",
	AdversarialLasso: "adversarial-lasso", Closure: "closure", Lasso: "lasso", Witness: "witness",
}

func (r Rung) String() string { return word(rungWords[:], int(r)) }

// Proof explains in a sentence what this kind of evidence proves. It is empty if it proves nothing.
func (r Rung) Proof() string {
	return [...]string{
		Deadline:         "it stayed wrong for longer than a repair may take",
		Statistical:      "of many runs that differ by chance alone, none recovers",
		AdversarialLasso: "the system came back to the same state, with the help of chance",
		Closure:          "no fault was left and all was right, and the system itself made it wrong again",
		Lasso:            "the whole system came back to exactly the same state, so it goes on for ever",
		Witness:          "one event breaks the rule",
	}[r]
}

func word(words []string, n int) string {
	if n < len(words) && words[n] != "" {
		return words[n]
	}
	return "?"
}
