package programreport

import (
	"slices"
	"testing"

	"gyre/internal/gosim/history"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/report/page"
	"gyre/internal/report/recording"
)

func TestPageMarksTheOperationsInvolved(t *testing.T) {
	run := &recording.Run{Hosts: []string{"", "c1", "c2"}, Events: []recording.Event{
		{At: 1, Node: 1, Mark: '~', Text: "| call put x 1"}, {At: 1, Node: 1, Mark: '>', Text: "89 bytes"},
		{At: 1, Node: 2, Mark: '~', Text: "| call get y"}, {At: 5, Node: 2, Mark: '~', Text: "| return 0"},
		{At: 9, Node: 1, Mark: '~', Text: "| call get x"},
	}}
	var stale, silent page.Verdict
	Mark(&stale, &expect.Violation{Host: "c2", At: 5, Involved: []expect.Moment{{Host: "c1", At: 1}}}, run)
	want := []page.Step{{At: 1, Text: "c1 call put x 1"}, {At: 5, Text: "c2 return 0"}}
	if !slices.Equal(stale.Marked, []int{0, 3}) || !slices.Equal(stale.Steps, want) {
		t.Errorf("marked %v, steps %v", stale.Marked, stale.Steps)
	}
	Mark(&silent, &expect.Violation{At: 7}, run)
	if !slices.Equal(silent.Marked, []int{3}) {
		t.Errorf("without a host, marked %v", silent.Marked)
	}
}

func TestPageSaysHowManyOperationsWereAnswered(t *testing.T) {
	o := &expect.Outcome{Answered: history.Share{Calls: 4, Completed: 3}, Unjudged: []string{"only writes completed"}}
	if got, want := Caveats(o), "3 of 4 operations answered (75%); only writes completed"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := Caveats(&expect.Outcome{}); got != "" {
		t.Errorf("without a history: %q", got)
	}
}
