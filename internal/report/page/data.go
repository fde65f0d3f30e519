package page

import (
	"cmp"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"strconv"
	"strings"

	"gyre/harness/evidence"
	"gyre/internal/report/recording"
	"gyre/sim"
)

// The data of the pictures, as the scripts read them. Times are in microseconds, and lists of times have the distance
// of each to the one before. A text that comes often stands once, in the list of words, and is named by its number.

type runData struct {
	Name     string        `json:"name"`
	End      sim.Time      `json:"end"`
	Verdicts []verdictData `json:"verdicts"`
	Words    []string      `json:"words"`
	Hosts    []int         `json:"hosts"` // words
	Tracks   []trackData   `json:"tracks"`
	Events   eventData     `json:"events"`
	LeftOut  uint64        `json:"leftOut"`
	Busy     [][]uint32    `json:"busy"` // by host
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
	Host  int            `json:"host"`  // a word, as are About and Value
	About int            `json:"about"` //
	At    []sim.Duration `json:"at"`
	Value []int          `json:"value"`

	Number bool `json:"number,omitempty"` // Value has how much greater each number is than the one before; -1 is no value
}

// eventData has a list for each field of an event, since equal things compress best side by side.
type eventData struct {
	At    []sim.Duration `json:"at"`
	Took  []sim.Duration `json:"took"` // of a message; -1: it did not arrive; 0: this is no message
	Node  []sim.NodeID   `json:"node"`
	To    []sim.NodeID   `json:"to"`
	Cause []int          `json:"cause"` // how many events before; 0: none
	Mark  string         `json:"mark"`
	Text  []int          `json:"text"` // words
}

// pack returns the data of all runs as compressed JSON in base64, which cannot be mistaken for markup.
func pack(p *Report) (string, error) {
	data := struct {
		Start int64      `json:"start"` // microseconds since 1970; 0: the times are those of a simulation
		Show  []sim.Time `json:"show"`  // the time to show first: its begin and its end
		Runs  []runData  `json:"runs"`
	}{}
	from, to := focus(p.Runs)
	data.Show = []sim.Time{from, to}
	if !p.Start.IsZero() {
		data.Start = p.Start.UnixMicro()
	}
	for i := range p.Runs {
		data.Runs = append(data.Runs, dataOf(&p.Runs[i]))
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

// focus returns the time to show first: one cycle of a spin, or else what led to the first violation, or else all
// of the time in which terminators changed.
func focus(runs []Run) (from, to sim.Time) {
	var wrong *Verdict
	for i := range runs {
		to = max(to, runs[i].Playback.End)
		for k := range runs[i].Verdicts {
			switch v := &runs[i].Verdicts[k]; {
			case v.Status != evidence.Violated.String():
			case v.Period > 0:
				return v.cycle()
			case wrong == nil:
				wrong = v
			}
		}
	}
	if wrong != nil && len(wrong.Steps) > 0 {
		from = min(wrong.Steps[0].At, wrong.At)
		room := max(sim.Second, wrong.At.Sub(from)/10)
		return from.Add(-room), wrong.At.Add(room)
	}
	last := sim.Time(0)
	for i := range runs {
		for _, t := range runs[i].Playback.Tracks {
			if n := len(t.Changes); n > 0 && t.Kind == recording.Terminator {
				last = max(last, t.Changes[n-1].At)
			}
		}
	}
	if last > 0 {
		to = last.Add(last.Sub(0)/4 + sim.Second)
	}
	return 0, to
}

// cycle returns the time of the cycle of a spin that the page tells in words, with a little room on both sides.
func (v *Verdict) cycle() (from, to sim.Time) {
	from, length := v.At, v.Period
	if n := len(v.Steps); n > 0 && v.Repeats {
		from, length = v.Steps[0].At, max(length, v.Steps[n-1].At.Sub(v.Steps[0].At))
	}
	return from.Add(-length / 5), from.Add(length + length*2/5)
}

// plain says in plain words what a line of gyre trace says in short ones.
func plain(text string) string {
	if life, ok := strings.CutPrefix(text, "boot life "); ok {
		return map[bool]string{true: "starts", false: "starts again, life " + life}[life == "1"]
	}
	if what, ok := strings.CutPrefix(text, "why "); ok {
		return "refuses " + what
	}
	return text
}

func dataOf(r *Run) runData {
	d := runData{Name: r.Name, End: r.Playback.End, Verdicts: []verdictData{}, Tracks: []trackData{},
		LeftOut: r.Playback.LeftOut, Busy: r.Playback.Busy}
	for i := range r.Verdicts {
		v := &r.Verdicts[i]
		d.Verdicts = append(d.Verdicts, verdictData{v.Property, v.Status, v.Subject, v.At, v.Period, v.Length})
	}
	w := words{known: map[string]int{}}
	for _, t := range r.Playback.Tracks {
		d.Tracks = append(d.Tracks, w.track(t))
	}
	for _, h := range r.Playback.Hosts {
		d.Hosts = append(d.Hosts, w.number(h))
	}
	d.Events = w.events(r.Playback.Events)
	d.Words = w.list
	return d
}

func (w *words) events(events []recording.Event) eventData {
	var d eventData
	last := sim.Time(0)
	var marks []byte
	for i := range events {
		e := &events[i]
		took, cause := sim.Duration(0), 0
		switch {
		case e.Until == sim.Never:
			took = -1
		case e.Until > 0:
			took = e.Until.Sub(e.At)
		}
		if e.Cause >= 0 {
			cause = i - e.Cause
		}
		d.At, d.Took = append(d.At, e.At.Sub(last)), append(d.Took, took)
		d.Node, d.To = append(d.Node, e.Node), append(d.To, e.To)
		d.Cause, d.Text = append(d.Cause, cause), append(d.Text, w.number(plain(e.Text)))
		marks = append(marks, e.Mark)
		last = e.At
	}
	d.Mark = string(marks)
	return d
}

// words numbers texts.
type words struct {
	list  []string
	known map[string]int
}

func (w *words) number(text string) int {
	n, ok := w.known[text]
	if !ok {
		n = len(w.list)
		w.known[text] = n
		w.list = append(w.list, text)
	}
	return n
}

func (w *words) track(t *recording.Track) trackData {
	d := trackData{Kind: string(t.Kind), Host: w.number(t.Host), About: w.number(t.About), At: []sim.Duration{},
		Value: []int{}}
	last, before := sim.Time(0), 0
	numbers, ok := numbersOf(t.Changes)
	d.Number = ok
	for i, c := range t.Changes {
		d.At = append(d.At, c.At.Sub(last))
		last = c.At
		if ok {
			d.Value = append(d.Value, numbers[i]-before)
			before = numbers[i]
		} else {
			d.Value = append(d.Value, w.number(c.Value))
		}
	}
	return d
}

// numbersOf returns the values of a track if all are numbers, and -1 for those that are empty.
func numbersOf(changes []recording.Change) ([]int, bool) {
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
