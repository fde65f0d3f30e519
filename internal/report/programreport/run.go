package programreport

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/explain"
	"gyre/internal/gosim/program"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/requests"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness/evidence"
	"gyre/internal/redact"
	"gyre/internal/report/ci"
)

// A Run is the result of gyre run.
type Run struct {
	Plan *scenario.Plan
	*expect.Outcome
	Explanation *explain.Explanation // of its violation, or nil
	Recoveries  []program.Recovery   // those of --disk-states
	Draft       program.Draft
	File        string // the scenario's; empty for standard input
	Command     string // reproduces the run
}

// Notes returns the details of a verdict of unknown, the directives without effect, what was not checked, and the
// warnings. It leaves out the omissions that Unknown has.
func (r *Run) Notes() []cli.Note {
	skipped, unknown := r.OmissionsOf(expect.SkippedLine), r.Unknown()
	idle := slices.DeleteFunc(display.Directives(r.Idle), func(s string) bool { return slices.Contains(skipped, s) })
	notes := slices.Concat(cli.Remarks(cli.Advice, slices.Concat(r.Draft.Todos, r.Draft.Mismatches, r.Missing)),
		cli.Remarks(cli.NotApplicable, idle))
	for _, o := range r.Omissions {
		if !strings.Contains(unknown, o.Why) {
			notes = append(notes, cli.Remark(cli.OneRun, "%s", o.Why))
		}
	}
	return slices.Concat(notes, r.Unjudged, cli.Remarks(cli.Advice, r.Warnings.Notes()))
}

// failedRecoveries describes each state of a disk from which the programs do not recover.
func (r *Run) failedRecoveries() (lines []string) {
	for _, recovery := range r.Recoveries {
		for _, f := range recovery.Failed {
			lines = append(lines, fmt.Sprintf("%s after=%d state=%d: %s", recovery.What, f.After, f.State, f.Violation))
		}
	}
	return lines
}

type runJSON struct {
	Schema    string      `json:"schema"`
	Kind      string      `json:"kind"` // always "run"
	Outcome   cli.Outcome `json:"outcome"`
	Scenario  string      `json:"scenario"`
	Seed      string      `json:"seed"`
	Digest    string      `json:"digest"`
	Events    uint64      `json:"events"`
	VirtualMS int64       `json:"virtual_ms"`
	Property  string      `json:"property,omitempty"` // the one that is violated
	Text      string      `json:"text,omitempty"`     // the violation, or why there is no verdict
	Because   []string    `json:"because,omitempty"`
	Notes     []string    `json:"notes,omitempty"`
	Unchecked []string    `json:"unchecked,omitempty"`
	Command   string      `json:"command"`

	Requests         *requests.Tally      `json:"requests,omitempty"`
	FailedRecoveries []string             `json:"failed_recoveries,omitempty"`
	Explanation      *explain.Explanation `json:"explanation,omitempty"`
}

// JSON prints the run, with which the command has ended in outcome, as one line.
func (r *Run) JSON(w io.Writer, outcome cli.Outcome) error {
	line := runJSON{
		Schema: Schema, Kind: "run", Outcome: outcome, Scenario: r.Plan.Name, Seed: r.Plan.Seed.String(),
		Digest: fmt.Sprintf("%016x", r.Digest), Events: r.Events, VirtualMS: r.Virtual.Milliseconds(), Text: r.Unknown(),
		Notes: cli.NoteTexts(r.Notes()), Command: r.Command, FailedRecoveries: r.failedRecoveries(),
		Explanation: r.Explanation, Requests: r.Requests, Unchecked: r.Unchecked(),
	}
	if v := r.Violation; v != nil {
		line.Property, line.Text, line.Because = v.Property, v.String(), v.Because
	}
	return json.NewEncoder(w).Encode(redact.Value(line))
}

// AddTo adds the run to a CI report. It ends at its first violation, so its properties pass only if it has none.
func (r *Run) AddTo(report *ci.Report) {
	p := r.Plan
	report.Facts = [][2]string{{"seed", p.Seed.String()}, {"virtual time", display.Time(r.Virtual)}}
	addRules(report, p.Properties())
	for _, note := range slices.Concat(expect.UncheckedNote(r.Unchecked()), cli.NoteTexts(r.Notes())) {
		report.Notices = append(report.Notices, ci.Notice{Text: note})
	}
	fail := func(property, text string, more []string) {
		addRules(report, [][2]string{{property, "A check in the programs themselves."}})
		report.Cases = append(report.Cases, ci.Case{
			Bucket: evidence.Bucket{Algorithm: p.Name, Property: property}, Status: ci.New, Detail: "violated",
			Seed: p.Seed.String(), File: r.File, First: 1, Size: len(p.Steps), Text: text, More: more, Plan: p.String(),
			Repeat: r.Command, Explanation: r.Explanation,
		})
	}
	switch v, failed := r.Violation, r.failedRecoveries(); {
	case v != nil:
		fail(v.Property, v.String(), v.Because)
	case r.Unknown() != "":
		report.AddProblems([]campaign.Problem{{
			Outcome: cli.Inconclusive, Name: p.Name, Detail: r.Unknown(), Reason: "their runs cannot tell",
			Remedy: "Read the reason, and change the scenario or the programs.",
		}})
	case len(failed) > 0:
		addRules(report, [][2]string{{"recovers", "The programs recover from every state of the disk."}})
		fail("recovers", "The programs do not recover from "+cli.Plural(len(failed), "disk state"), failed)
	default:
		for _, property := range p.Properties() {
			bucket := evidence.Bucket{Algorithm: p.Name, Property: property[0]}
			report.Cases = append(report.Cases, ci.Case{Bucket: bucket, Status: ci.Holds})
		}
	}
}
