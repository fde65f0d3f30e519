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

// parser reads a file and knows where in it it is.
type parser struct {
	name   string
	text   []byte
	d      *json.Decoder
	events int

	counted, lines int // so many line ends are before that offset
}

// Parse reads a file of timelines. An error says file:line, what is wrong and what to write instead.
func Parse(name string, text []byte) (*File, error) {
	text = bytes.TrimPrefix(text, []byte("\xef\xbb\xbf"))
	p := &parser{name: name, text: text, d: json.NewDecoder(bytes.NewReader(text))}
	if len(bytes.TrimSpace(text)) == 0 {
		return nil, fmt.Errorf("%s is empty: write %s", name, shape)
	}
	var whole json.RawMessage
	if err := json.Unmarshal(text, &whole); err != nil {
		var bad *json.SyntaxError
		errors.As(err, &bad)
		return nil, p.fail(int(bad.Offset), "not JSON: %v (a file of timelines is one JSON object)", err)
	}
	f := &File{Name: name}
	scripts := false
	p.d.DisallowUnknownFields()
	err := p.object("the file", func(key string) error {
		switch key {
		case "version":
			if err := p.value(&f.Version, "version"); err != nil {
				return err
			}
			if f.Version < 0 || f.Version > Version {
				return p.fail(p.at(), "version %d: this Gyre reads timelines up to version %d; get a newer one", f.Version, Version)
			}
		case "meta":
			_, err := p.lenient(&f.Meta, "meta")
			return err
		case "scripts":
			scripts = true
			return p.list("scripts", func() error {
				t, err := p.timeline()
				f.Timelines = append(f.Timelines, t)
				return err
			})
		default:
			return p.value(&whole, key)
		}
		return nil
	})
	switch {
	case err != nil:
		return nil, err
	case !scripts:
		return nil, p.fail(0, `no "scripts": write %s`, shape)
	case len(f.Timelines) == 0:
		return nil, p.fail(0, `"scripts" is empty: there is nothing to compare`)
	}
	for i := range f.Timelines {
		f.Timelines[i].understand(f.Version)
	}
	return f, nil
}

const shape = `{"version": 1, "scripts": [timelines]}`

// at is where the next value starts, or the last one has ended.
func (p *parser) at() int {
	at := int(p.d.InputOffset())
	return at + len(p.text[at:]) - len(bytes.TrimLeft(p.text[at:], " \t\r\n:,"))
}

func (p *parser) fail(at int, format string, args ...any) error {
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

// object visits the members of an object. The visitor takes the value.
func (p *parser) object(what string, visit func(key string) error) error {
	at := p.at()
	if t, _ := p.d.Token(); t != json.Delim('{') {
		return p.fail(at, "%s: want an object, have %v", what, t)
	}
	for p.d.More() {
		key, err := p.d.Token()
		if err == nil {
			err = visit(key.(string))
		}
		if err != nil {
			return err
		}
	}
	_, err := p.d.Token()
	return err
}

func (p *parser) list(what string, visit func() error) error {
	at := p.at()
	if t, _ := p.d.Token(); t != json.Delim('[') {
		return p.fail(at, "%s: want a list, have %v", what, t)
	}
	for p.d.More() {
		if err := visit(); err != nil {
			return err
		}
	}
	_, err := p.d.Token()
	return err
}

func (p *parser) value(into any, what string) error {
	at := p.at()
	err := p.d.Decode(into)
	var wrong *json.UnmarshalTypeError
	if errors.As(err, &wrong) {
		return p.fail(at, "%s: %q is a %s, want %s", what, wrong.Field, wrong.Value, wrong.Type)
	}
	if err != nil {
		return p.fail(at, "%s: %v", what, err)
	}
	return nil
}

const unknownField = "unknown field "

// lenient reads a value that may have fields that are not known, and returns the first of those.
func (p *parser) lenient(into any, what string) (unknown string, err error) {
	if err = p.value(into, what); err == nil {
		return "", nil
	}
	if _, field, ok := strings.Cut(err.Error(), "json: unknown field "); ok {
		return unknownField + field, nil
	}
	return "", err
}

// timeline reads one timeline with its events.
func (p *parser) timeline() (Timeline, error) {
	var t Timeline
	at := p.at()
	members := map[string]any{
		"suite": &t.Suite, "name": &t.Name, "title": &t.Title, "determinism": &t.Determinism, "notes": &t.Notes,
	}
	err := p.object("timeline", func(key string) error {
		if key == "events" {
			return p.list("events", func() error {
				e, err := p.event(&t)
				t.Events = append(t.Events, e)
				return err
			})
		}
		into := members[key]
		if into == nil {
			into = &json.RawMessage{}
			t.unknown = append(t.unknown, key)
		}
		return p.value(into, key)
	})
	if err != nil {
		return t, err
	}
	for _, need := range []struct{ name, value string }{{"name", t.Name}, {"suite", t.Suite},
		{"determinism", t.Determinism}} {
		if need.value == "" {
			return t, p.fail(at, "timeline %q has no %s: write it", t.Name, need.name)
		}
	}
	if len(t.Events) == 0 {
		return t, p.fail(at, "timeline %q has no events: write at least one", t.Name)
	}
	return t, nil
}

func (p *parser) event(t *Timeline) (Event, error) {
	at := p.at()
	e := Event{Ms: math.NaN(), Line: p.line(at)}
	var err error
	if e.odd, err = p.lenient(&e, "event of "+t.Name); err != nil {
		return e, err
	}
	if field, unknown := strings.CutPrefix(e.odd, unknownField); unknown && e.Event != action {
		e.odd = ""
		field = strings.Trim(field, `"`)
		if !slices.Contains(t.unknown, field) {
			t.unknown = append(t.unknown, field)
		}
	}
	p.events++
	if p.events > EventsMax {
		return e, p.fail(at, "more than %d events: split the file", EventsMax)
	}
	wrong := e.wrong()
	if n := len(t.Events); wrong == "" && n > 0 && e.Ms < t.Events[n-1].Ms {
		wrong = fmt.Sprintf("%v ms comes after %v ms: put the events in order of time", e.Ms, t.Events[n-1].Ms)
	}
	if wrong != "" {
		return e, p.fail(at, "event of %s: %s", t.Name, wrong)
	}
	return e, nil
}

// wrong says what is wrong with an event, or nothing.
func (e *Event) wrong() string {
	switch {
	case math.IsNaN(e.Ms):
		return `no "ms": write the milliseconds since the registry started`
	case e.Ms < 0 || e.Ms > longest:
		return fmt.Sprintf("ms is %v, want 0 to %.0f (1000 hours)", e.Ms, longest)
	case e.Event == "":
		return `no "event": write its kind, as in "create-sent"`
	case e.Count < 0 || e.Count > crowdMax || e.Apart < 0 || e.Apart > longest:
		return fmt.Sprintf("count is %d and apart %v, want at most %d and %.0f", e.Count, e.Apart, crowdMax, longest)
	case e.Controller < 0 || e.Controller > ctrlMax:
		return fmt.Sprintf("controller is %d, want 1 to %d", e.Controller, ctrlMax)
	case e.Dials != "" && e.Dials != dialsRefused && e.Dials != dialsUnanswered:
		return fmt.Sprintf("dials are %q, want refused or unanswered", e.Dials)
	case e.Answer != nil:
		return e.Answer.wrong()
	}
	return ""
}
