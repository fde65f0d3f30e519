package corpus

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/trace"
	"gyre/internal/ziti/report/clustertrace"
	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Lines of trace that a corpus file has before and after the violation.
const (
	linesBefore = 26
	linesAfter  = 14
)

// Trace reruns the scenario of outcome o and returns the trace lines around the violation of property. For a
// property that is checked at the end of the run, it returns the lines around the last external event. options
// must be those that produced o. It also returns the digest (hash of all events) of the full run, even if o has
// none.
func Trace(o *play.Outcome, property string, options play.Options) (lines []string, digest uint64, err error) {
	// known is a copy of o that keeps the digest once a rerun has computed it.
	known, anchor := *o, anchorFor(o, property)
	// Start tracing about leadEvents events before the anchor, estimated from the run's average event rate.
	leadTime := o.Virtual * leadEvents / sim.Duration(max(1, o.Events))
	for {
		from := max(0, anchor.at.Add(-leadTime))
		lines, known.Digest, err = traceAround(&known, anchor, from, options)
		if err != nil || from == 0 || len(lines) == linesBefore+linesAfter {
			return lines, known.Digest, err
		}
		leadTime *= 16 // too few lines: start earlier; now that the digest is known, the run can stop early
	}
}

// A traceAnchor positions a trace excerpt: it gives a time and the number of lines to show up to that time.
type traceAnchor struct {
	at     sim.Time
	before int
}

// anchorFor returns where to show the trace for a property: at the end of the run after an internal fault, at the
// last external event for a missed deadline, and otherwise at the violation.
func anchorFor(o *play.Outcome, property string) traceAnchor {
	switch v := o.Report.Verdict(property); {
	case o.Fault == nil && v.Property == "": // It names a limit, and what matters is the response to the last event.
		return traceAnchor{o.Report.Quiet, linesAfter}
	case o.Fault != nil || v.Status != verdict.Violated:
		return traceAnchor{sim.Time(o.Virtual), linesBefore + linesAfter}
	case v.Rung == verdict.Deadline:
		return traceAnchor{o.Report.Quiet, linesBefore}
	default:
		return traceAnchor{v.At, linesBefore}
	}
}

// leadEvents is roughly how many events before a violation tracing starts. Rendering more would take longer than
// the run itself.
const leadEvents = 3000

// traceAround reruns the scenario of o with tracing from the time from. It returns the trace lines around the anchor's
// time, and the run's digest (a hash of all events).
//
// An outcome without a digest may come from the fast mode of a search, which takes shortcuts. It is therefore rerun in
// full, and must violate the same properties.
func traceAround(o *play.Outcome, anchor traceAnchor, from sim.Time, options play.Options) ([]string, uint64, error) {
	collector := newExcerpt(o, anchor, from)
	seed := o.Seed
	options.Algorithm, options.Seed = o.Algorithm, &seed
	options.Observers = []sim.Observer[model.Msg]{collector}

	if hasDigest := o.Digest != 0; hasDigest {
		// Only the lines are needed, so stop once there are enough.
		options.NoDigest, steering.Of(&options).Enough = true, collector.full
		options.NoChecks = o.Fault == nil // A failed assertion (Fault) may be one of the checks' own.
		if _, err := play.Run(o.Plan, options); err != nil {
			return nil, 0, err
		}
		return collector.lines(), o.Digest, nil
	}

	options.NoDigest, options.NoChecks = false, false
	full, err := play.Run(o.Plan, options)
	if err != nil {
		return nil, 0, err
	}
	bothComplete := o.Limit == nil && full.Limit == nil
	if bothComplete && !slices.Equal(o.Violated(), full.Violated()) {
		return nil, 0, sim.Fault{Text: fmt.Sprintf("%s violates %v in the fast mode of a search, but %v in a full run",
			o.Plan.Name, o.Violated(), full.Violated())}
	}
	return collector.lines(), full.Digest, nil
}

// An excerpt is an observer that keeps the last trace lines up to a given time and the first ones after it.
type excerpt struct {
	*clustertrace.Text
	at         sim.Time
	past, next window
	now        sim.Time
}

// newExcerpt returns an observer for a rerun of o that traces from the time from, and keeps the lines around the
// anchor.
func newExcerpt(o *play.Outcome, anchor traceAnchor, from sim.Time) *excerpt {
	const total = linesBefore + linesAfter
	r := &excerpt{at: max(1, anchor.at), past: window{limit: anchor.before}, next: window{limit: total - anchor.before}}
	r.Text = clustertrace.New(r, trace.Options{Names: o.Plan.Names(), From: from, Stored: true})
	return r
}

// lines returns the trace lines that have been kept.
func (r *excerpt) lines() []string { return append(r.past.lines, r.next.lines...) }

// full reports whether the excerpt is complete.
func (r *excerpt) full() bool { return r.now > r.at && len(r.next.lines) >= r.next.limit }

// Input implements sim.Observer.
func (r *excerpt) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	r.now = s.At
	if !r.full() {
		r.Text.Input(s, in)
		_ = r.Flush() // a window accepts every write
	}
}

// Effect implements sim.Observer.
func (r *excerpt) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	if !r.full() {
		r.Text.Effect(s, e)
		_ = r.Flush()
	}
}

// Event implements sim.Observer.
func (r *excerpt) Event(at sim.Time, e sim.Outside) {
	r.now = at
	if !r.full() {
		r.Text.Event(at, e)
		_ = r.Flush()
	}
}

// Write implements io.Writer.
func (r *excerpt) Write(b []byte) (int, error) {
	for line := range bytes.Lines(b) {
		text := strings.TrimRight(string(line), " \n")
		if r.now <= r.at {
			r.past.push(text)
		} else if len(r.next.lines) < r.next.limit {
			r.next.lines = append(r.next.lines, text)
		}
	}
	return len(b), nil
}

// window keeps a number of lines.
type window struct {
	limit int
	lines []string
}

// push appends a line and drops the oldest one if the window is full.
func (w *window) push(line string) {
	w.lines = append(w.lines, line)
	if len(w.lines) > w.limit {
		w.lines = append(w.lines[:0], w.lines[1:]...)
	}
}
