package cluster

import (
	"cmp"
	"maps"
	"slices"

	"gyre/model"
	"gyre/sim"
)

// policyChange records the policies for a subject as they were just before a change at time at.
type policyChange struct {
	at      sim.Time
	key     subject
	hosted  uint16
	allowed bool
}

// restore gives the cluster the database that it had some time ago (ziti agent controller restore-from-db): the
// policies are as they were, terminators that are younger are gone, and all controllers restart. Terminators that were
// deleted since do not come back, because OpenZiti's controllers delete them again as soon as their router connects.
//
// If copied is set, somebody has put an old database file in place instead. Routers are then not told that it is
// another database, although its index is lower than what they have (ziti#3021).
func (c *Cluster) restore(ago sim.Duration, copied bool) {
	backupTime := c.Now().Add(-ago)
	for _, old := range c.policies.asOf(backupTime) {
		c.revertPolicies(old, copied)
	}
	// Index restricts the delete to the terminators that were created since the backup.
	c.enqueue(subject{}, "restore", model.Msg{Kind: model.OpEntry, Index: uint64(backupTime),
		Body: &model.Entry{Verb: model.DeleteTerms}})
	c.Timeline.Add(c.Now().Add(sim.Second), c.restartControllers)
}

// revertPolicies sets the two policies of one service on one router back to old: how many terminators the router should
// host, and whether it is allowed to create them. It writes only those that differ. copied marks the writes as the
// effect of an old database file that was put in place, and not of the operator.
func (c *Cluster) revertPolicies(old policyChange, copied bool) {
	write := func(e model.Entry) {
		e.Service, e.Router = old.key.service, old.key.router
		if copied {
			e.Origin = model.ByCopy
		}
		c.writePolicy(e)
	}
	if old.hosted != c.policies.hosted[old.key] {
		if old.hosted > 0 {
			write(model.Entry{Verb: model.Bind, N: old.hosted})
		} else {
			write(model.Entry{Verb: model.Unbind})
		}
	}
	if old.allowed != c.policies.allowed[old.key] {
		if old.allowed {
			write(model.Entry{Verb: model.Allow})
		} else {
			write(model.Entry{Verb: model.Deny})
		}
	}
}

func (c *Cluster) restartControllers() {
	for id := sim.NodeID(1); c.isController(id); id++ {
		if c.isMember(id) && c.Up(id) {
			c.Crash(id)
			c.Timeline.Add(c.Now().Add(sim.Second), func() { c.Start(id) })
		}
	}
}

// asOf returns, for each subject whose policies changed after at, the policies that it had at that time, sorted by
// service and router.
func (p *policies) asOf(at sim.Time) []policyChange {
	// Each history entry holds the policies before a change, so the earliest change after the given time wins.
	then := map[subject]policyChange{}
	for _, x := range slices.Backward(p.history) {
		if x.at <= at {
			break
		}
		then[x.key] = x
	}
	return slices.SortedFunc(maps.Values(then), func(a, b policyChange) int {
		return cmp.Or(cmp.Compare(a.key.service, b.key.service), cmp.Compare(a.key.router, b.key.router))
	})
}
