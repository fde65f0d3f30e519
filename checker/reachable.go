package checker

import (
	"cmp"
	"fmt"
	"strings"

	"gyre/checker/internal/clock"
	"gyre/checker/ledger"
	"gyre/checker/verdict"
	"gyre/checker/view"
	"gyre/model"
	"gyre/sim"
)

// reachable finds services that clients cannot reach for too long, at any time of the run. If the scenario sets
// reachable-within, that is the limit, and an outage counts whatever its cause.
//
// Otherwise the limit is defaultOutageLimit, and only time that nothing excuses counts: see View.Late. The property is
// then also violated if repeated events do not explain an outage (View.Persistent), or if a controller has
// permanently lost its connection to the routers of a service.
type reachable struct{}

// defaultOutageLimit is how long a service may be unreachable after an outside event.
const defaultOutageLimit = clock.OutageLimit

func (reachable) name() string { return "reachable" }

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

// verdict checks that no service was unreachable for too long. If the scenario sets the parameter
// reachable-within, every outage is compared with that limit. Otherwise only two kinds of outage count: those that
// faults and changes do not explain, and those of a controller that never reconnected to the routers.
func (reachable) verdict(c *Checker, e *endState) verdict.Verdict {
	// Find the worst outage of each kind: of any kind, while no fault was in force, and while a controller had no
	// connection to the routers. Lamps has the reachability state of each service.
	var all, inFocus, avoidable, persistent outages
	for i := range c.view.Lamps {
		service := model.ServiceID(i)
		reachability := &c.view.Lamps[i]
		if !reachability.Wanted() {
			continue
		}
		all.add(service, reachability.Outages(c.now))
		inFocus.add(service, reachability.OutagesInFocus(c.now))
		avoidable.add(service, c.view.Late(service)) // no fault was in force
		persistent.add(service, c.view.Persistent(service))
	}

	disconnected := c.outagesWithoutRouter(e)
	limit := c.cfg.Params.ReachableWithin
	hasLimit := limit > 0
	switch {
	case !all.found:
		return verdict.Verdict{Status: verdict.NotJudged, Text: "no router that was up, and knew a controller, should have " +
			"hosted anything"}
	case hasLimit && inFocus.worst.Span > limit:
		return c.outageVerdict(&inFocus, limit, "")
	case hasLimit && all.worst.Span > limit:
		v := c.outageVerdict(&all, limit, "")
		v.Early = true
		return v
	case !hasLimit && avoidable.worst.Span > defaultOutageLimit:
		return c.outageVerdict(&avoidable, defaultOutageLimit, ", although no fault prevented it")
	case !hasLimit && disconnected.found:
		return c.outageVerdict(&disconnected, defaultOutageLimit, ": no router that should host it has a control channel")
	case !hasLimit && persistent.worst.Span > 0:
		return c.outageVerdict(&persistent, defaultOutageLimit, ", although changes and faults left time for a repair")
	}
	text := "the longest outage of a service took " + formatSpan(all.worst.Span)
	if !hasLimit && all.worst.Span > defaultOutageLimit {
		text += " from " + formatTime(all.worst.From) + ", but faults and the first start of the cluster do not count " +
			"(set reachable-within=1m judges that, too)"
	}
	if allowed := cmp.Or(limit, defaultOutageLimit); all.worst.Span <= allowed && c.harm().Outage > allowed {
		text += ", but time in which all its routers or all controllers were down does not count"
	}
	return verdict.Verdict{Status: verdict.Holds, Text: text}
}

// outagesWithoutRouter returns the outages of a service whose routers have failed to connect to a controller in time.
func (c *Checker) outagesWithoutRouter(e *endState) (x outages) {
	miss, ok := c.missedDeadline(e, "reachable", c.monitor.Open("reachable", c.now, false))
	if !ok {
		return x
	}
	var list []view.Outage
	for _, l := range miss.lapses {
		if l.Service == miss.lapses[0].Service {
			list = append(list, view.Outage{From: l.Outage, Span: miss.until.Sub(l.Outage), At: l.Controller})
		}
	}
	x.add(miss.lapses[0].Service, list)
	return x
}

// outageVerdict returns the violation for a service that clients could not reach for longer than limit. suffix is
// appended to the verdict's text. If the outage lasted until slow gossip delivered a terminator, the verdict also names
// that as the cause.
func (c *Checker) outageVerdict(serviceOutages *outages, limit sim.Duration, suffix string) verdict.Verdict {
	who, outage := c.affectedClients(serviceOutages, limit)
	lastsToEnd := outage.From.Add(outage.Span) >= c.now
	text := fmt.Sprintf("%s could not reach %s for %s, from %s", who,
		c.names.Name(model.ClassService, uint64(serviceOutages.service)), formatSpan(outage.Span), formatTime(outage.From))
	if lastsToEnd {
		text += " to the end"
	}
	v := verdict.Verdict{Status: verdict.Violated, Rung: verdict.Deadline, At: outage.From.Add(limit), Length: outage.Span,
		Going: lastsToEnd, Over: !lastsToEnd, Text: text + suffix,
		Subject: verdict.Subject{Router: c.firstRouter(serviceOutages.service), Service: serviceOutages.service}}
	return c.gossip.blameIfSlow(v, serviceOutages)
}

// affectedClients names the clients that could not reach a service for longer than limit, and returns the outage
// to report. serviceOutages has one outage for the clients of each controller. If all of them exceed limit, the
// shortest is reported, because every client suffered that much. Otherwise the longest is.
func (c *Checker) affectedClients(serviceOutages *outages, limit sim.Duration) (who string, reported view.Outage) {
	var names []string
	shortest := serviceOutages.worst
	for _, outage := range serviceOutages.list {
		if outage.Span > limit {
			names = append(names, c.nodeName(outage.At)) // At is the controller.
			if outage.Span < shortest.Span {
				shortest = outage
			}
		}
	}
	if len(names) == len(c.cfg.Controllers) {
		return "clients", shortest
	}
	return "clients that ask " + strings.Join(names, " or "), serviceOutages.worst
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
