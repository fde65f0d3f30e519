package debugger

import (
	"slices"
	"strings"
	"testing"

	"gyre/internal/report/recording"
	"gyre/sim"
)

func TestEventIsDrawnInTheLanesOfItsHosts(t *testing.T) {
	for _, c := range []struct {
		event     recording.Event
		laneWidth int
		want      string
	}{
		{recording.Event{Node: 1, To: 3, ArrivedAt: 1}, 2, "o--->  text"},
		{recording.Event{Node: 3, To: 2, ArrivedAt: 1}, 2, "| <-o  text"},
		{recording.Event{Node: 1, To: 2, ArrivedAt: sim.Never}, 2, "o-x |  text"},
		{recording.Event{Node: 1, ArrivedAt: sim.Never}, 2, "o | |  text"},
		{recording.Event{Node: 2, To: 1}, 2, "| o |  b text"}, // The headings of narrow lanes are cut, so it names the host.
		{recording.Event{Node: 2}, laneMax, "|     o     |      text"},
		{recording.Event{}, 2, "| | |  text"},
	} {
		c.event.Text = "text"
		s := &Screen{Run: &recording.Run{Hosts: []string{"", "a", "b", "c"}, Events: []recording.Event{c.event}}}
		if got := s.renderEvent(0, c.laneWidth); got != "     0.000s  "+c.want {
			t.Errorf("got %q, want it to end in %q", got, c.want)
		}
	}
}

func TestStatePanelHasTheFaultsAndAsMuchOfOneHostAsFits(t *testing.T) {
	run := &recording.Run{Hosts: []string{"", "a", "b"}, Events: []recording.Event{{}}}
	add := func(kind recording.Kind, host, about, value string) {
		track := &recording.Track{Kind: kind, Host: host, About: about}
		track.Set(0, value)
		run.Tracks = append(run.Tracks, track)
	}
	add(recording.Process, "b", "", "down")
	add(recording.Process, "a", "", "")
	add(recording.Link, "a", "b", "cut")
	add(recording.Leader, "", "", "a")
	for _, about := range []string{"x", "y", "z"} {
		add(recording.Belief, "a", about, "1")
	}
	for _, c := range []struct {
		host   sim.NodeID
		height int // a third of it is for the state
		want   []string
	}{
		{followCursor, 9, []string{"a  x: 1", "   y: 1", "   z: 1"}},
		{followCursor, 6, []string{"a  x: 1", "   and 2 more"}},
		{2, 6, []string{"b  knows of nothing", ""}},
	} {
		got := (&Screen{Run: run, Height: c.height, host: c.host}).renderState()
		if want := append([]string{"---- at 0.000s, leader a, b down, a->b cut"}, c.want...); !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestFeedbackWrapsAtTheWidthOfTheScreen(t *testing.T) {
	for width, want := range map[int][]string{
		7: {"one two", "three"}, 6: {"one", "two", "three"}, 2: {"one", "two", "three"},
	} {
		s := &Screen{Width: width, Height: 24, feedback: "one two three"}
		if got := s.footerLines(); !slices.Equal(got, want) {
			t.Errorf("width %d: got %q, want %q", width, got, want)
		}
	}
}

func TestKeysMoveTheCursorAndEditTheSearch(t *testing.T) {
	run := &recording.Run{Hosts: []string{"", "a", "host"}, Events: make([]recording.Event, 20)}
	run.Events[0].Text, run.Events[5].Text, run.Events[7].Node, run.Events[19].Cause = "x y", "x y", 2, 3
	for keys, want := range map[string]int{
		"j j k": 1, "space space b": 3, "G": 19, "G g": 0, "G c": 3, // A page has three events.
		"/ x space y enter": 5, "/ x enter N": 0, "/ x enter N n": 5, "/ h o s t enter": 7, "/ enter": 0,
		"/ backspace x z backspace tab enter": 5, "/ z esc j": 1, "/ z esc / x enter": 5,
	} {
		s := &Screen{Run: run, Height: 12}
		for key := range strings.FieldsSeq(keys) {
			s.Key(key)
		}
		if s.cursor != want {
			t.Errorf("%s: the cursor is at %d, want %d", keys, s.cursor, want)
		}
	}
}
