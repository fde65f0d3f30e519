package runtime

import "unsafe"

// A process that plays every order of a test runs it again and again, and asks for the order of each run.

// gyreRecords is called when the function of a test begins. What comes before is no choice.
//
//go:linkname gyreRecords
func gyreRecords() {
	if !gyreWatches {
		gyreEvery = gyreRound{epoch: gyreEvery.epoch + 1}
	}
	if board := gyre.board; gyreEach() && board.asks != 0 && board.logs == 0 {
		board.text, board.logs, gyreWatches = 0, 1, true
		who := getg().gyreID
		if who == 0 { // it is in no bubble, and will open one
			who = 1 << 28
		}
		gyreOnly(who)
	}
}

// gyreAskOrder tells that a run is over, and waits for the order of the next one.
func gyreAskOrder() {
	var one [1]byte
	board := gyre.board
	fd := board.asks
	write1(uintptr(fd), noescape(unsafe.Pointer(&one)), 1)
	if read(int32(fd), noescape(unsafe.Pointer(&one)), 1) != 1 {
		exit(0)
	}
	board.text, board.failed, board.logs = 0, 0, 0
}

// gyreRecorded ends the records of a run. What still stands before a lock blocks there.
func gyreRecorded() {
	const most = 8
	for i, b := 0, gyreHost.bubble; i < most && b != nil && b.gyre.others(getg()); i++ { // who has woken just now
		timeSleep(1)
	}
	gyreWatches = false
	if b := gyreHost.bubble; b != nil {
		if gyre.board.logs == 1 {
			gyre.board.logs = 3
		}
		b.gyre.shut = true
		if b.gyre.n > 0 {
			timeSleep(1)
		}
	}
}
