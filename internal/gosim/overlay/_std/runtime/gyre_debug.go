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

// gyreInitReplay configures the run as gyreReplay says, if there is one. It runs right after gyreInit.
func gyreInitReplay() {
	if !gyreWillReplay() {
		return
	}
	r := gyreReplay
	gyreReplayState.active, gyreReplayState.driverless = true, gyre.shared == nil
	shared := gyre.shared
	if shared == nil {
		shared = (*gyreSharedMem)(sysAlloc(unsafe.Sizeof(gyreSharedMem{}), &memstats.other_sys, "gyre"))
		if shared == nil {
			throw("gyre: no memory")
		}
		if r.StartTime != 0 { // as in SharedMem.Attach
			envs = append(envs, "GYRE_HOST=gyre", "GYRE_HOSTS=gyre")
		}
	}
	shared.seed, shared.modes, shared.preemptProb, shared.startTime = r.Seed, r.Modes, r.PreemptProb, r.StartTime
	shared.pointLog, shared.countDraws, shared.replay, shared.listLen = r.PointLog, 1, 1, 0
	if r.PreemptProb != 0 {
		shared.replay = 0
	}
	for _, s := range r.Switches {
		shared.insertSwitch(gyreSwitch{s[0], s[1], s[2], s[3]})
	}
	gyreUseSharedMem(shared)
}

// insertSwitch adds a switch to the replayed schedule, which stays sorted.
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
	missed := 0
	for missed < len(steps) && steps[missed].made {
		missed++
	}
	if missed == len(steps) && !passed {
		return
	}
	gyreReplayState.complained = true
	print("gyre: the replay does not reproduce ", gyreReplay.File, "\n")
	switch {
	case missed < len(steps):
		print("gyre: it could not follow the schedule, since this did not happen: ", steps[missed].Text, "\n")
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
	gp, h := getg(), &gyreHidden
	if !gyreReplayState.active || h.goroutine != 0 {
		return false
	}
	h.goroutine.set(gp)
	h.operations, h.points, h.draws, h.random = gp.gyreOps, gp.gyrePoints, gp.gyreDraws, gp.gyreRandom
	h.progress = gyre.shared.progress
	if b := gp.bubble; b != nil {
		h.now, h.schedulerRandom = b.now, b.gyre.random
	}
	gp.gyreCritical++
	return true
}

// gyreShowToReplay ends what a successful gyreHideFromReplay began.
//
//go:linkname gyreShowToReplay
func gyreShowToReplay() {
	gp, h := getg(), &gyreHidden
	gp.gyreCritical--
	gp.gyreOps, gp.gyrePoints, gp.gyreDraws, gp.gyreRandom = h.operations, h.points, h.draws, h.random
	// If the goroutine has blocked meanwhile, others have seen the time, which must not go back.
	if b := gp.bubble; b != nil && gyre.shared.progress == h.progress {
		b.now, b.gyre.random = h.now, h.schedulerRandom
	}
	h.goroutine = 0
}
