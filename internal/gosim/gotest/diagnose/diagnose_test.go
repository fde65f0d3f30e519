package diagnose

import (
	"testing"

	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
)

func TestDiagnoseClassifiesWhatTheRuntimeHasReported(t *testing.T) {
	const asleep, endless = "all goroutines are asleep - deadlock!", "the test has not ended after 60 minutes"
	const leak = "goroutine leak: the test has ended"
	for _, c := range []struct {
		output string
		want   Diagnosis
	}{
		{"", Diagnosis{}},
		{"    deadlock_test.go:12: leak of 3\n", Diagnosis{}},
		{leak + "\npanic: send on closed channel\nfatal error: " + asleep + "\n", Diagnosis{}},
		{"WARNING: DATA RACE\n", Diagnosis{DataRace: true}},
		{fakebin.PanicWith("index 7 at 0xc0de"), Diagnosis{Crash: CrashPanic, crashLine: "panic: index 7 at 0xc0de"}},
		{"fatal error: " + asleep + "\n" + fakebin.PanicWith("x"), Diagnosis{Crash: CrashPanic, crashLine: "panic: x"}},
		{fakebin.ReportCrash + "SIGABRT: abort\n", Diagnosis{Crash: CrashPanic, crashLine: "SIGABRT: abort"}},
		{fakebin.PanicWith("sync: x"), Diagnosis{Crash: CrashPanic, crashLine: "panic: sync: x", SyncMisuse: true}},
		{fakebin.PanicWith("send on closed channel"),
			Diagnosis{Crash: CrashPanic, crashLine: "panic: send on closed channel", SyncMisuse: true}},
		{fakebin.ReportLeak + leak + "\n", Diagnosis{Crash: CrashLeak, crashLine: leak, BlockedForever: true}},
		{fakebin.Fatal(asleep), Diagnosis{Crash: CrashHang, crashLine: "fatal error: " + asleep, BlockedForever: true}},
		{fakebin.Fatal(endless), Diagnosis{Crash: CrashHang, crashLine: "fatal error: " + endless}},
	} {
		output, reports := overlay.CutReports(c.output)
		check.Equal(t, c.output, diagnose(output, &reports), c.want)
	}
}

func TestParseNoteClassifiesRuntimeNotes(t *testing.T) {
	for line, want := range map[string]Note{
		"the host example.com":                  {NoteRemoteHost, "the host example.com", ""},
		"the address 192.0.2.1:80":              {NoteRemoteHost, "the address 192.0.2.1:80", ""},
		"files sent over a socket":              {NoteUnsupported, "files sent over a socket", ""},
		"it waits in a loop at /a at b/x.go:12": {NotePolling, "it waits in a loop", "/a at b/x.go:12"},
	} {
		if got := ParseNote(line); got != want {
			t.Errorf("%q: %+v, want %+v", line, got, want)
		}
	}
}
