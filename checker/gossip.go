package checker

import (
	"fmt"
	"slices"

	"gyre/checker/ledger"
	"gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

// What the checker does only in runs with ziti-gossip.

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
		return p.Name == linearizable{}.about().Name || p.Name == sessionReads{}.about().Name
	})
}

// gossiping is what several properties need to know of gossip.
type gossiping struct {
	messages uint64   // changes and digests between routers and controllers
	last     sim.Time // when the newest arrived
	late     breach   // those that came when all should have been at rest
	lateKind model.Kind
	applied  uint64   // the newest step in which a controller applied an entry of the log
	changed  sim.Time // the newest change in the registry of a router
	overdue  map[showed]bool
	lag      sim.Duration // the longest that a controller lacked what a router called established
}

// showed is when a controller began to show a terminator of a service. That is overdue if its router had had it for
// longer than a message takes.
type showed struct {
	service model.ServiceID
	at      sim.Time
}

const underWay = 10 * sim.Second

// blame adds to the verdict on an outage that gossip has caused it, if an overdue terminator has ended it.
func (g *gossiping) blame(v verdict.Verdict, x *outages) verdict.Verdict {
	if g.overdue[showed{x.service, x.worst.From.Add(x.worst.Span)}] {
		v.Problem = "unshown"
		v.Text += "; the router had the terminator before gossip brought it"
	}
	return v
}

// shown handles a controller's note that it shows a terminator, or no longer does.
func (c *Checker) shown(s sim.Stamp, m *model.Msg) {
	if i := c.view.Term(m.Term); m.Kind == model.NoteShown && i >= 0 && c.view.Terms[i].Live {
		t := &c.view.Terms[i]
		if t.State == model.Established {
			c.gossip.lag = max(c.gossip.lag, s.At.Sub(max(t.Since, c.members.member(s.Node).booted)))
		}
		if s.At.Sub(t.Since) > underWay {
			c.gossip.overdue[showed{m.Service, s.At}] = true
		}
	}
	c.tell(event{what: showing, stamp: s, msg: m})
	f := c.view.Show(s.Node, m)
	if e, ok := m.Body.(*model.Entry); ok && f.Kind == ledger.Deleted {
		c.deleted(s, e, &f)
	} else if f.Kind == ledger.Created {
		c.created(s, &f)
		if s.Step == c.gossip.applied { // a policy has uncovered it: what follows comes from the log, not from this row
			c.past(c.row(m.Term)).knownCount = 0
		}
	}
}

// stored handles a controller's note on its store. The reaper alone stirs nothing up.
func (c *Checker) stored(s sim.Stamp, m *model.Msg) {
	c.view.Stored(s.Node, m)
	if m.Aux > 0 {
		c.tell(event{what: stored, stamp: s, msg: m})
	}
}

// gossiped counts a change or a digest that has arrived. Canaries and rounds go on for ever by design.
func (c *Checker) gossiped(s sim.Stamp, in *sim.Input[model.Msg]) {
	g, router := &c.gossip, max(s.Node, in.From) // routers come after controllers
	if c.view.Router(router) < 0 {
		return
	}
	g.messages++
	g.last, c.stirred = s.At, s.At
	news := in.Msg.Kind == model.GossipChange && s.At.Sub(g.changed) <= underWay
	if c.settled && s.At > c.deadline && !news && g.late.note(s, router, -1, 0) {
		g.lateKind = in.Msg.Kind
	}
}

// storesRest reports whether the stores have nothing left to do.
func (c *Checker) storesRest() bool {
	if c.view.Gossip == nil {
		return true
	}
	_, dead := c.view.Tombstones()
	return dead == 0 && c.view.Gossip.Apart == sim.Never
}

// storm is the verdict of no-storm on changes and digests.
func (g *gossiping) storm(c *Checker, e *end) verdict.Verdict {
	switch rested := c.at.Sub(c.quiet); {
	case !c.settled:
		return verdict.Verdict{Status: verdict.Unknown, Text: "the run had no quiet phase"}
	case g.late.found:
		v := g.late.verdict(c, verdict.Deadline)
		v.Problem = g.lateKind.String()
		v.Text = fmt.Sprintf("digests and changes do not end: %d came more than %s after the last outside event, the "+
			"first at %s with %s and the newest at %s", g.late.count, span(e.Bound.Length), point(g.late.at),
			c.node(g.late.node), point(g.last))
		return v
	case rested < e.Bound.Length+sim.Minute && g.last > c.quiet.Add(rested/2): // digests are a minute apart
		return c.tooShort(e.Report, "digests or changes were still being sent at "+point(g.last))
	}
	return verdict.Verdict{Status: verdict.Holds, Text: "the last digest or change came at " + point(g.last)}
}

// givenUp is the verdict on a property of single answers. Gossip has no order of operations to compare them with.
func (g *gossiping) givenUp() verdict.Verdict {
	text := "gossip gives this up"
	if g.lag > 0 {
		text += fmt.Sprintf(": a controller showed a terminator %s after its router had called it established", span(g.lag))
	}
	return verdict.Verdict{Status: verdict.NotJudged, Advisory: true, Text: text}
}
