package debugger_test

import (
	"strings"
	"testing"
	"unicode/utf8"

	"gyre/internal/report/debugger"
	"gyre/internal/report/recording"
	"gyre/sim"
)

// screen shows a short run: rtr1 is started, asks ctl1 for a terminator, and gets it.
func screen(width, height int) *debugger.Screen {
	second := sim.Time(sim.Second)
	return &debugger.Screen{
		Title: "story", Width: width, Height: height,
		Run: &recording.Run{
			Hosts: []string{"", "ctl1", "rtr1"},
			Events: []recording.Event{
				{At: second, Node: 2, Cause: -1, Mark: '<', Text: "boot life 1"},
				{At: 2 * second, ArrivedAt: 3 * second, Node: 2, To: 1, Cause: 0, Mark: '>', Text: "create-request"},
				{At: 3 * second, ArrivedAt: sim.Never, Node: 1, To: 2, Cause: 1, Mark: '>', Text: "create-reply"},
				{At: 4 * second, Node: 2, Cause: -1, Mark: '~', Text: "state established"},
			},
			Tracks: []*recording.Track{
				{Kind: recording.Leader, Changes: []recording.Change{{At: 0, Value: "ctl1, term 1"}}},
				{Kind: recording.Terminator, Host: "rtr1", About: "web on rtr1", Changes: []recording.Change{
					{At: second, Value: "establishing"}, {At: 4 * second, Value: "established"}}},
			},
			End: 5 * second,
		},
		Violations: []debugger.Violation{{At: 3 * second, Text: "no-missing: web is missing"}},
	}
}

// TestKeysChangeTheScreen presses keys and looks for what the screen then shows.
func TestKeysChangeTheScreen(t *testing.T) {
	s := screen(80, 24)
	for _, c := range []struct{ keys, want string }{
		{"", "event 1 of 4"},
		{"up", "event 1 of 4"},
		{"down", "<-----o      create-request"},
		{"", "rtr1  web on rtr1: establishing\n"},
		{"end", "rtr1  web on rtr1: established\n"},
		{"c", "nothing before it led to this"},
		{"V", "no-missing: web is missing"},
		{"", "o-----x      create-reply"},
		{"c", "event 2 of 4"},
		{"tab", "ctl1  knows of nothing"},
		{"home / s t a r x backspace", "search: star_"},
		{"enter", `no further "star"`},
		{"end N", "event 1 of 4"},
		{"v v", "no further violation"},
	} {
		for key := range strings.FieldsSeq(c.keys) {
			s.Key(key)
		}
		if have := s.String(); !strings.Contains(have, c.want) {
			t.Errorf("after %s the screen lacks %q:\n%s", c.keys, c.want, have)
		}
	}
	s.Key("q")
	if !s.Done {
		t.Error("q does not end it")
	}
}

// TestJumpGoesToAdjacentViolation: v and V go to the next and to the previous violation, not to the first or last one.
func TestJumpGoesToAdjacentViolation(t *testing.T) {
	s := screen(80, 24)
	s.Violations = nil
	for i, text := range []string{"one", "two", "three"} {
		s.Violations = append(s.Violations, debugger.Violation{At: sim.Time(i+2) * sim.Time(sim.Second), Text: text})
	}
	for _, c := range []struct{ key, want string }{{"v", "one"}, {"v", "two"}, {"v", "three"}, {"V", "two"},
		{"V", "one"}} {
		s.Key(c.key)
		if !strings.HasSuffix(s.String(), c.want) {
			t.Errorf("%s does not go to %s:\n%s", c.key, c.want, s)
		}
	}
}

// TestScreenFitsEveryTerminalSize draws the screen in many sizes. It always has as many lines as the terminal, and none
// is too wide.
func TestScreenFitsEveryTerminalSize(t *testing.T) {
	for width := 10; width < 200; width += 30 {
		for height := 8; height < 60; height += 4 {
			lines := strings.Split(screen(width, height).String(), "\n")
			if len(lines) != height {
				t.Errorf("%dx%d: %d lines", width, height, len(lines))
			}
			for _, line := range lines {
				line = strings.NewReplacer("\x1b[7m", "", "\x1b[0m", "").Replace(line)
				if utf8.RuneCountInString(line) > width {
					t.Errorf("%dx%d: %q is too wide", width, height, line)
				}
			}
		}
	}
}

// TestLongNoteWrapsWithoutGrowingTheScreen: the text of a violation is shown whole, on a screen that stays as high as
// it was.
func TestLongNoteWrapsWithoutGrowingTheScreen(t *testing.T) {
	s := screen(40, 24)
	before := strings.Count(s.String(), "\n")
	s.Violations = []debugger.Violation{{At: 2 * sim.Time(sim.Second), Text: strings.Repeat("word ", 20) + "end"}}
	s.Key("v")
	if text := s.String(); !strings.HasSuffix(text, "\nword word word word end") || strings.Count(text, "\n") != before {
		t.Errorf("%d lines, want %d:\n%s", strings.Count(text, "\n"), before, text)
	}
}
