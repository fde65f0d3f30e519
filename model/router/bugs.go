package router

import (
	"gyre/model"
	"gyre/model/hosting"
	"gyre/sim"
)

// timerDelayed is the timer for delayed actions: those of catalogued bugs, of Params.StartLook, of client
// dials, of the list of members and of updates. Without these it is never armed.
const timerDelayed sim.TimerID = 0

type delayedAction struct {
	at   sim.Time
	kind actionKind
	ctrl sim.NodeID
}

type actionKind uint8

const (
	actionStartTunneler    actionKind = iota + 1 // B25, start-look: the tunneler comes up
	actionResumeReading                          // B33: the channel's goroutine wakes up
	actionStartupCheck                           // B46: the startup check
	actionValidateSessions                       // before v2.0.0: a controller is asked about the sessions of SDKs
	actionDialTimeout                            // a program has not answered a call
	actionLateDisconnect                         // B56: the goroutine that reports a lost connection gets to run
	actionDialSaved                              // the controllers of the endpoints file are dialled
	actionAskForMembers                          // the request for the leader's list is repeated
	actionUpdateTimeout                          // a controller has not answered an update
	actionHealthChecks                           // health checks repeat the updates that have failed
)

// Durations that the bugs use.
const (
	tunnelerStart   = 500 * sim.Millisecond // B25: from the first channel to a tunneler with options
	startupCheck    = 30 * sim.Second       // B46: startup timeout (router/env/config.go)
	supervisorDelay = 1 * sim.Second        // B46: until the supervisor restarts the process
	lateListener    = 1 * sim.Second        // B56: from a lost connection until the listener hears of it
)

// schedule runs an action after a delay. ctrl is the controller that it concerns, if any.
func (r *Router) schedule(span sim.Duration, kind actionKind, ctrl sim.NodeID) {
	r.delayed.add(delayedAction{r.now.Add(span), kind, ctrl})
	r.armDelayedTimer()
}

func (r *Router) armDelayedTimer() {
	if len(r.delayed.byTime) > 0 {
		r.armAt(timerDelayed, r.delayed.byTime[0].at)
	}
}

// runDelayedActions runs the delayed actions that are due, in the order in which they were scheduled, and re-arms
// the timer for the rest.
func (r *Router) runDelayedActions() {
	for _, action := range r.delayed.takeDue(r.now) {
		switch action.kind {
		case actionStartTunneler:
			r.startTunneler()
		case actionResumeReading:
			r.resumeReading(r.channelTo(action.ctrl))
		case actionValidateSessions:
			r.edge.validateSessions(r.channelTo(action.ctrl))
		case actionDialTimeout:
			r.edge.finishDials(model.Timeout, func(dial pendingDial) bool { return dial.until <= r.now })
		case actionUpdateTimeout:
			r.timeOutUpdates()
		case actionHealthChecks:
			r.runHealthChecks()
		case actionLateDisconnect:
			r.deferEvent(channelEvent{hosting.Disconnected, action.ctrl})
		case actionDialSaved:
			r.connectListed()
		case actionAskForMembers:
			r.askForLeaderList()
		// Bug B46: the router exits if it has no controller at the end of its startup timeout.
		case actionStartupCheck:
			if r.connections() == 0 {
				r.out.Exit(supervisorDelay) // only this instant counts, not whether there ever was a channel
			}
		}
	}
	r.armDelayedTimer()
}

// maybeStartTunneler starts the tunneler, the part of the router that hosts services, when the first controller
// has connected. Later calls do nothing. Bug B25 delays the start by a fixed time. If Params.StartLook is set, the
// router notices the connection only by polling at that interval (startControlPlane in router/router.go,
// 804f55abb).
func (r *Router) maybeStartTunneler() {
	switch {
	case r.tunnelerStarted || r.tunnelerStarting: // This is a later call.
	case r.has(bugDeniesWhileStarting):
		r.tunnelerStarting = true
		r.schedule(tunnelerStart, actionStartTunneler, noController)
	case r.params.StartLook > 0:
		r.tunnelerStarting = true
		nextPoll := tickAfter(r.bootTime, r.params.StartLook, r.now)
		r.schedule(nextPoll.Sub(r.now), actionStartTunneler, noController)
	default:
		r.startTunneler()
	}
}

// stopReading models bug B33: the goroutine that re-establishes terminators sleeps, and it is also the one that
// reads from the leader's channel.
func (r *Router) stopReading() {
	if ch := r.registeredChannel(r.leader); ch != nil && r.has(bugReaderSleeps) && !ch.readerAsleep {
		ch.readerAsleep = true
		r.schedule(r.params.ReestablishDelay, actionResumeReading, ch.ctrl)
	}
}

// resumeReading handles the messages that arrived while the reader of the channel slept (B33), unless their
// connection has ended.
func (r *Router) resumeReading(ch *channel) {
	ch.readerAsleep = false
	unread := ch.asleepBacklog
	ch.asleepBacklog = nil
	for i := range unread {
		if unread[i].conn == ch.conn && ch.conn != 0 {
			r.dispatchMessage(ch, &unread[i].msg)
		}
	}
}

// unread is a message that nobody has read yet.
type unread struct {
	conn sim.ConnID
	msg  model.Msg
}

// canonBugs writes the delayed actions, and the state that only injected bugs use, to the fingerprint by which the
// simulator detects a recurring state. The strings only label the values.
func (r *Router) canonBugs(c *sim.Canon) {
	for _, action := range inScheduledOrder(r.delayed.byTime) {
		c.Int("chore", int64(action.kind))
		c.When("", action.at)
		c.Node("", action.ctrl)
	}
	for _, e := range r.queuedEvents {
		c.Int("event", int64(e.kind))
		c.Node("", e.ctrl)
	}
	if r.tunnelerStarting {
		c.Flag("starting", r.tunnelerStarting)
		c.Int("waiting", int64(len(r.deferredValidations)))
	}
	for i := range r.channels {
		if ch := &r.channels[i]; ch.neverRedial || ch.readerAsleep {
			c.Node("refused", ch.ctrl)
			c.Flag("unattended", ch.readerAsleep)
		}
		for k := range r.channels[i].asleepBacklog {
			r.channels[i].asleepBacklog[k].msg.Canon(c)
		}
	}
}
