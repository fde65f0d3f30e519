package calibrate

import (
	"fmt"
	"slices"
	"strconv"

	"gyre/model"
	"gyre/model/hosting"
	"gyre/sim"
)

// act does what an action says. It returns why it cannot, or nothing.
func (p *player) act(e *Event) string {
	if e.Dials != "" {
		p.refuses = e.Dials == dialsRefused
	}
	if e.Answer != nil {
		p.answers = append(p.answers, *e.Answer)
	}
	ctrl := sim.NodeID(max(e.Controller, 1))
	p.why = ""
	switch {
	case e.odd != "":
		return e.odd
	case p.suite.sdk && p.sdk.act(e), p.control(e.What, ctrl, e), p.hosting(e), e.Answer != nil, e.Dials != "":
		return p.why
	}
	return fmt.Sprintf("unknown action %q", e.What)
}

// control does what happens to controllers and their channels; false if the action is another.
func (p *player) control(what string, ctrl sim.NodeID, e *Event) bool {
	switch what {
	case "connect":
		p.black[ctrl] = false
		p.establish(ctrl)
	case "lead":
		p.inside(func() { p.r.Lead(ctrl) })
	case "lose":
		p.lose(ctrl)
	case "regain", "answer-again":
		p.black[ctrl], p.mute[ctrl] = false, p.mute[ctrl] && what == "regain"
		p.regain(ctrl)
	case "disconnect":
		p.unregister(ctrl)
	case "silence":
		p.black[ctrl], p.reach[ctrl] = true, false
	case "ignore-heartbeats":
		p.mute[ctrl] = true
	case "latency":
		p.latency[ctrl] = sim.Duration(e.Apart * 1000)
	case "notify":
		p.inside(func() { p.reg.Registry.CtrlEvent(hosting.Reconnected, ctrl) })
	case "work":
		p.inside(func() { p.reg.env.Env.Queue(model.Msg{Kind: model.Task, Aux: scriptTask}) })
	default:
		return false
	}
	return true
}

// hosting does what the tunneler does; false if the action is another.
func (p *player) hosting(e *Event) bool {
	switch e.What {
	case "host":
		if e.Service != "" {
			p.host(e.Service)
		} else {
			p.hostMany(e.Count, sim.Duration(e.Apart*1000))
		}
	case "close", "close-each":
		p.closing(e)
	case "end-session", "forget-session":
		p.endSession(e.Service, e.What == "end-session")
	default:
		return false
	}
	return true
}

// handle is what the script got for a service that it hosts.
type handle struct {
	service  string
	term     model.TermID
	key      hosting.Key
	closed   bool
	replaced bool // by a later handle of the service, which has its id
}

// host hosts a service. A service that is hosted already gets a second handle. In today's release the second has the
// terminator id of the first and takes its place; before, each had an id of its own.
func (p *player) host(service string) {
	h := &handle{service: service, key: hosting.Key{Service: model.ServiceID(len(p.handles) + 1)}}
	for _, old := range p.handles {
		if old.service == service {
			h.key.Service = old.key.Service
			if p.suite.created {
				h.key.Index++
			}
			old.replaced = !p.suite.created
		}
	}
	p.handles = append(p.handles, h)
	p.inside(func() { p.reg.Host(h.key) })
	p.reg.Entries(func(id model.TermID, key hosting.Key, _ model.State) {
		if key == h.key {
			h.term = id
		}
	})
}

// hostMany hosts many services, at once or one after the other.
func (p *player) hostMany(n int, apart sim.Duration) {
	if apart > 0 {
		for i := range n {
			p.at(p.now.Add(apart*sim.Duration(i)), func() { p.host(strconv.Itoa(i)) })
		}
		return
	}
	p.inside(func() {
		for i := range n {
			h := &handle{service: strconv.Itoa(i), key: hosting.Key{Service: model.ServiceID(len(p.handles) + 1)}}
			p.handles = append(p.handles, h)
			p.reg.Host(h.key)
		}
	})
}

// closing closes one service, or many from one goroutine or from one each.
func (p *player) closing(e *Event) {
	if e.Count == 0 {
		p.close(p.handle(e))
		return
	}
	var keys []hosting.Key
	for _, h := range p.handles {
		if !h.closed && len(keys) < e.Count {
			h.closed = true
			keys = append(keys, h.key)
		}
	}
	r, ok := p.reg.Registry.(hosting.Recorded)
	switch {
	case e.Apart > 0:
		for i, key := range keys {
			p.at(p.now.Add(sim.Duration(e.Apart*1000)*sim.Duration(i)), func() { p.inside(func() { p.reg.Close(key) }) })
		}
	case ok && e.What == "close-each":
		p.inside(func() { r.CloseEach(keys) })
	case ok && p.t.Determinism == varies:
		p.inside(func() { r.CloseRow(keys) })
	default:
		p.inside(func() {
			for _, key := range keys {
				p.reg.Close(key)
			}
		})
	}
}

// handle finds the handle that an action is about: the n-th if it has a number, otherwise the newest open one of its
// service, and of its terminator if there is one.
func (p *player) handle(e *Event) (found *handle) {
	if e.Request > 0 && e.Request <= len(p.handles) {
		return p.handles[e.Request-1]
	}
	for _, h := range p.handles {
		mine := e.Service == "" && p.names[h.term] == e.Term || h.service == e.Service
		if mine && !h.closed && (found == nil || p.names[h.term] == e.Term || p.names[found.term] != e.Term) {
			found = h
		}
	}
	return found
}

func (p *player) close(h *handle) {
	if h == nil || h.closed {
		return
	}
	h.closed = true
	p.inside(func() {
		if r, ok := p.reg.Registry.(hosting.Recorded); ok && h.replaced {
			r.CloseReplaced(h.key)
			return
		}
		p.closes = h
		p.reg.Close(h.key)
		p.closes = nil
	})
}

// endSession tells the router that the edge session of a service has ended. Either the controllers have a new one from
// then on, or only one of them did not know it, and the others still name it.
func (p *player) endSession(name string, over bool) {
	i := slices.IndexFunc(p.handles, func(h *handle) bool { return h.service == name })
	if i < 0 {
		return
	}
	service := p.handles[i].key.Service
	old := p.session(service)
	if over {
		p.ended[service]++
	}
	p.inside(func() { p.reg.SessionsRemoved(1, []model.Token{old}) })
}
