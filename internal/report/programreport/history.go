package programreport

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/gosim/history"
	"gyre/internal/gosim/history/historyfile"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/redact"
	"gyre/internal/safefile"
)

// History prints how many of the clients' operations in a run were answered, since a verdict rests on those alone. If
// path is not empty, it also writes the operations there as JSON. The run must then have kept its history.
func History(w io.Writer, o *expect.Outcome, path string) error {
	if o.Answered.Calls > 0 {
		Note(w, cli.Remark(cli.Limit, "%s", o.Answered))
	}
	if path == "" {
		return nil
	}
	var text strings.Builder
	if err := o.History.WriteJSON(&text); err != nil {
		return err
	}
	return safefile.Replace(path, cli.Safe(text.String()))
}

// A HistoryCheck is the verdict of one model about a history file.
type HistoryCheck struct {
	Model string // with its options
	history.Result
	Hint string // an option that would explain the violation; see historyfile.File.Hint
}

// Outcome returns what the check means for the exit code.
func (c HistoryCheck) Outcome() cli.Outcome {
	switch {
	case c.Violation != nil:
		return cli.Violated
	case c.Unknown != "" || c.Omitted != "":
		return cli.Inconclusive
	}
	return cli.Holds
}

// HistoryChecks prints the verdicts about the history file at path, with the operations that contradict each other.
func HistoryChecks(w io.Writer, path string, file *historyfile.File, checks []HistoryCheck) {
	width := cli.Width(cli.PageWidth)
	paragraph := func(text string) { fmt.Fprint(w, "  ", cli.Hang(cli.Printable(redact.Text(text)), width, 2)) }
	Note(w, cli.Remark(cli.Limit, "%s", file.History.Share()))
	if file.Skipped > 0 {
		Note(w, cli.Remark(cli.NotApplicable, "skipped %s of the nemesis", cli.Plural(file.Skipped, "operation")))
	}
	for _, c := range checks {
		verdict := string(c.Outcome())
		if c.Outcome() == cli.Inconclusive {
			verdict = "unknown"
		}
		fmt.Fprintf(w, "%s  %s  %s\n", cli.Printable(path), verdict, c.Model)
		for _, v := range c.All() {
			text := v.Text
			if !strings.HasPrefix(text, v.Class) {
				text = v.Class + ": " + text
			}
			paragraph(v.Op.Place + ": " + text)
			for _, line := range v.Lines {
				fmt.Fprintln(w, "   ", cli.Printable(redact.Text(line)))
			}
		}
		if remark := cmp.Or(c.Unknown, c.Omitted, c.Note); remark != "" && c.Violation == nil {
			paragraph(remark)
		}
		if c.Hint != "" {
			paragraph(c.Hint)
		}
	}
}

// HistorySchema is the version of the format that gyre history --json prints.
const HistorySchema = "gyre.history/1"

// HistoryChecksJSON is like HistoryChecks, but prints one line of JSON for each model.
func HistoryChecksJSON(w io.Writer, path string, file *historyfile.File, checks []HistoryCheck) error {
	type operation struct {
		Place string `json:"place"`
		history.Record
	}
	type violation struct {
		Anomaly    string      `json:"anomaly"`
		Text       string      `json:"text"`
		Because    []string    `json:"because"`
		Operations []operation `json:"operations"`
	}
	type verdict struct {
		Schema     string        `json:"schema"`
		File       string        `json:"file"`
		Model      string        `json:"model"`
		Outcome    cli.Outcome   `json:"outcome"`
		Operations history.Share `json:"operations"`
		Note       string        `json:"note,omitempty"`
		Violations []violation   `json:"violations,omitempty"`
		Hint       string        `json:"hint,omitempty"`
	}
	encoder := json.NewEncoder(w)
	for _, c := range checks {
		line := verdict{
			HistorySchema, path, c.Model, c.Outcome(), file.History.Share(), cmp.Or(c.Unknown, c.Omitted, c.Note), nil,
			c.Hint,
		}
		for _, v := range c.All() {
			shown := violation{Anomaly: v.Class, Text: v.Text, Because: v.Lines}
			for _, o := range v.Ops {
				shown.Operations = append(shown.Operations, operation{o.Place, o.Record()})
			}
			line.Violations = append(line.Violations, shown)
		}
		if err := encoder.Encode(redact.Value(line)); err != nil {
			return err
		}
	}
	return nil
}
