package checker

import (
	"fmt"

	"gyre/checker/internal/phrase"
	"gyre/checker/verdict"
)

// Reconfirms reports whether a deadline was missed and the run should continue, to tell a stuck system from a slow
// one.
func (r *Report) Reconfirms() bool {
	for i := range r.Verdicts {
		if isOpenDeadline(&r.Verdicts[i]) {
			return true
		}
	}
	return false
}

// isOpenDeadline reports whether a verdict is a missed deadline that may still be over later.
func isOpenDeadline(v *verdict.Verdict) bool {
	return v.Status == verdict.Violated && v.Rung == verdict.Deadline && !v.Over
}

// Reconfirm tells a stuck system from a slow one. laterReport is the report of the same run after it has continued
// to factor times the time allowed for recovery (the bound). Each missed deadline in r stays a violation, but gets
// a remark on whether the problem was still there.
func (r *Report) Reconfirm(factor uint64, laterReport *Report) {
	for i := range r.Verdicts {
		v := &r.Verdicts[i]
		if !isOpenDeadline(v) {
			continue
		}
		later := &laterReport.Verdicts[i]
		persists := problemPersists(v, later)
		if v.Property == "no-storm" {
			v.Breaches = later.Breaches // The next call compares with this number of late requests.
		}
		disturbedAgain := laterReport.Quiet != r.Quiet // Quiet is the time of the last outside event, such as a fault.
		switch {
		case disturbedAgain:
			v.Over = true // Later calls skip v.
			v.Remark("whether the cluster would recover is not known, because another change or fault follows")
		case persists:
			remarkStillViolated(v, factor)
		default:
			v.Over = true
			v.Remark("the cluster is slow, but not stuck: a run of %d times the deadline recovers", factor)
		}
	}
}

// problemPersists reports whether the problem behind the missed deadline v is still there at the time of later, a
// verdict on the same property.
func problemPersists(v, later *verdict.Verdict) bool {
	switch v.Property {
	case "no-storm":
		return later.Breaches > v.Breaches // More late requests have come.
	case "reachable":
		return later.Going
	}
	return later.Status == verdict.Violated && !later.Over
}

// remarkStillViolated notes in v that its problem was still there at factor times the bound. A second call extends the
// remark of the first.
func remarkStillViolated(v *verdict.Verdict, factor uint64) {
	isFirstCall := v.Factor == 0
	v.Factor = factor
	if isFirstCall {
		v.Remark("it has not recovered after %d times the deadline", factor)
		return
	}
	sentence := v.Sentence()
	sentence.More += fmt.Sprintf(", nor after %d times", factor)
	v.Say(sentence)
}

// Unconfirmed notes why the run could not continue to factor times the bound.
func (r *Report) Unconfirmed(factor uint64, why string) {
	for i := range r.Verdicts {
		if v := &r.Verdicts[i]; isOpenDeadline(v) {
			v.Remark("the run could not go on for %d times the deadline: %s", factor, why)
		}
	}
}

// Forked records how much each violation depends on chance. The caller has made a number of reruns (forks) that use
// other random numbers from the last outside event on, and violated[i] of those runs violated the i-th property.
//
// If all n forks violate a property, then with 95% confidence a run passes with a probability below 3/n (the rule of
// three). The evidence for a missed deadline is then raised to Statistical.
func (r *Report) Forked(runs uint64, violated []uint64) {
	if runs == 0 {
		return
	}
	for i := range r.Verdicts {
		v := &r.Verdicts[i]
		if v.Status != verdict.Violated {
			continue
		}
		// A fork is one rerun. It escapes if it does not violate the property.
		v.Forks, v.Escaped = runs, runs-violated[i]
		remark := fmt.Sprintf("%d of %d forks (reruns with other timing) pass", v.Escaped, runs)
		if perMille := 3000 / runs; v.Escaped == 0 && perMille < 1000 { // Three forks or fewer give no bound.
			remark += fmt.Sprintf(", so fewer than %s%% would (95%% confidence)", phrase.Decimal(int64(perMille), 10))
		}
		v.Remark("%s", remark)
		if v.Escaped == 0 && isOpenDeadline(v) {
			v.Rung = verdict.Statistical
		}
	}
}
