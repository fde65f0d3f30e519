package programreport

import (
	"slices"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/gosim/history"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/report/recording"
)

func TestPageWithoutAnExplanationShowsTheOperationsInvolved(t *testing.T) {
	run := &recording.Run{Hosts: []string{"", "c1", "c2"}, Events: []recording.Event{
		{At: 1, Node: 1, Mark: '~', Text: "| call put x 1"}, {At: 1, Node: 1, Mark: '>', Text: "89 bytes"},
		{At: 1, Node: 2, Mark: '~', Text: "| call get y"}, {At: 5, Node: 2, Mark: '~', Text: "| return 0"},
		{At: 9, Node: 1, Mark: '~', Text: "| call get x"},
	}}
	violation := &expect.Violation{Host: "c2", At: 5, Involved: []expect.Moment{{Host: "c1", At: 1}}}
	want := []string{"The violation is about these lines:", "  1µs  c1  call put x 1", "  5µs  c2  return 0"}
	if got := outputInvolved(violation, run).Lines(80); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := outputInvolved(&expect.Violation{At: 7}, run); got != nil {
		t.Errorf("without a host: %+v", got)
	}
}

func TestPageSaysHowManyOperationsWereAnswered(t *testing.T) {
	o := &expect.Outcome{Answered: history.Share{Calls: 4, Completed: 3}, Unjudged: cli.Remarks(cli.Limit, []string{"only writes completed"})}
	if got, want := Caveats(o), "3 of 4 operations answered (75%); only writes completed"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := Caveats(&expect.Outcome{}); got != "" {
		t.Errorf("without a history: %q", got)
	}
}
