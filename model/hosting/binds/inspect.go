package binds

import (
	"slices"

	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// Inspects (hosted.go): a terminator that took longer than slowBind is asked about once more when it is
// established; a question is sent again after inspectEvery, when the loop wakes; after inspectsMin of them and
// inspectMax without a valid answer the terminator is deleted. A validation waits inspectWait for the SDK's word.
const (
	slowBind     = 30 * sim.Second
	inspectEvery = 10 * sim.Second
	inspectMax   = 10 * sim.Minute
	inspectsMin  = 3
	inspectWait  = 10 * sim.Second
)

// probe is a question to an SDK after a create, whether it listens (pendingPostCreateInspect).
type probe struct {
	t           *bound
	first, last sim.Time
	asked       []uint64 // sequence numbers
}

// poll is a validation that waits for the answer of an SDK.
type poll struct {
	ticket   uint64
	t        *bound
	sequence uint64
	end      sim.Time
}

// probe asks the SDK of t from now on, in place of an earlier question about the id.
func (r *registry) probe(t *bound) {
	i, found := slices.BinarySearchFunc(r.probes, t.id, func(p *probe, id model.TermID) int {
		return int(int64(p.t.id) - int64(id))
	})
	p := &probe{t: t}
	r.stirred = true
	if found {
		r.probes[i] = p
		return
	}
	r.probes = slices.Insert(r.probes, i, p)
}

// evaluateProbes is evaluatePostCreateInspects.
func (r *registry) evaluateProbes() {
	now := r.env.Now()
	if !r.stirred && !r.hungUp && now <= r.probeAt {
		return
	}
	closed := r.hungUp
	r.stirred, r.hungUp, r.probeAt = false, false, sim.Never
	keep := r.probes[:0]
	for _, p := range r.probes {
		switch {
		case p.t.gone:
		case (closed || len(p.asked) == 0) && !r.env.Open(p.t.Conn):
			r.queueRemove(p.t, model.WhyChannel)
		case len(p.asked) >= inspectsMin && now.Sub(p.first) > inspectMax:
			r.queueRemove(p.t, model.WhyNoAnswer)
		default:
			if len(p.asked) == 0 || now.Sub(p.last) > inspectEvery {
				r.ask(p)
			}
			keep = append(keep, p)
			r.probeAt = min(r.probeAt, p.rests())
		}
	}
	clear(r.probes[len(keep):])
	r.probes = keep
}

// rests returns until when there is nothing to do about a question, unless something changes.
func (p *probe) rests() sim.Time {
	switch {
	case len(p.asked) == 0:
		return 0
	case len(p.asked) < inspectsMin:
		return p.last.Add(inspectEvery)
	}
	return min(p.last.Add(inspectEvery), p.first.Add(inspectMax))
}

func (r *registry) ask(p *probe) {
	if sequence := r.inspect(p.t); sequence != 0 {
		if len(p.asked) == 0 {
			p.first = r.env.Now()
		}
		p.asked, p.last = append(p.asked, sequence), r.env.Now()
	}
}

// inspect asks an SDK whether it listens. It returns the number of the question, or 0 if it could not be sent.
func (r *registry) inspect(t *bound) uint64 {
	r.asked++
	if r.env.Tell(t.Conn, model.Msg{Kind: model.SDKInspect, Req: t.Serial, Aux: r.asked}) != model.OK {
		return 0
	}
	return r.asked
}

// Inspected implements SDK (inspectResponseEvent, and the replies that validations wait for).
func (r *registry) Inspected(conn sim.ConnID, _, sequence uint64, listens bool) {
	for i, p := range r.probes {
		if p.t.Conn != conn || !slices.Contains(p.asked, sequence) {
			continue
		}
		if r.env.Bug(model.B38) && !p.t.Typed {
			break // nobody takes the reply; a validation's waits for any
		}
		r.probes = slices.Delete(r.probes, i, i+1)
		if !listens {
			r.queueRemove(p.t, model.WhyNotListening)
		}
		break
	}
	for i, v := range r.polls {
		if v.sequence == sequence && v.t.Conn == conn {
			r.polls = slices.Delete(r.polls, i, i+1)
			r.decide(v, listens)
			break
		}
	}
	r.Turn()
}

// Validate implements SDK (dialer.InspectTerminator). Right after a create it is enough that the registry has the
// terminator. Otherwise, and always before ziti#3609, the SDK is asked, if it answers such questions.
func (r *registry) Validate(id model.TermID, postCreate bool, ticket uint64) {
	t := r.current(id)
	if t == nil {
		r.env.Decided(ticket, false, true)
		return
	}
	r.Post(core.MarkEstablished, t, model.WhyValidated)
	r.Turn()
	if postCreate && r.asks || !t.Inspect {
		r.env.Decided(ticket, true, true)
		return
	}
	v := poll{ticket: ticket, t: t, end: r.env.Now().Add(inspectWait)}
	switch {
	case !r.env.Open(t.Conn):
		r.decide(v, false)
	default:
		v.sequence = r.inspect(t)
		if v.sequence == 0 {
			r.env.Decided(ticket, true, false)
			return
		}
		r.polls = append(r.polls, v)
		r.armAsk()
	}
}

// decide ends a validation with the answer of the SDK. If the SDK does not listen, the terminator leaves the
// registry, and the controller deletes the row. If another bind has taken its place, the controller should ask again.
func (r *registry) decide(v poll, listens bool) {
	switch now := r.current(v.t.id); {
	case listens:
		r.env.Decided(v.ticket, true, true)
	case now == v.t:
		r.remove(v.t, model.WhyNotListening)
		r.env.Decided(v.ticket, false, true)
	default:
		r.env.Decided(v.ticket, now != nil, now == nil)
	}
}

func (r *registry) armAsk() {
	if len(r.polls) > 0 && r.askAt == sim.Never {
		r.askAt = r.polls[0].end
		r.env.Arm(askTimer, r.askAt.Sub(r.env.Now()))
	}
}

// unanswered ends the validations that have waited long enough: without a decision, or before ziti#3609 as valid.
func (r *registry) unanswered() {
	for len(r.polls) > 0 && r.polls[0].end <= r.env.Now() {
		v := r.polls[0]
		r.polls = r.polls[1:]
		r.env.Decided(v.ticket, true, !r.asks)
	}
	r.armAsk()
}

// Canon implements SDK.
func (r *registry) Canon(c *sim.Canon) {
	now := r.env.Now()
	c.When("minute", core.NextTick(r.boot, now, r.env.Params().Scan))
	r.CanonFlush(c)
	for _, at := range []sim.Time{r.tickAt, r.pollAt, r.passAt, r.askAt} {
		core.CanonTime(c, "", at)
	}
	for _, list := range [][]*bound{r.terms, r.establishSet, r.deleteSet} {
		c.Int("terms", int64(len(list)))
		for _, t := range list {
			t.canon(c, now, r.env.Params())
		}
	}
	c.Int("closes", int64(len(r.closes)))
	for _, n := range r.closes {
		c.Same(func(c *sim.Canon) { c.Int("conn", int64(n.conn)) })
		c.Int("", int64(n.why))
	}
	c.Int("probes", int64(len(r.probes)))
	for _, p := range r.probes {
		p.t.canon(c, now, r.env.Params())
		c.Int("asked", int64(len(p.asked)))
		if len(p.asked) > 0 {
			c.When("first", p.first)
			c.When("last", p.last)
		}
	}
	c.Int("polls", int64(len(r.polls)))
	for _, v := range r.polls {
		v.t.canon(c, now, r.env.Params())
		c.When("end", v.end)
	}
	c.Int("passes", int64(len(r.passes)))
	for _, p := range r.passes {
		c.When("at", p.at)
		for _, t := range p.list {
			t.canon(c, now, r.env.Params())
		}
	}
	r.CanonJobs(c, func(t *bound) { t.canon(c, now, r.env.Params()) })
	for i := range r.sent {
		r.sent[i].canon(c, now, r.env.Params())
	}
}

func (t *bound) canon(c *sim.Canon, now sim.Time, p *model.Params) {
	c.Ref("", model.ClassTerm, uint64(t.id))
	c.Ref("", model.ClassService, uint64(t.Service))
	c.Node("", t.Host)
	c.Int("", int64(t.Index))
	c.Ref("", model.ClassToken, uint64(t.Session))
	c.Kind(uint64(t.state), t.state.String())
	c.Same(func(c *sim.Canon) { c.Int("conn", int64(t.Conn)); c.Int("serial", int64(t.Serial)) })
	c.Flag("listener", t.Listener != 0)
	c.Flag("inspect", t.Inspect)
	c.Flag("active", t.active)
	c.Flag("gone", t.gone)
	if t.answered || t.twice || t.blank {
		c.Flag("answered", t.answered)
		c.Flag("twice", t.twice)
		c.Flag("blank", t.blank)
	}
	c.Flag("slot", t.slot != 0)
	c.Int("failures", int64(t.failures))
	if slow := t.created.Add(slowBind); slow > now {
		c.When("slow", slow)
	}
	if t.made || t.pause > 0 {
		c.Flag("made", t.made)
		c.Span("pause", t.pause)
		c.When("resume", max(t.resume, now))
	}
	if !t.older(now, max(p.RetryAge, p.OperationGuard)) {
		c.When("last", t.last)
	}
}
