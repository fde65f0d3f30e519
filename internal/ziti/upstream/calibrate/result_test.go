package calibrate

import "testing"

func TestSumCountsTimelinesByVerdictAndEventsByKind(t *testing.T) {
	kinds := []Kind{{Event: "b", Recorded: 6, Agreed: 1, Differed: 2, Unchecked: 3, Why: []string{"why"}}, {Event: "a"}}
	got := Sum([]Result{
		{Verdict: Agreed, Determinism: exact, Kinds: kinds}, {Verdict: Agreed, Assumptions: []string{"so"}},
		{Verdict: Agreed}, {Verdict: Differed, Determinism: exact, Kinds: kinds}, {Verdict: NotJudged},
	})
	checkEqual(t, "sum", got, Summary{
		Timelines: 5, Agreed: 3, Exact: 1, Supposed: 1, Differed: 1, NotJudged: 1,
		Kinds: []Kind{{Event: "a"}, {Event: "b", Recorded: 12, Agreed: 2, Differed: 4, Unchecked: 6, Why: []string{"why"}}},
	})
}

func TestActionsAloneAreNoAgreement(t *testing.T) {
	for want, kinds := range map[Verdict][]Kind{
		NotJudged: {{Event: action, Agreed: 1}, {Event: state, Unchecked: 1}},
		Agreed:    {{Event: state, Agreed: 1}},
		Differed:  {{Event: action, Differed: 1}, {Event: state, Agreed: 1}},
	} {
		r := Result{Kinds: kinds}
		r.setVerdict()
		if r.Verdict != want || (r.Why != "") != (want == NotJudged) {
			t.Errorf("got %s (%s), want %s", r.Verdict, r.Why, want)
		}
	}
}

func TestFirstDifferenceIsTheEarliestOfAllKinds(t *testing.T) {
	r := Result{Kinds: []Kind{{Event: "none"}, {Event: "late"}, {Event: "early"}, {Event: "as early"}}}
	for i, times := range [][]float64{nil, {5}, {7, 3, 3, 4}, {3}} {
		for line, ms := range times {
			r.Kinds[i].addDifference(Difference{Ms: ms, Line: line})
		}
	}
	if first, event := r.FirstDifference(); *first != (Difference{Ms: 3, Line: 1}) || event != "early" {
		t.Errorf("got %+v of the kind %s", *first, event)
	}
}
