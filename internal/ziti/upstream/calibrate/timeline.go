package calibrate

import (
	"cmp"
	"slices"

	"gyre/model"
	"gyre/sim"
)

// Version is the newest version of the format that this package reads. Version 0, without a number, tells events in
// words (version0.go). Since version 1 they have fields.
const Version = 1

// Bounds of a file.
const (
	EventsMax   = 1_000_000                 // events in a file
	msMax       = 1000 * float64(3_600_000) // ms: 1000 hours
	servicesMax = 10_000                    // services hosted by an action
)

// Timeline is one recorded run of the real code against a scripted controller.
type Timeline struct {
	Suite       string   `json:"suite"` // which code was recorded
	Name        string   `json:"name"`
	Title       string   `json:"title"`       // for people
	Determinism string   `json:"determinism"` // exact, aggregate or varies
	Notes       []string `json:"notes,omitempty"`
	Events      []Event  `json:"events"`

	unknown           []string // fields that this package does not know
	logsSendsToSilent bool     // what was sent to a silent controller was recorded
}

// Event is something that was done to the code or seen of it. A field without a value was not recorded, and is not
// compared.
type Event struct {
	Ms         float64 `json:"ms"`                   // virtual time since the registry started
	Event      string  `json:"event"`                // its kind
	What       string  `json:"what,omitempty"`       // the action, the reply, or a change of state as "from->to"
	Controller int     `json:"controller,omitempty"` // 1 to 9
	Service    string  `json:"service,omitempty"`
	Listener   string  `json:"listener,omitempty"` // of a bind
	Replaces   bool    `json:"replaces,omitempty"` // a bind takes the place of another
	Term       string  `json:"term,omitempty"`     // T1; of removes also T1,T2
	Request    int     `json:"request,omitempty"`  // the number of a create or remove, from 1
	Why        string  `json:"why,omitempty"`      // the reason for a change of state
	Count      int     `json:"count,omitempty"`    // services, terminators, or the size of the limiter's window
	IntervalMs float64 `json:"apart,omitempty"`    // between services, or since a silent controller answered

	Answer    *Answer        `json:"answer,omitempty"` // how requests are answered from now on
	Dials     string         `json:"dials,omitempty"`  // from now on, to an unreachable controller: refused or unanswered
	Internals map[string]any `json:"inside,omitempty"` // what was seen inside the router: {"established": 3}

	Detail string `json:"detail,omitempty"` // version 0: everything above, in words; since then a remark

	Line          int    `json:"-"`
	notUnderstood string // why this event was not understood
	// inferred marks an action that is not in the file but follows from its events.
	inferred bool
}

// Meta is where the timelines of a file come from.
type Meta struct {
	Head        string   `json:"head,omitempty"`
	V2          string   `json:"v2,omitempty"`
	Deps        string   `json:"deps,omitempty"`
	Method      string   `json:"method,omitempty"`
	Conventions []string `json:"conventions,omitempty"`
}

// File is a file of timelines.
type File struct {
	Name      string     `json:"-"`
	Version   int        `json:"version"`
	Meta      Meta       `json:"meta"`
	Timelines []Timeline `json:"scripts"`
}

// Kinds of events that matter most.
const (
	action     = "action"
	createSent = "create-sent"
	removeSent = "remove-sent"
	state      = "state"
)

// has reports whether a timeline has an event of a kind, in which one of some things happens if any are given.
func (t *Timeline) has(kind string, what ...string) bool {
	return slices.ContainsFunc(t.Events, func(e Event) bool {
		return e.Event == kind && (len(what) == 0 || slices.Contains(what, e.What))
	})
}

// hasAt reports whether something happened in a millisecond.
func (t *Timeline) hasAt(ms float64, kind, what string) bool {
	return slices.ContainsFunc(t.Events, func(e Event) bool { return e.Ms == ms && e.Event == kind && e.What == what })
}

// legacy reports whether the timeline was recorded from a legacy release; see suite.
func (t *Timeline) legacy() bool {
	s, _ := suiteOf(t.Suite)
	return s.legacy
}

// controllerOrFirst returns the controller that the event names, or c1 if it names none.
func (e *Event) controllerOrFirst() sim.NodeID { return sim.NodeID(max(e.Controller, 1)) }

// isInspectRequest reports whether the router asked an SDK if it still listens.
func (e *Event) isInspectRequest() bool { return e.Event == "to-sdk" && e.What == "ConnInspectRequest" }

// hasReason reports whether OpenZiti logged the reason that the model calls code.
func (e *Event) hasReason(code model.Code) bool {
	return canonicalReason(e.Why, 0) == canonicalReason("", code)
}

// hasReplies reports whether replies were recorded. A request without one then got none.
func (t *Timeline) hasReplies() bool { return t.has("create-reply") || t.has("remove-reply") }

// eventOrder returns the indexes of the events in the order in which to schedule them. That is the file's order.
// If connectsFirst is set, the connect actions of each millisecond are moved to its front, sorted by controller.
func (t *Timeline) eventOrder(connectsFirst bool) []int {
	order := make([]int, len(t.Events))
	for i := range order {
		order[i] = i
	}
	rank := func(e *Event) int {
		if e.Event == action && e.What == "connect" {
			return e.Controller
		}
		return ctrlMax + 1
	}
	if connectsFirst {
		slices.SortStableFunc(order, func(a, b int) int {
			x, y := &t.Events[a], &t.Events[b]
			return cmp.Or(cmp.Compare(x.Ms, y.Ms), cmp.Compare(rank(x), rank(y)))
		})
	}
	return order
}

// end is the millisecond in which the recording ended. What it lacks there came too late.
func (t *Timeline) end() int64 { return int64(t.Events[len(t.Events)-1].Ms) }
