package historyfile

import (
	"errors"
	"fmt"
	"slices"
	"strconv"

	"gyre/internal/gosim/history"
	"gyre/sim"
)

// Jepsen has one entry for the invocation of an operation, and a later one of the same process for its completion: :ok,
// :fail if it had no effect, or :info if that is not known. The order of the entries is that of time.

// An event is an entry of a Jepsen history.
type event struct {
	kind, f    string // :type and :f
	process    int
	isClient   bool // its process is a number, and not the nemesis
	key, value value
	nanos      int64
	hasTime    bool
	saysEmpty  bool // it is a failure whose :value or :error says that the queue is empty
}

// A call is an invocation with its completion.
type call struct {
	history.Op    // without the verb, the arguments and the result
	f             string
	key           value
	input, output value // the values of the two entries
	foundEmpty    bool  // it has failed because a queue is empty
}

// A jepsenReader pairs invocations with their completions.
type jepsenReader struct {
	calls   []*call
	pending map[int]*call // by process
	file    File

	entries int // of clients
	now     sim.Time
	origin  int64 // the :time that stands for 0
	untimed bool  // some entry of a client has no :time
	damaged bool  // some entry could not be read, so that others lack their partner
}

func (r *jepsenReader) read(e entry) error {
	ev, err := parseEvent(e.text)
	if err != nil {
		r.damaged = true
		return err
	}
	r.advanceClock(ev)
	if !ev.isClient {
		r.file.Skipped++
		r.file.FaultsEnd = r.now
		return nil
	}
	r.entries++
	r.untimed = r.untimed || !ev.hasTime
	now := history.Moment{Line: r.entries, At: r.now, Label: e.place}
	c := r.pending[ev.process]
	delete(r.pending, ev.process)
	switch {
	case ev.kind == "invoke":
		return r.invoke(ev, now, c)
	case c == nil && (ev.kind == "info" || r.damaged): // Old versions of Jepsen log remarks as :info.
		return nil
	case c == nil:
		return fmt.Errorf("process %d completes an operation that it has not invoked", ev.process)
	case c.f != ev.f && ev.f != "" && !r.damaged:
		return fmt.Errorf("process %d completes %s, but has invoked %s in %s", ev.process, quote(ev.f), quote(c.f), c.Place)
	case ev.kind == "ok":
		c.Status, c.Return, c.output = history.Completed, now, ev.value
	case ev.kind == "fail":
		c.Status, c.Return, c.foundEmpty = history.Aborted, now, ev.saysEmpty
	}
	return nil
}

// invoke begins an operation. previous is the one that its process has pending, which should be nil.
func (r *jepsenReader) invoke(ev event, now history.Moment, previous *call) error {
	if len(r.calls) == history.MaxOps {
		return errTooLong
	}
	c := &call{f: ev.f, key: ev.key, input: ev.value, Op: history.Op{
		Client: history.Client{ID: ev.process, Name: fmt.Sprint("process ", ev.process)},
		Status: history.Unanswered, Call: now, Return: history.Never, Place: now.Label,
	}}
	if r.pending == nil {
		r.pending = map[int]*call{}
	}
	r.calls, r.pending[ev.process] = append(r.calls, c), c
	if previous != nil && !r.damaged {
		return fmt.Errorf("process %d invokes an operation, but that of %s has not completed", ev.process, previous.Place)
	}
	return nil
}

// advanceClock sets r.now to the time of an event. Threads read the clock a moment before they log, so :time may step
// back a little, which r.now does not.
func (r *jepsenReader) advanceClock(ev event) {
	const nanosPerMicro, year = 1000, int64(365 * 24 * sim.Hour)
	if !ev.hasTime {
		return
	}
	micros := ev.nanos / nanosPerMicro
	if r.now == 0 && r.origin == 0 && micros > year { // It is a date, and not the time since the test began.
		r.origin = micros
	}
	r.now = max(r.now, sim.Time(micros-r.origin))
}

// finish translates the operations for the checkers.
func (r *jepsenReader) finish(o Options) (*File, error) {
	r.file.HasTimes, r.file.escapes = !r.untimed && r.now > 0, true
	if r.file.HasTimes {
		for _, c := range r.calls {
			c.Call.Label, c.Return.Label = "", ""
		}
	}
	ops, err := translate(r.calls, o)
	r.file.History = &history.History{Ops: ops}
	return &r.file, err
}

// parseEvent parses an entry. It decodes the values only of clients.
func parseEvent(text string) (ev event, err error) {
	field, err := fieldsOf(text)
	if err != nil {
		return ev, err
	}
	get := func(name string) (v value) {
		if err == nil {
			v, err = field(name)
		}
		return v
	}
	process, time := get("process"), get("time")
	ev.kind = get("type").atom()
	switch {
	case err != nil:
		return ev, err
	case ev.kind == "":
		return ev, errors.New("the operation has no :type")
	case !slices.Contains([]string{"invoke", "ok", "fail", "info"}, ev.kind):
		return ev, fmt.Errorf(":type is %s, and must be :invoke, :ok, :fail or :info", quote(ev.kind))
	}
	ev.hasTime = !time.isNil()
	if ev.hasTime {
		if ev.nanos, err = strconv.ParseInt(time.atom(), 10, 64); err != nil {
			return ev, fmt.Errorf(":time is %s, and must be whole nanoseconds", quote(time.atom()))
		}
	}
	number, notNumber := strconv.Atoi(process.atom())
	ev.process, ev.isClient = number, notNumber == nil || process.isNil() // A sequential history needs no processes.
	// Passing over the operations of a client would hide their effects.
	if !ev.isClient && process.atom() != "nemesis" && ev.kind != "info" {
		return ev, fmt.Errorf(":process is %s, and must be a number or :nemesis", quote(process.word()))
	}
	if ev.isClient {
		ev.f = get("f").atom()
	}
	// The value of a failed operation may be anything, such as an exception.
	if ev.isClient && (ev.kind == "invoke" || ev.kind == "ok") {
		ev.key, ev.value = get("key"), get("value")
	}
	if ev.kind == "fail" && queues[ev.f] != "" && err == nil {
		ev.saysEmpty = slices.ContainsFunc([]string{"value", "error"}, func(name string) bool {
			reason, _ := field(name) // What cannot be decoded says nothing.
			return reason.saysEmpty()
		})
	}
	return ev, err
}

// fieldsOf returns a function that decodes a field of an entry. A missing one is nil.
func fieldsOf(text string) (func(name string) (value, error), error) {
	if isJSON(text) {
		var fields map[string]any
		err := decodeJSON(text, &fields)
		return func(name string) (value, error) { return valueOf(fields[name]), nil }, err
	}
	var forms []string // keys and values in turn
	s := scanner{text: text, pos: len("{")}
	if err := s.elements('}', 0, func(form string) { forms = append(forms, form) }); err != nil {
		return nil, err
	}
	if len(forms)%2 != 0 {
		return nil, errors.New("a key of the map has no value")
	}
	return func(name string) (value, error) {
		form := ""
		for i := 0; i < len(forms); i += 2 {
			switch {
			case forms[i][0] != ':' || forms[i][1:] != name:
			case form != "":
				return "", fmt.Errorf("the map has :%s twice", name)
			default:
				form = forms[i+1]
			}
		}
		return decodeEDN(form)
	}, nil
}
