// Package eventlog reads and writes the event log of OpenZiti controllers, in which each line is a JSON object. It
// also extracts events from the programs' text logs.
//
// Decode turns a line into an Event, and Event.Append does the reverse. Both know the names of ziti 2 and those of
// ziti 1.0 to 1.3. The package keeps only the fields that explain why terminators are created and deleted.
package eventlog

import (
	"time"

	"gyre/internal/ziti/clusterlog/message"
)

// Event is one line of the log. Fields that the line does not have are empty.
type Event struct {
	Kind       Kind
	Time       time.Time
	Controller string // the controller that wrote the line; before ziti 1.4 only some lines name it
	File       string // the file that contains the line
	Change     string // eventId: the same for a change and its Committed line
	Index      uint64 // position in the raft log, the same at all controllers; 0 before ziti 1.3

	Author  Author
	Source  string // the way the change came: rest, ctrl.channel
	Method  string // what was called: POST, tunnel.create.terminator.v2
	Version string // of the controller

	// Entity is the type of what the event is about: terminators, services, routers, identities, controllers.
	Entity string
	ID     string
	Name   string
	Type   string // of a service policy: Bind or Dial

	Terminator Terminator // of events about terminators and circuits
	Cause      string     // why a circuit failed, as in NO_TERMINATORS, or the key of a Clue's message
	Quote      string     // for a Clue whose message ends with a reason, an excerpt of the line
	Function   string     // for a Clue that only adds to an earlier panic: the first function of OpenZiti in its stack
	Writer     Writer     // for a Clue, the program that wrote the file, if an earlier line says so
	SDK        string     // of an identity: the SDK that it uses, with its version
	Address    string     // of Connected: where the connection comes from
	Spoken     bool       // it comes from a text log, which omits most fields
}

// Writer is a program that has logged its version when it started.
type Writer struct {
	Program message.Program
	Version string
}

// Author is who made a change.
type Author struct {
	Type string // identity, router, controller, unattributed
	ID   string
	Name string
}

// Terminator is the state of a terminator: after the event, or before it if it was deleted.
type Terminator struct {
	Service    string
	Called     string // the name of the service; only text logs have it
	Router     string
	Host       string // the identity that hosts the service
	Instance   string
	Binding    string // tunnel for a router's own tunneler, edge for an SDK
	Precedence string
	Cost       uint64
}

// Terminators is the Entity of events about terminators.
const Terminators = "terminators"

// Kind says what happened.
type Kind uint8

// Kinds of events.
const (
	Ignored   Kind = iota // nothing that concerns terminators
	Created               // an entity; so are the next two
	Updated               //
	Deleted               //
	Committed             // the change with this event's Change is permanent

	// Events about terminators in the namespace of their own. Before ziti 2 they repeat what Created, Updated and
	// Deleted say.
	TerminatorCreated
	TerminatorUpdated
	TerminatorDeleted
	TerminatorOnline  // the router of the terminator connected to the controller
	TerminatorOffline // and disconnected

	RouterOnline
	RouterOffline
	Connected // a router or an identity opened a connection
	LoggedIn  // an identity got a new API session

	LeadershipGained // by the controller that wrote the line
	LeadershipLost
	HasLeader
	Leaderless
	ReadOnly // the cluster refuses writes, because its controllers have different versions
	ReadWrite
	PeerConnected
	PeerDisconnected

	// What programs do that host services or use them.
	CircuitCreated // a client reached a service
	CircuitFailed  // it did not; see Cause
	HostOnline     // an identity has a connection to a router
	HostOffline    // it has none
	BindAsked      // an identity got a session to host a service

	Clue // a message that explains why something went wrong; Cause has it. An event log has none
)

// forms says how each kind is written: the namespace, its name before ziti 1.4, and the type.
var forms = [...]struct{ namespace, legacyNamespace, event string }{
	Created:           {"entityChange", "entityChange", "created"},
	Updated:           {"entityChange", "entityChange", "updated"},
	Deleted:           {"entityChange", "entityChange", "deleted"},
	Committed:         {"entityChange", "entityChange", "committed"},
	TerminatorCreated: {"terminator", "fabric.terminators", "created"},
	TerminatorUpdated: {"terminator", "fabric.terminators", "updated"},
	TerminatorDeleted: {"terminator", "fabric.terminators", "deleted"},
	TerminatorOnline:  {"terminator", "fabric.terminators", "router-online"},
	TerminatorOffline: {"terminator", "fabric.terminators", "router-offline"},
	RouterOnline:      {"router", "fabric.routers", "router-online"},
	RouterOffline:     {"router", "fabric.routers", "router-offline"},
	Connected:         {"connect", "connect", ""},
	LoggedIn:          {"apiSession", "edge.apiSessions", "created"},
	LeadershipGained:  {"cluster", "fabric.cluster", "leadership.gained"},
	LeadershipLost:    {"cluster", "fabric.cluster", "leadership.lost"},
	HasLeader:         {"cluster", "fabric.cluster", "state.has_leader"},
	Leaderless:        {"cluster", "fabric.cluster", "state.is_leaderless"},
	ReadOnly:          {"cluster", "fabric.cluster", "state.ro"},
	ReadWrite:         {"cluster", "fabric.cluster", "state.rw"},
	PeerConnected:     {"cluster", "fabric.cluster", "peer.connected"},
	PeerDisconnected:  {"cluster", "fabric.cluster", "peer.disconnected"},
	CircuitCreated:    {"circuit", "fabric.circuits", "created"},
	CircuitFailed:     {"circuit", "fabric.circuits", "failed"},
	HostOnline:        {"sdk", "sdk", "sdk-online"},
	HostOffline:       {"sdk", "sdk", "sdk-offline"},
	BindAsked:         {"session", "edge.sessions", "created"},
}

// Replicated reports whether the event is a change of the database that all controllers share. By default only the one
// that leads writes such events. Sessions are not shared.
func (e *Event) Replicated() bool {
	return (e.Kind == Created || e.Kind == Updated || e.Kind == Deleted) && e.ID != ""
}

func (k Kind) String() string {
	if k == Ignored || int(k) >= len(forms) {
		return "ignored"
	}
	return forms[k].namespace + " " + forms[k].event
}
