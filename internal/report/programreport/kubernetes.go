package programreport

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/report/recording"
)

// Note prints a note of a run or a search. One of several lines, such as a warning about an operator, is indented.
func Note(w io.Writer, note cli.Note) {
	note.Text = strings.TrimSpace(note.Text)
	if !strings.Contains(note.Text, "\n") {
		fmt.Fprintln(w, note)
		return
	}
	const indent = 4
	lines, width := strings.Split(note.String(), "\n"), cli.Width(cli.PageWidth)
	fmt.Fprint(w, cli.Hang(lines[0], width, indent))
	for i, line := range lines[1:] {
		if i == 0 { // The others have lines of a scenario, which must stay whole.
			line = strings.TrimSpace(cli.Hang(line, width, indent))
		}
		fmt.Fprintln(w, " ", line)
	}
}

// Exercised prints, below the verdict of a run, what it has made an operator do. It prints nothing for other programs.
func Exercised(w io.Writer, o *expect.Outcome) {
	const indent = 4
	if o.Exercised == nil {
		return
	}
	for _, line := range slices.Concat(o.Exercised, o.Tried.Lines()) {
		fmt.Fprint(w, "  ", cli.Hang(line, cli.Width(cli.PageWidth), indent))
	}
}

// ObjectTracks returns a track (a value that changes over time) for each Kubernetes object, in the order of their first
// writes. Each change has the object's state after a write, the role of the writer, and the write itself.
func ObjectTracks(writes []*kube.Write) (tracks []*recording.Track) {
	byObject := map[protocol.Object]*recording.Track{}
	for _, w := range writes {
		t := byObject[w.Object]
		if t == nil {
			t = &recording.Track{Kind: recording.Object, About: w.Object.String()}
			byObject[w.Object], tracks = t, append(tracks, t)
		}
		state := "exists"
		if w.Effect == kube.Deletes {
			state = "gone"
		} else if w.Terminating {
			state = "terminating"
		}
		// Track.Set would drop a write that repeats the previous one.
		t.Changes = append(t.Changes, recording.Change{At: w.At, Value: fmt.Sprintf("%s (%s): %s", state, w.Writer.Role, w)})
	}
	return tracks
}
