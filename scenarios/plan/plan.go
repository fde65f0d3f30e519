package plan

import (
	"strconv"
	"strings"

	"gyre/internal/harness"
	"gyre/model"
	"gyre/sim"
)

// Limits of a scenario. Parse refuses a scenario beyond them. EventsMax ends a run, unless its options allow more.
const (
	ControllersMax = 9                   // controllers and spares together
	routersMax     = 1000                // routers
	servicesMax    = 5000                // services
	hostedMax      = 100_000             // terminators of routers and programs at any one time
	turnsMax       = 10_000              // repetitions of one directive
	writesMax      = 200_000             // writes of the operator in the whole timeline
	linesMax       = 20_000              // lines of a scenario
	TextMax        = 4 << 20             // bytes of a scenario
	EventsMax      = 50_000_000          // events of a run
	settleMax      = 100 * 24 * sim.Hour // the settle phase, and the timeline as well
	errorsMax      = 10                  // errors reported at once
)

// Plan is a scenario: a cluster, what happens to it, and the expected verdicts. Nodes have the same names as in the
// text: ctl1, ctl2, ... (members, then spares), rtr1, rtr2, ... and sdk1, sdk2, ...
type Plan struct {
	Name  string
	Story []string // lines of the first comment paragraph, without the #

	Controllers int  // members at the start
	Voters      int  // how many of them vote: the first ones
	Spares      int  // controllers that are down, and not members, until they join
	Standalone  bool // the only controller has no raft
	Routers     int
	Services    []Service // hosted from the start
	SDKs        []SDKs    // processes that host through an SDK
	Seed        sim.Seed
	Settings    []Setting
	Links       []LinkSetting
	Versions    []Version   // nodes with another release than the algorithm under test
	Twins       [][2]string // pairs of routers with one identity: the first uses that of the second
	Manual      bool        // routers learn of controllers from connect directives and from other controllers only
	Shuffle     bool        // events of one instant come in an order drawn from the seed

	Steps    []Directive  // in order of time
	SettleAt sim.Time     // earliest start of the settle phase; 0 is right after the last step
	Settle   sim.Duration // length of the settle phase
	Broken   []string     // nodes whose faults outlast the timeline; whatever is down stays down

	Expect []Expectation
}

// Service is a service hosted from the start, or a family of them.
type Service struct {
	Name        string
	Count       int      // 0: one service called Name; else the services svc1 to svcN with N = Count
	On          []string // routers
	Each        int      // only with Count: each router hosts this many of them, assigned in turns; 0 is all
	Terminators int      // for each service and router; 0 is one
}

// Setting is one parameter of the model that differs from its default.
type Setting struct {
	Name, Value string
}

// Version is the release some nodes run from the start.
type Version struct {
	Nodes   []string // nodes or group words
	Release string   // the name of an algorithm
}

// Directive is one line of the timeline.
type Directive = harness.Directive

// Pair is a link in the text.
type Pair = harness.Pair

// LinkSetting is a link that differs from the others.
type LinkSetting struct {
	Pair
	Latency sim.Duration
	Jitter  sim.Duration // -1 is the default
}

// Expectation has the expected verdicts on a property.
type Expectation struct {
	Property string
	Lines    []Line
	Line     int // in the text
}

// Line is the expected verdict of one algorithm, written like a play.Summary.
type Line struct {
	Algorithm string
	Text      string
	Line      int // in the text
}

// Groups stand for several nodes. The roles are filled when the directive is carried out: GroupLeader is the leader,
// GroupFollowers are the other members that are up, and GroupFollower is the first of those.
const (
	GroupControllers = "controllers"
	GroupRouters     = "routers"
	GroupAll         = "all"
	GroupLeader      = "leader"
	GroupFollower    = "follower"
	GroupFollowers   = "followers"
	GroupServices    = "services" // the services that a services line declares
)

// Names returns the tables from ids to names for the scenario's nodes and services; index 0 is unused. Services
// are numbered in order of first mention: service lines, then sdk lines, then the timeline.
func (p *Plan) Names() *model.Names {
	n := &model.Names{Nodes: []string{""}, Services: []string{""}}
	for i := range p.Controllers + p.Spares {
		n.Nodes = append(n.Nodes, "ctl"+strconv.Itoa(i+1))
	}
	for i := range p.Routers {
		n.Nodes = append(n.Nodes, "rtr"+strconv.Itoa(i+1))
	}
	n.Nodes = append(n.Nodes, p.sdkNames()...)
	for i := range p.Services {
		n.Services = append(n.Services, p.Services[i].Names()...)
	}
	known := map[string]bool{}
	for _, s := range n.Services {
		known[s] = true
	}
	for i := range p.SDKs {
		if s := p.SDKs[i].Service; !known[s] {
			known[s] = true
			n.Services = append(n.Services, s)
		}
	}
	for i := range p.Steps {
		if s := p.Steps[i].Service; s != "" && s != GroupServices && !known[s] {
			known[s] = true
			n.Services = append(n.Services, s)
		}
	}
	return n
}

// Names returns the names of the services of one line.
func (s *Service) Names() []string {
	if s.Count == 0 {
		return []string{s.Name}
	}
	names := make([]string, s.Count)
	for i := range names {
		names[i] = Family + strconv.Itoa(i+1)
	}
	return names
}

// Family is the first part of the names that a services line declares.
const Family = "svc"

// Node returns the ID of the node with a name such as ctl1, rtr2 or sdk3, or 0 if the scenario has no such node. IDs
// count from 1: controllers, then routers, then SDK processes. Serial extracts the number from the name.
func (p *Plan) Node(name string) sim.NodeID {
	if n := Serial(name, "ctl"); n >= 1 && n <= p.Controllers+p.Spares {
		return sim.NodeID(n)
	}
	if n := Serial(name, "rtr"); n >= 1 && n <= p.Routers {
		return sim.NodeID(p.Controllers + p.Spares + n)
	}
	if n := Serial(name, "sdk"); n >= 1 && n <= p.SDKCount() {
		return sim.NodeID(p.Controllers + p.Spares + p.Routers + n)
	}
	return 0
}

// Serial returns the number after stem in a name, or 0 if the name has another form.
func Serial(name, stem string) int {
	digits, ok := strings.CutPrefix(name, stem)
	n, err := strconv.Atoi(digits)
	if !ok || err != nil || strconv.Itoa(n) != digits || n < 1 {
		return 0
	}
	return n
}

// IsRouter reports whether a name has the form of a router's name.
func IsRouter(name string) bool { return Serial(name, "rtr") > 0 }

// SettleStart returns the latest time at which the settle phase (the fault-free end of a run) can start: when the last
// directive has ended.
func (p *Plan) SettleStart() sim.Time {
	settle := p.SettleAt
	for i := range p.Steps {
		d := &p.Steps[i]
		settle = max(settle, d.At.Add(d.For))
		// A repeating directive ends at Until, unless it disturbs nothing (Quiet). A restart ends when the node is up
		// again.
		switch form := Form(d.Verb); {
		case form.Usage.Has("every=") && !form.Quiet:
			settle = max(settle, d.Until)
		case form.Usage.Has("down="):
			settle = max(settle, d.At.Add(max(d.Span, harness.RestartDown)))
		}
	}
	return settle
}
