// Package trial makes experiments on the model of OpenZiti. [StatusOf] reads one run, and [Differs] decides from
// several whether a change removes a violation. A [Cache] leaves out the reruns whose outcome is known, and a [Budget]
// bounds the others.
package trial

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"

	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A RunFunc runs a scenario like play.Run.
type RunFunc = func(*plan.Plan, play.Options) (*play.Outcome, error)

// capacity is the number of runs that a cache remembers. It forgets the oldest first.
const capacity = 512

// A Cache answers a request with an earlier run if the two differ only in switches that this run has not consulted.
// Runs are deterministic, so two of them cannot part before a node asks about a switch in which they differ.
//
// Scenarios are compared by address, and must not change. All requests that have a registry must have the same.
// A Cache is safe for concurrent use.
type Cache struct {
	run RunFunc

	mu      sync.Mutex
	entries []*entry
}

// An entry is a request and, once it has run, its outcome.
type entry struct {
	setup   setup
	on      model.Switches // in the nodes for which the scenario names no release
	races   model.Switches // supposed in the other nodes
	stopAt  string
	record  bool
	outcome *play.Outcome
}

// A setup has all that decides an outcome, except for the switches whose use is recorded.
type setup struct {
	seed     sim.Seed
	release  model.Release
	plan     *plan.Plan
	version  string // its settings; its name matters only beside other versions
	set      string
	fixed    string // the bugs of the release that the version lacks
	cures    model.Switches
	supposed play.Supposed
	events   uint64
	focus    sim.Time
	settle   sim.Duration

	hasRegistry bool
	hasBugs     bool // the checker then waits longer before it ends an idle run

	shuffle, noDigest, lean, hush, noComparison bool
}

// NewCache returns a cache whose runs are made by run.
func NewCache(run RunFunc) *Cache { return &Cache{run: run} }

// Run implements play.Runner. A request without a seed, or with options such as observers, is always run.
func (c *Cache) Run(p *plan.Plan, options play.Options) (*play.Outcome, error) {
	request, ok := newEntry(p, options)
	if !ok {
		return c.run(p, options)
	}
	if known := c.find(request); known != nil {
		return known.As(options.Algorithm, options.Supposed), nil
	}
	o, err := c.run(p, options)
	if err == nil {
		request.outcome = new(*o)
		c.add(request)
	}
	return o, err
}

func (c *Cache) find(request *entry) *play.Outcome {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, e := range c.entries {
		if e.answers(request) {
			return e.outcome
		}
	}
	return nil
}

func (c *Cache) add(e *entry) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.entries) == capacity {
		c.entries = slices.Delete(c.entries, 0, 1)
	}
	c.entries = append(c.entries, e)
}

// answers reports whether the outcome of e is also that of a request.
func (e *entry) answers(request *entry) bool {
	lacksComparison := !e.setup.noComparison && e.stopAt != "" &&
		(request.stopAt == "" || steering.IsCompared(request.stopAt))
	isPartial := (e.outcome.Stopped || lacksComparison) && e.stopAt != request.stopAt
	if e.setup != request.setup || isPartial || request.record && !e.record {
		return false
	}
	changed := difference(e.on, request.on).Union(difference(e.races, request.races))
	hasRecord := !e.outcome.Consulted.Empty() // Every node consults some switches when it starts.
	return changed.Empty() || hasRecord && changed.Intersect(e.outcome.Consulted).Empty()
}

func difference(a, b model.Switches) model.Switches { return a.Minus(b).Union(b.Minus(a)) }

// newEntry describes a request, and reports whether that description is complete.
func newEntry(p *plan.Plan, o play.Options) (e *entry, ok bool) {
	hasRegistry := o.Registry != nil
	o.Registry = nil
	described := play.Options{
		Algorithm: o.Algorithm, Seed: o.Seed, Set: o.Set, Supposed: o.Supposed, Events: o.Events, StopAt: o.StopAt,
		Shuffle: o.Shuffle, Record: o.Record, NoDigest: o.NoDigest, Lean: o.Lean, Hush: o.Hush,
		Focus: o.Focus, Settle: o.Settle,
	}
	noComparison := steering.Of(&o).NoComparison
	steering.Of(&described).NoComparison = noComparison
	if p == nil || o.Seed == nil || !reflect.DeepEqual(o, described) || p.Plays(o.Algorithm) != nil {
		return nil, false
	}
	var node model.Config
	node.SetSwitches(o.Algorithm.Switches())
	races := o.Supposed.Races
	node.Supposed = races
	node.Suppose(o.Supposed.Version)

	s := setup{
		seed: *o.Seed, release: o.Algorithm.Release, plan: p, set: strings.Join(o.Set, "\n"),
		cures: node.Switches().OfKind(model.MissingCure), supposed: o.Supposed, events: o.Events, focus: o.Focus,
		settle: o.Settle, hasRegistry: hasRegistry, noComparison: noComparison,
		hasBugs: !node.Switches().OfKind(model.KnownBug, model.UpstreamFix).Empty(),
		shuffle: o.Shuffle, noDigest: o.NoDigest, lean: o.Lean, hush: o.Hush,
	}
	s.supposed.Version, s.supposed.Races = "", model.Switches{}
	s.version = strings.Join(model.SettingsOf(o.Algorithm.Version, o.Set...), " ")
	if p.NamesVersions() {
		s.version = o.Algorithm.Version
	}
	s.fixed = fmt.Sprint(model.SurplusBugs(o.Algorithm.Version), o.Algorithm.Fixes())
	return &entry{setup: s, on: node.Switches(), races: races, stopAt: o.StopAt, record: o.Record}, true
}
