package explain

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/planted"
)

func TestTextOfATestHasEachFrameInColumns(t *testing.T) {
	e := &Explanation{
		Summary: "Deposit runs between two steps of AddInterest",
		Steps: []Step{
			{Number: 1, Kind: Operation, Actor: "g8", Stack: []Frame{
				{"wallet.go", 13, "load", "\tw.mu.RLock()"}, {"wallet.go", 26, "AddInterest", "old := w.load()"},
			}},
			{Number: 2, Kind: Operation, Actor: "g10", Stack: []Frame{
				{"wallet.go", 132, "Deposit", "w.update(func(old int) int { return old + amount })"},
			}},
		},
		Passing: &Passing{Condition: "The test passes if 2 comes before 1"},
	}
	e.Passing.Steps = []Step{e.Steps[1], e.Steps[0]}
	want := `    Deposit runs between two steps of AddInterest:
    1  g8   wallet.go:13   load         w.mu.RLock()
            wallet.go:26   AddInterest  old := w.load()
    2  g10  wallet.go:132  Deposit
              w.update(func(old int) int { return old + amount })
    The test passes if 2 comes before 1.
`
	if diff := cmp.Diff(want, e.Text("    ", 80)); diff != "" {
		t.Error(diff)
	}
}

func TestTextOfProgramsHasTimesHostsAndBothRuns(t *testing.T) {
	commit := Step{Kind: Message, At: 9380 * time.Millisecond, Actor: "shop2", Peer: "db", Text: "COMMIT",
		Stack: []Frame{{File: "shop.go", Line: 43}, {File: "main.go", Line: 7}}}
	early := commit
	early.At = 9167250 * time.Microsecond
	e := &Explanation{
		Summary: "The runs first differ here.",
		Steps: []Step{
			{Kind: Fault, At: 8 * time.Second, Text: "slow shop2<->db"},
			{Kind: Message, At: 9170 * time.Millisecond, Actor: "relay", Peer: "db", Note: "row 9 is not committed",
				Text: "SELECT id, body FROM outbox WHERE id > $1 ORDER BY id", Stack: []Frame{{File: "relay.go", Line: 73}}},
			commit,
		},
		Passing: &Passing{Condition: "It passes if the fault ends 3ms earlier", Steps: []Step{early}},
		Debug:   "gyre debug outbox-found.txt --host relay --at 9.17s",
	}
	want := `The runs first differ here:
  8s                    slow shop2<->db
  9.17s     relay > db  SELECT id, body FROM outbox WHERE id > $1    relay.go:73
                        ORDER BY id
                        row 9 is not committed
  9.38s     shop2 > db  COMMIT                                       shop.go:43
It passes if the fault ends 3ms earlier:
  9.16725s  shop2 > db  COMMIT                                       shop.go:43
Debug: gyre debug outbox-found.txt --host relay --at 9.17s
`
	if diff := cmp.Diff(want, e.Text("", 80)); diff != "" {
		t.Error(diff)
	}
}

func TestAbridgingKeepsFaultsAndDecidingStepsAndCountsTheRest(t *testing.T) {
	e := &Explanation{Summary: "summary", Steps: []Step{
		{Kind: Fault, Text: "the fault"}, {Kind: Message, Text: "the request", Decides: true},
	}}
	for i := range 100 {
		e.Steps = append(e.Steps, Step{Kind: Log, Text: fmt.Sprint("line ", i)})
	}
	before := e.clone()
	lines := e.Lines(80)
	for _, want := range []string{"  the fault", "  the request", "  line 84", "  line 99", "(84 more steps not shown)"} {
		if !slices.Contains(lines, want) {
			t.Errorf("%q is missing in %q", want, lines)
		}
	}
	if !reflect.DeepEqual(e, before) || len(e.AllLines(80)) != 103 {
		t.Error("Lines has changed the explanation")
	}
}

func TestLongTimesAndNamesLeaveRoomOnANarrowTerminal(t *testing.T) {
	long := strings.Repeat("a", 90)
	e := &Explanation{Steps: []Step{{}, {Number: 10, At: 10*time.Minute + 10*time.Second + 1, Peer: long[:13], Text: long}}}
	for _, line := range e.Lines(minWidth) {
		if length(line) > minWidth {
			t.Errorf("too wide: %q", line)
		}
	}
}

func TestAnyExplanationIsWholeAndCannotControlATerminal(t *testing.T) {
	longtest.BeforeMerge(t, "it renders a hundred explanations of long random texts")
	text := rapid.OneOf(rapid.String(), rapid.StringMatching(`[a-z/ \x1b\r\n\t\x{9b}]{0,200}`), rapid.StringN(90, 300, -1))
	frame := rapid.Custom(func(t *rapid.T) Frame {
		return Frame{text.Draw(t, "file"), rapid.Int().Draw(t, "line"), text.Draw(t, "name"), text.Draw(t, "source")}
	})
	steps := rapid.SliceOfN(rapid.Custom(func(t *rapid.T) Step {
		return Step{
			Number: rapid.IntRange(0, 12).Draw(t, "number"), At: time.Duration(rapid.Int64Range(0, 1e12).Draw(t, "at")),
			Kind:  rapid.SampledFrom([]Kind{Operation, Message, Fault, Log}).Draw(t, "kind"),
			Actor: text.Draw(t, "actor"), Peer: text.Draw(t, "peer"), Text: text.Draw(t, "text"), Note: text.Draw(t, "note"),
			Stack: rapid.SliceOfN(frame, 0, 6).Draw(t, "stack"),
		}
	}), 0, 12)
	planted.FixSeed(t)
	rapid.Check(t, func(t *rapid.T) {
		e := &Explanation{
			Summary: text.Draw(t, "summary"), Steps: steps.Draw(t, "steps"), Debug: "gyre debug \x1b\n",
			Passing: &Passing{Condition: text.Draw(t, "condition"), Steps: steps.Draw(t, "passing")},
		}
		width := rapid.IntRange(minWidth, 120).Draw(t, "width")
		lines := e.Lines(width)
		for _, line := range lines {
			if strings.ContainsFunc(line, unicode.IsControl) {
				t.Errorf("in %d columns: %q", width, line)
			}
		}
		squeeze := func(text string) string { return strings.Join(strings.Fields(text), "") }
		all := squeeze(strings.Join(lines, ""))
		for _, s := range e.Steps {
			parts := []string{s.Who(), s.Note}
			if showsFrames(&s) && len(s.Stack) > 0 {
				parts = append(parts, s.Text, s.Stack[0].Position(), s.Stack[0].Source)
			}
			for _, part := range parts {
				if s.Number != 0 && !strings.Contains(all, squeeze(printable(part))) {
					t.Errorf("step %d lacks %q in %d columns", s.Number, part, width)
				}
			}
		}
	})
}

func TestLongNamesAndStatementsAreWrappedAndNeverCut(t *testing.T) {
	const worker = "drainPendingPagesInBackground"
	e := &Explanation{Steps: []Step{
		{Number: 1, Kind: Operation, Actor: "test (g7)", Stack: []Frame{
			{"internal/spool/spool_test.go", 22, "TestSpoolerCommitsEveryPendingPage", "if s.committedPages.Load() != 1 {"},
		}},
		{Number: 2, Kind: Operation, Actor: worker + " (g8)", Stack: []Frame{
			{"spool.go", 12, worker, "s.committedPages.Add(1)"},
			{"spool.go", 40, worker, "s.commit(ctx, pendingPages[:limit], withoutSync, onlyIfEmpty)"},
			{"spool.go", 51, worker, "return errors.Join(s.flush(ctx, pendingPages), s.closeSegments(ctx, openSegments))"},
		}},
	}}
	want := `1  test (g7)  internal/spool/spool_test.go:22
                if s.committedPages.Load() != 1 {
2  drainPendingPagesInBackground (g8)
              spool.go:12                      s.committedPages.Add(1)
              spool.go:40
   s.commit(ctx, pendingPages[:limit], withoutSync, onlyIfEmpty)
              spool.go:51
                return errors.Join(s.flush(ctx, pendingPages),
                s.closeSegments(ctx, openSegments))
`
	if diff := cmp.Diff(want, e.Text("", 76)); diff != "" {
		t.Error(diff)
	}
}

func TestNamesAndPositionsStayWhole(t *testing.T) {
	at := []Frame{{File: "internal/backup_controller.go", Line: 37}}
	e := &Explanation{Steps: []Step{
		{Kind: Message, At: 15216038 * time.Microsecond, Actor: "op1", Text: "creates jobs/monday-fl275", Stack: at},
		{Kind: Message, At: 16 * time.Second, Actor: "op1", Text: "exits", Stack: at},
		{Kind: Message, At: 17 * time.Second, Actor: "job-controller", Text: "creates pods/a-rather-long-name-of-a-backup-fl275-mq4k5"},
	}}
	want := `    15.216038s  op1             creates jobs/monday-fl275
                                backup_controller.go:37
    16s         op1             exits                    backup_controller.go:37
    17s         job-controller  creates
                                pods/a-rather-long-name-of-a-backup-fl275-mq4k5
`
	if diff := cmp.Diff(want, e.Text("  ", 80)); diff != "" {
		t.Error(diff)
	}
}

func TestFilesOfOneNameAndNumbersCanBeToldApart(t *testing.T) {
	e := &Explanation{Steps: []Step{
		{Kind: Message, Actor: "c1", Text: "GET /", Stack: []Frame{{File: "tools/client/main.go", Line: 5}}},
		{Kind: Message, Actor: "svc", Text: "GET /a", Stack: []Frame{{File: "cmd/server/main.go", Line: 7}}},
		{Kind: Message, Actor: "svc", Text: "GET /b", Stack: []Frame{{File: "internal/store/store.go", Line: 9}}},
		{Kind: Message, Actor: "svc", Text: `{"id":1,"owner":"somebody-with-a-long-name","balance":999}`},
	}}
	want := `  c1   GET /                                    client/main.go:5
  svc  GET /a                                   server/main.go:7
  svc  GET /b                                   store.go:9
  svc  {"id":1,"owner":"somebody-with-a-long-name",
       "balance":999}
`
	if diff := cmp.Diff(want, e.Text("", 64)); diff != "" {
		t.Error(diff)
	}
}
