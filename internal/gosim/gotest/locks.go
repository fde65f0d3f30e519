package gotest

import (
	"fmt"
	"slices"
	"strings"

	"gyre/internal/gosim/overlay"
)

// A hold is a lock that a goroutine has, or asks for.
type hold struct {
	lock  uint64
	at    string // where it asked for it
	reads bool   // others may read, too
	who   string // the goroutine, as in stacks
}

// holds are the locks of all goroutines, in the order in which each asked for them.
type holds map[string][]hold

// take notes a step, and returns the lock that is asked for in it, if it is a new one for the goroutine.
func (h holds) take(s overlay.Step) (asked hold, ok bool) {
	switch s.Does {
	case overlay.Asks, overlay.AsksRead:
		asked = hold{lock: s.Object, at: first(s.At), reads: s.Does == overlay.AsksRead, who: s.ID}
		if h.find(s.Number, s.Object) >= 0 {
			return asked, false
		}
		h[s.Number] = append(h[s.Number], asked)
		return asked, true
	case overlay.Frees:
		who := s.Number
		if h.find(who, s.Object) < 0 { // another goroutine may have taken it
			for g := range h {
				if h.find(g, s.Object) >= 0 {
					who = g
				}
			}
		}
		if i := h.find(who, s.Object); i >= 0 {
			h[who] = slices.Delete(h[who], i, i+1)
		}
	}
	return hold{}, false
}

func (h holds) find(goroutine string, lock uint64) int {
	return slices.IndexFunc(h[goroutine], func(o hold) bool { return o.lock == lock })
}

func first(places []string) string {
	if len(places) == 0 {
		return ""
	}
	return places[0]
}

// holders says, at the end of a story, who has the lock that a goroutine waits for. The keys are goroutines as in
// stacks.
func holders(steps []overlay.Step, place func(string) string) map[string]string {
	h, waits := holds{}, map[string]hold{}
	for _, s := range steps {
		h.take(s)
		delete(waits, s.Number)
		if own := h[s.Number]; s.Does == overlay.Waits && strings.Contains(s.Why, "Mutex") && len(own) > 0 {
			waits[s.Number] = own[len(own)-1]
		}
	}
	has := map[string]string{}
	for waiter, wanted := range waits {
		for g, all := range h {
			for _, o := range all {
				if o.lock == wanted.lock && g != waiter && waits[g].lock != o.lock {
					has[wanted.who] = fmt.Sprintf("which goroutine %s took at %s", o.who, place(o.at))
				}
			}
		}
	}
	return has
}

// An edge is a lock that was asked for while another one was held.
type edge struct{ held, asked uint64 }

type taken struct {
	held, asked hold
	others      []uint64 // locks that were held meanwhile
}

// crossed returns the pairs of locks that a run has taken in two orders. Two goroutines that do so at the same time
// wait for each other, unless a third lock keeps them apart, or both only read.
func (p *Package) crossed(steps []overlay.Step) (pairs []string) {
	h, edges, passed := holds{}, map[edge]taken{}, passedOn(steps)
	for _, s := range steps {
		asked, ok := h.take(s)
		if !ok {
			continue
		}
		all := h[s.Number][:len(h[s.Number])-1]
		for i, held := range all {
			now := taken{held: held, asked: asked}
			for k, o := range all {
				if k != i {
					now.others = append(now.others, o.lock)
				}
			}
			e := edge{held.lock, asked.lock}
			if _, known := edges[e]; known || passed[held.lock] {
				continue
			}
			edges[e] = now
			if before, ok := edges[edge{asked.lock, held.lock}]; ok && before.collides(now) &&
				p.concerns(before, now) {
				pairs = append(pairs, fmt.Sprintf("the lock of %s and then that of %s, but also that of %s and then that of %s",
					p.line(before.held.at), p.line(before.asked.at), p.line(held.at), p.line(asked.at)))
			}
		}
	}
	return pairs
}

// passedOn returns the locks that one goroutine takes and another one releases. Whoever took such a lock may wait
// without keeping anybody from it.
func passedOn(steps []overlay.Step) map[uint64]bool {
	h, passed := holds{}, map[uint64]bool{}
	for _, s := range steps {
		if s.Does == overlay.Frees && h.find(s.Number, s.Object) < 0 {
			for g := range h {
				passed[s.Object] = passed[s.Object] || h.find(g, s.Object) >= 0
			}
		}
		h.take(s)
	}
	return passed
}

// collides reports whether two goroutines that take these locks at the same time can wait for each other.
func (t taken) collides(o taken) bool {
	return !(t.held.reads && o.asked.reads || t.asked.reads && o.held.reads) &&
		!slices.ContainsFunc(t.others, func(lock uint64) bool { return slices.Contains(o.others, lock) })
}

// concerns reports whether all these locks are taken in the module of the test.
func (p *Package) concerns(all ...taken) bool {
	f := Failure{Test: Test{Package: p}}
	return !slices.ContainsFunc(all, func(t taken) bool { return !f.ours(t.held.at) || !f.ours(t.asked.at) })
}

// line names a place, relative to the package if it is there.
func (p *Package) line(at string) string { return (&Failure{Test: Test{Package: p}}).place(at) }
