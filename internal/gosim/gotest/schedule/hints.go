package schedule

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
)

// A line at which a preemption or a delay breaks one test often breaks others, in which seeds would take long to hit
// it. So the switches of each finding become hints, which every test of its
// package tries once. Other packages do not, since their verdicts must not depend on which packages are named.

// A Hint is a place at which a switch has made some test fail.
type Hint struct {
	anchor
	delay time.Duration // 0 if a preemption was enough
}

// AppendHints appends to hints the lines outside the standard library at which s preempts or delays a goroutine, unless
// they have a similar hint already.
func (s Saved) AppendHints(hints []Hint) []Hint {
	const maxSteps = 4 // a schedule with more does not say which of them matters
	steps := slices.DeleteFunc(slices.Clone(s.steps), func(st step) bool {
		inStandardLibrary := st.at.Code == "" // a schedule has no source text for it
		return st.kind.role() != RoleRunning || inStandardLibrary
	})
	if len(steps) > maxSteps {
		return hints
	}
	for _, st := range steps {
		// A place needs at most two hints: one for a preemption, and one for a delay of any length.
		isSimilar := func(h Hint) bool { return h.anchor == st.at && (h.delay == 0) == (st.delay == 0) }
		if !slices.ContainsFunc(hints, isSimilar) {
			hints = append(hints, Hint{st.at, st.delay})
		}
	}
	return hints
}

// PlaceHints runs a test to see when it passes the lines of the hints. It returns a schedule without interruptions, and
// for each hint some switches, each of which may make the test fail if it is added to that schedule.
func PlaceHints(w *runner.Worker, t runner.Test, hints []Hint) (base Schedule, switches [][]overlay.Switch) {
	base, logging := loggingRunFor(t, hints)
	undisturbed := RunAnchored(w, t, base, logging)
	mayDelay := t.WholeProcess // a test that uses testing/synctest relies on exact times
	for _, h := range hints {
		switches = append(switches, h.switchesIn(undisturbed, mayDelay))
	}
	return base, switches
}

// loggingRunFor returns a schedule without interruptions and a level of logging under which a run of test logs the
// lines of all hints. Synchronization operations suffice, unless a hint is at a plain read or write of memory.
func loggingRunFor(test runner.Test, hints []Hint) (Schedule, overlay.PointLogging) {
	modes := test.DefaultSchedule().Modes
	if slices.ContainsFunc(hints, Hint.IsPlainAccess) {
		return Schedule{Modes: modes | overlay.PreemptMemory}, overlay.LogAllPoints
	}
	return Schedule{Modes: modes}, overlay.LogSyncPoints
}

// switchesIn proposes ways to make a test fail as another one did, which was preempted or delayed at the source line of
// h. run is a logged run of the test. For a few of its visits to that line, the result has a preemption and, if
// mayDelay is set, a delay. A preemption lets only one other goroutine go first, and a short delay all of them.
func (h Hint) switchesIn(run *anchoredRun, mayDelay bool) (switches []overlay.Switch) {
	const maxPoints, shortDelay = 6, time.Millisecond
	points := h.visitsIn(run)
	for _, p := range points[:min(len(points), maxPoints)] {
		add := func(next uint32) {
			switches = append(switches, overlay.Switch{Goroutine: p.Goroutine, Operation: p.Operation, Next: next})
		}
		// If the other test needed no delay, preempt in favor of the first goroutine that may be runnable.
		if i := slices.IndexFunc(run.goroutines, p.MayRun); i >= 0 && h.delay == 0 {
			add(run.goroutines[i])
		}
		if mayDelay {
			const wholeProcess = false // delay only this goroutine
			add(overlay.EncodeDelay(max(h.delay, shortDelay), wholeProcess))
		}
	}
	return switches
}

// visitsIn returns the points of run at which a goroutine passes the source line of h and can be interrupted. If h was
// taken from the n-th visit to that line, the visits closest to the n-th come first.
func (h Hint) visitsIn(run *anchoredRun) (points []anchoredPoint) {
	for _, p := range run.Points {
		consultsSchedule := p.Operation != 0 // elsewhere the runtime would ignore a preemption or delay
		if p.Site == h.Site && p.Role == RoleRunning && consultsSchedule {
			points = append(points, p)
		}
	}
	slices.SortStableFunc(points, func(a, b anchoredPoint) int {
		return cmp.Compare(source.OccurrenceDistance(a.occurrence, h.occurrence),
			source.OccurrenceDistance(b.occurrence, h.occurrence))
	})
	return points
}

// Interrupted returns the functions in which s preempts or delays a goroutine, as a finding.Place names them. A
// schedule does not say whether a receiver is a pointer, so a method has both names.
func (s Saved) Interrupted() (functions []string) {
	for _, h := range s.AppendHints(nil) {
		functions = append(functions, h.Function)
		if parts := strings.Split(h.Function, "."); len(parts) == 3 {
			functions = append(functions, parts[0]+".(*"+parts[1]+")."+parts[2])
		}
	}
	return functions
}

// InterruptsAt reports whether s preempts or delays a goroutine in the function of a site, or at much the same line in
// another function.
func (s Saved) InterruptsAt(site source.Site) bool {
	return slices.ContainsFunc(s.steps, func(st step) bool {
		return st.at.Code != "" && source.Resembles(
			finding.Place{Function: st.at.Function, Code: st.at.Code}, finding.Place{Function: site.Function, Code: site.Code})
	})
}
