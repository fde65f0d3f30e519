// Package debugger steps through a recorded run in the terminal. It shows a lane for each host, and the state of
// one host at the cursor. Since the whole run is recorded, stepping backwards is as cheap as stepping forwards.
package debugger

import (
	"fmt"
	"slices"
	"strings"

	"gyre/internal/report/recording"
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

	cursor int        // index of the selected event
	host   sim.NodeID // host whose state is shown; 0 means the host of the selected event
	search string
	typing bool   // whether the user is typing a search
	note   string // feedback on the last key
}

// Help says what the keys do.
const Help = "j k step  b space page  v V violation  c cause  / n N search  tab host  q quit"

// Key updates the screen for one key press. Keys are named as in bubbletea, such as "j" or "ctrl+c".
func (s *Screen) Key(key string) {
	s.note = ""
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
	// Show the state of the next host. Host 0 stands for the host of the selected event.
	case "tab":
		s.host = (s.host + 1) % sim.NodeID(len(s.Run.Hosts))
	// Jump to the event that caused the selected one. Its index is -1 if there is none.
	case "c":
		if cause := s.Run.Events[s.cursor].Cause; cause >= 0 {
			s.moveTo(cause)
		} else {
			s.note = "nothing before it led to this"
		}
	case "/":
		s.typing, s.search = true, ""
	case "n":
		s.findMatch(1)
	case "N":
		s.findMatch(-1)
	case "v":
		s.jumpToViolation(1)
	case "V":
		s.jumpToViolation(-1)
	}
}

// editSearch handles a key press while the user types a search. Enter starts the search, and escape cancels it.
func (s *Screen) editSearch(key string) {
	switch key {
	case "enter":
		s.typing = false
		s.findMatch(1)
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

// findMatch moves the cursor to the next event (step 1) or the previous one (step -1) that contains the search
// text or belongs to a host of that name.
func (s *Screen) findMatch(step int) {
	for i := s.cursor + step; s.search != "" && i >= 0 && i < len(s.Run.Events); i += step {
		e := &s.Run.Events[i]
		if strings.Contains(e.Text, s.search) || s.Run.Hosts[e.Node] == s.search {
			s.cursor = i
			return
		}
	}
	s.note = fmt.Sprintf("no further %q", s.search)
}

// jumpToViolation moves the cursor to the next violation (step 1) or the previous one (step -1), and shows its
// text. The cursor lands on the first event at or after the time of the violation.
func (s *Screen) jumpToViolation(step int) {
	now := s.Run.Events[s.cursor].At
	all := slices.Clone(s.Violations)
	if step < 0 {
		slices.Reverse(all)
	}
	for _, v := range all {
		if step > 0 && v.At > now || step < 0 && v.At < now {
			next := slices.IndexFunc(s.Run.Events, func(e recording.Event) bool { return e.At >= v.At })
			if next < 0 {
				next = len(s.Run.Events) - 1
			}
			if next != s.cursor {
				s.cursor, s.note = next, v.Text
				return
			}
		}
	}
	s.note = "no further violation"
}
