package calibrate

import (
	"fmt"
	"slices"
	"strconv"

	"gyre/model"
	"gyre/model/hosting"
	"gyre/model/hosting/releases"
	"gyre/model/router"
	"gyre/sim"
)

// host is the scripted SDK: one process with one channel to the router.
const host sim.NodeID = routerID + 1

// sdkSide is the registry of SDKs of the router, and the script's SDK. It stands between the router and its registry
// as registry does.
type sdkSide struct {
	hosting.SDK
	replayer *replayer
	env      *envSpy
	conn     sim.ConnID // of the newest bind; 0 is closed
	conns    sim.ConnID // used so far
	open     map[sim.ConnID]bool
	binds    []scriptedBind
	serial   uint64
	tookOver bool // the last bind took an entry over
}

type scriptedBind struct {
	conn    sim.ConnID
	service string
	serial  uint64
	open    bool
}

// sdkMaker makes the registry of SDKs for a replay.
func (p *replayer) sdkMaker() router.SDKMaker {
	return func(release model.Release, env hosting.SDKEnv) hosting.SDK {
		s := &p.sdk
		s.open = map[sim.ConnID]bool{}
		s.replayer, s.env = p, &envSpy{Env: env, registry: p.registry, jobs: map[hosting.Slot][]model.TermID{}}
		s.SDK = releases.NewSDK(release, sdkEnvironment{s.env, s, env})
		s.env.jobLister, _ = s.SDK.(hosting.JobLister)
		return s
	}
}

// Run implements hosting.SDK.
func (s *sdkSide) Run(job model.Msg) { s.env.run(job, s.SDK.Run) }

// ChannelClosed implements hosting.Waiter.
func (s *sdkSide) ChannelClosed(ctrl sim.NodeID) {
	if w, ok := s.SDK.(hosting.Waiter); ok {
		w.ChannelClosed(ctrl)
	}
}

// Reconnected implements hosting.SDK: in the recordings only the script calls it.
func (s *sdkSide) Reconnected() {}

// sdkEnvironment stands between the registry of SDKs and the router.
type sdkEnvironment struct {
	*envSpy
	side   *sdkSide
	router hosting.SDKEnv
}

// Open implements hosting.SDKEnv.
func (e sdkEnvironment) Open(conn sim.ConnID) bool { return e.side.open[conn] }

// Decided implements hosting.SDKEnv.
func (e sdkEnvironment) Decided(ticket uint64, valid, decided bool) {
	e.router.Decided(ticket, valid, decided)
}

// Tell delivers a message from the router to the scripted SDK, implementing hosting.SDKEnv. The message arrives at
// once and is logged. A close message ends the SDK's bind (its request to host a service), and an inspect request
// (does the SDK still listen?) is answered by the script's reply rules.
func (e sdkEnvironment) Tell(conn sim.ConnID, m model.Msg) model.Code {
	p := e.side.replayer
	logSent := func(what string) { p.logEvent(noTerminator, Event{Event: "to-sdk", What: what}) }
	if !e.Open(conn) {
		// The recording may list a message that was sent on a closed channel. If it does, log the model's too.
		if m.Kind == model.SDKBindSuccess && p.timeline.hasAt(p.nowMs(), "to-sdk", "BindSuccess") {
			logSent("BindSuccess")
		}
		return model.NoChannel
	}
	switch m.Kind {
	case model.SDKBindSuccess:
		logSent("BindSuccess")
	case model.SDKClosed:
		logSent("StateClosed")
		for i := range e.side.binds {
			if b := &e.side.binds[i]; b.serial == m.Req {
				b.open = false
			}
		}
	case model.SDKInspect:
		logSent("ConnInspectRequest")
		listens := slices.ContainsFunc(e.side.binds, func(b scriptedBind) bool { return b.open && b.serial == m.Req })
		p.answerByRules(toInspect, func(with string) {
			p.callInRouter(func() { e.side.Inspected(conn, m.Req, m.Aux, listens && with == withOK) })
		})
	}
	return model.OK
}

// performAction carries out a recorded action of the scripted SDK: a bind (a request to host a service), an unbind, the
// closing of its channel to the router, or a notice that the router has reconnected. It returns false if e is not such
// an action.
func (s *sdkSide) performAction(e *Event) bool {
	switch e.What {
	case "bind":
		if e.Service == "" {
			s.bindNumbered(e.Count, msToDuration(e.IntervalMs))
		} else {
			s.bindAsRecorded(e)
		}
	case "unbind":
		s.unbindNewest(e.Service)
	case "close-sdk":
		closed := s.conn
		s.open[closed], s.conn = false, 0 // The next bind opens a new channel.
		s.replayer.callInRouter(func() { s.Closed(closed) })
	case "notify":
		s.replayer.callInRouter(func() { s.SDK.Reconnected() })
	default:
		return false
	}
	return true
}

// bindNumbered schedules binds of count services, named from 0 on, one per interval. Each has a listener of its own.
func (s *sdkSide) bindNumbered(count int, interval sim.Duration) {
	const stale = false
	for i := range count {
		name := strconv.Itoa(i)
		s.replayer.runAt(s.replayer.now.Add(interval*sim.Duration(i)), func() { s.bind(name, "L"+name, stale) })
	}
}

// bindAsRecorded binds the service that the action e names. If that replaces an existing terminator in only one of
// model and recording, the replay is marked as failed.
func (s *sdkSide) bindAsRecorded(e *Event) {
	// The bind arrived after a newer one if the router logged it as stale.
	stale := slices.ContainsFunc(s.replayer.timeline.Events, func(other Event) bool {
		return other.Ms == e.Ms && other.hasReason(model.WhyStaleBind)
	})
	s.bind(e.Service, e.Listener, stale)
	if s.tookOver != e.Replaces {
		s.replayer.failure = fmt.Sprintf("the model's bind replaces another: %v; what follows cannot be compared",
			s.tookOver)
	}
}

// unbindNewest ends the newest open bind of the service, or of any service if that is empty.
func (s *sdkSide) unbindNewest(service string) {
	for i := len(s.binds) - 1; i >= 0; i-- {
		b := &s.binds[i]
		if matches := service == "" || b.service == service; b.open && matches {
			b.open = false
			s.replayer.callInRouter(func() { s.Unbind(b.conn, b.serial) })
			return
		}
	}
}

// bind sends the router's registry a bind: the scripted SDK's request to host a service with the given listener
// id. It opens a channel first if there is none. Binds carry increasing serial numbers; a stale bind gets a lower
// one than its predecessor, as if it had been overtaken on the way.
func (s *sdkSide) bind(service, listener string, stale bool) {
	if s.conn == 0 {
		s.conns++
		s.conn = s.conns
		s.open[s.conn] = true
	}
	s.serial += 2 // even, which leaves the odd numbers for stale binds
	serial := s.serial
	if stale {
		serial -= 3 // one less than the number of the previous bind
	}
	s.binds = append(s.binds, scriptedBind{conn: s.conn, service: service, serial: serial, open: true})
	s.tookOver = false // The call of Bind below sets it if this bind replaces an existing terminator.

	// The service's id is the position of its first bind, counted from 1.
	serviceID := slices.IndexFunc(s.binds, func(b scriptedBind) bool { return b.service == service }) + 1
	s.replayer.callInRouter(func() {
		s.Bind(hosting.Bind{
			Host: host, Conn: s.conn, Serial: serial, Service: model.ServiceID(serviceID), Index: model.SDKIndex,
			Session: 1, Listener: hashListener(listener),
			// The SDK lets the router ask whether it still listens only if the recording has such a question.
			Inspect: s.replayer.timeline.has("to-sdk", "ConnInspectRequest"),
		})
	})
}

// hashListener turns the recorded id of a listener into the number that the model needs. Equal ids give equal numbers.
func hashListener(id string) (hash uint64) {
	for _, c := range id {
		hash = hash*31 + uint64(c)
	}
	return hash
}
