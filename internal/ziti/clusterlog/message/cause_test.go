package message

import (
	"testing"
	"time"

	"gyre/internal/zitibase/facts"
)

func TestRepetitionConfirmsACauseFromThreeTimesInAMinute(t *testing.T) {
	for _, c := range []struct {
		again bool
		said  Said
		want  bool
	}{
		{true, Said{3, time.Minute}, true}, {true, Said{2, time.Hour}, false},
		{true, Said{9, time.Minute - 1}, false}, {false, Said{9, time.Hour}, false},
	} {
		log := Evidence{Occurrences: func(string) Said { return c.said }}
		if (&Cause{Again: c.again}).confirmed("text", log) != c.want {
			t.Errorf("want %+v", c)
		}
	}
}

func TestOnlyASoleCauseIsCertain(t *testing.T) {
	silent := Evidence{Occurrences: func(string) Said { return Said{} }}
	for i, c := range []struct {
		causes []Cause
		want   Basis
	}{{[]Cause{{Certain: true}}, Certain}, {[]Cause{{}}, Possible}, {[]Cause{{Certain: true}, {}}, Possible}} {
		if got := (&Message{Causes: c.causes}).Explain(silent).Basis; got != c.want {
			t.Errorf("case %d: basis %d, want %d", i, got, c.want)
		}
	}
}

func TestBugIsAbsentOnlyFromLogsBeforeTheDayThatBroughtIt(t *testing.T) {
	f := &facts.Fact{ID: "B99", In: "ziti", Issue: "none", Introduced: "2026-03-02"}
	day := time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)
	for last, want := range map[time.Time]string{
		{}: "", day: "", day.Add(-1): "B99, which came on 2026-03-02, after this log",
	} {
		if got := whyAbsent(f, Router, Evidence{Last: last}); got != want {
			t.Errorf("log of %s: %q, want %q", last, got, want)
		}
	}
}

func TestCauseMayFollowTheMessagesThatItNamesOrAsAConsequenceAny(t *testing.T) {
	for _, c := range []struct {
		cause Cause
		want  bool
	}{
		{Cause{Impact: Consequence}, true},
		{Cause{Follows: []string{"lost"}}, true}, {Cause{Follows: []string{"x"}}, false},
	} {
		if e := (Explanation{Causes: []Cause{c.cause}}); e.MayFollow("lost ... leader") != c.want {
			t.Errorf("want %+v", c)
		}
	}
}
