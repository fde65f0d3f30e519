package simtestreport

import (
	"fmt"
	"io"
	"slices"

	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/explain/handover"
	"gyre/internal/harness"
	"gyre/internal/harness/evidence"
	"gyre/internal/redact"
	"gyre/internal/report/debugger"
	"gyre/internal/report/page"
	"gyre/internal/report/recording"
	"gyre/internal/trace"
)

// Trace prints the events of a failing run of a test that the options select, and its violation.
func Trace(w io.Writer, test string, run *handover.Run, o trace.Options) error {
	w = &redact.Writer{To: w}
	o.Names, o.Hosts, o.OnPastEnd = harness.Cast(run.Hosts), len(run.Hosts), nil
	fmt.Fprintf(w, "# %s  seed %s\n%s\n", test, run.Seed, trace.LegendComment(cli.Width(cli.Unlimited)))
	tracer := trace.Trace(w, o, handover.Words())
	run.Replay(tracer)
	if err := tracer.Flush(); err != nil {
		return err
	}
	_, err := fmt.Fprintf(w, "# violated at %s: %s: %s\n", display.Time(run.At), run.Property, run.Text)
	return err
}

func record(run *handover.Run) *recording.Run {
	hosts := slices.Concat([]string{""}, run.Hosts) // Node IDs begin at 1.
	recorder := recording.Record(hosts, harness.Cast(run.Hosts), handover.Words(), recording.Detail{})
	run.Replay(recorder)
	return recorder.Finish(run.At + run.At/5 + 1) // The last events need room for their labels.
}

// Page returns the HTML report of a failing run of a test. reproduce is the command that repeats it.
func Page(test string, run *handover.Run, reproduce string) *page.Report {
	verdict := page.Verdict{
		Status: evidence.Violated.String(), Property: run.Property, Rung: run.Rung, Text: run.Text, At: run.At,
		Explanation: run.Explanation,
	}
	return &page.Report{
		Title: test, Story: "a test in virtual time", Command: reproduce, Scenario: run.Plan,
		Runs: []page.Run{{Name: "seed " + run.Seed, Verdicts: []page.Verdict{verdict}, Playback: record(run)}},
	}
}

// Screen returns the terminal debugger for a failing run of a test.
func Screen(test string, run *handover.Run) *debugger.Screen {
	return &debugger.Screen{
		Title: test + "  seed " + run.Seed, Run: record(run), Width: 80, Height: 24,
		Violations: []debugger.Violation{{At: run.At, Text: run.Property + ": " + redact.Text(run.Text)}},
	}
}
