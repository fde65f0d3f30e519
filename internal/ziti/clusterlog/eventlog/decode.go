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

// Decode parses one line. An event that is irrelevant to terminators has the kind Ignored and only a time and a
// controller; the rest of its line is not parsed.
func Decode(line []byte) (Event, error) {
	e, _, err := decode(line)
	return e, err
}

// decode parses one JSON line of an event log into an Event, as Decode does, and also reports whether the event's
// namespace is one of OpenZiti's.
func decode(line []byte) (e Event, isZiti bool, err error) {
	line = bytes.TrimSpace(line)
	switch {
	case len(line) == 0 || line[0] != '{':
		return Event{}, false, ErrForeign
	case line[len(line)-1] != '}':
		return Event{}, false, ErrBroken
	}
	d := decoder{Lexer: jlexer.Lexer{Data: line}}
	d.readObject(d.readField)
	// Check that nothing follows the object, unless parsing stopped early because the event is irrelevant.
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
	// OpenZiti's namespaces are the relevant ones and those that are known to be irrelevant.
	isZiti = !d.otherNamespace || ignoredNamespaces[d.namespace]
	return e, isZiti, err
}

// A decoder parses a line field by field. No field name has two meanings, so it need not know the namespace first.
//
// It uses easyjson's lexer for speed. With jsontext of Go 1.27, BenchmarkDecode takes about 1.13 times as long, even if
// the jsontext.Decoder is reused and checks neither UTF-8 nor duplicate names.
type decoder struct {
	jlexer.Lexer
	Event
	namespace, event string
	timestamp        string
	final            bool // finalState has been read
	otherNamespace   bool // it is an event of another namespace
	dialSession      bool // it is about a session that does not host
	skip             bool // the rest of the line does not matter
}

// readObject calls field for each field of a JSON object, which may be null. field must consume the value. It
// stops early once d.skip is set.
func (d *decoder) readObject(field func(name string)) {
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

// readString reads a string. It skips a value of another type and returns "".
func (d *decoder) readString() string {
	if d.IsNull() || d.CurrentToken() != jlexer.TokenString {
		d.SkipRecursive()
		return ""
	}
	return d.String()
}

// readUint reads a non-negative integer. It skips any other value and returns 0.
func (d *decoder) readUint() uint64 {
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

// readTimestamp reads a timestamp as text. An exported log may have it as a number.
func (d *decoder) readTimestamp() string {
	if d.CurrentToken() == jlexer.TokenNumber {
		return d.JsonNumber().String()
	}
	return d.readString()
}

// readField reads the value of the named top-level field of a JSON event.
//
// For speed, it ends the parsing of an irrelevant event by setting d.skip: an event of another namespace or of an
// ignored type, or a change of a session. Fields come in any order and the timestamp is always needed, so each field
// that may complete the picture makes that test.
func (d *decoder) readField(name string) {
	switch name {
	case "namespace":
		d.namespace = d.readString()
		d.otherNamespace = !isRelevantNamespace(d.namespace)
		d.skip = d.otherNamespace && d.timestamp != ""
	case "timestamp":
		d.timestamp = d.readTimestamp()
		d.skip = d.otherNamespace
	case "event_src_id":
		d.Controller = d.readString()
	case "eventType", "event_type":
		d.event = d.readString()
		d.skip = d.hasHeader() && d.namespace != "entityChange" && kindOf(d.namespace, d.event) == Ignored
	case "eventId":
		d.Change = d.readString()
	case "metadata":
		d.readObject(d.readMetadataField)
	case "entityType":
		d.Entity = d.readString()
		isSession := d.Entity == "apiSessions" || d.Entity == "sessions"
		d.skip = isSession && d.hasHeader()
	// The final state takes precedence, so it must not be overwritten if it came first.
	case "initialState":
		if d.final {
			d.SkipRecursive()
			return
		}
		d.readObject(d.readStateField)
	case "finalState":
		d.final = !d.IsNull()
		d.readObject(d.readStateField)
	default:
		d.readEventField(name)
	}
}

// hasHeader reports whether the fields that every event needs have been read.
func (d *decoder) hasHeader() bool { return d.timestamp != "" && d.namespace != "" }

// readEventField reads the value of a top-level field of a JSON event, for all events other than entity changes. No
// field name has two meanings, so it need not know the kind of the event. It skips unknown fields.
func (d *decoder) readEventField(name string) {
	switch name {
	case "peers":
		d.readPeers()
	case "terminator_id", "src_id", "identity_id", "leaderId", "client_id":
		d.ID = d.readString()
	case "session_type":
		d.dialSession = d.readString() != bindSession
	case "failure_cause":
		d.Cause = d.readString()
	case "src_type":
		d.Entity = d.readString()
	case "src_addr":
		d.Address = d.readString()
	case "service_id":
		d.Terminator.Service = d.readString()
	case "router_id":
		d.Terminator.Router = d.readString()
	case "host_id":
		d.Terminator.Host = d.readString()
	case "instance_id":
		d.Terminator.Instance = d.readString()
	case "precedence":
		d.Terminator.Precedence = d.readString()
	case "static_cost":
		d.Terminator.Cost = d.readUint()
	default:
		d.SkipRecursive()
	}
}

// readPeers reads the peers array of a cluster event and keeps the id of the first peer.
func (d *decoder) readPeers() {
	if d.IsNull() {
		d.Skip()
		return
	}
	d.Delim('[')
	for !d.IsDelim(']') {
		d.readObject(func(name string) {
			if name == "id" && d.ID == "" {
				d.ID = d.readString()
				return
			}
			d.SkipRecursive()
		})
		d.WantComma()
	}
	d.Delim(']')
}

// readMetadataField reads one field of an entity change's metadata object.
func (d *decoder) readMetadataField(name string) {
	switch name {
	case "author":
		d.readObject(d.readAuthorField)
	case "source":
		d.readObject(d.readSourceField)
	case "raft_index":
		d.Index = d.readUint()
	case "version":
		d.Version = d.readString()
	default:
		d.SkipRecursive()
	}
}

// readAuthorField reads one field of metadata.author.
func (d *decoder) readAuthorField(name string) {
	switch name {
	case "type":
		d.Author.Type = d.readString()
	case "id":
		d.Author.ID = d.readString()
	case "name":
		d.Author.Name = d.readString()
	default:
		d.SkipRecursive()
	}
}

func (d *decoder) readSourceField(name string) {
	switch name {
	case "type":
		d.Source = d.readString()
	case "method":
		d.Method = d.readString()
	default:
		d.SkipRecursive()
	}
}

// readStateField reads the value of one field of initialState or finalState, the JSON objects that describe an entity
// before and after a change. It skips the fields that Event does not keep.
func (d *decoder) readStateField(name string) {
	switch name {
	case "id":
		d.ID = d.readString()
	case "name":
		d.Name = d.readString()
	case "policyType":
		d.Type = d.readString()
	case "sdkInfo":
		d.SDK = ""
		d.readObject(d.readSDKField)
	case "service":
		d.Terminator.Service = d.readString()
	case "router":
		d.Terminator.Router = d.readString()
	case "hostId":
		d.Terminator.Host = d.readString()
	case "instanceId":
		d.Terminator.Instance = d.readString()
	case "binding":
		d.Terminator.Binding = d.readString()
	case "precedence":
		d.Terminator.Precedence = d.readString()
	case "cost":
		d.Terminator.Cost = d.readUint()
	default:
		d.SkipRecursive()
	}
}

// readSDKField reads one field of sdkInfo, and builds "TYPE VERSION" whichever comes first.
func (d *decoder) readSDKField(name string) {
	switch text := d.readString(); name {
	case "type":
		d.SDK = strings.TrimSpace(text + " " + d.SDK)
	case "version":
		d.SDK = strings.TrimSpace(d.SDK + " " + text)
	}
}

// finish builds the Event from the fields that were read, or returns ErrInvalid if one that it needs is missing. The
// less an event matters to terminators, the fewer fields it needs and keeps.
func (d *decoder) finish() (Event, error) {
	e := &d.Event
	e.Kind = kindOf(d.namespace, d.event)
	var validTime bool
	e.Time, validTime = parsePlausibleTime(d.timestamp)

	stoppedEarly := d.skip // The rest of the line did not matter, so its fields are unread rather than missing.
	changeLacksType := d.namespace == "entityChange" && d.event == "" && !stoppedEarly
	irrelevant := e.Kind == Ignored || d.dialSession
	switch {
	case changeLacksType: // Without this check it would pass as irrelevant.
		return Event{}, fmt.Errorf("%w: it has no type", ErrInvalid)
	case irrelevant:
		return Event{Time: e.Time, Controller: e.Controller}, nil
	case !validTime:
		return Event{}, fmt.Errorf("%w: timestamp %q", ErrInvalid, d.timestamp)
	case stoppedEarly: // It is a change of a session, and which session does not matter.
		return Event{Kind: e.Kind, Time: e.Time, Controller: e.Controller, Entity: e.Entity}, nil
	}
	if err := e.normalizeSubject(); err != nil {
		return Event{}, err
	}
	return *e, nil
}

// parsePlausibleTime parses the timestamp of an event, in UTC. A year outside 2000 to 2099 comes from a clock that was
// not set, and gives the zero time and false.
func parsePlausibleTime(timestamp string) (at time.Time, ok bool) {
	at, err := parseTime(timestamp)
	at = at.UTC()
	if at.Year() < 2000 || at.Year() >= 2100 {
		return time.Time{}, false
	}
	return at, err == nil
}

// normalizeSubject sets e.Entity and e.ID to the type and id of what the event is about, which each kind of event gives
// in its own way. It returns ErrInvalid if the event does not say.
func (e *Event) normalizeSubject() error {
	switch e.Kind {
	case Created, Updated, Deleted, Connected:
		if e.Entity == "" {
			return fmt.Errorf("%w: %s without a type of entity", ErrInvalid, e.Kind)
		}
	case Committed:
		e.Entity = "" // some releases repeat the entity type of the change here
	case TerminatorCreated, TerminatorUpdated, TerminatorDeleted, TerminatorOnline, TerminatorOffline:
		e.Entity = Terminators
	case RouterOnline, RouterOffline:
		e.Entity, e.ID, e.Terminator.Router = "routers", e.Terminator.Router, ""
	case LoggedIn, HostOnline, HostOffline, BindAsked:
		e.Entity = "identities"
	case HasLeader, PeerConnected, PeerDisconnected:
		e.Entity = "controllers"
	case LeadershipGained:
		e.ID = "" // the event lists all members, and is about none in particular
	}

	t := &e.Terminator
	lacksID := e.Entity != "" && e.ID == ""
	lacksPlace := e.Entity == Terminators && (t.Service == "" || t.Router == "")
	if lacksID || lacksPlace {
		return fmt.Errorf("%w: %s does not say what it is about", ErrInvalid, e.Kind)
	}
	return nil
}

// bindSession is the type of a session that permits hosting a service.
const bindSession = "Bind"
