package why

import (
	"fmt"
	"slices"
	"strings"

	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
)

// noteCase records p, the end of a select, in the steps that begin with that select.
func (r *recorder) noteCase(p overlay.Point) {
	note := func(st *step) {
		// A goroutine may pass further selects within one step, where they are no scheduling points.
		if st.g == p.Goroutine && st.taken.Stack == nil && selectAt(st.at) != "" && selectAt(st.at) == selectAt(p) {
			st.taken = p
		}
	}
	for i := range r.drawn {
		note(&r.drawn[i])
	}
	st := r.pendingStep(p.Goroutine)
	// If the select has waited, it has begun in the goroutine's previous step.
	if st.begin.kind == blocked && st.taken.Stack == nil && selectAt(st.at) == selectAt(p) {
		for i := len(r.steps) - 1; i >= 0; i-- {
			if r.steps[i].g == p.Goroutine {
				note(&r.steps[i])
				break
			}
		}
	}
	note(st)
}

// selectAt returns the position of the select statement in which a point is, or "".
func selectAt(p overlay.Point) string {
	if p.Stack == nil {
		return ""
	}
	frames := p.Stack.Frames
	i := slices.IndexFunc(frames, func(f overlay.Frame) bool {
		return f.Function == "runtime.selectgo" || strings.HasPrefix(f.Function, "runtime.selectnb")
	})
	if i < 0 || i+1 == len(frames) {
		return ""
	}
	return frames[i+1].At
}

// countPoints returns the length of a log without the cases, of which each operation has one at most.
func countPoints(log []overlay.Point) (n int) {
	for _, p := range log {
		if p.Kind != overlay.PointCase {
			n++
		}
	}
	return n
}

// caseNote names the case that the select with which st begins takes in r. It is "" if there is no such select in the
// module, or if it never ends.
func (s *search) caseNote(r *run, st *step) string {
	var taken overlay.Point
	if i := r.index(st); i >= 0 {
		taken = r.steps[i].taken
	} else if r == s.failure {
		taken = st.taken // It is a choice.
	}
	at := selectAt(taken)
	if at == "" || !s.catalog.tree.InModule(at) || st.shown() != st.begin {
		return ""
	}
	line := s.catalog.tree.CaseLine(at, taken.TakenCase())
	if line == 0 {
		return ""
	}
	file, _ := source.SplitPosition(at)
	frame := s.frames([]overlay.Frame{{At: fmt.Sprint(file, ":", line)}})[0]
	return fmt.Sprintf("(takes %s at %s)", strings.TrimSuffix(frame.Source, ":"), frame.Position())
}
