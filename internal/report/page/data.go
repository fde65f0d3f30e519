package page

import (
	"cmp"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/harness/evidence"
	"gyre/internal/report/recording"
	"gyre/internal/trace"
	"gyre/sim"
)

// The types below are the chart data in the form that the scripts read. Times are in microseconds, and lists of times
// are delta-encoded. Strings are interned: each is stored once in Words and referred to by its index.

type runData struct {
	Name     string        `json:"name"`
	End      sim.Time      `json:"end"`
	Verdicts []verdictData `json:"verdicts"`
	Words    []string      `json:"words"`
	Hosts    []int         `json:"hosts"` // words
	Tracks   []trackData   `json:"tracks"`
	Events   eventData     `json:"events"`
	LeftOut  uint64        `json:"leftOut"`
	Busy     [][]uint32    `json:"busy"`   // by host
	Marked   []int         `json:"marked"` // the events of the opening story
}

type verdictData struct {
	Property string       `json:"property"`
	Status   string       `json:"status"`
	Subject  string       `json:"subject"`
	At       sim.Time     `json:"at"`
	Period   sim.Duration `json:"period"`
	Length   sim.Duration `json:"length"`
}

type trackData struct {
	Kind  string         `json:"kind"`
	Host  int            `json:"host"` // index into Words, as are About and the elements of Value
	About int            `json:"about"`
	At    []sim.Duration `json:"at"`
	Value []int          `json:"value"`

	Number bool `json:"number,omitempty"` // Value holds delta-encoded numbers instead; the number -1 is no value
}

// eventData stores the events column by column, since similar values compress better next to each other.
type eventData struct {
	At    []sim.Duration `json:"at"`
	Took  []sim.Duration `json:"took"` // of a message; -1: it did not arrive; 0: this is no message
	Node  []sim.NodeID   `json:"node"`
	To    []sim.NodeID   `json:"to"`
	Cause []int          `json:"cause"` // how many events before; 0: none
	Mark  string         `json:"mark"`
	Text  []int          `json:"text"` // words

	Source map[int]int `json:"source,omitempty"` // words, by the index of each event that has one
}

// encodeRuns encodes the chart data of all runs as gzipped JSON in base64. Base64 is safe to embed, since it
// cannot be mistaken for markup.
func encodeRuns(p *Report) (string, error) {
	data := struct {
		Start int64      `json:"start"` // microseconds since 1970, or 0 if the times are virtual
		Show  []sim.Time `json:"show"`  // start and end of the range that is shown first
		Runs  []runData  `json:"runs"`

		Cast    []string `json:"cast"`    // the hosts of the opening story
		Passing bool     `json:"passing"` // the last run is the one that passes in that story
	}{}
	from, to := p.initialWindow()
	data.Show = []sim.Time{from, to}
	if !p.Start.IsZero() {
		data.Start = p.Start.UnixMicro()
	}
	opening := p.opening()
	for i, run := range p.Runs {
		data.Runs = append(data.Runs, encodeRun(&run))
		for k := range run.Verdicts {
			if &run.Verdicts[k] == opening {
				data.Cast = actors(opening.Explanation)
				data.Runs[i].Marked = markedEvents(run.Playback, opening.Explanation.Steps)
			}
		}
	}
	if opening != nil && opening.Passing != nil {
		holds := []Verdict{{Status: evidence.Holds.String()}}
		passing := encodeRun(&Run{Name: "the nearest run that passes", Verdicts: holds, Playback: opening.Passing})
		passing.Marked = markedEvents(opening.Passing, opening.Explanation.Passing.Steps)
		data.Runs, data.Passing = append(data.Runs, passing), true
	}
	var text strings.Builder
	encoded := base64.NewEncoder(base64.StdEncoding, &text)
	compressed, err := gzip.NewWriterLevel(encoded, gzip.BestCompression)
	if err != nil {
		return "", err
	}
	if err := json.NewEncoder(compressed).Encode(data); err != nil {
		return "", err
	}
	if err := cmp.Or(compressed.Close(), encoded.Close()); err != nil {
		return "", err
	}
	return text.String(), nil
}

// initialWindow returns the time range that the charts show when the page opens. In order of preference, that is the
// time of the opening story, one cycle of a violation that repeats forever, the period in which objects of Kubernetes
// were written, the period in which terminators (the records of which router hosts a service) changed, or the whole
// run.
func (p *Report) initialWindow() (from, to sim.Time) {
	if v := p.opening(); v != nil && v.Period > 0 {
		return v.cycleWindow()
	} else if v != nil {
		return v.storyWindow()
	}
	runs := p.Runs
	for i := range runs {
		to = max(to, runs[i].Playback.End)
		for k := range runs[i].Verdicts {
			if v := &runs[i].Verdicts[k]; v.Status == evidence.Violated.String() && v.Period > 0 {
				return v.cycleWindow()
			}
		}
	}
	if first, last, ok := objectWrites(runs); ok {
		margin := max(sim.Millisecond, last.Sub(first)/10)
		return first.Add(-margin), last.Add(margin)
	}
	if last := lastTerminatorChange(runs); last > 0 {
		to = last.Add(last.Sub(0)/4 + sim.Second)
	}
	return 0, to
}

// objectWrites returns the times of the first and the last write to an object of Kubernetes, and whether there is one.
func objectWrites(runs []Run) (first, last sim.Time, ok bool) {
	first = sim.Never
	for i := range runs {
		for _, t := range runs[i].Playback.Tracks {
			if n := len(t.Changes); n > 0 && t.Kind == recording.Object {
				first, last, ok = min(first, t.Changes[0].At), max(last, t.Changes[n-1].At), true
			}
		}
	}
	return first, last, ok
}

// lastTerminatorChange returns when a terminator last changed in any of the runs, or 0 if none did.
func lastTerminatorChange(runs []Run) (last sim.Time) {
	for i := range runs {
		for _, t := range runs[i].Playback.Tracks {
			if n := len(t.Changes); n > 0 && t.Kind == recording.Terminator {
				last = max(last, t.Changes[n-1].At)
			}
		}
	}
	return last
}

// storyWindow returns the time range of the steps of both runs of the explanation, with a margin on both sides.
func (v *Verdict) storyWindow() (from, to sim.Time) {
	steps := v.Explanation.Steps
	if v.Explanation.Passing != nil {
		steps = slices.Concat(steps, v.Explanation.Passing.Steps)
	}
	from = sim.Never
	for _, s := range steps {
		from, to = min(from, timeOf(s)), max(to, timeOf(s))
	}
	margin := max(5*sim.Millisecond, to.Sub(from)/10)
	return from.Add(-margin), to.Add(2 * margin) // The labels of events stand to their right.
}

// cycleWindow returns the time range of one cycle of a violation that repeats forever, with a margin on both sides.
func (v *Verdict) cycleWindow() (from, to sim.Time) {
	from, length := v.At, v.Period
	if e := v.Explanation; e != nil && len(e.Steps) > 0 && e.Repeats {
		from = timeOf(e.Steps[0])
		length = max(length, timeOf(e.Steps[len(e.Steps)-1]).Sub(from))
	}
	return from.Add(-length / 5), from.Add(length + length*2/5)
}

// expandTraceText words a line of the trace for the HTML report. Beyond what trace.Plain does, it expands "why X", with
// which a node explains a refusal.
func expandTraceText(text string) string {
	text = trace.Plain(text)
	if what, ok := strings.CutPrefix(text, "why "); ok {
		return "refuses " + what
	}
	return text
}

// encodeRun converts one run to the compact form that the report's JavaScript reads. Each distinct string is stored
// once in Words, and referred to by its index.
func encodeRun(r *Run) runData {
	data := runData{Name: r.Name, End: r.Playback.End, Verdicts: []verdictData{}, Tracks: []trackData{},
		LeftOut: r.Playback.Dropped, Busy: r.Playback.Activity}
	for i := range r.Verdicts {
		v := &r.Verdicts[i]
		data.Verdicts = append(data.Verdicts,
			verdictData{v.Property, v.Status, v.Subject, v.At, v.Period, v.Length})
	}
	words := stringTable{known: map[string]int{}}
	for _, t := range r.Playback.Tracks {
		data.Tracks = append(data.Tracks, words.encodeTrack(t))
	}
	for _, h := range r.Playback.Hosts {
		data.Hosts = append(data.Hosts, words.intern(h))
	}
	data.Events = words.encodeEvents(r.Playback.Events)
	data.Words = words.list
	return data
}

// encodeEvents converts events to columns. Times become deltas, a cause becomes the distance to the causing event,
// and texts are interned.
func (w *stringTable) encodeEvents(events []recording.Event) eventData {
	d := eventData{Source: map[int]int{}}
	last := sim.Time(0)
	var marks []byte
	for i := range events {
		e := &events[i]
		const notAMessage, lost, noCause = 0, -1, 0 // as the scripts expect them
		took, cause := sim.Duration(notAMessage), noCause
		switch {
		case e.Arrived():
			took = e.ArrivedAt.Sub(e.At)
		case e.IsMessage():
			took = lost
		}
		if e.Cause != recording.NoEvent {
			cause = i - e.Cause
		}
		d.At = append(d.At, e.At.Sub(last))
		d.Took = append(d.Took, took)
		d.Node = append(d.Node, e.Node)
		d.To = append(d.To, e.To)
		d.Cause = append(d.Cause, cause)
		d.Text = append(d.Text, w.intern(expandTraceText(e.Text)))
		if e.Source != "" {
			d.Source[i] = w.intern(e.Source)
		}
		marks = append(marks, e.Mark)
		last = e.At
	}
	d.Mark = string(marks)
	return d
}

// stringTable interns strings, so that the data can refer to them by index.
type stringTable struct {
	list  []string
	known map[string]int
}

// intern returns the index of text, adding it to the table if it is new.
func (w *stringTable) intern(text string) int {
	n, ok := w.known[text]
	if !ok {
		n = len(w.list)
		w.known[text] = n
		w.list = append(w.list, text)
	}
	return n
}

// encodeTrack converts a track (a value that changes over time) to the compact form that the report's JavaScript reads.
// Times become deltas. So do the values if all of them are numbers; otherwise they become indices into the string
// table.
func (w *stringTable) encodeTrack(t *recording.Track) trackData {
	d := trackData{Kind: string(t.Kind), Host: w.intern(t.Host), About: w.intern(t.About), At: []sim.Duration{},
		Value: []int{}}
	lastAt, lastNumber := sim.Time(0), 0
	numbers, numeric := numericValues(t.Changes)
	d.Number = numeric
	for i, c := range t.Changes {
		d.At = append(d.At, c.At.Sub(lastAt))
		lastAt = c.At
		if numeric {
			d.Value = append(d.Value, numbers[i]-lastNumber)
			lastNumber = numbers[i]
		} else {
			d.Value = append(d.Value, w.intern(c.Value))
		}
	}
	return d
}

// numericValues parses the values of a track as integers, with -1 for an empty value. It reports false if one of
// them is no integer, or if there are none.
func numericValues(changes []recording.Change) ([]int, bool) {
	var all []int
	for _, c := range changes {
		n, err := strconv.Atoi(cmp.Or(c.Value, "-1"))
		if err != nil {
			return nil, false
		}
		all = append(all, n)
	}
	return all, len(all) > 0
}
