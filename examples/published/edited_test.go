package published

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"gyre/sim"
)

// These loops run beside steady edits.

// addAPI adds a host that passes each request to apply, and makes an edit periodically.
func addAPI(b *bed, every sim.Duration, edit func(), apply func(request object)) {
	b.AddProcess("api", func(p *process) {
		p.Every(every, edit)
		p.Serve = func(_ sim.NodeID, request object, reply func(object)) { apply(request); reply(request) }
	})
}

// Seven servers cannot have equal shares of 32 shards, so there is always a fuller one to move a shard from. The fix
// tolerates a difference of one. Users add and drop a shard.
func shardsBounce(b *bed, fixed bool) {
	servers, shards := map[int64]int64{}, int64(32)
	for shard := range shards {
		servers[shard] = shard % 3
	}
	addAPI(b, 10*sim.Minute, func() { shards = 32 + 33 - shards }, func(move object) {
		servers[move.Spec] = move.Status
		maps.DeleteFunc(servers, func(shard, _ int64) bool { return shard >= shards })
	})
	b.AddProcess("balancer", func(p *process) {
		p.Every(30*sim.Second, func() {
			load, last := make([]int, 7), make([]int64, 7)
			for shard := range shards {
				if server, ok := servers[shard]; ok {
					load[server], last[server] = load[server]+1, shard
				}
			}
			from, to := slices.Index(load, slices.Max(load)), slices.Index(load, slices.Min(load))
			if gap := load[from] - load[to]; int64(len(servers)) < shards {
				write(p, "place", object{Spec: shards - 1, Status: int64(to)})
			} else if gap > 1 || gap > 0 && !fixed {
				write(p, "move", object{Spec: last[from], Status: int64(to)})
			}
		})
	})
	b.Stable("correct", func() (value, wanted any) { return servers, shards })
}

// One pod overloads any node that it is on. The fix evicts it only if the other node could take it. Another
// application is rolled out every two minutes.
func largePodIsEvicted(b *bed, fixed bool) {
	type pod struct {
		App          string
		Node, Memory int
	}
	const overloaded = 70
	pods, serial := map[string]pod{"large-0": {"large", 0, 75}, "web-0": {"web", 0, 5}}, 0
	replace := func(app string) {
		for name, old := range maps.Clone(pods) {
			if old.App == app {
				serial++
				delete(pods, name)
				pods[fmt.Sprint(app, "-", serial)] = pod{app, 1 - old.Node, old.Memory}
			}
		}
	}
	images, running := map[string]int{"large": 1, "web": 1}, 1
	addAPI(b, 2*sim.Minute, func() { images["web"]++ }, func(request object) { replace(request.Verb) })
	b.AddProcess("deployer", func(p *process) {
		p.Every(5*sim.Second, func() {
			if running != images["web"] {
				running = images["web"]
				write(p, "web", object{})
			}
		})
	})
	b.AddProcess("descheduler", func(p *process) {
		p.Every(5*sim.Minute, func() {
			for _, pod := range pods {
				if fitsElsewhere := pod.Memory <= overloaded; pod.Memory > overloaded && (!fixed || fitsElsewhere) {
					write(p, pod.App, object{})
				}
			}
		})
	})
	b.Stable("correct", func() (value, wanted any) { return pods, images })
}

// The provider adds a default property to a record, so the record never equals the wanted one, and is deleted and
// created. The fix adds the default before it compares. The address of another name keeps changing.
func recordIsRecreated(b *bed, fixed bool) {
	type record struct {
		Address int64
		Proxied string
	}
	wanted, zone := map[int64]record{1: {1, ""}, 2: {2, "true"}}, map[int64]record{}
	addAPI(b, 45*sim.Second, func() { wanted[2] = record{wanted[2].Address + 1, "true"} }, func(request object) {
		delete(zone, request.Spec)
		if request.Verb == "create" {
			zone[request.Spec] = record{request.Status, fmt.Sprint(wanted[request.Spec].Proxied == "true")}
		}
	})
	b.AddProcess("external-dns", func(p *process) {
		p.Every(sim.Minute, func() {
			for _, name := range []int64{1, 2} {
				want := wanted[name]
				if fixed && want.Proxied == "" {
					want.Proxied = "false"
				}
				if zone[name] != want {
					p.Request(store, object{Verb: "delete", Spec: name}, period, func(object, bool) {
						write(p, "create", object{Spec: name, Status: want.Address})
					})
				}
			}
		})
	})
	b.Stable("correct", func() (any, any) { return zone, wanted })
}

// An upgrade of an unhealthy workload times out after 15 minutes and is tried again, and each attempt leaves a secret.
// The fix gives up on a version after five attempts. A new version comes every hour.
func secretsPileUp(b *bed, fixed bool) {
	secrets, version, attempts := map[string]int64{}, int64(1), map[int64]int{}
	addAPI(b, sim.Hour, func() { version++ }, func(request object) {
		secrets[fmt.Sprint("release.v", len(secrets)+1)] = request.Spec
	})
	b.AddProcess("operator", func(p *process) {
		timeout := sim.Time(0)
		p.Every(10*sim.Second, func() {
			if p.Now() >= timeout && (!fixed || attempts[version] < 5) {
				timeout, attempts[version] = p.Now().Add(15*sim.Minute), attempts[version]+1
				write(p, "upgrade", object{Spec: version})
			}
		})
	})
	b.Stable("correct", func() (value, wanted any) { return secrets, version })
}

// The services are listed in any order, so their hash changes, and with it the tunnel restarts. The fix sorts them. One
// of them is renamed every 20 seconds.
func tunnelRestarts(b *bed, fixed bool) {
	services, config, tunnel, rng := []string{"a", "b", "c0"}, "", 0, b.Seed.Stream("list")
	renames := 0
	addAPI(b, 20*sim.Second, func() { renames++; services[2] = fmt.Sprint("c", renames) }, func(object) { tunnel++ })
	b.AddProcess("operator", func(p *process) {
		p.Every(10*sim.Second, func() {
			first := rng.Below(3)
			listed := slices.Concat(services[first:], services[:first])
			if fixed {
				slices.Sort(listed)
			}
			if text := strings.Join(listed, " "); text != config {
				config = text
				write(p, "restart", object{})
			}
		})
	})
	b.Stable("correct", func() (value, wanted any) { return tunnel, services })
}
