package view

import (
	"slices"

	"gyre/checker/internal/scope"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// Input implements sim.Observer.
func (v *View) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	v.Now = s.At
	v.Arrived(s.Node, in)
	if in.Kind == sim.Boot {
		v.Boot(s.Node)
	}
}

// Arrived updates the view for an operator's command, a new connection or a message.
func (v *View) Arrived(node sim.NodeID, in *sim.Input[model.Msg]) {
	switch in.Kind {
	case sim.Up:
		v.reviveLink(node, in.From)
		v.markJoined(node, in.From)
		v.connected(node, in)
	case sim.Command:
		v.Told(node, &in.Msg)
		if in.Msg.Kind == model.OpCall {
			v.called(node, in.Op, in.Msg.Service)
		}
	case sim.Deliver:
		switch in.Msg.Kind {
		case model.PeerHello:
			v.peerGreeted(node, in.From, in.Msg.Aux)
		case model.RouteReply:
			v.routeAnswered(node, &in.Msg)
		case model.Subscribe, model.ListServices:
			v.askedForPolicies(node, in.From, &in.Msg)
		case model.CreateReply, model.RemoveReply:
			if v.Router(node) >= 0 {
				v.answered(node, in)
			}
		}
	default:
	}
}

// Effect implements sim.Observer. It treats an exit as a crash, and passes each kind of note to the method that
// updates that part of the cluster state.
func (v *View) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	v.Now = s.At
	v.History.Effect(s.Node, e)
	if e.Kind == sim.Exit {
		v.Crash(s.Node)
	}
	if e.Kind == sim.Send || e.Kind == sim.Refused {
		v.Sent(s.Node, e)
	}
	if e.Kind == sim.Send && e.Msg.Kind == model.CtrlAddresses {
		v.Listed(&e.Msg)
	}
	if e.Kind == sim.Reply {
		v.Replied(e)
	}
	if e.Kind != sim.Note {
		return
	}
	switch m := &e.Msg; m.Kind {
	case model.NoteApplied:
		v.CaughtUpTo(s.Node, m.Index)
		if entry := v.Log.Apply(m); entry != nil {
			v.Wrote(entry)
			v.apply()
		}
	case model.NoteShown, model.NoteHidden:
		v.applyFact(v.Show(s.Node, m))
	case model.NoteStore:
		v.Stored(s.Node, m)
	case model.NoteState:
		if i := v.Noted(s.Node, m); i >= 0 {
			v.Enter(i, s, m)
		}
	case model.NoteChannel:
		v.Channel(s.Node, m)
	case model.NoteListener:
		v.Listen(s.Node, m)
	case model.NoteValues:
		v.SetValues(s.Node, m)
	case model.NoteGaveUp:
		v.GiveUp(s.Node, m)
	case model.NoteLeader:
		v.Lead(s, m)
	}
}

// Event implements sim.Observer.
func (v *View) Event(at sim.Time, e sim.Outside) {
	v.Outside(at, e)
	if e.Kind() == sim.Crashed {
		v.Crash(e.Node)
	}
}

// Lead handles a controller's note that it became the leader or stepped down.
func (v *View) Lead(s sim.Stamp, m *model.Msg) {
	if m.Flags&model.On != 0 {
		v.dropPendingJoins(s.Node)
	}
	was := v.Leader.Node
	v.Leader.Note(s.At, s.Node, m)
	if v.Leader.Node != was {
		v.leaderChanged()
	}
}

// Begin applies an entry that was in the log before the run.
func (v *View) Begin(e *model.Entry) {
	v.Log.Begin(e)
	v.apply()
}

func (v *View) apply() {
	for _, f := range v.Log.Facts() {
		v.applyFact(f)
	}
}

// applyFact updates the view with one change of the registry: a created database row, a deleted row or a policy.
func (v *View) applyFact(f ledger.Fact) {
	switch f.Kind {
	case ledger.Created:
		v.Create(&f.Row)
	case ledger.Deleted:
		if i := v.Term(f.Row.Term); i >= 0 {
			v.Delete(i)
		}
	case ledger.Ruled:
		v.Rule(&f)
	case ledger.Renewed, ledger.Updated:
		v.Updated(f.Row.Term)
	}
}

// Create records that a terminator's row has been added to the database, and returns the terminator's index in v.Terms.
// It returns -1 if the row's router is not part of the cluster, or if gossip has delivered the row already.
//
// The row belongs to a place, a router's slot for one terminator of a service. wentWrong reports whether the place was
// in its desired state before and is not now, as when the row is a duplicate.
func (v *View) Create(row *ledger.Row) (term int32, wentWrong bool) {
	router := v.Router(row.Router)
	if router < 0 {
		return -1, false
	}
	placeIndex := v.Place(router, row.Service, row.Index)
	term = v.Term(row.Term)
	if term < 0 {
		term = v.newTerm(row.Term)
	}
	t, place := &v.Terms[term], &v.Places[placeIndex]
	if hasRow := t.Row; hasRow {
		// More controllers may list the row now, which affects who can reach it.
		v.placeChanged(t.Place)
		return -1, false
	}
	t.Row, t.Place, t.Created = true, placeIndex, row.Created
	place.Rows = append(place.Rows, term)
	v.History.AddRow(term, t.ID, placeIndex, v.Hosts(t))
	if v.Hosts(t) {
		place.Hosted++
	}
	// If the router had given up on this place, the new row shows that it is trying again.
	place.Newest, place.GaveUp = t.ID, false
	place.Creates++
	wasRight := !place.Wrong
	v.updateWrong(placeIndex)
	return term, wasRight && place.Wrong
}

// Delete removes the database row of Terms[term], unless a gossip store still lists it. It reports whether that made
// its place (a router's slot for one terminator) go from right to wrong.
func (v *View) Delete(term int32) (wentWrong bool) {
	t := &v.Terms[term]
	if !t.Row {
		return false
	}
	if v.Gossiped(t.ID) {
		v.placeChanged(t.Place)
		return false
	}
	place := &v.Places[t.Place]
	at := slices.Index(place.Rows, term)
	place.Rows = slices.Delete(place.Rows, at, at+1)
	if v.Hosts(t) {
		place.Hosted--
	}
	place.Deletes++
	delete(v.lastDeleted, place.lastDeleted)
	place.lastDeleted, v.lastDeleted[t.ID] = t.ID, t.Place
	v.History.RemoveRow(term)
	t.Row, t.Gone = false, v.Now
	wasRight := !place.Wrong
	v.updateWrong(t.Place)
	v.freeIfUnused(term)
	return wasRight && place.Wrong
}

// Rule handles a change of the policy that says how many terminators a node may host for a service. The node,
// change.Row.Router, is a router or a program with an SDK. Rule recomputes which of its terminators are wanted, and
// reports whether the node is part of the cluster.
func (v *View) Rule(change *ledger.Fact) (known bool) {
	if change.Was != change.Now {
		v.Clock.Record(v.scopes.OfService(change.Row.Service, change.Row.Router), v.Now)
	}
	if r := v.Router(change.Row.Router); r >= 0 {
		// Count is how many terminators the policy binds; Was and Now are the policy before and after.
		for n := range max(change.Was.Count, change.Now.Count) {
			v.updateWant(v.Place(r, change.Row.Service, n))
		}
		return true
	}
	if !slices.Contains(v.SDKs.Hosts, change.Row.Router) {
		return false
	}
	if change.Was != change.Now && v.Now > 0 {
		if v.programRuled == nil {
			v.programRuled = map[sim.NodeID]policyChange{}
		}
		v.programRuled[change.Row.Router] = policyChange{v.Now, v.Log.Index()}
	}
	v.updateListenerWants(change.Row.Router)
	return true
}

// Noted returns the index in v.Terms of the terminator that m is about, and adds the terminator if it is new. m is a
// router's report of a change in its registry, its own table of what it hosts. Noted returns -1 if the report should be
// ignored.
func (v *View) Noted(node sim.NodeID, m *model.Msg) int32 {
	host := v.host(node, m)
	if host < 0 {
		return -1
	}
	i := v.Term(m.Term)
	if i < 0 {
		// An unknown id that is being dropped needs no record.
		if m.State == model.Absent {
			return -1
		}
		return v.newTerm(m.Term)
	}
	// Two routers may use the same id by mistake, and only one is tracked. This router replaces the other only if it keeps
	// the id and the terminator's database row is its own.
	t := &v.Terms[i]
	heldByOther := t.Entry && t.Host != host
	takesOver := m.State != model.Absent && t.Row && v.Places[t.Place].Owner == host
	if heldByOther && !takesOver {
		return -1
	}
	return i
}

// host returns the router whose registry a note is about.
func (v *View) host(node sim.NodeID, m *model.Msg) int32 {
	if m.Router != 0 {
		node = m.Router
	}
	return v.Router(node)
}

// Enter records that a terminator has entered a new state in a router's registry, the router's own table of what it
// hosts. m is the router's report, and term is the terminator's index in v.Terms. Enter reports whether the change took
// the terminator out of the desired state, for example by leaving its database row unhosted.
func (v *View) Enter(term int32, s sim.Stamp, m *model.Msg) (wentWrong bool) {
	host, t := v.host(s.Node, m), &v.Terms[term]
	if m.Code == model.WhyReconnect {
		v.reactedToReconnect(s.Node)
	}
	t.State, t.Since = m.State, s.At
	if m.State == model.Deleting {
		t.Deleting = s.Step // when the router began to delete it
	}
	// Not every report says which service the terminator is for. m.N is its number among the router's terminators for it.
	if m.Service != 0 {
		t.EntryPlace = v.Place(host, m.Service, m.N)
	}
	wentWrong = v.setEntry(t, host, m.State)
	v.freeIfUnused(term) // forget it if it has neither a row nor an entry left
	return wentWrong
}

// setEntry records the state of terminator t in the registry of router host. If that changes whether its database
// row is hosted, it updates the counters of the row's place (router, service and index). It reports whether the
// place has thereby left the desired state.
func (v *View) setEntry(t *Term, host int32, state model.State) (wentWrong bool) {
	wasHosted := v.Hosts(t)
	if !t.Entry {
		t.boundAt = v.Now
	}
	t.Host, t.Entry = host, state != model.Absent
	t.Live = state == model.Establishing || state == model.Established
	isHosted := v.Hosts(t)
	if wasHosted == isHosted {
		return false
	}
	v.History.SetHosted(t.At, isHosted)
	p := &v.Places[t.Place]
	wasRight := !p.Wrong
	if isHosted {
		p.Hosted++
	} else {
		p.Hosted--
	}
	v.updateWrong(t.Place)
	return wasRight && p.Wrong
}

// GiveUp records that a router has abandoned a terminator. It returns the index of its place, or -1 if node is not
// a router.
func (v *View) GiveUp(node sim.NodeID, m *model.Msg) int32 {
	r := v.Router(node)
	if r < 0 {
		return -1
	}
	p := v.Place(r, m.Service, m.N)
	v.Places[p].GaveUp = true
	return p
}

// Listen handles the note m that a program with an SDK (host) has opened or closed a listener at a router. A listener
// asks for a terminator there, so Listen reports whether the set of wanted terminators has changed.
func (v *View) Listen(host sim.NodeID, m *model.Msg) (changed bool) {
	r := v.Router(m.Peer)
	isProgramsTerminator := m.N >= model.SDKIndex // lower indexes are for services that the router hosts itself
	if r < 0 || !isProgramsTerminator {
		return false
	}
	p := v.SDKs.Listen(host, m)
	changed = v.updateWant(v.Place(r, p.Service, p.Index))
	if changed {
		v.Clock.Record(scope.OfListener(host, m), v.Now)
	}
	return changed
}

// Channel handles a router's note that its control channel to a controller opened or closed, and updates
// reachability.
func (v *View) Channel(node sim.NodeID, m *model.Msg) {
	i := v.Router(node)
	if i < 0 {
		return
	}
	r := &v.Routers[i]
	wasConnected := r.Connected()
	opened := m.Flags&model.On != 0
	epoch := m.Aux // tells successive connections to the same controller apart
	if opened {
		r.openChannel(m.Peer, epoch)
		r.setKnown(v.net.bitOf(m.Peer), true)
	} else {
		r.closeChannel(m.Peer, epoch)
	}
	// Update what depends on the channels: whether one leads to a controller outside the cluster, which counts as a fault,
	// which controllers can route calls to the router, and the totals of connected routers.
	v.trackNonMemberChannel(node, m.Peer, r.To(m.Peer))
	v.updateRoutableFrom(i)
	v.updateConnected(r, wasConnected)
}

func (r *Router) channelIndex(ctl sim.NodeID) int {
	return slices.IndexFunc(r.channels, func(c channel) bool { return c.peer == ctl })
}

func (r *Router) openChannel(ctl sim.NodeID, epoch uint64) {
	if i := r.channelIndex(ctl); i >= 0 {
		r.channels[i].epoch = epoch
	} else {
		r.channels = append(r.channels, channel{ctl, epoch})
	}
}

// closeChannel removes the channel to a controller, unless epoch is that of an earlier connection. 0 is unknown.
func (r *Router) closeChannel(ctl sim.NodeID, epoch uint64) {
	if i := r.channelIndex(ctl); i >= 0 && (epoch == 0 || epoch >= r.channels[i].epoch) {
		r.channels = slices.Delete(r.channels, i, i+1)
	}
}

// updateConnected updates the cluster's totals if router r has connected or disconnected. View.Wrong counts the
// terminators that are not in the desired state, but only those of connected routers.
func (v *View) updateConnected(r *Router, wasConnected bool) {
	switch isConnected := r.Connected(); {
	case isConnected && !wasConnected:
		v.Connected++
		v.addWrong(r.Wrong)
	case wasConnected && !isConnected:
		r.Lost = v.Now
		v.releaseIdentity(r)
		v.Connected--
		v.Wrong -= r.Wrong
	default:
		return
	}
	for _, i := range r.places {
		v.placeChanged(i)
	}
}

// Noticed handles an input by which a node learns of a fault, such as a broken connection.
func (v *View) Noticed(node, peer sim.NodeID) {
	if !v.scopes.IsAmongFollowers(node, peer) {
		v.recordFault(v.scopes.OfLink(node, peer), node, peer)
	}
}
