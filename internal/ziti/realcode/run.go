// Package realcode plays a story of OpenZiti with its real code: controllers and routers that were built from a
// checkout, each a process of its own in simulated time.
//
// The package turns the story into a scenario of real programs (stage.go), makes a cluster with the program's own
// commands (prepare.go), and lets package program play it. Verdicts come from what the controllers write into their
// event logs, as with gyre check.
package realcode

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/gosim/program"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Outcome is what the real code did in a story.
type Outcome struct {
	*program.Outcome
	*World
	Left []string // what could not be done, and why
}

// Stage is a story that can be played with real code.
type Stage struct {
	Plan *program.Plan
	Dir  string // has the scenario, and the files with which the hosts begin
	left []string
}

// settleMax is how long the cluster has to come to rest. Real code is slower than a model, and logs that end an hour
// later say the same.
const settleMax = 10 * sim.Minute

// furnish makes everything that is needed to play a story, in a folder.
func furnish(p *plan.Plan, seed sim.Seed, ziti Program, dir string) (*Stage, error) {
	if err := Plays(p); err != nil {
		return nil, err
	}
	s := newStage(p, ziti)
	prep := s.preparation()
	from, err := prep.prepared()
	if err != nil {
		return nil, err
	}
	scenario := s.scenario(seed, prep)
	scenario.Dir, scenario.Keep = dir, filepath.Join(dir, "end")
	files := filepath.Join(dir, scenario.Files)
	return &Stage{scenario, dir, s.left}, errors.Join(
		os.CopyFS(files, os.DirFS(from)),
		os.WriteFile(filepath.Join(files, "operator", "orders"), []byte(orders(s.orders)), 0o666),
		os.WriteFile(filepath.Join(dir, p.Name+".txt"), []byte(scenario.String()), 0o666),
	)
}

// preparation returns what makes the cluster of the story.
func (s *stage) preparation() *preparation {
	p := &preparation{ziti: s.ziti.File, operator: s.ziti.operator}
	for id := 1; id < len(s.names); id++ {
		switch {
		case id <= s.story.Controllers:
			p.controllers = append(p.controllers, s.names[id])
		case s.story.IsController(sim.NodeID(id)):
			p.spares = append(p.spares, s.names[id])
		default:
			p.routers = append(p.routers, s.names[id])
		}
	}
	params, _ := s.params()
	p.ha = params.HA != 0
	p.rows = append(firstRows(p.routers, s.story.Names().Services[1:], s.servers), s.configs...)
	if !s.strict() {
		p.rows = append(p.rows, allowAll())
	}
	s.story.EachHosted(func(service string, router sim.NodeID, _ int) {
		if s.strict() {
			p.rows = append(p.rows, allow(0, service, s.names[router], true))
		}
		p.rows = append(p.rows, bind(0, service, s.names[router]))
	})
	return p
}

// leader is the controller that leads, as its log says: up to v2.0 in the words of the raft library, whose log v2.1.0
// loses, and since v2.1.0 in its own.
var leader = program.Role{Name: plan.GroupLeader, Says: regexp.MustCompile("entering leader state|gained leadership")}

// scenario returns the story as a scenario of real programs.
func (s *stage) scenario(seed sim.Seed, p *preparation) *program.Plan {
	groups := append(s.group(p.all(), runController), s.group(p.routers, runRouter)...)
	if len(s.orders) > 0 {
		groups = append(groups, program.Group{
			Names: []string{"operator"}, Client: true, Command: p.command(p.controllers),
		})
	}
	groups = append(groups, s.groups...)
	return &program.Plan{
		Name: s.story.Name, Story: s.story.Story, Files: "files", Groups: groups, Roles: []program.Role{leader},
		Links: s.links(), Seed: seed, Date: zero, Steps: s.steps, Settle: s.settle(),
	}
}

// links returns the links between all nodes, as the model has them.
func (s *stage) links() (list []program.Link) {
	params, _ := s.params()
	type pair [2]string
	special := map[pair]program.Link{}
	for _, l := range s.story.Links {
		for _, a := range s.resolve([]string{l.From}) {
			for _, b := range s.resolve([]string{l.To}) {
				own := program.Link{Latency: l.Latency, Jitter: l.Jitter}
				if own.Jitter < 0 {
					own.Jitter = params.Jitter
				}
				special[pair{a, b}] = own
				if l.Both {
					special[pair{b, a}] = own
				}
			}
		}
	}
	for i, a := range s.names[1:] {
		for _, b := range s.names[2+i:] {
			there, known := special[pair{a, b}]
			if !known {
				there = program.Link{Latency: params.Latency, Jitter: params.Jitter}
			}
			back, known := special[pair{b, a}]
			if !known {
				back = program.Link{Latency: params.Latency, Jitter: params.Jitter}
			}
			there.Pair, back.Pair = plan.Pair{From: a, To: b, Both: there == back}, plan.Pair{From: b, To: a}
			list = append(list, there)
			if !there.Pair.Both {
				list = append(list, back)
			}
		}
	}
	return list
}

// play plays the story and reads the event logs.
func (s *Stage) play(observers []sim.Observer[program.Message]) (*Outcome, error) {
	played, err := program.Run(s.Plan, observers...)
	if err != nil {
		return nil, err
	}
	var logs []string
	for _, host := range s.Plan.Hosts() {
		if plan.Serial(host, "ctl") > 0 {
			logs = append(logs, filepath.Join(s.Plan.Keep, host, eventsFile))
		}
	}
	names, err := os.ReadFile(filepath.Join(s.Dir, "files", namesFile))
	if err != nil {
		return nil, err
	}
	w, err := read(logs, played.Virtual, names)
	return &Outcome{played, w, s.left}, err
}

// Pair is a story that was played in the model and with real code.
type Pair struct {
	Model *World
	Code  *Outcome
	Stage *Stage
	Seed  sim.Seed
}

// Play plays a story in both worlds. Their files go to a folder.
func Play(
	p *plan.Plan, o play.Options, ziti Program, dir string, watch ...sim.Observer[program.Message],
) (*Pair, error) {
	pair := &Pair{Seed: p.Seed}
	if o.Seed != nil {
		pair.Seed = *o.Seed
	}
	story := *p
	for _, set := range o.Set {
		name, value, _ := strings.Cut(set, "=")
		story.Settings = append(story.Settings[:len(p.Settings):len(p.Settings)], plan.Setting{Name: name, Value: value})
	}
	var err error
	if pair.Stage, err = furnish(&story, pair.Seed, ziti, dir); err != nil {
		return nil, err
	}
	o.Set = slices.Concat(model.SettingsOf(ziti.Version), o.Set)
	alike := *p
	alike.Settings = slices.DeleteFunc(slices.Clone(p.Settings), func(s plan.Setting) bool { return !shared(s) })
	if pair.Model, err = Model(&alike, o, dir); err != nil {
		return nil, err
	}
	pair.Code, err = pair.Stage.play(watch)
	return pair, err
}
