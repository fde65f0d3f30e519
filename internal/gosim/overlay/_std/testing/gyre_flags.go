package testing

import (
	"flag"
	"strconv"
	"time"
	_ "unsafe" // for go:linkname
)

// gyre test passes its -parallel and -timeout in flags of their own. Ginkgo refuses -test.parallel, and -test.timeout
// would fire in virtual time.
var gyreFlags struct {
	hasParallel, hasTimeout bool
	timeout                 time.Duration
}

// gyreInitFlags registers those flags, after the usual ones.
func gyreInitFlags() {
	if gyreStandalone() {
		*parallel = 8
	}
	flag.Func("test.gyre.parallel", "run `n` tests in parallel (for use only by gyre)", func(s string) (err error) {
		gyreFlags.hasParallel = true
		*parallel, err = strconv.Atoi(s)
		return err
	})
	flag.Func("test.gyre.timeout", "base T.Deadline on `d` (for use only by gyre)", func(s string) (err error) {
		gyreFlags.hasTimeout = true
		gyreFlags.timeout, err = time.ParseDuration(s)
		return err
	})
}

//go:linkname gyreRunStart runtime.gyreRunStart
func gyreRunStart() int64

//go:linkname gyreTestStart runtime.gyreTestStart
func gyreTestStart() int64

//go:linkname gyreNoteClockForCaller runtime.gyreNoteClockForCaller
func gyreNoteClockForCaller()

// gyreDeadline returns what t.Deadline reports in the place of usual.
func (t *T) gyreDeadline(usual time.Time) time.Time {
	gyreNoteClockForCaller()
	switch {
	case gyreFlags.hasTimeout && gyreFlags.timeout == 0:
		return time.Time{}
	case gyreFlags.hasTimeout && gyreStandalone():
		// Each test has the whole timeout, because virtual time jumps between tests.
		top := &t.common
		for top.level > 1 {
			top = top.parent
		}
		return time.Unix(0, max(top.gyreStart, gyreRunStart())).Add(gyreFlags.timeout)
	case gyreStandalone():
		return time.Unix(0, gyreRunStart()).Add(10 * time.Minute) // the default of go test
	case gyreFlags.hasTimeout && !usual.IsZero():
		return usual.Add(gyreFlags.timeout - *timeout)
	}
	return usual
}
