package finding

import (
	"fmt"
	"time"

	"gyre/internal/cli"
	"gyre/internal/wrap"
)

// An Event is the step that decides a failure: the first in which its run differs from the same run with a fix, or
// without an edit.
type Event struct {
	At    time.Duration `json:"at"` // since the start of the run
	Node  string        `json:"node"`
	Text  string        `json:"text"`  // follows the name of the node, as in "receives X, and sends Y"
	Other string        `json:"other"` // a sentence without its full stop, as in "With the fix, it sends Z"

	// These say which line decides. File is empty if that is not known.
	File     string `json:"file,omitempty"`
	Line     int    `json:"line,omitempty"`
	Function string `json:"function,omitempty"`
	Source   string `json:"source,omitempty"` // the text of the line, if the source was at hand
}

// Lines describes the event in lines of at most the given width, except that the line of source is whole. It returns
// nil if e is nil.
func (e *Event) Lines(width int) []string {
	if e == nil {
		return nil
	}
	at := e.At.Round(time.Millisecond)
	lines := wrap.Words(cli.Printable(fmt.Sprintf("At %v, %s %s. %s.", at, e.Node, e.Text, e.Other)), width)
	if e.File != "" {
		lines = append(lines, "  "+Hunk{File: e.File, Line: e.Line, Function: e.Function}.String())
	}
	if e.Source != "" {
		lines = append(lines, "    "+cli.Printable(e.Source))
	}
	return lines
}

// SetEvent sets Event and Difference.
func (b *Blame) SetEvent(e *Event) {
	const width = 70 // Reports indent the lines by up to ten columns.
	b.Event, b.Difference = e, e.Lines(width)
}
