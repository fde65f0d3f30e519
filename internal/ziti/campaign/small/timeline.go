package small

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"

	"gyre/internal/zitibase/cluster"
	"gyre/model"
	"gyre/sim"
)

// This file draws timelines. Controllers answer from stale state when something happens to their log, to a router and
// to a terminator at about the same time. So a timeline has steps for each of these three parts, close together.

// The parts of a cluster.
const (
	ofControllers = iota
	ofRouter
	ofTerminator
	numParts
)

func (s step) words() []string { return strings.Fields(string(s)) }

// operands returns what a step is about, without its verb and options.
func (s step) operands() string {
	return strings.Join(slices.DeleteFunc(s.words()[1:], func(w string) bool { return strings.Contains(w, "=") }), " ")
}

// part returns the part of the cluster that a step is about.
func (s step) part(v *verb) int {
	switch operands := s.operands(); {
	case v.Usage.Has("SERVICE") || strings.Contains(operands, "sdk"):
		return ofTerminator
	case strings.Contains(operands, "rtr"):
		return ofRouter
	}
	return ofControllers
}

// A repertoire has the steps of a cluster.
type repertoire struct {
	byVerb     [numParts][][]step // without those that end a fault
	byOperands map[string][]step
}

// repertoires caches the repertoire of each set of nodes.
var repertoires sync.Map

func (c *topology) repertoire() *repertoire {
	key := fmt.Sprint(c.controllers, c.spares, c.routers, c.hosted, slices.Contains(c.header, "standalone"))
	if cached, ok := repertoires.Load(key); ok {
		return cached.(*repertoire)
	}
	// Its other lines must not decide which steps the parser takes, since they are no part of the key.
	c = new(*c)
	c.hasTwin, c.header = false, slices.DeleteFunc(slices.Clone(c.header), func(line string) bool {
		return !slices.Contains([]string{"cluster", "service", "services", "sdk", "standalone"}, strings.Fields(line)[0])
	})
	r := &repertoire{byOperands: map[string][]step{}}
	for _, row := range cluster.Directives() {
		var parts [numParts][]step
		for _, s := range c.stepsOf(&row, true) {
			parts[s.part(&row)] = append(parts[s.part(&row)], s)
			r.byOperands[s.operands()] = append(r.byOperands[s.operands()], s)
		}
		for part, steps := range parts {
			if steps != nil && row.Ends == "" {
				r.byVerb[part] = append(r.byVerb[part], steps)
			}
		}
	}
	repertoires.Store(key, r)
	return r
}

// drawTimeline draws one or two steps for each part of the cluster, within one of the model's timeouts. Within a part,
// all verbs are equally likely. Some steps are followed by another about the same thing, which may undo them.
func (c *topology) drawTimeline(rng *sim.Stream) (lines []string) {
	type timed struct {
		at   sim.Duration
		text string
	}
	var steps []timed
	start, window, r := warmUp+rng.Between(0, 60)*sim.Second, shortTime(rng), c.repertoire()
	if c.hasTwin { // A twin that stays is a misconfiguration which no fix can serve, so this one is stopped again.
		steps = []timed{{start, "start rtr2"}, {start + window, "crash rtr2"}}
		start += window
	}
	for _, verbs := range r.byVerb {
		for range 1 + rng.Below(2) {
			s := oneOf(rng, oneOf(rng, verbs...)...)
			t := drawTiming(rng, s)
			at := start + rng.Between(0, window/sim.Millisecond)*sim.Millisecond
			if len(steps) > 0 && rng.Chance(1, 4) { // A request that the last step has caused is still under way.
				at = steps[len(steps)-1].at + rng.Between(0, 6*model.DefaultParams().Latency/sim.Millisecond)*sim.Millisecond
			}
			steps = append(steps, timed{at, s.fill(at, t)})
			if endsByItself := strings.Contains(string(s), "{span}"); !endsByItself || rng.Chance(1, 8) {
				next := oneOf(rng, r.byOperands[s.operands()]...)
				steps = append(steps, timed{at + t.span, next.fill(at+t.span, drawTiming(rng, next))})
			}
		}
	}
	slices.SortStableFunc(steps, func(a, b timed) int { return cmp.Compare(a.at, b.at) })
	for _, s := range steps {
		lines = append(lines, fmt.Sprint(s.at, " ", s.text))
	}
	return lines
}

// drawTiming draws the values for a step. The checks take a slow link for one that works, and expect nothing to be
// left in it when the fault ends. So a round trip stays below the ten seconds after which a program gives a link up.
func drawTiming(rng *sim.Stream, s step) timing {
	t := standardTiming()
	t.span, t.delay, t.count = drawTime(rng)*weighted[sim.Duration](rng, 1, 4), shortTime(rng), 1+int(rng.Below(3))
	t.factor = oneOf(rng, t.factor/10, t.factor)
	if strings.Contains(string(s), "->") {
		t.delay = min(t.delay, 4*sim.Second)
	}
	return t
}

// shortTime is like drawTime, but prefers the short timeouts.
func shortTime(rng *sim.Stream) sim.Duration { return min(drawTime(rng), drawTime(rng)) }
