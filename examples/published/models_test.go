package published

import (
	"fmt"

	"gyre/sim"
)

// Status counts the children. The fix gives the child a fixed name, so that a second create fails.
func createsTwice(b *bed, fixed bool) {
	o := &object{Version: 1}
	addStore(b, o, func(object) {
		if !fixed || o.Status == 0 {
			o.Status++
		}
	})
	addController(b, func(p *process, seen object) {
		if seen.Status < seen.Spec {
			write(p, "create", seen)
		}
	})
	b.Op("apply", 1, func(int) { o.Spec, o.Version = 1, o.Version+1 })
	b.Always("correct", func() error { return failIf(o.Status > 1, "the child exists twice") })
}

// Spec is the UID of a cluster, which is negative while that is deleted, and Status that of its volume's owner. The fix
// selects volumes by that UID, and not by name.
func deletesNewVolume(b *bed, fixed bool) {
	o := &object{Version: 1, Spec: 1, Status: 1}
	addStore(b, o, func(request object) {
		if !fixed || -request.Spec == o.Status {
			o.Status = 0
		}
	})
	addController(b, func(p *process, seen object) {
		if seen.Spec < 0 {
			write(p, "delete-volumes", seen)
		}
	})
	b.Op("delete", 1, func(int) { o.Spec, o.Version = min(o.Spec, -o.Spec), o.Version+1 })
	b.Op("create", 1, func(int) {
		if o.Status == 0 {
			o.Spec, o.Status, o.Version = o.Version, o.Version, o.Version+1
		}
	})
	b.Always("correct", func() error { return failIf(o.Spec > 0 && o.Status == 0, "a live cluster has lost its volume") })
}

// Version is a term, and Spec its leader. A node that cannot reach the leader proposes itself, and one vote elects it.
// With the fix, a node that has heard from a leader lately does not vote.
func leadersTakeTurns(b *bed, fixed bool) {
	var newest object
	for self := sim.NodeID(1); self <= 3; self++ {
		var known object // It is durable.
		b.AddProcess(fmt.Sprint("n", self), func(p *process) {
			missed, others := 0, []sim.NodeID{self%3 + 1, (self+1)%3 + 1}
			learn := func(o object, _ bool) {
				if o.Version > known.Version {
					known, missed = object{Version: o.Version, Spec: o.Spec}, 0
				}
				if known.Version > newest.Version {
					newest = known
				}
			}
			p.Serve = func(_ sim.NodeID, request object, reply func(object)) {
				if request.Verb == "propose" && (!fixed || missed > 1) {
					learn(request, true)
				}
				reply(known)
			}
			p.Every(sim.Second+sim.Duration(self)*70*sim.Millisecond, func() {
				request := object{Verb: "ping"}
				if known.Spec != int64(self) {
					missed++
				}
				if missed > 2 {
					request = object{Verb: "propose", Version: known.Version/4*4 + 4 + int64(self), Spec: int64(self)}
				}
				for _, other := range others {
					p.Request(other, request, sim.Second/2, func(answer object, ok bool) {
						learn(answer, ok)
						if ok && known.Spec == int64(other) {
							missed = 0
						}
					})
				}
			})
		})
	}
	b.Stable("correct", func() (value, wanted any) { return newest.Spec, nil })
}

// Spec counts the pods, and Status is the phase of a scale-down. The controller deletes a pod, and then records that.
// With the fix, it also goes on if the pod is gone already.
func crashesBetweenWrites(b *bed, fixed bool) {
	const idle, ongoing, finalizing = 0, 1, 2
	o := &object{Version: 1, Spec: 2}
	addStore(b, o, func(request object) {
		switch request.Verb {
		case "delete-pod":
			o.Spec = 1
		case "record":
			o.Status = finalizing
		default:
			o.Status = idle
		}
	})
	addController(b, func(p *process, seen object) {
		// Each write is repeated until it is confirmed, so only a crash separates the two.
		var insist func(verbs ...string)
		insist = func(verbs ...string) {
			p.Request(store, object{Verb: verbs[0]}, period, func(_ object, ok bool) {
				if !ok {
					insist(verbs...)
				} else if len(verbs) > 1 {
					insist(verbs[1:]...)
				}
			})
		}
		if seen.Status == ongoing && (seen.Spec == 2 || fixed) {
			insist("delete-pod", "record")
		} else if seen.Status == finalizing {
			write(p, "delete-volume", seen)
		}
	})
	b.Op("scale-down", 1, func(int) {
		if o.Spec == 2 {
			o.Status, o.Version = ongoing, o.Version+1
		}
	})
	b.Eventually("correct", func() error { return failIf(o.Status == ongoing, "the scale-down is stuck") })
}

// Spec is the wanted size of a volume. The controller replaces the workload if the size differs, and with the fix only
// if it has to grow.
func resizesToOldSize(b *bed, fixed bool) {
	o, size, isNeedless := &object{Version: 1, Spec: 10}, int64(10), false
	addStore(b, o, func(object) {})
	addController(b, func(_ *process, seen object) {
		if seen.Spec > size || seen.Spec != size && !fixed {
			size, isNeedless = max(size, seen.Spec), seen.Spec < size
		}
	})
	b.Op("grow", 1, func(int) { o.Spec, o.Version = o.Spec+5, o.Version+1 })
	b.Always("correct", func() error { return failIf(isNeedless, "the workload was deleted for an old size") })
}

// Spec and Status are the wanted and the actual number of pods. The fix acts only on a current count.
func deletesTooMany(b *bed, fixed bool) {
	o := &object{Version: 1, Spec: 20, Status: 20}
	addStore(b, o, func(request object) {
		if !fixed || request.Version == o.Version {
			o.Status -= request.Status - request.Spec
		}
	})
	addController(b, func(p *process, seen object) {
		if seen.Status > seen.Spec {
			write(p, "delete-surplus", seen)
		}
	})
	b.Op("scale-down", 1, func(int) { o.Spec, o.Version = o.Spec-1, o.Version+1 })
	b.Always("correct", func() error { return failIf(o.Status < o.Spec, "too many pods were deleted") })
}

// Two members probe a third, and report its failure, which it refutes. With the fix, a report counts only if the
// catalog has not heard from the member for a while either.
func healthyMemberFlaps(b *bed, fixed bool) {
	isAlive := true
	catalog := b.AddProcess("catalog", func(p *process) {
		silence := 0
		p.Every(period, func() { silence++ })
		p.Receive = func(_ sim.NodeID, m object) {
			if m.Verb == "alive" {
				isAlive, silence = true, 0
			} else if !fixed || silence > 2 {
				isAlive = false
			}
		}
	})
	member := b.AddProcess("member", func(p *process) {
		p.Every(period, func() { p.Datagram(catalog, object{Verb: "alive"}) })
		p.Serve = func(_ sim.NodeID, ping object, reply func(object)) { reply(ping) }
	})
	for _, name := range []string{"prober1", "prober2"} {
		b.AddProcess(name, func(p *process) {
			p.Every(3*period, func() {
				p.Request(member, object{Verb: "ping"}, period/2, func(_ object, ok bool) {
					if !ok {
						p.Datagram(catalog, object{Verb: "failed"})
					}
				})
			})
		})
	}
	b.Stable("correct", func() (value, wanted any) { return isAlive, nil })
}

// Status is the Spec for which the controller has allocated an address. With the fix, it waits until its cache has a
// newer version than the one that it has acted on.
func replacesOwnResult(b *bed, fixed bool) {
	o, address, actedOn := &object{Version: 1, Spec: 1}, 0, int64(0)
	addStore(b, o, func(request object) { o.Status = max(o.Status, request.Spec) })
	addController(b, func(p *process, seen object) {
		if seen.Status == seen.Spec {
			return
		}
		if !fixed || seen.Version > actedOn {
			address, actedOn = address+1, seen.Version
		}
		write(p, "patch", seen)
	})
	b.Op("edit", 1, func(int) { o.Spec, o.Version = o.Spec+1, o.Version+1 })
	b.Stable("correct", func() (value, wanted any) { return address, o.Spec })
}
