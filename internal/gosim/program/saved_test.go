package program

import (
	"testing"

	"gyre/internal/finding"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/testkit/programtest"
)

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
