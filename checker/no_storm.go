package checker

import (
	"fmt"

	"gyre/checker/internal/clock"
	"gyre/checker/internal/scope"
	"gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

// noStorm counts the create and remove requests that the routers send, and what programs ask of routers in vain. Polls,
// leases and heartbeats do not count: they go on for ever by design. Confirmations count only toward the rate.
type noStorm struct {
	meters         []meter // by router and kind of request
	hasNewRequests bool    // a request was counted since the measurement started again
	loops          retryLoops
	confirmations  confirmations
	late           lateRequests // of the first terminator or router that has sent one after its own deadline
	minLatency     sim.Duration // the shortest time that a message took so far, or Never

	// The most requests in one second before this quiet phase: the limiter has to work during faults, too.
	peak      uint64
	peakAt    sim.Time
	peakMeter int // meter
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

// meter counts the requests of one kind that one router sends.
type meter struct {
	total         uint64
	second        int64 // number of the present second
	count         uint64
	peak          uint64 // in one second of this quiet phase
	peakAt        sim.Time
	lastAt        sim.Time
	afterDeadline lateRequests // sent when the whole cluster should have converged
}

// lateRequests are requests that were sent after a deadline for converging.
type lateRequests struct {
	violation
	kind   request // of the first
	lastAt sim.Time
}

func (l *lateRequests) add(s sim.Stamp, kind request, n uint64, place int32, term model.TermID) {
	if first := l.record(s, s.Node, place, term); first {
		l.kind = kind
	}
	l.count += n - 1 // record has counted one.
	l.lastAt = s.At
}

func (l *lateRequests) verdict(c *Checker, bound *Bound) verdict.Verdict {
	v := l.violation.verdict(c, verdict.Deadline)
	if l.place == noPlace { // The terminator is not known, so name only the router.
		v.Subject = verdict.Subject{Router: l.node}
	}
	when := "at " + formatTime(l.at)
	if l.count > 1 {
		when = "the first " + when + " and the newest at " + formatTime(l.lastAt)
	}
	v.Text = fmt.Sprintf("%s sent %s more than %s after the last change or fault, %s", c.nodeName(l.node),
		count(l.count, l.kind.String()+" request"), formatSpan(bound.Length), when)
	return withBound(bound, v)
}

func (*noStorm) name() string { return "no-storm" }

func (x *noStorm) hasWitness() bool { return x.loops.firstLoop.found }

// follow watches for request storms. It passes each request, reply and bind (a program's request to host a
// service) to the rate meters and to the detector of retry loops. It also measures the lowest message latency,
// which limits how fast a well-behaved router can send (see maxRate).
func (x *noStorm) follow(c *Checker, e *event) {
	switch e.kind {
	case outsideEvent: // such as a fault, after which requests are expected again
		x.restart()
	// The router was told to host the terminator or to stop, so its next request is not a retry.
	case entryNoted:
		if e.msg.Code == model.WhyHost || e.msg.Code == model.WhyClose {
			x.loops.end(e.msg.Term)
		}
	case connectivityChanged:
		x.confirmations.reconnected[e.peer] = c.now
	case bindSent:
		x.loops.handleBind(c, e)
	case bindClosed:
		x.loops.handleUnbind(c, e)
	case requestSent:
		x.handleRequest(c, e.stamp, e.msg)
	// The router sent msg.N more creates, which were refused and not simulated one by one.
	case refusalsSkipped:
		x.count(c, e.stamp, createRequest, uint64(e.msg.N))
		x.checkDeadline(c, e.stamp, createRequest, uint64(e.msg.N), noPlace, e.msg.Term)
		x.checkOwnDeadline(c, e.stamp, createRequest, uint64(e.msg.N), noPlace, e.msg.Term)
	case messageArrived:
		if e.msg.Kind == model.ValidateRequest {
			return // Only the round trips of creates and removes limit their rate.
		}
		// The cause of an arrival is the step that sent the message.
		if from := c.steps.find(e.stamp.Cause); from != nil {
			x.minLatency = min(x.minLatency, e.stamp.At.Sub(from.at))
		}
		if e.msg.Kind == model.CreateReply || e.msg.Kind == model.RemoveReply {
			x.loops.handleReply(e.stamp, e.msg)
		}
	}
}

// restart resets the meters for a new quiet phase (the time since the last outside event), keeping their counts and the
// highest rate seen so far.
func (x *noStorm) restart() {
	if !x.hasNewRequests { // Nothing has been counted since the last reset.
		return
	}
	x.hasNewRequests = false
	for i := range x.meters {
		m := &x.meters[i]
		if m.peak > x.peak {
			x.peak, x.peakAt, x.peakMeter = m.peak, m.peakAt, i
		}
		m.peak, m.afterDeadline = 0, lateRequests{}
	}
}

// handleRequest checks a router's create or remove request for a tight retry loop, and counts it toward the
// router's request rate. A create that the policies forbid is not counted, because the router is right to retry it
// for ever.
func (x *noStorm) handleRequest(c *Checker, s sim.Stamp, m *model.Msg) {
	router := c.view.Router(s.Node)
	if router < 0 {
		return
	}
	x.loops.handleRequest(c, s, m)

	// Find the router's slot for the terminator (its place), which a violation would name.
	kind, place := requestOf(m), noPlace
	if kind == createRequest {
		place = c.view.Place(router, m.Service, m.N)
		if c.createForbidden(place) {
			return
		}
	} else if i := c.view.Term(m.Term); i >= 0 {
		place = c.view.Terms[i].Place
	}
	const requests = 1
	x.count(c, s, kind, requests)
	if x.confirmations.add(c, s.Node, m) {
		return
	}
	x.checkDeadline(c, s, kind, requests, place, m.Term)
	eachTerm(m, func(id model.TermID) {
		if i := c.view.Term(id); i >= 0 && kind == removeRequest {
			place = max(c.view.Terms[i].Place, c.view.Terms[i].EntryPlace)
		}
		x.checkOwnDeadline(c, s, kind, requests, place, id)
	})
}

// checkOwnDeadline is like checkDeadline, for the clock of the place or, if there is none, of the router.
func (x *noStorm) checkOwnDeadline(c *Checker, s sim.Stamp, kind request, n uint64, place int32, term model.TermID) {
	mustRetry := c.view.Clock.Obstacle(scope.All()) != clock.None
	if mustRetry || x.late.found && (x.late.place != place || x.late.node != s.Node) {
		return
	}
	if place == noPlace && c.routerPastDeadline(s.Node) || place != noPlace && c.pastDeadline(place) {
		x.late.add(s, kind, n, place, term)
	}
}

// meterOf returns the meter of a router for one kind of request.
func (x *noStorm) meterOf(c *Checker, router sim.NodeID, kind request) *meter {
	if x.meters == nil {
		x.meters = make([]meter, len(c.view.Routers)*int(routerRequestKinds))
	}
	return &x.meters[int(c.view.Router(router))*int(routerRequestKinds)+int(kind)]
}

// count adds n requests to the meter of the router that sent them in step s, and updates its peak per second.
func (x *noStorm) count(c *Checker, s sim.Stamp, kind request, n uint64) {
	m := x.meterOf(c, s.Node, kind)
	m.total += n
	x.hasNewRequests = true
	if second := int64(s.At) / int64(sim.Second); second != m.second {
		m.second, m.count = second, 0
	}
	m.count += n
	if m.count > m.peak {
		m.peak, m.peakAt = m.count, s.At
	}
}

// checkDeadline records a violation, about the given place and terminator, if n requests are sent in step s although
// the whole cluster should have converged.
func (x *noStorm) checkDeadline(c *Checker, s sim.Stamp, kind request, n uint64, place int32, term model.TermID) {
	m := x.meterOf(c, s.Node, kind)
	m.lastAt = s.At
	if c.faultsOver && s.At > c.deadline && c.view.Clock.Obstacle(scope.All()) == clock.None {
		m.afterDeadline.add(s, kind, n, place, term)
	}
}

// maxRate returns how many requests of a kind a router can send in a second if its limiter and its pool work. A place
// in the window or the pool is free again after one round trip at the earliest, and so is a terminator that retries on
// its own.
func (x *noStorm) maxRate(c *Checker) uint64 {
	p := &c.cfg.Params
	places := uint64(p.WindowMax+p.PoolWorkers) + uint64(len(c.view.Places))
	return places * uint64(sim.Second/max(1, 2*min(x.minLatency, sim.Second))+2)
}

func (x *noStorm) verdict(c *Checker, e *endState) verdict.Verdict {
	v := x.requestVerdict(c, e)
	if c.gossip.messages > 0 && (v.Status == verdict.Holds || v.Status == verdict.NotJudged) {
		return c.gossip.stormVerdict(c, e)
	}
	return v
}

// requestVerdict checks the routers' requests for three kinds of storm, in this order: a tight retry loop, a rate
// above what the rate limiter allows, and requests after the deadline for convergence. It also adds the number of
// requests to the report.
func (x *noStorm) requestVerdict(c *Checker, e *endState) verdict.Verdict {
	e.Confirmations = x.confirmations.times
	lastRequest := sim.Time(0)
	for i := range x.meters { // Each router has a meter for each kind of request.
		if m := &x.meters[i]; m.total > 0 {
			e.Requests += m.total
			lastRequest = max(lastRequest, m.lastAt)
		}
	}
	switch {
	case x.loops.firstLoop.found:
		return x.loops.verdict(c)
	case e.Requests == 0:
		return verdict.Verdict{Status: verdict.NotJudged, Text: "no router ever sent a request"}
	}

	busiest := x.busiestMeter()
	if v, violated := x.rateVerdict(c, busiest); violated {
		return v
	}
	return x.lateVerdict(c, e.Report, lastRequest, busiest)
}

// busiestMeter returns the index of the meter that has counted the most requests in one second since the last outside
// event, or -1 if there has been no request since then.
func (x *noStorm) busiestMeter() int {
	busiest := -1
	for i := range x.meters {
		m := &x.meters[i]
		higherPeak := busiest < 0 || m.peak > x.meters[busiest].peak
		if usedSinceLastEvent := m.peak > 0; usedSinceLastEvent && higherPeak {
			busiest = i
		}
	}
	return busiest
}

// rateVerdict returns a violation if a router has at any time sent more requests in one second than its rate limiter
// allows. busiest is the result of busiestMeter.
func (x *noStorm) rateVerdict(c *Checker, busiest int) (v verdict.Verdict, violated bool) {
	// The meters were reset at the last outside event, and x.peak is the highest rate before it. Take the higher one.
	peak, peakAt, peakMeter := x.peak, x.peakAt, x.peakMeter
	if busiest >= 0 && x.meters[busiest].peak > peak {
		peak, peakAt, peakMeter = x.meters[busiest].peak, x.meters[busiest].peakAt, busiest
	}
	if peak <= x.maxRate(c) {
		return v, false
	}
	// The index of a meter encodes its router and its kind of request.
	sender, kind := c.sender(peakMeter), request(peakMeter%int(routerRequestKinds))
	v = verdict.Verdict{Status: verdict.Violated, Rung: verdict.Witness, At: peakAt, Subject: sender,
		Text: fmt.Sprintf("%s sent %d %s requests in one second, at %s", c.nodeName(sender.Router), peak, kind,
			formatTime(peakAt))}
	v.Remark("its limiter allows %d: window %d, pool %d and %d terminators, each free again after a round trip of %s "+
		"at the earliest", x.maxRate(c), c.cfg.Params.WindowMax, c.cfg.Params.PoolWorkers, len(c.view.Places),
		formatSpan(2*x.minLatency))
	return v, true
}

// lateVerdict checks that routers stopped sending requests within the time allowed (report.Bound) after the last
// outside event, such as a fault. If the run ended before that deadline while they were still sending, the verdict is
// unknown. lastRequest is the time of the last request. busiestMeter, which is only for the text, is the index in
// x.meters of the highest rate since that event, or -1.
func (x *noStorm) lateVerdict(c *Checker, report *Report, lastRequest sim.Time, busiestMeter int) verdict.Verdict {
	// Each router has one meter for each kind of request. Report the first that has counted a late request.
	for i := range x.meters {
		if late := &x.meters[i].afterDeadline; late.found {
			return late.verdict(c, &report.Bound)
		}
	}
	switch {
	case x.late.found:
		return x.late.verdict(c, &report.Bound)
	case !c.faultsOver:
		return verdict.Verdict{Status: verdict.Unknown, Text: "the run had no quiet phase"}
	}
	quietFor := c.quietFor()
	stillSending := lastRequest > c.quietSince.Add(quietFor/2) // in the second half of the time since the event
	if quietFor < report.Bound.Length && stillSending {
		return c.tooShortVerdict(report, "requests were still being sent at "+formatTime(lastRequest))
	}
	text := "no request after the last change or fault"
	if busiestMeter >= 0 && lastRequest >= c.quietSince {
		text = fmt.Sprintf("the last request came at %s, the most in one second was %d", formatTime(lastRequest),
			x.meters[busiestMeter].peak)
	}
	if n := uint64(len(x.confirmations.times)); n > 0 {
		text += "; besides, " + count(n, "slow request") + " only confirmed what the controllers had"
	}
	return verdict.Verdict{Status: verdict.Holds, Text: text}
}

// sender returns the router of a meter as a subject.
func (c *Checker) sender(meter int) verdict.Subject {
	return verdict.Subject{Router: c.view.Routers[meter/int(routerRequestKinds)].Node}
}
