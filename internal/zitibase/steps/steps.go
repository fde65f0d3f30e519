// Package steps lists the directives that a cluster can have, for the generator and for the exhaustive search.
//
// A step's targets and arguments follow from the usage line of its verb, and its times from the model's timeouts. So a
// new verb is searched as soon as it has a row.
package steps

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

// A Verb is a row of the table of verbs.
type Verb = harness.Row[*cluster.Cluster]

// Verbs returns the table of verbs.
var Verbs = sync.OnceValue(cluster.Directives)

// Targets has the nodes and services that steps can hit. A name may be that of a group.
type Targets struct {
	Controllers []string
	Peers       []string // the other ends of the links of Controllers to controllers
	Spares      []string
	Routers     []string
	Programs    []string
	Hosted      [][2]string // pairs of a service and one of its hosts
	NewService  string      // if not empty, a service that the first router may begin to host

	// All adds the steps that add little to an exhaustive search: faults of one direction of a link, and steps with a
	// count that may be omitted.
	All bool
}

// A Step is a directive without its time. It has a placeholder, such as {span}, for each number.
type Step string

// Words returns the verb, the operands and the options.
func (s Step) Words() []string { return strings.Fields(string(s)) }

// Steps returns the steps of one verb: the product of the choices for the words of its usage line. The parser refuses
// some of them, such as an election in a controller that has no raft.
func (t *Targets) Steps(v *Verb) []Step {
	first, second, _ := strings.Cut(strings.TrimPrefix(string(v.Usage), "TIME "), " or ")
	words := strings.Fields(strings.ReplaceAll(first, "SERVICE on ", "SERVICE-on-"))
	// The second form of a verb is another way to write the first, but the options of both stand after it.
	isOperand := func(word string) bool { return !strings.Contains(word, "=") }
	words = append(words, slices.DeleteFunc(strings.Fields(second), isOperand)...)
	all := []Step{Step(words[0])}
	for _, word := range words[1:] {
		var longer []Step
		choices := t.choices(word, v)
		for _, s := range all {
			for _, choice := range choices {
				longer = append(longer, Step(strings.TrimSpace(string(s)+" "+choice)))
			}
		}
		all = longer
	}
	return slices.DeleteFunc(all, t.isUnfaithful)
}

// isUnfaithful reports whether the model does something else than OpenZiti for a step, once other steps come near it.
// It makes a copied database out of writes and a later restart. And it takes a member's vote away in one change, where
// OpenZiti removes the member and adds it again (HandleAddPeerAsLeader in controller/raft/member.go).
func (t *Targets) isUnfaithful(s Step) bool {
	return strings.Contains(string(s), " copied") ||
		strings.Contains(string(s), " non-voter") && !slices.Contains(t.Spares, s.Words()[1])
}

// choices returns what may stand for a word of a usage line.
func (t *Targets) choices(word string, v *Verb) []string {
	isOptional := strings.HasPrefix(word, "[")
	word = strings.Trim(word, "[]")
	from, to, isLink := strings.Cut(word, "->")
	switch key, _, isOption := strings.Cut(word, "="); {
	case isOption:
		return t.options(key, isOptional)
	case isLink && strings.HasPrefix(from, "A"):
		return t.links(v.Effects)
	case isLink:
		return pairs(t.nodes(from), "->", t.nodes(to))
	case strings.HasPrefix(word, "SERVICE"):
		return t.services(strings.TrimPrefix(word, "SERVICE"), v.Declares)
	case word == "RELEASE":
		return []string{"{release}"}
	case word == "on|off": // It ends by itself.
		return []string{"on"}
	case word == "N":
		return []string{"{count}"}
	case word == strings.ToUpper(word):
		return t.nodes(word)
	case isOptional:
		return []string{"", word}
	}
	return strings.Split(word, "|")
}

// options returns the ways to write an option. A fault always has its length, since the end of the timeline would
// otherwise cut it short.
func (t *Targets) options(key string, isOptional bool) []string {
	var given string
	switch key {
	case "for", "down":
		return []string{key + "={span}"}
	case "by", "every":
		given = key + "={delay}"
	case "after", "terminators":
		given = key + "={count}"
	case "until":
		given = "until={until}"
	case "x":
		given = "x={factor}"
	default:
		sim.Fail("the option %s= needs a value in package steps", key)
	}
	switch {
	case !isOptional:
		return []string{given}
	case t.All:
		return []string{"", given}
	}
	return []string{""}
}

// nodes returns the nodes for a placeholder of a usage line.
func (t *Targets) nodes(placeholder string) []string {
	switch placeholder {
	case "NODES":
		return slices.Concat(t.Controllers, t.Routers, t.Programs)
	case "CTLS":
		return t.Controllers
	case "CTL":
		return append(slices.DeleteFunc(slices.Clone(t.Controllers), plan.IsGroup), t.Spares...)
	case "ROUTERS":
		return t.Routers
	case "ROUTER":
		return slices.DeleteFunc(slices.Clone(t.Routers), plan.IsGroup)
	case "SDKS":
		return t.Programs
	}
	sim.Fail("the placeholder %s needs its nodes in package steps", placeholder)
	return nil
}

// services returns the services for the placeholder SERVICE, each with a host if the usage line goes on with "on".
func (t *Targets) services(hosts string, mayBeNew bool) (all []string) {
	hosted := t.Hosted
	if mayBeNew && t.NewService != "" {
		hosted = append(slices.Clip(hosted), [2]string{t.NewService, t.Routers[0]})
	}
	for _, h := range hosted {
		service, host := h[0], h[1]
		switch {
		case hosts == "":
			all = append(all, service)
		case hosts == "-on-HOSTS" || !slices.Contains(t.Programs, host):
			all = append(all, service+" on "+host)
		default: // The terminator of a program is on its router.
			all = append(all, service+" on "+t.Routers[0])
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// links returns the links over which the nodes talk, in the directions that a fault with these effects can have.
func (t *Targets) links(effects harness.Effects) (all []string) {
	for _, ends := range [][2][]string{
		{t.Routers, t.Controllers}, {t.Programs, t.Routers}, {t.Programs, {plan.GroupControllers}},
		{t.Controllers, t.Peers},
	} {
		if effects&harness.BreaksOneEnd == 0 {
			all = append(all, pairs(ends[0], "<->", ends[1])...)
		}
		if effects&harness.BreaksOneEnd != 0 || t.All && effects&harness.BreaksConnections == 0 {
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

// A Timing has the values for the placeholders of a step.
type Timing struct {
	Span, Delay   sim.Duration
	Count, Factor int
	Release       string
}

// StandardTiming returns the values of the exhaustive search. A fault lasts until a router has given up its channel,
// and a delay is just longer than a request may take.
var StandardTiming = sync.OnceValue(func() Timing {
	p, all := model.DefaultParams(), model.Algorithms()
	newest := slices.IndexFunc(all, func(a model.Algorithm) bool { return a.Name == model.Newest().Name })
	return Timing{
		Span: p.CloseSilent + p.HeartbeatEvery, Delay: p.RequestTimeout + sim.Second, Count: 2,
		Factor: int(p.RequestTimeout / p.Latency), Release: all[newest-1].Name,
	}
})

// Until returns when a step that begins at the given time is repeated for the last time.
func (t Timing) Until(at sim.Duration) sim.Duration { return at + sim.Duration(2*t.Count)*t.Delay }

// At returns the line of a timeline that has the step at the given time.
func (s Step) At(at sim.Duration, t Timing) string {
	line := at.String() + " " + string(s)
	fill := func(placeholder string, value any) {
		if strings.Contains(line, placeholder) {
			line = strings.ReplaceAll(line, placeholder, fmt.Sprint(value))
		}
	}
	fill("{span}", t.Span)
	fill("{delay}", t.Delay)
	fill("{until}", t.Until(at))
	fill("{count}", t.Count)
	fill("{factor}", t.Factor)
	fill("{release}", t.Release)
	return line
}

// Timeouts returns the periods and timeouts of the model that last a second or more, each once and in ascending order.
var Timeouts = sync.OnceValue(func() (all []sim.Duration) {
	for _, knob := range new(model.DefaultParams()).Knobs() {
		if d, err := sim.ParseDuration(knob.Value()); err == nil && d >= sim.Second {
			all = append(all, d)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
})
