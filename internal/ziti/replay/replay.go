// Package replay plays corpus files again and judges what has become of them.
package replay

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"

	"gyre/internal/cli"
	"gyre/internal/ziti/campaign"
	"gyre/internal/ziti/corpus"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/play"
)

// Results of a replay.
const (
	AsRecorded = "as recorded"
	Updated    = "updated"
	Drifted    = "drifted"       // still violated, but the rung, class or digest is another
	Lost       = "holds now"     // the violation is gone
	Stale      = "stale"         // a directive no longer fits the plan
	Unknown    = "unknown"       // a limit was reached
	Faulty     = "fault"         // an assertion in Gyre itself failed
	Unreadable = "not readable"  // not a corpus file, or incomplete
	Unwritten  = "not updatable" // the file cannot be written

	New   = "new"   // violated, and no known corpus has the bucket
	Known = "known" // violated, and one has it
)

var statuses = []string{AsRecorded, Updated, Known, New, Drifted, Lost, Stale, Unknown, Faulty,
	Unreadable, Unwritten}

// Schema is the version of the format of gyre replay --json. Fields may be added, but never change their meaning.
const Schema = "gyre.replay/1"

// File is one file's replay.
type File struct {
	Schema    string   `json:"schema"`
	File      string   `json:"file"`
	Status    string   `json:"status"`
	Algorithm string   `json:"algorithm"`
	Property  string   `json:"property"`
	Rung      string   `json:"rung"`
	Class     string   `json:"class"`
	Seed      string   `json:"seed"`
	Digest    string   `json:"digest"` // of this run
	Events    uint64   `json:"events"`
	VirtualMS int64    `json:"virtual_ms"`
	Text      []string `json:"text"` // one difference a line
	Replay    string   `json:"replay"`

	entry   *corpusfile.Entry // nil if the file cannot be read
	diagram string
	wall    time.Duration
}

func (r *File) say(format string, args ...any) {
	r.Text = append(r.Text, strings.Split(fmt.Sprintf(format, args...), "\n")...)
}

// JSON prints the replay in a line.
func (r *File) JSON(w io.Writer) error {
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	return encoder.Encode(r)
}

// Play replays one file. With update it accepts a new digest, trace and a surer rung.
func Play(path string, update bool) (r File) {
	defer func(start time.Time) { r.wall = time.Since(start) }(time.Now())
	r = File{Schema: Schema, File: path, Text: []string{}, Replay: "gyre replay " + cli.Quote(path)}
	e, err := corpus.Read(path)
	if old, ok := corpusfile.Stale(err); ok {
		r.replayStale(old)
		return r
	}
	if err != nil {
		r.Status = Unreadable
		r.say("%v", err)
		return r
	}
	r.about(e)
	now, err := e.Replay(play.Options{})
	if err != nil {
		r.Status = Unreadable
		r.say("%v", err)
		return r
	}
	r.Digest, r.Events, r.VirtualMS = fmt.Sprintf("%016x", now.Digest), now.Events, now.Virtual.Milliseconds()
	for _, s := range now.Skipped {
		r.say("not carried out: %s", s)
	}
	r.judge(e, now)
	r.diagram = campaign.Diagram(now.Outcome, e.Property)
	if r.Status == Drifted && update {
		r.accept(e, now)
	}
	return r
}

// about copies the header of an entry.
func (r *File) about(e *corpusfile.Entry) {
	r.entry = e
	r.Algorithm, r.Property, r.Rung, r.Class, r.Seed = e.Algorithm, e.Property, e.Rung, e.Class, e.Seed
	r.Digest = fmt.Sprintf("%016x", e.Digest)
}
