package plan

import (
	"fmt"
	"strconv"
	"strings"

	"gyre/model"
	"gyre/sim"
)

// SDKs are processes that host a service through an OpenZiti SDK. They are nodes: sdk1, sdk2, ... in the order of the
// text.
type SDKs struct {
	Service string
	Via     []string // routers or their group
	Count   int      // 0 is one
	Max     int      // at how many of the routers each process binds; 0: as its client does
	Legacy  string   // the only controller that knows their sessions; empty: every controller can check them
	Client  string   // their SDK, as in sdk-golang-1.2.7; empty: the newest sdk-golang
}

// sdksMax bounds the processes with SDKs of a scenario. OpenZiti's own chaos test has 1,500 that host five services
// each.
const sdksMax = 7500

// groupSDKs is the group of all processes with SDKs.
const groupSDKs = "sdks"

// Number returns how many processes there are.
func (s *SDKs) Number() int { return max(1, s.Count) }

// SDKCount returns how many processes with SDKs there are.
func (p *Plan) SDKCount() int {
	n := 0
	for i := range p.SDKs {
		n += p.SDKs[i].Number()
	}
	return n
}

// sdkNames returns the names of the processes with SDKs.
func (p *Plan) sdkNames() []string {
	var names []string
	for i := range p.SDKCount() {
		names = append(names, "sdk"+strconv.Itoa(i+1))
	}
	return names
}

// Plays returns nil if the algorithm can run the scenario, and otherwise the reason why it cannot.
func (p *Plan) Plays(a model.Algorithm) error {
	if len(p.SDKs) > 0 && a.Release >= model.Reference {
		return fmt.Errorf("%s: %s does not support hosting through an SDK (run it with a release)", p.Name, a.Name)
	}
	if a.Release >= model.Reference && len(p.OtherReleases(a.Release, &model.Params{})) > 0 {
		return fmt.Errorf("%s: its nodes run several releases, and %s works only with itself (run it with a release)",
			p.Name, a.Name)
	}
	return nil
}

// Algorithms returns the algorithms that can run the scenario, oldest first.
func (p *Plan) Algorithms() []model.Algorithm {
	var can []model.Algorithm
	for _, a := range model.Algorithms() {
		if p.Plays(a) == nil {
			can = append(can, a)
		}
	}
	return can
}

// IsSDK reports whether a node is a process with an SDK.
func (p *Plan) IsSDK(id sim.NodeID) bool { return int(id) > p.Controllers+p.Spares+p.Routers }

// Linked reports whether there is a link between two nodes. Controllers have links to all nodes, and SDKs to routers.
func (p *Plan) Linked(a, b sim.NodeID) bool {
	switch {
	case a == b:
		return false
	case p.IsSDK(a) || p.IsSDK(b):
		return p.IsSDK(a) != p.IsSDK(b)
	default:
		return p.IsController(a) || p.IsController(b)
	}
}

// EachSDK visits the processes with SDKs in order.
func (p *Plan) EachSDK(visit func(s *SDKs, host sim.NodeID)) {
	host := sim.NodeID(p.Controllers + p.Spares + p.Routers)
	for i := range p.SDKs {
		for range p.SDKs[i].Number() {
			host++
			visit(&p.SDKs[i], host)
		}
	}
}

// readSDK parses the arguments of "sdk SERVICE via ROUTERS [x=N] [max=N] [legacy=CTL] [client=NAME]", which adds
// processes that host the service through an SDK. It declares the service if it is new.
func (p *parser) readSDK(args []string) {
	if len(args) < 3 || args[1] != "via" {
		p.errorf("sdk", "expected a service and routers (write sdk web via rtr1,rtr2)")
		return
	}
	line := SDKs{Service: args[0], Via: p.parseNodes("sdk", args[2], "ROUTERS")}
	options, ok := p.parseOptions("sdk", args[3:], "x", "legacy", "client", "max")
	if !ok || line.Via == nil {
		return
	}
	if !p.isDeclared(line.Service) {
		p.declareService("sdk", line.Service)
	}
	line.Count = p.parseCount("sdk", "x", options["x"], bounds{1, sdksMax})
	line.Max = p.parseCount("sdk", "max", options["max"], bounds{1, routersMax})
	line.Legacy = options["legacy"]
	if line.Legacy != "" && p.parseNodes("sdk", line.Legacy, "CTL") == nil {
		return
	}
	line.Client = options["client"]
	client := model.Client{Max: model.MaxTerminators}
	if line.Client != "" {
		var err error
		if client, err = model.ParseClient(line.Client); err != nil {
			p.errorf("sdk", "client: %v", err)
			return
		}
	}
	if IsRole(line.Legacy) {
		p.errorf("sdk", "legacy: there is no leader at the start: name a controller")
		return
	}
	p.plan.SDKs = append(p.plan.SDKs, line)
	if n := p.plan.SDKCount(); n > sdksMax {
		p.errorf("sdk", "%d processes are too many (at most %d)", n, sdksMax)
		return
	}
	p.addTerminators("sdk", line.Number()*min(client.MaxRouters(line.Max), len(p.plan.Resolve(line.Via, noLeader))))
}

// format returns the canonical sdk line, omitting options that have their default value.
func (s *SDKs) format() string {
	text := "sdk " + s.Service + " via " + strings.Join(s.Via, ",")
	if s.Count > 0 {
		text += " x=" + strconv.Itoa(s.Count)
	}
	if s.Max > 0 {
		text += " max=" + strconv.Itoa(s.Max)
	}
	if s.Legacy != "" {
		text += " legacy=" + s.Legacy
	}
	if s.Client != "" {
		text += " client=" + s.Client
	}
	return text
}

func isSDK(name string) bool { return Serial(name, "sdk") > 0 || name == groupSDKs }
