package checker

import (
	"iter"

	"gyre/checker/internal/scope"
	"gyre/model"
	"gyre/sim"
)

// This file keeps the quiet phase of each terminator: the time since the last outside event that can reach it.

// A quietPhase describes the last outside event that has reached some terminators.
type quietPhase struct {
	since sim.Time
	event uint64 // its number, as Checker.outsideEvents counts them
	edit  uint64 // the number of the last of these events that was an edit
}

// An eventClass tells two kinds of outside events apart.
type eventClass uint8

const (
	faultEvent eventClass = iota // a fault or its repair, an operator's delete, or a command to a process
	editEvent                    // a change of what a router should host
)

func classOf(command *model.Msg) eventClass {
	if e, ok := command.Body.(*model.Entry); ok && e.Verb != model.DeleteTerms {
		return editEvent
	}
	return faultEvent
}

// quietPhases finds the quiet phase of any terminator.
type quietPhases struct {
	byScope map[scope.Scope]quietPhase // the last event that had exactly this scope

	// Consecutive questions are usually about the same terminator, so the last answer is kept.
	cached      quietPhase
	cachedScope scope.Scope

	// A storm asks about many terminators in turn, so their answers are kept until the next event.
	byPlace []placePhase
	newest  uint64 // the number of the newest event
}

// A placePhase is the phase of a place's scope, as of some event.
type placePhase struct {
	scope scope.Scope
	asOf  uint64
	phase quietPhase
}

// add records the outside event with the given number.
func (q *quietPhases) add(s scope.Scope, class eventClass, number uint64, at sim.Time) {
	update := func(phase quietPhase) quietPhase {
		phase.since, phase.event = at, number
		if class == editEvent {
			phase.edit = number
		}
		return phase
	}
	q.byScope[s], q.newest = update(q.byScope[s]), number
	if s.Contains(q.cachedScope) {
		q.cached = update(q.cached)
	}
}

// of returns the phase that began with the last event that reached all of s.
func (q *quietPhases) of(s scope.Scope) quietPhase {
	if s != q.cachedScope {
		var last quietPhase
		for enclosing := range s.Enclosing {
			p := q.byScope[enclosing]
			last = quietPhase{max(last.since, p.since), max(last.event, p.event), max(last.edit, p.edit)}
		}
		q.cached, q.cachedScope = last, s
	}
	return q.cached
}

// disturb handles an outside event that reaches the terminators in s, and begins a new quiet phase for them.
func (c *Checker) disturb(at sim.Time, s scope.Scope, class eventClass) {
	c.restartClusterPhase(at)
	c.quiet.add(s, class, c.outsideEvents, at)
	c.dispatch(event{kind: disturbed, stamp: sim.Stamp{At: at}})
}

// restartClusterPhase handles any outside event, whatever it reaches. It begins a new quiet phase of the whole cluster.
// Only then can the state of the world repeat, and a run end early.
func (c *Checker) restartClusterPhase(at sim.Time) {
	c.outsideEvents++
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
func (c *Checker) phaseOf(place int32) quietPhase {
	q, s := &c.quiet, c.scopeOf(place)
	for int(place) >= len(q.byPlace) {
		q.byPlace = append(q.byPlace, placePhase{})
	}
	known := &q.byPlace[place]
	if known.asOf != q.newest || known.scope != s {
		*known = placePhase{s, q.newest, q.of(s)}
	}
	return known.phase
}

// reactionsOver reports whether the last outside event that reached a place is so long ago that nothing can be a
// reaction to it any more. A fault that is still in force can have new effects at any time.
func (c *Checker) reactionsOver(place int32) bool {
	return c.pastReaction(c.phaseOf(place).since, 0) && (c.faultsOver || c.view.Healthy(&c.view.Places[place]))
}

// pastDeadline reports whether the time for converging after an outside event has passed.
func (c *Checker) pastDeadline(event sim.Time) bool {
	return c.pastReaction(event, oneByOne(&c.cfg.Params, len(c.view.Places)))
}

// routerPastDeadline is like pastDeadline, for what a router does about no particular terminator. Any change in its
// registry can explain that, too.
func (c *Checker) routerPastDeadline(router sim.NodeID) bool {
	return c.pastDeadline(max(c.quiet.of(c.scopes.OfNode(router)).since, c.registryChanged[c.view.Router(router)]))
}

// pastReaction reports whether the time that Reaction allows after an outside event, and some extra time, has passed.
func (c *Checker) pastReaction(event sim.Time, extra sim.Duration) bool {
	elapsed := c.now.Sub(event) - extra
	return elapsed > c.shortestReaction && elapsed > c.reactionAfter(event)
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

// overdue reports whether a problem of the terminators in s, which began at a time and still exists, has outlasted the
// time allowed for converging. from is when that time began to run.
//
// The time runs from the last event that reached s. If the problem is overdue even when counted from the last event in
// the whole cluster, that is reported instead, because the expectations of stored scenarios name that deadline.
func (c *Checker) overdue(e *endState, s scope.Scope, began sim.Time) (from sim.Time, ok bool) {
	from = max(began, c.quietSince)
	if c.now.Sub(from) < e.Bound.Length {
		from = max(began, c.quiet.of(s).since)
	}
	return from, c.now.Sub(from) >= e.Bound.Length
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
	if event := c.quiet.of(s).event; p.entries[i].event != event {
		p.entries[i] = phaseValue[T]{scope: s, event: event}
	}
	return &p.entries[i].value
}

// all yields the values whose phases still last, in a fixed order.
func (p *perPhase[T]) all(c *Checker) iter.Seq2[scope.Scope, *T] {
	return func(yield func(scope.Scope, *T) bool) {
		for i := range p.entries {
			if e := &p.entries[i]; e.event == c.quiet.of(e.scope).event && !yield(e.scope, &e.value) {
				return
			}
		}
	}
}
