package corpus

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/report/trace"
	"gyre/internal/ziti/report/clustertrace"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Lines of trace that a corpus file has before and after the violation.
const (
	linesBefore = 26
	linesAfter  = 14
)

// Trace plays the plan of an outcome again and returns the trace around the violation of a property. If the property is
// judged at the end of the run, it returns the lines around the last event from outside. The options must be those of
// the outcome. The digest is that of the run, also if the outcome has none.
func Trace(o *play.Outcome, property string, options play.Options) (lines []string, digest uint64, err error) {
	known, m := *o, momentOf(o, property)
	lead := o.Virtual * leadEvents / sim.Duration(max(1, o.Events))
	for {
		from := max(0, m.at.Add(-lead))
		lines, known.Digest, err = around(&known, m, from, options)
		if err != nil || from == 0 || len(lines) == linesBefore+linesAfter {
			return lines, known.Digest, err
		}
		lead *= 16 // hardly anything happened for so long; with the digest known, the run need not be played to the end
	}
}

// moment is what a trace shows: a time, and so many lines up to it.
type moment struct {
	at     sim.Time
	before int
}

func momentOf(o *play.Outcome, property string) moment {
	switch v := o.Report.Verdict(property); {
	case o.Fault != nil || v.Status != verdict.Violated:
		return moment{sim.Time(o.Virtual), linesBefore + linesAfter}
	case v.Rung == verdict.Deadline:
		return moment{o.Report.Quiet, linesBefore}
	default:
		return moment{v.At, linesBefore}
	}
}

// leadEvents is about how many events before a violation the lines of its trace begin, unless there are too few of
// them. To render more takes longer than to play the run.
const leadEvents = 3000

// around plays the plan and returns the last lines from a time up to a moment, and the first ones after that. An
// outcome without a digest may have taken short cuts: its plan is played in full, and must violate the same.
func around(o *play.Outcome, m moment, from sim.Time, options play.Options) ([]string, uint64, error) {
	r := &reader{at: max(1, m.at), past: window{most: m.before}, next: window{most: linesBefore + linesAfter - m.before}}
	r.Text = clustertrace.New(r, trace.Options{Names: o.Plan.Names(), From: from})
	seed := o.Seed
	options.Algorithm, options.Seed = o.Algorithm, &seed
	options.NoChecks = o.Fault == nil && o.Digest != 0 // a fault may come from a check
	options.Observers = []sim.Observer[model.Msg]{r}
	options.NoDigest = o.Digest != 0
	if options.NoDigest {
		options.Enough = r.full
	}
	again, err := play.Run(o.Plan, options)
	if err != nil {
		return nil, 0, err
	}
	if o.Digest == 0 && o.Limit == nil && again.Limit == nil && !slices.Equal(o.Violated(), again.Violated()) {
		return nil, 0, sim.Fault{Text: fmt.Sprintf("%s violates %v with the short cuts of a search, and %v in full",
			o.Plan.Name, o.Violated(), again.Violated())}
	}
	return append(r.past.lines, r.next.lines...), max(o.Digest, again.Digest), nil
}

// reader reads the trace of a run: the last lines up to a time, and the first ones after that.
type reader struct {
	*clustertrace.Text
	at         sim.Time
	past, next window
	now        sim.Time
}

// full reports whether the reader has all that it wants.
func (r *reader) full() bool { return r.now > r.at && len(r.next.lines) >= r.next.most }

// Input implements sim.Observer.
func (r *reader) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	r.now = s.At
	if !r.full() {
		r.Text.Input(s, in)
		_ = r.Flush() // a window accepts every write
	}
}

// Effect implements sim.Observer.
func (r *reader) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	if !r.full() {
		r.Text.Effect(s, e)
		_ = r.Flush()
	}
}

// Event implements sim.Observer.
func (r *reader) Event(at sim.Time, e sim.Outside) {
	r.now = at
	if !r.full() {
		r.Text.Event(at, e)
		_ = r.Flush()
	}
}

// Write implements io.Writer.
func (r *reader) Write(b []byte) (int, error) {
	for line := range bytes.Lines(b) {
		text := strings.TrimRight(string(line), " \n")
		if r.now <= r.at {
			r.past.roll(text)
		} else if len(r.next.lines) < r.next.most {
			r.next.lines = append(r.next.lines, text)
		}
	}
	return len(b), nil
}

// window keeps a number of lines.
type window struct {
	most  int
	lines []string
}

// roll adds a line and drops the oldest one too many.
func (w *window) roll(line string) {
	w.lines = append(w.lines, line)
	if len(w.lines) > w.most {
		w.lines = append(w.lines[:0], w.lines[1:]...)
	}
}
