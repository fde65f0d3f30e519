package plan

import (
	"strings"
	"unicode"

	"gyre/internal/harness"
	"gyre/model"
	"gyre/sim"
)

// readManual reads connect manual.
func (p *parser) readManual(args []string) {
	if len(args) != 1 || args[0] != "manual" {
		p.errorf("connect", "the header allows only connect manual; other forms need a time (write 5s connect rtr1->ctl1)")
		return
	}
	p.checkUnique("connect", "connect", "connect manual")
	p.plan.Manual = true
}

func (p *parser) readShuffle(args []string) {
	if len(args) > 0 {
		p.errorf("shuffle", "unexpected %q (write shuffle)", args[0])
		return
	}
	p.checkOnlyLine("shuffle")
	p.plan.Shuffle = true
}

// parseOptions parses key=value words, of which have lists the allowed keys. It records an error and returns false
// if a word is invalid.
func (p *parser) parseOptions(verb string, words []string, have ...string) (map[string]string, bool) {
	values, err := harness.Options(words, have...)
	if err != nil {
		p.errorf(verb, "%v", err)
	}
	return values, err == nil
}

// bounds is the range of a count, inclusive.
type bounds struct{ low, high int }

// parseCount parses the integer value of an option, and records an error if it is invalid or out of bounds. It
// returns 0 if the option is absent.
func (p *parser) parseCount(verb, key, value string, b bounds) int {
	if value == "" {
		return 0
	}
	n, err := harness.Count(key, value, b.low, b.high)
	if err != nil {
		p.errorf(verb, "%v", err)
	}
	return n
}

// readCluster parses "cluster controllers=N routers=N [voters=N] [spares=N]". An error here aborts parsing,
// because node names in later lines cannot be checked without the counts.
func (p *parser) readCluster(args []string) {
	p.checkOnlyLine("cluster")
	p.sawCluster = true
	errorsBefore := len(p.errs)
	hasErrors := func() bool { return len(p.errs) > errorsBefore }
	options, ok := p.parseOptions("cluster", args, "controllers", "routers", "voters", "spares")
	if ok && (options["controllers"] == "" || options["routers"] == "") {
		p.errorf("cluster", "both controllers= and routers= are required (write cluster controllers=3 routers=2)")
	}
	if hasErrors() {
		p.abort = true
		return
	}
	scenario := p.plan
	scenario.Controllers = p.parseCount("cluster", "controllers", options["controllers"], bounds{1, ControllersMax})
	scenario.Routers = p.parseCount("cluster", "routers", options["routers"], bounds{1, routersMax})
	scenario.Spares = p.parseCount("cluster", "spares", options["spares"], bounds{0, ControllersMax})
	// Spares are controllers that may join later. Their sum with the others is checked only if all counts were valid.
	if n := scenario.Controllers + scenario.Spares; n > ControllersMax && !hasErrors() {
		p.errorf("cluster", "%d controllers are too many (at most %d, spares included)", n, ControllersMax)
	}
	scenario.Voters = scenario.Controllers
	if options["voters"] != "" {
		scenario.Voters = p.parseCount("cluster", "voters", options["voters"], bounds{1, scenario.Controllers})
	}
	p.abort = hasErrors()
}

// readService parses the arguments of "service NAME on ROUTERS [terminators=N]" and declares the service.
func (p *parser) readService(args []string) {
	if len(args) < 3 || args[1] != "on" {
		p.errorf("service", "expected a name and routers (write service web on rtr1)")
		return
	}
	service := Service{Name: args[0], On: p.parseNodes("service", args[2], "ROUTERS")}
	p.declareService("service", service.Name)
	options, ok := p.parseOptions("service", args[3:], "terminators")
	if !ok || service.On == nil {
		return
	}
	service.Terminators = p.parseCount("service", "terminators", options["terminators"], bounds{1, harness.CountMax})
	p.plan.Services = append(p.plan.Services, service)
	p.countServices("service")
}

// readServices parses the arguments of "services N on ROUTERS [each=N] [terminators=N]" and declares the services
// svc1 to svcN.
func (p *parser) readServices(args []string) {
	if len(args) < 3 || args[1] != "on" {
		p.errorf("services", "expected a number and routers (write services 500 on rtr1)")
		return
	}
	p.checkOnlyLine("services")
	errorsBefore := len(p.errs)
	line := Service{Count: p.parseCount("services", "number", args[0], bounds{1, servicesMax})}
	line.On = p.parseNodes("services", args[2], "ROUTERS")
	options, ok := p.parseOptions("services", args[3:], "each", "terminators")
	if !ok || len(p.errs) > errorsBefore {
		return
	}
	line.Each = p.parseCount("services", "each", options["each"], bounds{1, line.Count})
	line.Terminators = p.parseCount("services", "terminators", options["terminators"], bounds{1, harness.CountMax})
	p.plan.Services = append(p.plan.Services, line)
	for _, name := range line.Names() {
		p.declareService("services", name)
	}
	p.countServices("services")
}

// declareService registers a new service name, and records an error if it is malformed, a duplicate, or one too
// many.
func (p *parser) declareService(verb, name string) {
	if !validServiceName(name) || name == GroupServices {
		p.errorf(verb, "bad service name %q: write a name like web.ziti, of up to %d letters, digits and signs _-.:@",
			name, maxServiceName)
		return
	}
	p.checkUnique(verb, "service "+name, "service "+name)
	p.services++
	if p.services > servicesMax {
		p.errorf(verb, "%d services are too many (at most %d)", p.services, servicesMax)
	}
}

// isDeclared reports whether an earlier line has declared a service.
func (p *parser) isDeclared(service string) bool { return p.seen["service "+service] != 0 }

// maxServiceName is the length in bytes of the longest name of a service, which is often a DNS name.
const maxServiceName = 253

// validServiceName reports whether name has only letters, digits, and punctuation that means nothing in a scenario.
func validServiceName(name string) bool {
	for i, c := range name {
		isWord := unicode.IsLetter(c) || unicode.IsDigit(c) || c == '_'
		if !isWord && (i == 0 || !strings.ContainsRune("-.:@", c)) {
			return false
		}
	}
	isNumber := strings.Trim(name, "0123456789") == "" // In "service 3 on rtr1", that is meant as a count.
	return !isNumber && len(name) <= maxServiceName
}

// readSeed parses the argument of "seed N", which may appear once.
func (p *parser) readSeed(args []string) {
	p.checkOnlyLine("seed")
	if len(args) != 1 {
		p.errorf("seed", "expected one number (write seed 7)")
		return
	}
	seed, err := sim.ParseSeed(args[0])
	if err != nil {
		p.errorf("seed", "%v", err)
		return
	}
	p.plan.Seed = seed
}

// readSettings parses the arguments of "set NAME=VALUE ...". Each value is validated by applying it to the default
// parameters, and each name may be set once.
func (p *parser) readSettings(args []string) {
	if len(args) == 0 {
		p.errorf("set", "expected names and values (write set latency=40ms)")
	}
	for _, w := range args {
		name, value, ok := strings.Cut(w, "=")
		if !ok {
			p.errorf("set", "unexpected %q (write set latency=40ms)", w)
			continue
		}
		params := model.DefaultParams()
		if err := params.Set(name, value); err != nil {
			p.errorf("set", "%v", err)
			continue
		}
		p.checkUnique("set", "set "+name, name)
		p.plan.Settings = append(p.plan.Settings, Setting{model.SettingName(name), value})
	}
}

// readLink parses the arguments of "link A->B latency=SPAN [jitter=SPAN]", which overrides the delay of an
// existing link.
func (p *parser) readLink(args []string) {
	if len(args) == 0 {
		p.errorf("link", "expected a link and its latency (write link ctl1<->rtr1 latency=70ms jitter=5ms)")
		return
	}
	pair, err := harness.ReadPair("A->B", args[0], nameChecker{p.plan})
	if err != nil {
		p.errorf("link", "%v", err)
		return
	}
	options, ok := p.parseOptions("link", args[1:], "latency", "jitter")
	if !ok {
		return
	}
	if IsRole(pair.From) || IsRole(pair.To) {
		p.errorf("link", "there is no leader at the start: name a controller")
		return
	}
	if !p.checkLinkExists("link", pair) {
		return
	}
	if options["latency"] == "" {
		p.errorf("link", "latency= is missing (write link ctl1<->rtr1 latency=70ms jitter=5ms)")
		return
	}
	link := LinkSetting{Pair: pair, Latency: p.parseDuration("link", "latency", options["latency"]), Jitter: defaultJitter}
	if options["jitter"] != "" {
		link.Jitter = p.parseDuration("link", "jitter", options["jitter"])
	}
	p.checkUnique("link", "link "+pair.String(), pair.String())
	p.plan.Links = append(p.plan.Links, link)
}

// defaultJitter is the LinkSetting.Jitter of a link that keeps the jitter of the network.
const defaultJitter = -1

// parseDuration reads the duration of an option.
func (p *parser) parseDuration(verb, key, value string) sim.Duration {
	d, err := harness.Span(key, value)
	if err != nil {
		p.errorf(verb, "%v", err)
	}
	return d
}

// readTwin parses the arguments of "twin ROUTER of ROUTER", which gives the first router the identity of the
// second. Chains are refused: a twin has one original, and an original is not a twin.
func (p *parser) readTwin(args []string) {
	if len(args) != 3 || args[1] != "of" {
		p.errorf("twin", "expected two routers (write twin rtr2 of rtr1)")
		return
	}
	twin, original := args[0], args[2]
	for _, name := range []string{twin, original} {
		if p.parseNodes("twin", name, "ROUTER") == nil {
			return
		}
		// Neither router may be a twin already, and the new twin may not be the original of another.
		for _, pair := range p.plan.Twins {
			earlierTwin, earlierOriginal := pair[0], pair[1]
			if earlierTwin == name || earlierOriginal == twin {
				p.errorf("twin", "%s is a twin already, or has one", name)
				return
			}
		}
	}
	if twin == original {
		p.errorf("twin", "%s cannot be its own twin", twin)
		return
	}
	p.plan.Twins = append(p.plan.Twins, [2]string{twin, original})
}

// readModel reads the line with which earlier releases chose one of their seven revisions of the model.
func (p *parser) readModel(args []string) {
	const lastRevision = 7
	if len(args) != 1 || Serial(args[0], "") < 1 || Serial(args[0], "") > lastRevision {
		p.errorf("model", "no release has had such a revision: remove the line, which has no effect")
		return
	}
	p.checkOnlyLine("model")
}
