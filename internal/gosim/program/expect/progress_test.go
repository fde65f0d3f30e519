package expect

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/programtest"
)

const needsTwo = "expect progress within 2s while 2 of a,b,c"

// Each case asks at 10s which two of three servers have been healthy and connected since 5s.
func TestHealthyQuorum(t *testing.T) {
	const client, periodic = "client k runs ./kv\n", "client k every 1m runs ./kv\n"
	for _, c := range []struct{ lines, script, want string }{
		{"", "", "a; b"},
		{client + "1s crash a", "", "b; c"},
		{client + "1s crash a,b", "", ""},
		{client + "1s crash a for=4s", "", "a; b"},
		{client + "1s crash a for=5s", "", "b; c"},
		{client + "1s crash a\n6s start a", "", "b; c"},
		{client + "1s stop a for=1s", "", "b; c"}, // it ignores the signal, but may be shutting down
		{client + "1s pause b", "", "a; c"},
		{client + "1s pause b for=4s", "", "a; b"},
		{client + "1s pause b\n6s resume b", "", "a; c"},
		{client + "6s tell a go 1", "", "a; b"},
		{client + "1s cut b->a", "", "a; c"},
		{client + "1s cut a->k", "", "b; c"},
		{client + "5s break a<->b", "", "a; b"},
		{client + "6s break a<->b", "", "a; c"},
		{client + "1s pause k", "", ""},
		{client + "1s crash k", "", ""},
		{client, "1s a exit status 0", "b; c"},
		{client, "1s k exit status 0", ""},
		{"client k,l runs ./kv\n", "1s k exit status 0", "a; b"},
		{"client k,l runs ./kv\n1s crash k", "", ""},
		{client + "host proxy runs ./kv\n", "1s proxy exit status 0", ""},
		{"client k,l runs ./kv\nhost proxy every 1m runs ./kv\n", "1s proxy exit status 0", ""},
		{periodic, "1s k exit status 0", "a; b"},
		{"client k at 5s every 1m runs ./kv\n", "6s k exit status 0", "a; b"},
		{"client l runs ./kv\nclient k at 6s every 1m runs ./kv\n", "7s k exit status 0", ""},
	} {
		w := newStubWorld(t, "host a,b,c runs ./kv\n"+c.lines+"\nsettle 1s\n"+needsTwo)
		for i := range w.plan.Steps {
			w.timeline.Direct(&w.plan.Steps[i])
		}
		w.script(c.script)
		w.advance("10s")
		programtest.WantList(t, c.lines+" "+c.script, w.healthyQuorum(scenario.Quorum{Size: 2, Hosts: []string{"a", "b", "c"}}, period{since: programtest.TimeOf("5s")}), c.want)
	}
}

func TestProgressIsDueOnePeriodAfterTheLatestAnswer(t *testing.T) {
	for _, c := range []struct{ lines, says, script, want string }{
		{"settle 2s", "", "", "2s: no progress since 0s"},
		{"settle 4s", "", "1s a | return; 1500ms b | return 7", "3.5s: no progress since 1.5s"},
		{"settle 3s", "", "1s a | return", "3s: no progress since 1s"},
		{"settle 3s", "", "1500ms a | return", ""},
		{"settle 3s", "", "1500ms a | return aborted", "2s: no progress since 0s"},
		{"settle 3s", " says abort", "1500ms a | return aborted", ""},
		{"settle 3s", " says commit", "1500ms a | return", "2s: no progress since 0s"},
		{"0s pause a,b for=1100ms\nsettle 9s", "", "", "3.2s: no progress since 0s"}, // checked every 200ms
	} {
		if c.want != "" {
			c.want = needsTwo + c.says + " (deadline): " + c.want + ", although a,b had no fault for 2s"
		}
		w := newStubWorld(t, "host a,b,c runs ./kv\n"+c.lines+"\n"+needsTwo+c.says)
		if got := w.play(c.script); got != c.want || len(w.Outcome.Unjudged)+len(w.Outcome.Omissions) > 0 {
			t.Errorf("%q with %q: unjudged: %q\nhave %s\nwant %s", c.lines, c.script, w.Outcome.Unjudged, got, c.want)
		}
	}
}

func TestLackOfServiceNamesItsPeriod(t *testing.T) {
	for lines, want := range map[string]string{
		"0s pause a,b for=1s\n" + needsTwo:    "1s",
		"1s pause a for=2s\nexpect says done": "3s",
	} {
		w := newStubWorld(t, "host a,b,c runs ./kv\nsettle 9s\n"+lines)
		w.play("")
		if v := w.Outcome.Violations[0]; !v.IsRefusal || v.RefusedSince.String() != want {
			t.Errorf("%q: refused: %t, since %s, want %s", lines, v.IsRefusal, v.RefusedSince, want)
		}
	}
}

func TestProgressIsNotCheckedInAShorterRun(t *testing.T) {
	w := newStubWorld(t, "host a,b,c runs ./kv\nsettle 1s\n"+needsTwo)
	w.play("")
	programtest.WantList(t, "omitted", w.Outcome.OmissionsOf(ShortRun), needsTwo+": the run is shorter than that (lengthen settle)")
	if w.Outcome.Unknown() == "" {
		t.Error("a run without any progress holds")
	}
}

func TestWhichFaultsExcuseALackOfProgress(t *testing.T) {
	const expectation = "expect progress within 2s while 2 of a,b"
	for _, c := range []struct{ lines, form, want string }{
		{"1s stall a->b for=9s", "", "12s: no progress since 0s, although a,b had no fault for 2s"},
		{"1s stall a->b for=9s", " despite stalls", "3s: no progress since 0s, although a,b could use new connections for 2s"},
		{"1s stall a->b for=1s", " despite stalls says x", "3s: no progress since 0s, although a,b could use new connections for 2s"},
		{"1s cut a->b for=9s", " despite stalls", "12s: no progress since 0s, although a,b had no fault for 2s"},
		{"backoff up to 1m\n1s cut a->b for=9s", "", "30s: no progress since 0s, although a,b had no fault for 2s"},
		{"backoff up to 5s\n1s cut a->b for=9s", "", "17s: no progress since 0s, although a,b had no fault for 2s"},
	} {
		w := newStubWorld(t, "host a,b runs ./kv\n"+c.lines+"\nsettle 1m\n"+expectation+c.form)
		if got := w.play(""); got != expectation+c.form+" (deadline): "+c.want {
			t.Errorf("%q with%s:\nhave %s\nwant %s", c.lines, c.form, got, c.want)
		}
	}
}

func TestReadsAreNoProgressWhileWritesFail(t *testing.T) {
	// The host a reads twice a second. b prints the first lines once, and then the others at the same pace.
	for _, c := range []struct {
		first, then, lines string
		fails              bool
	}{
		{"", "call put x 1", "", true},
		{"", "call put x 1/call get x/return", "", true},
		{"", "call txn read x,append y 1/return aborted", "", true},
		{"call enqueue q 1", "", "", true},
		{"", "call put x 1/return", "", false},
		{"", "call put x 1/call cas x 1 2/return fail", "", false},
		{"", "call txn read x/return aborted", "", false},
		{"call put x 1", "call get x/return", "", false},
		{"call put x 1/return", "", "", false},
		{"", "call put x 1", "0s cut a<->b,a<->c,b<->c for=5s\nsettle 1s\n", false},
		{"", "call put x 1", "client-model 4\nsettle 6s\n", false},
	} {
		var script []string
		for at, lines := 500, c.first; at <= 6000; at, lines = at+500, c.then {
			script = append(script, fmt.Sprintf("%dms a | call get x; %[1]dms a | return", at))
			for line := range strings.SplitSeq(cmp.Or(lines, "idle"), "/") {
				script = append(script, fmt.Sprintf("%dms b | %s", at, line))
			}
		}
		w := newStubWorld(t, "host a,b,c runs ./kv\n"+cmp.Or(c.lines, "settle 6s\n")+needsTwo)
		if got := w.play(strings.Join(script, "; ")); (got != "") != c.fails || c.fails && !strings.Contains(got, "no acknowledged write") {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestEarlierFindingTakesAnyAnswerForProgress(t *testing.T) {
	const text = "host a,b,c runs ./kv\nsettle 6s\n" + needsTwo
	for header, want := range map[string]int{"": 5, "cause: " + needsTwo + " [faults: crash]\n": 1} {
		if got := programtest.MustParse(t, header+text).ClientVersion(); got != want {
			t.Errorf("after %q, the client model is %d, want %d", header, got, want)
		}
	}
}
