package testreport

import (
	"slices"
	"testing"

	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/source"
)

func TestNoteStaysOnItsLineIfItFits(t *testing.T) {
	rows := []source.Row{row("g1", "a.go:1", "x++", "why"), row("timer", "", "", "fires")}
	for width, want := range map[int][]string{
		26: {"g1     a.go:1   x++  (why)", "timer  (fires)"},
		25: {"g1     a.go:1   x++", "                (why)", "timer  (fires)"},
	} {
		if got := formatTable(rows, 0, width); !slices.Equal(got, want) {
			t.Errorf("width %d: got %q, want %q", width, got, want)
		}
	}
}

func TestTriggersAreCountedInWordsUpToNine(t *testing.T) {
	of := func(kind investigate.TriggerKind, n int) []investigate.Trigger {
		return slices.Repeat([]investigate.Trigger{{Kind: kind}}, n)
	}
	for want, triggers := range map[string][]investigate.Trigger{
		"One delay triggers it:":                             of(investigate.Delay, 1),
		"Eight delays trigger it:":                           of(investigate.Delay, 8),
		"Nine delays trigger it. The last 8 (-v shows all):": of(investigate.Delay, 9),
		"10 delays trigger it. The last 8 (-v shows all):":   of(investigate.Delay, 10),
		"Two preemptions, one reordering and one delay trigger it:": slices.Concat(
			of(investigate.Delay, 1), of(investigate.Preemption, 2), of(investigate.Reordering, 1)),
	} {
		if got := listTriggers(triggers, false); got.text != want || len(got.rows) != min(len(triggers), 8) {
			t.Errorf("got %q with %d rows, want %q", got.text, len(got.rows), want)
		}
	}
}

func TestVerboseTriggerHasItsCallerAndOriginIfTheyAreKnown(t *testing.T) {
	caller, origin, own := source.Location{Position: "a.go:1"}, source.Location{Position: "a.go:2"}, source.Row{Who: "g1"}
	triggers := []investigate.Trigger{{Row: own, Caller: caller}, {Row: own, Origin: origin}}
	for verbose, want := range map[bool][]source.Row{
		false: {own, own},
		true:  {own, {Location: caller, Note: "caller"}, own, {Location: origin, Note: "starts g1"}},
	} {
		if got := listTriggers(triggers, verbose).rows; !slices.Equal(got, want) {
			t.Errorf("verbose %t: got %+v", verbose, got)
		}
	}
}
