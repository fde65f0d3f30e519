package clusterrecording_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gyre/internal/report/recording"
	"gyre/internal/ziti/report/clusterrecording"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// eventful is a plan in which four terminators are created at once, and then most things happen that a track shows.
const eventful = `# four terminators
cluster controllers=3 routers=1
services 4 on rtr1
seed 1

15s elect ctl1
20s break rtr1<->ctl1
30s pause ctl1 for=20s
1m retire svc1 on rtr1
2m crash rtr1,ctl2
3m touch svc2
settle 1m
`

func playEventful(t *testing.T) *recording.Run {
	t.Helper()
	return recorded(plantest.Play(t, plantest.Parse(t, eventful), "ziti-2.1.0", play.Options{}))
}

// TestBatchedCreatesKeepTheirOwnCauses: raft ships the creates in batches, but each has its own request as its cause,
// and each answer its create.
func TestBatchedCreatesKeepTheirOwnCauses(t *testing.T) {
	run := playEventful(t)
	for _, c := range []struct {
		effect, cause string // ID is a terminator, the same in both
		times         int
	}{
		{`^applied ok .* create ID `, `^create-request ID `, 3 * 4}, // each controller applies each
		{`^create-reply ID ok `, `^applied ok .* create ID `, 4},
		{`^state ID svc\d establishing->established created`, `^create-reply ID ok `, 4},
		{`^disconnected$`, `^(break|crash)$`, 6},
	} {
		effect, times := regexp.MustCompile(strings.Replace(c.effect, "ID", `(rtr1#\d)`, 1)), 0
		seen := map[string]bool{}
		for _, e := range run.Events {
			m := effect.FindStringSubmatch(e.Text)
			if m == nil || e.At > sim.Time(125*sim.Second) {
				continue
			}
			key := m[len(m)-1]
			if strings.HasPrefix(e.Text, "applied") {
				key += fmt.Sprint(" at ", e.Node)
			}
			if len(m) > 1 && seen[key] {
				continue // Later creates only confirm the row.
			}
			seen[key] = true
			times++
			want := strings.Replace(c.cause, "ID", m[len(m)-1], 1)
			if e.Cause < 0 || !regexp.MustCompile(want).MatchString(run.Events[e.Cause].Text) {
				t.Errorf("%s: the cause of %q is event %d, and not %s", e.At, e.Text, e.Cause, want)
			}
		}
		if times != c.times {
			t.Errorf("%s happened %d times, want %d", c.effect, times, c.times)
		}
	}
}

// TestTracksFollowTheRun: what the tracks say of the same run.
func TestTracksFollowTheRun(t *testing.T) {
	run := playEventful(t)
	at := func(kind recording.Kind, host, about string, second int) string {
		t.Helper()
		i := slices.IndexFunc(run.Tracks, func(x *recording.Track) bool {
			return x.Kind == kind && x.Host == host && x.About == about
		})
		if i < 0 {
			t.Fatalf("there is no track %s %s %s", kind, host, about)
		}
		return run.Tracks[i].Value(sim.Time(second) * sim.Time(sim.Second))
	}
	wrong := "terminators missing or too many"
	var counts []string
	for _, x := range run.Tracks {
		for _, c := range x.Changes {
			if x.About == wrong && c.At < sim.Time(90*sim.Second) {
				counts = append(counts, c.Value)
			}
		}
	}
	// Four are wanted and created. One is retired, so that it is one too many, and deleted.
	if have := strings.Join(counts, " "); have != "0 1 2 3 4 3 2 1 0 1 0" {
		t.Errorf("%s: %s", wrong, have)
	}
	for _, c := range []struct {
		kind        recording.Kind
		host, about string
		second      int
		want        string
	}{
		{recording.Process, "ctl1", "", 40, "paused"},
		{recording.Leader, "", "", 29, "ctl1"},
		{recording.Leader, "", "", 70, "ctl"}, // ctl1 has noticed meanwhile that another one leads
		{recording.Terminator, "rtr1", "svc2 on rtr1", 110, "established rtr1#2"},
		{recording.Terminator, "rtr1", "svc2 on rtr1", 130, ""}, // its process is gone, and with it what it believed
		{recording.Terminator, "ctl2", "svc2 on rtr1", 130, "row rtr1#2"},
		{recording.Belief, "ctl2", "leader", 110, "ctl"},
		{recording.Belief, "ctl2", "leader", 130, ""},
		{recording.Belief, "ctl2", "log index", 130, `\d`}, // that is on its disk
	} {
		have := at(c.kind, c.host, c.about, c.second)
		if !regexp.MustCompile("^"+c.want).MatchString(have) || c.want == "" && have != "" {
			t.Errorf("%s %s %s at %d s is %q, want %q", c.kind, c.host, c.about, c.second, have, c.want)
		}
	}
}

// TestRestoreReplacesRows: a controller that restores a snapshot believes what is in it, and nothing else.
func TestRestoreReplacesRows(t *testing.T) {
	names := &model.Names{Nodes: []string{"", "ctl1", "rtr1"}, Services: []string{"", "web", "db"}}
	r := clusterrecording.RecordCluster(&model.Config{Names: names, Controllers: []sim.NodeID{1}, Routers: []sim.NodeID{2}}, recording.Detail{})
	step := sim.Stamp{Step: 1, At: 1, Node: 1}
	r.Input(step, &sim.Input[model.Msg]{Kind: sim.Boot})
	note := func(m model.Msg) { r.Effect(step, &sim.Effect[model.Msg]{Kind: sim.Note, Msg: m}) }
	old, kept := model.NewTermID(2, 1, 1), model.NewTermID(2, 1, 2)
	note(model.Msg{Kind: model.NoteApplied, Index: 1, Code: model.OK, Body: &model.Entry{Verb: model.CreateTerm, Router: 2, Service: 1, Term: old}})
	note(model.Msg{Kind: model.NoteRestore, Index: 9, Body: &model.Rows{Rows: []model.Row{{Router: 2, Service: 2, Term: kept}}}})
	rows := map[string]string{}
	for _, track := range r.Run(2).Tracks {
		rows[track.About] = track.Value(2)
	}
	if rows["web on rtr1"] != "" || rows["db on rtr1"] == "" {
		t.Errorf("only db should have a row after the restore: %q", rows)
	}
}
