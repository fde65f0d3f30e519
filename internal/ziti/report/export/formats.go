package export

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"strconv"
	"time"

	"gyre/internal/report/recording"
	"gyre/sim"
)

// Lines writes each event of a run as a line of JSON. An event refers to its cause by number.
func Lines(w io.Writer, run *recording.Run) error {
	type event struct {
		Number  int       `json:"number"`
		At      sim.Time  `json:"at_us"`
		Arrived *sim.Time `json:"arrived_us,omitempty"`
		Host    string    `json:"host"`
		To      string    `json:"to,omitempty"`
		Cause   *int      `json:"cause,omitempty"` // its number
		Kind    string    `json:"kind"`
		Text    string    `json:"text"`
	}
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	for i := range run.Events {
		e := &run.Events[i]
		line := event{Number: i, At: e.At, Host: run.Hosts[e.Node], To: run.Hosts[e.To], Text: e.Text,
			Kind: e.Kind()}
		if e.Arrived() {
			line.Arrived = &e.ArrivedAt
		}
		if e.Cause != recording.NoEvent {
			line.Cause = &e.Cause
		}
		if err := encoder.Encode(line); err != nil {
			return err
		}
	}
	return nil
}

// traceEvent is an event of the format that Perfetto and chrome://tracing read, "Trace Event Format".
type traceEvent struct {
	Phase   string            `json:"ph"`
	Time    sim.Time          `json:"ts"`
	Length  sim.Duration      `json:"dur,omitempty"`
	Process int               `json:"pid"`
	Thread  int               `json:"tid"`
	Name    string            `json:"name"`
	Kind    string            `json:"cat,omitempty"`
	ID      int               `json:"id,omitempty"`
	Bind    string            `json:"bp,omitempty"`
	Args    map[string]string `json:"args,omitempty"`
}

// The phases of the Trace Event Format, which say what an event is.
const (
	phaseName       = "M"
	phaseSlice      = "X"
	phaseArrowStart = "s"
	phaseArrowEnd   = "f"
)

// Perfetto writes a run in the Trace Event Format for ui.perfetto.dev. Each host is a process, with its events on
// the first thread and one thread for each track (a value that changes over time). Messages are drawn as arrows.
func Perfetto(w io.Writer, run *recording.Run) error {
	var all []traceEvent
	hostIDs := map[string]int{}
	for id, name := range run.Hosts {
		hostIDs[name] = id
		if id == 0 {
			name = "the cluster"
		}
		all = append(all, traceEvent{Phase: phaseName, Process: id, Name: "process_name",
			Args: map[string]string{"name": name}})
	}
	for i := range run.Events {
		e := &run.Events[i]
		sent := traceEvent{Phase: phaseSlice, Time: e.At, Length: 1, Process: int(e.Node), Name: e.Text, Kind: e.Kind()}
		all = append(all, sent)
		if e.Arrived() {
			received := sent
			received.Time, received.Process, received.Kind = e.ArrivedAt, int(e.To), "received"
			arrow := traceEvent{ID: i + 1, Name: "message", Kind: "message"}
			arrowStart, arrowEnd := arrow, arrow
			arrowStart.Phase, arrowStart.Time, arrowStart.Process = phaseArrowStart, sent.Time, sent.Process
			arrowEnd.Phase, arrowEnd.Time, arrowEnd.Process = phaseArrowEnd, received.Time, received.Process
			arrowEnd.Bind = "e" // The arrow ends at the enclosing slice, rather than at the next one.
			all = append(all, received, arrowStart, arrowEnd)
		}
	}
	// Each value of a track is a slice that lasts until the next change.
	for i, t := range run.Tracks {
		host := hostIDs[t.Host]
		all = append(all, traceEvent{Phase: phaseName, Process: host, Thread: i + 1, Name: "thread_name",
			Args: map[string]string{"name": string(t.Kind) + " " + t.About}})
		for k, c := range t.Changes {
			end := run.End
			if k+1 < len(t.Changes) {
				end = t.Changes[k+1].At
			}
			if c.Value != "" && end > c.At {
				all = append(all, traceEvent{Phase: phaseSlice, Time: c.At, Length: end.Sub(c.At), Process: host, Thread: i + 1,
					Name: c.Value})
			}
		}
	}
	return json.NewEncoder(w).Encode(map[string]any{"traceEvents": all, "displayTimeUnit": "ms"})
}

// span is a span of OpenTelemetry, in the JSON form of its protocol.
type span struct {
	Trace  string `json:"traceId"`
	ID     string `json:"spanId"`
	Parent string `json:"parentSpanId,omitempty"`
	Name   string `json:"name"`
	Start  string `json:"startTimeUnixNano"`
	End    string `json:"endTimeUnixNano"`
}

// Spans writes a run as OpenTelemetry traces in OTLP JSON: one trace for each outside cause, with a span for every
// event that it led to. start is the wall time of the run's beginning. It also goes into the trace ids, so that a
// viewer keeps two runs apart.
func Spans(w io.Writer, run *recording.Run, start time.Time) error {
	type object = map[string]any
	// hexID encodes n+1 in big-endian order, because an id of zero is invalid.
	hexID := func(bytes, n int) string {
		id := make([]byte, bytes)
		for i, n := bytes-1, uint64(n)+1; n > 0; i, n = i-1, n>>8 {
			id[i] = byte(n)
		}
		return hex.EncodeToString(id)
	}
	// Virtual time is in microseconds.
	unixNano := func(at sim.Time) string { return strconv.FormatInt(start.UnixNano()+int64(at)*1000, 10) }
	// A trace id has two halves: a hash that identifies the run, and the number of the event that began the causal chain.
	runID := sha256.Sum256(fmt.Append(nil, start.UnixNano(), run.Hosts, len(run.Events)))
	spans := make([][]span, len(run.Hosts))   // by host
	rootCause := make([]int, len(run.Events)) // for each event, the first event of its causal chain
	for i := range run.Events {
		e := &run.Events[i]
		s := span{ID: hexID(8, i), Name: e.Text, Start: unixNano(e.At), End: unixNano(e.At)}
		if e.Arrived() {
			s.End = unixNano(e.ArrivedAt)
		}
		rootCause[i] = i
		if e.Cause != recording.NoEvent {
			rootCause[i], s.Parent = rootCause[e.Cause], hexID(8, e.Cause)
		}
		s.Trace = hex.EncodeToString(runID[:8]) + hexID(8, rootCause[i])
		spans[e.Node] = append(spans[e.Node], s)
	}

	// Each host is a service with its own spans.
	var resources []object
	for id, name := range run.Hosts {
		if id == 0 {
			name = "outside"
		}
		service := object{"key": "service.name", "value": object{"stringValue": name}}
		resources = append(resources, object{"resource": object{"attributes": []object{service}},
			"scopeSpans": []object{{"scope": object{"name": "gyre"}, "spans": append([]span{}, spans[id]...)}}})
	}
	return json.NewEncoder(w).Encode(object{"resourceSpans": resources})
}
