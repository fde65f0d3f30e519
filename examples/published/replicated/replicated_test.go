// Package replicated has small models of published loops on a replicated store, each with its fix.
package replicated

import (
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/sim"
	"gyre/simtest"
	"gyre/simtest/raftkv"
)

// Each model has a written scenario that shows its loop, so that a miss of the search is not a mistake in the model.
var models = []struct {
	name     string
	build    func(b *bed, fixed bool)
	scenario string
}{
	{"allocation is killed", allocationIsKilled, "never heal\n0s cut s3 | s1,s2"},
	{"primary demotes itself", primaryDemotesItself, "10s cut s3 | s1,s2 for=1m\n39s cut db2 | s1,s2 for=5s"},
	{"partition migrates back", partitionMigratesBack, "never heal\n10s cut s3 | s1,s2"},
	{"create is retried for ever", createIsRetriedForEver, "1500ms cut s1->agent for=2s"},
	{"endpoint drops out", endpointDropsOut, "never heal\n0s cut s3 | s1,s2"},
}

func TestWrittenScenarioShowsTheLoop(t *testing.T) {
	longtest.BeforeMerge(t, "it has long runs")
	for _, m := range models {
		t.Run(m.name, func(t *testing.T) {
			for _, fixed := range []bool{false, true} {
				f, err := simtest.Replay(simtest.Config{}, "seed 1\n"+m.scenario, func(b *bed) { m.build(b, fixed) })
				if err != nil || (f == nil) != fixed || f != nil && f.Property != "correct" {
					t.Errorf("fixed=%t: %v, %v", fixed, f, err)
				}
			}
		})
	}
}

// The figure in docs/measurements.md comes from this test, so it also fails if the search finds more.
func TestDefaultsFindThreeLoops(t *testing.T) {
	longtest.AtNight(t, "it has a search for each model")
	var found []string
	for _, m := range models {
		r := simtest.Run(simtest.Config{}, func(b *bed) { m.build(b, false) })
		if r.Finding != nil && r.Finding.Property == "correct" {
			found = append(found, m.name)
		}
		t.Log(m.name, r)
	}
	want := []string{"allocation is killed", "create is retried for ever", "endpoint drops out"}
	if !slices.Equal(found, want) {
		t.Errorf("found %q, want %q", found, want)
	}
}

func TestFixedFormPasses(t *testing.T) {
	longtest.AtNight(t, "it has a whole search for each model")
	for _, m := range models {
		t.Run(m.name, func(t *testing.T) {
			if r := simtest.Run(simtest.Config{}, func(b *bed) { m.build(b, true) }); r.Finding != nil ||
				strings.Contains(r.String(), "not checked") {
				t.Error(r, r.Finding)
			}
		})
	}
}

type (
	bed      = simtest.Bed[raftkv.Message]
	process  = simtest.Process[raftkv.Message]
	response = raftkv.Response
)

var replicas = []string{"s1", "s2", "s3"}

// anyReplica returns a function that chooses a replica for each request, as a load balancer does.
func anyReplica(b *bed, name string) func(*raftkv.Client) *raftkv.Client {
	random := b.Seed.Stream(name)
	return func(kv *raftkv.Client) *raftkv.Client { return kv.At(replicas[random.Below(3)]) }
}

// addWriter adds a host that writes the values to a key, each once, and 20 seconds after the one before.
func addWriter(b *bed, store *raftkv.Store, name, key string, values ...string) {
	var latest response // It is durable.
	b.AddProcess(name, func(p *process) {
		kv := store.Client(p)
		var write func()
		write = func() {
			if len(values) == 0 {
				return
			}
			kv.CompareAndSwap(key, latest.ModRevision, values[0], func(r response, _ error) {
				if r.Value != values[0] {
					p.After(sim.Second, write)
					return
				}
				latest, values = r, values[1:]
				p.After(20*sim.Second, write)
			})
		}
		p.After(sim.Second, write)
	})
}
