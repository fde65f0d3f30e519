package plan

import (
	"strings"

	"gyre/harness"
	"gyre/model"
	"gyre/sim"
)

// readManual reads connect manual.
func (p *parser) readManual(args []string) {
	if len(args) != 1 || args[0] != "manual" {
		p.fail("connect", "in the head it reads connect manual; elsewhere it needs a time (write 5s connect rtr1->ctl1)")
		return
	}
	p.once("connect", "connect", "connect manual")
	p.plan.Manual = true
}

func (p *parser) readShuffle(args []string) {
	if len(args) > 0 {
		p.fail("shuffle", "unexpected %q (write shuffle)", args[0])
		return
	}
	p.once("shuffle", "shuffle", "shuffle")
	p.plan.Shuffle = true
}

// keys reads key=value words.
func (p *parser) keys(verb string, words []string, have ...string) (map[string]string, bool) {
	values, err := harness.Options(words, have...)
	if err != nil {
		p.fail(verb, "%v", err)
	}
	return values, err == nil
}

// count reads a whole number. none is the default for an empty value.
func (p *parser) count(verb, key, value string, low, high, none int) int {
	if value == "" {
		return none
	}
	n, err := harness.Count(key, value, low, high)
	if err != nil {
		p.fail(verb, "%v", err)
	}
	return n
}

// readCluster reads the numbers of nodes. If they are wrong, the lines below cannot be checked.
func (p *parser) readCluster(args []string) {
	p.once("cluster", "cluster", "cluster")
	p.cluster = true
	before := len(p.errs)
	o, ok := p.keys("cluster", args, "controllers", "routers", "voters", "spares")
	if ok && (o["controllers"] == "" || o["routers"] == "") {
		p.fail("cluster", "it needs both counts (write cluster controllers=3 routers=2)")
	}
	p.hopeless = len(p.errs) > before
	if p.hopeless {
		return
	}
	c := p.plan
	c.Controllers = p.count("cluster", "controllers", o["controllers"], 1, ControllersMax, 0)
	c.Routers = p.count("cluster", "routers", o["routers"], 1, RoutersMax, 0)
	c.Spares = p.count("cluster", "spares", o["spares"], 0, ControllersMax, 0)
	if n := c.Controllers + c.Spares; n > ControllersMax && len(p.errs) == before {
		p.fail("cluster", "%d controllers are too many (at most %d, spares included)", n, ControllersMax)
	}
	c.Voters = p.count("cluster", "voters", o["voters"], 1, c.Controllers, c.Controllers)
	p.hopeless = len(p.errs) > before
}

// readService reads NAME on ROUTERS [terminators=N].
func (p *parser) readService(args []string) {
	if len(args) < 3 || args[1] != "on" {
		p.fail("service", "it takes a name and routers (write service web on rtr1)")
		return
	}
	s := Service{Name: args[0], On: p.nodes("service", args[2], "ROUTERS")}
	p.newService("service", s.Name)
	o, ok := p.keys("service", args[3:], "terminators")
	if !ok || s.On == nil {
		return
	}
	s.Terminators = p.count("service", "terminators", o["terminators"], 1, harness.CountMax, 0)
	p.plan.Services = append(p.plan.Services, s)
	p.hosted("service")
}

// readServices reads N on ROUTERS [each=N] [terminators=N].
func (p *parser) readServices(args []string) {
	if len(args) < 3 || args[1] != "on" {
		p.fail("services", "it takes a number and routers (write services 500 on rtr1)")
		return
	}
	p.once("services", "services", "services")
	before := len(p.errs)
	s := Service{Count: p.count("services", "number", args[0], 1, ServicesMax, 0)}
	s.On = p.nodes("services", args[2], "ROUTERS")
	o, ok := p.keys("services", args[3:], "each", "terminators")
	if !ok || len(p.errs) > before {
		return
	}
	s.Each = p.count("services", "each", o["each"], 1, s.Count, 0)
	s.Terminators = p.count("services", "terminators", o["terminators"], 1, harness.CountMax, 0)
	p.plan.Services = append(p.plan.Services, s)
	for _, name := range s.Names() {
		p.newService("services", name)
	}
	p.hosted("services")
}

// newService declares the name of a service.
func (p *parser) newService(verb, name string) {
	if !goodName(name) || name == GroupServices {
		p.fail(verb, "bad service name %q: write letters, digits and dashes, a letter first", name)
		return
	}
	p.once(verb, "service "+name, "service "+name)
	p.services++
	if p.services > ServicesMax {
		p.fail(verb, "%d services are too many (at most %d)", p.services, ServicesMax)
	}
}

// hosted checks the number of terminators that the head asks for.
func (p *parser) hosted(verb string) {
	n := 0
	p.plan.EachHosted(func(_ string, _ sim.NodeID, count int) { n += count })
	if n > HostedMax {
		p.fail(verb, "%d terminators are too many (at most %d)", n, HostedMax)
	}
}

func goodName(name string) bool {
	for i := range len(name) {
		c := name[i]
		letter := c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z'
		if !letter && (i == 0 || c != '-' && (c < '0' || c > '9')) {
			return false
		}
	}
	return name != "" && len(name) <= 64
}

func (p *parser) readSeed(args []string) {
	p.once("seed", "seed", "seed")
	if len(args) != 1 {
		p.fail("seed", "it takes one number (write seed 7)")
		return
	}
	seed, err := sim.ParseSeed(args[0])
	if err != nil {
		p.fail("seed", "%v", err)
		return
	}
	p.plan.Seed = seed
}

// readSettings reads NAME=VALUE words.
func (p *parser) readSettings(args []string) {
	if len(args) == 0 {
		p.fail("set", "it takes names and values (write set latency=40ms)")
	}
	for _, w := range args {
		name, value, ok := strings.Cut(w, "=")
		if !ok {
			p.fail("set", "unexpected %q (write set latency=40ms)", w)
			continue
		}
		params := model.DefaultParams()
		if err := params.Set(name, value); err != nil {
			p.fail("set", "%v", err)
			continue
		}
		p.once("set", "set "+name, name)
		p.plan.Settings = append(p.plan.Settings, Setting{name, value})
	}
}

// readLink reads A->B latency=SPAN [jitter=SPAN].
func (p *parser) readLink(args []string) {
	if len(args) == 0 {
		p.fail("link", "it takes a link and its latency (write link ctl1<->rtr1 latency=70ms jitter=5ms)")
		return
	}
	pair, err := harness.ReadPair("A->B", args[0], nouns{p.plan})
	if err != nil {
		p.fail("link", "%v", err)
		return
	}
	o, ok := p.keys("link", args[1:], "latency", "jitter")
	if !ok {
		return
	}
	if pair.From == GroupLeader || pair.To == GroupLeader {
		p.fail("link", "nobody leads before the start: name the controller")
		return
	}
	if !p.linked("link", pair) {
		return
	}
	if o["latency"] == "" {
		p.fail("link", "latency= is missing (write link ctl1<->rtr1 latency=70ms jitter=5ms)")
		return
	}
	l := LinkSetting{Pair: pair, Latency: p.span("link", "latency", o["latency"]), Jitter: -1}
	if o["jitter"] != "" {
		l.Jitter = p.span("link", "jitter", o["jitter"])
	}
	p.once("link", "link "+pair.String(), pair.String())
	p.plan.Links = append(p.plan.Links, l)
}

// span reads the duration of an option.
func (p *parser) span(verb, key, value string) sim.Duration {
	d, err := harness.Span(key, value)
	if err != nil {
		p.fail(verb, "%v", err)
	}
	return d
}

// readTwin reads ROUTER of ROUTER.
func (p *parser) readTwin(args []string) {
	if len(args) != 3 || args[1] != "of" {
		p.fail("twin", "it takes two routers (write twin rtr2 of rtr1)")
		return
	}
	for _, name := range []string{args[0], args[2]} {
		if p.nodes("twin", name, "ROUTER") == nil {
			return
		}
		for _, t := range p.plan.Twins {
			if t[0] == name || t[1] == args[0] {
				p.fail("twin", "%s is a twin already, or has one", name)
				return
			}
		}
	}
	if args[0] == args[2] {
		p.fail("twin", "%s cannot be its own twin", args[0])
		return
	}
	p.plan.Twins = append(p.plan.Twins, [2]string{args[0], args[2]})
}
