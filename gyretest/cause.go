package gyretest

import (
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/finding"
	"gyre/internal/messageclass"
	"gyre/internal/redact"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/judge"
	"gyre/scenarios/plan"
)

// This file names the cause of a failure, which decides what its acceptance covers.

// labelOpening begins the label in the message of a cause. No anomaly has it.
const labelOpening = "("

// occurrence names the cause of a violation: the property, the class of the anomaly, such as the state in which a
// terminator was left, and the label. The bucket also has the states that led there and the kind of evidence, but one
// bug shows with many of those.
func (f *HostingFinding) occurrence() finding.Occurrence {
	b := f.Bucket
	if _, message, _ := strings.Cut(b.Class, ":"); f.isOfCheck {
		classOf := func(text string) string { return messageclass.OfCheck(text, f.Plan.Names().Services) }
		return finding.Occurrence{Cause: f.quotingCause(message, classOf)}
	}
	if b.Property == verdict.Fault {
		return finding.Occurrence{Cause: f.quotingCause(b.Class, messageclass.OfFault), Rank: finding.Crash}
	}
	cause := finding.Cause{Kind: b.Property, Message: anomaly(b)}
	if f.label != "" {
		cause.Message = strings.TrimSpace(cause.Message + " " + labelOpening + f.label + ")")
	}
	return finding.Occurrence{Cause: cause}
}

// quotingCause returns the cause of a failure whose class has words of its text. If the text has a credential, classOf
// computes the class again without it.
func (f *HostingFinding) quotingCause(class string, classOf func(text string) string) finding.Cause {
	c := finding.Cause{Kind: f.Bucket.Property, Message: class}
	if masked := redact.Text(f.Text); masked != f.Text && classOf(masked) != class {
		c.SetMessage(f.Text, classOf)
		c.Unmasked = class
	}
	return c
}

// anomaly returns the class of a bucket without the actions that led to it: no-row for no-row:wanted>refused. The class
// is a stored format, which has no other fields.
func anomaly(b verdict.Bucket) string {
	state, _, _ := strings.Cut(b.Class, ":")
	return state
}

// labelOf tells apart the failures that violate a property alike. It returns the bugs behind the violation in a run, as
// in "S33 and S46". An outage has no anomaly, so without a bug it gets its symptom. Any other label may be empty.
func labelOf(run *judge.Decision, b verdict.Bucket) string {
	if judge.StandsAlone(b.Property) || judge.ExcessOf(b) != "" {
		return ""
	}
	var bugs []string
	for _, v := range run.Causes(b.Property) {
		if v.Bug != "" {
			bugs = append(bugs, v.Bug)
		}
	}
	if bugs == nil && b.Property == "reachable" {
		return attribution.OutageSymptom(run.Outcome)
	}
	slices.Sort(bugs)
	return strings.Join(bugs, " and ")
}

// ownCause returns the cause of a saved failure with its label, which the files of earlier releases lack. The run from
// which the file was saved shows it or, if the test's scenario has changed since, the scenario in the file. If that
// passes, the cause stays as it is, and covers no failure that has a label.
func (s *subject) ownCause(saved *testCase) finding.Cause {
	if judge.StandsAlone(s.propertyOf(saved)) || strings.Contains(saved.cause.Message, labelOpening) {
		return saved.cause
	}
	plans := []*plan.Plan{saved.Plan}
	if s.given != nil && saved.from != nil && *saved.from == *s.originOf(saved.from.seed) {
		plans = []*plan.Plan{s.scenarioOf(saved.from.seed), saved.Plan}
	}
	for _, p := range plans {
		r, err := s.review(p)
		if err != nil {
			continue // Its replay reports that.
		}
		for _, f := range r.findings(0) {
			labelled := f.occurrence().Cause
			f.label = ""
			if saved.cause.Covers(f.occurrence().Cause) {
				return labelled
			}
		}
	}
	return saved.cause
}
