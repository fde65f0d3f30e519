package doubt

import (
	"slices"

	"gyre/internal/harness"
	"gyre/internal/zitibase/facts"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A process is one life of a node, from its start to its end.
type process struct {
	node    sim.NodeID
	version string // of OpenZiti; empty if it runs one of Gyre's own algorithms
	cfg     *model.Config
	started sim.Time
	ended   sim.Time // sim.Never while it runs

	loggedIn     bool // a controller has answered its request for a login
	refusedByAll bool // of a program: it has asked for its first login while all controllers were down

	// Of routers.
	dialed       bool       // it has tried to reach a controller
	connected    sim.Time   // when it first reached one; sim.Never if it has not
	peers        []*process // the controllers that it has been connected to
	newestPeerAt sim.Time   // when it first reached the last of them
	firstLogin   sim.Time   // when its old tunneler first asked for a login; sim.Never if it has not
	noLogin      refusal    // why no controller would have granted that login; empty if one did

	firstCounted sim.Time // when refusals of its requests were first counted instead of simulated; sim.Never if none were
}

func (p *process) runs() bool { return p.ended == sim.Never }

// has reports whether the version of the process has a fact.
func (p *process) has(id string) bool { return p.version != "" && hasFact(p.version, id) }

// predates reports whether the version of the process is older than every version that has a fact.
func (p *process) predates(id string) bool {
	f := facts.Of(id)
	return p.version != "" && f.Before("ziti", p.version)
}

func hasFact(version, id string) bool {
	f := facts.Of(id)
	return f.Has(version)
}

// mayHaveFact reports whether a version has a fact, or is one that the model covers and that was not read for it.
func mayHaveFact(version, id string) bool {
	f := facts.Of(id)
	return f.Has(version) || !f.WasRead(version) && !facts.Older(version, facts.OldestRead("ziti"))
}

// A history observes a run until shortly after its timeline, and records its processes.
type history struct {
	plan        *plan.Plan
	until       sim.Time
	now         sim.Time
	controllers []*process
	routers     []*process
	programs    []*process
	current     []*process             // by node
	noIdentity  map[[2]sim.NodeID]bool // by controller and router: in that database the router is no tunneler

	allDown bool // at some time no controller was running
}

// aftermath is how long a history goes on after the last directive. It covers the timeouts of a starting router.
const aftermath = 2 * sim.Minute

func newHistory(p *plan.Plan) *history {
	end := p.SettleAt
	for i := range p.Steps {
		end = max(end, endOf(&p.Steps[i]))
	}
	return &history{
		plan: p, until: end.Add(aftermath),
		current: make([]*process, len(p.Names().Nodes)), noIdentity: map[[2]sim.NodeID]bool{},
	}
}

func (h *history) isOver() bool { return h.now > h.until }

// Restart implements play.Restarter.
func (h *history) Restart() { *h = *newHistory(h.plan) }

var _ harness.SelectiveObserver = (*history)(nil)

// Interest limits the effects that the history is shown.
func (*history) Interest() sim.Interest {
	return sim.Interest{Effects: []sim.EffectKind{sim.Note, sim.Send}}
}

// historyOf returns the history of a run. That takes a replay, unless Trials has watched the run.
func historyOf(o *play.Outcome, tested string) *history {
	h, ok := observerOf[*history](o)
	if !ok {
		h = newHistory(o.Plan)
		play.Watch(o, func(*model.Config) sim.Observer[model.Msg] { return h }, h.isOver)
	}
	return h.withVersions(versionResolver(o, tested))
}

// withVersions returns a copy of the history in which each process has its version.
func (h *history) withVersions(versionOf func(*model.Config) string) *history {
	copies := map[*process]*process{}
	var copyAll func([]*process) []*process
	copyAll = func(processes []*process) (list []*process) {
		for _, p := range processes {
			if copies[p] == nil {
				c := new(*p)
				copies[p] = c
				c.version, c.peers = versionOf(p.cfg), copyAll(p.peers)
			}
			list = append(list, copies[p])
		}
		return list
	}
	c := *h
	c.controllers, c.routers, c.programs, c.current = copyAll(h.controllers), copyAll(h.routers), copyAll(h.programs), nil
	return &c
}

// endOf returns when a directive ends.
func endOf(d *plan.Directive) sim.Time { return max(d.Until, d.At.Add(max(d.For, d.Span))) }

// versionResolver returns a function that tells from the configuration of a process which version of OpenZiti it runs.
func versionResolver(o *play.Outcome, tested string) func(*model.Config) string {
	named, own := VersionsIn(o.Plan, ""), versionOrSource(tested, o.Algorithm.Release)
	return func(cfg *model.Config) string {
		for _, version := range named {
			if _, number, _ := model.RunAs(version); number == cfg.Version {
				return versionOrSource(version, cfg.Release)
			}
		}
		underTest := cfg.Release == o.Algorithm.Release || cfg.Release == cfg.Params.Tunneler(o.Algorithm.Release)
		if underTest {
			return own
		}
		return versionOrSource("", cfg.Release)
	}
}

// versionOrSource returns version, or the nearest before it that was read. If version is empty, it returns SourceOf(r).
func versionOrSource(version string, r model.Release) string {
	if version != "" {
		nearest, _ := facts.Known("ziti", version)
		return nearest
	}
	return SourceOf(r)
}

// SourceOf returns the version from whose sources a release of the model was written. Gyre's own algorithms have none.
func SourceOf(r model.Release) string {
	if r.HasFixSwitches() { // It is the model of the last version that it stands for.
		for _, v := range slices.Backward(model.AllVersions()) {
			if v.Release == r {
				return v.Last
			}
		}
	}
	return map[model.Release]string{
		model.Ziti100: "v1.0.0", model.Ziti110: "v1.1.0", model.Ziti118: "v1.1.8", model.Ziti140Pre: "v1.4.0",
		model.Ziti140: "v1.4.0", model.Ziti180: "v1.8.0-pre3", model.ZitiNext: "v2.1.0-pre2",
	}[r]
}

// NewProcess implements play.ProcessObserver.
func (h *history) NewProcess(node sim.NodeID, cfg *model.Config) {
	if h.isOver() {
		return
	}
	p := &process{
		node: node, cfg: cfg,
		ended: sim.Never, connected: sim.Never, firstLogin: sim.Never, firstCounted: sim.Never,
	}
	h.current[node] = p
	switch {
	case h.plan.IsController(node):
		h.controllers = append(h.controllers, p)
	case h.plan.IsSDK(node):
		h.programs = append(h.programs, p)
	default:
		h.routers = append(h.routers, p)
	}
}

// Input implements sim.Observer.
func (h *history) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	if h.isOver() {
		return
	}
	h.now = s.At
	switch p := h.current[s.Node]; {
	case p == nil:
	case in.Kind == sim.Boot:
		p.started = s.At
	case in.Msg.Kind == model.OpConnect:
		p.dialed = true
	case in.Msg.Kind == model.AuthenticateReply, in.Msg.Kind == model.SDKAnswer:
		p.loggedIn = true
	case in.Kind == sim.DialFailed && in.Msg.Kind == model.SDKAsk && !p.loggedIn:
		p.refusedByAll = p.refusedByAll || !slices.ContainsFunc(h.controllers, (*process).runs)
	}
}

// Effect implements sim.Observer.
func (h *history) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	if s.At > h.now { // The history is over.
		return
	}
	switch p, m := h.current[s.Node], &e.Msg; {
	case p == nil || e.Kind != sim.Note && e.Kind != sim.Send:
	case m.Kind == model.NoteChannel && m.Flags&model.On != 0:
		p.connected = min(p.connected, s.At)
		if peer := h.current[m.Peer]; peer != nil && !slices.Contains(p.peers, peer) {
			p.peers, p.newestPeerAt = append(p.peers, peer), s.At
		}
	case m.Kind == model.NoteApplied:
		if entry, ok := m.Body.(*model.Entry); ok && (entry.Verb == model.DropIdentity || entry.Verb == model.MakeIdentity) {
			h.noIdentity[[2]sim.NodeID{s.Node, entry.Router}] = entry.Verb == model.DropIdentity
		}
	case m.Kind == model.NoteRefused:
		p.firstCounted = min(p.firstCounted, s.At)
	case m.Kind == model.Authenticate:
		h.noteLogin(s, p)
	}
}

// loginTimeout is how long the old tunneler waits for its login (authenticate in router/xgress_edge_tunnel/fabric.go).
const loginTimeout = 30 * sim.Second

// noteLogin records that the old tunneler of a router asks for a login. In the model it asks again if no controller has
// answered in time. A request may also leave late because its channel was not ready. The model's controllers grant
// every login.
func (h *history) noteLogin(s sim.Stamp, router *process) {
	timedOut := router.firstLogin != sim.Never && s.At.Sub(router.firstLogin) >= loginTimeout
	if timedOut && !router.loggedIn && router.noLogin == (refusal{}) {
		router.noLogin = refusal{"timeout", "no controller answers within 30 seconds"}
	}
	router.firstLogin = min(router.firstLogin, s.At)
	for id := sim.NodeID(1); h.plan.IsController(id); id++ {
		if router.firstLogin == s.At && h.noIdentity[[2]sim.NodeID{id, s.Node}] {
			router.noLogin = refusal{"flag", "its tunneler flag is off"}
		}
	}
}

// Event implements sim.Observer.
func (h *history) Event(at sim.Time, e sim.Outside) {
	if p := h.current[e.Node]; p != nil && e.Kind() == sim.Crashed && !h.isOver() {
		p.ended = min(p.ended, at)
		if h.plan.IsController(e.Node) && !slices.ContainsFunc(h.controllers, (*process).runs) {
			h.allDown = true
		}
	}
}

// A refusal is a reason why a router gets no login.
type refusal struct{ id, why string }
