package gotest

import (
	"errors"
	"os/exec"
	"strings"
	"testing"

	"gyre/internal/gosim/overlay"
)

func TestDiagnoseClassifiesWhatTheRuntimeHasReported(t *testing.T) {
	const asleep, endless = "all goroutines are asleep - deadlock!", "the test has not ended after 60 minutes"
	const leak = "goroutine leak: the test has ended"
	for _, c := range []struct {
		output string
		want   diagnosis
	}{
		{"", diagnosis{}},
		{"    deadlock_test.go:12: leak of 3\n", diagnosis{}},
		{leak + "\npanic: send on closed channel\nfatal error: " + asleep + "\n", diagnosis{}},
		{"WARNING: DATA RACE\n", diagnosis{DataRace: true}},
		{panicWith("index 7 at 0xc0de"), diagnosis{crash: crashPanic, crashLine: "panic: index 7 at 0xc0de"}},
		{"fatal error: " + asleep + "\n" + panicWith("x"), diagnosis{crash: crashPanic, crashLine: "panic: x"}},
		{reportCrash + "SIGABRT: abort\n", diagnosis{crash: crashPanic, crashLine: "SIGABRT: abort"}},
		{panicWith("sync: x"), diagnosis{crash: crashPanic, crashLine: "panic: sync: x", syncMisuse: true}},
		{panicWith("send on closed channel"),
			diagnosis{crash: crashPanic, crashLine: "panic: send on closed channel", syncMisuse: true}},
		{reportLeak + leak + "\n", diagnosis{crash: crashLeak, crashLine: leak, blockedForever: true}},
		{fatal(asleep), diagnosis{crash: crashHang, crashLine: "fatal error: " + asleep, blockedForever: true}},
		{fatal(endless), diagnosis{crash: crashHang, crashLine: "fatal error: " + endless}},
	} {
		output, reports := overlay.CutReports(c.output)
		expect(t, c.output, diagnose(output, &reports), c.want)
	}
}

func TestParseNoteClassifiesRuntimeNotes(t *testing.T) {
	for line, want := range map[string]note{
		"the host example.com":                  {noteRemoteHost, "the host example.com", ""},
		"the address 192.0.2.1:80":              {noteRemoteHost, "the address 192.0.2.1:80", ""},
		"files sent over a socket":              {noteUnsupported, "files sent over a socket", ""},
		"it waits in a loop at /a at b/x.go:12": {notePolling, "it waits in a loop", "/a at b/x.go:12"},
	} {
		if got := parseNote(line); got != want {
			t.Errorf("%q: %+v, want %+v", line, got, want)
		}
	}
}

// A test that prints one of Gyre's own messages is not treated as if Gyre had stopped it for that reason.
func TestStopReasonIgnoresOutput(t *testing.T) {
	test := Test{Name: "TestA", Package: &Package{}}
	if o := test.newOutcome(errSlow.Error(), errIdle); o.stoppedAsSlow() || !errors.Is(o.stopReason, errIdle) {
		t.Errorf("%+v", o)
	}
	if o := test.newOutcome("--- FAIL: TestA (0.00s)\n", errSlow); !o.stoppedAsSlow() {
		t.Errorf("%+v", o)
	}
}

// Whether a leak waits for a lock depends on the goroutine's state, not on the words in its position.
func TestLeakOnLockTurnsLeakCheckOff(t *testing.T) {
	for state, want := range map[string]overlay.Modes{
		"sync.Mutex.Lock (leaked)": 0,
		"chan receive (leaked)":    overlay.CheckLeaks | overlay.LockLeaksOnly,
	} {
		p := &Package{}
		leaks := p.parseLeaks("goroutine 7 [" + state + "]:\nm.work()\n\t/m/the lock/a.go:3 +0x1\n")
		test := Test{Package: p, WholeProcess: true, AlwaysLeaks: true, Leaked: leaks}
		if got := test.leakModes(); got != want {
			t.Errorf("%s: modes %b, want %b", state, got, want)
		}
	}
}

// If the output does not say why a test failed, the report does.
func TestMessagesSayHowProcessEnded(t *testing.T) {
	exit := exec.Command("false").Run()
	test := Test{Name: "TestA", Package: &Package{}}
	for want, o := range map[string]Outcome{
		"    The test process ended: exit status 1.":          test.newOutcome("", exit),
		"log\n    Gyre stopped the test: " + errSpins.Error(): test.newOutcome("log\n", errSpins),
		"panic: no": test.newOutcome(panicWith("no"), exit),
		"    --- FAIL: TestA/b (0.00s)\n        a.go:1: failed": test.newOutcome(reportResult("TestA", "fail")+
			"--- FAIL: TestA (0.00s)\n    --- FAIL: TestA/b (0.00s)\n        a.go:1: failed\nFAIL\n", exit),
	} {
		got := (&Failure{Test: test, Outcome: o}).Messages()
		if strings.TrimSuffix(got, ".") != strings.TrimSuffix(want, ".") {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
