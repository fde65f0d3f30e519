package codereport

import (
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/report/ci"
	"gyre/internal/ziti/clusterlog/oscillation"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/ziti/upstream/realcode"
)

func TestNotesListWhatTheRealCodeDidOtherwise(t *testing.T) {
	var out strings.Builder
	real := &realcode.Outcome{Outcome: &expect.Outcome{}}
	Notes(&out, nil, real)
	if out.Len() > 0 {
		t.Errorf("there is nothing to note, but got %q", &out)
	}
	difference := realcode.Remark{Text: "is late"}
	real.Skipped, real.Idle, real.Missing = []string{"skew"}, []string{"heal"}, []string{"mmap"}
	Notes(&out, []realcode.Remark{difference}, real)
	want := "differs " + difference.String() + " not done skew not done heal not simulated mmap"
	if got := strings.Fields(out.String()); strings.Join(got, " ") != strings.Join(strings.Fields(want), " ") {
		t.Errorf("got %q, want %q", &out, want)
	}
}

// worldWith returns a run in which each of the properties has the given status.
func worldWith(status verdict.Status, properties ...string) *realcode.World {
	w := &realcode.World{Detector: oscillation.New()}
	for _, property := range properties {
		var f oscillation.Finding
		f.Verdict.Property, f.Verdict.Status = property, status
		w.Findings = append(w.Findings, f)
	}
	return w
}

func TestOnlyAFailureThatTheModelLacksIsNew(t *testing.T) {
	type result struct {
		property string
		status   ci.Status
	}
	p := plantest.Parse(t, "# quiet\ncluster controllers=1 routers=1\nsettle 1s\n")
	for _, c := range []struct {
		code      *realcode.World
		want      []result
		wantRules int
	}{
		{worldWith(verdict.Unknown, "no-spin"), []result{{"as-the-model", ci.Holds}}, 1},
		{worldWith(verdict.Violated, "no-orphan"), []result{{"no-orphan", ci.Known}}, 0},
		{worldWith(verdict.Violated, "no-missing", "no-orphan"),
			[]result{{"no-orphan", ci.Known}, {"no-missing", ci.New}}, 0},
	} {
		both := &realcode.Pair{
			Model: worldWith(verdict.Violated, "no-orphan"), Code: &realcode.Outcome{Outcome: &expect.Outcome{}, World: c.code},
		}
		report := CI(p, both, realcode.Program{}, time.Time{})
		var got []result
		for _, reported := range report.Cases {
			got = append(got, result{reported.Bucket.Property, reported.Status})
		}
		if !slices.Equal(got, c.want) || len(report.Rules) != c.wantRules {
			t.Errorf("got %v with %d rules, want %v with %d", got, len(report.Rules), c.want, c.wantRules)
		}
	}
}

func TestOnlyTheFirstRowOfARunIsLabelled(t *testing.T) {
	rows := VerdictRows("code", worldWith(verdict.Violated, "no-missing", "no-orphan"))
	if len(rows) != 2 || rows[0][0] != "code" || !slices.Equal(rows[1][:3], []string{"", "no-orphan", "violated"}) {
		t.Errorf("with two problems: %q", rows)
	}
	quiet := worldWith(verdict.Holds, "no-spin")
	quiet.Detector.Seen.Creates, quiet.Detector.Seen.Deletes = 2, 1
	if rows := VerdictRows("code", quiet); len(rows) != 1 || rows[0][0] != "code" || rows[0][3] != "2 creates, 1 delete" {
		t.Errorf("without problems: %q", rows)
	}
}
