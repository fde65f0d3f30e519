package checker

import (
	"gyre/checker/ledger"
	"gyre/checker/linear"
	"gyre/checker/verdict"
	"gyre/checker/view"
	"gyre/model"
	"gyre/sim"
)

// Checker judges one run while it happens. It implements sim.Observer[model.Msg]. It does constant work for each
// event, allocates nothing in steady state, and its memory grows with the objects of the run, not with its length.
//
// It keeps what several properties need: the state of the cluster, the causes of recent steps, and when the last
// outside event was. Each property is a type of its own: see properties.
type Checker struct {
	cfg       *model.Config
	names     *model.Names
	view      *view.View
	pasts     []past // of the rows, by position of their term
	steps     steps
	members   members
	lasso     lasso
	gossip    gossiping
	linear    *linear.Judge
	list      []property
	followers []follower // those of the list that follow the run
	event     event      // that they are told of
	spin      *noSpin    // also in the list; other properties ask it

	settled      bool
	at           sim.Time // of the newest event
	quiet        sim.Time // of the newest outside event
	outsides     uint64   // outside events so far
	reached      sim.Time // first time in the desired set since quiet, or Never
	left         sim.Time // since when something is wrong, or Never
	reactionsEnd sim.Time // until then a departure may be a reaction to the last outside event; known once settled
	deadline     sim.Time // by then the desired set must be reached; known once settled

	stirred  sim.Time     // when something last happened but heartbeats, polls and leases
	patience sim.Duration // see AtRest; known once settled

	creates, deletes, noops uint64
	lastActivity            uint64 // newest step that concerned a terminator or a process
	tried                   uint64 // how often a router began to establish a terminator
	causes                  uint64
	roots                   []uint64 // bit set of the outside events counted as causes
	started                 []uint64 // bit set of nodes that have started: the first start is no cause
}

// New returns a checker for one run of cfg. Entries of cfg.Genesis count as applied before the run.
func New(cfg *model.Config) *Checker { return NewIn(new(Memory), cfg) }

// NewIn is New with the memory of a checker whose run has ended.
func NewIn(m *Memory, cfg *model.Config) *Checker {
	c := &Checker{cfg: cfg, names: cfg.Names, reactionsEnd: sim.Never, deadline: sim.Never, reached: sim.Never,
		left: sim.Never, steps: steps{Memory: m}}
	if c.names == nil {
		c.names = &model.Names{}
	}
	c.linear = linear.New(cfg)
	c.view = view.New(cfg)
	c.members.init(cfg)
	c.list = properties(c)
	if cfg.Gossips() {
		c.list = append(c.list, gossipProperties()...)
		c.gossip.overdue = map[showed]bool{}
	}
	for _, p := range c.list {
		if f, ok := p.(follower); ok {
			c.followers = append(c.followers, f)
		}
	}
	for i := range cfg.Genesis {
		c.view.Log.Begin(&cfg.Genesis[i])
		c.tell(event{what: begun})
		c.apply(sim.Stamp{}, &cfg.Genesis[i])
	}
	c.creates, c.deletes, c.noops, c.view.Needed = 0, 0, 0, c.view.Lacking()
	return c
}

// Interest returns what a checker looks at: every input, and these effects.
func Interest() sim.Interest {
	return sim.Interest{Effects: []sim.EffectKind{sim.Send, sim.Close, sim.Reply, sim.Note, sim.Exit, sim.Refused}}
}

// Input implements sim.Observer.
func (c *Checker) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	c.noteReached()
	c.at, c.view.Now = s.At, s.At
	c.steps.add(s, in)
	if in.Kind != sim.Expire && in.Kind != sim.Work && (in.Kind != sim.Deliver || !plumbing(in.Msg.Kind)) {
		c.input(s, in)
	} else {
		c.linear.Pass(s)
	}
	if s.Cause == 0 && (in.Kind != sim.Command || in.Msg.Kind != model.OpLookup) { // a read disturbs nothing
		c.outside(s.At)
	}
}

// plumbing reports whether no property looks at a kind of message. These are most of all messages.
func plumbing(k model.Kind) bool {
	return k == model.RaftPacket || k == model.Heartbeat || k == model.HeartbeatReply
}

// input handles an input that may be news.
func (c *Checker) input(s sim.Stamp, in *sim.Input[model.Msg]) {
	c.view.Arrived(s.Node, in)
	c.linear.Input(s, in)
	switch in.Kind {
	case sim.Boot:
		c.lastActivity, c.stirred = s.Step, s.At
		c.view.Boot(s.Node)
		c.members.process(s.Node, true)
		if p := c.members.member(s.Node); p != nil {
			p.booted = s.At
		}
	case sim.Deliver:
		switch in.Msg.Kind {
		case model.CreateReply, model.RemoveReply, model.CreateRequest, model.RemoveRequest, model.ValidateRequest:
			c.delivered(s, in)
		case model.Digest, model.GossipChange:
			c.gossiped(s, in)
		case model.SDKClosed:
			c.tell(event{what: unbound, stamp: s, msg: &in.Msg, conn: in.Conn, peer: in.From})
		}
	case sim.Down:
		c.tell(event{what: hungUp, stamp: s, conn: in.Conn})
	case sim.Command:
		if in.Msg.Kind == model.OpLookup {
			return
		}
		if in.Msg.Kind == model.OpMember {
			c.members.told(&in.Msg)
		}
		c.cause(s.Root)
	}
}

// delivered handles a request or a reply that arrived.
func (c *Checker) delivered(s sim.Stamp, in *sim.Input[model.Msg]) {
	if in.Msg.Kind == model.CreateReply && in.Msg.Code == model.OK {
		if t := c.row(in.Msg.Term); t != nil && c.past(t).answer == 0 {
			c.past(t).answer = s.Step
		}
	}
	c.tell(event{what: arrived, stamp: s, msg: &in.Msg, conn: in.Conn, peer: in.From})
}

// Effect implements sim.Observer.
func (c *Checker) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	if !plumbing(e.Msg.Kind) {
		c.effect(s, e)
	}
}

// effect handles an effect that may be news.
func (c *Checker) effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	m := &e.Msg
	if e.Kind == sim.Note && m.Kind != model.NoteStore {
		c.stirred = s.At
	}
	if e.Kind == sim.Note && m.Kind == model.NoteApplied {
		c.applied(s, m)
		return
	}
	c.linear.Effect(s, e)
	switch e.Kind {
	case sim.Send:
		switch m.Kind {
		case model.ValidateReply:
			c.tell(event{what: hungUp, stamp: s, conn: e.Conn}) // the question is answered
		case model.CreateRequest:
			c.tell(event{what: sent, stamp: s, msg: m})
		case model.SDKBind:
			c.tell(event{what: bound, stamp: s, msg: m, conn: e.Conn})
		case model.RemoveRequest:
			c.tell(event{what: sent, stamp: s, msg: m})
			eachTerm(m, func(id model.TermID) { c.decide(s, id, verdict.AskedRemove) })
		}
	case sim.Close:
		c.tell(event{what: hungUp, stamp: s, conn: e.Conn})
	case sim.Refused:
		if m.Kind == model.ValidateReply {
			c.tell(event{what: hungUp, stamp: s, conn: e.Conn})
		}
	case sim.Exit:
		c.died(s.Node)
	case sim.Note:
		c.note(s, m)
	}
}

// note handles a note of a node.
func (c *Checker) note(s sim.Stamp, m *model.Msg) {
	switch m.Kind {
	case model.NoteState:
		c.state(s, m)
	case model.NoteDrained:
		c.tell(event{what: ranked, stamp: s, msg: m})
	case model.NoteShown, model.NoteHidden:
		c.shown(s, m)
	case model.NoteStore:
		c.stored(s, m)
	case model.NoteChannel:
		c.view.Channel(s.Node, m)
	case model.NoteListener:
		if c.view.Listen(s.Node, m) {
			c.outside(s.At)
		}
	case model.NoteWhy, model.NoteSession:
		c.lastActivity = s.Step
	case model.NoteValidation:
		c.lastActivity = s.Step
		c.decide(s, m.Term, verdict.QueuedDelete)
		if t := c.row(m.Term); t != nil && c.past(t).queued.step == 0 {
			c.past(t).queued = queued{s.Step, s.At, s.Node}
		}
	case model.NoteGaveUp:
		if p := c.view.GiveUp(s.Node, m); p >= 0 {
			c.tell(event{what: gaveUp, stamp: s, msg: m, place: p})
		}
	case model.NoteRefused:
		c.tell(event{what: repeated, stamp: s, msg: m})
	case model.NoteLeader:
		c.view.Lead(s, m)
	case model.NoteRestore:
		c.members.restored(s.Node, m.Index)
		c.tell(event{what: restored, stamp: s, msg: m})
	}
}

// Event implements sim.Observer. It ignores the restart of a process that exited by itself, because that is the
// system's own doing. Commands count when they arrive (see Input), because lookups disturb nothing.
func (c *Checker) Event(at sim.Time, e sim.Outside) {
	c.linear.Event(at, e)
	if e.Kind() == sim.Restarted || e.Kind() == sim.Commanded || e.Kind() == sim.Invoked {
		return
	}
	c.noteReached()
	c.at = at
	c.view.Outside(at, e)
	if e.Kind() == sim.Crashed {
		c.died(e.Node)
	}
	if e.Kind() != sim.Started || !setBit(&c.started, uint32(e.Node)) {
		c.cause(e.Root)
	}
	c.outside(at)
}

// died handles the end of a process.
func (c *Checker) died(node sim.NodeID) {
	c.lastActivity = c.steps.newest + 1 // a crash comes between two steps
	c.tell(event{what: died, stamp: sim.Stamp{At: c.at, Node: node}})
	for i := range c.pasts {
		if c.pasts[i].queued.node == node {
			c.pasts[i].queued = queued{}
		}
	}
	c.view.Crash(node)
	c.members.process(node, false)
}

// Settle announces that no outside event will follow, so the quiet phase began at the last one. If one follows all the
// same, the quiet phase starts again.
func (c *Checker) Settle(now sim.Time) {
	c.noteReached()
	c.at = max(c.at, now)
	c.settled = true
	c.bounds()
}

// outside handles an outside event: everything that only the quiet phase can prove starts again.
func (c *Checker) outside(at sim.Time) {
	c.outsides++
	c.quiet = at
	c.reached = sim.Never
	c.lasso.reset()
	c.gossip.late = breach{}
	c.tell(event{what: outsideEvent, stamp: sim.Stamp{At: at}})
	if c.settled {
		c.bounds()
	}
}

// bounds computes when reactions must be over and when the desired set must be reached.
func (c *Checker) bounds() {
	c.reactionsEnd = c.quiet.Add(Reaction(c.cfg, c.quiet).Length)
	c.deadline = c.quiet.Add(Converge(c.cfg, c.quiet, len(c.view.Places)).Length)
	c.patience = patience(c.cfg, c.quiet)
}

// cause counts an outside event once, for the churn.
func (c *Checker) cause(root uint32) {
	if setBit(&c.roots, root) {
		c.causes++
	}
}

// setBit puts n into a bit set and reports whether it was not in it.
func setBit(set *[]uint64, n uint32) bool {
	word, bit := int(n/64), uint64(1)<<(n%64)
	for word >= len(*set) {
		*set = append(*set, 0)
	}
	fresh := (*set)[word]&bit == 0
	(*set)[word] |= bit
	return fresh
}

// noteReached runs between two events, when all effects of the first are known, and notes when the desired set is
// reached.
func (c *Checker) noteReached() {
	switch {
	case c.view.Wrong == 0:
		c.left = sim.Never
		if c.reached == sim.Never && c.view.Connected > 0 {
			c.reached = c.at
		}
	case c.left == sim.Never:
		c.left = c.at
	}
}

// rule handles a change of policy. It takes effect some time after the command that asked for it, so it is an outside
// event of its own.
func (c *Checker) rule(s sim.Stamp, f *ledger.Fact) {
	if c.view.Rule(f) && f.Was != f.Now {
		c.outside(s.At)
	}
}
