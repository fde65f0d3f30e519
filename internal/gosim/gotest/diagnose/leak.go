package diagnose

import (
	"slices"

	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
)

// A Leak is a place at which a test leaves goroutines blocked under every schedule.
type Leak struct {
	At, Caller source.Location
	Reason     waitReason
	Origin     string // the function that has started the goroutines, and the function that they run
}

// Rows returns the leak as rows of a table.
func (l Leak) Rows() []source.Row {
	rows := []source.Row{{Location: l.At, Note: l.Reason.String()}}
	if l.Caller != (source.Location{}) {
		rows = append(rows, source.Row{Location: l.Caller, Note: "caller"})
	}
	return rows
}

// ParseLeaks returns the distinct places at which goroutines are blocked in the output of a run that leaked them.
func ParseLeaks(p *source.Tree, output string) (leaks []Leak) {
	_, stacks := SplitStacks(output)
	for _, s := range stacks {
		leak := s.asLeak(p)
		if s.Reason != WaitOther && !slices.Contains(leaks, leak) {
			leaks = append(leaks, leak)
		}
	}
	return leaks
}

func (s *stack) asLeak(p *source.Tree) Leak {
	leak := Leak{Reason: s.Reason, Origin: s.createdBy.function}
	leak.At, leak.Caller = s.BlockedAt(p)
	for _, f := range slices.Backward(s.frames) {
		if !f.isInfrastructure() {
			leak.Origin += " " + f.function
			break
		}
	}
	return leak
}

// SameOrigin reports whether the goroutines of two leaks were started alike.
func (l Leak) SameOrigin(other Leak) bool { return l.Origin == other.Origin }

// PlacesOf returns the distinct leaks without their origins, which reports do not show.
func PlacesOf(leaks []Leak) (places []Leak) {
	for _, l := range leaks {
		l.Origin = ""
		if !slices.Contains(places, l) {
			places = append(places, l)
		}
	}
	return places
}

// Tolerates reports whether the leaks that a test has under every schedule excuse all the given ones. A worker that
// nobody stops may end up at any of its waits, but it must not get stuck on a lock.
func Tolerates(usual []Leak, leaks ...Leak) bool {
	return !slices.ContainsFunc(leaks, func(l Leak) bool {
		return !slices.ContainsFunc(usual, func(u Leak) bool {
			return u.SameOrigin(l) && (l.Reason != WaitLock || u.Reason == WaitLock && u.At.Code == l.At.Code)
		})
	})
}

// HasOnlyUsualLeaks reports whether a process with one run has failed only because of leaks that t tolerates.
func (t Test) HasOnlyUsualLeaks(output string) bool {
	output, reports := overlay.CutReports(output)
	return t.hasOnlyUsualLeaks(output, &reports)
}

func (t Test) hasOnlyUsualLeaks(output string, r *overlay.Reports) bool {
	return t.AlwaysLeaks && r.End == overlay.Leaked && len(r.Failures) == 0 &&
		!(t.DetectsRaces && dataRace.occursIn(output)) && Tolerates(t.Leaked, ParseLeaks(t.Package, output[r.EndAt:])...)
}

// ToleratedRuns returns how many of the failed runs of a process, counted from the first, have only tolerated leaks.
func (t Test) ToleratedRuns(output string) (n int) {
	if !t.AlwaysLeaks {
		return 0
	}
	// Each part but the first has the leaks of one run, and then the output of the following runs.
	for i, part := range overlay.SplitBeforeEnds(output) {
		text, r := overlay.CutReports(part)
		if t.DetectsRaces && dataRace.occursIn(text) {
			break
		}
		if i > 0 && (r.End != overlay.Leaked || !Tolerates(t.Leaked, ParseLeaks(t.Package, text)...)) {
			break
		}
		n = i
		if len(r.Failures) > 0 || r.Results[t.Name].Failed {
			break
		}
	}
	return n
}
