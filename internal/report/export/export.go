// Package export writes the recording of a run in the formats of other programs, for the flag --export.
package export

import (
	"fmt"
	"io"
	"strings"
	"time"

	"gyre/internal/redact"
	"gyre/internal/report/recording"
	"gyre/internal/report/reportfile"
	"gyre/internal/safefile"
)

// A Format is a file format for the run of any subject.
type Format struct {
	Name, Help string
	Write      func(io.Writer, *recording.Run) error
	pattern    string // see reportfile.Kind
	limit      Size   // a field that is 0 has no limit
}

// A Size is that of a scenario.
type Size struct{ Hosts, Terminators int }

// Admit returns an error if a scenario is too large for the format. The formats with a limit repeat something about the
// whole cluster for each event, so that their files grow with the square of its size.
func (f Format) Admit(s Size) error {
	const text = "%d %s are over the limit of %d, since the file grows with the square of their number " +
		"(gyre shrink makes a failure smaller, and perfetto and ndjson have no limit)"
	switch {
	case f.limit.Hosts > 0 && s.Hosts > f.limit.Hosts:
		return fmt.Errorf(text, s.Hosts, "hosts", f.limit.Hosts)
	case f.limit.Terminators > 0 && s.Terminators > f.limit.Terminators:
		return fmt.Errorf(text, s.Terminators, "terminators", f.limit.Terminators)
	}
	return nil
}

// Kind returns the kind of the format's files.
func (f Format) Kind() reportfile.Kind {
	return reportfile.Kind{Name: "an export for " + f.Name, Pattern: f.pattern}
}

// Formats returns all formats.
func Formats() []Format {
	return []Format{
		{"perfetto", "hosts, messages and states over time, for ui.perfetto.dev", Perfetto,
			`^\{"displayTimeUnit":"ms","traceEvents":\[\{[^{]*\{"name":"the cluster"\}`, Size{}},
		{"otlp", "what led to what, as OpenTelemetry traces, for Jaeger and others", recentSpans,
			`^\{"resourceSpans":.{0,200}"scope":\{"name":"gyre"\}`, Size{}},
		{"ndjson", "each event as a line of JSON, for jq", Lines, `^\{"number":0,"at_us":`, Size{}},
		{"shiviz", "each event with its vector clock, for ShiViz", ShiViz,
			`^\(\?<host>\\S\*\) \(\?<clock>`, Size{Hosts: 50}},
		{"itf", "terminators, objects and faults, state by state, as model checkers write a run", States,
			`^\{"#meta":\{"format":"ITF","source":"gyre"\}`, Size{Terminators: 200}},
	}
}

// Save writes a run to a file, without credentials. If that fails, a file that was there stays as it is.
func (f Format) Save(path string, run *recording.Run) error {
	var b strings.Builder
	if err := f.Write(&b, redact.Value(run)); err != nil {
		return err
	}
	return safefile.Replace(path, b.String())
}

// recentSpans writes a run as if it had ended just now, since viewers of traces show the last hours.
func recentSpans(w io.Writer, run *recording.Run) error {
	return Spans(w, run, time.Now().Add(-time.Duration(run.End)*time.Microsecond))
}
