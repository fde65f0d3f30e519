package eventlog

import (
	"encoding/json"
	"strings"
	"time"
)

// Append appends the event to b as a JSON line. It uses the namespaces of current OpenZiti or, if legacy is set,
// those of ziti 1.0 to 1.3. It appends nothing for an Ignored event.
func (e *Event) Append(b []byte, legacy bool) []byte {
	if e.Kind == Ignored || int(e.Kind) >= len(forms) {
		return b
	}
	// forms has the namespace, legacy namespace and event type that OpenZiti writes for each kind.
	form := forms[e.Kind]
	if legacy {
		form.namespace = form.legacyNamespace
	}
	head := head{form.namespace, e.Controller, e.Time.Format(time.RFC3339Nano)}
	var line any
	switch e.Kind {
	case Created, Updated, Deleted:
		line = e.toChangeLine(head, form.event)
	case Committed:
		line = commitLine{head, e.Change, form.event}
	case RouterOnline, RouterOffline:
		line = routerLine{head, form.event, e.ID, e.Kind == RouterOnline}
	case Connected:
		line = connectLine{head, e.Entity, "ctrl", e.ID, e.Address, e.Controller}
	case LoggedIn, HostOnline, HostOffline:
		line = loginLine{head, form.event, e.ID}
	case CircuitCreated, CircuitFailed:
		line = circuitLine{head, form.event, e.ID, e.Terminator.Service, e.Terminator.Instance, e.Cause}
	case BindAsked:
		line = sessionLine{head, form.event, bindSession, e.ID, e.Terminator.Service}
	case TerminatorCreated, TerminatorUpdated, TerminatorDeleted, TerminatorOnline, TerminatorOffline:
		t := &e.Terminator
		line = terminatorLine{head, form.event, t.Service, e.ID, t.Router, t.Host, t.Instance,
			e.Kind != TerminatorOffline, t.Precedence, t.Cost}
	case PeerConnected, PeerDisconnected:
		line = peerLine{head, form.event, []peer{{e.ID}}}
	default:
		line = clusterLine{head, form.event, e.ID}
	}
	text, err := json.Marshal(line)
	if err != nil {
		panic(err) // all fields are strings and numbers
	}
	return append(append(b, text...), '\n')
}

// toChangeLine returns the JSON form of an entity change. A create has no initial state, and a delete no final
// state.
func (e *Event) toChangeLine(head head, event string) changeLine {
	t := &e.Terminator
	s := &state{ID: e.ID, Name: e.Name, PolicyType: e.Type, Service: t.Service, Router: t.Router, Binding: t.Binding,
		Instance: t.Instance, Cost: t.Cost, Precedence: t.Precedence, Host: t.Host}
	if e.SDK != "" {
		s.SDK = &sdk{}
		s.SDK.Type, s.SDK.Version, _ = strings.Cut(e.SDK, " ")
	}
	line := changeLine{head: head, Change: e.Change, Event: event, Entity: e.Entity, Initial: s, Final: s,
		Metadata: metadata{author(e.Author), e.Index, source{e.Source, e.Method}, e.Version}}
	switch e.Kind {
	case Created:
		line.Initial = nil
	case Deleted:
		line.Final = nil
	}
	return line
}

// The lines of the log, with their fields in OpenZiti's order.
type (
	head struct {
		Namespace  string `json:"namespace"`
		Controller string `json:"event_src_id,omitempty"`
		Time       string `json:"timestamp"`
	}
	changeLine struct {
		head
		Change   string   `json:"eventId"`
		Event    string   `json:"eventType"`
		Metadata metadata `json:"metadata"`
		Entity   string   `json:"entityType"`
		Initial  *state   `json:"initialState"`
		Final    *state   `json:"finalState"`
	}
	commitLine struct {
		head
		Change string `json:"eventId"`
		Event  string `json:"eventType"`
	}
	terminatorLine struct {
		head
		Event      string `json:"event_type"`
		Service    string `json:"service_id"`
		ID         string `json:"terminator_id"`
		Router     string `json:"router_id"`
		Host       string `json:"host_id"`
		Instance   string `json:"instance_id"`
		Online     bool   `json:"router_online"`
		Precedence string `json:"precedence"`
		Cost       uint64 `json:"static_cost"`
	}
	routerLine struct {
		head
		Event  string `json:"event_type"`
		ID     string `json:"router_id"`
		Online bool   `json:"router_online"`
	}
	connectLine struct {
		head
		From        string `json:"src_type"`
		To          string `json:"dst_type"`
		ID          string `json:"src_id"`
		Address     string `json:"src_addr"`
		Destination string `json:"dst_id"`
	}
	loginLine struct {
		head
		Event string `json:"event_type"`
		ID    string `json:"identity_id"`
	}
	circuitLine struct {
		head
		Event    string `json:"event_type"`
		Client   string `json:"client_id"`
		Service  string `json:"service_id"`
		Instance string `json:"instance_id"`
		Cause    string `json:"failure_cause,omitempty"`
	}
	sessionLine struct {
		head
		Event   string `json:"event_type"`
		Type    string `json:"session_type"`
		ID      string `json:"identity_id"`
		Service string `json:"service_id"`
	}
	clusterLine struct {
		head
		Event  string `json:"eventType"`
		Leader string `json:"leaderId,omitempty"`
	}
	peerLine struct {
		head
		Event string `json:"eventType"`
		Peers []peer `json:"peers"`
	}
	peer struct {
		ID string `json:"id"`
	}
	metadata struct {
		Author  author `json:"author"`
		Index   uint64 `json:"raft_index,omitempty"`
		Source  source `json:"source"`
		Version string `json:"version"`
	}
	author struct {
		Type string `json:"type"`
		ID   string `json:"id,omitempty"`
		Name string `json:"name,omitempty"`
	}
	source struct {
		Type   string `json:"type"`
		Method string `json:"method,omitempty"`
	}
	sdk struct {
		Type    string `json:"type"`
		Version string `json:"version"`
	}
	state struct {
		ID         string `json:"id"`
		Name       string `json:"name,omitempty"`
		PolicyType string `json:"policyType,omitempty"`
		Service    string `json:"service,omitempty"`
		Router     string `json:"router,omitempty"`
		Binding    string `json:"binding,omitempty"`
		Instance   string `json:"instanceId,omitempty"`
		Cost       uint64 `json:"cost,omitempty"`
		Precedence string `json:"precedence,omitempty"`
		Host       string `json:"hostId,omitempty"`
		SDK        *sdk   `json:"sdkInfo,omitempty"`
	}
)
