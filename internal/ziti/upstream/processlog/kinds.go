package processlog

import (
	"strconv"
	"strings"

	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/model"
	"gyre/sim"
)

// A record is something that a process has done, in the logs or in a run of the model.
type record struct {
	at      sim.Time
	kind    kind
	process string // its name in the scenario

	peer       string // the controller at the other end
	terminator string
	service    string
	detail     string // what else distinguishes it from others of its kind, in words

	// A list of controllers has an index. Its sender may say that it leads, and a router takes it or ignores it.
	index             uint64
	claimsLead, taken bool

	line *Place // nil in a run of the model
}

// A kind of record has a row in the table kinds.
type kind uint8

const (
	routerStarts kind = iota
	controllerStarts
	stops

	connects
	closes
	getsList
	follows
	hosts
	sendsCreate
	changesState
	forgets
	validates
	removed
	removeFails

	leads
	announcesList
	announcesLead
	refusesRouter
	subscribed
	creates
	findsRow
	removes
	asks
	denied

	numKinds
)

// A program writes a log.
type program uint8

const (
	anyProgram program = iota
	router
	controller
)

// A subject is what records are about. Each record follows the last one of its process that has the same subject.
type subject uint8

const (
	nothing subject = iota
	aTerminator
	aService
	aChannel
)

// A kindInfo says how a kind of record is logged and described.
type kindInfo struct {
	by       program
	about    subject
	verb     string   // what the process does; empty if the record only says which process runs when
	messages []string // the line has one of these messages, in which * stands for any text
	since    string   // the first version that is known to log one; empty is all
	// repeats is set for a failure that is repeated as fast as the network allows, so that collectors of logs drop most
	// lines. Only the first in a row is compared.
	repeats bool
	// answers is set for the result of a request of the same process. It always follows that, so no link is compared.
	answers bool
	// read, if not nil, completes the record from the line.
	read func(*record, *eventlog.Entry)
}

var kinds = [numKinds]kindInfo{
	routerStarts:     {by: router, messages: []string{"starting ziti router", "starting ziti-router"}},
	controllerStarts: {by: controller, messages: []string{"starting ziti-controller"}},
	stops:            {messages: []string{"received signal: terminated", "received signal: interrupt"}},

	connects: {by: router, about: aChannel, verb: "opens a channel to", since: "v2.1.0-pre2", read: readController,
		messages: []string{"controller registered"}},
	closes: {by: router, about: aChannel, verb: "gives up its channel to", since: "v2.1.0-pre2", read: readController,
		messages: []string{"control channel closed, controller unregistered"}},
	getsList: {by: router, verb: "gets a list of controllers from", since: "v1.4.0", read: readList,
		messages: []string{"updating to newer controller endpoints", "ignoring outdated controller endpoint list"}},
	follows: {by: router, verb: "begins to follow", since: "v2.0.0", read: readController,
		messages: []string{"updating current leader to *", "handling update of cluster leader"}},
	hosts: {by: router, about: aService, verb: "begins to host a service", read: readService,
		messages: []string{"Hosting newly available service"}},
	sendsCreate: {by: router, about: aTerminator, verb: "sends a create to", since: "v1.4.0", read: readCreate,
		messages: []string{"sending create tunnel terminator v2 request"}},
	changesState: {by: router, about: aTerminator, verb: "marks a terminator as", since: "v1.4.0", read: readState,
		messages: []string{"updated state"}},
	forgets: {by: router, about: aTerminator, verb: "forgets a terminator", since: "v1.4.0",
		messages: []string{"terminator removed from router set"}},
	validates: {by: router, about: aTerminator, verb: "validates a terminator for", read: readChannel,
		messages: []string{"validating terminator"}},
	removed: {by: router, about: aTerminator, verb: "has a remove confirmed by", since: "v1.4.0",
		read: readController, messages: []string{"remove terminator succeeded"}},
	removeFails: {by: router, about: aTerminator, verb: "has a remove refused", since: "v1.4.0", repeats: true,
		messages: []string{"remove terminator failed"}},

	leads: {by: controller, verb: "becomes the leader",
		messages: []string{"* gained leadership*", "entering leader state", "acting as leader, updating controllers*"}},
	announcesList: {by: controller, verb: "sends a router its list of controllers", read: readIndex,
		since: "v1.4.0", messages: []string{"router connected, syncing ctrl addresses"}},
	announcesLead: {by: controller, verb: "tells a router that it leads", since: "v1.4.0",
		messages: []string{"router updated with info on new leader"}},
	refusesRouter: {by: controller, verb: "refuses a second connection of a router",
		messages: []string{"router already connected and churn threshold not met"}},
	subscribed: {by: controller, verb: "gets a subscription to the data model", since: "v1.4.0",
		messages: []string{"data model subscription request received"}},
	creates: {by: controller, about: aTerminator, verb: "creates a terminator", messages: []string{"created terminator"}},
	findsRow: {by: controller, about: aTerminator, verb: "confirms a terminator that exists",
		messages: []string{"terminator already exists"}},
	removes: {by: controller, about: aTerminator, verb: "deletes a terminator for its router",
		messages: []string{"removed terminator", "removed terminators"}},
	asks: {by: controller, about: aTerminator, verb: "asks a router about a terminator",
		messages: []string{"queuing validate of terminator"}},
	denied: {by: controller, about: aTerminator, verb: "hears that a router denies a terminator", answers: true,
		messages: []string{"terminator not valid, queuing terminator delete", "queuing terminator for delete"}},
}

// phrase says what a process does in a record of this kind, whoever the peer is.
func (k kind) phrase() string {
	switch k {
	case connects, closes, getsList, follows, sendsCreate, validates, removed:
		return kinds[k].verb + " a controller"
	case changesState:
		return "changes the state of a terminator"
	default:
		return kinds[k].verb
	}
}

func (k kind) String() string {
	return [...]string{router: "a router ", controller: "a controller "}[kinds[k].by] + k.phrase()
}

// kindOf returns the kind of record that a message stands for.
func kindOf(message string) (kind, bool) {
	for k := range kinds {
		for _, pattern := range kinds[k].messages {
			if matches(pattern, message) {
				return kind(k), true
			}
		}
	}
	return 0, false
}

// matches reports whether a message fits a pattern, which may begin and end with *.
func matches(pattern, message string) bool {
	pattern, anyBefore := strings.CutPrefix(pattern, "*")
	pattern, anyAfter := strings.CutSuffix(pattern, "*")
	before, after, found := strings.Cut(message, pattern)
	return found && (anyBefore || before == "") && (anyAfter || after == "")
}

func readController(r *record, l *eventlog.Entry) { r.peer = l.Field("ctrlId") }

func readChannel(r *record, l *eventlog.Entry) { r.peer = l.Channel() }

func readService(r *record, l *eventlog.Entry) { r.service = l.Field("serviceName") }

func readCreate(r *record, l *eventlog.Entry) {
	r.peer, r.service = l.Field("ctrlId"), l.Field("service")
}

func readIndex(r *record, l *eventlog.Entry) { r.index = number(l, "index") }

func readList(r *record, l *eventlog.Entry) {
	r.peer, r.index = l.Field("ctrlId"), number(l, "remoteVersion")
	r.claimsLead, r.taken = l.Field("isLeader") == "true", strings.HasPrefix(l.Message(), "updating")
}

// number returns the value of a field, or 0 if it is no number.
func number(l *eventlog.Entry, field string) uint64 {
	n, _ := strconv.ParseUint(l.Field(field), 10, 64)
	return n
}

// loggedReasons maps the reasons that a router logs with a change of state to those of the model.
var loggedReasons = map[string]model.Code{
	"create notification received": model.WhyCreated,
	"validation message received":  model.WhyValidated,
	"reconnecting":                 model.WhyReestablish,
	"close called":                 model.WhyClose,
}

// readState reads a change of state. OpenZiti numbers the states as the model does.
func readState(r *record, l *eventlog.Entry) {
	reason := l.Field("reason")
	if code, ok := loggedReasons[reason]; ok {
		reason = code.String()
	}
	r.detail = stateDetail(model.State(number(l, "newState")), reason)
}

func stateDetail(state model.State, reason string) string {
	return " " + state.String() + " (" + reason + ")"
}
