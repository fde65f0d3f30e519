package loop

import (
	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// reestablisher is the state of the goroutine that recreates all terminators after the leader was lost
// (ziti-2.1.0).
type reestablisher struct {
	settingConnected bool // connected is about to become true
	passRequested    bool // reestablishRequired
	passRunning      bool // reestablishRunning
	phase            passPhase
	toReestablish    []*term // flipped by the pass in progress, ascending by id
}

// passPhase is where the re-establish goroutine is.
type passPhase uint8

const (
	idle     passPhase = iota
	pausing            // waits for further notifications
	delaying           // waits for controllers to validate terminators
	ending             // has decided to end, but running is still set
)

// CtrlEvent handles a change of the connection to a controller (OpenZiti's NotifyOfCtrlChange). Its purpose is to
// re-create the established terminators once a lost leader is back.
func (r *registry) CtrlEvent(ev core.Event, ctrl sim.NodeID) {
	if r.blocksOnReconnect { // Releases before ziti-2.1.0 do this work in a blocking call.
		r.handleCtrlEventBlocking(ev)
		return
	}
	r.retryOnCtrlEvent(ev, ctrl)
	r.trackLeader(ev)
}

// retryOnCtrlEvent runs two optional fixes that OpenZiti does not have. One repeats the creates in flight on a
// connection that is lost, and the other wakes the waiting delete jobs when a controller connects.
func (r *registry) retryOnCtrlEvent(ev core.Event, ctrl sim.NodeID) {
	if ev == core.Disconnected && r.has(fixResendLostCreates) {
		r.resendInflightCreates(ctrl)
	}
	connected := ev == core.Added || ev == core.Reconnected
	if connected && r.has(fixWakeRemovesOnConnect) {
		r.WakeJobs()
	}
}

// trackLeader records whether the leader is connected. When the leader, or any controller, is back after the leader
// was lost, it starts re-creating the established terminators.
func (r *registry) trackLeader(ev core.Event) {
	leaderIsUp, leaderWasLost := r.env.LeaderConnected(), !r.leaderConnected
	switch {
	case ev == core.Disconnected && !leaderIsUp:
		r.leaderConnected = false
	case leaderWasLost && leaderIsUp:
		if !r.has(bugNoReestablish) {
			r.tryReestablish()
		}
		// As in OpenZiti, r.leaderConnected is set only a moment later, by this task. That can overwrite a disconnect in
		// between (suspected bug S16b).
		r.settingConnected = true
		r.env.Go(model.Msg{Kind: model.Task, Aux: leaderStored})
	case leaderWasLost && ev == core.Reconnected: // A controller is back, but the leader is not.
		r.tryReestablish()
	}
}

// tryReestablish asks for a pass. If the goroutine has just decided to end, it does not see the request (S16c, S16d).
func (r *registry) tryReestablish() {
	r.passRequested = true
	if !r.passRunning {
		r.passRunning = true
		r.startPass()
	}
}

// startPass starts a pass of HandleReestablish if one is required.
func (r *registry) startPass() {
	if !r.passRequested {
		r.endPass()
		return
	}
	r.phase = pausing
	r.armClock(leaderClock, r.env.Params().ReestablishWait)
}

// resumePass continues, after a sleep, the simulated goroutine that re-creates terminators when a lost leader is back.
// In each pass that goroutine sleeps, marks the established terminators as unconfirmed, sleeps again so that
// controllers can confirm them, and re-creates the rest.
func (r *registry) resumePass() {
	if wasFirstSleep := r.phase == pausing; wasFirstSleep {
		r.awaitConfirmations()
		return
	}
	list := r.toReestablish
	r.toReestablish = nil
	r.establishAgain(list)
	r.startPass() // starts another pass if one was requested meanwhile, and otherwise ends the goroutine
}

// awaitConfirmations marks all established terminators as Establishing, and starts the sleep during which controllers
// can confirm that they still have them. If there are no such terminators, it ends the pass.
func (r *registry) awaitConfirmations() {
	r.passRequested = false // This pass serves all requests so far.
	r.toReestablish = r.markAllEstablishing()
	if len(r.toReestablish) == 0 {
		r.endPass()
		return
	}
	r.phase = delaying
	r.armClock(leaderClock, r.env.Params().ReestablishDelay)
	r.armTimers() // Terminators that are Establishing need the periodic retry scan.
}

// markAllEstablishing sets every established terminator back to Establishing after a reconnect, and returns those
// terminators. A terminator whose create was lost with the connection is still Establishing and is not returned,
// so it waits for the periodic retry scan (suspected bug S15).
func (r *registry) markAllEstablishing() []*term {
	var list []*term
	for _, t := range r.terms {
		if t.state == model.Established {
			t.beingReestablished = true
			list = append(list, t)
		}
	}
	if len(list) > 0 {
		r.env.Note(model.Msg{Kind: model.NoteReestablish, N: core.Capped(len(list))})
	}
	for _, t := range list {
		r.setState(t, model.Establishing, model.WhyReestablish)
	}
	return list
}

// establishAgain creates those terminators again that no controller has validated meanwhile.
func (r *registry) establishAgain(list []*term) {
	for _, t := range list {
		t.beingReestablished = false
		if t.state == model.Establishing {
			r.Post(core.QueueEstablish, t, model.None)
		}
	}
	r.Finish()
}

// endPass ends the goroutine. Between its last look at passRequested and the moment when passRunning is cleared, others
// may run.
func (r *registry) endPass() {
	r.phase = ending
	r.env.Go(model.Msg{Kind: model.Task, Aux: passEnded})
}

// Passing implements Recorded.
func (r *registry) Passing() bool { return r.phase == pausing }

func (l *reestablisher) canon(c *sim.Canon) {
	c.Flag("storing", l.settingConnected)
	c.Flag("required", l.passRequested)
	c.Flag("running", l.passRunning)
	c.Int("pass", int64(l.phase))
}
