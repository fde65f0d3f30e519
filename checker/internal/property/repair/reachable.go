package repair

import (
	"cmp"
	"slices"

	"gyre/checker/internal/clock"
	"gyre/checker/internal/liveness"
	"gyre/checker/internal/property"
	"gyre/checker/verdict"
	"gyre/checker/view"
	"gyre/model"
	"gyre/sim"
)

// Reachable returns the property reachable for one run.
func Reachable() property.Property { return new(reachable) }

// reachable finds services that clients cannot reach for too long, at any time of the run. If the scenario sets
// reachable-within, that is the limit, and an outage or a series of failed calls counts whatever its cause.
//
// Unless that limit is over a minute, it has two rows in the table of package liveness: a controller has a connected
// router for each service, and then a route to it. Those go by rows and channels. A service is also unreachable if its
// calls keep failing.
type reachable struct {
	// overdue has the moments at which gossip has brought a terminator later than a message can take.
	overdue map[appearance]bool
}

// An appearance is the moment at which a controller began to list a terminator of a service.
type appearance struct {
	service model.ServiceID
	at      sim.Time
}

func (*reachable) Name() string { return "reachable" }

// Follow remembers late gossip, so that an outage which it ends can be blamed on it.
func (x *reachable) Follow(r *property.Run, e *property.Event) {
	if e.Kind != property.VisibilityChanging || e.Msg.Kind != model.NoteShown {
		return
	}
	i := r.View.Term(e.Msg.Term)
	if i >= 0 && r.View.TermAt(i).Live && r.Now().Sub(r.View.TermAt(i).Since) > clock.GossipInFlight {
		if x.overdue == nil {
			x.overdue = map[appearance]bool{}
		}
		x.overdue[appearance{e.Msg.Service, r.Now()}] = true
	}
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

// worstOutages returns the worst of those that a function lists for each service that was ever wanted.
func worstOutages(r *property.Run, of func(model.ServiceID) []view.Outage) *outages {
	x := new(outages)
	for i := range r.View.NumLamps() {
		if r.View.Lamp(model.ServiceID(i)).Wanted() {
			x.add(model.ServiceID(i), of(model.ServiceID(i)))
		}
	}
	return x
}

func (x *reachable) Verdict(r *property.Run, _ *property.End) verdict.Verdict {
	all := worstOutages(r, func(s model.ServiceID) []view.Outage { return r.View.Lamp(s).Outages(r.Now()) })
	calls, limit := r.View.LongestFailedCalls(), r.Config.Params.ReachableWithin
	if limit > 0 {
		calls = r.View.LongestUnservedCalls()
	}
	switch {
	case !all.found:
		return verdict.Verdict{Status: verdict.NotJudged, Text: "no router that was up, and knew a controller, should have " +
			"hosted anything"}
	case limit > 0 && all.worst.Span > limit:
		return x.describeExcess(r, all, limit)
	case limit <= clock.OutageLimit && r.Deadlines.Breaches(x.Name()) != nil:
		return x.describeBreach(r)
	case calls.Span > cmp.Or(limit, clock.OutageLimit):
		return describeFailedCalls(r, calls, cmp.Or(limit, clock.OutageLimit))
	case slices.ContainsFunc(r.Deadlines.Open(x.Name(), r.Now(), false), isOwed):
		return verdict.Verdict{Status: verdict.Unknown,
			Text: "settle too short: the run ends during an outage; " + describeLongest(r, all.worst)}
	}
	return verdict.Verdict{Status: verdict.Holds, Text: describeLongest(r, all.worst)}
}

func isOwed(l liveness.Lapse) bool { return l.Excuse == nil }
