// Package realcode runs a scenario of the OpenZiti model on OpenZiti's real code: controllers and routers built
// from a checkout, each a separate process in virtual time.
//
// The package translates the model's scenario into a scenario of real programs (translate.go), provisions a
// cluster with ziti's own commands (provision.go), and runs it with package program. Verdicts come from the
// controllers' event logs, as with gyre check.
package realcode

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/gosim/program"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/world"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Outcome is the result of running a scenario on real code.
type Outcome struct {
	*expect.Outcome
	*World
	Skipped []string // the skipped directives and settings, with reasons
}

// A Stage is a scenario of real programs that is ready to run.
type Stage struct {
	Plan    *scenario.Plan
	Dir     string // has the scenario, and the files with which the hosts begin
	skipped []string
}

// settleMax limits the time that the cluster gets to converge. Real code is slower to simulate than the model, and
// another hour of logs would not change the verdict.
const settleMax = 10 * sim.Minute

// setUpStage prepares a run of the model's scenario p on real OpenZiti programs. It translates the scenario, provisions
// its cluster and writes all that the run needs to dir: the hosts' files, the API requests of the simulated operator,
// and the translated scenario.
func setUpStage(p *plan.Plan, seed sim.Seed, ziti Program, dir string) (*Stage, error) {
	if err := CheckSupported(p); err != nil {
		return nil, err
	}
	translation := translatePlan(p, ziti)
	provisioning := translation.newProvisioner()
	clusterDir, err := provisioning.provision()
	if err != nil {
		return nil, err
	}
	scenario := translation.programPlan(seed, provisioning)
	scenario.Dir, scenario.Keep = dir, filepath.Join(dir, "end")
	files := filepath.Join(dir, scenario.Files)
	return &Stage{scenario, dir, translation.skipped}, errors.Join(
		os.CopyFS(files, os.DirFS(clusterDir)),
		os.WriteFile(filepath.Join(files, "operator", "orders"), []byte(encodeRequests(translation.requests)), 0o666),
		os.WriteFile(filepath.Join(dir, p.Name+".txt"), []byte(scenario.String()), 0o666),
	)
}

// newProvisioner returns the provisioner for the scenario's cluster. It sorts the hosts into controllers, spares
// and routers, and lists the requests that create the initial services and policies.
func (s *translator) newProvisioner() *provisioner {
	p := &provisioner{ziti: s.ziti.File, operator: s.ziti.operator}
	for id := 1; id < len(s.names); id++ { // ids start at 1
		switch {
		case id <= s.source.Controllers:
			p.controllers = append(p.controllers, s.names[id])
		case s.source.IsController(sim.NodeID(id)): // a controller that joins the cluster later
			p.spares = append(p.spares, s.names[id])
		default:
			p.routers = append(p.routers, s.names[id])
		}
	}
	params, _ := s.params()
	p.ha = params.HA != 0 // whether the routers' configuration has ha.enabled
	p.setup = s.initialRequests(p.routers)
	return p
}

// initialRequests returns the API requests that create what exists when the scenario begins: the routers, the services
// with their configs, and the policies that allow routers to host services and make them do so.
func (s *translator) initialRequests(routers []string) []Request {
	services := s.source.Names().Services[1:] // Ids start at 1.
	requests := append(setupRequests(routers, services, s.sharedConfigSize), s.configs...)
	restrictsAccess := s.usesAccessPolicies()
	if !restrictsAccess {
		requests = append(requests, allowAll())
	}
	const atStart, allow = 0, true
	s.source.EachHosted(func(service string, router sim.NodeID, _ int) {
		if restrictsAccess {
			requests = append(requests, allowRequest(atStart, service, s.names[router], allow))
		}
		requests = append(requests, bindRequest(atStart, service, s.names[router]))
	})
	return requests
}

// leaderRole recognizes the leading controller by its log. Up to v2.0 the message comes from the raft library,
// whose output v2.1.0 drops; since v2.1.0 it is ziti's own.
var leaderRole = scenario.Role{Name: plan.GroupLeader,
	Says: regexp.MustCompile("entering leader state|gained leadership")}

// programPlan assembles the scenario of real programs: controllers, routers, the operator if it has requests, and
// the agent commands.
func (s *translator) programPlan(seed sim.Seed, p *provisioner) *scenario.Plan {
	groups := append(s.processGroups(p.allControllers(), runController), s.processGroups(p.routers, runRouter)...)
	if len(s.requests) > 0 {
		groups = append(groups, scenario.Group{
			Names: []string{"operator"}, Client: true, Command: p.operatorCommand(p.controllers),
		})
	}
	groups = append(groups, s.groups...)
	return &scenario.Plan{
		Name: s.source.Name, Story: s.source.Story, Files: "files", Groups: groups, Roles: []scenario.Role{leaderRole},
		Links: s.links(), Seed: seed, Date: startTime, Steps: s.steps, Settle: s.settleTime(),
	}
}

// links returns a link for every pair of hosts, with the latency and jitter that the model uses. An asymmetric
// pair gets one link per direction.
func (s *translator) links() (list []scenario.Link) {
	params, _ := s.params()
	overrides := s.linkOverrides(params.Jitter)
	linkBetween := func(from, to string) scenario.Link {
		if link, ok := overrides[direction{from, to}]; ok {
			return link
		}
		return scenario.Link{Latency: params.Latency, Jitter: params.Jitter}
	}
	hosts := s.names[1:]
	for i, a := range hosts {
		for _, b := range hosts[i+1:] {
			forward, reverse := linkBetween(a, b), linkBetween(b, a)
			symmetric := forward == reverse
			forward.Pair, reverse.Pair = plan.Pair{From: a, To: b, Both: symmetric}, plan.Pair{From: b, To: a}
			list = append(list, forward)
			if !symmetric {
				list = append(list, reverse)
			}
		}
	}
	return list
}

// A direction is one direction of the link between two hosts.
type direction struct{ from, to string }

// linkOverrides returns the latency and jitter of the links that the scenario sets explicitly.
func (s *translator) linkOverrides(defaultJitter sim.Duration) map[direction]scenario.Link {
	overrides := map[direction]scenario.Link{}
	for _, l := range s.source.Links {
		link := scenario.Link{Latency: l.Latency, Jitter: defaultJitter}
		if hasJitter := l.Jitter >= 0; hasJitter {
			link.Jitter = l.Jitter
		}
		for _, from := range s.resolve([]string{l.From}) {
			for _, to := range s.resolve([]string{l.To}) {
				overrides[direction{from, to}] = link
				if l.Both {
					overrides[direction{to, from}] = link
				}
			}
		}
	}
	return overrides
}

// run runs the real programs and then checks the event logs that the controllers wrote.
func (s *Stage) run(observers []sim.Observer[world.Message]) (*Outcome, error) {
	result, err := program.Run(s.Plan, observers...)
	if err != nil {
		return nil, err
	}
	var logs []string
	for _, host := range s.Plan.Hosts() {
		if isController := plan.Serial(host, "ctl") > 0; isController {
			logs = append(logs, filepath.Join(s.Plan.Keep, host, eventsFile))
		}
	}
	names, err := os.ReadFile(filepath.Join(s.Dir, "files", namesFile))
	if err != nil {
		return nil, err
	}
	world, err := readWorld(logs, result.Virtual, names)
	return &Outcome{result, world, s.skipped}, err
}

// A Pair holds the results of one scenario in the model and on real code.
type Pair struct {
	Model *World
	Code  *Outcome
	Stage *Stage
	Seed  sim.Seed
}

// withSettings returns a copy of p with further settings, each given as name=value.
func withSettings(p *plan.Plan, settings []string) *plan.Plan {
	changed := *p
	changed.Settings = slices.Clone(p.Settings)
	for _, setting := range settings {
		name, value, _ := strings.Cut(setting, "=")
		changed.Settings = append(changed.Settings, plan.Setting{Name: name, Value: value})
	}
	return &changed
}

// RunBoth runs a scenario both in the model and on real code, with their files in dir. The model runs without those
// of the scenario's settings that real programs lack, so that the results are comparable.
func RunBoth(
	p *plan.Plan, o play.Options, ziti Program, dir string, watch ...sim.Observer[world.Message],
) (*Pair, error) {
	pair := &Pair{Seed: p.Seed}
	if o.Seed != nil {
		pair.Seed = *o.Seed
	}
	var err error
	if pair.Stage, err = setUpStage(withSettings(p, o.Set), pair.Seed, ziti, dir); err != nil {
		return nil, err
	}

	// Give the model the settings with which it imitates the version of the real code.
	o.Set = slices.Concat(model.SettingsOf(ziti.Version), o.Set)
	modelPlan := *p
	modelPlan.Settings = slices.DeleteFunc(slices.Clone(p.Settings), func(s plan.Setting) bool {
		return !appliesToRealCode(s)
	})
	if pair.Model, err = RunModel(&modelPlan, o, dir); err != nil {
		return nil, err
	}
	pair.Code, err = pair.Stage.run(watch)
	return pair, err
}
