package calibrate

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
)

// A parser reads a file of timelines, and tracks its position for error messages.
type parser struct {
	name    string
	text    []byte
	decoder *json.Decoder
	events  int

	counted, lines int // a cache for the method line: text[:counted] has this many lines
}

// Parse reads a JSON file of timelines, which are recordings of OpenZiti's router (see FORMAT.md), and prepares them
// for replay. An error gives file:line, what is wrong and what to write instead.
func Parse(name string, text []byte) (*File, error) {
	p := &parser{name: name, text: text, decoder: json.NewDecoder(bytes.NewReader(text))}
	if len(bytes.TrimSpace(text)) == 0 {
		return nil, fmt.Errorf("%s is empty: write %s", name, fileShape)
	}
	// Check the syntax of the whole file first, so that the code below meets only valid JSON.
	var whole json.RawMessage
	if err := json.Unmarshal(text, &whole); err != nil {
		var bad *json.SyntaxError
		errors.As(err, &bad)
		return nil, p.errorf(int(bad.Offset), "not JSON: %v (a file of timelines is one JSON object)", err)
	}

	f := &File{Name: name}
	sawScripts := false
	p.decoder.DisallowUnknownFields()
	err := p.readObject("the file", func(key string) error {
		switch key {
		case "version":
			if err := p.readValue(&f.Version, "version"); err != nil {
				return err
			}
			if f.Version < 0 || f.Version > Version {
				return p.errorf(p.offset(), "version %d: this Gyre reads timelines up to version %d; get a newer one",
					f.Version, Version)
			}
		case "meta":
			_, err := p.readLenient(&f.Meta, "meta")
			return err
		case "scripts":
			sawScripts = true
			return p.readList("scripts", func() error {
				t, err := p.readTimeline()
				f.Timelines = append(f.Timelines, t)
				return err
			})
		default:
			// Skip the value of an unknown key.
			return p.readValue(&whole, key)
		}
		return nil
	})
	switch {
	case err != nil:
		return nil, err
	case !sawScripts:
		return nil, p.errorf(0, `no "scripts": write %s`, fileShape)
	case len(f.Timelines) == 0:
		return nil, p.errorf(0, `"scripts" is empty: there is nothing to compare`)
	}

	for i := range f.Timelines {
		f.Timelines[i].normalize(f.Version)
	}
	return f, nil
}

const fileShape = `{"version": 1, "scripts": [timelines]}`

// offset is where the next value starts, or the last one has ended.
func (p *parser) offset() int {
	at := int(p.decoder.InputOffset())
	return at + len(p.text[at:]) - len(bytes.TrimLeft(p.text[at:], " \t\r\n:,"))
}

func (p *parser) errorf(at int, format string, args ...any) error {
	return fmt.Errorf("%s:%d: %s", p.name, p.line(at), fmt.Sprintf(format, args...))
}

// line returns the number of the line at an offset. It counts on from the last one.
func (p *parser) line(at int) int {
	at = min(at, len(p.text))
	if at < p.counted {
		p.counted, p.lines = 0, 0
	}
	p.lines += bytes.Count(p.text[p.counted:at], []byte("\n"))
	p.counted = at
	return 1 + p.lines
}

// readObject reads a JSON object and calls visit for each key; visit must consume the value. Error messages refer
// to the object by label.
func (p *parser) readObject(label string, visit func(key string) error) error {
	at := p.offset()
	if t, _ := p.decoder.Token(); t != json.Delim('{') {
		return p.errorf(at, "%s: want an object, have %v", label, t)
	}
	for p.decoder.More() {
		key, err := p.decoder.Token()
		if err == nil {
			err = visit(key.(string))
		}
		if err != nil {
			return err
		}
	}
	_, err := p.decoder.Token()
	return err
}

// readList reads a JSON array and calls visit for each element; visit must consume the element. Error messages
// refer to the array by label.
func (p *parser) readList(label string, visit func() error) error {
	at := p.offset()
	if t, _ := p.decoder.Token(); t != json.Delim('[') {
		return p.errorf(at, "%s: want a list, have %v", label, t)
	}
	for p.decoder.More() {
		if err := visit(); err != nil {
			return err
		}
	}
	_, err := p.decoder.Token()
	return err
}

// readValue decodes the next JSON value into dst. An error gives label and the line at which the value starts.
func (p *parser) readValue(dst any, label string) error {
	at := p.offset()
	err := p.decoder.Decode(dst)
	var wrong *json.UnmarshalTypeError
	if errors.As(err, &wrong) {
		return p.errorf(at, "%s: %q is a %s, want %s", label, wrong.Field, wrong.Value, wrong.Type)
	}
	if err != nil {
		return p.errorf(at, "%s: %v", label, err)
	}
	return nil
}

const unknownField = "unknown field "

// readLenient reads a value that may have fields that are not known, and returns the first of those.
func (p *parser) readLenient(into any, what string) (unknown string, err error) {
	if err = p.readValue(into, what); err == nil {
		return "", nil
	}
	if _, field, ok := strings.Cut(err.Error(), "json: unknown field "); ok {
		return unknownField + field, nil
	}
	return "", err
}

// readTimeline reads one timeline with its events, and checks that the required fields are present. Unknown keys
// are skipped and listed in the timeline, for the report.
func (p *parser) readTimeline() (Timeline, error) {
	var t Timeline
	at := p.offset()
	members := map[string]any{
		"suite": &t.Suite, "name": &t.Name, "title": &t.Title, "determinism": &t.Determinism, "notes": &t.Notes,
	}
	err := p.readObject("timeline", func(key string) error {
		if key == "events" {
			return p.readList("events", func() error {
				e, err := p.readEvent(&t)
				t.Events = append(t.Events, e)
				return err
			})
		}
		dst := members[key]
		if dst == nil {
			dst = &json.RawMessage{}
			t.unknown = append(t.unknown, key)
		}
		return p.readValue(dst, key)
	})
	if err != nil {
		return t, err
	}
	for _, need := range []struct{ name, value string }{{"name", t.Name}, {"suite", t.Suite},
		{"determinism", t.Determinism}} {
		if need.value == "" {
			return t, p.errorf(at, "timeline %q has no %s: write it", t.Name, need.name)
		}
	}
	if len(t.Events) == 0 {
		return t, p.errorf(at, "timeline %q has no events: write at least one", t.Name)
	}
	return t, nil
}

// readEvent reads and validates the next event of t, which must not be earlier than the previous one. An unknown
// field makes an action impossible to replay; in any other event it is only listed as ignored.
func (p *parser) readEvent(t *Timeline) (Event, error) {
	offset := p.offset()
	// Ms stays NaN if the event has no "ms" field, which validate rejects.
	e := Event{Ms: math.NaN(), Line: p.line(offset)}
	var err error
	if e.notUnderstood, err = p.readLenient(&e, "event of "+t.Name); err != nil {
		return e, err
	}
	if e.Event != action {
		t.ignoreUnknownField(&e)
	}

	p.events++
	if p.events > EventsMax {
		return e, p.errorf(offset, "more than %d events: split the file", EventsMax)
	}
	problem := e.validate()
	if n := len(t.Events); problem == "" && n > 0 && e.Ms < t.Events[n-1].Ms {
		problem = fmt.Sprintf("%v ms comes after %v ms: put the events in order of time", e.Ms, t.Events[n-1].Ms)
	}
	if problem != "" {
		return e, p.errorf(offset, "event of %s: %s", t.Name, problem)
	}
	return e, nil
}

// ignoreUnknownField makes e count as understood if its only flaw is an unknown field, and adds the name of that field
// to those that the report lists as ignored.
func (t *Timeline) ignoreUnknownField(e *Event) {
	quoted, hasUnknownField := strings.CutPrefix(e.notUnderstood, unknownField)
	if !hasUnknownField {
		return
	}
	e.notUnderstood = ""
	if field := strings.Trim(quoted, `"`); !slices.Contains(t.unknown, field) {
		t.unknown = append(t.unknown, field)
	}
}

// validate returns what is wrong with the event's fields, or an empty string.
func (e *Event) validate() string {
	switch {
	case math.IsNaN(e.Ms):
		return `no "ms": write the milliseconds since the registry started`
	case e.Ms < 0 || e.Ms > msMax:
		return fmt.Sprintf("ms is %v, want 0 to %.0f (1000 hours)", e.Ms, msMax)
	case e.Event == "":
		return `no "event": write its kind, as in "create-sent"`
	case e.Count < 0 || e.Count > servicesMax || e.IntervalMs < 0 || e.IntervalMs > msMax:
		return fmt.Sprintf("count is %d and apart %v, want at most %d and %.0f", e.Count, e.IntervalMs, servicesMax, msMax)
	case e.Controller < 0 || e.Controller > ctrlMax:
		return fmt.Sprintf("controller is %d, want 1 to %d", e.Controller, ctrlMax)
	case e.Dials != "" && e.Dials != dialsRefused && e.Dials != dialsUnanswered:
		return fmt.Sprintf("dials are %q, want refused or unanswered", e.Dials)
	case e.Answer != nil:
		return e.Answer.validate()
	}
	return ""
}
