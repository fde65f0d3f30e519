package binds

import (
	"slices"

	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// Inspects (hosted.go): a terminator that took longer than slowBind is asked about once more when it is
// established; a question is sent again after probeEvery, when the loop wakes; after minUnansweredProbes of them and
// probeGiveUpAfter without a valid answer the terminator is deleted. A validation waits inspectWait for the SDK's word.
const (
	slowBind            = 30 * sim.Second
	probeEvery          = 10 * sim.Second
	probeGiveUpAfter    = 10 * sim.Minute
	minUnansweredProbes = 3
	inspectWait         = 10 * sim.Second
)

// probe is a question to an SDK after a create, whether it listens (pendingPostCreateInspect).
type probe struct {
	term                      *terminator
	firstAskedAt, lastAskedAt sim.Time
	questions                 []uint64 // sequence numbers
}

// pendingValidation is a validation that waits for the answer of an SDK.
type pendingValidation struct {
	ticket   uint64
	term     *terminator
	sequence uint64
	deadline sim.Time
}

// addProbe schedules a probe for a terminator: a question to its SDK whether it still listens. The list is sorted
// by terminator id, and the new probe replaces an earlier one for the same id.
func (r *registry) addProbe(t *terminator) {
	i, found := slices.BinarySearchFunc(r.probes, t.id, func(p *probe, id model.TermID) int {
		return int(int64(p.term.id) - int64(id))
	})
	p := &probe{term: t}
	r.probesDirty = true
	if found {
		r.probes[i] = p
		return
	}
	r.probes = slices.Insert(r.probes, i, p)
}

// evaluateProbes advances the probes, which ask SDKs whether they still listen for a terminator, and drops those that
// have ended. It returns at once if nothing has changed and no probe is due. It models OpenZiti's
// evaluatePostCreateInspects.
func (r *registry) evaluateProbes() {
	now := r.env.Now()
	if nothingDue := !r.probesDirty && !r.channelClosed && now <= r.nextProbeAt; nothingDue {
		return
	}
	someChannelClosed := r.channelClosed
	r.probesDirty, r.channelClosed, r.nextProbeAt = false, false, sim.Never
	keep := r.probes[:0]
	for _, p := range r.probes {
		if r.advanceProbe(p, someChannelClosed) {
			keep = append(keep, p)
			r.nextProbeAt = min(r.nextProbeAt, p.idleUntil())
		}
	}
	clear(r.probes[len(keep):])
	r.probes = keep
}

// advanceProbe continues a probe, which keeps asking an SDK whether it still listens for a terminator. It asks again if
// that is due, and reports whether the probe goes on. It ends the probe and deletes the terminator if the SDK's channel
// has closed, or the SDK has left the questions unanswered for too long.
//
// someChannelClosed says that a channel of any SDK has closed since the probes were last advanced. Otherwise only a new
// probe needs to check its channel.
func (r *registry) advanceProbe(p *probe, someChannelClosed bool) bool {
	if p.term.unregistered {
		return false
	}
	now, isNew := r.env.Now(), len(p.questions) == 0
	if (isNew || someChannelClosed) && !r.env.Open(p.term.Conn) {
		r.queueRemove(p.term, model.WhyChannel)
		return false
	}
	if len(p.questions) >= minUnansweredProbes && now.Sub(p.firstAskedAt) > probeGiveUpAfter {
		r.queueRemove(p.term, model.WhyNoAnswer)
		return false
	}
	if isNew || now.Sub(p.lastAskedAt) > probeEvery {
		r.sendProbe(p)
	}
	return true
}

// idleUntil returns the time until which the probe needs no attention.
func (p *probe) idleUntil() sim.Time {
	switch {
	case len(p.questions) == 0:
		return 0
	case len(p.questions) < minUnansweredProbes:
		return p.lastAskedAt.Add(probeEvery)
	}
	return min(p.lastAskedAt.Add(probeEvery), p.firstAskedAt.Add(probeGiveUpAfter))
}

func (r *registry) sendProbe(p *probe) {
	if sequence, sent := r.sendInspect(p.term); sent {
		if len(p.questions) == 0 {
			p.firstAskedAt = r.env.Now()
		}
		p.questions, p.lastAskedAt = append(p.questions, sequence), r.env.Now()
	}
}

// sendInspect asks an SDK whether it listens, and returns the number of the question.
func (r *registry) sendInspect(t *terminator) (sequence uint64, sent bool) {
	r.inspectSeq++
	code := r.env.Tell(t.Conn, model.Msg{Kind: model.SDKInspect, Req: t.Serial, Aux: r.inspectSeq})
	return r.inspectSeq, code == model.OK
}

// Inspected handles an SDK's answer to the question, numbered sequence, whether it still listens
// (inspectResponseEvent). The question came either from the router's own probe, which on a no deletes the
// terminator, or from a controller's validation, which is now finished.
func (r *registry) Inspected(conn sim.ConnID, _, sequence uint64, listens bool) {
	for i, p := range r.probes {
		if p.term.Conn != conn || !slices.Contains(p.questions, sequence) {
			continue
		}
		if r.env.Bug(bugMissesOldAnswerType) && !p.term.Typed {
			break // The modelled bug ignores an answer of the old message type, so the probe stays open.
		}
		r.probes = slices.Delete(r.probes, i, i+1)
		if !listens {
			r.queueRemove(p.term, model.WhyNotListening)
		}
		break
	}
	for i, v := range r.validations {
		if v.sequence == sequence && v.term.Conn == conn {
			r.validations = slices.Delete(r.validations, i, i+1)
			r.finishValidation(v, listens)
			break
		}
	}
	r.Turn() // Run the event loop, which sends any remove request.
}

// Validate answers a controller's question whether a terminator is still hosted. The answer may come later, and ticket
// identifies the question in it. Right after a create (postCreate), releases since ziti#3609 only check that the
// registry has the terminator. In all other cases the SDK is asked whether it listens, if it supports that question
// (t.Inspect).
//
// It models OpenZiti's dialer.InspectTerminator.
func (r *registry) Validate(id model.TermID, postCreate bool, ticket uint64) {
	t := r.current(id)
	if t == nil {
		r.answerValidation(ticket, false)
		return
	}
	// That a controller asks about the terminator proves that it was created.
	r.Post(core.MarkEstablished, t, model.WhyValidated)
	r.Turn()
	registrySuffices := postCreate && r.inspectsAfterCreate
	if !t.Inspect || registrySuffices {
		r.answerValidation(ticket, true)
		return
	}

	// Ask the SDK. Inspected, or else a timeout, finishes the validation.
	v := pendingValidation{ticket: ticket, term: t, deadline: r.env.Now().Add(inspectWait)}
	if !r.env.Open(t.Conn) {
		r.finishValidation(v, false)
		return
	}
	sequence, sent := r.sendInspect(t)
	if !sent {
		r.leaveUndecided(ticket)
		return
	}
	v.sequence = sequence
	r.validations = append(r.validations, v)
	r.armValidationTimeout()
}

func (r *registry) answerValidation(ticket uint64, valid bool) { r.env.Decided(ticket, valid, true) }

// leaveUndecided ends a validation without an answer, so that the controller asks again.
func (r *registry) leaveUndecided(ticket uint64) { r.env.Decided(ticket, true, false) }

// finishValidation answers a controller that has asked whether terminator v.term is valid, now that it is known
// whether the SDK listens. If the SDK does not listen, the terminator is invalid and leaves the registry. If
// another bind has taken over the id meanwhile, the answer is "undecided", so the controller asks again.
func (r *registry) finishValidation(v pendingValidation, listens bool) {
	switch current := r.current(v.term.id); {
	case listens:
		r.answerValidation(v.ticket, true)
	case current == v.term:
		r.remove(v.term, model.WhyNotListening)
		r.answerValidation(v.ticket, false)
	case current == nil:
		r.answerValidation(v.ticket, false)
	default:
		r.leaveUndecided(v.ticket)
	}
}

func (r *registry) armValidationTimeout() {
	if len(r.validations) > 0 && r.validationAt == sim.Never {
		r.validationAt = r.validations[0].deadline
		r.env.Arm(validationTimer, r.validationAt.Sub(r.env.Now()))
	}
}

// expireValidations ends the validations that have waited long enough: without a decision, or before ziti#3609 as
// valid.
func (r *registry) expireValidations() {
	for len(r.validations) > 0 && r.validations[0].deadline <= r.env.Now() {
		v := r.validations[0]
		r.validations = r.validations[1:]
		r.env.Decided(v.ticket, true, !r.inspectsAfterCreate)
	}
	r.armValidationTimeout()
}

// Canon writes the registry's state fingerprint, by which the simulator detects that a state recurs. It covers the
// timers, the terminators, and all pending work: close notices, questions to SDKs (probes), validations,
// re-creations after a reconnect (passes) and remove requests.
//
// The strings only label the values. What is inside c.Same is bookkeeping, and is left out of the fingerprint.
func (r *registry) Canon(c *sim.Canon) {
	now := r.env.Now()
	c.When("minute", core.NextTick(r.bootTime, now, r.env.Params().Scan)) // the next periodic scan
	r.CanonFlush(c)
	for _, at := range []sim.Time{r.scanAt, r.pollAt, r.passAt, r.validationAt} {
		core.CanonTime(c, "", at)
	}
	for _, list := range [][]*terminator{r.terms, r.establishSet, r.deleteSet} {
		c.Int("terms", int64(len(list)))
		for _, t := range list {
			t.canon(c, now, r.env.Params())
		}
	}
	c.Int("closes", int64(len(r.unsentNotices)))
	for _, notice := range r.unsentNotices {
		c.Same(func(c *sim.Canon) { c.Int("conn", int64(notice.conn)) })
		c.Int("", int64(notice.why))
	}
	c.Int("probes", int64(len(r.probes)))
	for _, p := range r.probes {
		p.term.canon(c, now, r.env.Params())
		c.Int("asked", int64(len(p.questions)))
		if len(p.questions) > 0 {
			c.When("first", p.firstAskedAt)
			c.When("last", p.lastAskedAt)
		}
	}
	c.Int("polls", int64(len(r.validations)))
	for _, validation := range r.validations {
		validation.term.canon(c, now, r.env.Params())
		c.When("end", validation.deadline)
	}
	c.Int("passes", int64(len(r.reestablishPasses)))
	for _, p := range r.reestablishPasses {
		c.When("at", p.at)
		for _, t := range p.list {
			t.canon(c, now, r.env.Params())
		}
	}
	r.CanonJobs(c, func(t *terminator) { t.canon(c, now, r.env.Params()) })
	for i := range r.pendingRemoves {
		r.pendingRemoves[i].canon(c, now, r.env.Params())
	}
}

// canon writes the terminator's state fingerprint. Times are included only while they can still affect behavior,
// so that an idle state equals itself later.
func (t *terminator) canon(c *sim.Canon, now sim.Time, params *model.Params) {
	c.Ref("", model.ClassTerm, uint64(t.id))
	c.Ref("", model.ClassService, uint64(t.Service))
	c.Node("", t.Host)
	c.Int("", int64(t.Index))
	c.Ref("", model.ClassToken, uint64(t.Session))
	c.Kind(uint64(t.state), t.state.String())
	// Same leaves these ever-growing numbers out of the fingerprint, and writes them only to digests and traces.
	c.Same(func(c *sim.Canon) { c.Int("conn", int64(t.Conn)); c.Int("serial", int64(t.Serial)) })
	c.Flag("listener", t.Listener != 0)
	c.Flag("inspect", t.Inspect)
	c.Flag("active", t.requestInFlight)
	c.Flag("gone", t.unregistered)
	// Only injected bugs set these flags.
	if t.createAnswered || t.removeTwice || t.idCleared {
		c.Flag("answered", t.createAnswered)
		c.Flag("twice", t.removeTwice)
		c.Flag("blank", t.idCleared)
	}
	c.Flag("slot", t.slot != 0)
	if t.awaitsRepeat { // only optional fixes set this
		c.When("repeat", t.repeatAt)
	}
	c.Int("failures", int64(t.refusals))
	if slow := t.boundAt.Add(slowBind); slow > now {
		c.When("slow", slow)
	}
	if t.createConfirmed || t.backoff > 0 {
		c.Flag("made", t.createConfirmed)
		c.Span("pause", t.backoff)
		c.When("resume", max(t.retryAt, now))
	}
	if !t.lastAttemptOlderThan(now, max(params.RetryAge, params.OperationGuard)) {
		c.When("last", t.lastAttempt)
	}
}
