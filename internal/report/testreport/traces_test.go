package testreport

import (
	"slices"
	"testing"

	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/source"
)

func TestSideBySideMarksATriggerOnlyIfItsStepIsKnown(t *testing.T) {
	once, twice := row("g1", "a.go:1", "", ""), row("g2", "a.go:2", "", "")
	passing := source.Row{Who: "g1", Side: source.PassingRun}
	traces := sideBySide([]source.Row{once, passing, twice, row("g3", "", "", ""), twice, row("g3", "", "", "")},
		[]investigate.Trigger{{Row: once}, {Row: twice}})
	rows := traces.Rows
	if !traces.Compared || rows[1].Failing != nil || rows[0].Failing.Trigger != "preempted here" ||
		rows[0].Passing.Trigger+rows[2].Failing.Trigger+rows[4].Failing.Trigger != "" {
		t.Errorf("%+v: %+v, %+v", traces, rows[0].Failing, rows[2].Failing)
	}
}

func TestSideBySideCountsTheRowsThatItLeavesOut(t *testing.T) {
	common := slices.Repeat([]source.Row{{Who: "g1"}}, 500)
	traces := sideBySide(slices.Concat(common, []source.Row{{Side: source.FailingRun}}, common), nil)
	if traces.Before != 480 || len(traces.Rows) != 400 || traces.After != 121 || traces.Rows[20].Passing != nil {
		t.Errorf("%d rows, %d before and %d after", len(traces.Rows), traces.Before, traces.After)
	}
	if alone := sideBySide(common, nil); alone.Compared || alone.Before != 0 || sideBySide(nil, nil) != nil {
		t.Errorf("without a passing run: compared: %v, %d rows before", alone.Compared, alone.Before)
	}
}
