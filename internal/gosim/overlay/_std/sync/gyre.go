package sync

import _ "unsafe" // for go:linkname

// gyreSchedPoint is a scheduling point: the running goroutine may be preempted here.
//
//go:linkname gyreSchedPoint runtime.gyreSchedPoint
func gyreSchedPoint()

//go:linkname gyreFinePoint runtime.gyreFinePoint
func gyreFinePoint()

//go:linkname gyrePollPoint runtime.gyrePollPoint
func gyrePollPoint()

//go:linkname gyreExtraPoint runtime.gyreExtraPoint
func gyreExtraPoint()

//go:linkname gyreIsUserPool runtime.gyreIsUserPool
func gyreIsUserPool() bool

//go:linkname gyrePoolDrops runtime.gyrePoolDrops
func gyrePoolDrops() bool

//go:linkname gyreNoteOrder runtime.gyreNoteOrder
func gyreNoteOrder()

//go:linkname gyreRacePoolDraw runtime.gyreRacePoolDraw
func gyreRacePoolDraw(n uint32) uint32
