package program

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"gyre/harness"
	"gyre/sim"
)

// A scenario may say which faults its system promises to survive. A search then injects only those, and shrinking stays
// within them, so that a finding is never a broken promise that nobody made.

// A FaultRule allows some kinds of faults on some hosts during some time. A fault is allowed if any rule allows it.
type FaultRule struct {
	Kinds []string // verbs, or the words of faultFamily
	Hosts []string // nil is the default targets; a link must have one of them at an end
	From  sim.Time
	Until sim.Time // by when the faults are over; 0 is no limit
}

const faultsUsage = "faults KINDS [on NODES] [from TIME] [until TIME]"

// faultFamily returns the verbs that a word of a faults line stands for. It reports false for an unknown word.
func faultFamily(word string) (verbs []string, known bool) {
	for _, r := range allDirectives() {
		if standsFor(word, r.Usage) {
			verbs = append(verbs, r.Usage.Verb())
		}
	}
	return verbs, len(verbs) > 0 || word == "none"
}

// standsFor reports whether a word of a faults line includes the directive with the given usage.
func standsFor(word string, u harness.Usage) bool {
	verb := u.Verb()
	inFamily := word == "network" && u.Links() || word == "default" && !optInFault(verb)
	return isFault(verb) && (inFamily || verb == harness.CanonicalVerb(word))
}

// isFault reports whether a search can generate directives with this verb.
func isFault(verb string) bool {
	return !endsFault(verb) && verb != "tell" && verb != "upgrade" && !isClusterWorkload(verb)
}

// parseFaults parses the rest of a faults line, "KINDS [on NODES] [from TIME] [until TIME]", which limits the faults
// that a search may inject. It adds the rule to p.
func (p *Plan) parseFaults(rest string) error {
	words := strings.Fields(strings.ReplaceAll(rest, ", ", ","))
	if len(words)%2 != 1 { // KINDS, and then pairs of a keyword and a value
		return errors.New("faults: write " + faultsUsage + ", as in faults network,crash on n1..n3")
	}
	rule := FaultRule{Kinds: strings.Split(words[0], ",")}
	for _, kind := range rule.Kinds {
		if _, known := faultFamily(kind); !known {
			// List the default faults in the error, without those of Kubernetes if the scenario has no cluster.
			usual, _ := faultFamily("default")
			usual = slices.DeleteFunc(usual, func(verb string) bool { return isClusterVerb(verb) && !p.HasCluster() })
			return fmt.Errorf("faults: unknown kind %q (have network, default, none, %s, and the disk faults of: "+
				"gyre list faults)", kind, strings.Join(usual, ", "))
		}
	}
	for i := 1; i < len(words); i += 2 {
		if err := rule.parseClause(p, words[i], words[i+1]); err != nil {
			return fmt.Errorf("faults: %w", err)
		}
	}
	if rule.Until != 0 && rule.Until < rule.From.Add(sim.Millisecond) {
		return errors.New("faults: until must be at least 1ms later than from")
	}
	p.FaultRules = append(p.FaultRules, rule)
	return nil
}

// parseClause parses one clause of a faults line into r: "on NODES", "from TIME" or "until TIME".
func (r *FaultRule) parseClause(p *Plan, keyword, value string) (err error) {
	var at sim.Duration
	switch keyword {
	case "on": // The list may name hosts and roles.
		r.Hosts, err = harness.Names("NODES", value, nouns{p.Hosts(), p.roles()})
	case "from":
		at, err = harness.Span(keyword, value)
		r.From = sim.Time(at)
	case "until":
		at, err = harness.Span(keyword, value)
		if err == nil && at == 0 {
			return errors.New("until 0s allows no fault (write faults none)")
		}
		r.Until = sim.Time(at)
	default:
		return errors.New("write " + faultsUsage)
	}
	return err
}

// String formats the rule as a faults line of a scenario.
func (r FaultRule) String() string {
	text := "faults " + strings.Join(r.Kinds, ",")
	if r.Hosts != nil {
		text += " on " + harness.Join(r.Hosts)
	}
	if r.From != 0 {
		text += " from " + r.From.String()
	}
	if r.Until != 0 {
		text += " until " + r.Until.String()
	}
	return text
}

func (r FaultRule) hasKind(u harness.Usage) bool {
	return slices.ContainsFunc(r.Kinds, func(word string) bool { return standsFor(word, u) })
}

func (r FaultRule) allows(d harness.Directive) bool {
	listed := func(name string) bool { return r.Hosts == nil || slices.Contains(r.Hosts, name) }
	otherHost := slices.ContainsFunc(d.Nodes, func(name string) bool { return !listed(name) })
	otherLink := slices.ContainsFunc(d.Pairs, func(p harness.Pair) bool { return !listed(p.From) && !listed(p.To) })
	inTime := d.At >= r.From && (r.Until == 0 || d.At.Add(d.For) <= r.Until)
	return r.hasKind(directiveFor(d.Verb).Usage) && inTime && !otherHost && !otherLink
}

// confine moves a generated fault into the rule's period, and shortens it so that it ends there. span is when the last
// fault may begin if the period has no end.
func (r FaultRule) confine(rng *sim.Stream, d *harness.Directive, span sim.Duration) {
	latest := cmp.Or(r.Until, sim.Time(span)).Add(-sim.Millisecond)
	if d.At < r.From || r.Until != 0 && d.At > latest {
		d.At = r.From.Add(harness.RoundDown(rng.Between(0, max(0, latest.Sub(r.From)))))
	}
	if r.Until != 0 {
		d.For = min(d.For, r.Until.Sub(d.At))
	}
}

// allows reports whether the scenario's rules allow a directive. Without rules, all are allowed.
func (p *Plan) allows(d harness.Directive) bool {
	return len(p.FaultRules) == 0 || !isFault(d.Verb) ||
		slices.ContainsFunc(p.FaultRules, func(r FaultRule) bool { return r.allows(d) })
}

// hasOnlyAllowedFaults reports whether all faults of the plan are allowed.
func (p *Plan) hasOnlyAllowedFaults() bool {
	return !slices.ContainsFunc(p.Steps, func(d harness.Directive) bool { return !p.allows(d) })
}

// A Quorum is a number of hosts out of a list, as in "2 of n1..n3".
type Quorum struct {
	Size  int
	Hosts []string
}

func (q Quorum) String() string { return fmt.Sprintf("%d of %s", q.Size, harness.Join(q.Hosts)) }

// parseQuorum parses the three words "N of NODES".
func (p *Plan) parseQuorum(words []string) (q Quorum, err error) {
	if len(words) != 3 || words[1] != "of" {
		return q, errors.New("write N of NODES, as in 1 of n1..n3")
	}
	if q.Hosts, err = harness.Names("NODES", words[2], p.Hosts()); err != nil {
		return q, err
	}
	if q.Size, err = strconv.Atoi(words[0]); err != nil || q.Size < 1 || q.Size > len(q.Hosts) {
		return q, fmt.Errorf("%q is no number from 1 to %d", words[0], len(q.Hosts))
	}
	return q, nil
}

// parseDown parses the rest of a down line, "N of NODES".
func (p *Plan) parseDown(rest string) error {
	q, err := p.parseQuorum(strings.Fields(rest))
	if err != nil {
		return fmt.Errorf("down: %w", err)
	}
	p.MayStayDown = append(p.MayStayDown, q)
	return nil
}

// stayDownKind is the kind of fault, in a cause, of a plan that leaves hosts down.
const stayDownKind = "stay-down"

// pickHostsToLeaveDown returns the hosts that are not restarted after the faults in the plan generated from seed. Each
// "down N of NODES" line of the scenario contributes, with probability 1/2, between one and N of its hosts.
func (p *Plan) pickHostsToLeaveDown(seed sim.Seed) (down []string) {
	rng := seed.Stream("down")
	for _, q := range p.MayStayDown {
		if rng.Chance(1, 2) {
			continue
		}
		for range 1 + rng.Below(uint64(q.Size)) {
			if name := q.Hosts[rng.Below(uint64(len(q.Hosts)))]; !slices.Contains(down, name) {
				down = append(down, name)
			}
		}
	}
	return down
}

// mayLeaveDown reports whether a search on the scenario, or the scenario itself, could leave all these hosts down.
func (p *Plan) mayLeaveDown(hosts []string) bool {
	limit := len(p.Without)
	for _, q := range p.MayStayDown {
		limit += q.Size
	}
	return len(hosts) <= limit && !slices.ContainsFunc(hosts, func(name string) bool {
		listed := func(q Quorum) bool { return slices.Contains(q.Hosts, name) }
		return !slices.Contains(p.Without, name) && !slices.ContainsFunc(p.MayStayDown, listed)
	})
}

// parseSettle parses the rest of a settle line, "SPAN [without=NODES]": how long the programs get to recover after the
// last fault, and which hosts stay down meanwhile.
func (p *Plan) parseSettle(rest string) (err error) {
	const longest = 366 * 24 * sim.Hour
	span, hosts, hasHosts := strings.Cut(rest, " without=")
	if p.Settle, err = sim.ParseDuration(span); err == nil && p.Settle > longest {
		err = errors.New("it is too long (at most a year)")
	}
	if err == nil && hasHosts {
		p.Without, err = harness.Names("NODES", hosts, p.Hosts())
	}
	if err != nil {
		return fmt.Errorf("settle: %w", err)
	}
	return nil
}

// staysDown reports whether h is a host that the plan leaves down, and the faults have ended.
func (w *world) staysDown(h *host) bool {
	return w.Now() >= w.faultsEnd && slices.Contains(w.plan.Without, h.name)
}
