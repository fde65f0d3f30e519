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
	policies changes // changes of its policies in the log
	seen     lastTold
	lease    uint64    // its newest subscription; 0 if there is none
	asks     []inquiry // open questions for its policies, the newest last
	tokens   []grant

	unsubscribed bool // its newest request for a subscription could not be sent
}

// inquiry is a router's question for everything it may host, and what it knew when it asked.
type inquiry struct {
	req  uint64
	seen lastTold
}

// asksMax bounds the open questions remembered for each router.
const asksMax = 16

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
	t.seen, t.lease, t.asks, t.tokens = lastTold{}, 0, t.asks[:0], t.tokens[:0]
	t.unsubscribed = false
	for i := range j.keys.list {
		if x := &j.keys.list[i]; x.router == r.node {
			x.seen = lastTold{}
		}
	}
}

// policy handles a change of what routers are told to host.
func (s *session) policy(j *Judge, index uint64, e *model.Entry) {
	switch {
	case e.Verb == model.Allow || e.Verb == model.Deny:
	case e.Router == 0:
		s.touched.add(index)
	case j.is(e.Router, router):
		s.routers[j.routerIndex[e.Router]].policies.add(index)
	}
}

// checkRowRead checks the session guarantees (read your writes, monotonic reads) for a controller's answer about a
// terminator. The answer must not come from an older log index than what the router knew when it asked (op.seen).
// What the router is told in the meantime does not make the answer stale.
func (j *Judge) checkRowRead(r *client, op *operation, term *key, a *answer) {
	s := &j.session
	// Remember the session token that came with a create, for checkSessionsGone.
	if a.m.Token != 0 && op.verb == create && a.index != noIndex {
		s.granted(&s.routers[j.routerIndex[r.node]], a, term)
	}
	superseded := j.ordered && op.gen < term.asked // The router ignores the answer, as it has made a newer decision.
	if a.index == noIndex || superseded {
		return
	}
	s.reads++
	if max(a.index, op.confirmedAt) < op.seen.index {
		about := About{term.router, term.service, term.n, term.id}
		s.violations.add(j.step, 0, a.at, about, func() string { return j.describeStaleRead(r, op, a) })
		return
	}
	// The router now knows of the newest change of the id that the answering controller had applied.
	index := term.index
	if index > a.index {
		index = term.before
	}
	if index >= term.seen.index && index <= a.index {
		ownWrite := op.own != 0 || term.seen.mine && index == term.seen.index
		term.seen = lastTold{index: index, by: a.by, at: a.at, mine: ownWrite, verb: op.verb}
	}
}

// describeStaleRead describes a violation of the session guarantees: what the router already knew of a terminator
// (o.seen), and the answer a, which came from an older log index.
func (j *Judge) describeStaleRead(r *client, o *operation, a *answer) string {
	known, id := &o.seen, j.keys.list[o.key].id
	did := "was told by " + j.node(known.by) + " of " + j.id(id)
	if known.mine {
		did = map[verb]string{create: "created ", remove: "removed "}[known.verb] + j.id(id) + " through " + j.node(known.by)
	}
	said := "that it exists"
	if o.verb == remove {
		said = "that it is gone"
	}
	kind := "a read went back"
	if known.mine {
		kind = "it does not read its own write"
	}
	return fmt.Sprintf("%s %s at index %d; at %s %s answered from index %d %s: %s", j.node(r.node), did, known.index,
		point(a.at), j.node(a.by), a.index, said, kind)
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
func (j *Judge) checkSessionsGone(r *client, a *answer) {
	list, ok := a.m.Body.(*model.TokenList)
	if !ok {
		return
	}
	s := &j.session
	known := &s.routers[j.routerIndex[r.node]]
	for _, token := range list.Tokens {
		s.reads++
		for i := range known.tokens {
			granted := &known.tokens[i]
			if granted.token != token || granted.by == a.by {
				continue
			}
			about := About{Router: r.node, Term: granted.term}
			if x := j.keys.find(granted.term); x != nil {
				about.Service, about.Index = x.service, x.n
			}
			s.violations.add(j.step, 0, a.at, about, func() string { return j.describeUnsharedToken(r, granted, a) })
		}
	}
}

// describeUnsharedToken describes a controller's denial of a session token that another controller had granted.
func (j *Judge) describeUnsharedToken(r *client, g *grant, a *answer) string {
	token := j.names.Name(model.ClassToken, uint64(g.token))
	text := fmt.Sprintf("%s created %s through %s at index %d and got session %s with it; at %s %s answered",
		j.node(r.node), j.id(g.term), j.node(g.by), g.index, token, point(a.at), j.node(a.by))
	if a.index != noIndex {
		text += fmt.Sprintf(" from index %d", a.index)
	}
	text += " that there is no such session: " + j.node(a.by) + " never had it"
	if a.index != noIndex && a.index >= g.index {
		text += ", for sessions are not in the log (its log was not behind)"
	}
	return text
}

// checkPolicyRead checks that a router's view of the policies (what it may host) never goes back in time. A
// complete list must not come from an older log index than what the router knew when it asked. An incremental
// change (ChangeSet) is not checked, and only adds to what the router knows.
func (j *Judge) checkPolicyRead(r *client, a *answer) {
	s := &j.session
	known := &s.routers[j.routerIndex[r.node]]
	replaced := known.unsubscribed || known.lease != 0 && a.m.Req != known.lease
	if a.m.Kind != model.ServiceList && replaced {
		return // of a subscription that was replaced, which the router ignores (except with B34; no-missing finds that)
	}
	index := a.index
	if a.m.Kind == model.ChangeSet {
		index = a.m.Index
	}
	if index == noIndex {
		return
	}
	if a.m.Kind != model.ChangeSet {
		s.reads++
		// floor returns what the router knew when it sent the request.
		if seen := known.floor(a.m.Req); index < seen.index {
			s.violations.add(j.step, 0, a.at, About{Router: r.node}, func() string {
				return fmt.Sprintf("%s was told by %s of the policies as of index %d; at %s %s answered from index %d: a read "+
					"went back", j.node(r.node), j.node(seen.by), seen.index, point(a.at), j.node(a.by), index)
			})
			return
		}
	}
	// The router now knows of the newest change of its policies, or of any service, up to index.
	state := max(known.policies.upTo(index), s.touched.upTo(index))
	if state >= known.seen.index && state > 0 {
		known.seen = lastTold{index: state, by: a.by, at: a.at}
	}
}
