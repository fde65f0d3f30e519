package testing

import (
	"context"
	"strconv"
	"time"
	_ "unsafe" // for go:linkname
)

//go:linkname gyreSetUndisturbed runtime.gyreSetUndisturbed
func gyreSetUndisturbed(on bool)

//go:linkname gyreNextTimer runtime.gyreNextTimer
func gyreNextTimer() (wait int64, pending bool)

//go:linkname gyreAllowWait runtime.gyreAllowWait
func gyreAllowWait(ns int64)

//go:linkname gyreAbort runtime.gyreAbort
func gyreAbort(message string)

// gyreAddedTests follow the tests that the go command has found.
var gyreAddedTests []InternalTest

// GyreCalls returns what Gyre's package calls needs. Its type Runtime describes the fields.
func GyreCalls() (r struct {
	AddTest      func(string, func(*T))
	NextTimer    func() (time.Duration, bool)
	AllowWait    func(time.Duration)
	Undisturbed  func(bool)
	TakeCleanups func(*T) []func()
	Abort        func(string)
	Report       func(key, value string)
}) {
	r.AddTest = func(name string, run func(*T)) { gyreAddedTests = append(gyreAddedTests, InternalTest{name, run}) }
	r.NextTimer = func() (time.Duration, bool) {
		wait, pending := gyreNextTimer()
		return time.Duration(wait), pending
	}
	r.AllowWait = func(d time.Duration) { gyreAllowWait(int64(d)) }
	r.Undisturbed, r.TakeCleanups, r.Abort = gyreSetUndisturbed, gyreTakeCleanups, gyreAbort
	r.Report = func(key, value string) {
		if gyreReports() {
			print("\x00gyre: calls\t" + key + "\t" + strconv.Quote(value) + "\n")
		}
	}
	return r
}

func gyreTakeCleanups(t *T) (cleanups []func()) {
	t.cancelCtx()
	t.mu.Lock()
	defer t.mu.Unlock()
	t.ctx, t.cancelCtx = context.WithCancel(context.Background())
	cleanups, t.cleanups = t.cleanups, nil
	return cleanups
}
