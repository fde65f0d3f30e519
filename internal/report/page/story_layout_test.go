package page

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"gyre/internal/explain"
	"gyre/internal/report/recording"
)

func TestStoryHasADiagramOnlyForFewActors(t *testing.T) {
	for actors, want := range map[int]int{maxLanes: maxLanes, maxLanes + 1: 0} {
		e := new(explain.Explanation)
		for i := range actors {
			e.Steps = append(e.Steps, explain.Step{Actor: fmt.Sprint("n", i), Peer: "n0"})
		}
		if s := newStory(e, 0, 1); len(s.Lanes) != want || len(s.Columns[0].Rows) != actors {
			t.Errorf("%d actors have %d lanes and %d rows", actors, len(s.Lanes), len(s.Columns[0].Rows))
		}
	}
}

func TestEachColumnOfAStoryLinksToItsOwnRun(t *testing.T) {
	steps := []explain.Step{{Actor: "a"}}
	c := newStory(&explain.Explanation{Steps: steps, Passing: &explain.Passing{Steps: steps}}, 3, 4).Columns
	if len(c) != 2 || c[0].Passes || c[0].Run != 3 || !c[1].Passes || c[1].Run != 4 {
		t.Errorf("the columns are %+v", c)
	}
}

func TestStoryFoldsOnlyCallersThatTheRowAboveHas(t *testing.T) {
	operation := func(functions ...string) explain.Step {
		step := explain.Step{Kind: explain.Operation, Actor: "g8"}
		for _, name := range functions {
			step.Stack = append(step.Stack, explain.Frame{Function: name})
		}
		return step
	}
	steps := []explain.Step{
		operation("lock", "Get"), operation("unlock", "Get"), operation("unlock", "Put"), operation("unlock"),
	}
	var folded []bool
	for _, r := range newStory(&explain.Explanation{Steps: steps}, 0, 1).Columns[0].Rows {
		folded = append(folded, r.FoldsStack())
	}
	if want := []bool{false, true, false, false}; !slices.Equal(folded, want) {
		t.Errorf("the rows fold their callers: %v, want %v", folded, want)
	}
}

func TestMarkedEventsAreThoseOfTheStepAlone(t *testing.T) {
	const ann, bob, shop = 1, 2, 3
	run := &recording.Run{Hosts: []string{"", "ann", "bob", "shop"}, Events: []recording.Event{
		{At: 1, Node: ann, To: shop, Mark: '>', Text: "GET /"},
		{At: 1, Node: bob, To: shop, Mark: '>', Text: "GET /"},
		{At: 1, Node: ann, To: bob, Mark: '>', Text: "GET /"},
		{At: 1, Node: shop, Mark: '~', Text: "| tick"},
		{At: 1, Node: shop, Mark: '~', Text: "| stored"},
		{At: 1, Node: shop, Mark: '!', Text: "crash"},
		{At: 2, Node: ann, To: shop, Mark: '>', Text: "GET /"},
	}}
	for want, s := range map[int]explain.Step{
		0: {Kind: explain.Message, Actor: "ann", Peer: "shop", Text: "GET / -> 200"},
		4: {Kind: explain.Log, Actor: "shop", Text: "stored"},
		5: {Kind: explain.Fault, Text: "the power fails"},
	} {
		s.At = time.Microsecond
		if got := markedEvents(run, []explain.Step{s}); !slices.Equal(got, []int{want}) {
			t.Errorf("%q marks the events %d, want %d", s.Text, got, want)
		}
	}
}
