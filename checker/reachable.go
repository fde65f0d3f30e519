package checker

import (
	"fmt"
	"strings"

	"gyre/checker/ledger"
	"gyre/checker/verdict"
	"gyre/checker/view"
	"gyre/model"
	"gyre/sim"
)

// reachable finds services that clients cannot reach for too long, at any time of the run. How long that is, the user
// says with reachable-within. Then an outage counts whatever its cause is.
//
// If he says nothing, it is lateAfter, and only the time counts in which nothing stands in the way: see View.Late. A
// service also breaks the property if a controller has lost sight of its routers for good.
type reachable struct{}

// lateAfter is how long nobody minds that a service is out of reach after an event from outside.
const lateAfter = 1 * sim.Minute

func (reachable) about() verdict.Property {
	return verdict.Property{Name: "reachable", Mode: verdict.Always,
		Why: "while a router is up that should host a service, a call of any client reaches the program that hosts it: " +
			"always within the time that reachable-within names; without that, within a minute once no fault stands in the way"}
}

// outages is what is known of the worst outages of one service.
type outages struct {
	service model.ServiceID
	list    []view.Outage // one for each controller
	worst   view.Outage
	found   bool
}

// add takes the outages of a service, and keeps them if one is worse than those so far.
func (x *outages) add(s model.ServiceID, list []view.Outage) {
	for _, o := range list {
		x.found = true
		if o.Span > x.worst.Span {
			x.service, x.list, x.worst = s, list, o
		}
	}
}

func (reachable) verdict(c *Checker, e *end) verdict.Verdict {
	var all, late, lost outages
	for i := range c.view.Lamps {
		s := model.ServiceID(i)
		if !c.view.Lamps[i].Wanted() {
			continue
		}
		all.add(s, c.view.Lamps[i].Outages(c.at))
		late.add(s, c.view.Late(s))
		lost.add(s, c.view.Estranged(s))
	}
	within := c.cfg.Params.ReachableWithin
	switch {
	case !all.found:
		return verdict.Verdict{Status: verdict.NotJudged, Text: "no router that was up, and knew a controller, should have " +
			"hosted anything"}
	case within > 0 && all.worst.Span > within:
		return c.unreached(&all, within, "")
	case within == 0 && late.worst.Span > lateAfter:
		return c.unreached(&late, lateAfter, ", and nothing stood in the way")
	case within == 0 && lost.found && c.at.Sub(max(c.quiet, lost.worst.From)) >= e.Bound.Length:
		return c.unreached(&lost, lateAfter, ": no router that should host it has a control channel")
	}
	text := "the longest outage of a service took " + span(all.worst.Span)
	if within == 0 && all.worst.Span > lateAfter {
		text += " from " + point(all.worst.From) + ", but faults and the first start of the cluster do not count " +
			"(set reachable-within=1m judges that, too)"
	}
	return verdict.Verdict{Status: verdict.Holds, Text: text}
}

// unreached returns the verdict on an outage that took longer than it may.
func (c *Checker) unreached(x *outages, within sim.Duration, why string) verdict.Verdict {
	who, o := c.callers(x, within)
	lasts := o.From.Add(o.Span) >= c.at
	text := fmt.Sprintf("%s could not reach %s for %s, from %s", who,
		c.names.Name(model.ClassService, uint64(x.service)), span(o.Span), point(o.From))
	if lasts {
		text += " to the end"
	}
	v := verdict.Verdict{Status: verdict.Violated, Rung: verdict.Deadline, At: o.From.Add(within), Length: o.Span,
		Going: lasts, Text: text + why,
		Subject: verdict.Subject{Router: c.firstRouter(x.service), Service: x.service}}
	return c.gossip.blame(v, x)
}

// callers says whose clients had an outage, and how long it was: the longest, or what the clients of all controllers
// had.
func (c *Checker) callers(x *outages, within sim.Duration) (who string, of view.Outage) {
	var names []string
	least := x.worst
	for _, o := range x.list {
		if o.Span > within {
			names = append(names, c.node(o.At))
			if o.Span < least.Span {
				least = o
			}
		}
	}
	if len(names) == len(c.cfg.Controllers) {
		return "clients", least
	}
	return "clients that ask " + strings.Join(names, " or "), x.worst
}

// firstRouter returns a router that should host a service.
func (c *Checker) firstRouter(service model.ServiceID) sim.NodeID {
	for i := range c.view.Places {
		if p := &c.view.Places[i]; p.Service == service && p.Want == ledger.Wanted {
			return p.Router
		}
	}
	return 0
}
