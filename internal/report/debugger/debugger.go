// Package debugger shows a run on a terminal, one event after the other: a lane for each host, and what a host believes
// at the cursor. It has the whole run, so it moves back as easily as on.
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

	at     int        // the event at the cursor
	host   sim.NodeID // whose beliefs are shown; 0: that of the event at the cursor
	search string
	typing bool   // the search is being typed
	note   string // about the last key
}

// Help says what the keys do.
const Help = "j k step  b space page  v V violation  c cause  / n N search  tab host  q quit"

// Key handles a key.
func (s *Screen) Key(key string) {
	s.note = ""
	if s.typing {
		s.typed(key)
		return
	}
	page := max(1, s.lanes()-1)
	switch key {
	case "q", "esc", "ctrl+c":
		s.Done = true
	case "down", "j":
		s.move(s.at + 1)
	case "up", "k":
		s.move(s.at - 1)
	case "pgdown", "space":
		s.move(s.at + page)
	case "pgup", "b":
		s.move(s.at - page)
	case "home", "g":
		s.move(0)
	case "end", "G":
		s.move(len(s.Run.Events) - 1)
	case "tab":
		s.host = (s.host + 1) % sim.NodeID(len(s.Run.Hosts))
	case "c":
		if cause := s.Run.Events[s.at].Cause; cause >= 0 {
			s.move(cause)
		} else {
			s.note = "nothing before it led to this"
		}
	case "/":
		s.typing, s.search = true, ""
	case "n":
		s.find(1)
	case "N":
		s.find(-1)
	case "v":
		s.violation(1)
	case "V":
		s.violation(-1)
	}
}

// typed handles a key while the search is being typed.
func (s *Screen) typed(key string) {
	switch key {
	case "enter":
		s.typing = false
		s.find(1)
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

func (s *Screen) move(to int) { s.at = min(max(to, 0), len(s.Run.Events)-1) }

// find goes to the next event that has the searched text, or a host of that name.
func (s *Screen) find(step int) {
	for i := s.at + step; s.search != "" && i >= 0 && i < len(s.Run.Events); i += step {
		e := &s.Run.Events[i]
		if strings.Contains(e.Text, s.search) || s.Run.Hosts[e.Node] == s.search {
			s.at = i
			return
		}
	}
	s.note = fmt.Sprintf("no further %q", s.search)
}

// violation goes to the first event of the next time at which a property was violated, or back to the previous one.
func (s *Screen) violation(step int) {
	now := s.Run.Events[s.at].At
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
			if next != s.at {
				s.at, s.note = next, v.Text
				return
			}
		}
	}
	s.note = "no further violation"
}
