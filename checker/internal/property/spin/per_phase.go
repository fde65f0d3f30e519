package spin

import (
	"iter"

	"gyre/checker/internal/property"
	"gyre/checker/internal/scope"
)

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
func (p *perPhase[T]) of(r *property.Run, s scope.Scope) *T {
	i, ok := p.index[s]
	if !ok {
		if p.index == nil {
			p.index = map[scope.Scope]int{}
		}
		i = len(p.entries)
		p.index[s], p.entries = i, append(p.entries, phaseValue[T]{scope: s})
	}
	if event := r.Clock.Phase(s).Event; p.entries[i].event != event {
		p.entries[i] = phaseValue[T]{scope: s, event: event}
	}
	return &p.entries[i].value
}

// all yields the values whose phases still last, in a fixed order.
func (p *perPhase[T]) all(r *property.Run) iter.Seq2[scope.Scope, *T] {
	return func(yield func(scope.Scope, *T) bool) {
		for i := range p.entries {
			if e := &p.entries[i]; e.event == r.Clock.Phase(e.scope).Event && !yield(e.scope, &e.value) {
				return
			}
		}
	}
}
