// Package debugger steps through a recorded run in the terminal. It shows a lane for each host, and the state of
// one host at the cursor. Since the whole run is recorded, stepping backwards is as cheap as stepping forwards.
package debugger

import (
	"fmt"
	"slices"
	"strings"

	"gyre/internal/report/recording"
	"gyre/internal/trace"
	"gyre/sim"
)

// Violation is a place to jump to.
type Violation struct {
	At   sim.Time
	Text string
}

// Screen is the state of the debugger. Key changes it, and String draws it.
type Screen struct {
	Title         string
	Run           *recording.Run
	Violations    []Violation // in order of time
	Width, Height int
	Done          bool

	cursor   int        // index of the selected event
	host     sim.NodeID // host whose state is shown; or followCursor
	search   string
	typing   bool   // whether the user is typing a search
	feedback string // feedback on the last key
}

// followCursor is the value of Screen.host that shows the host of the selected event.
const followCursor sim.NodeID = 0

// The directions in which to search.
const (
	forward  = 1
	backward = -1
)

// Help says what the keys do.
const Help = "j k step  b space page  v V violation  c cause  / n N search  tab host  q quit"

// Key updates the screen for one key press. Keys are named as in bubbletea, such as "j" or "ctrl+c".
func (s *Screen) Key(key string) {
	s.feedback = ""
	if s.typing {
		s.editSearch(key)
		return
	}
	page := max(1, s.eventRows()-1)
	switch key {
	case "q", "esc", "ctrl+c":
		s.Done = true
	case "down", "j":
		s.moveTo(s.cursor + 1)
	case "up", "k":
		s.moveTo(s.cursor - 1)
	case "pgdown", "space":
		s.moveTo(s.cursor + page)
	case "pgup", "b":
		s.moveTo(s.cursor - page)
	case "home", "g":
		s.moveTo(0)
	case "end", "G":
		s.moveTo(len(s.Run.Events) - 1)
	case "tab":
		s.host = (s.host + 1) % sim.NodeID(len(s.Run.Hosts)) // wraps around to followCursor
	case "c":
		if cause := s.Run.Events[s.cursor].Cause; cause != recording.NoEvent {
			s.moveTo(cause)
		} else {
			s.feedback = "nothing before it led to this"
		}
	case "/":
		s.typing, s.search = true, ""
	case "n":
		s.findMatch(forward)
	case "N":
		s.findMatch(backward)
	case "v":
		s.jumpToViolation(forward)
	case "V":
		s.jumpToViolation(backward)
	}
}

// editSearch handles a key press while the user types a search. Enter starts the search, and escape cancels it.
func (s *Screen) editSearch(key string) {
	switch key {
	case "enter":
		s.typing = false
		s.findMatch(forward)
	case "esc", "ctrl+c":
		s.typing = false
	case "backspace":
		if runes := []rune(s.search); len(runes) > 0 {
			s.search = string(runes[:len(runes)-1])
		}
	case "space":
		s.search += " "
	default:
		if len([]rune(key)) == 1 {
			s.search += key
		}
	}
}

func (s *Screen) moveTo(to int) { s.cursor = min(max(to, 0), len(s.Run.Events)-1) }

// findMatch moves the cursor to the nearest event that contains the search text or belongs to a host of that name. step
// is forward or backward.
func (s *Screen) findMatch(step int) {
	for i := s.cursor + step; s.search != "" && i >= 0 && i < len(s.Run.Events); i += step {
		e := &s.Run.Events[i]
		if strings.Contains(trace.Plain(e.Text), s.search) || s.Run.Hosts[e.Node] == s.search {
			s.cursor = i
			return
		}
	}
	s.feedback = fmt.Sprintf("no further %q", s.search)
}

// jumpToViolation moves the cursor to the nearest violation of a property, and shows its text. step is forward or
// backward. The cursor lands on the first event at or after the time of the violation.
func (s *Screen) jumpToViolation(step int) {
	now := s.Run.Events[s.cursor].At
	all := slices.Clone(s.Violations)
	if step == backward {
		slices.Reverse(all)
	}
	for _, v := range all {
		ahead := step == forward && v.At > now || step == backward && v.At < now
		if next := s.firstEventFrom(v.At); ahead && next != s.cursor {
			s.cursor, s.feedback = next, v.Text
			return
		}
	}
	s.feedback = "no further violation"
}

// firstEventFrom returns the index of the first event at or after the given time, or else of the last event.
func (s *Screen) firstEventFrom(at sim.Time) int {
	if i := slices.IndexFunc(s.Run.Events, func(e recording.Event) bool { return e.At >= at }); i >= 0 {
		return i
	}
	return len(s.Run.Events) - 1
}
