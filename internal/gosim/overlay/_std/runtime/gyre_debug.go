package runtime

import "unsafe"

// A test binary can replay one schedule by itself, under go test or a debugger. The schedule is compiled into it: the
// overlay adds a file to the package under test, which defines the variable gyreReplay.
//
// Such a binary is run with other flags than the driver uses, and its source may have been edited. Both renumber
// goroutines and operations. So a step is known by the stack at which it happens, and becomes a numbered switch only
// when a goroutine gets there (gyre_debug_steps.go).
//
// A replay never passes. If it does not reproduce the failure, it says why, and fails.

// A GyreReplay is a schedule that is compiled into a test binary. It is exported for the generated file, which
// Replay.Source in package overlay writes, and for package testing.
type GyreReplay struct {
	File        string      // the schedule file, for messages
	Test        string      // the top-level test that fails
	FailsInTest bool        // it fails before package testing reports its result, unlike with a leak
	Args        []string    // appended to the command line
	Flags       [][2]string // names and values of flags of package testing, which override the command line

	// These are as in gyreSharedMem.
	Seed, Modes, PreemptProb, PointLog uint64
	StartTime                          int64

	// A replay has steps, or numbered switches, or a probability of preemption with which the seed generates them.
	Goroutines []GyreGoroutine
	Steps      []GyreStep
	Switches   [][4]uint32 // the fields of gyreSwitch
}

// gyreReplay is initialised statically, so it can be read before any package is.
//
//go:linkname gyreReplay
var gyreReplay *GyreReplay

// gyreReplayState is the state of a process that replays gyreReplay.
var gyreReplayState struct {
	active     bool
	driverless bool // no driver has started the process; otherwise one is checking that the replay works
	testsBegan bool
	complained bool
}

// gyreWillReplay reports whether the process is to replay a schedule. A child process of the test that runs the same
// binary is not; package testing sets the variable for it.
func gyreWillReplay() bool { return gyreReplay != nil && gogetenv("GYRE_REPLAYING") == "" }

// gyreInitReplay configures the run from gyreReplay, the recorded schedule that is compiled into the test binary, if
// there is one. It runs right after gyreInit. Under go test or a debugger no gyre command has passed the process its
// shared memory, so it allocates a private substitute.
func gyreInitReplay() {
	if !gyreWillReplay() {
		return
	}
	replay := gyreReplay
	gyreReplayState.active = true
	gyreReplayState.driverless = gyre.shared == nil // no gyre command has started this process
	shared := gyre.shared
	if shared == nil {
		shared = (*gyreSharedMem)(sysAlloc(unsafe.Sizeof(gyreSharedMem{}), &memstats.other_sys, "gyre"))
		if shared == nil {
			throw("gyre: no memory")
		}
		if replay.StartTime != 0 {
			// The whole process runs in virtual time, so it needs the host name that SharedMem.Attach would give it.
			envs = append(envs, "GYRE_HOST=gyre", "GYRE_HOSTS=gyre")
		}
	}

	// Write the configuration that the gyre command would have written.
	shared.seed, shared.modes = replay.Seed, replay.Modes
	shared.preemptProb, shared.startTime = replay.PreemptProb, replay.StartTime
	shared.pointLog, shared.listLen = replay.PointLog, 0 // the list of scheduling choices is filled below
	const off, on = 0, 1
	shared.countDraws = on       // count the random numbers of each goroutine
	shared.replay = on           // follow a list of scheduling choices
	if replay.PreemptProb != 0 { // there is no such list: the seed generates the schedule again
		shared.replay = off
	}
	for _, s := range replay.Switches {
		shared.insertSwitch(gyreSwitch{goroutine: s[0], operation: s[1], next: s[2], instead: s[3]})
	}
	gyreUseSharedMem(shared)
}

// insertSwitch adds a scheduling choice to the replayed schedule, which stays sorted by goroutine and operation.
func (shared *gyreSharedMem) insertSwitch(s gyreSwitch) {
	i := shared.listLen
	for ; i > 0; i-- {
		before := shared.list[i-1]
		if before.goroutine < s.goroutine || before.goroutine == s.goroutine && before.operation < s.operation {
			break
		}
		shared.list[i] = before
	}
	shared.list[i] = s
	shared.listLen++
}

// gyreActiveReplay returns the schedule that this process replays by itself, or nil.
//
//go:linkname gyreActiveReplay
func gyreActiveReplay() *GyreReplay {
	if !gyreReplayState.active {
		return nil
	}
	return gyreReplay
}

// gyreBeginReplayedTests is called by package testing when it is certain that tests are to run. A process that only
// lists them may exit successfully.
//
//go:linkname gyreBeginReplayedTests
func gyreBeginReplayedTests() { gyreReplayState.testsBegan = true }

// gyreEndReplay is called when the process exits. It does not return if that would let a replay pass.
func gyreEndReplay(exitCode int) {
	if !gyreReplayState.testsBegan {
		return
	}
	gyreCheckReplay(exitCode == 0)
	if exitCode == 0 {
		exit(1)
	}
}

// gyreCheckReplay tells the user, once, if a step of the schedule has not happened, or if the test has passed.
// ReplayDiverged in package overlay recognises the message by its beginning.
//
//go:linkname gyreCheckReplay
func gyreCheckReplay(passed bool) {
	if !gyreReplayState.active || gyreReplayState.complained {
		return
	}
	steps := gyreReplay.Steps
	firstMissed := 0
	for firstMissed < len(steps) && steps[firstMissed].made {
		firstMissed++
	}
	if firstMissed == len(steps) && !passed {
		return
	}
	gyreReplayState.complained = true
	print("gyre: the replay does not reproduce ", gyreReplay.File, "\n")
	switch {
	case firstMissed < len(steps):
		print("gyre: it could not follow the schedule, since this did not happen: ", steps[firstMissed].Text, "\n")
	case len(steps) > 0:
		print("gyre: it followed the schedule, but the test passed\n")
	default:
		print("gyre: the test passed\n")
	}
	print("gyre: if you have fixed the bug, confirm that with gyre test, and remove the replay's settings\n")
	print("gyre: otherwise run gyre debug --settings again, which fits the replay to your code\n")
}

// gyreHidden holds what gyreShowToReplay restores.
var gyreHidden struct {
	goroutine                 guintptr // 0 if none is hidden
	operations, points, draws uint32
	random, schedulerRandom   gyreStream
	now                       int64
	progress                  uint64
}

// gyreHideFromReplay begins a stretch of code that did not run when the schedule was recorded, such as the printing of
// go test -v. Until gyreShowToReplay, the goroutine's operations do not count and take no virtual time. It returns
// false, and does nothing, if the process is no replay or a goroutine is hidden already.
//
//go:linkname gyreHideFromReplay
func gyreHideFromReplay() bool {
	gp, saved := getg(), &gyreHidden
	if !gyreReplayState.active || saved.goroutine != 0 {
		return false
	}
	saved.goroutine.set(gp)
	saved.operations, saved.points, saved.draws, saved.random = gp.gyreOps, gp.gyrePoints, gp.gyreDraws, gp.gyreRandom
	saved.progress = gyre.shared.progress
	if b := gp.bubble; b != nil {
		saved.now, saved.schedulerRandom = b.now, b.gyre.random
	}
	gp.gyreCritical++ // turn preemption off
	return true
}

// gyreShowToReplay ends the stretch of code that a successful gyreHideFromReplay began. It restores the goroutine's
// counters, the random streams and the clock, so that the replayed schedule continues as if that code had not run.
//
//go:linkname gyreShowToReplay
func gyreShowToReplay() {
	gp, saved := getg(), &gyreHidden
	gp.gyreCritical--
	gp.gyreOps, gp.gyrePoints, gp.gyreDraws, gp.gyreRandom = saved.operations, saved.points, saved.draws, saved.random
	// If the goroutine has blocked meanwhile, others have seen the time, which must not go back.
	if b := gp.bubble; b != nil && gyre.shared.progress == saved.progress {
		b.now, b.gyre.random = saved.now, saved.schedulerRandom
	}
	saved.goroutine = 0
}
