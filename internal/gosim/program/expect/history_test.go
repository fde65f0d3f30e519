package expect

import (
	"fmt"
	"strings"
	"testing"

	"gyre/internal/testkit/programtest"
)

func TestWhichLinesEnterTheHistory(t *testing.T) {
	const model = "expect linearizable"
	for _, c := range []struct{ expect, script, want string }{
		{"", "1s c | call get x", ""},
		{"expect succeeds ./check", "1s c | call get x", ""},
		{"expect never {history}", "1s c | call get x", ""},
		{"expect succeeds ./check {history}", "1s a | call own", "0: 1s to ?  a  own"},
		{model, "1s c | call own", "0: 1s to ?  c  own"},
		{model, "1s a | call to b failed", ""},
		{model, "1s a | call own; 2s a | return 7", "0: 1s to 2s  a  own returned 7"},
		{model, "1s a | call to b failed; 2s a | call delete x", "0: 2s to ?  a  delete x"},
		{model, "1s a | return; 2s c | call delete x; 3s b | call delete y; 4s c | return",
			"0: 2s to 4s  c  delete x; 1: 3s to ?  b  delete y"},
	} {
		w := newStubWorld(t, programtest.TwoServers+c.expect)
		w.script(c.script)
		w.advance("5s")
		var ops []string
		for _, op := range w.history.Ops {
			ops = append(ops, fmt.Sprint(op.Client.ID, ": ", op))
		}
		programtest.WantList(t, c.expect+" with "+c.script, ops, c.want)
	}
}

func TestHistoryWithoutAViolationSaysWhatItCouldNotShow(t *testing.T) {
	const put, staleGet = "1s c | call put x 1; 1s c | return;", "2s c | call get x; 3s c | return 2;"
	for _, c := range []struct{ lines, script, want string }{
		{"", put + "2s c | call get x; 3s c | return 1", "holds"},
		{"", put, "omitted: expect linearizable: only writes completed"},
		{"", "", "undecided: expect linearizable: no client printed"},
		{"", put + "2s c | call own", `tangled: c printed "call own" at 2s`},
		{"", put + staleGet, "violated at 3s"},
		{"", put + staleGet + "4s c | return", "tangled: c printed a return with no call pending"},
		{"clock stands\n", put + staleGet + "4s c | return", "violated at 3s"},
	} {
		w := newStubWorld(t, programtest.TwoServers+c.lines+"expect linearizable")
		w.play(c.script)
		got := "holds"
		switch o := w.Outcome; {
		case o.Violation != nil:
			got = "violated at " + o.Violation.At.String()
		case o.Tangled != "":
			got = "tangled: " + o.Tangled
		case o.Undecided != "":
			got = "undecided: " + o.Undecided
		case len(o.Omissions) > 0:
			got = "omitted: " + o.Omissions[0].Why
		}
		if !strings.HasPrefix(got, c.want) {
			t.Errorf("%s:\nhave %s\nwant %s", c.script, got, c.want)
		}
	}
}

func TestOutcomeHasTheHistoryOnlyOnRequest(t *testing.T) {
	for _, keep := range []bool{false, true} {
		w := newStubWorld(t, programtest.TwoServers+"expect linearizable")
		w.plan.KeepHistory = keep
		w.play("1s c | call get x")
		if w.summarizeHistory(); (w.Outcome.History != nil) != keep || w.Outcome.Answered.Calls != 1 {
			t.Errorf("KeepHistory %t: history %v, %s", keep, w.Outcome.History, w.Outcome.Answered)
		}
	}
}

func TestCauseNamesEachAnomalyOfTheHistory(t *testing.T) {
	w := newStubWorld(t, programtest.TwoServers+"expect linearizable")
	w.plan.CollectAll = true
	w.play("1s c | call put x 1; 2s c | return; 3s c | call get x; 4s c | return; 5s c | call get y; 6s c | return 2")
	var symptoms []string
	for _, v := range w.Outcome.Violations {
		symptoms = append(symptoms, v.Cause.Symptom())
	}
	programtest.WantList(t, "symptoms", symptoms, "expect linearizable (lost write); expect linearizable (value never written)")
}
