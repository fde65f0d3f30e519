package eventlog

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/mailru/easyjson/jlexer"
)

// Errors of Decode.
var (
	ErrForeign = errors.New("not a line of an event log") // text, or the JSON of another program
	ErrBroken  = errors.New("broken JSON")                // mostly a line that was cut off
	ErrInvalid = errors.New("not a valid event")          // a field is missing or has the wrong type
)

// Decode reads one line. An event that says nothing about terminators has the kind Ignored, a time and a
// controller, and Decode does not read all of its line.
func Decode(line []byte) (Event, error) {
	e, _, err := decode(line)
	return e, err
}

// decode also reports whether the event has a namespace of OpenZiti.
func decode(line []byte) (e Event, ours bool, err error) {
	line = bytes.TrimSpace(line)
	switch {
	case len(line) == 0 || line[0] != '{':
		return Event{}, false, ErrForeign
	case line[len(line)-1] != '}':
		return Event{}, false, ErrBroken
	}
	d := decoder{Lexer: jlexer.Lexer{Data: line}}
	d.object(d.field)
	if !d.skip {
		d.Consumed()
	}
	if err := d.Error(); err != nil {
		return Event{}, false, ErrBroken
	}
	if d.namespace == "" {
		return Event{}, false, ErrForeign
	}
	e, err = d.finish()
	return e, !d.other || others[d.namespace], err
}

// decoder reads a line field by field. No name of a field has two meanings, so it need not know the namespace first.
type decoder struct {
	jlexer.Lexer
	Event
	namespace, event string
	at               string
	final            bool // finalState has been read
	other            bool // it is an event of another namespace
	dial             bool // it is about a session that does not host
	skip             bool // the rest of the line does not matter
}

// object calls field for each field of a JSON object. field must consume the value.
func (d *decoder) object(field func(name string)) {
	if d.IsNull() {
		d.Skip()
		return
	}
	d.Delim('{')
	for !d.skip && !d.IsDelim('}') {
		name := d.UnsafeFieldName(false)
		d.WantColon()
		field(name)
		d.WantComma()
	}
	if !d.skip {
		d.Delim('}')
	}
}

// text returns a string. It skips a value of another type and returns nothing.
func (d *decoder) text() string {
	if d.IsNull() || d.CurrentToken() != jlexer.TokenString {
		d.SkipRecursive()
		return ""
	}
	return d.String()
}

// number returns a whole number. It skips a value of another type and returns 0.
func (d *decoder) number() uint64 {
	if d.IsNull() || d.CurrentToken() != jlexer.TokenNumber {
		d.SkipRecursive()
		return 0
	}
	n, err := d.JsonNumber().Int64()
	if err != nil || n < 0 {
		return 0
	}
	return uint64(n)
}

// moment returns a time. An exported log may have it as a number.
func (d *decoder) moment() string {
	if d.CurrentToken() == jlexer.TokenNumber {
		return d.JsonNumber().String()
	}
	return d.text()
}

func (d *decoder) field(name string) {
	switch name {
	case "namespace":
		d.namespace = d.text()
		d.other = !matters(d.namespace)
		d.skip = d.other && d.at != ""
	case "timestamp":
		d.at = d.moment()
		d.skip = d.other
	case "event_src_id":
		d.Controller = d.text()
	case "eventType", "event_type":
		d.event = d.text()
		d.skip = d.at != "" && d.namespace != "" && d.namespace != "entityChange" && kind(d.namespace, d.event) == Ignored
	case "eventId":
		d.Change = d.text()
	case "metadata":
		d.object(d.metadata)
	case "entityType":
		d.Entity = d.text()
		d.skip = (d.Entity == "apiSessions" || d.Entity == "sessions") && d.at != "" && d.namespace != ""
	case "initialState":
		if d.final {
			d.SkipRecursive()
			return
		}
		d.object(d.state)
	case "finalState":
		d.final = !d.IsNull()
		d.object(d.state)
	default:
		d.plain(name)
	}
}

// plain reads the fields of the events that are no changes of entities.
func (d *decoder) plain(name string) {
	switch name {
	case "peers":
		d.peers()
	case "terminator_id", "src_id", "identity_id", "leaderId", "client_id":
		d.ID = d.text()
	case "session_type":
		d.dial = d.text() != bind
	case "failure_cause":
		d.Cause = d.text()
	case "src_type":
		d.Entity = d.text()
	case "src_addr":
		d.Address = d.text()
	case "service_id":
		d.Terminator.Service = d.text()
	case "router_id":
		d.Terminator.Router = d.text()
	case "host_id":
		d.Terminator.Host = d.text()
	case "instance_id":
		d.Terminator.Instance = d.text()
	case "precedence":
		d.Terminator.Precedence = d.text()
	case "static_cost":
		d.Terminator.Cost = d.number()
	default:
		d.SkipRecursive()
	}
}

// peers reads the id of the first peer.
func (d *decoder) peers() {
	if d.IsNull() {
		d.Skip()
		return
	}
	d.Delim('[')
	for !d.IsDelim(']') {
		d.object(func(name string) {
			if name == "id" && d.ID == "" {
				d.ID = d.text()
				return
			}
			d.SkipRecursive()
		})
		d.WantComma()
	}
	d.Delim(']')
}

func (d *decoder) metadata(name string) {
	switch name {
	case "author":
		d.object(d.author)
	case "source":
		d.object(d.source)
	case "raft_index":
		d.Index = d.number()
	case "version":
		d.Version = d.text()
	default:
		d.SkipRecursive()
	}
}

func (d *decoder) author(name string) {
	switch name {
	case "type":
		d.Author.Type = d.text()
	case "id":
		d.Author.ID = d.text()
	case "name":
		d.Author.Name = d.text()
	default:
		d.SkipRecursive()
	}
}

func (d *decoder) source(name string) {
	switch name {
	case "type":
		d.Source = d.text()
	case "method":
		d.Method = d.text()
	default:
		d.SkipRecursive()
	}
}

// state reads the state of an entity.
func (d *decoder) state(name string) {
	switch name {
	case "id":
		d.ID = d.text()
	case "name":
		d.Name = d.text()
	case "policyType":
		d.Type = d.text()
	case "sdkInfo":
		d.SDK = ""
		d.object(d.sdk)
	case "service":
		d.Terminator.Service = d.text()
	case "router":
		d.Terminator.Router = d.text()
	case "hostId":
		d.Terminator.Host = d.text()
	case "instanceId":
		d.Terminator.Instance = d.text()
	case "binding":
		d.Terminator.Binding = d.text()
	case "precedence":
		d.Terminator.Precedence = d.text()
	case "cost":
		d.Terminator.Cost = d.number()
	default:
		d.SkipRecursive()
	}
}

func (d *decoder) sdk(name string) {
	switch text := d.text(); name {
	case "type":
		d.SDK = strings.TrimSpace(text + " " + d.SDK)
	case "version":
		d.SDK = strings.TrimSpace(d.SDK + " " + text)
	}
}

// finish checks that the event has what an event of its kind needs.
func (d *decoder) finish() (Event, error) {
	e := &d.Event
	e.Kind = kind(d.namespace, d.event)
	at, err := parseTime(d.at)
	e.Time = at.UTC()
	if e.Time.Year() < 2000 || e.Time.Year() >= 2100 { // a clock that is not set
		e.Time, err = time.Time{}, ErrInvalid
	}
	switch {
	case d.event == "" && !d.skip && d.namespace == "entityChange":
		return Event{}, fmt.Errorf("%w: it has no type", ErrInvalid)
	case e.Kind == Ignored || d.dial:
		return Event{Time: e.Time, Controller: e.Controller}, nil
	case err != nil:
		return Event{}, fmt.Errorf("%w: timestamp %q", ErrInvalid, d.at)
	case d.skip:
		return Event{Kind: e.Kind, Time: e.Time, Controller: e.Controller, Entity: e.Entity}, nil
	}
	switch e.Kind {
	case Created, Updated, Deleted, Connected:
		if e.Entity == "" {
			return Event{}, fmt.Errorf("%w: %s without a type of entity", ErrInvalid, e.Kind)
		}
	case Committed:
		e.Entity = "" // some releases repeat it
	case TerminatorCreated, TerminatorUpdated, TerminatorDeleted, TerminatorOnline, TerminatorOffline:
		e.Entity = Terminators
	case RouterOnline, RouterOffline:
		e.Entity, e.ID, e.Terminator.Router = "routers", e.Terminator.Router, ""
	case LoggedIn, HostOnline, HostOffline, BindAsked:
		e.Entity = "identities"
	case HasLeader, PeerConnected, PeerDisconnected:
		e.Entity = "controllers"
	case LeadershipGained:
		e.ID = "" // it lists all members
	}
	t := &e.Terminator
	if e.Entity != "" && e.ID == "" || e.Entity == Terminators && (t.Service == "" || t.Router == "") {
		return Event{}, fmt.Errorf("%w: %s does not say what it is about", ErrInvalid, e.Kind)
	}
	return *e, nil
}

// others has the namespaces whose events do not matter here, with their names before ziti 1.4.
var others = map[string]bool{
	"alert": true, "authentication": true, "entityCount": true, "link": true, "metrics": true, "service": true,
	"usage": true, "fabric.links": true, "fabric.usage": true, "services": true, "edge.entityCounts": true,
}

// bind is the type of a session that allows to host a service.
const bind = "Bind"

// namespaces has the namespaces of all kinds, under both names.
var namespaces = func() map[string]bool {
	all := map[string]bool{}
	for _, f := range forms[1:] {
		all[f.namespace], all[f.before] = true, true
	}
	return all
}()

// matters reports whether a namespace has events that matter.
func matters(namespace string) bool { return namespaces[namespace] }

// kind finds the kind of an event.
func kind(namespace, event string) Kind {
	for i := range forms {
		f := &forms[i]
		if i > 0 && f.event == event && (f.namespace == namespace || f.before == namespace) {
			return Kind(i)
		}
	}
	return Ignored
}
