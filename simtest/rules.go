package simtest

import (
	"slices"

	"gyre/internal/finding"
)

// A saved finding is replayed under the rules that have recorded it. A line of its file says which those are, where
// that matters.
const (
	// Without either line, a file of the class relapse counts the relapses of every test, and gives that class to an
	// oscillation too.
	evidenceRules = "rules 2"
	// Without this line, the file of a Stable check treats the whole value as one key. See recordWholeValue.
	keyRules = "rules 3"
)

// rulesLine returns the line with which the violation v of p is saved, or "".
func rulesLine(p *Plan, v *violation) string {
	switch {
	case isOfStable(v.cause()) && !p.comparesWholeValues:
		return keyRules + "\n"
	case v.class == relapse && v.oscillation == nil:
		return evidenceRules + "\n"
	}
	return ""
}

func isOfStable(c finding.Cause) bool { return c.Class != "" && c.Message == errUnstable.Error() }

// adoptRules applies the rules of a saved file to its plan p. It reports whether p is replayed with a plain count of
// relapses, and remembers its cause if so.
func (s *subject[M]) adoptRules(p *Plan, cause finding.Cause, body string) (byCount bool) {
	if hasLine(body, keyRules) {
		return false
	}
	p.comparesWholeValues = isOfStable(cause)
	byCount = cause.Class == relapse && !hasLine(body, evidenceRules)
	if byCount {
		s.counted = append(s.counted, cause)
	}
	return byCount
}

// recordWholeValue records a change for a file without keyRules. There, only the changes between two edits and before
// the deadline count together, and a backlog never ends.
func (r *runner[M]) recordWholeValue(s *stability, h *keyHistory, c keyChange) {
	if c.isExplained || r.pastDeadline || h.at == c.at {
		return
	}
	h.hadConverged = h.edits != s.edits
	h.advance(c.at, s.edits)
	h.visit(&c, h.key.hash)
	h.add(c)
}

// withSavedClass gives an oscillation the class under which an earlier release has saved its symptom, if one has.
func (s *subject[M]) withSavedClass(v *violation) *violation {
	old := *v
	old.class = relapse
	if slices.ContainsFunc(s.counted, func(c finding.Cause) bool { return c.SameSymptom(old.cause()) }) {
		return &old
	}
	return v
}
