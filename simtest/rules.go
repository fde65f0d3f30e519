package simtest

import (
	"cmp"
	"slices"

	"gyre/internal/finding"
	"gyre/internal/harness/evidence"
)

// A saved finding keeps its meaning under later rules. A line of its file says which rules have recorded it, where that
// matters.
const (
	// Without any such line, a file of the class relapse counts the relapses of every test, and gives that class to an
	// oscillation too.
	evidenceRules = "rules 2"
	// Before this line, a Stable check treated the whole value as one key.
	keyRules = "rules 3"
	// Before this line, a Stable check held no edits, and growth was no cause of its own.
	holdRules = "rules 4"
	// Before this line, a Stable check also held a timer whose edits cause each other.
	feedbackRules = "rules 5"
)

// stableRules says how the Stable checks judge the runs of a plan.
type stableRules int

const (
	presentRules stableRules = iota
	contentOnly              // of a file with keyRules: the text of a value does not matter
	unheldEdits              // likewise, and it has an oscillation, which counts across edits; see recordKey
	wholeValues              // of an older file; see recordWholeValue
)

// rulesLine returns the line with which the violation v of p is saved, or "".
func rulesLine(p *Plan, v *violation) string {
	switch {
	case isOfStable(v.cause()) && p.rules == presentRules && !v.isRenamed && !p.holdsLoops:
		return feedbackRules + "\n"
	case v.isInWait && !isOfStable(v.cause()) && !p.holdsLoops:
		return feedbackRules + "\n"
	case isOfStable(v.cause()) && p.rules == presentRules && !v.isRenamed:
		return holdRules + "\n"
	case isOfStable(v.cause()) && p.rules != wholeValues:
		return keyRules + "\n"
	case v.class == relapse && v.oscillation == nil:
		return evidenceRules + "\n"
	}
	return ""
}

func isOfStable(c finding.Cause) bool {
	return c.Class != "" && (c.Message == unstableSymptom || c.Message == growingSymptom)
}

// adoptRules applies the rules of a saved file to its plan p. It reports whether p is replayed with a plain count of
// relapses, and remembers its cause if so.
func (s *subject[M]) adoptRules(p *Plan, cause finding.Cause, body string) (byCount bool) {
	p.holdsLoops = !cause.IsZero() && !hasLine(body, feedbackRules)
	holdsEdits := hasLine(body, holdRules) || hasLine(body, feedbackRules)
	if isOfStable(cause) && !holdsEdits {
		p.rules = contentOnly
		if cause.Class == transient {
			p.rules = unheldEdits
		}
		if s.misfit(p.Seed, body) == nil {
			s.adoptSymptom(p, cause, hasLine(body, keyRules))
		}
	}
	s.saved = append(s.saved, cause)
	s.renamings = slices.DeleteFunc(s.renamings, s.hasOwnFile)
	if hasLine(body, keyRules) || holdsEdits {
		return false
	}
	if isOfStable(cause) {
		p.rules = wholeValues
	}
	byCount = cause.Class == relapse && !hasLine(body, evidenceRules)
	if byCount {
		s.counted = append(s.counted, cause)
	}
	return byCount
}

// A symptom is the message and the class of a failure of a Stable check.
type symptom struct{ message, class string }

// A renaming gives a symptom of a check the words with which an earlier release has saved it.
type renaming struct {
	property string
	from, to symptom
}

// formerSymptoms returns the symptoms under which earlier rules may have reported an activity that does not end.
func (r *runner[M]) formerSymptoms(s *stability, a *activity, class string) []symptom {
	former := []symptom{{unstableSymptom, class}}
	if a == &s.changing && r.bed.hold.holdsAny() { // Amid edits, the deadline never came.
		former = append(former, symptom{unstableSymptom, transient})
	}
	return former
}

// adoptSymptom runs the plan p of an earlier release's file. If its failure now has another symptom, all failures with
// that symptom get the saved one, and so the file keeps its acceptance. The file of a spin thus never covers growth.
func (s *subject[M]) adoptSymptom(p *Plan, saved finding.Cause, hasKeys bool) {
	options := checkOptions{twice: true, isPatient: true}
	o, old := s.check(p, options), symptom{cmp.Or(saved.Unmasked, saved.Message), saved.Class}
	if len(o.violations) == 0 && saved.Class == transient && !hasKeys && s.mayLetFaultsLast(o) {
		o = s.check(p.lastingFrom(p.end()), options) // A whole value changed by growing during a fault.
	}
	own := filter(o.violations, func(v *violation) bool { return saved.IsKind(v.cause().Kind) })
	isSame := func(v *violation) bool { return v.unrest != nil && saved.SameSymptom(v.cause()) }
	if slices.ContainsFunc(own, isSame) {
		return
	}
	if i := slices.IndexFunc(own, func(v *violation) bool { return slices.Contains(v.formerly, old) }); i >= 0 {
		s.renamings = append(s.renamings, renaming{own[i].property, symptom{own[i].message, own[i].class}, old})
	}
}

// hasOwnFile reports whether a file has the symptom that r would replace.
func (s *subject[M]) hasOwnFile(r renaming) bool {
	v := violation{property: r.property, rung: evidence.Closure.String(), message: r.from.message, class: r.from.class}
	return slices.ContainsFunc(s.saved, func(c finding.Cause) bool { return c.SameSymptom(v.cause()) })
}

// rename gives v the symptom under which an earlier release has saved it, if one has.
func rename(v *violation, renamings []renaming) {
	for _, r := range renamings {
		if r.property == v.property && r.from == (symptom{v.message, v.class}) {
			v.message, v.class, v.isRenamed = r.to.message, r.to.class, true
			v.masked = new(finding.Cause)
			v.masked.SetMessage(cmp.Or(v.message, " "), func(message string) string { return message })
			return
		}
	}
}

// recordWholeValue records a change for a file without keyRules. There, each edit explains some changes at any later
// time, and only the changes between two edits and before the deadline count together.
func (r *runner[M]) recordWholeValue(s *stability, h *keyHistory, c keyChange) {
	if s.credits > 0 {
		s.credits--
	} else if !r.pastDeadline && h.at != c.at {
		h.advance(c.at, s.edits)
		h.visit(&c, h.key.hash)
		h.changes = append(h.changes, c)
	}
}

// withSavedClass gives an oscillation the class under which an earlier release has saved its symptom, if one has.
func (s *subject[M]) withSavedClass(v *violation) *violation {
	rename(v, s.renamings)
	old := *v
	old.class = relapse
	if slices.ContainsFunc(s.counted, func(c finding.Cause) bool { return c.SameSymptom(old.cause()) }) {
		return &old
	}
	return v
}
