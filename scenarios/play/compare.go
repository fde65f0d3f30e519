package play

import (
	"fmt"

	"gyre/checker/verdict"
	"gyre/scenarios/plan"
)

// Mismatch is an expectation that was not met.
type Mismatch struct {
	Plan      string
	Line      int // in the text
	Property  string
	Algorithm string
	Want, Got string // Want is empty if the expectation has no lines yet
}

func (m Mismatch) Error() string {
	where := fmt.Sprintf("%s.txt:%d: %s: %s", m.Plan, m.Line, m.Property, m.Algorithm)
	if m.Want == "" {
		return fmt.Sprintf("%s: nothing is expected\n\tgot  %s", where, m.Got)
	}
	return fmt.Sprintf("%s\n\twant %s\n\tgot  %s", where, m.Want, m.Got)
}

// Mismatches compares the verdicts of an outcome with the expectations of its scenario, in the order of the text. Times
// and counts are not compared. An expectation applies only to the algorithms that it lists. If it lists none, it counts
// as a mismatch, because it is still to be written.
func Mismatches(o *Outcome) []Mismatch {
	var list []Mismatch
	for i := range o.Plan.Expect {
		expectation := &o.Plan.Expect[i]
		m := Mismatch{Plan: o.Plan.Name, Line: expectation.Line, Property: expectation.Property, Algorithm: o.Algorithm.Name,
			Got: Summary(o, expectation.Property)}
		line, ok := o.Plan.Want(expectation.Property, o.Algorithm.Name)
		if ok {
			m.Want, m.Line = line.Text, line.Line
		}
		wrong, unwritten := ok && line.Verdict() != (plan.Line{Text: m.Got}).Verdict(), len(expectation.Lines) == 0
		if expectation.Property == Linearizable && o.ExpectsOnlyAnswers() {
			continue
		}
		if wrong || unwritten {
			list = append(list, m)
		}
	}
	return list
}

// ExpectsOnlyAnswers reports whether a run meets its expectation of linearizable although a life cycle is illegal.
// Stored scenarios have a bare "holds", which was recorded for the answers alone and keeps that meaning. Update writes
// "holds  answers and life cycles".
func (o *Outcome) ExpectsOnlyAnswers() bool {
	line, _ := o.Plan.Want(Linearizable, o.Algorithm.Name)
	return o.Fault == nil && o.Limit == nil && line.Text == verdict.Holds.String() &&
		o.Report.IllegalLifeCycle && o.Report.Answers.Status != verdict.Violated
}

// Update replaces the expectations in the text of a scenario by the verdicts of the outcomes, and keeps everything
// else. If several outcomes are of one algorithm, a property counts as violated if any of them violates it, and
// otherwise the first decides.
func Update(text string, outcomes ...*Outcome) string {
	return plan.Update(text, func(property string) (lines []plan.Line) {
		isWritten := map[string]bool{}
		for _, o := range outcomes {
			if name := o.Algorithm.Name; !isWritten[name] || o.Breaks(property) {
				isWritten[name], lines = true, append(lines, plan.Line{Algorithm: name, Text: expectationOf(o, property)})
			}
		}
		return lines
	})
}

// expectationOf returns the verdict on a property as an expect block states it.
func expectationOf(o *Outcome, property string) string {
	summary := plan.Line{Text: Summary(o, property)}
	if property == Linearizable && summary.Verdict() == verdict.Holds.String() { // See Outcome.ExpectsOnlyAnswers.
		return summary.Text
	}
	return summary.Verdict()
}
