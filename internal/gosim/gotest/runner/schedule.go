package runner

import (
	"slices"
	"sync"
	"time"

	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/overlay"
)

// DefaultSchedule returns the schedule without switches: a goroutine runs until it blocks, and then the one that has
// been runnable longest runs.
func (t Test) DefaultSchedule() overlay.RunConfig {
	modes := overlay.PreemptAllSync | overlay.AllPoints | overlay.FixedMachine | t.ownModes()
	return overlay.RunConfig{Replay: true, Modes: modes.WithDay(Today())}
}

// SeededSchedule defines what a seed means. The runtime derives every random decision from the seed. In addition, the
// seed's residues select a strategy, so that any range of consecutive seeds covers all strategies evenly:
//
//	seed%3      the probability of a preemption at each point: 0.02, 0.1 or 0.5 (see overlay.Seeded)
//	seed%4      3: also preempt between plain reads and writes
//	seed%7      4: sync.Pool drops items
//	seed/3%2    in a bubble, 1: preempt at all synchronizing operations, not only at locks, channels and select;
//	            a test without a bubble always does
//	seed/3%5    without a bubble, 1: delay single goroutines; 3: pause the whole process; 4: both
//
// Delays are varied because some bugs need a busy machine and others an idle one. A bubble gets none, because tests
// rely on its exact time. Without a bubble the seed also sets the clock, see StartTime.
//
// Changing this function changes which seed finds a bug. Saved schedules are not affected, since they hold their modes.
func (t Test) SeededSchedule(seed uint64) overlay.RunConfig {
	o := overlay.Seeded(seed)
	if seed%4 == 3 {
		o.Modes = overlay.PreemptMemory
	}
	if seed%7 == 4 {
		o.Modes |= overlay.PoolsDrop
	}
	o.Modes = (o.Modes | overlay.AllPoints | overlay.FixedMachine).WithDay(Today())
	if !t.WholeProcess { // The test opens a bubble, the isolated group of goroutines of testing/synctest.
		o.Modes |= [...]overlay.Modes{0, overlay.PreemptAllSync}[seed/3%2]
		return o
	}
	delays := [...]overlay.Modes{
		0, overlay.DelayGoroutines, 0, overlay.PauseProcess, overlay.DelayGoroutines | overlay.PauseProcess,
	}
	o.Modes |= overlay.PreemptAllSync | t.ownModes()
	if g := t.generator(); g != nil {
		return g.Seeded(o)
	}
	o.Modes |= delays[seed/3%5]
	return o
}

// ownModes returns the modes that all schedules of t have, because of what it does.
func (t Test) ownModes() overlay.Modes {
	if t.SeesInternals {
		return t.leakModes() | overlay.VaryInternals
	}
	return t.leakModes()
}

// leakModes returns the runtime options that say which leaked goroutines make the test fail; 0 means none. A test that
// uses testing/synctest needs none, because that package checks for leaks itself.
func (t Test) leakModes() overlay.Modes {
	switch {
	case t.IsGroup(): // the runs of each member alone check for leaks
		return 0
	case !t.WholeProcess, t.IsGenerated(): // Package synctest or the generator checks for leaks.
		return 0
	case t.FailOnLeak: // The user has asked for a strict check, in which goroutines that are still active count too.
		return overlay.CheckLeaks | overlay.ActiveLeaks
	}
	return overlay.CheckLeaks
}

// toleratesLeaks reports whether the runtime reports leaks of t that are no failure. Package diagnose removes them.
func (t Test) toleratesLeaks() bool { return t.AlwaysLeaks && t.leakModes() != 0 }

// withoutUsualLeaks returns modes in which the runtime itself ignores the tolerated leaks of t, and with them all other
// leaks of goroutines that wait for the same kind of thing. A Session needs that to share a process among runs.
func (t Test) withoutUsualLeaks(modes overlay.Modes) overlay.Modes {
	switch {
	case !t.toleratesLeaks():
		return modes
	case slices.ContainsFunc(t.Leaked, func(l diagnose.Leak) bool { return l.Reason == diagnose.WaitLock }):
		return modes &^ overlay.CheckLeaks
	}
	return modes | overlay.LockLeaksOnly
}

// Today returns the time of its first call, so that all runs of a search agree on the date.
var Today = sync.OnceValue(time.Now)

// legacyEpoch is the earliest start time of a schedule that was saved without a date.
var legacyEpoch = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// StartTime returns the virtual time at which a process starts under a schedule. Unless the schedule states that time,
// the seed chooses one on the day after the schedule's date. Certificates that are valid today then still are, and
// files that other programs write are not from the future. One seed in 32 starts in the last five seconds of the month
// instead, because some tests fail only then.
func StartTime(o overlay.RunConfig) time.Time {
	const day, monthEndOdds = 24 * time.Hour, 32
	if !o.StandaloneStart.IsZero() {
		return o.StandaloneStart
	}
	random := hashSeed(o.Seed)
	offset := time.Duration(random >> 1) // without the sign bit
	if savedByEarlierRelease := o.Modes&overlay.CurrentClock == 0; savedByEarlierRelease {
		return legacyEpoch.Add(offset % (360 * day))
	}
	tomorrow := o.Modes.Day().Add(day)
	if random%monthEndOdds == 0 {
		nextMonth := time.Date(tomorrow.Year(), tomorrow.Month()+1, 1, 0, 0, 0, 0, time.UTC)
		beforeEnd := time.Duration(random>>8) % (5 * time.Second) // without the low bits, which chose this case
		return nextMonth.Add(-beforeEnd)
	}
	return tomorrow.Add(time.Hour + offset%(22*time.Hour)) // between 01:00 and 23:00
}

// withClock returns a schedule with the settings of the virtual clock for a run of t.
func (t Test) withClock(schedule overlay.RunConfig) overlay.RunConfig {
	schedule.IdleLimit = t.IdleLimit
	if t.WholeProcess {
		schedule.StandaloneStart = StartTime(schedule)
	}
	return schedule
}

// hashSeed scrambles a seed, so that consecutive seeds give unrelated numbers.
func hashSeed(seed uint64) uint64 {
	const goldenRatio = 0x9e3779b97f4a7c15
	z := (seed + 1) * goldenRatio
	return (z ^ z>>32) * goldenRatio
}

// DelayModes are the modes in which a seed injects delays.
const DelayModes = overlay.DelayGoroutines | overlay.PauseProcess

// InjectsDelays reports whether a run with this configuration can have delays.
func InjectsDelays(c overlay.RunConfig) bool {
	if c.Replay {
		return TotalDelay(c.Switches) > 0
	}
	return c.Modes&DelayModes != 0
}

// TotalDelay returns the sum of the delays among the switches.
func TotalDelay(switches []overlay.Switch) (total time.Duration) {
	for _, s := range switches {
		d, _ := s.Delay()
		total += d
	}
	return total
}
