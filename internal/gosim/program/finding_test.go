package program

import (
	"strings"
	"testing"

	"gyre/internal/finding"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

func TestCauseHasTheKindsOfFaultsOnceShrunk(t *testing.T) {
	const shrunk = "p: lost [faults: crash, cut, stay-down]"
	for _, c := range []struct {
		stopped bool
		want    string
	}{{false, shrunk}, {true, "p: lost [not shrunk]"}} {
		f := &Finding{
			Outcome: &expect.Outcome{Violation: &expect.Violation{Property: "p", Text: "lost"}},
			Plan:    programtest.PlanWithVerbs("cut heal crash tell start cut"), Stopped: c.stopped,
		}
		if got := f.Cause(); got.String() != c.want {
			t.Errorf("%+v: got %#v", c, got)
		}
	}
}

func TestNewFindingKeepsTheAcceptanceOfTheSameBug(t *testing.T) {
	cause := func(kind string, needs ...string) finding.Cause {
		return finding.Cause{Notation: finding.OfFaults, Kind: kind, Needs: needs}
	}
	unshrunk := finding.Cause{Notation: finding.OfFaults, Kind: "same", Unshrunk: true}
	for _, c := range []struct {
		cause   finding.Cause
		stopped bool
		want    string
	}{
		{finding.Cause{}, false, "same [no faults] known"},
		{cause("same"), false, "same [no faults] known"},
		{cause("same", "crash"), true, "same [faults: crash] known"},
		{cause("same", "crash"), false, "same [no faults] "},
		{unshrunk, true, "same [not shrunk] "},
		{cause("other"), false, "same [no faults] "},
	} {
		p := programtest.MustParse(t, "# note\n# kv: 1s a: oops\n# detail\nseed 1\n"+programtest.TwoServers+"# later")
		p.Target, p.Accepted, p.CollectAll = c.cause, "known", true
		f := NewFinding(p, &expect.Outcome{Violation: &expect.Violation{Property: "same", Cause: unshrunk, Because: []string{"  detail"}}})
		f.Stopped = c.stopped
		if r := f.Record(); r.Cause.String()+" "+r.Accepted != c.want || f.Plan.CollectAll || f.Plan.Target.Kind != "same" {
			t.Errorf("%+v: the record is %+v, and the target %+v", c.cause, r, f.Plan.Target)
		}
		programtest.WantList(t, "notes", f.Notes, "note; later")
	}
}

// What earlier releases have found is run with their clock, everything else with one that moves.
func TestClockOfStoredFindings(t *testing.T) {
	const hosts = "host n1 runs ./kv\nseed 7\n\nsettle 1m\n"
	f := &Finding{Outcome: &expect.Outcome{Violation: &expect.Violation{Host: "n1", At: 65 * sim.Time(sim.Second), Text: "it ended"}}}
	var err error
	if f.Plan, err = scenario.Parse("a b.txt", hosts); err != nil {
		t.Fatal(err)
	}
	today := f.Text()
	former := strings.Replace(today, "clock moves\n", "", 1)
	if former == today || !strings.HasPrefix(former, "# a b: 1m5s n1: it ended\n") {
		t.Fatalf("a finding is stored in another way:\n%s", today)
	}
	for text, moving := range map[string]bool{
		hosts: true, "# kv: three servers\n\n" + hosts: true, today: true, former: false,
		strings.ReplaceAll(former, "\n", "\r\n"): false, hosts + "clock stands\n": false,
	} {
		p, err := scenario.Parse("kv.txt", text)
		if err != nil {
			t.Fatal(err)
		}
		again, err := scenario.Parse("kv.txt", p.String())
		if err != nil || again.Clock != p.Clock {
			t.Errorf("%s becomes %s", p.Clock, again.Clock)
		}
		if p.IsFromEarlierRelease() == moving {
			t.Errorf("moving should be %t:\n%s", moving, text)
		}
	}
}
