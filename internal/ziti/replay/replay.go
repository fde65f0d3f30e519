// Package replay runs corpus files again and compares each result with the recorded one.
package replay

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"

	"gyre/internal/cli"
	finding "gyre/internal/finding/byline"
	"gyre/internal/ziti/attribution"
	"gyre/internal/ziti/campaign"
	"gyre/internal/ziti/corpus"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/play"
)

// Results of a replay.
const (
	AsRecorded = "as recorded"
	Updated    = "updated"
	Drifted    = "drifted"       // still violated, but the evidence, class or digest has changed
	Lost       = "holds now"     // the violation is gone
	Stale      = "stale"         // a directive of the scenario is no longer valid
	Unknown    = "unknown"       // a limit was reached
	Faulty     = "fault"         // an assertion in Gyre itself failed
	Unreadable = "not readable"  // not a corpus file, or incomplete
	Unwritten  = "not updatable" // the file cannot be written

	// With Options.Known, the status of a file that is violated is the state of its finding.
	New   = string(finding.New)
	Known = string(finding.Known)
)

var statuses = []string{AsRecorded, Updated, Known, New, Drifted, Lost, Stale, Unknown, Faulty,
	Unreadable, Unwritten}

// Schema is the version of the format of gyre replay --json. Fields may be added, but never change their meaning.
const Schema = "gyre.replay/1"

// File is the result of replaying one corpus file.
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

	// Classify sets these, unless the file cannot be read.
	State  finding.State `json:"state,omitempty"`
	Cause  string        `json:"cause,omitempty"`
	Reason string        `json:"reason,omitempty"` // why it is known

	violation    *attribution.Violation // nil if the file does not reproduce, with its own seed or a neighbouring one
	searchResult finding.Replay         // if violation is nil
	saved        finding.Saved
	finding      finding.Finding

	entry   *corpusfile.Entry // nil if the file cannot be read
	diagram string
	wall    time.Duration
}

// addText appends formatted lines to the explanation.
func (r *File) addText(format string, args ...any) {
	r.Text = append(r.Text, strings.Split(fmt.Sprintf(format, args...), "\n")...)
}

// JSON prints the replay in a line.
func (r *File) JSON(w io.Writer) error {
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	return encoder.Encode(r)
}

// Run replays the corpus file at path and compares the result with the recorded one. Errors are reported
// through the status.
func Run(path string, o Options) (r File) {
	defer func(start time.Time) { r.wall = time.Since(start) }(time.Now())
	r = File{Schema: Schema, File: path, Text: []string{}, Replay: "gyre replay " + cli.Quote(path)}
	e, err := corpus.Read(path)
	if old, ok := corpusfile.Stale(err); ok {
		r.replayStale(old)
		return r
	}
	if err != nil {
		r.Status = Unreadable
		r.addText("%v", err)
		return r
	}
	r.copyHeader(e)
	rerun, err := e.Replay(play.Options{})
	if err != nil {
		r.Status = Unreadable
		r.addText("%v", err)
		return r
	}
	r.Digest, r.Events, r.VirtualMS = fmt.Sprintf("%016x", rerun.Digest), rerun.Events, rerun.Virtual.Milliseconds()
	for _, s := range rerun.Skipped {
		r.addText("not carried out: %s", s)
	}
	r.compareWithRecording(e, rerun)
	r.diagram = campaign.Diagram(rerun.Outcome, e.Property)
	r.examine(rerun, o)
	if r.Status == Drifted && o.Update {
		r.updateFile(e, rerun)
	}
	return r
}

// copyHeader copies the identifying fields of a corpus entry into the result.
func (r *File) copyHeader(e *corpusfile.Entry) {
	r.entry = e
	r.Algorithm, r.Property, r.Rung, r.Class, r.Seed = e.Algorithm, e.Property, e.Rung, e.Class, e.Seed
	r.Digest = fmt.Sprintf("%016x", e.Digest)
}
