package runtime

// gyreLeaked looks for goroutines that wait for ever: nothing that still runs can reach what they wait for. It prints
// their stacks, and reports whether there are some.
func gyreLeaked() bool {
	const settle = 10_000_000_000 // nanoseconds: whoever only needs time goes on
	waits, runs := gyreBlocked(_Gwaiting), gyreBlocked(_Grunnable)
	if gyreWorking() {
		waits = gyreHost.bubble.gyre.outside[gyreLock] > 0
	}
	if !waits && !runs {
		return false
	}
	ended := gyreHost.bubble.now
	timeSleep(settle)
	if !gyreBlocked(_Gwaiting) {
		return false
	}
	works := func(gp *g) bool { return gyreLeft(gp, _Gwaiting) && gp.gyreSince > ended+settle/2 }
	if gyre.board.modes&gyreActive != 0 && gyreSome(works) {
		gyreTell("these goroutines still work", works)
		return true
	}
	if gyreHost.bubble.gyre.outside[gyreLock] > 0 { // it may only be held for long
		timeSleep(5 * settle)
	}
	gyreOrdinary(true)
	goroutineLeakGC()
	lost := func(gp *g) bool { return gyreLeft(gp, _Gleaked) || gyreLeft(gp, _Gwaiting) && gyreShut(gp) }
	leaks := gyreSome(lost)
	if leaks {
		gyreTell("nothing can wake these goroutines any more", lost)
	}
	gyreOrdinary(false)
	return leaks
}

// gyreTell prints the stacks of some goroutines that are left behind.
func gyreTell(why string, which func(*g) bool) {
	print("goroutine leak: the test has ended, but ", why, "\n")
	systemstack(func() {
		forEachG(func(gp *g) {
			if which(gp) {
				gp.gyreSince = gyreTold
				print("\n")
				goroutineheader(gp)
				traceback(^uintptr(0), ^uintptr(0), 0, gp)
			}
		})
	})
}

// gyreOrdinary gives goroutines that wait for a channel of a bubble the reason of an ordinary one, or the other way
// round: the collector looks for leaks among ordinary ones only.
func gyreOrdinary(ordinary bool) {
	reasons := [...][2]waitReason{
		{waitReasonSynctestChanReceive, waitReasonChanReceive}, {waitReasonSynctestChanSend, waitReasonChanSend},
		{waitReasonSynctestSelect, waitReasonSelect},
	}
	forEachG(func(gp *g) {
		if gp.bubble == nil || gp.bubble != gyreHost.bubble || gp.waiting == nil || gp.waiting.c.get() == nil {
			return
		}
		for sg := gp.waiting; sg != nil; sg = sg.waitlink {
			if sg.c.get().bubble == nil {
				return
			}
		}
		for _, r := range reasons {
			if ordinary && gp.waitreason == r[0] {
				gp.waitreason = r[1]
			} else if !ordinary && gp.waitreason == r[1] {
				gp.waitreason = r[0]
			}
		}
	})
}

// gyreWorking reports whether the test always leaves workers behind. Then only who waits for a lock is a leak.
func gyreWorking() bool { return gyre.board.modes&gyreWorkers != 0 }

// gyreShut reports whether a goroutine has waited for a lock for long. If a variable of a package leads to the lock,
// the collector believes that somebody may still release it.
func gyreShut(gp *g) bool {
	const long = 50_000_000_000 // nanoseconds
	return gp.gyreWaits == gyreLock && gp.bubble.now-gp.gyreSince >= long
}

const gyreTold = -1 // the gyreSince of a goroutine that an earlier run has left behind

// gyreBlocked reports whether the test has left a goroutine behind that is in a state.
func gyreBlocked(status uint32) bool {
	return gyreSome(func(gp *g) bool { return gyreLeft(gp, status) })
}

func gyreSome(which func(*g) bool) (some bool) {
	forEachG(func(gp *g) { some = some || which(gp) })
	return some
}

func gyreLeft(gp *g, status uint32) bool {
	if status == _Gleaked && gyreWorking() && gp.gyreWaits != gyreLock {
		return false
	}
	return gp.bubble != nil && gp.bubble == gyreHost.bubble && gp != gp.bubble.root && gp != gyreHost.signals.ptr() &&
		gp.gyreID > gyreBegan.born && gp.gyreSince != gyreTold && readgstatus(gp)&^_Gscan == status
}
