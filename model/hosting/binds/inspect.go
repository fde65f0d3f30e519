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
		if r.applies(fixCloseSilentBind) {
			r.notifyClosed(p.term, model.WhyNoAnswer)
		}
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

// Inspected handles an SDK's answer to the question whether it still listens (inspectResponseEvent). sequence is the
// number of the question, which the router has asked either for itself (a probe) or for a controller (a validation).
func (r *registry) Inspected(conn sim.ConnID, _, sequence uint64, listens bool) {
	r.endProbeWithAnswer(conn, sequence, listens)
	r.endValidationWithAnswer(conn, sequence, listens)
	r.Turn() // Run the event loop, which sends any remove request.
}

// endProbeWithAnswer ends the probe, if any, that has asked the question numbered sequence on conn. If the SDK does not
// listen, it queues the terminator for deletion.
func (r *registry) endProbeWithAnswer(conn sim.ConnID, sequence uint64, listens bool) {
	asked := func(p *probe) bool { return p.term.Conn == conn && slices.Contains(p.questions, sequence) }
	i := slices.IndexFunc(r.probes, asked)
	if i < 0 {
		return
	}
	t := r.probes[i].term
	hasOldAnswerType := !t.Typed
	if r.has(bugMissesOldAnswerType) && hasOldAnswerType {
		return // With this modelled bug the router overlooks the answer, so the probe stays open.
	}
	r.probes = slices.Delete(r.probes, i, i+1)
	if !listens {
		r.queueRemove(t, model.WhyNotListening)
	}
}

// endValidationWithAnswer finishes the validation, if any, that has asked the question numbered sequence on conn.
func (r *registry) endValidationWithAnswer(conn sim.ConnID, sequence uint64, listens bool) {
	asked := func(v pendingValidation) bool { return v.sequence == sequence && v.term.Conn == conn }
	if i := slices.IndexFunc(r.validations, asked); i >= 0 {
		v := r.validations[i]
		r.validations = slices.Delete(r.validations, i, i+1)
		r.finishValidation(v, listens)
	}
}

// Validate answers a controller's question whether a terminator is still hosted (dialer.InspectTerminator in OpenZiti).
// The answer may come later, and ticket identifies the question in it. postCreate says that the controller asks because
// it has just created the terminator.
//
// A terminator that is not in the registry is not hosted. For any other, the router normally asks the SDK whether it
// still listens.
func (r *registry) Validate(id model.TermID, postCreate bool, ticket uint64) {
	const hosted, notHosted = true, false
	t := r.current(id)
	if t == nil {
		r.answerValidation(ticket, notHosted)
		return
	}
	// OpenZiti takes the question for proof that the terminator exists. An optional fix (S04) does not.
	if t.state != model.Establishing || !r.applies(fixValidationOnlyAsks) {
		r.Post(core.MarkEstablished, t, model.WhyValidated)
		// OpenZiti tells the SDK only when the create is answered. An optional fix (S57) does it here too.
		if t.isUnconfirmed && t.state == model.Establishing && r.applies(fixConfirmValidatedBind) {
			r.notifyEstablished(t)
		}
		r.Turn()
	}

	sdkCanBeAsked := t.Inspect
	routerAsksByItself := postCreate && r.inspectsAfterCreate // since ziti#3609
	if sdkCanBeAsked && !routerAsksByItself {
		r.askSDKForValidation(t, ticket)
	} else {
		r.answerValidation(ticket, hosted)
	}
}

// askSDKForValidation asks the SDK of t whether it still listens, in order to answer the controller's question ticket.
// Inspected, or else a timeout, then finishes the validation. If the SDK cannot be asked, it ends at once.
func (r *registry) askSDKForValidation(t *terminator, ticket uint64) {
	v := pendingValidation{ticket: ticket, term: t, deadline: r.env.Now().Add(inspectWait)}
	if !r.env.Open(t.Conn) {
		const listens = false
		r.finishValidation(v, listens)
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
// timers, the terminators, and all pending work. The strings only label the values.
func (r *registry) Canon(c *sim.Canon) {
	now := r.env.Now()
	writeTerm := func(t *terminator) { t.canon(c, now, r.env.Params()) }

	// The next periodic scan, the timer of the event loop, and the registry's own timers.
	c.When("minute", core.NextTick(r.bootTime, now, r.env.Params().Scan))
	r.CanonFlush(c)
	for _, at := range []sim.Time{r.scanAt, r.pollAt, r.passAt, r.validationAt} {
		core.CanonTime(c, "", at)
	}

	// All terminators, those to create, and those to delete.
	for _, list := range [][]*terminator{r.terms, r.establishSet, r.deleteSet} {
		c.Int("terms", int64(len(list)))
		for _, t := range list {
			writeTerm(t)
		}
	}
	r.canonSDKExchanges(c, writeTerm)

	// The terminators that are to be created again after a reconnect.
	c.Int("passes", int64(len(r.reestablishPasses)))
	for _, p := range r.reestablishPasses {
		c.When("at", p.at)
		for _, t := range p.list {
			writeTerm(t)
		}
	}

	// The remove requests: those that workers handle, and those that were sent directly.
	r.CanonJobs(c, writeTerm)
	for i := range r.pendingRemoves {
		r.pendingRemoves[i].canon(c, now, r.env.Params())
	}
}

// canonSDKExchanges writes the unfinished exchanges with SDKs to the state fingerprint: notices that a bind is closed,
// and questions whether an SDK still listens, asked for the router itself (probes) or for a controller (validations).
func (r *registry) canonSDKExchanges(c *sim.Canon, writeTerm func(*terminator)) {
	c.Int("closes", int64(len(r.unsentNotices)))
	for _, notice := range r.unsentNotices {
		// Connection ids never recur, so c.Same writes this one only to digests and traces.
		c.Same(func(c *sim.Canon) { c.Int("conn", int64(notice.conn)) })
		c.Int("", int64(notice.why))
	}
	c.Int("probes", int64(len(r.probes)))
	for _, p := range r.probes {
		writeTerm(p.term)
		c.Int("asked", int64(len(p.questions)))
		if len(p.questions) > 0 {
			c.When("first", p.firstAskedAt)
			c.When("last", p.lastAskedAt)
		}
	}
	c.Int("polls", int64(len(r.validations)))
	for _, validation := range r.validations {
		writeTerm(validation.term)
		c.When("end", validation.deadline)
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
	if t.createSentTo != 0 && (t.requestInFlight || t.slot != 0) { // only an optional fix sets this
		c.Node("sent-to", t.createSentTo)
		if t.queuedOffline {
			c.Flag("offline", true)
		}
	}
	c.Int("failures", int64(t.refusals))
	if t.mayHaveRow {
		c.Flag("was-established", true)
	}
	if t.hasTimedOut {
		c.Flag("timed-out", true)
	}
	if t.isUnconfirmed {
		c.Flag("unconfirmed", true)
	}
	if countsAsSlowAt := t.establishStart.Add(slowBind); countsAsSlowAt > now {
		c.When("slow", countsAsSlowAt)
	}
	if t.outstandingCreate != 0 {
		c.Flag("outstanding", true)
		c.Same(func(c *sim.Canon) { c.Count("req", t.outstandingCreate, t.outstandingCreate) })
	}
	t.Values.Canon(c)
	if t.recreateNeeded {
		c.Flag("recreate", true)
	}
	if t.createConfirmed || t.backoff > 0 { // ziti-2.1.0 sets neither.
		c.Flag("made", t.createConfirmed)
		c.Span("pause", t.backoff)
		c.When("resume", max(t.retryAt, now))
	}
	holdsBackRetry := !t.lastAttemptOlderThan(now, max(params.RetryAge, params.OperationGuard))
	if holdsBackRetry {
		c.When("last", t.lastAttempt)
	}
}
