package linear

import (
	"cmp"
	"slices"
	"strings"

	"gyre/checker/internal/scope"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// causes tracks what can explain the delete of a terminator: the faults, commands and edits that reach it.
//
// Of the causes that arrive between two writes of a terminator, only the last two can make a difference. So only those
// of each scope are kept, and a fault costs the same however many terminators there are.
type causes struct {
	cluster   scope.Cluster
	listeners ledger.Listeners
	arrived   map[scope.Scope]lastTwo
	// reached narrows the scope of a fault: see WatchReach.
	// narrowed is the last fault that it has narrowed.
	reached  func(s scope.Scope, node, peer sim.NodeID) []scope.Scope
	narrowed Mark
	lasting  lastingFaults

	// edits has the changes of what routers host, in the order of the log. They are in transit until a router hears of
	// them. A program does not depend on that, so they arrive at its terminators when they are applied, too.
	edits        map[scope.Scope][]cause
	appliedEdits map[scope.Scope]lastTwo
	// policies has all changes that concern each router, in the order of the log. Those at 0 concern all routers.
	policies [][]policyChange
	readers  []policyReader // by node
	// revoked has the hosts and services whose policies permit no row. A program may find that out only minutes later.
	revoked map[scope.Scope]bool
	// opened counts the listeners that a program has opened, and of which a router has not yet heard.
	opened map[scope.Scope]int
	// halfOpen counts the connections that a program has lost, and whose router has not yet noticed that.
	halfOpen  map[scope.Scope]int
	routersOf map[sim.NodeID][]sim.NodeID // by program: where it has ever listened
}

// A cause is a fault, a command or a change. The times in its Mark are those of its call.
type cause struct {
	Mark
	edit uint64 // its log index, if it is one of causes.edits
}

// An arrival is the moment at which a cause reaches a terminator. Only an edit is called before that.
type arrival struct {
	cause
	at   int64
	when sim.Time
	// firstEdit is the lowest log index that has arrived with an edit. A router sees only the sum of these edits.
	firstEdit uint64
}

// lastTwo has the last two arrivals, the latest first.
type lastTwo [2]arrival

// add keeps one cause of each message: the newest edit, if the message has one.
func (l *lastTwo) add(a arrival) {
	for i := range l {
		switch {
		case a.at > l[i].at:
			a, l[i] = l[i], a
		case a.at == l[i].at:
			if a.edit > l[i].edit {
				l[i] = a
			}
			return
		}
	}
}

func addArrival(to map[scope.Scope]lastTwo, s scope.Scope, a arrival) {
	last := to[s]
	last.add(a)
	to[s] = last
}

// A policyChange is a log entry that changes a service or its policies.
type policyChange struct {
	cause
	index   uint64
	reaches scope.Scope
}

// A policyReader says how far a router has read the changes of policies.
type policyReader struct {
	told     uint64 // the log index up to which its present process has heard of them
	everTold uint64 // the same for any of its processes
	access   uint64 // the same for the permissions of programs, which come in a message of their own
	polls    bool   // it asks for lists of its services, and ignores the data model
}

// newCauses returns the causes of a run whose routers have IDs below nodes.
func newCauses(cfg *model.Config, nodes int) causes {
	return causes{
		cluster: scope.NewCluster(cfg), arrived: map[scope.Scope]lastTwo{},
		edits: map[scope.Scope][]cause{}, appliedEdits: map[scope.Scope]lastTwo{},
		policies: make([][]policyChange, max(1, nodes)), readers: make([]policyReader, nodes),
		revoked: map[scope.Scope]bool{}, opened: map[scope.Scope]int{}, routersOf: map[sim.NodeID][]sim.NodeID{},
		halfOpen: map[scope.Scope]int{},
	}
}

// WatchReach gives the judge a function that returns the parts of a scope that a fault of a node or a link reaches.
// Without one, a fault of a follower explains a delete of each terminator.
func (j *Judge) WatchReach(reached func(s scope.Scope, node, peer sim.NodeID) []scope.Scope) {
	j.causes.reached = reached
}

// addFault notes a fault that reaches at most s.
func (c *causes) addFault(s scope.Scope, fault Mark) {
	a := arrival{cause: cause{Mark: fault}, at: fault.At, when: fault.When}
	if c.reached == nil {
		addArrival(c.arrived, s, a)
		c.lasting.add(s, fault)
		return
	}
	for _, part := range c.reached(s, fault.Node, fault.Peer) {
		addArrival(c.arrived, part, a)
		c.lasting.add(part, fault)
	}
	if c.arrived[s][0] != a {
		c.narrowed = fault
	}
}

// ReachedLate tells the judge that the last fault of a follower has turned out to reach s.
func (j *Judge) ReachedLate(s scope.Scope) {
	fault := j.causes.narrowed
	fault.At = j.tickForCause()
	addArrival(j.causes.arrived, s, arrival{cause: cause{Mark: fault}, at: fault.At, when: j.at})
}

// noteLeader records whether a node leads, because the faults of a follower reach less.
func (c *causes) noteLeader(node sim.NodeID, leads bool) {
	if leads {
		c.cluster.Leader = node
	} else if c.cluster.Leader == node {
		c.cluster.Leader = 0
	}
}

// lastArrivals returns the last causes that have reached the terminator s.
func (c *causes) lastArrivals(s scope.Scope) (last lastTwo) {
	for enclosing := range s.Enclosing {
		for _, a := range c.arrived[enclosing] {
			last.add(a)
		}
		if s.Program != 0 {
			for _, a := range c.appliedEdits[enclosing] {
				last.add(a)
			}
		}
	}
	return last
}

// lastDisturbed returns when a cause of all terminators of s was last called, or has last arrived.
func (c *causes) lastDisturbed(s scope.Scope) (last sim.Time) {
	for enclosing := range s.Enclosing {
		last = max(last, c.arrived[enclosing][0].when, c.appliedEdits[enclosing][0].when)
	}
	return last
}

func (c *causes) reader(router sim.NodeID) policyReader {
	if int(router) >= len(c.readers) {
		return policyReader{}
	}
	return c.readers[router]
}

// nextEdit returns the oldest edit of the terminator s whose log index is at least first.
func (c *causes) nextEdit(s scope.Scope, first uint64) (next cause, ok bool) {
	for enclosing := range s.Enclosing {
		edits := c.edits[enclosing]
		i, _ := slices.BinarySearchFunc(edits, first, func(e cause, index uint64) int { return cmp.Compare(e.edit, index) })
		if i < len(edits) && (!ok || edits[i].edit < next.edit) {
			next, ok = edits[i], true
		}
	}
	return next, ok
}

// tickForCause is tick for an event that can end a cause. It leaves two times free before it, at which that cause
// returns and expires.
func (j *Judge) tickForCause() int64 {
	j.seq += 2
	return j.tick()
}

// arrivalNow returns the arrival of a cause that is called now.
func (j *Judge) arrivalNow(m Mark) arrival {
	m.At, m.When = j.tickForCause(), j.at
	return arrival{cause: cause{Mark: m}, at: m.At, when: m.When}
}

// addCause notes a cause that occurs now.
func (j *Judge) addCause(reaches scope.Scope, m Mark) {
	addArrival(j.causes.arrived, reaches, j.arrivalNow(m))
}

// commandArrived handles an operator's command to a node. A write is a cause only once it is applied.
func (j *Judge) commandArrived(node sim.NodeID, m *model.Msg) {
	if reaches, ok := j.causes.cluster.OfCommand(node, m); ok && m.Kind != model.OpEntry {
		reaches.Service = m.Service
		j.addCause(reaches, Mark{Name: commandName(m.Kind.String()), Node: node})
		j.causes.lasting.add(reaches, Mark{Name: m.Kind.String(), Node: node, When: j.at})
	}
}

// commandName returns the name that scenarios have for a kind of command.
func commandName(kind string) string { return strings.TrimPrefix(kind, "op-") }

// policyChanged handles the log entry that is being applied, which changes a service or its policies.
func (j *Judge) policyChanged(e *model.Entry) {
	c := &j.causes
	reaches := c.cluster.OfEntry(e)
	a := j.arrivalNow(Mark{Name: e.Verb.String(), Node: e.Router})
	change := policyChange{a.cause, j.index, reaches}
	if changesHosting := e.Verb != model.Allow && e.Verb != model.Deny && reaches.Program == 0; changesHosting {
		change.edit = j.index
		c.edits[reaches] = append(c.edits[reaches], change.cause)
		addArrival(c.appliedEdits, reaches, a)
	} else {
		addArrival(c.arrived, reaches, a)
	}
	routers := []sim.NodeID{reaches.Router}
	if reaches.Program != 0 {
		routers = c.routersOf[reaches.Program]
	}
	for _, router := range routers {
		c.policies[router] = append(c.policies[router], change)
	}
}

// ruleChanged handles a fact of the kind ledger.Ruled.
func (c *causes) ruleChanged(f *ledger.Fact) {
	c.revoked[c.cluster.OfService(f.Row.Service, f.Row.Router)] = f.Now.Want(0) != ledger.Wanted
}

func (c *causes) isRevoked(s scope.Scope) bool {
	return c.revoked[c.cluster.OfService(s.Service, cmp.Or(s.Program, s.Router))]
}

// policiesArrived handles a message that tells a router of its policies, and that belongs to its subscription or
// answers its poll. Only what is new to the router arrives, so a change counts once however many copies of it come.
func (j *Judge) policiesArrived(router sim.NodeID, a *answer) {
	c := &j.causes
	reader, upTo := &c.readers[router], min(a.m.Index, j.index)
	if a.m.Kind == model.ServiceList { // Its Index is a token, and no log index.
		upTo = min(a.index, j.index)
	} else if reader.polls {
		return
	}
	if upTo <= reader.told {
		return
	}
	now := j.arrivalNow(Mark{Name: "a policy reaches", Node: router})
	byIndex := func(p policyChange, index uint64) int { return cmp.Compare(p.index, index) }
	for _, changes := range [...][]policyChange{c.policies[0], c.policies[router]} {
		i, _ := slices.BinarySearchFunc(changes, reader.told+1, byIndex)
		for ; i < len(changes) && changes[i].index <= upTo; i++ {
			change, arrives := &changes[i], now
			if wasInTransit := change.edit > reader.everTold; wasInTransit {
				arrives.cause, arrives.firstEdit = change.cause, reader.everTold+1
			}
			addArrival(c.arrived, scope.Scope{Router: router, Program: change.reaches.Program, Service: change.reaches.Service},
				arrives)
		}
	}
	reader.told, reader.everTold = upTo, max(reader.everTold, upTo)
}

// permissionsArrived handles the list of the programs that may host, which a controller has sent to a router at a log
// index. A change of a permission is a cause when it is applied. If it arrives only after the next, it is one again: a
// controller that lags makes the router follow each change in turn.
func (j *Judge) permissionsArrived(router sim.NodeID, upTo uint64) {
	c := &j.causes
	reader, changes := &c.readers[router], c.policies[router]
	if upTo == noIndex || upTo <= reader.access {
		return
	}
	byIndex := func(p policyChange, index uint64) int { return cmp.Compare(p.index, index) }
	first, _ := slices.BinarySearchFunc(changes, reader.access+1, byIndex)
	end, _ := slices.BinarySearchFunc(changes, upTo+1, byIndex)
	reader.access = upTo
	for _, change := range changes[first:end] {
		s := change.reaches
		if s.Program != 0 && slices.ContainsFunc(changes[end:], func(p policyChange) bool { return p.reaches == s }) {
			s.Router = router
			j.addCause(s, Mark{Name: "an outdated policy reaches", Node: router})
		}
	}
}

// listenerChanged handles a program's note that it has opened or closed a listener.
func (j *Judge) listenerChanged(program sim.NodeID, note *model.Msg) {
	c, listener, name := &j.causes, scope.OfListener(program, note), "unlisten"
	c.listeners.Listen(program, note)
	if note.Flags&model.On != 0 {
		name = "listen"
		c.opened[listener]++
		if !slices.Contains(c.routersOf[program], listener.Router) {
			c.routersOf[program] = append(c.routersOf[program], listener.Router)
		}
	}
	j.addCause(listener, Mark{Name: name, Node: program})
}

// bindArrived handles a program's request that a router host for it. Only one for each new listener is a cause.
func (j *Judge) bindArrived(listener scope.Scope) {
	if j.causes.opened[listener] > 0 {
		j.causes.opened[listener]--
		j.addCause(listener, Mark{Name: "a new listener reaches", Node: listener.Router})
	}
}

// connectionEnded handles the end of a connection at a node. If the scenario has left that half-open at a router, the
// fault only now reaches what a program has hosted over it.
func (j *Judge) connectionEnded(node, peer sim.NodeID) {
	if link := (scope.Scope{Router: node, Program: peer}); j.causes.halfOpen[link] > 0 {
		j.causes.halfOpen[link]--
		j.addCause(link, Mark{Name: "a half-open connection ends at", Node: node})
	}
}

// programFellSilent handles a router's note about a terminator. If the router gives that up because its program does
// not answer over a connection that the scenario has left half-open, the fault only now reaches it.
func (j *Judge) programFellSilent(router sim.NodeID, note *model.Msg) {
	program, ok := j.causes.listeners.Host(note.N)
	link := scope.Scope{Router: router, Program: program}
	if ok && note.Code == model.WhyNoAnswer && j.causes.halfOpen[link] > 0 {
		j.addCause(link, Mark{Name: "a half-open connection times out at", Node: router})
	}
}
