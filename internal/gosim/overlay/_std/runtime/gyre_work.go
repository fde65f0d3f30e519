package runtime

import _ "unsafe" // for go:linkname

// gyreWork counts what a process does between its scheduling points. The driver estimates CPU time from it, which
// unlike a measurement is the same on every machine. The layout must match Work in package overlay.
type gyreWork struct {
	allocations, allocated uint64 // objects and bytes
	scanned                uint64 // the bytes that the collector has scanned
	syscalls               uint64
	accesses               uint64 // the plain memory accesses of the goroutines that have exited
	secrets                uint64 // the calls of crypto/rand, which stand for keys and signatures
}

// gyreCountAllocation is called by mallocgc.
//
//go:nosplit
func gyreCountAllocation(size uintptr) {
	if shared := gyre.shared; shared != nil {
		shared.work.allocations++
		shared.work.allocated += uint64(size)
	}
}

// gyreCountCollection is called when the collector has finished marking.
func gyreCountCollection() {
	if shared := gyre.shared; shared != nil {
		shared.work.scanned += uint64(gcController.heapScanWork.Load() + gcController.globalsScanWork.Load())
	}
}

// gyreCountSyscall is called before a system call that may block.
//
//go:nosplit
func gyreCountSyscall() {
	if shared := gyre.shared; shared != nil {
		shared.work.syscalls++
	}
}

// gyreAccounts divides the work of a run with a trace among its tests and subtests. A goroutine is charged to the
// account g.gyreAccount, which it inherits. Account 0 has what belongs to no test, or to one that came too late.
var gyreAccounts struct {
	balance [1 << 12]uint64
	last    uint32 // the last account that has been opened
	charged uint64 // the sum of all balances
}

// gyreOpenAccount gives a new account to gp, which begins a test.
func gyreOpenAccount(gp *g) {
	if a := &gyreAccounts; gyre.shared != nil && gyre.shared.traceLen != 0 {
		gyreChargeTest(gp)
		gp.gyreAccount = 0
		if int(a.last)+1 < len(a.balance) {
			a.last++
			gp.gyreAccount = a.last
		}
	}
}

// gyreChargeTest charges gp, which has been running, with the work since the last call. The weights are roughly those
// of the driver's steps, but only the ratios between accounts matter.
func gyreChargeTest(gp *g) {
	if shared, a := gyre.shared, &gyreAccounts; shared != nil && shared.traceLen != 0 {
		w := &shared.work
		total := shared.points + 5*shared.progress + w.allocations/2 + w.allocated/256 + 80*w.syscalls + w.accesses/64
		a.balance[gp.gyreAccount] += total - a.charged
		a.charged = total
	}
}

// gyreWorkOfTest returns the balance of the calling goroutine's account.
//
//go:linkname gyreWorkOfTest
func gyreWorkOfTest() uint64 {
	gyreChargeTest(getg())
	return gyreAccounts.balance[getg().gyreAccount]
}
