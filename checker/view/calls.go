package view

import (
	"slices"

	"gyre/checker/internal/clock"
	"gyre/model"
	"gyre/sim"
)

// This file follows the calls of clients. The rest of the view infers from rows and channels whether a call would
// succeed, and what a real call shows outranks that.

// A call is a client's dial of a service through a controller.
type call struct {
	at      sim.Time
	service model.ServiceID
	ctl     int // its position
	// host is the terminator that should serve the call: the controller has its row, and a working path to it. Without one
	// it is 0, and the rest of the view knows of the outage.
	host     model.TermID
	router   sim.NodeID   // of host
	tried    model.TermID // to which the controller has routed it, while it waits for the answer
	request  uint64       // that has asked for this route
	attempts int          // that have ended
	deadEnd  model.TermID // a terminator that has failed it, and was not healthy
	isSpent  bool         // both attempts have rightly gone to such terminators, so the controller may give up
	outcome  callOutcome
	isJudged bool

	// promised is a terminator for which the rest of the view takes the service for reachable, however recently a fault
	// has touched its path. It is 0 if there is none.
	promised model.TermID
	// isUnseenOutage means that the call has failed while that terminator stayed reachable, so no other outage has it.
	isUnseenOutage bool
}

type callOutcome uint8

const (
	callExplained callOutcome = iota // no healthy host was there, or it may yet succeed
	callSucceeded
	callFailed  // although a healthy host was there
	callExcused // the same, but faults have spoiled both attempts
)

// calls has the calls of a run, in the order of their start.
type calls struct {
	list     []call
	byOp     map[sim.OpID]int     // those without a reply
	byRoute  map[routeRequest]int // those that wait for a router
	choosing []int                // those for which a controller has yet to choose a terminator
	oldest   int                  // those before it have been judged
	// failures counts the failed attempts that may have made a terminator dearer than one that fails now.
	failures map[costedTerm]int
	// wiped has the controllers that have lost their database, and have applied no entry since.
	wiped controllers
}

// A costedTerm is a terminator as one controller sees it.
type costedTerm struct {
	ctl  int
	term model.TermID
}

type routeRequest struct {
	ctl sim.NodeID
	id  uint64
}

// called handles a call that has arrived at a controller.
func (v *View) called(ctl sim.NodeID, op sim.OpID, service model.ServiceID) {
	k, x := slices.Index(v.net.ctls, ctl), &v.calls
	if k < 0 {
		return
	}
	if x.byOp == nil {
		x.byOp, x.byRoute, x.failures = map[sim.OpID]int{}, map[routeRequest]int{}, map[costedTerm]int{}
	}
	v.judgeUnansweredCalls()
	c := call{at: v.Now, service: service, ctl: k}
	for _, place := range v.servicePlaces[service] {
		for _, row := range v.Places[place].Rows {
			t := &v.Terms[row]
			hasRow := t.Created <= v.applied[k] && !x.wiped.has(k)
			if c.host == 0 && hasRow && v.serving.has(k) && v.isHealthyFor(&c, t.ID) {
				c.host, c.router = t.ID, v.Places[place].Router
			}
			if c.promised == 0 && v.serving.has(k) && v.seemsToServe(&c, t.ID) {
				c.promised = t.ID
			}
		}
	}
	x.choosing, x.byOp[op] = append(x.choosing, len(x.list)), len(x.list)
	x.list = append(x.list, c)
}

// seemsToServe reports whether the view has taken a terminator for reachable ever since a call began.
func (v *View) seemsToServe(c *call, id model.TermID) bool {
	i := v.Term(id)
	if i < 0 || !v.Hosts(&v.Terms[i]) {
		return false
	}
	p := &v.Places[v.Terms[i].Place]
	return p.routes.reachable.has(c.ctl) && v.Routers[p.Owner].routableSince[c.ctl] <= c.at
}

// isHealthyFor reports whether a terminator can serve a call. Its path must have been undisturbed since before the
// call, for long enough that both ends of a broken connection have noticed.
func (v *View) isHealthyFor(c *call, id model.TermID) bool {
	i := v.Term(id)
	if i < 0 || !v.Hosts(&v.Terms[i]) {
		return false
	}
	p, ctl := &v.Places[v.Terms[i].Place], v.net.ctls[c.ctl]
	disturbed := max(v.Routers[p.Owner].routableSince[c.ctl], v.net.dialDisturbedAt(ctl, p.Router))
	if program, ok := v.SDKs.Host(p.Index); ok {
		disturbed = max(disturbed, v.net.dialDisturbedAt(p.Router, program))
		// A router never notices that the program has lost their connection, so a bind from before that leads nowhere.
		if lostAt, isLost := v.net.halfOpenedAt[[2]sim.NodeID{program, p.Router}]; isLost && v.Terms[i].boundAt <= lostAt {
			return false
		}
	}
	silence := v.params.HeartbeatEvery + v.params.HeartbeatCheck + v.params.CloseSilent
	return p.routes.reachable.has(c.ctl) && c.at.Sub(disturbed) > silence
}

// Rebound handles a router's report that a newer bind has taken over a terminator.
func (v *View) Rebound(id model.TermID) {
	if i := v.Term(id); i >= 0 {
		v.Terms[i].boundAt = v.Now
	}
}

// routed handles a controller's request that a router lead a call to a terminator. The request does not name its
// call, so it counts for the newest one that has no route. Without such a call, the oldest route has timed out.
func (v *View) routed(ctl sim.NodeID, m *model.Msg) {
	x := &v.calls
	row, isKnown := v.Log.Row(m.Term)
	fits := func(c *call) bool { return v.net.ctls[c.ctl] == ctl && (!isKnown || row.Service == c.service) }
	assign := func(i int) {
		x.list[i].tried, x.list[i].request, x.byRoute[routeRequest{ctl, m.Req}] = m.Term, m.Req, i
	}
	for at, i := range slices.Backward(x.choosing) {
		if fits(&x.list[i]) {
			assign(i)
			x.choosing = slices.Delete(x.choosing, at, at+1)
			return
		}
	}
	for i := x.oldest; i < len(x.list); i++ {
		if c := &x.list[i]; fits(c) && c.tried != 0 && c.attempts == 0 {
			v.endAttempt(c, model.Timeout)
			assign(i)
			return
		}
	}
}

// routeAnswered handles the answer to such a request.
func (v *View) routeAnswered(ctl sim.NodeID, m *model.Msg) {
	x := &v.calls
	if i, ok := x.byRoute[routeRequest{ctl, m.Req}]; ok {
		v.endAttempt(&x.list[i], m.Code)
		x.choosing = append(x.choosing, i)
	}
}

// endAttempt records how the route of a call has ended. A controller may try the same dead terminator twice only if the
// healthy one has failed before, and so may cost more. One such failure outweighs one such call at most.
func (v *View) endAttempt(c *call, code model.Code) {
	x, tried := &v.calls, c.tried
	delete(x.byRoute, routeRequest{v.net.ctls[c.ctl], c.request})
	c.tried, c.attempts = 0, c.attempts+1
	if code == model.OK {
		return
	}
	x.failures[costedTerm{c.ctl, tried}]++
	if v.isHealthyFor(c, tried) {
		return
	}
	c.isSpent = c.deadEnd != 0 && c.deadEnd != tried
	if host := (costedTerm{c.ctl, c.host}); c.deadEnd == tried && x.failures[host] > 0 {
		x.failures[host]--
		c.isSpent = true
	}
	c.deadEnd = tried
}

// Replied handles a node's reply to an operation, which may be a call.
func (v *View) Replied(e *sim.Effect[model.Msg]) {
	i, ok := v.calls.byOp[e.Op]
	if !ok {
		return
	}
	delete(v.calls.byOp, e.Op)
	v.calls.choosing = slices.DeleteFunc(v.calls.choosing, func(other int) bool { return other == i })
	c := &v.calls.list[i]
	if c.tried != 0 { // Its last route has timed out.
		v.endAttempt(c, e.Msg.Code)
	}
	c.isJudged = true
	v.noteUnseenOutage(c, e.Msg.Code != model.OK)
	switch {
	case e.Msg.Code == model.OK:
		c.outcome = callSucceeded
	case !v.isHealthyFor(c, c.host):
		c.outcome = callExplained
	case c.isSpent:
		c.outcome = callExcused
	default:
		c.outcome = callFailed
	}
}

// noteUnseenOutage records whether a call that has ended shows an outage that rows and channels do not.
func (v *View) noteUnseenOutage(c *call, hasFailed bool) {
	c.isUnseenOutage = hasFailed && v.seemsToServe(c, c.promised)
	if c.isUnseenOutage && c.router == 0 {
		c.router = v.Places[v.Terms[v.Term(c.promised)].Place].Router
	}
}

// judgeUnansweredCalls counts the calls as failed that have had no reply for a minute.
func (v *View) judgeUnansweredCalls() {
	x := &v.calls
	for ; x.oldest < len(x.list) && v.Now.Sub(x.list[x.oldest].at) > clock.OutageLimit; x.oldest++ {
		c := &x.list[x.oldest]
		if !c.isJudged {
			v.noteUnseenOutage(c, true)
		}
		if !c.isJudged && c.host != 0 && v.isHealthyFor(c, c.host) {
			c.outcome = callFailed
		}
	}
	x.choosing = slices.DeleteFunc(x.choosing, func(i int) bool { return i < x.oldest })
}

// FailedCalls describes calls of a service that have all failed, although a healthy host was there. Its span reaches
// from the first of them to the last.
type FailedCalls struct {
	Outage
	Service model.ServiceID
	Router  sim.NodeID // of that host
	Count   int
	IsOver  bool // a later call has succeeded
}

// LongestFailedCalls returns the longest series of such calls through one controller, between which none has succeeded.
// It leaves out the calls that faults explain.
func (v *View) LongestFailedCalls() FailedCalls {
	v.judgeUnansweredCalls()
	return v.longestSeries(func(c *call) bool { return c.outcome == callFailed }, false)
}

// LongestUnservedCalls is LongestFailedCalls without any excuse. A series may also go through several controllers, and
// its At is then 0.
func (v *View) LongestUnservedCalls() FailedCalls {
	v.judgeUnansweredCalls()
	counts := func(c *call) bool { return c.isUnseenOutage || c.outcome == callFailed || c.outcome == callExcused }
	longest := v.longestSeries(counts, false)
	if ofAll := v.longestSeries(counts, true); ofAll.Span > longest.Span {
		return ofAll
	}
	return longest
}

// longestSeries returns the longest series of calls that count, between which none has succeeded.
func (v *View) longestSeries(counts func(*call) bool, acrossControllers bool) (longest FailedCalls) {
	type client struct {
		service model.ServiceID
		ctl     sim.NodeID
	}
	series := map[client]FailedCalls{}
	for i := range v.calls.list {
		c := &v.calls.list[i]
		key := client{c.service, v.net.ctls[c.ctl]}
		if acrossControllers {
			key.ctl = 0
		}
		switch s := series[key]; {
		case c.outcome == callSucceeded:
			delete(series, key)
			longest.IsOver = longest.IsOver || key == client{longest.Service, longest.At}
		case counts(c):
			if s.Count == 0 {
				s = FailedCalls{Outage: Outage{From: c.at, At: key.ctl}, Service: c.service, Router: c.router}
			}
			s.Span, s.Count = c.at.Sub(s.From), s.Count+1
			series[key] = s
			if s.Span > longest.Span {
				longest = s
			}
		}
	}
	return longest
}

// MostFailedCalls returns all calls that have failed beside a healthy host, whether they are excused or not, for the
// service that has the most. Other calls may have succeeded between them.
func (v *View) MostFailedCalls() (most FailedCalls) {
	v.judgeUnansweredCalls()
	byService := map[model.ServiceID]FailedCalls{}
	for _, c := range v.calls.list {
		if c.outcome != callFailed && c.outcome != callExcused {
			continue
		}
		s := byService[c.service]
		if s.Count == 0 {
			s = FailedCalls{Outage: Outage{From: c.at}, Service: c.service, Router: c.router}
		}
		s.Span, s.Count = c.at.Sub(s.From), s.Count+1
		byService[c.service] = s
		if s.Count > most.Count {
			most = s
		}
	}
	return most
}
