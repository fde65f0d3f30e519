package checker

import (
	"gyre/checker/verdict"
	"gyre/checker/view"
	"gyre/model"
	"gyre/sim"
)

// property judges one property of one run. Each is a type of its own, in the file that has the property's name.
type property interface {
	about() verdict.Property
	// verdict judges the run at its end. It may be called again when the run was played on.
	verdict(c *Checker, e *end) verdict.Verdict
}

// follower is a property that must see the events of the run.
type follower interface {
	follow(c *Checker, e *event)
}

// properties returns all properties, in the order of Report.Verdicts. Add a new property here.
func properties(c *Checker) []property {
	c.spin = &noSpin{top: -1}
	return []property{
		c.spin,
		converges{},
		&staysConverged{},
		noOrphan{},
		noMissing{},
		noDuplicate{},
		&noStorm{fastest: sim.Duration(sim.Never)},
		agree{},
		&replicated{},
		&noStuck{},
		&neverGivesUp{},
		&validDelete{},
		&ownDelete{},
		linearizable{},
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
		about := p.about()
		known := verdict.About(about.Name)
		about.Rank, about.Fails, about.Mark = known.Rank, known.Fails, known.Mark
		list = append(list, about)
	}
	return list
}

// event is something that properties may follow. The comments on the happenings say which fields are set.
type event struct {
	what  happening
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

// happening is the kind of an event.
type happening uint8

const (
	rowCreated   happening = iota // [term, place]
	rowDeleting                   // the row is about to be deleted [term, place, entry]
	rowDeleted                    // [term, place, entry]
	departed                      // a place went from right to wrong, but not through a policy [term, place, how]
	entryNoted                    // a router changed its registry [msg]
	gaveUp                        // a router gave up a terminator for good [place, msg]
	sent                          // a request to create or remove left its router [msg]
	repeated                      // a router was refused more often than was played: model.NoteRefused [msg]
	arrived                       // a request, a reply or a validation reached its destination [msg, conn, peer]
	bound                         // a program asked a router to host for it [msg, conn]
	unbound                       // and learned that the router does not, or no longer does [msg, conn, peer=router]
	hungUp                        // a validation was answered, or its connection is gone [conn]
	applied                       // a controller applied an entry [msg, index]
	begun                         // an entry was in the log before the run
	restored                      // a controller restored a snapshot [msg]
	showing                       // a store is about to show a terminator, or to hide it [msg]
	stored                        // a store took entries [msg]
	ranked                        // a store changed the precedence with which it shows a terminator [msg]
	died                          // a process ended
	outsideEvent                  // something came from outside
)

// tell reports an event to the followers.
func (c *Checker) tell(e event) {
	c.lastActivity, c.stirred = max(c.lastActivity, e.stamp.Step), max(c.stirred, e.stamp.At)
	c.event = e // or it would be allocated, or copied for each
	for _, f := range c.followers {
		f.follow(c, &c.event)
	}
}
