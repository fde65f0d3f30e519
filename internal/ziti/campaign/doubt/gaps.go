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

// A gap is something that real clusters do and the model does not. A run of a real version that touches a gap cannot
// show that all is well. violations.go has the gaps that can also make a run fail.
type gap struct {
	id      string   // see Topic.Kind
	reports []string // the rows of scenarios/reports.table that it covers, by their first issue
	why     string   // follows "But"
	breaks  []string // the properties that it can change; none: all
	touches func(s *situation) bool
}

// A situation is a run with the versions in it.
type situation struct {
	plan     *plan.Plan
	outcome  *play.Outcome
	tested   string   // the version under test
	versions []string // of OpenZiti
	clients  []model.Client
}

var hostingProperties = []string{"converges", "no-missing", "reachable"}

// timedProperties are those that a delay of a few seconds can change.
var timedProperties = []string{"converges", "no-missing", "no-orphan", "no-duplicate", "reachable"}

// gaps lists what the model lacks and a scenario can ask for. The test of this file has the reports that no scenario
// can touch, each with the reason.
var gaps = []gap{{
	id: legacySessions, why: legacyInCluster, touches: (*situation).hasLegacyInCluster,
}, {
	id:      "expired-login",
	reports: []string{"ziti-sdk-c#965"},
	why: "a program's login expires and is not renewed. Its SDK may then close the connection, which the model keeps " +
		"open unless the router checks when logins expire",
	breaks: hostingProperties, touches: (*situation).keepsExpiredLogin,
}, {
	id:      "ziti-3769",
	reports: []string{"ziti#3769"},
	why:     "routers that were up for 18 hours did not find a restarted controller (ziti#3769), and the cause is unknown",
	breaks:  hostingProperties,
	touches: func(s *situation) bool { return s.restartsController(18 * sim.Hour) },
}, {
	id:      "restore",
	reports: []string{"ziti#2707", "ziti#2891"},
	why: "this version has no command that restores a database, and its routers do not notice a restore (ziti#2408, " +
		"ziti#2707). The model restores as later versions do",
	breaks:  []string{"converges", "no-missing", "no-orphan", "reachable"},
	touches: (*situation).restoresAsLaterVersions,
}, {
	id:      "ziti-3908",
	reports: []string{"ziti#3908"},
	why:     "ziti#3908 is about posture checks, which the model does not have",
	breaks:  []string{"converges", "no-orphan"},
	touches: func(s *situation) bool { return s.plan.Name == "ziti-3908" },
}, {
	id:      "sdk-golang-871",
	reports: []string{"sdk-golang#871"},
	why: "this version of sdk-golang does not always keep to its number of terminators (sdk-golang#871), and the cause " +
		"is unknown",
	breaks: hostingProperties,
	touches: func(s *situation) bool {
		return len(s.plan.Steps) > 0 && slices.ContainsFunc(s.clients, func(c model.Client) bool {
			isLimited := func(sdks plan.SDKs) bool { return sdks.Client == c.Name && sdks.Max > 0 }
			return c.Switches().Has(model.CountsChannels) && slices.ContainsFunc(s.plan.SDKs, isLimited)
		})
	},
}, {
	id:      "ziti-sdk-c-861",
	reports: []string{"ziti-sdk-c#861"},
	why:     "terminators stayed away after all controllers were restarted (ziti-sdk-c#861), and the cause is unknown",
	breaks:  hostingProperties,
	touches: func(s *situation) bool {
		drops := func(c model.Client) bool { return c.Switches().Has(model.DropsUnlisted) }
		return s.hasCClient(drops) && s.plan.Controllers > 1 && s.restartsController(0)
	},
}, {
	id:      "ziti-sdk-c-235",
	reports: []string{"ziti-sdk-c#235"},
	why: "old C programs needed a restart after an outage (ziti-sdk-c#572, ziti-tunnel-sdk-c#551), and the cause is " +
		"unknown",
	breaks: hostingProperties,
	touches: func(s *situation) bool {
		rewritten := facts.Of("login-hangs") // later versions log in in another way
		isOld := func(c model.Client) bool { return rewritten.Before(c.Program, c.Version) }
		isOutage := func(d plan.Directive) bool { return d.Verb == "cut" || d.Verb == "pause" }
		return s.hasCClient(isOld) && slices.ContainsFunc(s.plan.Steps, isOutage)
	},
}, {
	id:      "forum-5711",
	reports: []string{"[forum 5711](https://openziti.discourse.group/t/5711)"},
	why: "routers of this version deleted the terminators of C programs after twelve minutes " +
		"(openziti.discourse.group/t/5711). The cause is unknown: the C SDK does not have the fault of ziti#4011",
	breaks: hostingProperties,
	touches: func(s *situation) bool {
		return s.has("B38") && s.hasCClient(func(model.Client) bool { return true }) && s.outcome.Virtual > 12*sim.Minute
	},
}, {
	id:     "first-second",
	why:    "a real router hosts nothing in its first second, and with that second (set start-look=1s) the run fails",
	breaks: timedProperties,
	touches: func(s *situation) bool {
		return s.startsSomeRouter() && s.failsSupposing(play.Supposed{SlowStart: true})
	},
}, {
	id:     "silent-connection",
	why:    "a real program closes a connection that is silent for a minute, and if it does the run fails",
	breaks: timedProperties,
	touches: func(s *situation) bool {
		return s.maySilenceProgram() && s.failsSupposing(play.Supposed{Probes: true})
	},
}, {
	id: "sdk-golang-817",
	why: "this version of sdk-golang hangs in a request while all controllers are down (sdk-golang#817). The model has " +
		"that only after a signed login",
	breaks: hostingProperties, touches: (*situation).mayHangUnsimulated,
}, {
	id: crowded, why: countedRefusals, breaks: []string{"no-storm"}, touches: (*situation).isCrowded,
}}

const crowded = "counted-refusals"

const countedRefusals = "what a busy leader refuses in a cluster of more than 250 routers is counted, and not " +
	"simulated one by one"

// Gaps returns a doubt for each gap that a run touches. tested is the version under test. A run without a real
// version has none, because it claims nothing about OpenZiti.
func Gaps(p *plan.Plan, o *play.Outcome, tested string) (doubts []Doubt) {
	s := &situation{p, o, tested, VersionsIn(p, tested), ClientsIn(p)}
	for _, g := range gaps {
		if s.versions != nil && g.touches(s) {
			doubts = append(doubts, Doubt{Topic: Topic{Kind: g.id}, RunAs: "in the model", Why: g.why, Breaks: g.breaks})
		}
	}
	return doubts
}

// has reports whether one of the versions has a fact.
func (s *situation) has(id string) bool {
	f := facts.Of(id)
	return slices.ContainsFunc(s.versions, f.Has)
}

func (s *situation) isCrowded() bool { return s.plan.Routers > 250 }

func (s *situation) startsSomeRouter() bool { return slices.ContainsFunc(s.plan.Steps, s.startsRouter) }

// maySilence reports whether the scenario can keep a connection from carrying packets without closing it.
func (s *situation) maySilence() bool {
	return plan.HasEffect(s.plan.Steps, harness.SilencesLink|harness.BreaksOneEnd)
}

// maySilenceProgram reports whether the latency probe of a program can go unanswered.
func (s *situation) maySilenceProgram() bool {
	return len(s.plan.SDKs) > 0 && plan.HasEffect(s.plan.Steps, harness.SilencesLink|harness.FreezesProcess)
}

// restoresAsLaterVersions reports whether the scenario restores a database with a command that a version lacks.
func (s *situation) restoresAsLaterVersions() bool {
	byCommand := func(d plan.Directive) bool { return d.Verb == "restore" && d.Word != "copied" }
	return slices.ContainsFunc(s.plan.Steps, byCommand) && s.has("ziti-2707")
}

// mayHangUnsimulated reports whether a program with the fault HangsWithoutControllers finds all controllers down where
// the model takes it to know only one. A real one also knows the others if its session is a legacy one, and before its
// first login if its identity file lists them.
func (s *situation) mayHangUnsimulated() bool {
	hangs := func(c model.Client) bool { return c.Switches().Has(model.HangsWithoutControllers) }
	if s.plan.Controllers == 1 || !slices.ContainsFunc(s.clients, hangs) {
		return false
	}
	h := historyOf(s.outcome, s.tested)
	return slices.ContainsFunc(h.programs, func(p *process) bool {
		host := p.cfg.Hosted[slices.Index(p.cfg.SDKs, p.node)]
		return hangs(host.Client) && (p.refusedByAll || host.Issuer != 0 && h.allDown)
	})
}

// hasCClient reports whether a client that is built on the C SDK meets a condition.
func (s *situation) hasCClient(meets func(model.Client) bool) bool {
	return slices.ContainsFunc(s.clients, func(c model.Client) bool { return c.Kind == model.CClient && meets(c) })
}

// involvesController reports whether a directive acts on a controller, or on a link to one.
func (s *situation) involvesController(d plan.Directive) bool {
	nodes := slices.Clone(d.Nodes)
	for _, link := range d.Pairs {
		nodes = append(nodes, link.From, link.To)
	}
	return slices.ContainsFunc(nodes, plan.IsRole) || slices.ContainsFunc(s.plan.Members(nodes), s.plan.IsController)
}

// restartsController reports whether a controller restarts or crashes once the cluster has run for some time.
func (s *situation) restartsController(after sim.Duration) bool {
	return slices.ContainsFunc(s.plan.Steps, func(d plan.Directive) bool {
		return (d.Verb == "restart" || d.Verb == "crash") && sim.Duration(d.At) >= after && s.involvesController(d)
	})
}

// startsRouter reports whether a directive starts the process of a router.
func (s *situation) startsRouter(d plan.Directive) bool {
	starts := d.Verb == "start" || plan.EffectsOf(&d)&harness.KillsProcess != 0
	isRouter := func(id sim.NodeID) bool { return !s.plan.IsController(id) && !s.plan.IsSDK(id) }
	return starts && slices.ContainsFunc(s.plan.Members(d.Nodes), isRouter)
}

// failsSupposing reports whether a second run, under an assumption, violates one of timedProperties that the first
// does not.
func (s *situation) failsSupposing(assumption play.Supposed) bool {
	assumption.Version = s.tested
	again, err := s.outcome.Supposing(assumption)
	return err == nil && slices.ContainsFunc(timedProperties, func(property string) bool {
		return again.Breaks(property) && !s.outcome.Breaks(property)
	})
}

// keepsExpiredLogin reports whether the run ends with an SDK program whose login has expired, and whose connections the
// model keeps open although a real SDK may close them. It replays the run to see when logins were renewed. Only the end
// matters, because a program that logs in again reopens all its connections, in the model too.
func (s *situation) keepsExpiredLogin() bool {
	if len(s.plan.SDKs) == 0 || len(s.plan.Steps) == 0 {
		return false
	}
	end := sim.Time(s.outcome.Virtual)
	// The run itself may have skipped renewals in its idle end, so it can only show that no login has expired.
	if seen, ok := observerOf[*loginWatch](s.outcome); ok && !seen.hasExpiredLogin(end) {
		return false
	}
	logins := newLoginWatch()
	play.Watch(s.outcome, func(*model.Config) sim.Observer[model.Msg] { return logins }, nil)
	return logins.hasExpiredLogin(end)
}

// A loginWatch observes when each program that hosts a service last got or renewed its login.
type loginWatch struct {
	staysOpen map[sim.NodeID]bool       // its channels outlive its login
	asked     map[sim.NodeID]model.Code // the request that is under way
	renewed   map[sim.NodeID]sim.Time
}

func newLoginWatch() *loginWatch {
	return &loginWatch{asked: map[sim.NodeID]model.Code{}, renewed: map[sim.NodeID]sim.Time{},
		staysOpen: map[sim.NodeID]bool{}}
}

// hasExpiredLogin reports whether, without further renewals, some program has open channels and no valid login at end.
func (w *loginWatch) hasExpiredLogin(end sim.Time) bool {
	for node, at := range w.renewed {
		if end.Sub(at) > model.APISessionTimeout && w.staysOpen[node] {
			return true
		}
	}
	return false
}

// NewProcess implements play.ProcessObserver.
func (w *loginWatch) NewProcess(node sim.NodeID, cfg *model.Config) {
	if i, ok := slices.BinarySearch(cfg.SDKs, node); ok {
		w.staysOpen[node] = !cfg.ClosesExpiredLogins(cfg.Hosted[i])
	}
}

// Restart implements play.Restarter.
func (w *loginWatch) Restart() { *w = *newLoginWatch() }

// Input implements sim.Observer.
func (w *loginWatch) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	switch {
	case in.Kind != sim.Deliver:
	case in.Msg.Kind == model.SDKAsk:
		w.asked[in.From] = in.Msg.Code
	case in.Msg.Kind == model.SDKAnswer && in.Msg.Code == model.OK && w.asked[s.Node] != model.AskSession &&
		w.asked[s.Node] != model.AskServices:
		w.renewed[s.Node] = s.At
	}
}

// Effect implements sim.Observer.
func (*loginWatch) Effect(sim.Stamp, *sim.Effect[model.Msg]) {}

// Event implements sim.Observer. A program that has crashed has no login, and no connection to lose.
func (w *loginWatch) Event(_ sim.Time, e sim.Outside) {
	if e.Kind() == sim.Crashed {
		delete(w.renewed, e.Node)
	}
}
