package oscillation_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
)

// TestMissingLeaderLogGivesUnknown: without the log of the controller that led, nobody can say that all is well.
func TestMissingLeaderLogGivesUnknown(t *testing.T) {
	for _, c := range []struct{ name, history, missing string }{
		// A line: seconds, the controller that writes it, and a new leader, a change (edit) or something else.
		{"the leader wrote no change", "0 ctl2 ctl1\n1 ctl1 ctl1\n900 ctl2 x\n", ""},
		{"the log of the leader is missing", "0 ctl2 ctl1\n900 ctl2 x\n", "ctl1 0-900"},
		{"also from a short log", "0 ctl2 ctl1\n9 ctl2 x\n", "ctl1 0-9"},
		{"missing until another one led", "0 ctl2 ctl1\n500 ctl2 ctl2\n900 ctl2 edit\n", "ctl1 0-500"},
		{"the log of the second leader is missing", "0 ctl1 ctl1\n2 ctl1 edit\n500 ctl1 ctl2\n900 ctl1 x\n", "ctl2 500-900"},
		{"the log of the leader begins late", "0 ctl2 ctl1\n600 ctl1 edit\n900 ctl2 x\n", "ctl1 0-600"},
		{"the log of the leader has a gap", "0 ctl1 ctl1\n300 ctl2 ctl2\n500 ctl2 ctl1\n900 ctl2 x\n", "ctl1 500-900"},
		{"the clock of the leader is slow", "0 ctl2 ctl1\n30 ctl1 ctl1\n900 ctl2 x\n", ""},
		{"the clock of the leader is fast", "0 ctl1 ctl1\n0 ctl1 edit\n30 ctl2 ctl1\n900 ctl2 x\n", ""},
		{"an old leader writes late", "0 ctl1 ctl1\n500 ctl3 ctl2\n510 ctl1 edit\n900 ctl3 x\n", "ctl2 500-900"},
		{"every controller writes all changes", "0 ctl2 ctl1\n200 ctl2 edit\n900 ctl2 edit\n", ""},
		{"a single controller", "0 ctl1 x\n9 ctl1 edit\n900 ctl1 x\n", ""},
	} {
		j := analyseHistory(t, c.history)
		var have []string
		for _, m := range j.MissingLeaderLogs() {
			have = append(have, during(m))
		}
		want := map[bool]verdict.Status{true: verdict.Holds, false: verdict.Unknown}[c.missing == ""]
		if strings.Join(have, ", ") != c.missing || j.Status() != want {
			t.Errorf("%s: missing %q, want %q; %s", c.name, have, c.missing, j.Status())
		}
	}
}

// TestQuietLeaderIsReported: a long gap in the log of the leader, while others write, is worth a word.
func TestQuietLeaderIsReported(t *testing.T) {
	for _, c := range []struct{ name, history, quiet string }{
		{"it ends early", "0 ctl1 ctl1\n100 ctl1 edit\n900 ctl2 x\n", "ctl1 100-900"},
		{"its middle is missing", "0 ctl1 ctl1\n500 ctl2 x\n800 ctl1 edit\n900 ctl2 x\n", "ctl1 0-800"},
		{"it leads again", "0 ctl1 ctl1\n9 ctl2 ctl2\n500 ctl2 edit\n900 ctl2 edit\n1500 ctl2 ctl1\n1501 ctl1 edit\n",
			" 0-0"},
		{"it led until another one did", "0 ctl1 ctl1\n900 ctl2 x\n1000 ctl2 ctl2\n1001 ctl2 edit\n", "ctl1 0-1000"},
		{"nobody wrote anything", "0 ctl1 ctl1\n1 ctl2 x\n800 ctl1 edit\n", " 0-0"},
		{"the gap is short", "0 ctl1 ctl1\n500 ctl2 x\n", " 0-0"},
	} {
		if have := during(analyseHistory(t, c.history).LongestLeaderSilence()); have != c.quiet {
			t.Errorf("%s: %q, want %q", c.name, have, c.quiet)
		}
	}
}

// start is when each history begins.
var start = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// during renders a time of a leader in seconds.
func during(m oscillation.Blind) string {
	if m.From.IsZero() {
		return m.Leader + " 0-0"
	}
	return fmt.Sprintf("%s %.0f-%.0f", m.Leader, m.From.Sub(start).Seconds(), m.To.Sub(start).Seconds())
}

// analyseHistory returns a detector that has read a history, as in TestMissingLeaderLogGivesUnknown.
func analyseHistory(t *testing.T, history string) *oscillation.Detector {
	t.Helper()
	j := oscillation.New()
	for line := range strings.Lines(history) {
		var seconds int
		e := eventlog.Event{Kind: eventlog.HasLeader}
		if _, err := fmt.Sscan(line, &seconds, &e.Controller, &e.ID); err != nil {
			t.Fatal(line, err)
		}
		e.Time = start.Add(time.Duration(seconds) * time.Second)
		switch e.ID {
		case "x": // a session: every controller writes its own
			e.Kind, e.Entity, e.ID = eventlog.Created, "apiSessions", ""
		case "edit":
			e.Kind, e.Entity = eventlog.Updated, "services"
		}
		j.Add(&e)
	}
	return j
}

// TestFollowerLogsAloneGiveNoVerdict: the logs of controllers that did not lead give no verdict on a recording.
// All logs together do.
func TestFollowerLogsAloneGiveNoVerdict(t *testing.T) {
	for _, recording := range []string{"base", "edits", "upgrade", "twins"} {
		if j := analyseRecording(t, recordingsDir+recording); len(j.MissingLeaderLogs()) > 0 {
			t.Errorf("%s: %v", recording, j.MissingLeaderLogs())
		}
	}
	for _, c := range []struct{ logs, missing string }{
		{"twins/events-ctrl2 twins/events-ctrl3", "ctrl1"}, {"upgrade/events-ctrl1", "ctrl3"},
		{"edits/events-ctrl1", "ctrl2"},
	} {
		var files, have []string
		for _, log := range strings.Fields(c.logs) {
			files = append(files, recordingsDir+log+".log.gz")
		}
		j := analyseRecording(t, files...)
		for _, m := range j.MissingLeaderLogs() {
			have = append(have, m.Leader)
		}
		if !slices.Equal(have, []string{c.missing}) || j.Status() != verdict.Unknown {
			t.Errorf("%s: missing %q, %s", c.logs, have, j.Status())
		}
	}
}
