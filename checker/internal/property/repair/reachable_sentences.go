package repair

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/checker/internal/clock"
	"gyre/checker/internal/liveness"
	"gyre/checker/internal/phrase"
	"gyre/checker/internal/property"
	"gyre/checker/verdict"
	"gyre/checker/view"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// describeExcess describes a run with an outage beyond the scenario's own limit.
func (x *reachable) describeExcess(r *property.Run, all *outages, limit sim.Duration) verdict.Verdict {
	inFocus := worstOutages(r, func(s model.ServiceID) []view.Outage { return r.View.Lamp(s).OutagesInFocus(r.Now()) })
	if inFocus.worst.Span > limit {
		return x.describe(r, inFocus, limit, "")
	}
	v := x.describe(r, all, limit, "")
	v.Early = true
	return v
}

// describeBreach describes a run that has missed a deadline, by its longest avoidable outage if it has a long one.
func (x *reachable) describeBreach(r *property.Run) verdict.Verdict {
	const limit, unprevented = clock.OutageLimit, ", although no fault prevented it"
	if late := worstOutages(r, r.View.Late); late.worst.Span > limit {
		return x.describe(r, late, limit, unprevented)
	}
	lapses, until := r.Deadlines.Breaches(x.Name())[0].Lapses, sim.Never
	isInTime := func(l liveness.Lapse) bool { return !l.Overdue }
	if open := slices.DeleteFunc(r.Deadlines.Open(x.Name(), r.Now(), false), isInTime); len(open) > 0 {
		lapses, until = open, r.Now()
	}
	first, found := lapses[0], new(outages)
	if until == sim.Never {
		until = first.Due
	}
	if first.Problem == liveness.NoRoute {
		found.add(first.Service, r.View.Lamp(first.Service).Outages(r.Now()))
		if found.worst.Span <= limit { // The service has come and gone, and was never reached.
			found.add(first.Service, []view.Outage{{From: first.Since, Span: until.Sub(first.Since), At: first.Controller}})
		}
		if first.Interrupted {
			return x.describe(r, found, limit, ", although changes and faults left time for a repair")
		}
		return x.describe(r, found, limit, unprevented)
	}
	var list []view.Outage
	for _, l := range lapses {
		if l.Service == first.Service && l.Problem == first.Problem {
			list = append(list, view.Outage{From: l.Outage, Span: until.Sub(l.Outage), At: l.Controller})
		}
	}
	found.add(first.Service, list)
	return x.describe(r, found, limit, ": no router that should host it has a control channel")
}

// describeFailedCalls describes a run in which the calls of a service have failed for longer than limit.
func describeFailedCalls(r *property.Run, calls view.FailedCalls, limit sim.Duration) verdict.Verdict {
	who := "clients"
	if calls.At != 0 {
		who += " that ask " + r.NodeName(calls.At)
	}
	text := fmt.Sprintf("%s could not reach %s for %s, from %s: %d calls failed and none succeeded, "+
		"although %s hosted it and was connected", who,
		r.Names.Name(model.ClassService, uint64(calls.Service)), phrase.Span(calls.Span), phrase.Time(calls.From),
		calls.Count, r.NodeName(calls.Router))
	return verdict.Verdict{Status: verdict.Violated, Rung: verdict.Deadline, At: calls.From.Add(limit), Length: calls.Span,
		Going: !calls.IsOver, Over: calls.IsOver, Text: text, Problem: verdict.CallsFail,
		Early:   calls.From.Add(calls.Span) < r.View.Focus(),
		Subject: verdict.Subject{Router: calls.Router, Service: calls.Service}}
}

// describeLongest describes a run in which the property holds.
func describeLongest(r *property.Run, longest view.Outage) string {
	text, limit := "the longest outage of a service took "+phrase.Span(longest.Span), r.Config.Params.ReachableWithin
	if limit == 0 && longest.Span > clock.OutageLimit {
		return text + " from " + phrase.Time(longest.From) + ", but faults and the first start of the cluster do not count " +
			"(set reachable-within=1m judges that, too)"
	}
	for o := range r.History.LongestOutages {
		if o.Length() > cmp.Or(limit, clock.OutageLimit) {
			return text + ", but time in which all its routers or all controllers were down does not count"
		}
	}
	return text
}

// describe returns the violation for a service that clients could not reach for longer than limit. suffix is
// appended to the verdict's text. If the outage lasted until slow gossip delivered a terminator, the verdict also names
// that as the cause.
func (x *reachable) describe(r *property.Run, found *outages, limit sim.Duration, suffix string) verdict.Verdict {
	who, outage := affectedClients(r, found, limit)
	lastsToEnd := outage.From.Add(outage.Span) >= r.Now()
	text := fmt.Sprintf("%s could not reach %s for %s, from %s", who,
		r.Names.Name(model.ClassService, uint64(found.service)), phrase.Span(outage.Span), phrase.Time(outage.From))
	if lastsToEnd {
		text += " to the end"
	}
	v := verdict.Verdict{Status: verdict.Violated, Rung: verdict.Deadline, At: outage.From.Add(limit), Length: outage.Span,
		Going: lastsToEnd, Over: !lastsToEnd, Text: text + suffix,
		Subject: verdict.Subject{Router: firstRouter(r, found.service), Service: found.service}}
	if x.overdue[appearance{found.service, found.worst.From.Add(found.worst.Span)}] {
		v.Problem = "unshown"
		v.Text += "; the router had the terminator before gossip brought it"
	}
	return v
}

// affectedClients names the clients that could not reach a service for longer than limit, and returns the outage
// to report. found has one outage for the clients of each controller. If all of them exceed limit, the
// shortest is reported, because every client suffered that much. Otherwise the longest is.
func affectedClients(r *property.Run, found *outages, limit sim.Duration) (who string, reported view.Outage) {
	var names []string
	shortest := found.worst
	for _, outage := range found.list {
		if outage.Span > limit {
			names = append(names, r.NodeName(outage.At)) // At is the controller.
			if outage.Span < shortest.Span {
				shortest = outage
			}
		}
	}
	if len(names) == len(r.Config.Controllers) {
		return "clients", shortest
	}
	return "clients that ask " + strings.Join(names, " or "), found.worst
}

// firstRouter returns a router that should host a service.
func firstRouter(r *property.Run, service model.ServiceID) sim.NodeID {
	for _, p := range r.View.Places {
		if p.Service == service && p.Want == ledger.Wanted {
			return p.Router
		}
	}
	return 0
}
