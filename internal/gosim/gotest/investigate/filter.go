package investigate

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/overlay"
)

// A Filter separates the failed runs of some bugs from those of other bugs that have the same symptom, in one build.
//
// It learns at which stacks an interruption triggers a bug that it filters out, and repeats each run without those
// interruptions. A run that then passes needs such a bug. Only one that still fails is shrunk and explained, so the
// cost is two runs for most failures.
type Filter struct {
	Functions []string // those that have the bugs
	Only      bool     // the filter lets these bugs pass and no others, instead of the reverse
	Located   int      // the number of runs that it has shrunk

	triggers map[string]bool  // the stacks at which an interruption triggers a bug that is filtered out
	windows  []span           // likewise, for all calls between the first line and the last
	known    []Locus          // where failures of the bugs are decided
	loci     map[string]Locus // by the stops of the shrunk schedule
	examples []*Failure       // of the bugs
}

// An Attribution says whether a failed run passes a Filter.
type Attribution int

// The attributions.
const (
	Unresolved  Attribution = iota // the run could not be repeated or located
	FilteredOut                    // it needs a bug that the filter holds back, or a delay
	Wanted                         // it fails without them
)

// Add adds a bug in some functions. f, which may be nil, is a shrunk failure of it that is decided at l.
func (x *Filter) Add(functions []string, f *Failure, l Locus) {
	x.Functions, x.known = append(x.Functions, functions...), append(x.known, l)
	if f == nil {
		return
	}
	x.examples = append(x.examples, f)
	if len(f.Switches) <= FewSwitches {
		x.learn(f, l)
	}
}

// Examples returns the failures that Add has been given.
func (x *Filter) Examples() []*Failure { return x.examples }

// Share adds what another filter for the same functions has learned. That may be nil.
func (x *Filter) Share(other *Filter) {
	if other == nil {
		return
	}
	if x.triggers == nil {
		x.triggers = map[string]bool{}
	}
	maps.Copy(x.triggers, other.triggers)
	x.windows, x.known = append(x.windows, other.windows...), append(x.known, other.known...)
}

// learn notes the interruptions of f, which is filtered out, and reports whether one of them is new.
func (x *Filter) learn(f *Failure, l Locus) (isNew bool) {
	if x.triggers == nil {
		x.triggers = map[string]bool{}
	}
	for _, stop := range f.Stops {
		// An interruption of the test itself may be needed by any bug, unless the race is in that very function.
		isOfBug := len(f.productFrames(stop)) > 0 || Overlap(x.Functions, functionsOf(f.linesOf(stop.Stopped.Frames)))
		if isOfBug && !x.isTrigger(f, stop) {
			x.triggers[f.stackAt(stop)], isNew = true, true
		}
	}
	x.windows = append(x.windows, l.windows...)
	return isNew
}

// stackAt identifies the operation at which a switch has stopped a goroutine, whichever line of a test has led there.
func (f *Failure) stackAt(stop overlay.Stop) string {
	frames := f.productFrames(stop)
	if len(frames) == 0 {
		frames = stop.Stopped.Frames
	}
	return fmt.Sprint(f.Package.SiteOf(stop.Stopped.Frames, false).Op, frames)
}

func (x *Filter) isTrigger(f *Failure, stop overlay.Stop) bool {
	return x.triggers[f.stackAt(stop)] || slices.ContainsFunc(f.linesOf(f.productFrames(stop)), func(line span) bool {
		return slices.ContainsFunc(x.windows, func(w span) bool {
			return span{w.function, w.first + 1, w.last - 1}.contains(line)
		})
	})
}

// withoutTriggers returns the switches of the replay f, except those that are known to trigger a bug to filter out.
func (x *Filter) withoutTriggers(f *Failure) (rest []overlay.Switch) {
	for i, sw := range f.Switches {
		if i >= len(f.Stops) || !x.isTrigger(f, f.Stops[i]) {
			rest = append(rest, sw)
		}
	}
	return rest
}

// MayFilterOut reports whether the replay f has an interruption that is known to trigger a bug to filter out.
func (x *Filter) MayFilterOut(f *Failure) bool { return len(x.withoutTriggers(f)) < len(f.Switches) }

// Replay repeats a failed run with its switches listed, which shows where they stop goroutines. It returns nil if that
// does not fail with the symptom t.Focus. The outcome of r needs to have only the switches.
func Replay(w *runner.Worker, t runner.Test, r *runner.FailedRun) *Failure {
	f := NewFailure(t, r)
	f.Symptom = t.Focus
	if !(shrinker{w: w}).trySchedule(f, f.Schedule) {
		return nil
	}
	return f
}

// Apply finds out whether the replay f fails for a reason that passes the filter. If so, it also returns the shrunk
// failure, and where that is decided.
func (x *Filter) Apply(w *runner.Worker, f *Failure, outOfTime func() bool) (Attribution, *Failure, Locus) {
	return x.apply(shrinker{w, outOfTime}, f, false)
}

// ApplyToUnlike is Apply for a run that ends unlike those of the bugs. It is located even if it passes without their
// triggers, since removing a switch also moves the goroutines away from any other bug.
func (x *Filter) ApplyToUnlike(w *runner.Worker, f *Failure, outOfTime func() bool) (Attribution, *Failure, Locus) {
	return x.apply(shrinker{w, outOfTime}, f, true)
}

func (x *Filter) apply(s shrinker, f *Failure, mustLocate bool) (Attribution, *Failure, Locus) {
	w, outOfTime := s.w, s.outOfTime
	for f = new(*f); !outOfTime(); {
		// Without a switch the goroutines meet elsewhere, so that another switch can become a trigger.
		if rest := x.withoutTriggers(f); len(rest) < len(f.Switches) {
			if s.trySwitches(f, rest) {
				continue
			}
			if !mustLocate {
				return unlessCut(FilteredOut, w), nil, Locus{}
			}
		}
		x.Located, mustLocate = x.Located+1, false
		short := s.shrinkWithoutDelays(f)
		if short == nil {
			return unlessCut(FilteredOut, w), nil, Locus{}
		}
		l := x.locate(w, short, outOfTime)
		if len(l.Functions) == 0 {
			break
		}
		isWanted := x.covers(l) == x.Only
		if !isWanted && !x.Only {
			if own, ok := x.locateAdjacent(s, short); ok {
				l, isWanted = own, true
			}
		}
		switch {
		case outOfTime(): // Half an explanation names the wrong function.
		case isWanted:
			return Wanted, short, l
		case len(short.Switches) > FewSwitches || !x.learn(short, l) || !x.MayFilterOut(f):
			return FilteredOut, nil, Locus{}
		}
	}
	return Unresolved, nil, Locus{}
}

// NeedsDelays reports whether the replay f has delays, and no longer fails without them. That takes at most one run.
func (f *Failure) NeedsDelays(w *runner.Worker) bool {
	rest := slices.DeleteFunc(slices.Clone(f.Switches), overlay.Switch.IsDelay)
	return len(rest) < len(f.Switches) && !(shrinker{w: w}).trySwitches(new(*f), rest) && !w.OutOfTime()
}

func unlessCut(a Attribution, w *runner.Worker) Attribution {
	if w.OutOfTime() {
		return Unresolved
	}
	return a
}

// shrinkWithoutDelays returns f shrunk, or nil if it needs a delay. A timing assumption has a cause of its own.
func (s shrinker) shrinkWithoutDelays(f *Failure) *Failure {
	f = new(*f)
	if runner.TotalDelay(f.Switches) > 0 {
		s.removeSwitches(f)
		holds := slices.Clone(f.Switches)
		for _, i := range indicesOfDelays(holds) {
			holds[i].Next = overlay.Hold
		}
		if runner.TotalDelay(f.Switches) > 0 && !s.trySwitches(f, holds) {
			return nil
		}
	}
	r := f.Run()
	if len(f.Switches) > schedule.MaxSavedSwitches { // Only other seeds can shorten the run of a stress test.
		r.Schedule, r.Pinned = f.original.RunConfig(), false
	}
	return Shrink(s.w, f.Test, r, s.outOfTime)
}

// Run returns the failed run of the schedule of f. Shrinking it does not lead to another bug with the same symptom.
func (f *Failure) Run() *runner.FailedRun {
	return &runner.FailedRun{Schedule: f.RunConfig(), Outcome: f.Outcome, Pinned: true}
}

// locate finds where f is decided, unless it knows that of a failure with the same stops.
func (x *Filter) locate(w *runner.Worker, f *Failure, outOfTime func() bool) Locus {
	var key strings.Builder
	for _, stop := range f.Stops {
		fmt.Fprintln(&key, stop.Stopped.Frames, stop.Next.Started, stop.Next.Frames)
	}
	l, ok := x.loci[key.String()]
	if !ok && isSimple(f.Switches) { // A switch in the very function of a bug needs no experiment.
		l = f.Locus()
		l.Functions = l.Stacks[:min(len(l.Stacks), 1)]
		ok = Overlap(x.Functions, l.Functions)
	}
	if !ok {
		l = f.Locate(w, Locus.HasWindow, outOfTime)
	}
	if x.loci == nil {
		x.loci = map[string]Locus{}
	}
	if !outOfTime() {
		x.loci[key.String()] = l
	}
	return l
}

// covers reports whether a failure that is decided at l may be due to one of the bugs. Reruns do not always find both
// ends of a window, so a failure without one belongs to a bug whose window it passes through.
func (x *Filter) covers(l Locus) bool {
	if Overlap(x.Functions, l.Functions) {
		return true
	}
	vague := slices.Clone(x.Functions)
	for _, known := range x.known {
		if l.passesThrough(known) || known.passesThrough(l) {
			return true
		}
		vague = slices.DeleteFunc(vague, func(name string) bool { return slices.Contains(functionsOf(known.windows), name) })
	}
	return !l.HasWindow() && Overlap(vague, l.Involved)
}

// passesThrough reports whether l has no window, and has a line in one of the windows of other.
func (l Locus) passesThrough(other Locus) bool {
	return !l.HasWindow() && slices.ContainsFunc(other.windows, func(w span) bool {
		return slices.ContainsFunc(l.lines, w.contains)
	})
}
