package schedule

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
)

func TestScheduleAppliesUnlessTheSearchExcludesWhatItNeeds(t *testing.T) {
	const race = diagnose.KindRace + " in m.F"
	for name, c := range map[string]struct {
		cause, savedSub, sub, flag string
		together                   []string
		want                       bool
	}{
		"plain":                       {want: true},
		"race without the detector":   {cause: race},
		"race with the detector":      {cause: race, flag: "-race", want: true},
		"all subtests are selected":   {savedSub: "x", want: true},
		"its subtests are selected":   {savedSub: "x", sub: "x", want: true},
		"other subtests are selected": {savedSub: "x", sub: "y"},
		"it needs all subtests":       {sub: "y"},
		"its companion runs":          {together: []string{"TestA", "TestB"}, want: true},
		"its companion is skipped":    {together: []string{"TestA", "TestSkipped"}},
	} {
		file := &File{}
		file.Cause, file.Schedule.Sub, file.Schedule.together = fakebin.LegacyCause(c.cause), c.savedSub, c.together
		test := runner.Test{Package: &build.Package{Flags: []string{c.flag}, Skipped: []string{"TestSkipped"}}, Sub: c.sub}
		check.Equal(t, name, file.AppliesTo(test, nil), c.want)
	}
}

func TestOnlyTheTitleBecomesComments(t *testing.T) {
	check.Equal(t, "comments", TitleAsComments(" One \n\n# note\nTwo\n"+fakebin.EmptySchedule), "# One\n# Two\n")
}

const anchoredText = `gyre.schedule/4
seed 7696581394432
modes 23494673
process whole
start 2026-12-27T09:14:03.25Z
subtests "a b/\"c\" # d"
toolchain go1.26
fragile
goroutine A at go[2] in cache.TestOnce "go func() { get(\"a # b\") }()"
goroutine B at clock[1]
preempt A for B at Mutex.Lock[2] in cache.Cache.Get "c.mu.Lock()"
reorder B for A at clock[3]
delay A for 17us at send[1] in http.conn.serve
pause A for 1.885ms at exit[1]
select A case 2 at select[1] in cache.run "select {"
random A from 0xfedcba9876543210 at rand.IntN[1] in cache.pick "return rand.IntN(n)"
`

func TestScheduleFileRoundTrip(t *testing.T) {
	const numbered = "gyre.schedule/4\nseed 1\nmodes 9\nprocess bubble\nswitch 2 5 3\nreseed 2 1 99\n"
	const drawn = "gyre.schedule/4\nseed 1\nmodes 9\nprocess bubble\ndrawn\n"
	const parts = "gyre.schedule/5\nseed 1\nmodes 9\nprocess whole\nspec \"S a # b\"\nwithout spec \"S c\"\n" +
		"without subtest \"a/b\"\ngoroutine A at main[1]\nhold A at send[2] in m.F \"c <- 1\"\n"
	for _, text := range []string{anchoredText, parts, numbered, drawn} {
		s := mustParseSchedule(t, text)
		if got := s.format(); got != text || s.Anchored != (text == anchoredText || text == parts) {
			t.Errorf("anchored = %v, formatted as\n%s\nwant\n%s", s.Anchored, got, text)
		}
	}
	want := step{kind: stepDelay, goroutine: "A", delay: 17 * time.Microsecond}
	want.at = anchor{source.Site{Op: "send", Function: "http.conn.serve"}, 1}
	if got := mustParseSchedule(t, anchoredText).steps[2]; got != want {
		t.Errorf("the third step is %+v, want %+v", got, want)
	}
}

func TestInputsSurviveTheirFile(t *testing.T) {
	const start = "gyre.schedule/6\nseed 1\nmodes 9\nprocess whole\n"
	for lines, want := range map[string]runner.Input{
		"types\ncall A c.Set(\"a\", 1)\ncall B c.Close()\n": {Calls: "A c.Set(\"a\", 1)\nB c.Close()"},
		"rapid 0x46 0x1\n": {Rapid: "0x46 0x1"},
	} {
		s := mustParseSchedule(t, start+lines)
		if got := s.format(); s.Input != want || s.OfTypes != (want.Calls != "") || got != start+lines {
			t.Errorf("%q gives %+v, formatted as\n%s", lines, s, got)
		}
	}
}

func TestEarlierScheduleFormatsOpen(t *testing.T) {
	switches := []overlay.Switch{{Goroutine: 3, Operation: 10, Next: 4}}
	for text, want := range map[string]Schedule{
		"gyre.schedule/1\nseed 7\nswitch 3 10 4":                     {Seed: 7, Switches: switches},
		"gyre.schedule/2\nseed 7\nmodes 9\ndrawn\n":                  {Seed: 7, Modes: 9, FromSeed: true},
		"gyre.schedule/3\nseed 7\nsubtests \"a b\"\nswitch 3 10 4\n": {Seed: 7, Sub: "a b", Switches: switches},
	} {
		if s := mustParseSchedule(t, text); !reflect.DeepEqual(s.Schedule, want) || s.Anchored {
			t.Errorf("%q gives %+v, want %+v", text, s, want)
		}
	}
}

func TestScheduleFileOpensAsPeopleSaveIt(t *testing.T) {
	want := mustParseSchedule(t, anchoredText)
	for name, text := range map[string]string{
		"CRLF":              strings.ReplaceAll(anchoredText, "\n", "\r\n"),
		"title":             "The \"double load of March\nseed 3 is not it\n\n" + anchoredText,
		"comment lines":     strings.ReplaceAll(anchoredText, "\n", "\n  # seed 3\n"),
		"trailing comments": strings.ReplaceAll(anchoredText, "\n", " # \"why\"\n"),
		"indentation":       "\t" + strings.ReplaceAll(anchoredText, "\n", " \n    "),
		"record":            "cause: it loads twice\n" + anchoredText + "accepted: see the tracker",
	} {
		if got := mustParseSchedule(t, text); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v, want %+v", name, got, want)
		}
	}
}

func TestBadScheduleFileNamesItsLine(t *testing.T) {
	const header, withA = "gyre.schedule/4\n", "gyre.schedule/4\ngoroutine A at main[1]\n"
	for text, want := range map[string]string{
		"":                                         "1: missing header",
		"# a\ngyre.schedule/8":                     `2: "gyre.schedule/8" is from another version`,
		header + "seed x":                          `2: "seed x" is neither`,
		header + "seed 1\nswitch 1 2":              `3: "switch 1 2" is neither`,
		header + `without test "a"`:                "is neither",
		header + "choice 1":                        `2: "choice 1" is neither`,
		header + "start 9999-01-01T00:00:00Z":      "is not in the years",
		header + "start 2026-01-01T00:00:00Z":      `not the line "process whole"`,
		withA + "goroutine A at main[1]":           "for the second time",
		withA + "preempt A for B at exit[1]":       `3: "preempt A for B at exit[1]" names a goroutine that no line`,
		withA + "delay A for 1h at exit[1]":        "not between 1us and 17m0s",
		withA + "delay A for 1ms at exit[0]":       "is neither",
		withA + "delay A for 1ms at x[1] in \x1b[": `\x1b[" is neither`,
		withA + "delay A for 1ms at x[1]\ndrawn":   "both anchored steps and numbered switches",

		withA + strings.Repeat("delay A for 1ms at x[1]\n", 401): "401 steps, and the limit is 400",
		header + strings.Repeat("call A c.Close()\n", 10_000):    "longer than 100000 bytes",
	} {
		if _, err := Parse(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.100q: got %v, want %s", text, err, want)
		}
	}
}

func TestLongScheduleIsSavedAsSeed(t *testing.T) {
	drawn := Schedule{Seed: 7, Modes: overlay.PreemptAllSync, FromSeed: true}
	long := Schedule{Seed: 8, Switches: make([]overlay.Switch, MaxSavedSwitches+1)}
	for _, s := range []Schedule{drawn, long} {
		text := Format(new(runner.Worker), &Reproducer{Schedule: s, Original: drawn})
		if got := mustParseSchedule(t, text); !reflect.DeepEqual(got.Schedule, drawn) {
			t.Errorf("saved as\n%s", text)
		}
	}
}

func TestOnlyTheLatestVersionHasTheFixedMachine(t *testing.T) {
	const rest = "\nseed 1\nmodes 9\nprocess bubble\ndrawn\n"
	for header, want := range map[string]overlay.Modes{"gyre.schedule/4": 9, "gyre.schedule/7": 9 | overlay.FixedMachine} {
		s, err := Parse(header + rest)
		check.Must(t, err)
		check.Equal(t, header+": modes", s.RunConfig().Modes, want)
		check.Equal(t, header+": text", s.format(), header+rest)
	}
}
