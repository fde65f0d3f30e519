package runtime

import _ "unsafe" // for go:linkname

// A test can print anything, so gyre test takes its verdicts from the runtime and from package testing. They print
// lines that begin with a NUL byte, which CutReports in package overlay removes from the output. Nothing here passes a
// scheduling point, so the schedule stays as it is.

// gyreReports reports whether gyre test reads the output of this process. That is not so for a host of a scenario, for
// a child process of a test, or for a replay under go test.
//
//go:linkname gyreReports
func gyreReports() bool {
	if gyre.shared == nil {
		return gyreRealDelays.hasDriver
	}
	return !gyreReplayState.driverless && (!gyreWholeProgram() || gyreStandalone())
}

// gyreReportEnd reports that the runtime is about to end the process, because of a "crash" or a "leak".
func gyreReportEnd(why string) {
	if gyreReports() {
		print("\x00gyre: end\t", why, "\n")
	}
}

// gyreReportGoroutine says to which test the goroutine belongs whose traceback follows, unless runtime.Stack has asked
// for that. In a test that hangs, it also says whether timers have kept the goroutine running.
func gyreReportGoroutine(gp *g) {
	if self := getg(); self.writebuf == nil && gp.gyreTest != "" && gyreReports() {
		print("\x00gyre: goroutine\t", gp.goid, "\t", gp.gyreTest, "\n")
		if gyreTickingSince != 0 && gp.gyreBlockedAt > gyreTickingSince {
			print("\x00gyre: ticking\t", gp.goid, "\n")
		}
	}
}

// gyreObstructed has the tests for which an obstacle was reported last, so that a loop of retries does not flood the
// output. The print lock guards it.
var gyreObstructed struct {
	tests [64]string
	count int
}

// gyreReportObstacle reports that the test of the calling goroutine needs something that it cannot have here. Its
// later failures may be due to that.
func gyreReportObstacle() {
	if !gyreReports() {
		return
	}
	printlock()
	seen, test, isNew := &gyreObstructed, getg().gyreTest, true
	for _, earlier := range seen.tests[:min(seen.count, len(seen.tests))] {
		isNew = isNew && earlier != test
	}
	if isNew {
		seen.tests[seen.count%len(seen.tests)] = test
		seen.count++
		print("\x00gyre: obstacle\t", test, "\n")
	}
	printunlock()
}

// gyreEnterTest makes the calling goroutine, and those that it starts, belong to a test.
//
//go:linkname gyreEnterTest
func gyreEnterTest(name string) {
	getg().gyreTest = name
	gyreOpenAccount(getg())
}

// gyreSwapMessage stores what the calling goroutine has just logged, and returns what it had logged before.
//
//go:linkname gyreSwapMessage
func gyreSwapMessage(message string) (old string) {
	gp := getg()
	old, gp.gyreMessage = gp.gyreMessage, message
	return old
}
