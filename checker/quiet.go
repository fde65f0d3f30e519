package checker

import (
	"iter"

	"gyre/checker/internal/clock"
	"gyre/checker/internal/scope"
	"gyre/sim"
)

// This file reads the clock for the properties that judge single events, such as a delete or a request.

// beforeOutsideEvent must be called before the view learns of a fault or a command.
func (c *Checker) beforeOutsideEvent() {
	c.monitor.BeforeEvent(c.now)
	if c.pastReaction(c.quietSince, 0) {
		c.dispatch(event{kind: quietEnded})
	}
	if c.view.Gossip != nil && !c.view.HasFaultFor(0, 0) {
		c.dispatch(event{kind: gossipDisturbing})
	}
}

// afterOutsideEvent tells the properties of an event that the view has handled.
func (c *Checker) afterOutsideEvent(at sim.Time) {
	c.restartClusterPhase(at)
	if events := c.view.Clock.Events(); events != c.outsideEvents {
		c.outsideEvents = events
		c.dispatch(event{kind: disturbed, stamp: sim.Stamp{At: at}})
	}
}

// restartClusterPhase handles any outside event, whatever it reaches. It begins a new quiet phase of the whole cluster.
// Only then can the state of the world repeat, and a run end early.
func (c *Checker) restartClusterPhase(at sim.Time) {
	c.quietSince = at
	c.convergedAt = sim.Never
	c.lasso.reset()
	c.gossip.afterDeadline = violation{}
	c.dispatch(event{kind: outsideEvent, stamp: sim.Stamp{At: at}})
	if c.faultsOver {
		c.updateDeadlines()
	}
}

// updateDeadlines computes when the whole cluster must have converged, and how long it must be idle to be at rest.
func (c *Checker) updateDeadlines() {
	c.deadline = c.quietSince.Add(Converge(c.cfg, c.quietSince, len(c.view.Places)).Length)
	c.idleLimit = longestSingleWait(c.cfg, c.quietSince)
}

func (c *Checker) scopeOf(place int32) scope.Scope {
	return scope.OfPlace(c.view.Places[place].Place, &c.view.SDKs)
}

// phaseOf returns the current quiet phase of a place.
func (c *Checker) phaseOf(place int32) clock.Phase { return c.view.Clock.Phase(c.scopeOf(place)) }

// owesRestSince returns since when the terminators in s have had no reason to change. An obstacle can have new effects
// at any time, unless the scenario has left it in force for the settle phase.
func (c *Checker) owesRestSince(s scope.Scope) sim.Time {
	since := c.view.Clock.UndisturbedSince(s)
	if c.faultsOver {
		return min(since, c.quietSince)
	}
	return since
}

// reactionsOver reports whether the last outside event that reached a place is so long ago that nothing can be a
// reaction to it any more.
func (c *Checker) reactionsOver(place int32) bool { return c.placePast(place, 0) }

// pastDeadline reports whether the time for converging has passed, too.
func (c *Checker) pastDeadline(place int32) bool {
	return c.placePast(place, oneByOne(&c.cfg.Params, len(c.view.Places)))
}

func (c *Checker) placePast(place int32, extra sim.Duration) bool {
	return c.now > sim.Time(c.shortestReaction) && c.pastReaction(c.owesRestSince(c.scopeOf(place)), extra) &&
		(c.faultsOver || c.view.Healthy(&c.view.Places[place]) && !c.view.HasMixedVersions())
}

// routerPastDeadline is like pastDeadline, for what a router does about no particular terminator. Any change in its
// registry can explain that, too.
func (c *Checker) routerPastDeadline(router sim.NodeID) bool {
	since := max(c.owesRestSince(scope.Scope{Router: router}), c.registryChanged[c.view.Router(router)])
	return c.pastReaction(since, oneByOne(&c.cfg.Params, len(c.view.Places))) && !c.view.HasMixedVersions()
}

// pastReaction reports whether the time that Reaction allows after an outside event, and some extra time, has passed.
func (c *Checker) pastReaction(event sim.Time, extra sim.Duration) bool {
	elapsed := c.now.Sub(event) - extra
	return event != sim.Never && elapsed > c.shortestReaction && elapsed > c.reactionAfter(event)
}

// reactionAfter returns the length of Reaction, which is too slow to compute for each request.
func (c *Checker) reactionAfter(event sim.Time) sim.Duration {
	length, ok := c.reactions[event]
	if !ok {
		length = Reaction(c.cfg, event).Length
		c.reactions[event] = length
	}
	return length
}

// perPhase keeps a value for each scope, for as long as the quiet phase of that scope lasts.
type perPhase[T any] struct {
	index   map[scope.Scope]int
	entries []phaseValue[T]
}

type phaseValue[T any] struct {
	scope scope.Scope
	event uint64 // that began the phase
	value T
}

// of returns the value of s, which is zero at the start of each phase. The pointer is valid until the next call.
func (p *perPhase[T]) of(c *Checker, s scope.Scope) *T {
	i, ok := p.index[s]
	if !ok {
		if p.index == nil {
			p.index = map[scope.Scope]int{}
		}
		i = len(p.entries)
		p.index[s], p.entries = i, append(p.entries, phaseValue[T]{scope: s})
	}
	if event := c.view.Clock.Phase(s).Event; p.entries[i].event != event {
		p.entries[i] = phaseValue[T]{scope: s, event: event}
	}
	return &p.entries[i].value
}

// all yields the values whose phases still last, in a fixed order.
func (p *perPhase[T]) all(c *Checker) iter.Seq2[scope.Scope, *T] {
	return func(yield func(scope.Scope, *T) bool) {
		for i := range p.entries {
			if e := &p.entries[i]; e.event == c.view.Clock.Phase(e.scope).Event && !yield(e.scope, &e.value) {
				return
			}
		}
	}
}
