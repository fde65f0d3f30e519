package model

import "gyre/sim"

// Kind says what a Msg is: a message between processes, a command of the operator, a record on disk, a task of a lane,
// or a note for the trace and the checker.
type Kind uint8

// The kinds of messages. R is a router and C a controller. Brackets list the fields that matter besides Kind, and
// parentheses OpenZiti's name of the message.
const (
	_ Kind = iota

	// CtrlAddresses: C->R on connect and on membership change. [Flags&IsLeader, Index=raft configuration
	// index, Body=*NodeList of controllers] (UpdateCtrlAddresses). The first one also stands for the channel's hello:
	// Flags&On is the capability of a controller with the fix for S66.
	CtrlAddresses
	// LeaderIs: C->R, sent by each controller to its routers when it becomes the leader. [Peer=leader; Index is always 0,
	// as upstream; with the fix for S02, Aux=raft term] (UpdateClusterLeader)
	LeaderIs
	// Heartbeat and HeartbeatReply: both ways. [Req echoes]
	Heartbeat
	HeartbeatReply
	// CreateRequest asks a controller to create the row of a terminator. A registry sets:
	//   - Req: a new number from Env.NextReq, which the reply repeats
	//   - Term: the id of the terminator, as from NewTermID
	//   - Service and N: Service and Index of its hosting.Key
	//   - Router: the sender; the router fills it in for a registry of your own
	//   - Token: the session of the service in ziti-1.0.0, or that of the program that hosts it with an SDK; else 0
	//   - Peer: the program that hosts the service with an SDK; else 0
	//   - Index: in the reference, the generation from NewGeneration, so that an older request is refused; else 0
	//   - Flags: with the fix for S36, On if an earlier process may have created the terminator with another id
	//   - Body: the cost, precedence and peer data, unless they are the initial ones; the router fills it in
	CreateRequest
	// CreateReply answers a CreateRequest:
	//   - Req and Term: those of the request
	//   - Code: OK if the row exists now. Busy asks to try again soon. After any other code, or without a reply,
	//     the row may exist or not
	//   - Token and Index: in ziti-1.0.0, both are the session of the terminator. With Mismatch, Index may be
	//     the other id. With the fix for S09, Index is the log index of a write that only the leader has applied
	//   - N: in a crowded cluster (Config.Crowded), the milliseconds that the request has waited for the rate limiter
	//   - Aux: in the reference, the log index of the write, or with Stale the newer generation. With some fixes of
	//     suspects, the pause before a refused create is repeated
	CreateReply
	// RemoveRequest asks a controller to delete the rows of terminators. A registry sets:
	//   - Req: a new number from Env.NextReq, which the reply repeats
	//   - Term: the id of the terminator, if there is one only
	//   - Body: a *TermList with the ids, if there are several. It must not change after it has been sent
	//   - Router: the sender; the router fills it in for a registry of your own
	//   - Flags: with the fix SkipAbsent, On if each create was confirmed, so that the leader may skip rows that are gone
	RemoveRequest
	// RemoveReply answers a RemoveRequest:
	//   - Req, Term and Body: those of the request
	//   - Code: OK if the rows are gone, and in old releases NotFound if there was none. Busy asks to try again soon.
	//     After any other code, or without a reply, the rows may exist or not
	//   - Index: with the fix for S37, the log index of a write that the controller has yet to apply itself
	//   - Aux: in the reference, the log index of the write, or with Stale the newer generation
	RemoveReply
	// ValidateRequest: C->R, "do you host these?" [Req, Body=*CheckList with markers]
	ValidateRequest
	// ValidateReply: R->C. [Req, Body=*CheckList with verdicts]
	ValidateReply
	// ValidateSessions asks a controller whether it knows the sessions of a router, in ziti-1.0.0 and with B47. Body is
	// a *TokenList with their tokens. The only answer is a SessionRemoved.
	ValidateSessions
	// SessionRemoved tells a router of sessions that a controller does not know, in ziti-1.0.0 and with B47. Body is a
	// *TokenList with their tokens, which the router passes to its registry's SessionsRemoved.
	SessionRemoved
	// ListServices: R->C, ziti-1.0.0 only. [Req, Index=last update token of that controller]
	ListServices
	// ServiceList: C->R, only when something changed since the token. [Req, Index=update token, Body=*DesiredList]
	ServiceList
	// Authenticate and its reply: R->C, ziti-1.0.0 only: create an API session. [Req; Token]
	Authenticate
	AuthenticateReply
	// Subscribe: R->C, router data model lease. [Req=subscription id, Index=model index held]
	Subscribe
	// DataState: C->R, full router data model. [Req, Index, Aux=identity version, Body=*DesiredList]
	DataState
	// ChangeSet: C->R, one change. [Req, Index, Aux=previous index, Service, N=count, Flags; Body=*DesiredList of one;
	// Code=NotFound with Flags&Identity: the identity is gone]
	ChangeSet

	// RaftPacket: C->C. [Body=*raftlog.Packet]
	RaftPacket
	// Forward: follower->leader, a command to submit. [Req, Body=*Entry] (NewLogEntry)
	Forward
	// ForwardReply: leader->follower. [Req, Code, Index; N=ms in a crowd; Term=the row that causes a Mismatch]
	ForwardReply
	// PeerHello: C->C on mesh connect. [Aux=version number]
	PeerHello

	// Commands of the operator.

	// OpEntry: submit Body=*Entry through this controller's Dispatch; reply OpDone{Code, Index}. Carries
	// policy changes and administrative deletes. Index: delete only rows that are not older than this time.
	OpEntry
	// OpLookup: which terminators does Service have, read locally; reply OpDone{N=count, Index=apply index}.
	OpLookup
	// OpConnect, OpDisconnect: a router learns of the controller Peer, or forgets it.
	OpConnect
	OpDisconnect
	// OpTransfer: the leader transfers leadership to Peer (0: any).
	OpTransfer
	// OpElect: this controller starts an election now.
	OpElect
	// OpLag: from now on the apply of each committed entry is delayed by Aux microseconds (0 ends the delay).
	OpLag
	// OpReadOnly: the mesh has a controller of another version (Flags&On), or no longer has one. As long as it has,
	// Dispatch refuses writes.
	OpReadOnly
	// OpMember: membership change: Peer joins (Flags&On; Flags&NonVoter) or leaves.
	OpMember
	// OpSnapshot: compact the log now.
	OpSnapshot
	// OpDone: the reply to an operator's command. [Code, Index, N]
	OpDone

	// Notes report changes of state. They are about the node that emits them, unless Router or Peer is set.

	// NoteApplied: this controller applied log index Index. [Index, Aux=raft term, Code, Body=*Entry]. Code is OK, or says
	// why the entry changed nothing (Duplicate, NotFound).
	NoteApplied
	// NoteState says that a terminator in a router's registry has changed its state:
	//   - Term: the id of the terminator
	//   - Service and N: Service and Index of its hosting.Key
	//   - From and State: the state before and after the change; Absent if the registry does not have it
	//   - Code: the reason, from WhyHost to WhyGaveUp, or None
	NoteState
	// NoteDesired: a router's desired set changed. [Service, N=count of terminators wanted, 0 = none]
	NoteDesired
	// NoteLeader: this controller became leader (Flags&On) or stopped being one. [Index=raft term]
	NoteLeader
	// NoteFollows: this node now believes that Peer is the leader (0 = nobody).
	NoteFollows
	// NoteChannel: this router's channel to Peer is up (Flags&On) or down. [Aux=epoch]
	NoteChannel
	// NoteResponsive: this router now considers Peer responsive (Flags&On) or unresponsive.
	NoteResponsive
	// NoteWindow: the adaptive limiter's window changed. [N=window, Aux=slots taken]
	NoteWindow
	// NoteGaveUp says that a registry has stopped asking for a terminator that it should host:
	//   - Term: the id of the terminator
	//   - Service and N: Service and Index of its hosting.Key
	NoteGaveUp
	// NoteSession says that a registry has found a session to be removed:
	//   - Token: the session
	//   - Peer: the controller that has just said so; or else Term: the terminator that was about to use the session
	//   - Code: WhySession
	NoteSession
	// NoteReestablish says that a registry sets its established terminators back to Establishing. N is how many.
	NoteReestablish
	// NoteValidation: this controller queued the delete of Term after a validation. [Term, Router, Aux=marker]
	NoteValidation
	// NoteRestore: this controller restored a snapshot up to Index. [Body=*Rows, its database from now on]
	NoteRestore
	// NoteAppended: this controller's log now ends, or was overwritten, at Index. [Index, Aux=raft term of the
	// entry, Req=chain hash of the log up to it]
	NoteAppended
	// NoteWhy: a remark for the trace only. [Code, and whatever helps]
	NoteWhy

	// Record is a record on disk. Its fields mean what the package that saves it wants.
	Record
	// Task is work that a node leaves to itself, such as the argument of a registry's Env.Queue or Env.Go. It comes back
	// unchanged, so its fields mean what the registry wants. Code and Aux usually tell its tasks apart.
	Task

	// Audit asks a controller of the reference to compare its rows of a router with the router's registry:
	//   - Req: a new number from Env.NextReq, which the reply repeats
	//   - Router: the sender
	//   - Index: the sum of Mark over the established terminators, modulo MarkSum
	Audit
	// AuditReply answers an Audit, and goes to a registry that is a hosting.Auditor:
	//   - Req: that of the request
	//   - Code: OK, or Busy if the controller knows no leader, so that its rows may be very old
	//   - Body: a *RowList with all rows of the router, or nil if the sum was the same
	//   - Index: the last log index that the controller has applied
	//   - Aux: the last log index that has changed what the router should host
	//   - Peer: the leader, if that is another controller
	AuditReply

	// OpCall: a client dials Service through this controller; reply OpDone{Code}.
	OpCall
	// Route: C->R, "lead a call to this terminator". [Req, Term; with the fix for S36 also Service, N and
	// Index=Since, as in a Check]
	Route
	// RouteReply: R->C. [Req, Term, Code: OK; NotFound: invalid terminator; Unusable; Failed, Timeout: of the program]
	RouteReply

	// NoteRefused: the router has asked for Term so many times more, and was told each time that the leader is busy.
	// See Config.Crowded. [Term, N=how many]
	NoteRefused

	// Of ziti-gossip; package gossip has the bodies.

	GossipChange  // R->C and C->C: new entries and tombstones
	GossipRepair  // C->C: the entries of a snapshot, or the answer to a round
	GossipRound   // C->C: a hash for each router
	GossipStored  // C->R: these entries have arrived
	Digest        // C->R: the keys and versions that the controller has of this router
	DigestRequest // R->C: send a digest if your hash differs [Aux=hash]
	Canary        // R->C and C->C
	CanaryReport  // C->R [Index=number of the newest canary; Flags&On: resume canaries]
	NoteShown     // this controller shows a terminator to its clients [Term, Service, N, Router]
	NoteHidden    // it no longer does [the same, Body=*Entry with the Origin and Source of the tombstone]
	NoteStore     // its store has started or changed [Index=tombstones, Aux=entries just taken]
	GossipDrain   // C->R: an operator has given these entries the precedence failed
	NoteDrained   // this controller shows Term with the precedence failed (Flags&On), or no longer does

	// TermDeleted: C->R, only with the fix for S03: an operator has deleted this terminator. [Term]
	TermDeleted

	// ListMembers: R->C, with the fix for S58: asks for a CtrlAddresses. (RequestClusterMembers)
	ListMembers

	// Of the cost, precedence and peer data of a terminator; package attr has the bodies.

	// UpdateRequest: R->C. [Req, Term, Service, N, Body=*attr.Update; Peer and Token as in a CreateRequest]
	// (UpdateTerminatorRequest, UpdateTunnelTerminatorRequest)
	UpdateRequest
	// UpdateReply: C->R. [Req, Term, Code: OK, or why it has failed; it may have been written all the same]
	UpdateReply
	// RowValues: C->R, only with the fix for S78 and in Gyre's algorithms: what the row has now, which is nothing after
	// its delete. [Term, Service, N, Body=*attr.Values or nil]
	RowValues
	// OpUpdate: a program, or the health check of a router, sets values of Service. [Service, Body=*attr.Update]
	OpUpdate
	// NoteValues: this program or router wants these values for a terminator. [Service, N, Body=*attr.Values or nil]
	NoteValues

	kindEnd // keep last
)

// Gossip reports whether this is a message of ziti-gossip.
func (k Kind) Gossip() bool { return k >= GossipChange && k <= CanaryReport || k == GossipDrain }

// Flags of a Msg.
type Flags uint8

// Flag bits.
const (
	IsLeader Flags = 1 << iota
	On
	NonVoter
	Full       // a full state, and not a change
	Identity   // the change is about the router's identity
	PostCreate // the validation follows a create, and not a connect
)

// Code is the result of a request, the outcome of a dispatch, or the reason for a change of state.
type Code uint8

// Results and outcomes (openziti/ziti controller/raft/raft.go, controller/models; HEAD).
const (
	None Code = iota
	OK
	RateLimited        // too many updates: window full, enqueue timeout, forward timeout (outcome may be unknown)
	Leaderless         // no leader known
	Other              // any other error; outcome may be unknown
	NotFound           // no such terminator, service or session
	Duplicate          // a row with the id exists
	Mismatch           // the row with the id belongs to another service or router, or the terminator has another id
	InvalidService     // service unknown here, or not bindable by the router
	AccessDenied       // the edge-router policies are missing
	Busy               // reply to a router: retry promptly
	Failed             // reply to a router: any other failure
	Timeout            // no reply in time
	TooBusy            // the send queue of the channel is full
	NoChannel          // no controller to talk to
	ReadOnly           // the mesh has mixed versions
	LeadershipLost     // the leader stepped down before the entry was committed: outcome unknown
	TransferInProgress // leadership is being transferred: not applied
	WaitIndexTimeout   // applied by the leader, but not in time by this controller

	// Reasons for a change of state in a router's registry (NoteState).
	WhyHost        // the router has to host it
	WhyClose       // the router no longer has to host it
	WhyCreated     // the controller confirmed
	WhyValidated   // a controller's validation found it
	WhyReestablish // the leader was lost, and there is one again
	WhyReconnect   // a controller (re)connected
	WhySession     // its session was removed
	WhyRemoved     // the controller confirmed the removal
	WhyReplaced    // another entry has taken the id
	WhyGaveUp      // retries ran out

	// Stale means in the reference that an operation with a newer generation was applied before. On a router's data model
	// it means that a change is missing, though the index does not show that (B57).
	Stale

	// Unusable answers a Route, with the fix for S63: the router still has the terminator, but it is closing.
	Unusable

	codeEnd // keep last
)

// State of a terminator in a router's registry.
type State uint8

// States. Releases before ziti-1.4.0 have only a created flag. It distinguishes Establishing and Established.
const (
	Absent State = iota
	Establishing
	Established
	Deleting
)

// Msg is every message, command, record, task and note of the model. It is one flat value, so that a running cluster
// allocates no memory for it. The comment of each [Kind] says which fields it uses, and for what. The others are zero.
//
// A hosting registry of your own needs four kinds. It sends [CreateRequest] and [RemoveRequest], and gets [CreateReply]
// and [RemoveReply]:
//
//	env.Send(env.ModelController(), model.Msg{
//		Kind: model.CreateRequest, Req: env.NextReq(), Term: id, Service: key.Service, N: key.Index,
//	})
//
// It may also give itself a [Task], and explain itself with [NoteState] and [NoteGaveUp]. Gyre's own registries use
// [NoteReestablish], [NoteSession], [ValidateSessions], [Audit] and [AuditReply] as well.
type Msg struct {
	Kind    Kind
	Code    Code
	Flags   Flags
	From    State  // in a NoteState, the terminator's state before the change
	State   State  // in a NoteState, the terminator's state after the change
	N       uint16 // a small number, usually the terminator's index among those of its service on the router
	Service ServiceID
	Router  sim.NodeID
	Peer    sim.NodeID // another node that the message is about, such as the leader or the host of an SDK
	Term    TermID     // a terminator, not a raft term
	Token   Token      // a session
	Req     uint64     // pairs a reply with its request
	Index   uint64     // usually an index of the raft log
	Aux     uint64     // a second number, whose meaning depends on Kind
	Body    Body
}

// Body is the variable part of a message. It is immutable from the moment the message is sent.
type Body interface {
	sim.Canonical
}

// Canon implements sim.Canonical. It writes the message to a state fingerprint, or renders it for a trace. Req and
// Index are written as counters, whose growth alone does not make a new state.
func (m Msg) Canon(c *sim.Canon) {
	c.Kind(uint64(m.Kind), m.Kind.String())
	if c.Rendering() {
		m.render(c)
		return
	}
	// Pack the small fields into one number.
	c.Int("", int64(m.Code)|int64(m.Flags)<<8|int64(m.From)<<16|int64(m.State)<<24|int64(m.N)<<32)
	c.Ref("", ClassService, uint64(m.Service))
	c.Node("", m.Router)
	c.Node("", m.Peer)
	c.Ref("", ClassTerm, uint64(m.Term))
	c.Ref("", ClassToken, uint64(m.Token))
	// A fingerprint gets a counter minus its base, so these two add 0. The digest of the run gets their values.
	c.Count("", m.Req, m.Req)
	c.Count("", m.Index, m.Index)
	c.Int("", int64(m.Aux))
	if m.Body != nil {
		m.Body.Canon(c)
	}
}

// render writes the message for a trace: the fields that are set, in the same order for all kinds. It omits the
// router if the id of the terminator names it.
func (m Msg) render(c *sim.Canon) {
	if m.Term != 0 {
		c.Ref("", ClassTerm, uint64(m.Term))
	}
	if m.Service != 0 {
		c.Ref("", ClassService, uint64(m.Service))
	}
	c.Opt(m.Kind.label(nLabels[:], "n"), int64(m.N))
	if m.From != m.State {
		c.Str("", m.From.String()+"->"+m.State.String())
	}
	if m.Router != 0 && m.Router != m.Term.Router() {
		c.Node("router", m.Router)
	}
	if m.Peer != 0 {
		c.Node(m.Kind.label(peerLabels[:], "peer"), m.Peer)
	}
	if m.Token != 0 {
		c.Ref("token", ClassToken, uint64(m.Token))
	}
	if m.Code != None {
		c.Str("", m.Code.String())
	}
	m.Flags.render(c)
	c.Opt("req", int64(m.Req))
	// Index and Aux mean different things for each kind of message, so their labels come from tables.
	switch label := m.Kind.label(indexLabels[:], "index"); {
	case m.Kind == CreateReply && m.Code == Mismatch && m.Index != 0:
		c.Ref("other", ClassTerm, m.Index)
	case label == sessionLabel && m.Index != 0:
		c.Ref(label, ClassToken, m.Index)
	default:
		c.Opt(label, int64(m.Index))
	}
	switch {
	case m.Kind == OpLag:
		c.Span("by", sim.Duration(m.Aux))
	case m.Kind == OpReadOnly:
		c.Flag("off", m.Flags&On == 0)
	default:
		c.Opt(m.Kind.label(auxLabels[:], "aux"), int64(m.Aux))
	}
	if m.Body != nil {
		m.Body.Canon(c)
	}
}

// label returns the name of a field in the traces of this kind.
func (k Kind) label(labels []string, usual string) string {
	if int(k) < len(labels) && labels[k] != "" {
		return labels[k]
	}
	return usual
}

func (f Flags) render(c *sim.Canon) {
	for i, word := range flagWords {
		c.Flag(word, f&(1<<i) != 0)
	}
}
