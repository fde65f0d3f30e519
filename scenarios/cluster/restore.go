package cluster

import (
	"cmp"
	"maps"
	"slices"

	"gyre/model"
	"gyre/sim"
)

// past is what the policies about a subject were before a change.
type past struct {
	at      sim.Time
	key     subject
	hosted  uint16
	allowed bool
}

// restore gives the cluster the database of some time ago (ziti agent controller restore-from-db): the policies are as
// they were, terminators that are younger are gone, and all controllers restart. Terminators that were deleted since do
// not come back here: upstream the controllers delete them again as soon as their router connects.
//
// With copied, somebody has put an old file in place instead. Then the data model has no new timeline, and its index is
// lower than what the routers have (ziti#3021).
func (c *Cluster) restore(ago sim.Duration, copied bool) string {
	at := c.Now().Add(-ago)
	if at <= 0 {
		return "has no database from before the start"
	}
	for _, p := range c.policies.asOf(at) {
		n, allowed := c.policies.hosted[p.key], c.policies.allowed[p.key]
		e := model.Entry{Verb: model.Unbind, Service: p.key.service, Router: p.key.router}
		if copied {
			e.Origin = model.ByCopy
		}
		if p.hosted > 0 {
			e.Verb, e.N = model.Bind, p.hosted
		}
		if p.hosted != n {
			c.order(e)
		}
		e.Verb, e.N = model.Deny, 0
		if p.allowed {
			e.Verb = model.Allow
		}
		if p.allowed != allowed {
			c.order(e)
		}
	}
	c.enqueue(subject{}, "restore", model.Msg{Kind: model.OpEntry, Index: uint64(at),
		Body: &model.Entry{Verb: model.DeleteTerms}})
	c.Timeline.Add(c.Now().Add(sim.Second), c.restartControllers)
	return ""
}

func (c *Cluster) restartControllers() {
	for id := sim.NodeID(1); c.isController(id); id++ {
		if c.isMember(id) && c.Up(id) {
			c.Crash(id)
			c.Timeline.Add(c.Now().Add(sim.Second), func() { c.Start(id) })
		}
	}
}

// asOf returns what has changed since some time, as it was then, in a fixed order.
func (p *policies) asOf(at sim.Time) []past {
	then := map[subject]past{}
	for _, x := range slices.Backward(p.past) {
		if x.at <= at {
			break
		}
		then[x.key] = x
	}
	return slices.SortedFunc(maps.Values(then), func(a, b past) int {
		return cmp.Or(cmp.Compare(a.key.service, b.key.service), cmp.Compare(a.key.router, b.key.router))
	})
}
