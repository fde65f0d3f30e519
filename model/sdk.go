package model

import (
	"fmt"

	"gyre/sim"
)

// Messages between SDK hosts and routers, and notes about them. Their numbers begin at sdkKinds, so that those of the
// other messages do not change when one is added.
const (
	// SDKBind: H->R, "send dials of this service to me". [Req=bind id, Service, N=listener, Token=session, Aux=listener
	// id or 0, Index=when it has logged in; Flags&Inspectable: it answers SDKInspect; Flags&Full: with a type
	// that not every router takes; Body=*attr.Values or nil] (ContentTypeBind)
	SDKBind Kind = sdkKinds + iota
	// SDKUnbind: H->R. [Req=bind id, Service, N]
	SDKUnbind
	// SDKConnected: R->H, the bind was accepted. [Req=bind id] (StateConnected)
	SDKConnected
	// SDKBindSuccess: R->H, the terminator is established. [Req=bind id]
	SDKBindSuccess
	// SDKClosed: R->H, the bind has ended. [Req=bind id, Code=why; Flags&StartOver: do not bind again with this session]
	// (StateClosed)
	SDKClosed
	// SDKInspect and SDKInspected: R->H and back, "do you listen?" [Req=bind id, Aux=sequence; Flags&On: yes]
	// (ConnInspectRequest, ConnInspectResponse)
	SDKInspect
	SDKInspected
	// NoteListener: this SDK host now wants a terminator at router Peer (Flags&On), or no longer wants it. [Service,
	// N=listener; Code=why the SDK has given the listener up, which the application does not notice]
	NoteListener
	// NoteObject: a terminator object of a router changed its state. The object is not the registry's entry for its id:
	// it will replace the entry, or was replaced. [Term, Service, N, From, State, Code]
	NoteObject
	// OpBind and OpUnbind: commands of the operator to an SDK host. [Service, N, Peer=router]
	OpBind
	OpUnbind
	// SDKAccess: C->R, the SDK hosts that use this router and may bind what they host, as part of the data model. The
	// others may not. [Body=*NodeList, Index=of their last change; 0 if there was none]
	SDKAccess
	// SDKAsk: H->C, a request to the management API of a controller. [Req, Code=Ask..., Service, Token=session that the
	// host has or wants, Index=when it has logged in, in microseconds; Flags&On: it has no session yet]
	SDKAsk
	// SDKAnswer: C->H. [Req, Code: OK, Unauthorized, NotFound: no such session, InvalidService, WhyDenied: the host may
	// use no router; Token=session, Index=version of the service, Body=*NodeList of the routers that are connected to
	// this controller]
	SDKAnswer
	// SDKDial and SDKDialed: R->H and back, a call for a bind. [Req=bind id, Aux=number of the call; Code: OK, or Failed]
	SDKDial
	SDKDialed
	// SDKUpdate: H->R, a new cost or precedence. Nothing answers it. [Req=bind id, Body=*attr.Update]
	// (ContentTypeUpdateBind)
	SDKUpdate
	// OpRekey: a command to an SDK host, which makes a new key and binds again under the same listener id.
	OpRekey

	sdkKindEnd // keep last
	sdkKinds   = 128
)

// Reasons for a change of state of a terminator that an SDK hosts.
const (
	WhyBind         Code = sdkCodes + iota // an SDK asked for it
	WhyUnbind                              // the SDK asked to end it
	WhyChannel                             // the channel to the SDK closed
	WhyReplacing                           // it replaces the entry before it
	WhyNewer                               // a newer bind of the same listener replaced it
	WhyStaleBind                           // the entry before it has the newer bind
	WhyDuplicate                           // a newer bind of the same session and service
	WhyRefused                             // the controller refused it
	WhyNotListening                        // the SDK says that it does not listen
	WhyNoAnswer                            // the SDK did not say whether it listens
	WhyRace                                // the delete of an earlier entry with the same id also deleted its row
	WhyDenied                              // its host may no longer bind the service
	AskLogin                               // a program logs in
	AskRenewal                             // it keeps its API session alive
	AskSession                             // it wants to host, and asks through which routers
	Unauthorized                           // its API session has ended
	Malformed                              // the token of its session is from before v1.7.0
	AskServices                            // it polls its services

	sdkCodeEnd // keep last
	sdkCodes   = 128
)

// SDKBugs returns the bugs that a release always has in the hosting for SDKs. The registry of those terminators is one
// algorithm since v1.0.0, and these are its differences. Package facts has their versions.
func (r Release) SDKBugs() Switches {
	switch {
	case r < Ziti118:
		return BugsOf(B22, B30, B31, B48)
	case r < Ziti210:
		return BugsOf(B30, B31, B48)
	default:
		return Switches{}
	}
}

// OnlySDKs returns the bugs that make no difference where no program hosts with an SDK.
func OnlySDKs() Switches { return BugsOf(B31, B38, B48, B53, B54, B55) }

// Inspectable marks a bind whose SDK answers whether it listens. StartOver marks a refusal that ends the session, and
// NotRetriable one that ends the listener.
const (
	Inspectable  Flags = 1 << 6
	StartOver    Flags = 1 << 7
	NotRetriable Flags = Identity // No refusal has another use for that bit.
)

// DialWait is how long a router waits for the answer of a program to a call (Dial in router/xgress_edge/dialer.go).
const DialWait = 5 * sim.Second

// SDKIndex is the first terminator index for SDK hosts. The index of such a terminator is the number of its listener,
// which is unique in the scenario.
const SDKIndex uint16 = 1 << 15

// SDKName names the process with an SDK that has the terminators with an index, as scenarios do; false if their router
// hosts them itself. Each process has one listener.
func SDKName(index uint16) (string, bool) {
	return fmt.Sprintf("sdk%d", int(index)-int(SDKIndex)+1), index >= SDKIndex
}

// sdkSerial is set in the serial numbers of terminators that SDKs host.
const sdkSerial = 1 << 31

// NewSDKTermID is NewTermID for a terminator that an SDK hosts.
func NewSDKTermID(router sim.NodeID, life uint32, serial uint32) TermID {
	return NewTermID(router, life, serial|sdkSerial)
}

// SDK reports whether the terminator is hosted by an SDK.
func (t TermID) SDK() bool { return t&sdkSerial != 0 }

var sdkKindWords = [...]string{ //tidy:ok constant table
	"sdk-bind", "sdk-unbind", "sdk-connected", "sdk-bind-success", "sdk-closed", "sdk-inspect", "sdk-inspected",
	"listener", "object", "bind", "unbind", "sdk-access", "sdk-ask", "sdk-answer", "sdk-dial", "sdk-dialed",
	"sdk-update", "rekey",
}

var sdkCodeWords = [...]string{ //tidy:ok constant table
	"bind", "unbind", "channel-closed", "replacing", "newer-bind", "stale-bind", "duplicate", "refused", "not-listening",
	"no-answer", "race", "denied", "login", "renewal", "ask-session", "unauthorized", "malformed",
	"ask-services",
}
