package why

import (
	"fmt"
	"slices"
	"strings"

	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
)

// This file finds the case that a select has taken. The runtime does not log it. But a goroutine gets into the body of
// a case only through the select, which is a point. So if its next point is in such a body, it has taken that case. A
// case whose body reaches no point stays unknown.

// caseNote names the case that the select with which st begins takes in r. It is "" if that is not known for certain.
func (s *search) caseNote(r *run, st *step) string {
	at, next := st.begin, r.placeAfterSelect(st)
	if next == nil {
		return ""
	}
	// After a return from a recursive call, the goroutine would be in the case that the caller has taken. Only the
	// frames that identify a place can rule that out, since it shares the others with similar stacks.
	inFunction := func(f overlay.Frame) bool { return f.Function == at.own[0].Function }
	i := slices.IndexFunc(next.own, inFunction)
	if len(at.positions()) == comparedFrames || slices.ContainsFunc(at.own[1:], inFunction) ||
		i < 0 || !slices.Contains(next.positions(), next.own[i].At) {
		return ""
	}
	line := s.catalog.tree.CaseAround(next.own[i].At, at.own[0].At)
	if line == 0 {
		return ""
	}
	file, _ := source.SplitPosition(at.own[0].At)
	taken := s.frames([]overlay.Frame{{At: fmt.Sprint(file, ":", line)}})[0]
	return fmt.Sprintf("(takes %s at %s)", strings.TrimSuffix(taken.Source, ":"), taken.Position())
}

// positions returns those of the frames that identify the place.
func (p *place) positions() []string { return strings.Split(p.stack, "\n") }

// placeAfterSelect returns the first place that the goroutine of st reaches in r after the select with which st begins.
// It is nil if st begins with no select of the module, or if r does not show that place.
func (r *run) placeAfterSelect(st *step) *place {
	// These runs do not log the points of a goroutine that runs alone, so it may have been through the select again.
	if r.schedule.Modes == 0 || r.schedule.Modes&overlay.Exhaustive != 0 {
		return nil
	}
	at, first := st.begin, r.index(st)
	if at.kind == choosing {
		first = st.within
	}
	if first < 0 || at.library != "select" || len(at.own) == 0 || st.shown() != at {
		return nil
	}
	for _, later := range r.steps[first:] {
		if later.actor == st.actor && !(later.end.isSameCall(at) && later.end.kind == blocked) {
			return later.end
		}
	}
	return nil
}
