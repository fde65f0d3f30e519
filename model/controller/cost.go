package controller

import (
	"cmp"
	"slices"

	"gyre/model"
	"gyre/sim"
)

// This file has the costs by which OpenZiti's default strategy chooses a terminator (controller/xt_smartrouting/impl.go
// and xt_common/cost_visitor.go). Each controller keeps its own, in memory. The model has no links between routers and
// no open circuits, so only failures make one terminator dearer than another.

const (
	costOfFailure = 20
	successCredit = 2

	// Once in each period since the controller has started, every cost falls by a credit.
	creditPeriod         = sim.Minute
	linearCredit         = 5
	minExponentialCredit = 10
	creditDoublesEvery   = 5 * sim.Minute
)

// A failureCost is what recent failures have added to the cost of a terminator.
type failureCost struct {
	target
	cost        int64
	lastFailure sim.Time
	nextCredit  sim.Time
}

// cheapest returns the target that a call takes. Among those of equal cost OpenZiti takes the first by id, and since
// real ids are random, so is that order here.
func (c *controller) cheapest(targets []target) target {
	c.creditCosts()
	order := c.cfg.Seed.Stream("terminators")
	return slices.MinFunc(targets, func(a, b target) int {
		return cmp.Or(cmp.Compare(c.costOf(a), c.costOf(b)), cmp.Compare(order.At(uint64(a.term)), order.At(uint64(b.term))))
	})
}

// costOf returns the cost of a target, in which its precedence outweighs all failures.
func (c *controller) costOf(t target) (cost int64) {
	if t.drained {
		cost = 1 << 32
	}
	if i := c.findCost(t); i >= 0 {
		cost += c.failureCosts[i].cost
	}
	return cost
}

// findCost returns the position of a target in c.failureCosts, or -1. A terminator that is created again has no cost.
func (c *controller) findCost(t target) int {
	return slices.IndexFunc(c.failureCosts, func(f failureCost) bool { return f.term == t.term && f.created == t.created })
}

// changeCost records the result of an attempt: a failure if the change is positive.
func (c *controller) changeCost(t target, change int64) {
	c.creditCosts()
	i := c.findCost(t)
	if i < 0 {
		i = len(c.failureCosts)
		nextCredit := c.now.Add(creditPeriod - c.now.Sub(c.bootedAt)%creditPeriod)
		c.failureCosts = append(c.failureCosts, failureCost{target: t, nextCredit: nextCredit})
	}
	c.failureCosts[i].cost += change
	if change > 0 {
		c.failureCosts[i].lastFailure = c.now
	}
}

// creditCosts grants the credits that have become due, and forgets the costs that are gone.
func (c *controller) creditCosts() {
	for i := range c.failureCosts {
		for f := &c.failureCosts[i]; f.cost > 0 && f.nextCredit <= c.now; f.nextCredit = f.nextCredit.Add(creditPeriod) {
			f.cost -= c.creditAfter(f.nextCredit.Sub(f.lastFailure))
		}
	}
	c.failureCosts = slices.DeleteFunc(c.failureCosts, func(f failureCost) bool { return f.cost <= 0 })
}

// creditAfter returns the credit of one period for a terminator whose last failure has the given age.
func (c *controller) creditAfter(age sim.Duration) int64 {
	if !c.cfg.CreditsExponentially() {
		return linearCredit
	}
	return max(minExponentialCredit, int64(1)<<min(32, age/creditDoublesEvery))
}

// canonCalls writes the pending calls and the costs to the state fingerprint.
func (c *controller) canonCalls(v *sim.Canon) {
	for i := range c.pendingDials {
		v.Ref("call", model.ClassTerm, uint64(c.pendingDials[i].term))
		if deadline := c.pendingDials[i].deadline; deadline != sim.Never {
			v.When("until", deadline)
		}
	}
	c.creditCosts()
	for _, f := range c.failureCosts {
		v.Ref("failed", model.ClassTerm, uint64(f.term))
		v.Int("cost", f.cost)
	}
	c.canonUnusable(v)
}
