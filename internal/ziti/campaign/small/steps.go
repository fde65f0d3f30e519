// Package small generates scenarios from the table of verbs, without knowing any bug. It lists all scenarios of up to
// three steps on a few small clusters, and draws longer ones on larger clusters.
//
// A step's targets and arguments follow from the usage line of its verb, and its times from the model's timeouts. So a
// new verb is searched as soon as it has a row.
package small

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"gyre/internal/harness"
	"gyre/internal/zitibase/cluster"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// A topology is the header of a scenario, and the nodes that its steps can hit. Nodes that are alike are named once.
type topology struct {
	header      []string
	controllers []string // members, and perhaps the group of all
	spares      []string
	routers     []string
	programs    []string
	hosted      [][2]string // pairs of a service and one of its hosts
	hasTwin     bool        // rtr2 has the identity of rtr1, and runs only for a while
}

// newService is a service that no cluster has at its start.
const newService = "db"

// isUnfaithful reports whether the model does something else than OpenZiti for a step, once other steps come near it.
// It makes a copied database out of writes and a later restart. And it takes a member's vote away in one change, where
// OpenZiti removes the member and adds it again (HandleAddPeerAsLeader in controller/raft/member.go).
func (c *topology) isUnfaithful(s step) bool {
	words := s.words()
	return slices.Contains(words, "copied") || slices.Contains(words, "non-voter") && !slices.Contains(c.spares, words[1])
}

// A step is a directive without its time. It has a placeholder, such as {span}, for each number.
type step string

// A verb is a row of the table of verbs.
type verb = harness.Row[*cluster.Cluster]

// stepsOf returns the steps of one verb: the product of the choices for the words of its usage line. With extra, these
// include the steps that add little to an exhaustive search: faults of one direction of a link, and steps with a count
// that may be omitted.
func (c *topology) stepsOf(form *verb, extra bool) (all []step) {
	first, second, _ := strings.Cut(strings.TrimPrefix(string(form.Usage), "TIME "), " or ")
	words := strings.Fields(strings.ReplaceAll(first, "SERVICE on ", "SERVICE-on-"))
	// The second form of a verb is another way to write the first, but the options of both stand after it.
	isOperand := func(word string) bool { return !strings.Contains(word, "=") }
	words = append(words, slices.DeleteFunc(strings.Fields(second), isOperand)...)
	all = []step{step(words[0])}
	for _, word := range words[1:] {
		var longer []step
		for _, s := range all {
			for _, choice := range c.choices(word, form, extra) {
				longer = append(longer, step(strings.TrimSpace(string(s)+" "+choice)))
			}
		}
		all = longer
	}
	return slices.DeleteFunc(all, func(s step) bool { // The parser knows which verbs a cluster cannot have.
		_, err := c.parse("", 1, []string{fmt.Sprint(warmUp, " ", s.fill(warmUp, standardTiming()))})
		return err != nil || c.isUnfaithful(s)
	})
}

// choices returns what may stand for a word of a usage line.
func (c *topology) choices(word string, form *verb, extra bool) []string {
	isOptional := strings.HasPrefix(word, "[")
	word = strings.Trim(word, "[]")
	from, to, isLink := strings.Cut(word, "->")
	switch key, _, isOption := strings.Cut(word, "="); {
	case isOption:
		return options(key, isOptional, extra)
	case isLink && strings.HasPrefix(from, "A"):
		return c.links(form.Effects, extra)
	case isLink:
		return pairs(c.nodes(from), "->", c.nodes(to))
	case strings.HasPrefix(word, "SERVICE"):
		return c.services(strings.TrimPrefix(word, "SERVICE"), form.Declares)
	case word == "RELEASE":
		return []string{"{release}"}
	case word == "N":
		return []string{"{count}"}
	case word == strings.ToUpper(word):
		return c.nodes(word)
	case isOptional:
		return []string{"", word}
	}
	return strings.Split(word, "|")
}

// options returns the ways to write an option. A fault always has its length, since the end of the timeline would
// otherwise cut it short.
func options(key string, isOptional, extra bool) []string {
	placeholder := map[string]string{
		"for": "{span}", "down": "{span}", "by": "{delay}", "every": "{delay}", "until": "{until}", "x": "{factor}",
		"after": "{count}", "terminators": "{count}",
	}[key]
	sim.Assert(placeholder != "", "the option %s= needs a value in package small", key)
	switch given := key + "=" + placeholder; {
	case !isOptional || placeholder == "{span}":
		return []string{given}
	case extra:
		return []string{"", given}
	}
	return []string{""}
}

func isGroup(name string) bool { return name == plan.GroupControllers }

// nodes returns the nodes for a placeholder of a usage line.
func (c *topology) nodes(placeholder string) []string {
	switch placeholder {
	case "NODES":
		return slices.Concat(c.controllers, c.routers, c.programs)
	case "CTLS":
		return c.controllers
	case "CTL":
		return append(slices.DeleteFunc(slices.Clone(c.controllers), isGroup), c.spares...)
	case "ROUTERS", "ROUTER":
		return c.routers
	case "SDKS":
		return c.programs
	}
	sim.Fail("the placeholder %s needs its nodes in package small", placeholder)
	return nil
}

// services returns the services for the placeholder SERVICE, each with a host if the usage line goes on with "on".
func (c *topology) services(hosts string, mayBeNew bool) (all []string) {
	hosted := c.hosted
	if mayBeNew {
		hosted = append(slices.Clip(hosted), [2]string{newService, c.routers[0]})
	}
	for _, h := range hosted {
		service, host := h[0], h[1]
		switch {
		case hosts == "":
			all = append(all, service)
		case hosts == "-on-HOSTS" || plan.IsRouter(host):
			all = append(all, service+" on "+host)
		default: // The terminator of a program is on its router.
			all = append(all, service+" on "+c.routers[0])
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// links returns the links over which the nodes talk, in the directions that a fault with these effects can have.
func (c *topology) links(effects harness.Effects, oneWay bool) (all []string) {
	everyController, members := []string{plan.GroupControllers}, slices.DeleteFunc(slices.Clone(c.controllers), isGroup)
	if len(members) == 1 {
		members = nil // It has no peer.
	}
	for _, ends := range [][2][]string{
		{c.routers, c.controllers}, {c.programs, c.routers}, {c.programs, everyController},
		{members, everyController},
	} {
		if effects&harness.BreaksOneEnd == 0 {
			all = append(all, pairs(ends[0], "<->", ends[1])...)
		}
		if effects&harness.BreaksOneEnd != 0 || oneWay {
			all = slices.Concat(all, pairs(ends[0], "->", ends[1]), pairs(ends[1], "->", ends[0]))
		}
	}
	return all
}

func pairs(from []string, arrow string, to []string) (all []string) {
	for _, a := range from {
		for _, b := range to {
			if a != b {
				all = append(all, a+arrow+b)
			}
		}
	}
	return all
}

// A timing has the values for the placeholders of a step.
type timing struct {
	span, delay   sim.Duration
	count, factor int
	release       string
}

// warmUp is when the first step comes. The cluster has a leader and its terminators by then.
const warmUp = 20 * sim.Second

// standardTiming returns the values of the exhaustive search. A fault lasts until a router has given up its channel,
// and a delay is just longer than a request may take.
var standardTiming = sync.OnceValue(func() timing {
	p := model.DefaultParams()
	return timing{
		span: p.CloseSilent + p.HeartbeatEvery, delay: p.RequestTimeout + sim.Second, count: 2,
		factor: int(p.RequestTimeout / p.Latency), release: previousRelease(),
	}
})

// previousRelease returns the name of the release before the newest.
func previousRelease() string {
	all := model.Algorithms()
	return all[slices.IndexFunc(all, func(a model.Algorithm) bool { return a.Name == model.Newest().Name })-1].Name
}

// fill returns the text of a step that comes at the given time.
func (s step) fill(at sim.Duration, t timing) string {
	if !strings.Contains(string(s), "{") {
		return string(s)
	}
	return strings.NewReplacer(
		"{span}", t.span.String(), "{delay}", t.delay.String(), "{until}", (at + 4*t.delay).String(),
		"{count}", fmt.Sprint(t.count), "{factor}", fmt.Sprint(t.factor), "{release}", t.release,
	).Replace(string(s))
}

// parse returns the scenario with the given lines of the timeline. Its settle phase suffices for the default settings.
func (c *topology) parse(name string, seed sim.Seed, timeline []string) (*plan.Plan, error) {
	settle := "settle 45m"
	if c.hasTwin {
		settle += " without=rtr2"
	}
	lines := slices.Concat([]string{"seed " + seed.String()}, c.header, timeline, []string{settle})
	lines[0], lines[1] = lines[1], lines[0] // The line cluster comes first.
	return plan.Parse(name, strings.Join(lines, "\n"))
}
