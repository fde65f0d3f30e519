// Package storm has the property no-storm.
package storm

import (
	"gyre/checker/internal/bound"
	"gyre/checker/internal/clock"
	"gyre/checker/internal/history"
	"gyre/checker/internal/phrase"
	"gyre/checker/internal/property"
	"gyre/checker/internal/scope"
	"gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

// NoStorm returns the property no-storm for one run.
func NoStorm() property.Property {
	return &noStorm{
		minLatency: sim.Duration(sim.Never), confirmations: newConfirmations(), registryChanged: map[sim.NodeID]sim.Time{},
	}
}

// noStorm counts the create and remove requests that the routers send, and what programs ask of routers in vain. Polls,
// leases and heartbeats do not count: they go on for ever by design. Confirmations count only toward the rate.
type noStorm struct {
	loops         retryLoops
	confirmations confirmations

	meters     []meter      // by router and kind of request
	peak       meter        // the second with the most requests; the limiter has to work during faults, too
	minLatency sim.Duration // the shortest time that a message took so far, or Never

	requests, gossip traffic
	registryChanged  map[sim.NodeID]sim.Time // by router
}

// traffic follows the messages that must cease once the terminators are right.
type traffic struct {
	total  uint64
	lastAt sim.Time
	late   lateMessages // of the first terminator or router that has sent one after its deadline
	// shown has those that are late even if one counts from the scenario's last step. It decides nothing, but saved
	// failures and expectations name its first.
	shown lateMessages
}

type lateMessages struct {
	property.Violation
	kind model.Kind // of the first
}

// addLate records n messages that have come after their deadline.
func (t *traffic) addLate(
	r *property.Run, e *property.Event, router sim.NodeID, n uint64, place int32, term model.TermID,
) {
	add := func(l *lateMessages) {
		if first := l.Record(e.Stamp, router, place, term); first {
			l.kind = e.Msg.Kind
		}
		l.Count += n - 1 // Record has counted one.
	}
	if !t.late.Found || t.late.Place == place && t.late.Node == router {
		add(&t.late)
	}
	repairs := bound.OneByOne(&r.Config.Params, r.View.NumPlaces())
	if !r.Clock.Settled() || !r.PastReaction(r.History.LastStep, repairs) {
		return
	}
	if t.shown.Place == property.NoPlace && place != property.NoPlace {
		t.shown = lateMessages{} // A request that names its terminator is the better example.
	}
	if !t.shown.Found || t.shown.Node == router {
		add(&t.shown)
	}
}

// mayContinue reports whether the run has ended before the deadline, while such messages were still being sent.
func (t *traffic) mayContinue(r *property.Run, limit sim.Duration) bool {
	return r.Calm() < limit && t.lastAt > r.Clock.Latest().Add(r.Calm()/2)
}

// request is a kind of request that is counted.
type request int

const (
	createRequest request = iota
	removeRequest
	routerRequestKinds // routerRequestKinds is the number of kinds that a router sends.
	bindRequest        // bindRequest is a program's request to a router.
)

func (r request) String() string { return [...]string{"create", "remove", "", "bind"}[r] }

// requestOf returns the kind of a request or of its reply.
func requestOf(m *model.Msg) request {
	if m.Kind == model.RemoveRequest || m.Kind == model.RemoveReply {
		return removeRequest
	}
	return createRequest
}

// meter counts the requests of one kind that one router sends within a second.
type meter struct {
	router sim.NodeID
	kind   request
	at     sim.Time // of the last
	count  uint64
}

func (*noStorm) Name() string { return "no-storm" }

func (x *noStorm) HasWitness() bool { return x.loops.firstLoop.Found }

// Follow watches for request storms. It passes each request, reply and bind (a program's request to host a
// service) to the rate meters and to the detector of retry loops. It also measures the lowest message latency,
// which limits how fast a well-behaved router can send (see maxRate).
func (x *noStorm) Follow(r *property.Run, e *property.Event) {
	switch e.Kind {
	case property.GossipArrived: // Periodic gossip, which continues for ever by design, is no such event.
		x.gossip.total, x.gossip.lastAt = x.gossip.total+1, r.Now()
		// A router has to pass on each change of its registry. Whether that was needed is up to other properties.
		isNews := e.Msg.Kind == model.GossipChange && r.Now().Sub(x.registryChanged[e.Peer]) <= clock.GossipInFlight
		if !isNews && r.RouterPastDeadline(e.Peer) && r.PastReaction(r.View.DisturbedAt(e.Store), 0) {
			x.gossip.addLate(r, e, e.Peer, 1, property.NoPlace, property.NoTerm)
		}
	// The router was told to host the terminator or to stop, so its next request is not a retry.
	case property.EntryNoted:
		x.registryChanged[e.Stamp.Node] = r.Now()
		if e.Msg.Code == model.WhyHost || e.Msg.Code == model.WhyClose {
			x.loops.end(e.Msg.Term)
		}
	case property.ConnectivityChanged:
		x.confirmations.reconnected[e.Peer] = r.Now()
	case property.BindSent:
		x.loops.handleBind(r, e)
	case property.BindClosed:
		x.loops.handleUnbind(r, e)
	case property.RequestSent:
		x.handleRequest(r, e)
	// The router sent msg.N more creates, which were refused and not simulated one by one.
	case property.RefusalsSkipped:
		x.count(r, e.Stamp, createRequest, uint64(e.Msg.N))
		x.checkDeadline(r, e, uint64(e.Msg.N), property.NoPlace, e.Msg.Term)
	case property.MessageArrived:
		if e.Msg.Kind == model.ValidateRequest {
			return // Only the round trips of creates and removes limit their rate.
		}
		// The cause of an arrival is the step that sent the message.
		if sent, ok := r.Causes.TimeOf(e.Stamp.Cause); ok {
			x.minLatency = min(x.minLatency, e.Stamp.At.Sub(sent))
		}
		if e.Msg.Kind == model.CreateReply || e.Msg.Kind == model.RemoveReply {
			x.loops.handleReply(e.Stamp, e.Msg)
		}
	}
}

// handleRequest checks a router's create or remove request for a tight retry loop, and counts it toward the
// router's request rate. A create that the policies forbid is not counted, because the router is right to retry it
// for ever.
func (x *noStorm) handleRequest(r *property.Run, e *property.Event) {
	s, m := e.Stamp, e.Msg
	router := r.View.Router(s.Node)
	if router < 0 {
		return
	}
	x.loops.handleRequest(r, s, m)

	// Find the router's slot for the terminator (its place), which a violation would name.
	kind, place := requestOf(m), property.NoPlace
	if kind == createRequest {
		place = r.View.Place(router, m.Service, m.N)
		if r.CreateForbidden(place) {
			return
		}
	} else if i := r.View.Term(m.Term); i >= 0 {
		place = r.View.TermAt(i).Place
	}
	const requests = 1
	x.count(r, s, kind, requests)
	if x.confirmations.add(r, s.Node, m) {
		return
	}
	for id := range history.Terms(m) {
		if i := r.View.Term(id); i >= 0 && kind == removeRequest {
			place = max(r.View.TermAt(i).Place, r.View.TermAt(i).EntryPlace)
		}
		x.checkDeadline(r, e, requests, place, id)
	}
}

// checkDeadline handles n requests about a place or, if that is not known, of a router.
func (x *noStorm) checkDeadline(r *property.Run, e *property.Event, n uint64, place int32, term model.TermID) {
	x.requests.lastAt = r.Now()
	router := e.Stamp.Node
	mustRetry := r.Clock.Obstacle(scope.Scope{Router: router}) != clock.None // No controller in its reach can write.
	isLate := place == property.NoPlace && r.RouterPastDeadline(router) ||
		place != property.NoPlace && r.PastDeadline(place)
	if isLate && !mustRetry {
		x.requests.addLate(r, e, router, n, place, term)
	}
}

// meterOf returns the meter of a router for one kind of request.
func (x *noStorm) meterOf(r *property.Run, router sim.NodeID, kind request) *meter {
	if x.meters == nil {
		x.meters = make([]meter, r.View.NumRouters()*int(routerRequestKinds))
	}
	return &x.meters[int(r.View.Router(router))*int(routerRequestKinds)+int(kind)]
}

// count adds n requests to the meter of the router that sent them in step s, and updates its peak per second.
func (x *noStorm) count(r *property.Run, s sim.Stamp, kind request, n uint64) {
	m := x.meterOf(r, s.Node, kind)
	if int64(s.At)/int64(sim.Second) != int64(m.at)/int64(sim.Second) {
		m.count = 0
	}
	*m = meter{s.Node, kind, s.At, m.count + n}
	x.requests.total += n
	if m.count > x.peak.count {
		x.peak = *m
	}
}

// maxRate returns how many requests of a kind a router can send in a second if its limiter and its pool work. A place
// in the window or the pool is free again after one round trip at the earliest, and so is a terminator that retries on
// its own.
func (x *noStorm) maxRate(r *property.Run) uint64 {
	p := &r.Config.Params
	places := uint64(p.WindowMax+p.PoolWorkers) + uint64(r.View.NumPlaces())
	return places * uint64(sim.Second/max(1, 2*min(x.minLatency, sim.Second))+2)
}

// Verdict reports three kinds of storm, in this order: a tight retry loop, a rate above what the rate limiter allows,
// and messages after the deadline for converging.
func (x *noStorm) Verdict(r *property.Run, e *property.End) verdict.Verdict {
	e.Requests, e.Confirmations = x.requests.total, x.confirmations.times
	switch {
	case x.loops.firstLoop.Found:
		return x.loops.verdict(r)
	case x.requests.total+x.gossip.total == 0:
		return verdict.Verdict{Status: verdict.NotJudged, Text: "no router ever sent a request"}
	case x.peak.count > x.maxRate(r):
		return x.describeRate(r)
	case x.requests.late.Found:
		return x.requests.describeLateRequests(r, e)
	case x.gossip.late.Found:
		return x.gossip.describeLateGossip(r, e)
	case !r.Clock.Settled():
		return verdict.Verdict{Status: verdict.Unknown, Text: "the run had no quiet phase"}
	case x.requests.mayContinue(r, e.Bound.Length):
		return r.TooShortVerdict(e, "requests were still being sent at "+phrase.Time(x.requests.lastAt))
	case x.gossip.mayContinue(r, e.Bound.Length+sim.Minute): // Digests are a minute apart.
		return r.TooShortVerdict(e, "digests or changes were still being sent at "+phrase.Time(x.gossip.lastAt))
	}
	return verdict.Verdict{Status: verdict.Holds, Text: x.describeLast(r)}
}
