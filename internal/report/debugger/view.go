package debugger

import (
	"fmt"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/report/recording"
	"gyre/internal/trace"
	"gyre/sim"
)

// eventRows returns how many events fit on the screen beside the title, the headings, the state and the footer.
func (s *Screen) eventRows() int { return max(1, s.Height-4-s.stateRows()) }

// stateRows returns the number of lines that are reserved for the state of a host.
func (s *Screen) stateRows() int { return min(max(s.Height/3, 1), 16) }

// String renders the whole screen: the title, a heading for each host's column (its lane), the events around the
// cursor, the state and the footer. No line is longer than Width.
func (s *Screen) String() string {
	e := &s.Run.Events[s.cursor]
	lines := []string{fmt.Sprintf("%s  %s  event %d of %d", s.Title, e.At.Clock(), s.cursor+1, len(s.Run.Events))}
	laneWidth := s.laneWidth()
	head := strings.Repeat(" ", clockWidth)
	// Host 0 is the outside world, which has no lane.
	for _, name := range s.Run.Hosts[1:] {
		head += fmt.Sprintf("%-*.*s", laneWidth, laneWidth-1, name)
	}
	lines = append(lines, head)
	foot := s.footerLines()
	// A footer of more than one line takes rows from the events. The cursor stays in the middle where possible.
	rows := max(1, s.eventRows()+1-len(foot))
	first := max(0, min(s.cursor-rows/2, len(s.Run.Events)-rows))
	for i := first; i < first+rows; i++ {
		line := ""
		if i < len(s.Run.Events) {
			line = s.renderEvent(i, laneWidth)
		}
		lines = append(lines, line)
	}
	lines = append(lines, s.renderState()...)
	lines = append(lines, foot...)
	for i := range lines {
		lines[i] = cli.Truncate(lines[i], s.Width, "")
	}
	const headerLines, reverseVideo, reset = 2, "\x1b[7m", "\x1b[0m"
	selected := &lines[headerLines+s.cursor-first]
	*selected = reverseVideo + *selected + reset
	return strings.Join(lines, "\n")
}

// footerLines returns the bottom of the screen: the search prompt, the key help, or the feedback on the last key.
// Long feedback wraps onto several lines, but never takes more than the rows for events.
func (s *Screen) footerLines() []string {
	switch {
	case s.typing:
		return []string{"search: " + s.search + "_"}
	case s.feedback == "":
		return []string{Help}
	}
	lines := []string{""}
	for _, word := range strings.Fields(s.feedback) {
		last := &lines[len(lines)-1]
		overflows := *last != "" && len(*last)+1+len(word) > s.Width
		if overflows && len(lines) < s.eventRows() {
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

// renderEvent returns the line for event i: its time, an "o" in the column (lane) of its host, and its text. A message
// also gets an arrow to the receiver's lane, which ends in "x" if the message was lost.
func (s *Screen) renderEvent(i, laneWidth int) string {
	e := &s.Run.Events[i]
	row := []rune(strings.Repeat("|"+strings.Repeat(" ", laneWidth-1), len(s.Run.Hosts)-1))
	hasLane := e.Node > 0 // node 0 is the outside world
	if hasLane {
		from := int(e.Node-1) * laneWidth
		if e.To > 0 && e.IsMessage() {
			to := int(e.To-1) * laneWidth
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
	text := trace.Plain(e.Text)
	if headingsTruncated := laneWidth < laneMax; headingsTruncated && hasLane && !e.IsMessage() {
		text = s.Run.Hosts[e.Node] + " " + text
	}
	return fmt.Sprintf("%*s  %s %s", clockWidth-2, e.At.Clock(), string(row), text)
}

// renderState returns the state panel for the time at the cursor. Its first line has the leader and the active
// faults of the cluster, and the others have the state of the selected host. The panel has a fixed height.
func (s *Screen) renderState() []string {
	e := &s.Run.Events[s.cursor]
	host := s.host
	if host == followCursor {
		host = max(e.Node, 1) // the first host, for an external event
	}
	name, rows := s.Run.Hosts[host], s.stateRows()
	faults, beliefs := s.stateAt(e.At, name)
	if len(beliefs) == 0 {
		beliefs = []string{"knows of nothing"}
	}
	if len(beliefs) > rows {
		beliefs = append(beliefs[:rows-1], fmt.Sprintf("and %d more", len(beliefs)-(rows-1)))
	}

	lines := make([]string, 1+rows)
	lines[0] = "---- " + strings.Join(append([]string{"at " + e.At.Clock()}, faults...), ", ")
	label := name + "  "
	for i, belief := range beliefs {
		lines[1+i] = label + belief
		label = strings.Repeat(" ", len(label))
	}
	return lines
}

// stateAt describes the cluster at a time. faults lists its leader, followed by the faults of processes and links that
// are active. beliefs lists the state of one host, such as the terminators that it knows.
func (s *Screen) stateAt(at sim.Time, host string) (faults, beliefs []string) {
	for _, t := range s.Run.Tracks {
		value := t.Value(at)
		switch {
		case value == "": // The track has nothing to show at this time.
		case t.Kind == recording.Leader:
			faults = slices.Insert(faults, 0, "leader "+value)
		case t.Kind == recording.Process:
			faults = append(faults, t.Host+" "+value)
		case t.Kind == recording.Link:
			faults = append(faults, t.Host+"->"+t.About+" "+value)
		case t.Host == host:
			beliefs = append(beliefs, t.About+": "+value)
		}
	}
	return faults, beliefs
}
