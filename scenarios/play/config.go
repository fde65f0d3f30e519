package play

import (
	"fmt"
	"slices"
	"strings"

	"gyre/internal/harness"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// buildConfig translates a scenario and the algorithm under test into the model's configuration: release, bugs,
// initial policies and the role of each node.
func buildConfig(p *plan.Plan, algorithm model.Algorithm, params model.Params, seed sim.Seed) *model.Config {
	names := p.Names()
	services := map[string]model.ServiceID{}
	for id, name := range names.Services {
		services[name] = model.ServiceID(id)
	}
	c := &model.Config{
		Release: algorithm.Release, Others: p.OtherReleases(algorithm.Release, &params),
		Params: params, Seed: seed, Names: names, Voters: p.Voters,
		Acted: new(model.Switches), Genesis: initialPolicies(p, services),
		Hosted:     sdkHosts(p, services, algorithm.Release),
		Standalone: p.Standalone, Consulted: new(model.Switches),
	}
	c.SetAlgorithm(algorithm, algorithm.Switches())
	// If the scenario names OpenZiti versions for some nodes, the others get the algorithm's version, as a number that can
	// be compared with theirs.
	if algorithm.Version != "" && p.NamesVersions() {
		_, c.Version, _ = model.RunAs(algorithm.Version)
	}
	for _, link := range p.Links {
		jitter := link.Jitter
		if jitter < 0 {
			jitter = params.Jitter
		}
		c.SlowestLink = max(c.SlowestLink, link.Latency+jitter)
	}
	assignRoles(c, p)
	for _, t := range p.Twins { // routers that share an identity
		c.Twins = append(c.Twins, model.Twin{Node: p.Node(t[0]), Of: p.Node(t[1])})
	}
	return c
}

// assignRoles lists each node of the scenario among the controllers, spares, SDK hosts or routers of c.
func assignRoles(c *model.Config, p *plan.Plan) {
	for id := sim.NodeID(1); int(id) < len(c.Names.Nodes); id++ {
		switch {
		case int(id) <= p.Controllers:
			c.Controllers = append(c.Controllers, id)
		case p.IsController(id):
			c.Spares = append(c.Spares, id)
		case p.IsSDK(id):
			c.SDKs = append(c.SDKs, id)
		default:
			c.Routers = append(c.Routers, id)
		}
	}
}

// initialPolicies returns the log entries that every controller has applied at time 0: an Allow and a Bind for
// each service and each router or SDK process that hosts it.
func initialPolicies(p *plan.Plan, services map[string]model.ServiceID) []model.Entry {
	var entries []model.Entry
	p.EachHosted(func(service string, router sim.NodeID, count int) {
		e := model.Entry{Verb: model.Allow, Origin: model.ByOperator, Service: services[service], Router: router}
		entries = append(entries, e)
		e.Verb, e.N = model.Bind, uint16(count)
		entries = append(entries, e)
	})
	p.EachSDK(func(s *plan.SDKs, host sim.NodeID) {
		e := model.Entry{Verb: model.Allow, Origin: model.ByOperator, Service: services[s.Service], Router: host}
		entries = append(entries, e)
		e.Verb, e.N = model.Bind, 1
		entries = append(entries, e)
	})
	return entries
}

// sdkHosts returns the configuration of each process that hosts a service through an SDK, in node order.
func sdkHosts(p *plan.Plan, services map[string]model.ServiceID, release model.Release) []model.SDKHost {
	var hosts []model.SDKHost
	silentAWhile, silentForever := findSilentFaults(p)
	p.EachSDK(func(s *plan.SDKs, _ sim.NodeID) {
		client := model.Client{Max: model.MaxTerminators}
		if s.Client != "" {
			client, _ = model.ParseClient(s.Client) // The parser has validated it.
		}
		const noLeader = 0
		routers, maxTerminators := p.Resolve(s.Via, noLeader), client.MaxRouters(s.Max)
		// An SDK detects a silent connection with probes, which are costly to simulate. They matter only if the silence
		// never ends, or if the SDK has a spare router to switch to.
		hasSpareRouter := maxTerminators < len(routers)
		needsProbes := silentForever || silentAWhile && hasSpareRouter
		hosts = append(hosts, model.SDKHost{
			Service: services[s.Service], Index: model.SDKIndex + uint16(len(hosts)), Via: routers,
			Issuer: sessionIssuer(p, s, release), Client: client, Max: maxTerminators, Probes: needsProbes,
		})
	})
	return hosts
}

// sessionIssuer returns the only controller that knows the sessions of the processes of an sdk line, or 0 if their
// sessions are signed, so that any controller can verify them. The line can name one with legacy=. Before OpenZiti
// 2.1.0, a lone controller is the issuer in any case.
func sessionIssuer(p *plan.Plan, line *plan.SDKs, release model.Release) sim.NodeID {
	issuer := p.Node(line.Legacy)
	if issuer == 0 && p.Controllers+p.Spares == 1 && release < model.Ziti210 {
		return 1 // the id of the first controller
	}
	return issuer
}

// findSilentFaults reports whether the scenario has faults that can silence an SDK's connection without closing it: for
// a while (a partition, stall or pause) or for good (a half-open connection to an SDK, or a silence after which the
// router has given it up). An SDK detects those with latency probes. These are costly to simulate, so the caller
// enables them only where they can affect hosting.
func findSilentFaults(p *plan.Plan) (awhile, forGood bool) {
	mayBeSDK := func(name string) bool { return strings.HasPrefix(name, "sdk") || name == plan.GroupAll }
	for i := range p.Steps {
		d := &p.Steps[i]
		switch effects := plan.EffectsOf(d); {
		case effects&harness.BreaksOneEnd != 0:
			forGood = forGood || slices.ContainsFunc(d.Pairs, func(pair plan.Pair) bool { return mayBeSDK(pair.To) })
		case effects&harness.SilencesLink != 0:
			touchesSDK := func(pair plan.Pair) bool { return mayBeSDK(pair.From) || mayBeSDK(pair.To) }
			silencesSDK := slices.ContainsFunc(d.Pairs, touchesSDK) || slices.ContainsFunc(slices.Concat(d.Groups...), mayBeSDK)
			isLong := latestEnd(p, i).Sub(d.At) >= routerPatience
			awhile, forGood = true, forGood || silencesSDK && isLong
		case effects&harness.FreezesProcess != 0:
			awhile = true
		}
	}
	return awhile, forGood
}

// routerPatience is how long a router waits for a program to say that it still listens.
const routerPatience = 10 * sim.Minute

// latestEnd returns a time by which the cut or stall in step i has ended.
func latestEnd(p *plan.Plan, i int) sim.Time {
	fault, settleAt := &p.Steps[i], p.SettleAt
	if fault.For > 0 {
		return fault.At.Add(fault.For)
	}
	repair := map[string]string{"cut": "heal", "stall": "unstall"}[fault.Verb]
	for k, d := range p.Steps {
		isEverywhere := len(d.Pairs)+len(d.Nodes)+len(d.Groups) == 0
		if k > i && d.Verb == repair && (isEverywhere || len(d.Pairs) > 0 && slices.Equal(d.Pairs, fault.Pairs)) {
			return d.At
		}
		settleAt = max(settleAt, d.At.Add(max(d.For, d.Span)), d.Until)
	}
	return settleAt
}

// Supposed lists bugs that a version has but that trigger only under conditions outside the model. A run can
// assume that they do.
type Supposed struct {
	Version     string         // of the nodes for which the scenario names none
	Races       model.Switches // bugs that are races, and that go wrong every time
	LegacyLogin bool           // model.LegacyLoginHangs
	Fixed       model.Switches // the opposite: no client has these faults

	// SlowStart makes a starting router look for its first channel once a second, as OpenZiti's does.
	SlowStart bool
	// TCPTimeouts lets every silent connection time out, and not only those from routers to programs.
	TCPTimeouts bool
	// Probes makes every program send latency probes, which end a connection that is silent for about a minute.
	Probes bool
	// LoginsEnd closes the channels of every program whose login has expired.
	LoginsEnd bool
}

// apply writes the assumptions s into the configuration of a run. They switch on bugs whose triggers the model does not
// simulate, slow down the start of routers, and add or remove bugs of the SDK clients.
func (s Supposed) apply(c *model.Config) {
	c.Supposed = s.Races
	c.LoginsEnd = s.LoginsEnd
	c.Suppose(s.Version) // switches on those that this version has
	if s.SlowStart && c.Params.StartLook == 0 {
		c.Params.StartLook = sim.Second // how often a starting router looks for its first control channel
	}
	for i := range c.Hosted {
		host := &c.Hosted[i]
		host.Probes = host.Probes || s.Probes
		faults := host.Client.Switches().Minus(s.Fixed)
		// Some clients hang only with a legacy login, the kind that a single controller (the Issuer) stores.
		hasLegacyLogin := s.LegacyLogin && host.Issuer != 0
		if hasLegacyLogin && faults.Has(model.LegacyLoginHangs) {
			faults = faults.With(model.LoginHangs)
		}
		host.Client.SetSwitches(faults)
	}
}

// Supposing reruns the outcome's scenario under the assumption that the bugs in s trigger.
func (o *Outcome) Supposing(s Supposed) (*Outcome, error) {
	if s.TCPTimeouts && o.Trials != nil && !o.hasLongSilence() {
		// Only a half-open connection can time out. The run without timeouts, which is often known, shows if there is one.
		plain := s
		plain.TCPTimeouts = false
		if same, err := o.Supposing(plain); err != nil || !same.hadHalfOpen {
			return same, err
		}
	}
	run, hush := Run, o.options.endsEarly()
	if o.Trials != nil {
		run, hush = o.Trials.Run, true
	}
	return run(o.Plan, Options{
		Algorithm: o.Algorithm, Seed: &o.Seed, Set: o.options.Set, Events: o.options.Events, Supposed: s, NoDigest: true,
		Lean: true, Shuffle: o.options.Shuffle, Focus: o.options.Focus,
		// The shortcuts do not wait for TCP's timeouts.
		Hush: hush && !s.TCPTimeouts,
	})
}

// HasOtherEvents reports whether two runs differ in their number of events. It counts those of a skipped idle end too,
// since that shortcut can both cause a difference and cancel one out.
func (o *Outcome) HasOtherEvents(other *Outcome) bool { return o.allEvents() != other.allEvents() }

// allEvents returns the number of events of the run, including those of an idle end that it has skipped.
func (o *Outcome) allEvents() uint64 {
	if !o.endedEarly {
		return o.Events
	}
	options := o.options
	options.NoChecks, options.Observers = true, nil // Without a checker, nothing is skipped.
	again, err := Run(o.Plan, options)
	sim.Assert(err == nil, "a scenario that ran cannot be run again: %v", err)
	return again.Events
}

// idleVersions returns a warning for each SDK, or group of SDKs, that a version line names. The parser accepts such a
// line, but only controllers and routers run a release.
func idleVersions(p *plan.Plan) (warnings []string) {
	for _, v := range p.Versions {
		for _, name := range v.Nodes {
			if len(p.Members([]string{name})) == 0 {
				warnings = append(warnings, fmt.Sprintf("version %s %s: an SDK runs no release (choose its version "+
					"with client= in its sdk line)", name, v.Release))
			}
		}
	}
	return warnings
}
