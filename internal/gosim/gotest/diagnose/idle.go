package diagnose

import (
	"maps"
	"slices"
	"strings"

	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
)

// This file finds the goroutines that are blocked during a hang, but take no part in it.

// IdleWaits has, for each wait in a passing run, the waits that have outlasted it or were first reached after it. If
// the test hangs at the first, the others are not the reason. See waitName for the strings.
type IdleWaits map[string][]string

// IdleWaitsOf reads the trace of a passing run. If a wait occurs several times, the last time counts: a test that
// collects results in a loop needs all of its workers.
func IdleWaitsOf(p *source.Tree, steps []overlay.Step) IdleWaits {
	idle := IdleWaits{}
	names := map[string]string{}  // by stack
	waitOf := map[string]string{} // by goroutine
	waiters := map[string]int{}   // by name
	for _, s := range steps {
		if name, ok := waitOf[s.ID]; ok {
			delete(waitOf, s.ID)
			waiters[name]--
			if waiters[name] == 0 {
				delete(waiters, name)
			}
			idle[name] = slices.AppendSeq(idle[name][:0], maps.Keys(waiters))
		}
		if s.Event != overlay.EventBlock || s.Why == "" {
			continue
		}
		key := strings.Join(s.At, " ")
		if _, ok := names[key]; !ok {
			name := waitName(p, p.OwnPositions(s.At))
			names[key] = name
			if _, hasEnded := idle[name]; name != "" && !hasEnded && waiters[name] == 0 { // Nobody has waited here yet.
				for earlier := range idle {
					idle[earlier] = append(idle[earlier], name)
				}
			}
		}
		if name := names[key]; name != "" {
			waitOf[s.ID] = name
			waiters[name]++
		}
	}
	maps.DeleteFunc(idle, func(_ string, others []string) bool { return len(others) == 0 })
	return idle
}

// Add adds the waits of another run.
func (w IdleWaits) Add(more IdleWaits) {
	for wait, others := range more {
		w[wait] = slices.Compact(slices.Sorted(slices.Values(slices.Concat(w[wait], others))))
	}
}

// waitName names a wait by the innermost of its positions in the module, or returns "" if it has none. The name has no
// line number, so it also fits the base of a change.
func waitName(p *source.Tree, own []string) string {
	if len(own) == 0 {
		return ""
	}
	return p.PlaceAt(own[:1]).String()
}

// withoutIdleWorkers returns the stacks of a hang without the goroutines that would wait in a passing run too.
func (t Test) withoutIdleWorkers(stacks []stack) []stack {
	nameOf := func(s stack) string { return waitName(t.Package, positionsOf(t.Package, &s)) }
	var seenIdle []string
	for _, s := range stacks {
		if s.createdBy.hasPrefix("testing") {
			seenIdle = append(seenIdle, t.IdleWaits[nameOf(s)]...)
		}
	}
	return slices.DeleteFunc(stacks, func(s stack) bool {
		leak := s.asLeak(t.Package)
		isUsual := func(l Leak) bool { return l.SameOrigin(leak) && l.At.Code == leak.At.Code }
		isIdle := s.Reason != WaitLock && slices.Contains(seenIdle, nameOf(s)) || slices.ContainsFunc(t.Leaked, isUsual) ||
			s.awaitsWork(t.Package)
		return isIdle && !s.createdBy.hasPrefix("testing")
	})
}

// awaitsWork reports whether a goroutine is between two jobs: it waits for an event at the top of its main loop, or the
// code under test has started it only for that wait. If it has missed its event, the goroutine that waits for the
// result names the hang.
//
// This guess from the source covers what IdleWaits lacks: a test that never passes, and a worker that was busy when the
// passing run got past the wait.
func (s *stack) awaitsWork(p *source.Tree) bool {
	own := positionsOf(p, s)
	if len(own) == 0 || s.Reason == WaitLock || s.Reason == WaitSend {
		return false
	}
	outermost := own[len(own)-1]
	isOfTest := strings.Contains(outermost, "_test.go:") || strings.Contains(s.createdBy.at, "_test.go:")
	if p.IsInOpenLoop(own[0]) {
		return !isOfTest || p.IsInOpenLoop(outermost)
	}
	return !isOfTest && len(own) == 1 && p.InModule(s.createdBy.at)
}
