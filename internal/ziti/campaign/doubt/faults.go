package doubt

import (
	"cmp"
	"fmt"
	"iter"
	"slices"

	"gyre/internal/harness"
	"gyre/internal/zitibase/facts"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A fault ends, wedges or cuts off a real controller or router, and the model does not simulate it. After that anything
// may happen, so a run in which it can occur shows nothing about any property.
type fault struct {
	id       string                  // of its fact, which has the report, the commits and the versions
	concerns func(p *plan.Plan) bool // false if no run of the scenario can meet it, which saves the replay
	certain  bool                    // it occurs whenever its condition is met, and not only by chance
	// lastExit is set if a router with the fault exits, and works once it is restarted at the time returned or later.
	lastExit func(r *process) sim.Time
	// variant is set if a process can meet the fault in several ways, each of which needs a waiver of its own.
	variant func(p *process) string

	// One of these is set. It is asked about each process that has the fact, and says what the real one does, or "".
	inRouter, inController func(h *history, p *process) string
}

// startupTimeout is how long a starting router waits for its first controller (ctrl.startupTimeout).
const startupTimeout = 30 * sim.Second

// firstRenewal is when programs renew a signed login, which lasts for 30 minutes, at the earliest.
const firstRenewal = 15 * sim.Minute

// manyPrograms is the number of hosting programs from which races between them count. Their windows are a few
// instructions wide, so no scenario can aim at them, and they were reported from large networks. It is a choice.
const manyPrograms = 100

// faults lists what upstream's changelogs and the calls of Fatal and os.Exit in its sources have, as far as a scenario
// can bring it about. README.md has the rest.
var faults = []fault{{
	id: "ziti-2694", concerns: mixesVersions, certain: true,
	lastExit: func(r *process) sim.Time { return r.newestPeerAt },
	inRouter: func(_ *history, r *process) string {
		return when(slices.ContainsFunc(r.peers, offersDataModel) && slices.ContainsFunc(r.peers, lacksDataModel),
			"exits whenever two controllers disagree about the router data model, and so restarts in a loop")
	},
}, {
	id: "ziti-2596", concerns: mixesVersions, certain: true,
	inRouter: func(h *history, r *process) string {
		// Since the fix of ziti#2694 a router with several controllers uses the data model whatever they offer.
		obeys := h.plan.Controllers == 1 || r.has("ziti-2694") && !slices.ContainsFunc(r.peers, offersDataModel)
		return when(obeys && slices.ContainsFunc(r.peers, lacksDataModel), "runs the old tunneler while its controller "+
			"does not offer the router data model, and exits when that changes")
	},
}, {
	id: "ziti-3569", concerns: mixesVersions, certain: true,
	inRouter: func(_ *history, r *process) string {
		return when(slices.ContainsFunc(r.peers, func(c *process) bool { return c.predates("ziti-3569") }),
			"refuses the controllers of earlier major versions, and exits if it finds no other")
	},
}, {
	id: "ziti-3624", concerns: mixesVersions, certain: true,
	inController: func(h *history, c *process) string {
		return when(slices.ContainsFunc(h.routers, func(r *process) bool {
			return r.predates("ziti-3624") && slices.Contains(r.peers, c)
		}), "cannot accept the control channel of an older router")
	},
}, {
	id: "ziti-2238", concerns: hasTimeline, certain: true,
	variant: func(r *process) string { return r.noLogin.id },
	inRouter: func(_ *history, r *process) string {
		return when(r.noLogin != refusal{}, "exits at its start if its old tunneler gets no login, and here "+r.noLogin.why)
	},
}, {
	id: "startup-timeout", concerns: hasTimeline, certain: true,
	lastExit: func(r *process) sim.Time { return r.connected },
	inRouter: func(h *history, r *process) string {
		waited := min(r.connected, r.ended, h.now).Sub(r.started)
		simulated := r.cfg.Switches().Has(model.B46) // On would write to the record of a run that others may share.
		return when(r.dialed && waited > startupTimeout && !simulated, "exits if it reaches no controller in its first "+
			"30 seconds, and hosts only if something starts it again")
	},
}, {
	id: "ziti-1914", concerns: isCluster, certain: true,
	inController: always("panics when it starts a cluster, or hears of another member"),
}, {
	id: "B51", concerns: disturbsMesh,
	inController: always("can lose a peer, or its raft stream, if both dial each other at once"),
}, {
	id: "ziti-2343", concerns: func(p *plan.Plan) bool { return uses(p, "transfer") },
	inController: always("does not reopen a raft stream that its peer has closed, so a transfer of leadership can fail"),
}, {
	id: "both-audiences", concerns: hasSignedLogins, certain: true,
	inRouter: always("rejects the signed logins of programs, because it asks for two audiences at once"),
}, {
	// The first login from a controller of the same age has the audience that these routers ask for.
	id:       "ziti-2374",
	concerns: func(p *plan.Plan) bool { return hasSignedLogins(p) && (mixesVersions(p) || mayShowRenewedLogin(p)) },
	inRouter: func(h *history, r *process) string {
		isNewer := func(c *process) bool { return c.version != "" && !c.predates("both-audiences") }
		return when(!r.has("both-audiences") && (mayShowRenewedLogin(h.plan) || slices.ContainsFunc(r.peers, isNewer)),
			"rejects a signed login that was renewed, or that comes from a newer controller, because of its audience")
	},
}, {
	id: "no-ack-sender", concerns: func(p *plan.Plan) bool { return uses(p, "call") },
	inRouter: always("can panic when it acknowledges the data of a call"),
}, {
	id: "ziti-3777", concerns: func(p *plan.Plan) bool { return uses(p, "call") && disturbs(p) },
	inController: always("panics if it loses a router or a link while it sets up a call"),
}, {
	id: "ziti-4108", concerns: func(p *plan.Plan) bool { return p.SDKCount() >= manyPrograms && uses(p, "call") },
	inController: always("can crash in a call while many terminators of programs come and go"),
}, {
	id: "ziti-4206", concerns: func(p *plan.Plan) bool { return p.SDKCount() >= manyPrograms && disturbs(p) },
	inController: always("can deadlock if one of many programs connects again just as its entry is removed"),
}}

// Faults returns a doubt for each fault that a real controller or router can meet in a run. tested is the version under
// test. If it is empty, a release of the model stands for the version that it was written from.
func Faults(o *play.Outcome, tested string) (doubts []Doubt) {
	if o.Plan == nil || o.Fault != nil {
		return nil
	}
	versions := allVersions(o.Plan, versionOrSource(tested, o.Algorithm.Release))
	var h *history
	for _, f := range faults {
		isIn := func(version string) bool { return mayHaveFact(version, f.id) }
		if !f.concerns(o.Plan) || !slices.ContainsFunc(versions, isIn) {
			continue
		}
		if h == nil {
			h = historyOf(o, tested)
		}
		for p, why := range f.occurrences(h) {
			doubts = append(doubts, Doubt{Topic: f.topicIn(p), RunAs: "in the model", Why: why})
			break
		}
	}
	return doubts
}

// occurrences yields each process that meets the fault, and says what the real one does.
func (f *fault) occurrences(h *history) iter.Seq2[*process, string] {
	role, processes, occurs := "router", h.routers, f.inRouter
	if occurs == nil {
		role, processes, occurs = "controller", h.controllers, f.inController
	}
	return func(yield func(*process, string) bool) {
		has := map[string]bool{}
		for _, p := range processes {
			if _, seen := has[p.version]; !seen {
				has[p.version] = p.version != "" && mayHaveFact(p.version, f.id)
			}
			if !has[p.version] {
				continue
			}
			if what := occurs(h, p); what != "" && !yield(p, f.describe(role, p.version, what)) {
				return
			}
		}
	}
}

// topicIn returns the topic of the doubt about a process that meets the fault.
func (f *fault) topicIn(p *process) Topic {
	t := Topic{Kind: f.id, Version: p.version}
	if f.variant != nil {
		t.Kind += "-" + f.variant(p)
	}
	return t
}

// describe makes a sentence of what a process with the fault does.
func (f *fault) describe(role, version, what string) string {
	fact := facts.Of(f.id)
	report := fact.Issue
	if report == "none" {
		report = "by design"
	}
	if !fact.WasRead(version) {
		return fmt.Sprintf("it was not read whether a real %s of %s %s (%s)", role, version, what, report)
	}
	return fmt.Sprintf("a real %s of %s %s (%s), which the model does not simulate", role, version, what, report)
}

// Exposure returns the ids of the faults that a version has and that a run of the scenario may meet. Versions that the
// model does not tell apart share a verdict only if this is the same, too.
func Exposure(p *plan.Plan, a model.Algorithm) (ids []string) {
	version := versionOrSource(a.Version, a.Release)
	for _, f := range faults {
		if version != "" && f.concerns(p) && mayHaveFact(version, f.id) {
			ids = append(ids, f.id)
		}
	}
	return ids
}

// allVersions returns the versions that the processes of a run may have: tested, and all that the scenario names or
// stands for by naming a release of the model.
func allVersions(p *plan.Plan, tested string) []string {
	versions := []string{tested}
	for _, name := range ReleasesIn(p) {
		if a, _, ok := model.RunAs(name); ok {
			versions = append(versions, versionOrSource(a.Version, a.Release))
		}
	}
	return slices.DeleteFunc(versions, func(version string) bool { return version == "" })
}

func when(condition bool, what string) string {
	if !condition {
		return ""
	}
	return what
}

// always returns the condition of a fault that every run of a scenario which it concerns can meet.
func always(what string) func(*history, *process) string {
	return func(*history, *process) string { return what }
}

// lacksDataModel reports whether a controller is from before they told routers to use the router data model.
func lacksDataModel(c *process) bool { return c.predates("ziti-2596") }

func offersDataModel(c *process) bool { return c.version != "" && !lacksDataModel(c) }

func mixesVersions(p *plan.Plan) bool { return len(ReleasesIn(p)) > 0 }

// hasTimeline reports whether anything can hold up the start of a router: a directive, or a slow network.
func hasTimeline(p *plan.Plan) bool { return len(p.Steps)+len(p.Links)+len(p.Settings) > 0 }

func isCluster(p *plan.Plan) bool { return p.Controllers+p.Spares > 1 }

func hasSignedLogins(p *plan.Plan) bool {
	return isCluster(p) && slices.ContainsFunc(p.SDKs, func(s plan.SDKs) bool { return s.Legacy == "" })
}

// mayShowRenewedLogin reports whether a program may show a router a login that it has renewed. Any program does if a
// directive is still at work when its first login is due. The Go SDK also renews it at each call of Authenticate
// (ziti/ziti.go), which may come before its first bind, as in ziti#2584.
func mayShowRenewedLogin(p *plan.Plan) bool {
	isSignedGoClient := func(s plan.SDKs) bool {
		c, err := model.ParseClient(cmp.Or(s.Client, "sdk-golang"))
		return s.Legacy == "" && err == nil && c.Kind == model.GoClient
	}
	return slices.ContainsFunc(p.SDKs, isSignedGoClient) ||
		slices.ContainsFunc(p.Steps, func(d plan.Directive) bool { return endOf(&d) >= sim.Time(firstRenewal) })
}

func uses(p *plan.Plan, verbs ...string) bool {
	return slices.ContainsFunc(p.Steps, func(d plan.Directive) bool { return slices.Contains(verbs, d.Verb) })
}

// disturbs reports whether the scenario can end a connection.
func disturbs(p *plan.Plan) bool {
	return plan.HasEffect(p.Steps, harness.KillsProcess|harness.FreezesProcess|harness.SilencesLink|
		harness.BreaksConnections|harness.BreaksOneEnd)
}

// disturbsMesh reports whether the scenario breaks the connection between two controllers that both go on running, and
// so both dial at once.
func disturbsMesh(p *plan.Plan) bool {
	isController := func(name string) bool {
		return plan.IsRole(name) || slices.ContainsFunc(p.Members([]string{name}), p.IsController)
	}
	inMesh := func(link plan.Pair) bool { return isController(link.From) && isController(link.To) }
	return isCluster(p) && slices.ContainsFunc(p.Steps, func(d plan.Directive) bool {
		return d.Verb == "break" && slices.ContainsFunc(d.Pairs, inMesh)
	})
}
