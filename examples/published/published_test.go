// Package published has small models of published bugs of control loops, each with its fix.
package published

import (
	"errors"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/sim"
	"gyre/simtest"
)

var models = map[string]func(b *bed, fixed bool){
	"creates twice":           createsTwice,
	"deletes a new volume":    deletesNewVolume,
	"leaders take turns":      leadersTakeTurns,
	"crashes between writes":  crashesBetweenWrites,
	"resizes to an old size":  resizesToOldSize,
	"deletes too many":        deletesTooMany,
	"healthy member flaps":    healthyMemberFlaps,
	"replaces its own result": replacesOwnResult,
	"shards bounce":           shardsBounce,
	"large pod is evicted":    largePodIsEvicted,
	"record is recreated":     recordIsRecreated,
	"secrets pile up":         secretsPileUp,
	"tunnel restarts":         tunnelRestarts,
}

func TestDefaultsFindTheBug(t *testing.T) {
	longtest.BeforeMerge(t, "it has a search for each model")
	for name, build := range models {
		t.Run(name, func(t *testing.T) {
			r := simtest.Run(simtest.Config{}, func(b *bed) { build(b, false) })
			if r.Finding == nil || r.Finding.Property != "correct" {
				t.Error(r)
			}
			t.Log(r.Finding)
		})
	}
}

func TestFixedFormPasses(t *testing.T) {
	longtest.AtNight(t, "it runs 1,000 seeds for each model")
	for name, build := range models {
		t.Run(name, func(t *testing.T) {
			if r := simtest.Run(simtest.Config{Seeds: 1000}, func(b *bed) { build(b, true) }); r.Finding != nil ||
				strings.Contains(r.String(), "not checked") {
				t.Error(r, r.Finding)
			}
		})
	}
}

type (
	bed     = simtest.Bed[object]
	process = simtest.Process[object]
)

// An object is the content of a store, and the only message. Each model gives Spec and Status their meanings.
type object struct {
	Verb                  string
	Version, Spec, Status int64
}

func (o object) Canon(c *sim.Canon) {
	c.Str("", o.Verb)
	c.Opt("version", o.Version)
	c.Opt("spec", o.Spec)
	c.Opt("status", o.Status)
}

const (
	store, cache, otherCache sim.NodeID = 1, 2, 3

	period = 2 * sim.Second
)

// addStore adds a durable store that passes each request to apply, and two caches of it.
func addStore(b *bed, stored *object, apply func(request object)) {
	b.AddProcess("store", func(p *process) {
		p.Every(period/2, func() { p.Datagram(cache, *stored); p.Datagram(otherCache, *stored) })
		p.Serve = func(_ sim.NodeID, request object, reply func(object)) {
			before := *stored
			apply(request)
			if *stored != before {
				stored.Version++
			}
			reply(*stored)
		}
	})
	for _, name := range []string{"cache1", "cache2"} {
		b.AddProcess(name, func(p *process) {
			var copied object
			p.Receive = func(_ sim.NodeID, o object) {
				if o.Version > copied.Version {
					copied = o
				}
			}
			p.Serve = func(_ sim.NodeID, _ object, reply func(object)) { reply(copied) }
		})
	}
}

// addController adds a host that chooses a cache at each start, and reconciles what it reads there.
func addController(b *bed, reconcile func(p *process, seen object)) {
	rng := b.Seed.Stream("controller")
	b.AddProcess("controller", func(p *process) {
		source := cache + sim.NodeID(rng.Below(2))
		p.Every(period, func() {
			p.Request(source, object{Verb: "get"}, period/4, func(seen object, _ bool) {
				if seen.Version > 0 {
					reconcile(p, seen)
				}
			})
		})
	})
}

// write sends a request that is based on what the controller has seen.
func write(p *process, verb string, seen object) {
	seen.Verb = verb
	p.Request(store, seen, period/4, func(object, bool) {})
}

func failIf(isWrong bool, text string) error {
	if isWrong {
		return errors.New(text)
	}
	return nil
}
