package property

import (
	"gyre/checker/verdict"
	"gyre/checker/view"
	"gyre/model"
	"gyre/sim"
)

// An Event is something that properties may follow. The comments on the kinds say which fields are set.
type Event struct {
	Kind  EventKind
	How   verdict.Departure
	Place int32 // position in places
	Stamp sim.Stamp
	Term  *view.Term
	Msg   *model.Msg
	Entry *model.Entry
	Conn  sim.ConnID
	Peer  sim.NodeID // who sent the message
	Store sim.NodeID // the controller with which a router gossips
	Index uint64     // newest log index before an apply
}

// EventKind is the kind of an event.
type EventKind uint8

// The kinds.
const (
	RowCreated          EventKind = iota // [term, place]
	RowDeleting                          // the row is about to be deleted [term, place, entry]
	RowDeleted                           // [term, place, entry]
	RowUpdated                           // its values were written, perhaps unchanged [term, place, entry]
	RowRepeated                          // a create or a delete has succeeded, and changed nothing [term, place, entry]
	ValuesWanted                         // a host has set values of its terminator [msg]
	PlaceWentWrong                       // a place went from right to wrong, but not through a policy [term, place, how]
	EntryNoted                           // a router changed its registry [msg]
	GaveUp                               // a router gave up a terminator for good [place, msg]
	RequestSent                          // a request to create or remove left its router [msg]
	UpdateSent                           // a request to update a row left its router [msg]
	RefusalsSkipped                      // a router had refusals that were not simulated: model.NoteRefused [msg]
	MessageArrived                       // a request, a reply or a validation reached its destination [msg, conn, peer]
	BindSent                             // a program asked a router to host for it [msg, conn]
	BindClosed                           // a router refused or ended a program's bind [msg, conn, peer=router]
	ValidationClosed                     // a validation was answered, or its connection is gone [conn]
	Applied                              // a controller applied an entry [msg, index]
	GenesisApplied                       // an entry was in the log before the run
	Restored                             // a controller restored a snapshot [msg]
	VisibilityChanging                   // a store is about to show a terminator, or to hide it [msg]
	EntriesStored                        // a store took entries [msg]
	PrecedenceChanged                    // a store changed the precedence with which it shows a terminator [msg]
	ConnectivityChanged                  // the leader changed, or the channels of a router did [peer=router or 0]
	ProcessEnded                         // a process ended
	GossipArrived                        // a router has sent or received a change or a digest [msg, peer=router]
	EventComing                          // something is about to come from outside
	OutsideEvent                         // something came from outside
	Disturbed                            // and it can reach some terminators
)
