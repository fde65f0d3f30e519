package calibrate

import (
	"fmt"
	"slices"
	"strconv"

	"gyre/model"
	"gyre/model/hosting"
	"gyre/sim"
)

// performAction carries out one action of the recorded script on the model's router, such as connecting a
// controller or hosting a service. An action may also change how later requests or dials are answered, or do only
// that. It returns why the action cannot be replayed, or an empty string.
func (p *replayer) performAction(e *Event) string {
	if e.Dials != "" {
		p.refusesDials = e.Dials == dialsRefused
	}
	if e.Answer != nil {
		p.answers = append(p.answers, *e.Answer)
	}
	p.failure = ""
	if e.notUnderstood != "" {
		return e.notUnderstood
	}

	// Each of these returns false for an action that is not its own. Only recordings of SDK hosting have the SDK's.
	performed := p.suite.sdk && p.sdk.performAction(e)
	if !performed {
		performed = p.performControlAction(e.What, e.controllerOrFirst(), e)
	}
	if !performed {
		performed = p.performHostingAction(e)
	}
	changesRules := e.Answer != nil || e.Dials != ""
	if performed || changesRules {
		return p.failure // empty, unless a bind of the SDK has had another effect than in the recording
	}
	return fmt.Sprintf("unknown action %q", e.What)
}

// performControlAction carries out a scripted action, such as "connect" or "lose", on the router's connection to
// controller ctrl. It returns false if actionName is not an action of that kind. FORMAT.md defines the actions.
func (p *replayer) performControlAction(actionName string, ctrl sim.NodeID, e *Event) bool {
	switch actionName {
	case "connect":
		p.silent[ctrl] = false // The link to a silent controller drops everything.
		p.establish(ctrl)
	case "lead":
		p.callInRouter(func() { p.router.Lead(ctrl) })
	case "lose": // break the connection
		p.lose(ctrl)
	case "regain", "answer-again": // let the router connect again
		p.silent[ctrl] = false
		if actionName == "answer-again" {
			p.ignoresHeartbeats[ctrl] = false
		}
		p.regain(ctrl)
	case "disconnect": // the router drops the controller for good
		p.unregister(ctrl)
	case "silence":
		p.silent[ctrl], p.acceptsDials[ctrl] = true, false
	case "ignore-heartbeats":
		p.ignoresHeartbeats[ctrl] = true
	case "latency":
		p.latency[ctrl] = msToDuration(e.IntervalMs)
	case "notify": // report a reconnect to the registry without touching the connection
		p.callInRouter(func() { p.registry.Registry.CtrlEvent(hosting.Reconnected, ctrl) })
	case "work": // occupy the router's worker pool with a job that does nothing
		p.callInRouter(func() { p.registry.env.Env.Queue(model.Msg{Kind: model.Task, Aux: scriptTask}) })
	default:
		return false
	}
	return true
}

// performHostingAction carries out a scripted action of the router's tunneler, the part that hosts services: hosting or
// closing services, or ending a session. It returns false if e is not such an action.
func (p *replayer) performHostingAction(e *Event) bool {
	switch e.What {
	case "host":
		if e.Service != "" {
			p.hostService(e.Service)
		} else {
			p.hostMany(e.Count, msToDuration(e.IntervalMs))
		}
	case "close", "close-each":
		p.performClose(e)
	case "end-session", "forget-session":
		reallyEnded := e.What == "end-session"
		p.endSession(e.Service, reallyEnded)
	default:
		return false
	}
	return true
}

// A handle is the result of one call that hosts a service. The script closes the service through it.
type handle struct {
	service    string
	terminator model.TermID
	key        hosting.Key
	closed     bool
	replaced   bool // a later handle of the service has taken over its terminator id
}

// hostService makes the model's router host a service, and records a handle by which the script can close it later.
// Hosting a service twice gives a second handle. In the current release it reuses the first one's terminator id
// and replaces it; in legacy releases each handle has its own terminator.
func (p *replayer) hostService(service string) {
	// The key identifies the terminator. It has the number of the service, which is fresh unless it was hosted before.
	h := &handle{service: service, key: hosting.Key{Service: model.ServiceID(len(p.handles) + 1)}}
	for _, old := range p.handles {
		if old.service != service {
			continue
		}
		h.key.Service = old.key.Service
		if p.suite.legacy {
			h.key.Index++ // Each earlier handle has taken one index.
		} else {
			old.replaced = true
		}
	}
	p.handles = append(p.handles, h)
	p.callInRouter(func() { p.registry.Host(h.key) })
	// Look up the terminator id that the registry has just assigned.
	p.registry.Entries(func(id model.TermID, key hosting.Key, _ model.State) {
		if key == h.key {
			h.terminator = id
		}
	})
}

// hostMany makes the model's router host n services named 0, 1, ...: one per interval, or all in a single step if
// interval is 0.
func (p *replayer) hostMany(n int, interval sim.Duration) {
	if interval > 0 {
		for i := range n {
			p.runAt(p.now.Add(interval*sim.Duration(i)), func() { p.hostService(strconv.Itoa(i)) })
		}
		return
	}
	p.callInRouter(func() {
		for i := range n {
			h := &handle{service: strconv.Itoa(i), key: hosting.Key{Service: model.ServiceID(len(p.handles) + 1)}}
			p.handles = append(p.handles, h)
			p.registry.Host(h.key)
		}
	})
}

// performClose replays the recorded action e, which stops the hosting of one named service or of the first e.Count open
// ones. Several are closed in the same way as in the recording: at intervals, from one goroutine each, or in a row from
// one goroutine. That affects how the router batches its requests to remove their terminators.
func (p *replayer) performClose(e *Event) {
	if e.Count == 0 {
		p.closeHandle(p.findHandle(e))
		return
	}
	var keys []hosting.Key
	for _, h := range p.handles {
		if !h.closed && len(keys) < e.Count {
			h.closed = true
			keys = append(keys, h.key)
		}
	}
	// Some registries can imitate the goroutines of the recording. The others get one Close after another.
	batcher, canBatch := p.registry.Registry.(hosting.Recorded)
	switch {
	case e.IntervalMs > 0:
		for i, key := range keys {
			when := p.now.Add(msToDuration(e.IntervalMs) * sim.Duration(i))
			p.runAt(when, func() { p.callInRouter(func() { p.registry.Close(key) }) })
		}
	case canBatch && e.What == "close-each": // one goroutine each
		p.callInRouter(func() { batcher.CloseEach(keys) })
	case canBatch && p.timeline.Determinism == varies: // one goroutine, with batches of random size
		p.callInRouter(func() { batcher.CloseRow(keys) })
	default:
		p.callInRouter(func() {
			for _, key := range keys {
				p.registry.Close(key)
			}
		})
	}
}

// findHandle returns the handle (the record of one call that hosted a service) that the recorded close action e refers
// to, or nil. If e.Request is set, it is the number of the handle, from 1. Otherwise the result is the newest open
// handle of e's service, preferring one with the terminator that e names.
func (p *replayer) findHandle(e *Event) *handle {
	if e.Request > 0 && e.Request <= len(p.handles) {
		return p.handles[e.Request-1]
	}
	var newest, newestWithTerm *handle
	for _, h := range p.handles { // oldest first
		// A recorded action names the service, the terminator or both.
		hasNamedTerm := p.names[h.terminator] == e.Term
		selected := h.service == e.Service || e.Service == "" && hasNamedTerm
		if !selected || h.closed {
			continue
		}
		newest = h
		if hasNamedTerm {
			newestWithTerm = h
		}
	}
	if newestWithTerm != nil {
		return newestWithTerm
	}
	return newest
}

// closeHandle makes the model's router stop hosting the service of h, the handle that hostService recorded. It does
// nothing if h is nil or closed already.
func (p *replayer) closeHandle(h *handle) {
	if h == nil || h.closed {
		return
	}
	h.closed = true
	p.callInRouter(func() {
		// A later handle has taken over this handle's terminator, so an ordinary Close would close the wrong one.
		if r, ok := p.registry.Registry.(hosting.Recorded); ok && h.replaced {
			r.CloseReplaced(h.key)
			return
		}
		p.closing = h // If the close finds no controller, the failure is logged for this handle.
		p.registry.Close(h.key)
		p.closing = nil
	})
}

// endSession tells the router that the edge session (a client's authorization for one service) of the named
// service was removed. If reallyEnded is set, later replies of the controllers carry a new session. Otherwise one
// controller merely did not know the session, and replies keep carrying the old one.
func (p *replayer) endSession(name string, reallyEnded bool) {
	i := slices.IndexFunc(p.handles, func(h *handle) bool { return h.service == name })
	if i < 0 {
		return
	}
	service := p.handles[i].key.Service
	old := p.session(service)
	if reallyEnded {
		p.endedSessions[service]++
	}
	// The notice comes from controller 1.
	p.callInRouter(func() { p.registry.SessionsRemoved(1, []model.Token{old}) })
}
