package testing

import (
	"runtime"
	"strconv"
	"time"
	_ "unsafe" // for go:linkname
)

// This file tells gyre test of each failure and of the result of each test. See gyre_report.go in package runtime.

//go:linkname gyreReports runtime.gyreReports
func gyreReports() bool

//go:linkname gyreEnterTest runtime.gyreEnterTest
func gyreEnterTest(name string)

//go:linkname gyreWorkOfTest runtime.gyreWorkOfTest
func gyreWorkOfTest() uint64

//go:linkname gyreSwapMessage runtime.gyreSwapMessage
func gyreSwapMessage(message string) (old string)

// gyreReportFailure prints the test, the kind, the message and the call stack of a call of Fail.
//
//go:norace
func gyreReportFailure(c *common) {
	if c.parent == nil || !gyreReports() {
		return
	}
	const skip, maxMessage = 3, 2000 // runtime.Callers, this function and Fail
	var callers [50]uintptr
	frames := runtime.CallersFrames(callers[:runtime.Callers(skip, callers[:])])
	kind, message, stack := "plain", "", ""
	for depth, more := 0, true; more; depth++ {
		var frame runtime.Frame
		frame, more = frames.Next()
		switch frame.Function {
		case "testing.(*common).Fail": // a subtest passes its failure on to its parent
			return
		case "testing.(*common).Error", "testing.(*common).Errorf", "testing.(*common).Fatal", "testing.(*common).Fatalf":
			if depth <= 1 {
				message = gyreSwapMessage("")
			}
		case "testing.(*common).checkRaces":
			kind = "race"
		case "testing.tRunner.func1.2", "testing.fRunner.func1.2": // the test has panicked
			kind = "panic"
		}
		stack += "\t" + frame.File + ":" + strconv.Itoa(frame.Line)
	}
	message = strconv.Quote(message[:min(len(message), maxMessage)])
	print("\x00gyre: failure\t" + c.name + "\t" + kind + "\t" + message + stack + "\n")
}

// gyreReportResult prints the result of a test or subtest that has failed, or of any under -test.v. It reads the fields
// without the lock, which would be a scheduling point.
//
//go:norace
func gyreReportResult(c *common) {
	if c.failed || c.chatty != nil {
		gyrePrintResult(c.name, c.failed, c.skipped, c.duration)
	}
}

func gyrePrintResult(name string, failed, skipped bool, took time.Duration) {
	result := "pass"
	if failed {
		result = "fail"
	} else if skipped {
		result = "skip"
	}
	if gyreReports() {
		print("\x00gyre: result\t" + name + "\t" + result + "\t" + strconv.FormatInt(int64(took), 10) + "\t" +
			strconv.FormatUint(gyreWorkOfTest(), 10) + "\n")
	}
}
