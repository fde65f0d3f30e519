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
	t           *terminator
	first, last sim.Time
	asked       []uint64 // sequence numbers
}

// pendingValidation is a validation that waits for the answer of an SDK.
type pendingValidation struct {
	ticket   uint64
	t        *terminator
	sequence uint64
	end      sim.Time
}

// addProbe schedules a probe for a terminator: a question to its SDK whether it still listens. The list is sorted
// by terminator id, and the new probe replaces an earlier one for the same id.
func (r *registry) addProbe(t *terminator) {
	i, found := slices.BinarySearchFunc(r.probes, t.id, func(p *probe, id model.TermID) int {
		return int(int64(p.t.id) - int64(id))
	})
	p := &probe{t: t}
	r.probesDirty = true
	if found {
		r.probes[i] = p
		return
	}
	r.probes = slices.Insert(r.probes, i, p)
}

// evaluateProbes advances the probes, which ask SDKs whether they still listen for a terminator
// (evaluatePostCreateInspects). It sends or resends each question that is due. It deletes a terminator whose
// channel has closed, or whose SDK has left at least inspectsMin questions unanswered for inspectMax.
func (r *registry) evaluateProbes() {
	now := r.env.Now()
	// Skip the scan if nothing has changed and no probe is due.
	if !r.probesDirty && !r.channelClosed && now <= r.probeAt {
		return
	}
	// Connections need checking only if one has closed since the last scan, or for a new probe.
	closed := r.channelClosed
	r.probesDirty, r.channelClosed, r.probeAt = false, false, sim.Never
	keep := r.probes[:0]
	for _, p := range r.probes {
		switch {
		// p.t is the probed terminator, and p.asked lists the questions sent so far. Only the default case keeps the
		// probe.
		case p.t.gone:
		case (closed || len(p.asked) == 0) && !r.env.Open(p.t.Conn):
			r.queueRemove(p.t, model.WhyChannel)
		case len(p.asked) >= inspectsMin && now.Sub(p.first) > inspectMax:
			r.queueRemove(p.t, model.WhyNoAnswer)
		default:
			if len(p.asked) == 0 || now.Sub(p.last) > inspectEvery {
				r.sendProbe(p)
			}
			keep = append(keep, p)
			r.probeAt = min(r.probeAt, p.idleUntil())
		}
	}
	clear(r.probes[len(keep):])
	r.probes = keep
}

// idleUntil returns the time until which the probe needs no attention.
func (p *probe) idleUntil() sim.Time {
	switch {
	case len(p.asked) == 0:
		return 0
	case len(p.asked) < inspectsMin:
		return p.last.Add(inspectEvery)
	}
	return min(p.last.Add(inspectEvery), p.first.Add(inspectMax))
}

func (r *registry) sendProbe(p *probe) {
	if sequence := r.sendInspect(p.t); sequence != 0 {
		if len(p.asked) == 0 {
			p.first = r.env.Now()
		}
		p.asked, p.last = append(p.asked, sequence), r.env.Now()
	}
}

// sendInspect asks an SDK whether it listens. It returns the number of the question, or 0 if it could not be sent.
func (r *registry) sendInspect(t *terminator) uint64 {
	r.inspectSeq++
	if r.env.Tell(t.Conn, model.Msg{Kind: model.SDKInspect, Req: t.Serial, Aux: r.inspectSeq}) != model.OK {
		return 0
	}
	return r.inspectSeq
}

// Inspected handles an SDK's answer to the question, numbered sequence, whether it still listens
// (inspectResponseEvent). The question came either from the router's own probe, which on a no deletes the
// terminator, or from a controller's validation, which is now finished.
func (r *registry) Inspected(conn sim.ConnID, _, sequence uint64, listens bool) {
	for i, p := range r.probes {
		if p.t.Conn != conn || !slices.Contains(p.asked, sequence) {
			continue
		}
		// Bug B38: the answer of an SDK that uses another message type is not recognized.
		if r.env.Bug(model.B38) && !p.t.Typed {
			break // The probe stays open. The validations below accept either type.
		}
		r.probes = slices.Delete(r.probes, i, i+1)
		if !listens {
			r.queueRemove(p.t, model.WhyNotListening)
		}
		break
	}
	for i, v := range r.validations {
		if v.sequence == sequence && v.t.Conn == conn {
			r.validations = slices.Delete(r.validations, i, i+1)
			r.finishValidation(v, listens)
			break
		}
	}
	r.Turn()
}

// Validate answers a controller's question whether a terminator is still hosted. The answer goes to
// env.Decided(ticket, valid, decided), now or later. Right after a create (postCreate), releases since ziti#3609
// only check that the registry has the terminator. In all other cases the SDK is asked whether it listens, if it
// supports that question (t.Inspect).
//
// It models OpenZiti's dialer.InspectTerminator.
func (r *registry) Validate(id model.TermID, postCreate bool, ticket uint64) {
	t := r.current(id)
	if t == nil {
		r.env.Decided(ticket, false, true)
		return
	}
	// That a controller asks about the terminator proves that it was created.
	r.Post(core.MarkEstablished, t, model.WhyValidated)
	r.Turn()
	if postCreate && r.inspectsAfterCreate || !t.Inspect {
		r.env.Decided(ticket, true, true)
		return
	}
	v := pendingValidation{ticket: ticket, t: t, end: r.env.Now().Add(inspectWait)}
	switch {
	case !r.env.Open(t.Conn):
		r.finishValidation(v, false)
	default:
		v.sequence = r.sendInspect(t)
		// The question could not be sent. Undecided means that the controller will ask again.
		if v.sequence == 0 {
			r.env.Decided(ticket, true, false)
			return
		}
		r.validations = append(r.validations, v)
		r.armValidationTimeout()
	}
}

// finishValidation answers a controller that has asked whether terminator v.t is valid, now that it is known
// whether the SDK listens. If the SDK does not listen, the terminator is invalid and leaves the registry. If
// another bind has taken over the id meanwhile, the answer is "undecided", so the controller asks again. The
// arguments of env.Decided are ticket, valid and decided.
func (r *registry) finishValidation(v pendingValidation, listens bool) {
	switch current := r.current(v.t.id); {
	case listens:
		r.env.Decided(v.ticket, true, true)
	case current == v.t:
		r.remove(v.t, model.WhyNotListening)
		r.env.Decided(v.ticket, false, true)
	default:
		r.env.Decided(v.ticket, current != nil, current == nil)
	}
}

func (r *registry) armValidationTimeout() {
	if len(r.validations) > 0 && r.validationAt == sim.Never {
		r.validationAt = r.validations[0].end
		r.env.Arm(validationTimer, r.validationAt.Sub(r.env.Now()))
	}
}

// expireValidations ends the validations that have waited long enough: without a decision, or before ziti#3609 as
// valid.
func (r *registry) expireValidations() {
	for len(r.validations) > 0 && r.validations[0].end <= r.env.Now() {
		v := r.validations[0]
		r.validations = r.validations[1:]
		r.env.Decided(v.ticket, true, !r.inspectsAfterCreate)
	}
	r.armValidationTimeout()
}

// Canon writes the registry's state fingerprint, by which the simulator detects that a state recurs. It covers the
// timers, the terminators, and all pending work: close notices, questions to SDKs (probes), validations,
// re-creations after a reconnect (passes) and remove requests.
func (r *registry) Canon(c *sim.Canon) {
	now := r.env.Now()
	c.When("minute", core.NextTick(r.boot, now, r.env.Params().Scan))
	r.CanonFlush(c)
	for _, at := range []sim.Time{r.tickAt, r.pollAt, r.passAt, r.validationAt} {
		core.CanonTime(c, "", at)
	}
	for _, list := range [][]*terminator{r.terms, r.establishSet, r.deleteSet} {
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
	c.Int("polls", int64(len(r.validations)))
	for _, v := range r.validations {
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
	r.CanonJobs(c, func(t *terminator) { t.canon(c, now, r.env.Params()) })
	for i := range r.sent {
		r.sent[i].canon(c, now, r.env.Params())
	}
}

// canon writes the terminator's state fingerprint. Times are included only while they can still affect behavior,
// so that an idle state equals itself later.
func (t *terminator) canon(c *sim.Canon, now sim.Time, p *model.Params) {
	c.Ref("", model.ClassTerm, uint64(t.id))
	c.Ref("", model.ClassService, uint64(t.Service))
	c.Node("", t.Host)
	c.Int("", int64(t.Index))
	c.Ref("", model.ClassToken, uint64(t.Session))
	c.Kind(uint64(t.state), t.state.String())
	c.Same(func(c *sim.Canon) { c.Int("conn", int64(t.Conn)); c.Int("serial", int64(t.Serial)) })
	c.Flag("listener", t.Listener != 0)
	c.Flag("inspect", t.Inspect)
	// The labels only name the values in a rendered state.
	c.Flag("active", t.active)
	c.Flag("gone", t.gone)
	// Only injected bugs set these flags.
	if t.answered || t.removeTwice || t.idCleared {
		c.Flag("answered", t.answered)
		c.Flag("twice", t.removeTwice)
		c.Flag("blank", t.idCleared)
	}
	c.Flag("slot", t.slot != 0)
	c.Int("failures", int64(t.failures))
	if slow := t.created.Add(slowBind); slow > now {
		c.When("slow", slow)
	}
	if t.confirmed || t.backoff > 0 {
		c.Flag("made", t.confirmed)
		c.Span("pause", t.backoff)
		c.When("resume", max(t.retryAt, now))
	}
	if !t.lastAttemptOlderThan(now, max(p.RetryAge, p.OperationGuard)) {
		c.When("last", t.lastAttempt)
	}
}
