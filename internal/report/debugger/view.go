package debugger

import (
	"fmt"
	"slices"
	"strings"

	"gyre/internal/report/recording"
)

// lanes returns the number of events that fit on the screen: what the title, the heads, the beliefs and the last line
// leave.
func (s *Screen) lanes() int { return max(1, s.Height-4-s.beliefs()) }

// beliefs returns the number of lines for what a host believes.
func (s *Screen) beliefs() int { return min(max(s.Height/3, 1), 16) }

// String draws the screen: lines of at most Width characters.
func (s *Screen) String() string {
	e := &s.Run.Events[s.at]
	lines := []string{fmt.Sprintf("%s  %s  event %d of %d", s.Title, e.At.Clock(), s.at+1, len(s.Run.Events))}
	lane := s.laneWidth()
	head := strings.Repeat(" ", clockWidth)
	for _, name := range s.Run.Hosts[1:] {
		head += fmt.Sprintf("%-*.*s", lane, lane-1, name)
	}
	lines = append(lines, head)
	foot := s.foot()
	rows := max(1, s.lanes()+1-len(foot))
	first := max(0, min(s.at-rows/2, len(s.Run.Events)-rows))
	for i := first; i < first+rows; i++ {
		line := ""
		if i < len(s.Run.Events) {
			line = s.event(i, lane)
		}
		lines = append(lines, line)
	}
	lines = append(lines, s.state()...)
	lines = append(lines, foot...)
	for i := range lines {
		lines[i] = cut(lines[i], s.Width)
	}
	lines[2+s.at-first] = "\x1b[7m" + lines[2+s.at-first] + "\x1b[0m" // the cursor
	return strings.Join(lines, "\n")
}

// foot returns the last line, or several if it has a note that is longer than the screen is wide.
func (s *Screen) foot() []string {
	switch {
	case s.typing:
		return []string{"search: " + s.search + "_"}
	case s.note == "":
		return []string{Help}
	}
	lines := []string{""}
	for _, word := range strings.Fields(s.note) {
		last := &lines[len(lines)-1]
		if *last != "" && len(*last)+1+len(word) > s.Width && len(lines) < s.lanes() {
			lines = append(lines, word)
		} else {
			*last = strings.TrimPrefix(*last+" "+word, " ")
		}
	}
	return lines
}

// Widths of the column with the time, and of a lane if there is room.
const (
	clockWidth = 13
	laneMax    = 6
)

// laneWidth returns the width of a lane. All lanes take half of the screen at most, unless there are too many hosts.
func (s *Screen) laneWidth() int {
	return min(max((s.Width/2-clockWidth)/max(1, len(s.Run.Hosts)-1), 2), laneMax)
}

// event draws an event: a mark in the lane of its host, and an arrow to the lane of the receiver.
func (s *Screen) event(i, lane int) string {
	e := &s.Run.Events[i]
	row := []rune(strings.Repeat("|"+strings.Repeat(" ", lane-1), len(s.Run.Hosts)-1))
	if e.Node > 0 {
		from := int(e.Node-1) * lane
		if e.To > 0 && e.Until > 0 {
			to := int(e.To-1) * lane
			for x := min(from, to); x <= max(from, to); x++ {
				row[x] = '-'
			}
			row[to] = '>'
			if to < from {
				row[to] = '<'
			}
			if !e.Arrived() {
				row[to] = 'x'
			}
		}
		row[from] = 'o'
	}
	text := e.Text
	if lane < laneMax && e.Node > 0 && e.Until == 0 { // the heads are cut
		text = s.Run.Hosts[e.Node] + " " + text
	}
	return fmt.Sprintf("%*s  %s %s", clockWidth-2, e.At.Clock(), string(row), text)
}

// state says what a host believes at the cursor, and first what is true of the whole cluster.
func (s *Screen) state() []string {
	e := &s.Run.Events[s.at]
	host := s.host
	if host == 0 {
		host = max(e.Node, 1)
	}
	var faults, beliefs []string
	for _, t := range s.Run.Tracks {
		value := t.Value(e.At)
		switch {
		case value == "":
		case t.Kind == recording.Leader:
			faults = slices.Insert(faults, 0, "leader "+value)
		case t.Kind == recording.Process:
			faults = append(faults, t.Host+" "+value)
		case t.Kind == recording.Link:
			faults = append(faults, t.Host+"->"+t.About+" "+value)
		case t.Host == s.Run.Hosts[host]:
			beliefs = append(beliefs, t.About+": "+value)
		}
	}
	lines := []string{strings.Repeat("-", 4) + " " + strings.Join(append([]string{"at " + e.At.Clock()}, faults...), ", ")}
	room := s.beliefs()
	name := s.Run.Hosts[host] + "  "
	for i, b := range beliefs {
		if i == room-1 && len(beliefs) > room {
			b = fmt.Sprintf("and %d more", len(beliefs)-i)
		}
		lines = append(lines, name+b)
		name = strings.Repeat(" ", len(name))
		if i == room-1 {
			break
		}
	}
	if len(beliefs) == 0 {
		lines = append(lines, name+"knows of nothing")
	}
	for len(lines) < room+1 {
		lines = append(lines, "")
	}
	return lines
}

// cut shortens a line to a width.
func cut(line string, width int) string {
	if runes := []rune(line); len(runes) > width {
		return string(runes[:max(width, 0)])
	}
	return line
}
