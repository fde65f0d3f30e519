package time

import _ "unsafe" // for go:linkname

// gyreCountPoll counts a non-blocking check, to detect busy-waiting.
//
//go:linkname gyreCountPoll runtime.gyreCountPoll
func gyreCountPoll()

//go:linkname gyreFinePoint runtime.gyreFinePoint
func gyreFinePoint()

//go:linkname gyreTraceDuration runtime.gyreTraceDuration
func gyreTraceDuration(ns int64)

//go:linkname gyreExtraPoint runtime.gyreExtraPoint
func gyreExtraPoint()

//go:linkname gyreClockPoint runtime.gyreClockPoint
func gyreClockPoint(before bool)
