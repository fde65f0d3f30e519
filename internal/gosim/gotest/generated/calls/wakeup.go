package calls

import (
	"reflect"
	"slices"
)

// A call may block for a good reason, and whether it does may depend on the order, as with a queue that is emptied.
// This file tells that from a wake-up that was lost, and draws the programs that can show one.

// lostWakeUp examines a concurrent execution that has come to rest with blocked calls, although some order of its
// program ends. It returns a verdict and the step that is to blame, or "" if the calls may be right to block.
//
// A call has missed its wake-up if the same call, made afresh, returns while the first stays blocked. That would also
// be so if the first were the reason, as with a Run method that is running already. So the call must also return if it
// is not made until the end.
func (o *oracle) lostWakeUp(e *execution) (verdict string, blamed int) {
	for _, i := range e.blocked() {
		if e.program[i].kind != call || !e.program[i].lane.isConcurrent() || e.records[i].isDone() {
			continue
		}
		fresh := &record{done: make(chan struct{})}
		go func() {
			defer close(fresh.done)
			defer func() { fresh.panicked = recover() != nil }()
			fresh.out = e.call(&e.program[i], 0)
		}()
		if !e.await(usualPatience, fresh.isDone) {
			continue
		}
		// The new call has changed the instance, so the other blocked calls can tell nothing more.
		if fresh.panicked || e.await(usualPatience, e.records[i].isDone) || !o.returnsIfLate(e, i) ||
			e.await(utmostPatience, e.records[i].isDone) {
			return "", 0
		}
		if isRefusal(fresh.out) { // A type that is closed may turn new callers away, and still serve those that wait.
			return verdictNotWoken, i
		}
		return verdictLostWakeUp, i
	}
	return "", 0
}

// isRefusal reports whether some results end with an error, or with false.
func isRefusal(out []reflect.Value) bool {
	if len(out) == 0 {
		return false
	}
	last := out[len(out)-1]
	return last.Type() == errorType && !last.IsNil() || last.Kind() == reflect.Bool && !last.Bool()
}

// returnsIfLate reports whether step i returns in some order if it follows the steps that e has completed.
func (o *oracle) returnsIfLate(e *execution, i int) bool {
	var late program
	for j, st := range e.program {
		if e.records[j].isDone() {
			late = append(late, st)
		}
	}
	late = append(late, e.program[i])
	late[len(late)-1].lane = then
	return slices.ContainsFunc(interleavings(late.goroutines()), func(order []int) bool { return o.ends(late, order) })
}

func (s *subject) ends(p program, order []int) bool {
	got := s.runInOrder(p, order, true)
	return !got.hangs && !got.panics
}

// addWaiters completes a program in which one or two calls wait, and others release them. Few programs that are drawn
// blindly are like that, so it tries which calls do what. It reports false, and adds nothing, if none waits.
func (g *generator) addWaiters() bool {
	waiter, ok := g.findWaiter(laneA, pick(g, g.concurrent...))
	if !ok {
		return false
	}
	waiters, releaser := []step{waiter}, laneB
	if !g.oneIn(4) {
		if second, ok := g.findWaiter(laneB, pick(g, waiter.method, waiter.method, pick(g, g.concurrent...))); ok {
			waiters, releaser = append(waiters, second), laneC
		}
	}
	var releases []step
	for _, w := range waiters {
		if r, ok := g.findRelease(w, releaser, releases); ok {
			releases = append(releases, r)
		}
	}
	if len(releases) > 1 && g.oneIn(3) { // One may have to do for both.
		releases = releases[:1]
	}
	if slices.ContainsFunc(waiters, func(st step) bool { return st.uses("ctx") }) && g.oneIn(2) {
		releases = append(releases, step{lane: releaser, kind: cancel})
	}
	g.p = slices.Concat(g.p, waiters, releases)
	start := len(g.p) - len(releases)
	if len(releases) == 0 || g.oneIn(4) {
		g.appendCall(step{lane: releaser, receiver: instanceNames[0], method: pick(g, g.concurrent...)})
	}
	// What they use has been made by the first steps, so they can come in any order.
	rest := g.p[start:]
	g.random.Shuffle(len(rest), func(i, j int) { rest[i], rest[j] = rest[j], rest[i] })
	if len(rest) > 1 && g.oneIn(2) {
		rest[len(rest)-1].lane = laneC
	}
	return true
}

// findWaiter repeats a call of m among the first steps until it blocks, and returns that one as a step of a lane.
func (g *generator) findWaiter(l lane, m *method) (waiter step, ok bool) {
	const repetitions = 4 // more than the capacity of an instance
	before := slices.Clone(g.p)
	if g.oneIn(3) {
		g.addCall(first, pick(g, g.methods...))
	}
	if g.addCall(first, m) {
		for range repetitions - 1 {
			again := g.p[len(g.p)-1]
			again.name = g.nextName()
			g.p = append(g.p, again)
		}
		got := g.runInOrder(g.p, nil, true)
		if i := got.firstBlocked; !got.panics && got.hangs && i >= len(g.p)-repetitions {
			waiter, g.p = g.p[i], g.p[:i]
			waiter.lane = l
			return waiter, true
		}
	}
	g.p = before
	return step{}, false
}

// findRelease returns a step of a lane with which a waiter returns, whether that comes before it or after it.
func (g *generator) findRelease(waiter step, l lane, earlier []step) (release step, ok bool) {
	const maxTries = 12
	var methods []*method
	for _, st := range earlier {
		if !st.isOnHandle() {
			methods = append(methods, st.method)
		}
	}
	for _, i := range g.random.Perm(len(g.concurrent)) {
		methods = append(methods, g.concurrent[i])
	}
	firstSteps := g.p
	defer func() { g.p = firstSteps }()
	waiter.lane = laneA
	for _, m := range methods[:min(len(methods), maxTries)] {
		g.p = slices.Concat(firstSteps, earlier) // It must take no handle that those have taken.
		if (g.oneIn(2) || !g.addCallOnHandle(l)) && !g.appendCall(step{lane: l, receiver: instanceNames[0], method: m}) {
			continue
		}
		release = g.p[len(g.p)-1]
		if own, other := release.keys(), waiter.keys(); own != nil && other != nil &&
			release.method.param(own[0]) == waiter.method.param(other[0]) {
			release.args[own[0]] = waiter.args[other[0]]
		}
		p, n := slices.Concat(firstSteps, []step{waiter, release}), len(firstSteps)
		if g.ends(p, []int{n, n + 1}) || g.ends(p, []int{n + 1, n}) {
			return release, true
		}
	}
	return step{}, false
}
