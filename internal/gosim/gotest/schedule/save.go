package schedule

import (
	"slices"

	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
)

// A Reproducer is a schedule under which a test fails.
type Reproducer struct {
	Test     runner.Test
	Schedule Schedule
	Original Schedule // the schedule before shrinking, as its seed
	Symptom  string   // the name of the symptom that both show

	Before int  // the number of switches before shrinking, or 0 if that has not begun
	Listed bool // the run before shrinking has followed a list of switches, which its seed does not generate

	// OutOfTime, which may be nil, reports that Format must no longer try to make the file smaller.
	OutOfTime func() bool
}

// MaxSavedSwitches is the most switches that a schedule file lists. A longer schedule is saved as the seed that
// generates it, unless that would lose the progress of shrinking. It may then have maxUnfinishedSwitches.
const MaxSavedSwitches, maxUnfinishedSwitches = 300, 10_000

// maxSavedDraws is the most random streams whose state a schedule file records.
const maxSavedDraws = 100

// Format returns the text of the schedule file that reproduces f, without comments and without the lines that
// package finding adds.
//
// So that the file survives edits, it describes each switch (a departure from the default schedule) by its place in the
// source, its anchor. Finding those takes further runs of the test. If the anchors do not reproduce the failure, as in
// a run that is too long for the runtime's log, the file lists the switches by number. So it does if there was no time
// to shrink them to a few, since each anchor costs a run, now and in every replay.
func Format(w *runner.Worker, f *Reproducer) string {
	const fewSwitches = 30
	saved := numbered(f)
	isTooCostly := len(saved.Switches) > fewSwitches && f.OutOfTime != nil && f.OutOfTime()
	if !saved.FromSeed && !isTooCostly && len(saved.Switches) <= MaxSavedSwitches {
		if anchored, ok := anchorSchedule(w, f, saved); ok {
			return anchored.masked(f.Test).format()
		}
	}
	return saved.masked(f.Test).format()
}

// Draft is like Format, but makes no runs, and so lists the switches by number.
func Draft(f *Reproducer) string { return numbered(f).masked(f.Test).format() }

func numbered(f *Reproducer) Saved {
	saved := Saved{Schedule: f.Schedule, version: currentVersion, process: processOf(f.Test)}
	n := len(saved.Switches)
	keepsProgress := n <= maxUnfinishedSwitches && (n < f.Before || f.Listed)
	if n > MaxSavedSwitches && !keepsProgress {
		saved.Schedule = f.Original // Save the seed that generates the schedule instead.
	}
	saved.Sub, saved.Specs, saved.apart, saved.together = f.Test.Sub, f.Test.Specs, f.Test.Apart, f.Test.Together
	saved.Input, saved.OfTypes = f.Test.Input, f.Test.IsGenerated() && f.Test.Package.OnlyTypes
	if saved.process == processWhole {
		saved.Start = runner.StartTime(saved.RunConfig())
	}
	return saved
}

// anchorSchedule rewrites s so that it survives edits of the source. s identifies each switch (a departure from the
// default schedule) by goroutine and operation numbers. The result has steps instead, which name a place in the source.
// It also reports whether following those steps reproduces f.
func anchorSchedule(w *runner.Worker, f *Reproducer, s Saved) (Saved, bool) {
	// Rerun the schedule, and log where each scheduling point is.
	logging := overlay.LoggingFor(s.Switches)
	failsAlike := func(o *diagnose.Outcome) bool { return o.Failed && o.Symptom == f.Symptom }
	run := RunAnchored(w, f.Test, s.Schedule, logging)
	if !failsAlike(&run.outcome) {
		return s, false
	}
	// Find the random numbers that the failure needs. Another version of Go may derive another map order from them.
	draws := neededDraws(w, f.Test, run, failsAlike, f.OutOfTime)
	if len(draws) > 0 {
		s.goVersion = f.Test.Package.GoVersion()
	}
	s.fragile = needsItsSeed(w, f.Test, run.schedule, draws, failsAlike)
	if complete := s.replaceSwitchesBySteps(run, draws); !complete {
		return s, false
	}
	followed := newFollower(w, f.Test, s).follow(s.Schedule, s.steps, detour{})
	return s, followed.exact && failsAlike(&followed.outcome)
}

// replaceSwitchesBySteps gives s a step for each switch that run has really made and for each of the given random
// numbers, in chronological order. It reports false if some switch is at a point that the log of run lacks.
func (s *Saved) replaceSwitchesBySteps(run *anchoredRun, draws []overlay.Reseed) bool {
	// name returns the label of a goroutine, and declares it in s on first use.
	names := map[uint32]string{}
	name := func(g uint32) string {
		if names[g] == "" {
			names[g] = goroutineLabel(len(names))
			s.goroutines = append(s.goroutines, namedGoroutine{names[g], run.origins[g]})
		}
		return names[g]
	}
	s.Switches, s.Reseeds, s.Anchored = nil, nil, true
	switches := run.outcome.Switches // those that have no step yet
	for _, p := range run.Points {
		switch {
		case p.Role == roleDraw:
			if slices.Contains(draws, reseedAt(p)) {
				s.steps = append(s.steps, step{kind: stepRandom, goroutine: name(p.Goroutine), at: p.anchor, state: p.State()})
			}
		case len(switches) > 0 && p.Goroutine == switches[0].Goroutine && p.Operation == switches[0].Operation:
			s.steps = append(s.steps, stepAt(p, switches[0], name))
			switches = switches[1:]
		}
	}
	return len(switches) == 0
}

// stepAt describes the switch that was made at a point. name returns the name of a goroutine in the file.
func stepAt(p anchoredPoint, s overlay.Switch, name func(uint32) string) step {
	st := step{goroutine: name(s.Goroutine), at: p.anchor}
	switch delay, wholeProcess := s.Delay(); {
	case wholeProcess:
		st.kind, st.delay = stepPause, delay
	case delay > 0:
		st.kind, st.delay = stepDelay, delay
	case s.Next == overlay.Hold:
		st.kind = stepHold
	case s.Selects():
		st.kind, st.selectCase = stepSelect, s.Case()
	case p.Role == RoleRunning:
		st.kind, st.next = stepPreempt, name(s.Next)
	default:
		st.kind, st.next = stepReorder, name(s.Next)
	}
	return st
}

// goroutineLabel returns the nth of the names A to Z, AA, AB and so on, counted from 0.
func goroutineLabel(n int) string {
	if n < 26 {
		return string(rune('A' + n))
	}
	return goroutineLabel(n/26-1) + goroutineLabel(n%26)
}

func reseedAt(p anchoredPoint) overlay.Reseed {
	return overlay.Reseed{Goroutine: p.Goroutine, Draw: p.Operation, State: p.State()}
}

// needsItsSeed reports whether a failure hangs on something that the seed decides and that steps cannot record, such as
// the nanoseconds of the clock. That is so if it fails under no other seed, even with the draws that it needs.
func needsItsSeed(
	w *runner.Worker, t runner.Test, s Schedule, draws []overlay.Reseed, failsAlike func(*diagnose.Outcome) bool,
) bool {
	const otherSeeds = 10
	s.Reseeds = draws
	for range otherSeeds {
		s.Seed++
		if o := w.Run(t, s.RunConfig()); failsAlike(&o) {
			return false
		}
	}
	return true
}

// neededDraws finds the random numbers (draws) that the failure of run depends on, and returns the generator states
// that reproduce them. The seed alone does not preserve them across edits, because one more goroutine, map or timer
// shifts the numbers that follow it.
//
// The candidates are the first draw of each goroutine at each site, which is a line of the module under test. The draws
// of a site are dropped if the test still fails without them under other seeds.
func neededDraws(
	w *runner.Worker, t runner.Test, run *anchoredRun, failsAlike func(*diagnose.Outcome) bool, outOfTime func() bool,
) []overlay.Reseed {
	const otherSeeds = 6
	draws, sites := run.firstDraws()
	// reseeds returns the generator states that preserve the draws at these sites.
	reseeds := func(sites []source.Site) (list []overlay.Reseed) {
		for _, p := range draws {
			if slices.Contains(sites, p.Site) {
				list = append(list, reseedAt(p))
			}
		}
		return list
	}
	// suffice reports whether the test fails under several other seeds if only the draws at these sites are preserved.
	suffice := func(sites []source.Site) bool {
		s := run.schedule
		s.Reseeds = reseeds(sites)
		for range otherSeeds {
			s.Seed++
			if o := w.Run(t, s.RunConfig()); !failsAlike(&o) {
				return false
			}
		}
		return true
	}
	if len(sites) == 0 || suffice(nil) {
		return nil
	}
	// If even all draws do not suffice, the failure also depends on the clock's jitter, and none can be ruled out.
	if len(sites) > 1 && suffice(sites) {
		// Few sites matter, so they are dropped in chunks of decreasing size.
		for size := (len(sites) + 1) / 2; size > 0; size /= 2 {
			for to := len(sites); to > 0 && (outOfTime == nil || !outOfTime()); to -= size {
				if fewer := slices.Delete(slices.Clone(sites), max(to-size, 0), to); len(fewer) > 0 && suffice(fewer) {
					sites = fewer
				}
			}
		}
	}
	return reseeds(sites)
}

// firstDraws returns the first random number that each goroutine drew at each line of the module under test, up to
// maxSavedDraws of them, and the distinct sites of those draws.
func (r *anchoredRun) firstDraws() (draws []anchoredPoint, sites []source.Site) {
	for _, p := range r.Points {
		isFirstDraw, inModule := p.Role == roleDraw && p.occurrence == 1, p.Code != ""
		if isFirstDraw && inModule && len(draws) < maxSavedDraws {
			draws = append(draws, p)
			if !slices.Contains(sites, p.Site) {
				sites = append(sites, p.Site)
			}
		}
	}
	return draws, sites
}
