package linear

import (
	"fmt"

	"gyre/model"
	"gyre/sim"
)

// answer is a message in which a controller tells a router about replicated state.
type answer struct {
	by    sim.NodeID
	at    sim.Time
	index uint64 // apply index of the controller when it sent it, or noIndex
	m     *model.Msg
}

// lastTold is the newest state of an object that a router has written or been told of.
type lastTold struct {
	index uint64 // log index of the change that led to the state
	by    sim.NodeID
	at    sim.Time
	mine  bool // the router wrote it itself
	verb  verb
}

// session has what each router knows.
type session struct {
	reads      uint64
	routers    []routerSession
	touched    changes // edits of services, which concern every router
	violations violation
}

// routerSession has what one router knows.
type routerSession struct {
	policies     changes // changes of its policies in the log
	seen         lastTold
	subscription uint64    // its newest subscription; 0 if there is none
	modelIndex   uint64    // the version of its data model, by its last subscription or update; 0 if it has none
	asks         []inquiry // open questions for its policies, the newest last
	tokens       []grant

	unsubscribed bool // its newest request for a subscription could not be sent
}

// inquiry is a router's question for everything it may host, and what it knew when it asked.
type inquiry struct {
	req  uint64
	seen lastTold
}

// asksMax bounds the open questions remembered for each router.
const asksMax = 16

// trackPolicyRequest records that the router has polled for its policies or subscribed to them. A new subscription
// replaces any earlier one.
func (t *routerSession) trackPolicyRequest(request *model.Msg) {
	t.askedPolicies(request.Req)
	if request.Kind == model.Subscribe {
		t.subscription, t.unsubscribed = request.Req, false
		t.modelIndex = request.Index
	}
}

// askedPolicies handles a router's question for everything it may host. An answer is compared with what the router
// knew when it asked. What other controllers tell it in the meantime does not make the answer old.
func (t *routerSession) askedPolicies(req uint64) {
	if len(t.asks) == asksMax {
		t.asks = append(t.asks[:0], t.asks[1:]...)
	}
	t.asks = append(t.asks, inquiry{req, t.seen})
}

// floor returns the state that a complete list of policies must not be older than: what the router knew when it asked,
// or what it knows now if it did not ask.
func (t *routerSession) floor(req uint64) lastTold {
	for i := range t.asks {
		if t.asks[i].req == req && req != 0 {
			seen := t.asks[i].seen
			t.asks = append(t.asks[:i], t.asks[i+1:]...)
			return seen
		}
	}
	return t.seen
}

// changes has the log indexes of the two newest changes of an object.
type changes struct {
	newest, before uint64
}

func (h *changes) add(index uint64) { h.before, h.newest = h.newest, index }

// upTo returns the newest change up to a log index, or 0 if it is not remembered.
func (h *changes) upTo(of uint64) uint64 {
	switch {
	case h.newest <= of:
		return h.newest
	case h.before <= of:
		return h.before
	default:
		return 0
	}
}

// grant is a session token that a router got with a create.
type grant struct {
	token model.Token
	term  model.TermID
	by    sim.NodeID
	index uint64
	at    sim.Time
}

// grantsMax bounds the tokens remembered for each router.
const grantsMax = 1 << 14

func (s *session) init(routers int) { s.routers = make([]routerSession, routers) }

// endSession ends the session of a router when its process ends. The next process knows nothing, so it cannot
// notice that a controller is behind.
func (j *Judge) endSession(r *client) {
	t := &j.session.routers[j.routerIndex[r.node]]
	t.seen, t.subscription, t.asks, t.tokens = lastTold{}, 0, t.asks[:0], t.tokens[:0]
	t.unsubscribed, t.modelIndex = false, 0
	for i := range j.keys.list {
		if x := &j.keys.list[i]; x.router == r.node {
			x.seen = lastTold{}
		}
	}
}

// policy handles a change of what routers are told to host.
func (s *session) policy(j *Judge, index uint64, e *model.Entry) {
	switch {
	case e.Verb == model.Allow || e.Verb == model.Deny: // These do not change what a router is told to host.
	case e.Router == 0:
		s.touched.add(index)
	case j.hasRole(e.Router, router):
		s.routers[j.routerIndex[e.Router]].policies.add(index)
	}
}

// checkRowRead checks the session guarantees (read your writes, monotonic reads) for a controller's answer about a
// terminator. The answer must not come from an older log index than what the router knew when it asked (op.seen).
// What the router is told in the meantime does not make the answer stale.
func (j *Judge) checkRowRead(r *client, op *operation, term *key, reply *answer) {
	s := &j.session
	// Remember the session token that came with a create, for checkSessionsGone.
	if reply.m.Token != 0 && op.verb == create && reply.index != noIndex {
		s.granted(&s.routers[j.routerIndex[r.node]], reply, term)
	}
	superseded := j.ordered && op.gen < term.asked // The router ignores the answer, as it has made a newer decision.
	if reply.index == noIndex || superseded {
		return
	}
	s.reads++
	// If a create found that its row exists, the answer is as fresh as that log entry (op.confirmedAt), however far the
	// answering controller is behind.
	if max(reply.index, op.confirmedAt) < op.seen.index {
		about := About{term.router, term.service, term.n, term.id}
		const logStepUnknown = 0
		s.violations.add(j.step, logStepUnknown, reply.at, about, func() string { return j.describeStaleRead(r, op, reply) })
		return
	}
	term.noteFreshAnswer(op, reply)
}

// noteFreshAnswer updates x.seen, the newest change of terminator x that its router knows of, after the router got
// reply to its operation op. A reply tells of the changes that the answering controller had applied.
func (x *key) noteFreshAnswer(op *operation, reply *answer) {
	// All indexes are positions in the log. Those of only the last two changes are remembered.
	latestChange, previousChange, appliedBySender := x.index, x.before, reply.index
	var toldOf uint64
	switch {
	case latestChange <= appliedBySender:
		toldOf = latestChange
	case previousChange <= appliedBySender:
		toldOf = previousChange
	default:
		return
	}
	if knowsLaterChange := x.seen.index > toldOf; knowsLaterChange {
		return
	}
	wroteItNow, wroteItEarlier := op.written != 0, x.seen.mine && x.seen.index == toldOf
	x.seen = lastTold{index: toldOf, by: reply.by, at: reply.at, mine: wroteItNow || wroteItEarlier, verb: op.verb}
}

// describeStaleRead describes a violation of the session guarantees: what the router already knew of a terminator
// (op.seen), and the reply, which came from an older log index.
func (j *Judge) describeStaleRead(r *client, op *operation, reply *answer) string {
	known, id := &op.seen, j.keys.list[op.key].id
	did := "was told by " + j.nodeName(known.by) + " of " + j.termName(id)
	if isOwnWrite := known.mine; isOwnWrite {
		wrote := "created "
		if known.verb == remove {
			wrote = "removed "
		}
		did = wrote + j.termName(id) + " through " + j.nodeName(known.by)
	}
	said := "that it exists"
	if op.verb == remove {
		said = "that it is gone"
	}
	return fmt.Sprintf("%s %s at log index %d; at %s %s answered from the older index %d %s", j.nodeName(r.node), did,
		known.index, formatTime(reply.at), j.nodeName(reply.by), reply.index, said)
}

// granted remembers a token.
func (s *session) granted(t *routerSession, a *answer, x *key) {
	for i := range t.tokens {
		if t.tokens[i].token == a.m.Token {
			return
		}
	}
	if len(t.tokens) < grantsMax {
		t.tokens = append(t.tokens, grant{a.m.Token, x.id, a.by, min(x.index, a.index), a.at})
	}
}

// checkSessionsGone checks a controller's claim that some session tokens do not exist. A token is issued by one
// controller and never revoked. So it is a violation of the session guarantees if a router is told by one
// controller that a token from another does not exist.
func (j *Judge) checkSessionsGone(r *client, claim *answer) {
	list, ok := claim.m.Body.(*model.TokenList)
	if !ok {
		return
	}
	s := &j.session
	known := &s.routers[j.routerIndex[r.node]]
	for _, token := range list.Tokens {
		s.reads++
		for i := range known.tokens {
			granted := &known.tokens[i]
			if granted.token != token || granted.by == claim.by {
				continue
			}
			about := About{Router: r.node, Term: granted.term}
			if term := j.keys.find(granted.term); term != nil {
				about.Service, about.Index = term.service, term.n
			}
			const logStepUnknown = 0
			describe := func() string { return j.describeUnsharedToken(r, granted, claim) }
			s.violations.add(j.step, logStepUnknown, claim.at, about, describe)
		}
	}
}

// describeUnsharedToken describes a controller's denial of a session token that another controller had granted.
func (j *Judge) describeUnsharedToken(r *client, granted *grant, denial *answer) string {
	token := j.names.Name(model.ClassToken, uint64(granted.token))
	text := fmt.Sprintf("%s created %s through %s at log index %d and got session %s with it; at %s %s answered",
		j.nodeName(r.node), j.termName(granted.term), j.nodeName(granted.by), granted.index, token, formatTime(denial.at),
		j.nodeName(denial.by))
	if denial.index != noIndex {
		text += fmt.Sprintf(" from index %d", denial.index)
	}
	text += " that there is no such session: " + j.nodeName(denial.by) + " never had it"
	if denial.index != noIndex && denial.index >= granted.index {
		text += ", although its log was up to date, because sessions are not replicated"
	}
	return text
}

// checkPolicyRead checks that a router's view of the policies (what it may host) never goes back in time, and updates
// what the router is known to have seen. update is a controller's message with either a complete list or an incremental
// change. Only complete lists are checked.
func (j *Judge) checkPolicyRead(r *client, update *answer) {
	known := &j.session.routers[j.routerIndex[r.node]]
	incremental := update.m.Kind == model.ChangeSet
	if bySubscription := incremental || update.m.Kind == model.DataState; bySubscription {
		known.modelIndex = update.m.Index // discards needs this to notice a missed change
	}
	if incremental {
		indexOfChange := update.m.Index
		j.notePoliciesSeen(known, update, indexOfChange)
		return
	}

	// A complete list reflects the log as far as its sender had applied it.
	appliedBySender := update.index
	if appliedBySender == noIndex {
		return
	}
	// A data model without a version has never changed. Entries such as the unbind of a service that the router never had
	// leave it as it is, so the router learns nothing of them.
	neverChanged := update.m.Kind == model.DataState && update.m.Index == 0
	if stale := j.checkPolicyList(r, known, update); !stale && !neverChanged {
		j.notePoliciesSeen(known, update, appliedBySender)
	}
}

// notePoliciesSeen records that update has told a router of its policies as of a log index. The router then knows of
// the newest change up to there, of its own policies or of any service, unless it knows of a later one already.
func (j *Judge) notePoliciesSeen(known *routerSession, update *answer, asOf uint64) {
	newestChange := max(known.policies.upTo(asOf), j.session.touched.upTo(asOf))
	if newestChange > 0 && newestChange >= known.seen.index {
		known.seen = lastTold{index: newestChange, by: update.by, at: update.at}
	}
}

// discards reports whether the router ignores m, a controller's message about its policies. It ignores the updates of a
// subscription that it has replaced, and an incremental change whose predecessor it has missed. If a bug makes it apply
// the former, the property no-missing finds that.
func (t *routerSession) discards(m *model.Msg) bool {
	if m.Kind == model.ServiceList { // It answers a poll, and belongs to no subscription.
		return false
	}
	ofOtherSubscription := t.subscription != 0 && m.Req != t.subscription
	if t.unsubscribed || ofOtherSubscription {
		return true
	}
	predecessor, hasPolicies := m.Aux, t.modelIndex > 0
	return m.Kind == model.ChangeSet && hasPolicies && predecessor > t.modelIndex
}

// checkPolicyList checks a complete list of policies that router r has received. If the list comes from an older log
// index than what the router knew when it asked, it records a violation and reports true.
func (j *Judge) checkPolicyList(r *client, known *routerSession, list *answer) (stale bool) {
	j.session.reads++
	seenAtRequest := known.floor(list.m.Req)
	if list.index >= seenAtRequest.index {
		return false
	}
	const logStepUnknown = 0
	j.session.violations.add(j.step, logStepUnknown, list.at, About{Router: r.node}, func() string {
		return fmt.Sprintf("%s had its policies from %s as of log index %d; at %s %s sent it older ones, as of index %d",
			j.nodeName(r.node), j.nodeName(seenAtRequest.by), seenAtRequest.index, formatTime(list.at),
			j.nodeName(list.by), list.index)
	})
	return true
}
