package runtime

// A program may never end although its timers fire: if a goroutine waits for a lock that nobody releases, a ticker in
// the background keeps all the others going.

// gyreStuck ends the program if it gets nowhere. The root calls it whenever no goroutine can run.
func gyreStuck(b *synctestBubble) {
	const often, minute = 1 << 20, 60_000_000_000
	d := &b.gyre
	d.idle++
	switch played := b.now - max(gyre.board.alone, d.begun); {
	case b == gyreHost.bubble && (played > 60*minute || played > 10*minute && d.idle > often):
		gyreLocked(b, b.now-minute)
		fatal("the test has not ended after " + gyreMinutes(played) + " of its time")
	case d.idle%often == 0:
		gyreLocked(b, d.looked)
		d.looked = b.now
	}
}

// gyreLocked ends the program if a goroutine has waited for a lock since a certain time.
func gyreLocked(b *synctestBubble, since int64) {
	if b.gyre.outside[gyreLock] == 0 {
		return
	}
	longest := b.now
	forEachG(func(gp *g) {
		if gp.bubble == b && gp.gyreWaits == gyreLock {
			longest = min(longest, gp.gyreSince)
		}
	})
	if longest < since {
		fatal("deadlock: a goroutine has waited for a lock for " + gyreMinutes(b.now-longest) + ", and nobody releases it")
	}
}

func gyreMinutes(ns int64) string {
	var digits [20]byte
	return string(itoa(digits[:], uint64(ns/60_000_000_000))) + " minutes"
}
