package checker

import (
	"testing"

	"gyre/checker/verdict"
)

func missedDeadline(property string) verdict.Verdict {
	return verdict.Verdict{Property: property, Status: verdict.Violated, Rung: verdict.Deadline, Text: "late", Breaches: 2}
}

func reportOf(verdicts ...verdict.Verdict) *Report { return &Report{Verdicts: verdicts} }

func TestReconfirmTellsStuckFromSlow(t *testing.T) {
	const stuck = "late; it has not recovered after 4 times the deadline"
	const slow = "late; the cluster is slow, but not stuck: a run of 4 times the deadline recovers"
	violated := verdict.Verdict{Status: verdict.Violated, Breaches: 2}
	more := verdict.Verdict{Status: verdict.Violated, Breaches: 3}
	for _, c := range []struct {
		property string
		later    *Report
		want     string
	}{
		{"no-orphan", reportOf(violated), stuck},
		{"no-orphan", reportOf(verdict.Verdict{Status: verdict.Holds}), slow},
		{"converges", reportOf(violated), stuck},
		{"converges", reportOf(verdict.Verdict{Status: verdict.Violated, Over: true}), slow},
		{"no-storm", reportOf(more), stuck},
		{"no-storm", reportOf(violated), slow},
		{"reachable", reportOf(verdict.Verdict{Status: verdict.Violated, Going: true}), stuck},
		{"reachable", reportOf(violated), slow},
		{"no-orphan", &Report{Verdicts: []verdict.Verdict{violated}, Quiet: 1},
			"late; whether the cluster would recover is not known, because another change or fault follows"},
	} {
		r := reportOf(missedDeadline(c.property))
		r.Reconfirm(4, c.later)
		v, open := &r.Verdicts[0], c.want == stuck
		if v.Text != c.want || r.Reconfirms() != open || (v.Factor == 4) != open {
			t.Errorf("%s: %q, factor %d, over %t; want %q", c.property, v.Text, v.Factor, v.Over, c.want)
		}
	}

	r := reportOf(missedDeadline("no-orphan"), missedDeadline("no-storm"))
	r.Reconfirm(4, reportOf(violated, more))
	r.Reconfirm(16, reportOf(violated, more))
	r.Unconfirmed(64, "too long")
	const twice = stuck + ", nor after 16 times; the run could not go on for 64 times the deadline: too long"
	if v := r.Verdicts[0]; v.Text != twice || v.Factor != 16 {
		t.Errorf("stuck twice: %q, factor %d", v.Text, v.Factor)
	}
	const over = stuck + "; the cluster is slow, but not stuck: a run of 16 times the deadline recovers"
	if v := r.Verdicts[1]; v.Text != over || v.Factor != 4 {
		t.Errorf("stuck, then over: %q, factor %d", v.Text, v.Factor)
	}
}

func TestForksRaiseOnlyAMissedDeadlineThatNoneEscapes(t *testing.T) {
	const none = "late; 0 of 200 forks (reruns with other timing) pass, so fewer than 1.5% would (95% confidence)"
	for _, c := range []struct {
		status         verdict.Status
		rung, want     verdict.Rung
		runs, violated uint64
		text           string
	}{
		{verdict.Violated, verdict.Deadline, verdict.Statistical, 200, 200, none},
		{verdict.Violated, verdict.Witness, verdict.Witness, 200, 200, none},
		{verdict.Violated, verdict.Deadline, verdict.Deadline, 200, 199,
			"late; 1 of 200 forks (reruns with other timing) pass"},
		{verdict.Violated, verdict.Witness, verdict.Witness, 3, 3, "late; 0 of 3 forks (reruns with other timing) pass"},
		{verdict.Violated, verdict.Deadline, verdict.Deadline, 0, 0, "late"},
		{verdict.Holds, verdict.None, verdict.None, 200, 0, "late"},
	} {
		r := reportOf(verdict.Verdict{Status: c.status, Rung: c.rung, Text: "late"})
		r.Forked(c.runs, []uint64{c.violated})
		if v := r.Verdicts[0]; v.Rung != c.want || v.Text != c.text {
			t.Errorf("got %v: %q, want %v: %q", v.Rung, v.Text, c.want, c.text)
		}
	}
}
