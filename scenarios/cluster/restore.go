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
// The result is the reason why nothing changed, or "".
//
// If copied is set, somebody has put an old database file in place instead. Routers are then not told that it is
// another database, although its index is lower than what they have (ziti#3021).
func (c *Cluster) restore(ago sim.Duration, copied bool) string {
	backupTime := c.Now().Add(-ago)
	if backupTime <= 0 {
		return "has no database from before the start"
	}
	for _, old := range c.policies.asOf(backupTime) {
		c.revertPolicies(old, copied)
	}
	// Index restricts the delete to the terminators that were created since the backup.
	c.enqueue(subject{}, "restore", model.Msg{Kind: model.OpEntry, Index: uint64(backupTime),
		Body: &model.Entry{Verb: model.DeleteTerms}})
	c.Timeline.Add(c.Now().Add(sim.Second), c.restartControllers)
	return ""
}

// revertPolicies writes those policies of a service on a router that differ from how they were.
func (c *Cluster) revertPolicies(old policyChange, copied bool) {
	base := model.Entry{Service: old.key.service, Router: old.key.router}
	if copied {
		base.Origin = model.ByCopy
	}
	bind, access := base, base
	bind.Verb, access.Verb = model.Unbind, model.Deny
	if old.hosted > 0 {
		bind.Verb, bind.N = model.Bind, old.hosted
	}
	if old.allowed {
		access.Verb = model.Allow
	}
	if old.hosted != c.policies.hosted[old.key] {
		c.writePolicy(bind)
	}
	if old.allowed != c.policies.allowed[old.key] {
		c.writePolicy(access)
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
