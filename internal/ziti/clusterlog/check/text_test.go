package check

import (
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
)

func TestLongerOutageHasALighterShade(t *testing.T) {
	for outage, want := range map[time.Duration]rune{
		0: '█', 1: '▓', 24: '▓', 25: '▒', 50: '░', 74: '░', 75: ' ', 100: ' ',
	} {
		if got := shade(outage, 100); got != want {
			t.Errorf("%d%%: got %q, want %q", outage, got, want)
		}
	}
	if got := shade(1, 0); got != '█' {
		t.Errorf("an empty slot is %q", got)
	}
}

func TestTotalsNameAtMostFiveFilesWithoutEvents(t *testing.T) {
	for passed, want := range map[int]string{
		0: "", 5: "; no events in a, a, a, a, a", 6: "; no events in a, a, a, a, a, 1 more",
	} {
		log := &eventlog.Log{Files: []*eventlog.File{{Lines: 1}, {Lines: 2}}, Passed: slices.Repeat([]string{"a"}, passed)}
		if got := totalsText(&oscillation.Detector{}, log); got != "3 lines in 2 files"+want {
			t.Errorf("%d such files: %q", passed, got)
		}
	}
}

func TestQuoteSaysHowOftenAndWhen(t *testing.T) {
	var c oscillation.Clue
	c.Text, c.Times, c.Layout = "text", 1, time.TimeOnly
	quotes := []string{quoteClue(&c)}
	c.Quote, c.To = "quote", time.Date(2026, 1, 1, 12, 0, 5, 0, time.UTC)
	quotes = append(quotes, quoteClue(&c))
	c.Times = 2
	got := strings.Join(append(quotes, quoteClue(&c)), "; ")
	if want := `"text", once; "quote", once at 12:00:05; "quote", 2 times until 12:00:05`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
