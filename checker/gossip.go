package checker

import (
	"fmt"
	"slices"

	"gyre/checker/internal/scope"
	"gyre/checker/ledger"
	"gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

// This file has the parts of the checker that only runs with ziti-gossip use.

// gossipProperties returns the properties that such a run has after the others.
func gossipProperties() []property {
	return []property{&sameView{}, &storeRests{}, &noForbidden{}, &keepsCost{}}
}

// PropertiesOf describes the properties by which runs of a release are judged.
func PropertiesOf(release model.Release) []verdict.Property {
	if release != model.ZitiGossip {
		return Properties()
	}
	return slices.DeleteFunc(AllProperties(), func(p verdict.Property) bool {
		return p.Name == linearizable{}.name() || p.Name == sessionReads{}.name()
	})
}

// gossipState holds the gossip statistics that several properties share.
type gossipState struct {
	messages           uint64              // changes and digests between routers and controllers
	lastMessageAt      sim.Time            // when the newest arrived
	afterDeadline      violation           // those that came when all should have been at rest
	lateByRouter       perPhase[violation] // those that came when their router should have been at rest
	lateKind           model.Kind
	lastApplyStep      uint64   // the newest step in which a controller applied an entry of the log
	lastRegistryChange sim.Time // the newest change in the registry of a router
	overdue            map[appearance]bool
	lag                sim.Duration // the longest that a controller lacked what a router called established
}

// appearance identifies the moment at which a controller began to list a terminator of a service. It is overdue if
// the router had had the terminator for longer than maxInFlight.
type appearance struct {
	service model.ServiceID
	at      sim.Time
}

// maxInFlight is the longest time that a gossip message is assumed to be in flight.
const maxInFlight = 10 * sim.Second

// blameIfSlow marks an outage as caused by slow gossip if it ended when an overdue terminator appeared.
func (g *gossipState) blameIfSlow(v verdict.Verdict, x *outages) verdict.Verdict {
	if g.overdue[appearance{x.service, x.worst.From.Add(x.worst.Span)}] {
		v.Problem = "unshown"
		v.Text += "; the router had the terminator before gossip brought it"
	}
	return v
}

// handleVisibility handles a controller's report that its gossip store now lists a terminator, or no longer does, and
// measures the propagation delay. With gossip, a terminator counts as created when the first controller lists it, and
// as deleted when the last one drops it.
func (c *Checker) handleVisibility(s sim.Stamp, note *model.Msg) {
	if note.Kind == model.NoteShown {
		c.measureGossipDelay(s, note)
	}
	c.dispatch(event{kind: visibilityChanging, stamp: s, msg: note})
	change := c.view.Show(s.Node, note)
	switch change.Kind {
	case ledger.Deleted:
		// The body says who deleted the terminator.
		if tombstone, ok := note.Body.(*model.Entry); ok {
			c.handleDelete(s, tombstone, &change)
		}
	case ledger.Created:
		c.handleCreate(s, &change)
		// If this step also applied a log entry, a change of policy has made the terminator visible. A later delete is then
		// due to that change, so forget the steps through which it would be traced back to the create.
		if revealedByPolicy := s.Step == c.gossip.lastApplyStep; revealedByPolicy {
			c.history(c.row(note.Term)).numCreateSteps = 0
		}
	}
}

// measureGossipDelay measures how far gossip lags behind the routers. The note m says that a controller has just
// learned of a terminator. The lag is the time since the router established that terminator, and c.gossip.lag keeps the
// longest. A terminator that the router is neither establishing nor has established is ignored.
func (c *Checker) measureGossipDelay(s sim.Stamp, m *model.Msg) {
	i := c.view.Term(m.Term)
	if i < 0 || !c.view.Terms[i].Live {
		return
	}
	t := &c.view.Terms[i]
	if t.State == model.Established {
		// The time before the controller started does not count.
		c.gossip.lag = max(c.gossip.lag, s.At.Sub(max(t.Since, c.members.member(s.Node).booted)))
	}
	// Remember a late arrival, so that an outage which ends now can be blamed on gossip.
	if s.At.Sub(t.Since) > maxInFlight {
		c.gossip.overdue[appearance{m.Service, s.At}] = true
	}
}

// handleStoreNote handles a controller's note on its gossip store. Removing tombstones alone does not count as
// activity.
func (c *Checker) handleStoreNote(s sim.Stamp, m *model.Msg) {
	c.view.Stored(s.Node, m)
	if m.Aux > 0 {
		c.dispatch(event{kind: entriesStored, stamp: s, msg: m})
	}
}

// countGossip counts a gossip message (a change or a digest) between a router and a controller. It records a violation
// if the message arrives after the deadline for convergence, and no recent change of a router's terminators explains
// it. Periodic gossip, which goes on for ever by design, is not passed to this function.
func (c *Checker) countGossip(s sim.Stamp, in *sim.Input[model.Msg]) {
	g, router := &c.gossip, max(s.Node, in.From) // Routers have higher node IDs than controllers.
	if betweenControllers := c.view.Router(router) < 0; betweenControllers {
		return
	}
	g.messages++
	g.lastMessageAt, c.lastBusy = s.At, s.At
	if own := (scope.Scope{Router: router}); c.routerPastDeadline(router) {
		if first := g.lateByRouter.of(c, own).record(s, router, noPlace, noTerm); first && !g.afterDeadline.found {
			g.lateKind = in.Msg.Kind
		}
	}
	followsRegistryChange := in.Msg.Kind == model.GossipChange && s.At.Sub(g.lastRegistryChange) <= maxInFlight
	if !c.faultsOver || s.At <= c.deadline || followsRegistryChange {
		return
	}
	if first := g.afterDeadline.record(s, router, noPlace, noTerm); first {
		g.lateKind = in.Msg.Kind
	}
}

// storesQuiescent reports whether the gossip stores agree and have no tombstones left. It is true without gossip.
func (c *Checker) storesQuiescent() bool {
	if c.view.Gossip == nil {
		return true
	}
	_, dead := c.view.Tombstones()
	return dead == 0 && c.view.Gossip.Apart == sim.Never
}

// stormVerdict checks that gossip traffic dies down, as part of the property no-storm. Changes and digests must
// stop within the time allowed (e.Bound) after the last outside event, such as a fault.
func (g *gossipState) stormVerdict(c *Checker, e *endState) verdict.Verdict {
	quietFor := c.quietFor()
	sentRecently := g.lastMessageAt > c.quietSince.Add(quietFor/2) // in the second half of the time since the event
	late := &g.afterDeadline
	for _, ofRouter := range g.lateByRouter.all(c) {
		if !late.found {
			late = ofRouter
		}
	}
	switch {
	case !c.faultsOver:
		return verdict.Verdict{Status: verdict.Unknown, Text: "the run had no quiet phase"}
	case late.found:
		v := late.verdict(c, verdict.Deadline)
		v.Problem = g.lateKind.String()
		v.Text = fmt.Sprintf("digests and changes do not end: %d came more than %s after the last change or fault, the "+
			"first at %s with %s and the newest at %s", late.count, formatSpan(e.Bound.Length),
			formatTime(late.at), c.nodeName(late.node), formatTime(g.lastMessageAt))
		return v
		// Digests are a minute apart, so a late one shows only if the run lasts a minute beyond the deadline.
	case quietFor < e.Bound.Length+sim.Minute && sentRecently:
		return c.tooShortVerdict(e.Report, "digests or changes were still being sent at "+formatTime(g.lastMessageAt))
	}
	return verdict.Verdict{Status: verdict.Holds, Text: "the last digest or change came at " + formatTime(g.lastMessageAt)}
}

// notApplicableVerdict returns the verdict for linearizability and session guarantees under gossip, which has no
// total order of operations to check answers against.
func (g *gossipState) notApplicableVerdict() verdict.Verdict {
	text := "gossip gives this up"
	if g.lag > 0 {
		text += fmt.Sprintf(": a controller showed a terminator %s after its router had called it established",
			formatSpan(g.lag))
	}
	return verdict.Verdict{Status: verdict.NotJudged, Unchecked: true, Advisory: true, Text: text}
}
