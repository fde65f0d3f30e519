package checker

import (
	"gyre/checker/verdict"
	"gyre/checker/view"
	"gyre/model"
	"gyre/sim"
)

// property checks one property of one run. Each is a type of its own, in a file of its own.
type property interface {
	// name is that of the declaration in checker/verdict/property.go.
	name() string
	// verdict checks the property at the end of the run. It may be called again after the run has continued.
	verdict(c *Checker, e *endState) verdict.Verdict
}

// follower is a property that must see the events of the run.
type follower interface {
	follow(c *Checker, e *event)
}

// witnessed is a property with violations that nothing later in the run can take back.
type witnessed interface {
	hasWitness() bool
}

// Witness returns a function that reports whether the run so far violates the named property whatever follows. It
// returns nil for a property that is decided only at the end.
func (c *Checker) Witness(name string) func() bool {
	for _, p := range c.properties {
		if w, ok := p.(witnessed); ok && p.name() == name {
			return w.hasWitness
		}
	}
	return nil
}

// properties returns new instances of the properties that every run has, in the order of Report.Verdicts. Add a
// new property here.
func properties(c *Checker) []property {
	c.spin, c.replicated, c.stuck = &noSpin{busiestPlace: noPlace}, new(replicated), new(noStuck)
	return []property{
		c.spin,
		converges{},
		&staysConverged{},
		noOrphan(),
		noMissing(),
		noDuplicate(),
		&noStorm{minLatency: sim.Duration(sim.Never), confirmations: newConfirmations()},
		agree{},
		c.replicated,
		c.stuck,
		&neverGivesUp{},
		&validDelete{},
		&ownDelete{},
		&linearizable{},
		sessionReads{},
		reachable{},
	}
}

// Properties describes the properties that every run has, in the order of Report.Verdicts.
func Properties() []verdict.Property { return describe(properties(&Checker{})) }

// AllProperties is Properties, and then those that only runs with ziti-gossip have.
func AllProperties() []verdict.Property { return append(Properties(), describe(gossipProperties())...) }

func describe(properties []property) []verdict.Property {
	var list []verdict.Property
	for _, p := range properties {
		list = append(list, verdict.About(p.name()))
	}
	return list
}

// event is something that properties may follow. The comments on the kinds say which fields are set.
type event struct {
	kind  eventKind
	how   verdict.Departure
	place int32 // position in places
	stamp sim.Stamp
	term  *view.Term
	msg   *model.Msg
	entry *model.Entry
	conn  sim.ConnID
	peer  sim.NodeID // who sent the message
	index uint64     // newest log index before an apply
}

// eventKind is the kind of an event.
type eventKind uint8

const (
	rowCreated          eventKind = iota // [term, place]
	rowDeleting                          // the row is about to be deleted [term, place, entry]
	rowDeleted                           // [term, place, entry]
	placeWentWrong                       // a place went from right to wrong, but not through a policy [term, place, how]
	entryNoted                           // a router changed its registry [msg]
	gaveUp                               // a router gave up a terminator for good [place, msg]
	requestSent                          // a request to create or remove left its router [msg]
	refusalsSkipped                      // a router had refusals that were not simulated: model.NoteRefused [msg]
	messageArrived                       // a request, a reply or a validation reached its destination [msg, conn, peer]
	bindSent                             // a program asked a router to host for it [msg, conn]
	bindClosed                           // a router refused or ended a program's bind [msg, conn, peer=router]
	validationClosed                     // a validation was answered, or its connection is gone [conn]
	applied                              // a controller applied an entry [msg, index]
	genesisApplied                       // an entry was in the log before the run
	restored                             // a controller restored a snapshot [msg]
	visibilityChanging                   // a store is about to show a terminator, or to hide it [msg]
	entriesStored                        // a store took entries [msg]
	precedenceChanged                    // a store changed the precedence with which it shows a terminator [msg]
	connectivityChanged                  // the leader changed, or the channels of a router did [peer=router or 0]
	processEnded                         // a process ended
	quietEnded                           // an outside event is about to end a quiet phase in which all reactions were over
	gossipDisturbing                     // an outside event is about to reach controllers that gossip and have no fault
	outsideEvent                         // something came from outside
	disturbed                            // and it can reach some terminators
)

// dispatch passes an event to every property that follows events, and records it as the latest activity.
func (c *Checker) dispatch(e event) {
	c.lastActivity, c.lastBusy = max(c.lastActivity, e.stamp.Step), max(c.lastBusy, e.stamp.At)
	c.event = e // Storing it in the checker avoids an allocation.
	for _, f := range c.followers {
		f.follow(c, &c.event)
	}
}
