package clusterrecording

import (
	"slices"
	"strings"
	"testing"

	"gyre/internal/report/recording"
	"gyre/model"
	"gyre/sim"
)

// The hosts of twoHosts.
const ctl1, rtr1 = 1, 2

func twoHosts() *Cluster {
	names := &model.Names{Nodes: []string{"", "ctl1", "rtr1"}, Services: []string{"", "web"}}
	return RecordCluster(&model.Config{Names: names}, recording.Detail{})
}

// stateOf returns what the tracks of a host show in the end, without the ids of terminators.
func stateOf(r *Cluster, host string) (state []string) {
	for _, track := range r.Run(10).Tracks {
		if value, _, _ := strings.Cut(track.Value(10), " "); track.Host == host && value != "" {
			state = append(state, track.About+": "+value)
		}
	}
	return state
}

func TestControllerShowsATerminatorWhileItsDatabaseOrGossipStoreHasIt(t *testing.T) {
	const term = rtr1<<48 | 1<<32 | 1
	note := func(m model.Msg) func(*Cluster) {
		m.Router, m.Service, m.Term, m.Index = rtr1, 1, term, 7
		return func(r *Cluster) { r.recordNote(sim.Stamp{At: 1, Node: ctl1}, &m) }
	}
	exit := func(host sim.NodeID) func(*Cluster) { return func(r *Cluster) { r.recordExit(1, host) } }
	shown, hidden := note(model.Msg{Kind: model.NoteShown}), note(model.Msg{Kind: model.NoteHidden})
	tombstones := note(model.Msg{Kind: model.NoteStore})
	snapshot := &model.Rows{Rows: []model.Row{{Router: rtr1, Service: 1, Term: term}}}
	stored := note(model.Msg{Kind: model.NoteRestore, Body: snapshot})
	emptied := note(model.Msg{Kind: model.NoteRestore, Body: &model.Rows{}})
	const row, index = "web on rtr1: row", "log index: 7"
	type steps = []func(*Cluster)
	for name, c := range map[string]struct {
		steps steps
		want  []string
	}{
		"shown":               {steps{shown, tombstones}, []string{row, "tombstones: 7"}},
		"hidden":              {steps{shown, hidden}, nil},
		"hidden, but stored":  {steps{stored, shown, hidden}, []string{row, index}},
		"deleted, but shown":  {steps{stored, shown, emptied}, []string{row, index}},
		"hidden and deleted":  {steps{stored, shown, hidden, emptied}, []string{index}},
		"exit":                {steps{shown, tombstones, exit(ctl1)}, nil},
		"exit with a disk":    {steps{stored, exit(ctl1)}, []string{row, index}},
		"exit of another one": {steps{shown, tombstones, exit(rtr1)}, []string{row, "tombstones: 7"}},
	} {
		r := twoHosts()
		for _, step := range c.steps {
			step(r)
		}
		if got := stateOf(r, "ctl1"); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
