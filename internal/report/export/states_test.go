package export_test

import (
	"strings"
	"testing"

	"gyre/internal/report/export"
	"gyre/internal/report/recording"
	"gyre/sim"
)

// small is a run in which ctl1 answers rtr1, and rtr1 has changed its mind meanwhile.
var small = &recording.Run{
	Hosts: []string{"", "ctl1", "rtr1"},
	Events: []recording.Event{
		{At: 1, Node: 2, To: 1, ArrivedAt: 4, Text: "create-request"},
		{At: 2, Node: 2, Text: "closed"},
		{At: 3, Node: 1, Text: "elected"},
		{At: 5, Node: 1, To: 2, ArrivedAt: 7, Text: "create-reply"},
		{At: 6, Node: 1, To: 2, ArrivedAt: sim.Never, Text: "lost"},
	},
	Tracks: []*recording.Track{
		{Kind: recording.Leader, Changes: []recording.Change{{At: 3, Value: "ctl1"}}},
		{Kind: recording.Terminator, Host: "rtr1", About: "web on rtr1",
			Changes: []recording.Change{{At: 1, Value: "establishing"}, {At: 7}}},
		{Kind: recording.Belief, Host: "rtr1", About: "log index", Changes: []recording.Change{{At: 2, Value: "9"}}},
	},
	End: 9,
}

// TestShiVizVectorClocks: the clock of a host counts its own events, and takes what the sender of a message knew when
// it sent it.
func TestShiVizVectorClocks(t *testing.T) {
	var b strings.Builder
	if err := export.ShiViz(&b, small); err != nil {
		t.Fatal(err)
	}
	_, have, _ := strings.Cut(b.String(), "\n\n")
	var clocks []string
	for line := range strings.Lines(have) {
		if strings.Contains(line, "{") {
			clocks = append(clocks, strings.TrimSpace(line))
		}
	}
	const want = `rtr1 {"rtr1":1}
rtr1 {"rtr1":2}
ctl1 {"ctl1":1}
ctl1 {"ctl1":2,"rtr1":1}
ctl1 {"ctl1":3,"rtr1":1}
ctl1 {"ctl1":4,"rtr1":1}
rtr1 {"ctl1":3,"rtr1":3}`
	if have := strings.Join(clocks, "\n"); have != want {
		t.Errorf("have\n%s\nwant\n%s", have, want)
	}
}

func TestStatesRefusesARunThatIsTooLargeBeforeWriting(t *testing.T) {
	run, value := new(recording.Run), strings.Repeat("x", 1000)
	for at := range sim.Time(1000) {
		run.Tracks = append(run.Tracks, &recording.Track{Changes: []recording.Change{{At: at, Value: value}}})
	}
	var b strings.Builder
	if err := export.States(&b, run); err == nil || !strings.Contains(err.Error(), "over the limit") || b.Len() > 0 {
		t.Errorf("the error is %v, after %d bytes", err, b.Len())
	}
}

// TestStatesHasOneStatePerChange: there is a state for each change of a terminator or of the leader, with what is
// believed from then on.
func TestStatesHasOneStatePerChange(t *testing.T) {
	var b strings.Builder
	if err := export.States(&b, small); err != nil {
		t.Fatal(err)
	}
	_, have, _ := strings.Cut(b.String(), `"states":[`)
	const want = `
{"#meta":{"index":0},"believed":{"#map":[["rtr1",{"#map":[["terminator web on rtr1","establishing"]]}]]},"time_us":1},
{"#meta":{"index":1},"believed":{"#map":[["the cluster",{"#map":[["leader","ctl1"]]}],["rtr1",{"#map":[["terminator web on rtr1","establishing"]]}]]},"time_us":3},
{"#meta":{"index":2},"believed":{"#map":[["the cluster",{"#map":[["leader","ctl1"]]}]]},"time_us":7}]}
`
	if have != want {
		t.Errorf("have%s\nwant%s", have, want)
	}
}
