package overlay

// An edit inserts code into a file of the standard library. The place is found by syntax, so it does not depend on line
// numbers or comments: within the named function or type, the one statement or field that begins with the given text.
// The code goes in front of it, on the same line, so that lines keep their numbers.
type edit struct {
	file   string // below GOROOT/src
	within string // a function, a method as "Type.Method", or a type
	before string // the statement or field; "" for the beginning of the function's body
	insert string
}

// edits are all changes of existing files. What they call is in the new files under _std.
var edits = []edit{
	// A goroutine that becomes runnable waits for the turn.
	{"runtime/proc.go", "runqput", "", "if gyreQueued(gp) { return };"},

	// A goroutine that blocks, yields or ends passes the turn on.
	{"runtime/proc.go", "park_m", "casgstatus(gp, _Grunning, _Gwaiting)", "gyreWhy := gp.waitreason;"},
	{"runtime/proc.go", "park_m", "schedule()", "gyreGone(bubble, gp, gyreWhy);"},
	{"runtime/proc.go", "goschedImpl", "if preempted && sched.gcwaiting.Load() {",
		"if !preempted && gyreYield(gp) { schedule() };"},
	{"runtime/proc.go", "goyield_m", "runqput(pp, gp, false)", "if gyreYield(gp) { schedule() };"},
	{"runtime/proc.go", "gdestroy", "gp.bubble = nil", "gyreGone(gp.bubble, gp, waitReasonZero);"},
	{"runtime/coro.go", "coroswitch_m", "canCAS := true",
		"if b := gp.bubble; b != nil && b.gyre.turn.ptr() == gp { b.gyre.turn = c.gp };"},

	// Which thread goes on, and when a new one takes memory, depends on no race between threads.
	{"runtime/proc.go", "startlockedm", "notewakeup(&mp.park)", "if gyre.board != nil { gyreThread(mp); return };"},
	{"runtime/proc.go", "allocm", "if sched.freem != nil {", "gyreEnded();"},
	{"runtime/proc.go", "sysmon", "usleep(delay)", "delay = gyreMonitor(delay);"},

	// The scheduler's own data, and its beginning and end.
	{"runtime/runtime2.go", "g", "bubble *synctestBubble",
		"gyreID, gyreOperation uint32; gyreFrom gyreFrame; gyreRandom gyreStream; gyreWaits uint8; gyrePolls uint64; " +
			"gyreSince int64; gyreAccesses, gyreStop, gyreAsked, gyreHow uint32; " +
			"gyreBefore uintptr; gyreOurs int32;"},
	{"runtime/proc.go", "newproc1", "if mp.curg != nil {", "gyreBorn(newg, callergp);"},
	{"runtime/synctest.go", "synctestBubble", "active int", "gyre gyreSched;"},
	{"runtime/synctest.go", "synctestBubble.maybeWakeLocked", "", "if bubble.gyre.on { return nil };"},
	{"runtime/synctest.go", "synctestRun", "gp.bubble = bubble", "gyreOpen(bubble);"},
	{"runtime/synctest.go", "synctestRun", "next := bubble.timers.wakeTime()", "if gyreAway(bubble) { continue };"},
	{"runtime/synctest.go", "synctestRun", "total := bubble.total", "gyreClose(bubble);"},
	{"runtime/proc.go", "main", "", "gyreStart();"},
	{"runtime/proc.go", "main", "needUnlock = false", "gyre.ready = true;"},

	// Random numbers come from the seed.
	{"runtime/rand.go", "randinit", "seed := &globalRand.seed", "startupRand = gyreStartup[:];"},
	{"runtime/rand.go", "rand", "", "if gyre.board != nil { return getg().gyreRandom.draw() };"},
	{"runtime/select.go", "selectgo", "j := cheaprandn(uint32(norder + 1))", "cheaprandn := gyreRandn;"},
	{"runtime/time.go", "timer.maybeAdd", "t.rand = cheaprand()",
		"cheaprand := func() uint32 { return gyreRandn(1<<31) };"},
	{"crypto/internal/sysrand/rand.go", "Read", "", "if gyreEntropy(b) { return };"},
	{"runtime/vgetrandom_linux.go", "vgetrandom", "", "if gyreEntropy(p) { return len(p), true };"},

	// A timer that is set and fires is told in the story of a run.
	{"time/sleep.go", "when", "", "gyreSpan(int64(d));"},
	{"runtime/time.go", "timer.modify", "", "gyreSets(t, when);"},
	{"runtime/time.go", "timer.unlockAndRun", "", "gyreFires(t, bubble);"},

	// The compiler replaces this function, but not where atomic operations are functions: see Functions.
	{"crypto/internal/constanttime/constant_time.go", "boolToUint8", "", "if b { return 1 }; return 0;"},

	// Real time stays outside.
	{"runtime/time.go", "time_runtimeNow", "return time_now()",
		"if gyre.board != nil && !gyre.ready { return 946684800, 0, 0 };"},
	{"runtime/sema.go", "internal_sync_nanotime", "return nanotime()", "nanotime := time_runtimeNano;"},

	// The collector does the same work at the same allocation in every run.
	{"runtime/mgc.go", "gcTrigger.test", "return gcController.heapLive.Load() >= trigger",
		"if gyre.active > 0 { trigger = 2*gcController.heapMarked + 64<<20 };"},
	{"runtime/mgc.go", "clearpools", "", "if gyre.active > 0 { return };"},

	// Another goroutine may run first at these operations.
	{"sync/mutex.go", "Mutex.Lock", "", "gyrePoint(); m.gyreAsks(); gyreTakes(m);"},
	{"sync/rwmutex.go", "RWMutex.RLock", "", "gyrePoint(); rw.gyreAsks(); gyreWrites(rw);"},
	{"sync/rwmutex.go", "RWMutex.Lock", "r := rw.readerCount.Add(-rwmutexMaxReaders) + rwmutexMaxReaders",
		"gyreWrites(rw);"},
	{"runtime/chan.go", "chansend1", "", "gyrePoint(); gyreTouch(unsafe.Pointer(c), gyreToWrite, 0);"},
	{"runtime/chan.go", "chanrecv1", "", "gyrePoint(); gyreTouch(unsafe.Pointer(c), gyreToWrite, 0);"},
	{"runtime/chan.go", "chanrecv2", "", "gyrePoint(); gyreTouch(unsafe.Pointer(c), gyreToWrite, 0);"},
	{"runtime/select.go", "selectgo", "gp := getg()",
		"gyrePoint(); gyreTouch(nil, gyreToRead, 0); if !block { gyrePolled() };"},
	{"runtime/select.go", "selectgo", "var (", "gyreSelect(scases, pollorder, nsends);"},

	// And at these, if the seed wants more places.
	{"runtime/proc.go", "newproc", "systemstack(func() {", "defer gyreFine();"},
	{"runtime/chan.go", "closechan", "", "gyreFine(); gyreTouch(unsafe.Pointer(c), gyreToWrite, 0); defer gyreFine();"},
	{"runtime/atomic_pointer.go", "sync_atomic_StorePointer", "",
		"gyreFine(); gyreTouch(unsafe.Pointer(ptr), gyreToWrite, gyreAtom);"},
	{"runtime/atomic_pointer.go", "sync_atomic_SwapPointer", "",
		"gyreFine(); gyreTouch(unsafe.Pointer(ptr), gyreToWrite, gyreAtom);"},
	{"runtime/atomic_pointer.go", "sync_atomic_CompareAndSwapPointer", "",
		"gyreLooked(); gyreTouch(unsafe.Pointer(ptr), gyreToWrite, gyreAtom);"},
	{"sync/mutex.go", "Mutex.Unlock", "", "gyreGives(m); m.gyreFrees(); defer gyreFine();"},
	{"sync/mutex.go", "Mutex.TryLock", "", "gyreLooked(); gyreWrites(m);"},
	{"sync/rwmutex.go", "RWMutex.Unlock", "", "gyreWrites(rw); defer gyreFine();"},
	{"sync/rwmutex.go", "RWMutex.RUnlock", "", "gyreWrites(rw); rw.gyreFrees(); defer gyreFine();"},
	{"sync/rwmutex.go", "RWMutex.TryLock", "", "gyreLooked(); gyreWrites(rw);"},
	{"sync/rwmutex.go", "RWMutex.TryRLock", "", "gyreLooked(); gyreWrites(rw);"},
	{"sync/waitgroup.go", "WaitGroup.Add", "", "gyreFine(); gyreAdds(wg, delta); defer gyreFine();"},
	{"sync/waitgroup.go", "WaitGroup.Add", "if wg.state.Load() != state {", "gyreFine();"},
	{"sync/waitgroup.go", "WaitGroup.Wait", "", "gyreFine(); gyreWaits(wg);"},
	{"sync/cond.go", "Cond.Signal", "", "gyreFine(); gyreWrites(c);"},
	{"sync/cond.go", "Cond.Wait", "", "gyreWrites(c);"},
	{"sync/cond.go", "Cond.Broadcast", "", "gyreFine(); gyreWrites(c);"},
	{"sync/once.go", "Once.Do", "", "gyreFine(); gyreReads(o);"},
	{"sync/map.go", "Map.Load", "", "gyreLooked(); gyreReads(m);"},
	{"sync/map.go", "Map.LoadOrStore", "", "gyreFine(); gyreWrites(m);"},
	{"sync/map.go", "Map.LoadAndDelete", "", "gyreFine(); gyreWrites(m);"},
	{"sync/map.go", "Map.Swap", "", "gyreFine(); gyreWrites(m);"},
	{"sync/map.go", "Map.CompareAndSwap", "", "gyreFine(); gyreWrites(m);"},
	{"sync/map.go", "Map.CompareAndDelete", "", "gyreFine(); gyreWrites(m);"},
	{"sync/map.go", "Map.Range", "", "gyreFine(); gyreReads(m);"},
	{"runtime/chan.go", "selectnbsend", "", "gyreFine(); gyreTouch(unsafe.Pointer(c), gyreToWrite, 0);"},
	{"runtime/chan.go", "selectnbrecv", "", "gyreFine(); gyreTouch(unsafe.Pointer(c), gyreToWrite, 0);"},
	{"time/sleep.go", "Timer.Stop", "", "gyreFine();"},
	{"time/sleep.go", "Timer.Reset", "", "gyreFine();"},

	// Or between plain reads and writes: the compiler calls these before each of them, see Functions.
	{"runtime/msan0.go", "msanread", "",
		"if gp := getg(); gyreAccess(gp) { gyreBetween(gp) } else if gyreWatches { " +
			"gyrePlainTouch(addr, sz, gyreToReadPlain) }; return;"},
	{"runtime/msan0.go", "msanwrite", "",
		"if gp := getg(); gyreAccess(gp) { gyreBetween(gp) } else if gyreWatches { " +
			"gyrePlainTouch(addr, sz, gyreToWritePlain) }; return;"},
	{"runtime/msan0.go", "msanmove", "",
		"if gp := getg(); gyreAccess(gp) { gyreBetween(gp) } else if gyreWatches { gyreCopies(dst, src, sz) }; return;"},

	// And in the middle of a change of a map, which Go reports if another goroutine uses the map then.
	{"internal/runtime/maps/runtime.go", "runtime_mapassign", "if m.dirPtr == nil {", "gyreChanging();"},
	{"internal/runtime/maps/runtime_fast32.go", "runtime_mapassign_fast32", "if m.dirPtr == nil {", "gyreChanging();"},
	{"internal/runtime/maps/runtime_fast64.go", "runtime_mapassign_fast64", "if m.dirPtr == nil {", "gyreChanging();"},
	{"internal/runtime/maps/runtime_fast64.go", "runtime_mapassign_fast64ptr", "if m.dirPtr == nil {",
		"gyreChanging();"},
	{"internal/runtime/maps/runtime_faststr.go", "runtime_mapassign_faststr", "if m.dirPtr == nil {", "gyreChanging();"},
	{"internal/runtime/maps/map.go", "Map.Delete", "if m.dirLen == 0 {", "gyreChanging();"},

	// The collector finds goroutines that wait for ever, but not for a WaitGroup of a bubble.
	{"runtime/sema.go", "sync_runtime_SemacquireWaitGroup", "", "synctestDurable = synctestDurable && !gyreHosted();"},

	// A test may run many times in one process.
	{"testing/testing.go", "tRunner", "t.start = highPrecisionTimeNow()",
		"if t.parent != nil && t.parent.parent == nil { gyreBegins() };"},
	{"testing/testing.go", "T.Deadline", "return deadline, !deadline.IsZero()",
		"if ends := gyreEnds(); ends != 0 { deadline = time.Unix(0, ends) };"},
	{"sync/pool.go", "Pool.pinSlow", "", "if gyreQuiet() { runtime_procPin(); defer runtime_procUnpin() };"},
	{"testing/testing.go", "runTests", "if shouldFailFast() {", "gyreNext();"},
	{"testing/testing.go", "tRunner", "fn(t)", "if t.level == 1 { gyreRecords() };"},
	{"testing/testing.go", "runTests", "ok = ok && !t.Failed()",
		"if gyreOver(numFailed.Load()) { numFailed.Add(1); ok = false };"},

	{"testing/benchmark.go", "B.StopTimer", "b.duration += highPrecisionTimeSince(b.start)", "gyreRounds(b);"},

	// A goroutine that asks again and again, without blocking, is waiting for something.
	{"runtime/chan.go", "selectnbsend", "", "gyrePolled();"},
	{"runtime/chan.go", "selectnbrecv", "", "gyrePolled();"},
	{"runtime/proc.go", "Gosched", "", "gyrePolled();"},
	{"time/time.go", "Now", "", "gyrePolled();"},
	{"context/context.go", "cancelCtx.Err", "", "gyreSpins();"},
	{"runtime/chan.go", "chanlen", "", "gyreSpins();"},
	{"runtime/debug.go", "NumGoroutine", "", "gyreSpins();"},

	// A played program is one bubble, but its stacks do not say so.
	{"runtime/traceback.go", "goroutineheader", "var waitfor int64", "status = gyreState(status);"},
	{"runtime/traceback.go", "goroutineheader", "if bubble := gp.bubble; bubble != nil &&",
		"if gyreHosted() { gyreHeaderEnds(gp, waitfor); return };"},
	{"runtime/proc.go", "main", "last := lastmoduledatap", "gyreProcess();"},
	{"runtime/time.go", "time_runtimeNow", "", "if gyreHosted() { return gyreWall() };"},
	{"runtime/time.go", "time_runtimeNano", "", "gyreTick();"},
	{"runtime/netpoll_epoll.go", "netpoll", "", "if gyreBlind(delay) { return gList{}, 0 };"},
	{"runtime/sigqueue.go", "signal_recv", "", "if gyreHosted() { return gyreSignal() };"},
	{"runtime/time_nofake.go", "write", "", "gyreShow();"},
	{"runtime/signal_unix.go", "sigenable", "", "if gyreHosted() { return };"},
	{"runtime/signal_unix.go", "sigdisable", "", "if gyreHosted() { return };"},
	{"runtime/debug.go", "GOMAXPROCS", "", "if gyre.board != nil { return gyreProcessors(n) };"},
	{"runtime/debug.go", "NumCPU", "", "if gyreAlone() { return gyreCPUs };"},
	{"runtime/netpoll.go", "poll_runtime_pollSetDeadline", "d += nanotime()", "nanotime := gyreDeadline;"},
	{"runtime/netpoll.go", "poll_runtime_pollSetDeadline", "rd0, wd0 := pd.rd, pd.wd",
		"if gyreHosted() { pd.rt.isFake, pd.wt.isFake = true, true };"},

	// It has a number of its own, and so do the programs that it starts.
	{"syscall/zsyscall_linux_amd64.go", "Getpid", "", "if gyreHosted() { return gyreSelf() };"},
	{"syscall/zsyscall_linux_arm64.go", "Getpid", "", "if gyreHosted() { return gyreSelf() };"},
	{"syscall/zsyscall_linux_amd64.go", "Getppid", "", "if gyreHosted() && !gyreAlone() { return gyreParentPid() };"},
	{"syscall/zsyscall_linux_arm64.go", "Getppid", "", "if gyreHosted() && !gyreAlone() { return gyreParentPid() };"},
	{"syscall/zsyscall_linux_amd64.go", "Kill", "", "if gyreHosted() { return gyreKill(pid, sig) };"},
	{"syscall/zsyscall_linux_arm64.go", "Kill", "", "if gyreHosted() { return gyreKill(pid, sig) };"},
	{"syscall/exec_unix.go", "forkExec", "argv0p, err := BytePtrFromString(argv0)", "attr = gyreParent(attr);"},
	{"syscall/exec_unix.go", "forkExec", "return pid, nil", "pid = gyreBore(pid);"},
	{"syscall/syscall_linux.go", "Wait4", "", "defer gyreKnown(&wpid); pid = gyreWaits(pid, options);"},
	{"os/pidfd_linux.go", "checkPidfd", "", "if gyreHosted() { return nil };"}, // it has another number than it knows
	{"os/pidfd_linux.go", "pidfdFind", "", "if gyreHosted() { return 0, syscall.ENOSYS };"},
	{"os/pidfd_linux.go", "Process.pidfdSendSignal", "return convertESRCH(unix.PidFDSendSignal(handle, s))",
		"if gyreTold(p.Pid, s) { return nil };"},
	{"syscall/exec_unix.go", "Exec", "",
		"if gyreHosted() { if envv, err = gyreBecomes(argv0, envv); err != nil { return err } };"},
	{"syscall/exec_unix.go", "Exec", "return err1", "gyreStays();"},
	{"runtime/pprof/pprof.go", "StartCPUProfile", "",
		`if gyreHosted() { return fmt.Errorf("gyre does not simulate profiles of the processor") };`},
	{"runtime/pprof/pprof_rusage.go", "addMaxRSS", "", "if gyreHosted() { return };"}, // it differs from run to run
	{"os/sys_linux.go", "hostname", "", `if gyreHosted() { return Getenv("GYRE_HOST"), nil };`},

	// Its disk may fail before a system call, and the simulator hears afterwards what was done to it.
	{"syscall/syscall_linux.go", "RawSyscall6", "", "gyreEnters();"},
	{"syscall/syscall_linux.go", "Syscall", "", "if gyreEach() { gyreShared(trap, &a1, &a2, &a3, nil, nil, nil) }; " +
		"if trap == SYS_READ && gyreLoan.held && a1 == gyreLoan.near && a2 != 0 && a3 > 0 { return gyreBorrows(a2, a3) }; " +
		"if now, b1, b2, b3, b4 := gyreModern(trap, a1, a2, a3); now != 0 { " +
		"return Syscall6(now, b1, b2, b3, b4, 0, 0) }; if trap == SYS_FLOCK { gyreLock(a1, a2) }; " +
		"if trap == SYS_FCNTL && gyreWaitsForPart(a2, a3) { return 0, 0, gyreLockPart(a1, a2) }; " +
		"if e := gyreFails(trap, a1, a2, a3, 0, 0); e != 0 { " +
		"gyreCalled(trap, a1, a2, a3, 0, 0, 0, e); return ^uintptr(0), 0, e };"},
	{"syscall/syscall_linux.go", "Syscall6", "", "if gyreEach() { gyreShared(trap, &a1, &a2, &a3, &a4, &a5, &a6) }; " +
		"if now, b1, b2, b3, b4 := gyreModern(trap, a1, a2, a3); now != 0 { " +
		"trap, a1, a2, a3, a4, a5 = now, b1, b2, b3, b4, 0 }; a2 = gyreFound(trap, a2); " +
		"if trap == SYS_OPENAT { if fd := gyreOpened(); fd >= 0 { return uintptr(fd), 0, 0 } }; " +
		"if e := gyreFails(trap, a1, a2, a3, a4, a5); e != 0 { " +
		"gyreCalled(trap, a1, a2, a3, a4, a5, 0, e); return ^uintptr(0), 0, e }; " +
		"if trap == SYS_FALLOCATE && gyreReserves(a1, a2, int64(a3), int64(a4)) { " +
		"gyreKeep(trap, a1, a2, a3, a4, 0); gyreCalled(trap, a1, a2, a3, a4, a5, 0, 0); return 0, 0, 0 };"},
	{"syscall/syscall_linux.go", "Syscall", "return",
		"if a1 == gyreNowhere && a1 != 0 { r1, err = gyreMessage(trap, a2, a3, 0, 0) }; " +
			"if err == 0 { gyreKeep(trap, a1, a2, a3, 0, r1) }; gyreCalled(trap, a1, a2, a3, 0, 0, r1, err);"},
	{"syscall/syscall_linux.go", "Syscall6", "return",
		"if a1 == gyreNowhere && a1 != 0 { r1, err = gyreMessage(trap, a2, a3, a5, a6) }; " +
			"if err == 0 { gyreKeep(trap, a1, a2, a3, a4, r1) }; gyreCalled(trap, a1, a2, a3, a4, a5, r1, err);"},

	{"internal/poll/fd_unix.go", "FD.Read", "n, err := ignoringEINTRIO(syscall.Read, fd.Sysfd, p)",
		"fd.gyreReady(gyreReadable);"},
	{"internal/poll/fd_unix.go", "FD.Write", "n, err := ignoringEINTRIO(syscall.Write, fd.Sysfd, p[nn:max])",
		"fd.gyreReady(gyreWritable);"},

	// What it reads about its machine is the same in each run.
	{"syscall/syscall_linux.go", "RawSyscall", "return RawSyscall6(trap, a1, a2, a3, 0, 0, 0)",
		"if r1, r2, err = RawSyscall6(trap, a1, a2, a3, 0, 0, 0); err == 0 { r1 = gyreFigures(trap, a1, a2, r1) }; " +
			"return r1, r2, err;"},
	{"syscall/syscall_linux_amd64.go", "Gettimeofday", "",
		"if gyreHosted() { gyreDay(tv); return nil };"},
	{"syscall/syscall_linux_amd64.go", "Time", "if errno != 0 {", "if gyreHosted() { errno = 0; gyreDay(&tv) };"},

	// So is the time that the runtime measures, but where it waits for a thread.
	{"runtime/time_nofake.go", "nanotime", "", "if b := gyreHost.bubble; b != nil { return b.now };"},
	{"runtime/lock_futex.go", "notetsleep_internal", "", "nanotime := nanotime1;"},
	{"runtime/preempt.go", "suspendG", "", "nanotime := nanotime1;"},
	{"runtime/proc.go", "casgstatus", "", "nanotime := nanotime1;"},
	{"runtime/proc.go", "casgstatus", "sched.timeToRun.record(gp.runnableTime)",
		"if gyreHosted() { gp.runnableTime = 0 };"},
	{"runtime/proc.go", "newproc1", "if newg.trackingSeq%gTrackingPeriod == 0 {",
		"if gyreHosted() { newg.trackingSeq = 1 };"},
	{"runtime/mgc.go", "gcMarkTermination", "sec, nsec, _ := time_now()", "time_now := gyreNow;"},

	// And the time in profiles of what blocks.
	{"runtime/runtime.go", "ticksPerSecond", "", "if gyreHosted() { return 1_000_000_000 };"},
	{"runtime/chan.go", "chansend", "", "cputicks := gyreTicks;"},
	{"runtime/chan.go", "send", "", "cputicks := gyreTicks;"},
	{"runtime/chan.go", "closechan", "", "cputicks := gyreTicks;"},
	{"runtime/chan.go", "chanrecv", "", "cputicks := gyreTicks;"},
	{"runtime/chan.go", "recv", "", "cputicks := gyreTicks;"},
	{"runtime/select.go", "selectgo", "", "cputicks := gyreTicks;"},
	{"runtime/sema.go", "readyWithTime", "", "cputicks := gyreTicks;"},
	{"runtime/sema.go", "semacquire1", "", "cputicks := gyreTicks;"},
	{"runtime/sema.go", "semaRoot.dequeue", "", "cputicks := gyreTicks;"},
	{"runtime/sema.go", "notifyListWait", "", "cputicks := gyreTicks;"},
	{"runtime/mprof.go", "blocksampled", "", "cheaprand64 := gyreRand63;"},
	{"runtime/mprof.go", "mutexevent", "", "cheaprand64 := gyreRand63;"},
	{"runtime/mprof.go", "mLockProfile.recordUnlock", "", "if gyreHosted() { return };"},

	// What is copied from file to file is written like everything else.
	{"os/zero_copy_linux.go", "File.readFrom", "", "if gyreHosted() { return 0, false, nil };"},

	// In tests a child process runs, and whoever waits for it lets the others run, too.
	{"os/pidfd_linux.go", "Process.pidfdWait", "err := ignoringEINTR(func() error {", "gyreAwait(handle);"},

	// To a test that is played as a program, a file was written when the test first saw it so, or when it says.
	{"os/file_posix.go", "Chtimes", "return nil", "gyreChanged(name, mtime);"},
	{"os/stat_linux.go", "fillFileStatFromSys", "switch fs.sys.Mode & syscall.S_IFMT {",
		"fs.modTime = gyreModified(fs.modTime, fs.sys.Ino);"},

	// Its memory has large pages. So there are fewer addresses to look up again after each process switch.
	{"runtime/mem_linux.go", "sysMapOS", "if debug.disablethp != 0 {", "sysHugePageOS(v, n);"},

	// Objects are finalized only when a test calls runtime.GC: otherwise it would be at another moment in each run.
	{"runtime/mfinal.go", "SetFinalizer", "", "if gyreEternal() { return };"},
	{"runtime/mcleanup.go", "AddCleanup", "", "if gyreEternal() { return Cleanup{} };"},
	{"runtime/mfinal.go", "createfing", "", "if gyreHosted() { return };"},
	{"runtime/mcleanup.go", "cleanupQueue.createGs", "", "if gyreHosted() { return };"},
	{"runtime/mfinal.go", "runFinalizers", "gopark(finalizercommit, unsafe.Pointer(&finlock),",
		"if gyreHosted() { unlock(&finlock); return };"},
	{"runtime/mcleanup.go", "runCleanups", "b := gcCleanups.dequeue()",
		"if gyreHosted() && gcCleanups.workUnits.Load() == 0 { return };"},
	{"runtime/mgc.go", "GC", "mp := acquirem()", "gyreFinalize();"},

	// Its sockets are simulated, and those of bubbles.
	{"net/fd_posix.go", "netFD", "pfd poll.FD", "gyre *gyreSocket;"},
	{"net/fd_posix.go", "netFD.Close", "", "if fd.gyre != nil { fd.gyre.close(fd) };"},
	{"net/fd_posix.go", "netFD.shutdown", "", "if fd.gyre != nil { return fd.gyre.shutdown(how) };"},
	{"net/fd_posix.go", "netFD.Read", "",
		"if fd.gyre != nil { n, err = fd.gyre.read(p); return n, wrapSyscallError(readSyscallName, err) };"},
	{"net/fd_posix.go", "netFD.Write", "",
		"if fd.gyre != nil { nn, err = fd.gyre.write(p); return nn, wrapSyscallError(writeSyscallName, err) };"},
	{"net/fd_posix.go", "netFD.SetDeadline", "", "if fd.gyre != nil { return fd.gyre.deadline(t, 0, 1) };"},
	{"net/fd_posix.go", "netFD.SetReadDeadline", "", "if fd.gyre != nil { return fd.gyre.deadline(t, 0) };"},
	{"net/fd_posix.go", "netFD.SetWriteDeadline", "", "if fd.gyre != nil { return fd.gyre.deadline(t, 1) };"},
	{"net/fd_unix.go", "netFD.accept", "", "if fd.gyre != nil { return gyreAccept(fd) };"},
	{"net/writev_unix.go", "netFD.writeBuffers", "", "if fd.gyre != nil { return gyreWriteBuffers(fd.gyre, v) };"},
	{"net/sock_posix.go", "socket", "if laddr != nil && raddr == nil {",
		"if gyreSimulated() { return gyreOpenSocket(ctx, fd, laddr, raddr, ctrlCtxFn) };"},
	{"net/file_posix.go", "newFileFD", "switch lsa.(type) {",
		`if rsa == nil && gyreSimulated() { poll.CloseFunc(s); return nil, gyreRefuse("a socket that a file stands for") };`},
	{"net/tcpsock_posix.go", "TCPConn.readFrom", "", "if c.fd.gyre != nil { return genericReadFrom(c, r) };"},
	{"net/tcpsock_posix.go", "TCPConn.writeTo", "", "if c.fd.gyre != nil { return genericWriteTo(c, w) };"},
	// The simulator asks whether the other end is there, as the system would.
	{"net/tcpsock.go", "newTCPConn", "return c", "if fd.gyre != nil { fd.gyre.keeps(fd, true) };"},
	{"net/sockopt_posix.go", "setKeepAlive", `return wrapSyscallError("setsockopt", err)`,
		"if fd.gyre != nil { fd.gyre.keeps(fd, false) };"},
	{"net/tcpsockopt_unix.go", "setKeepAliveIdle", `return wrapSyscallError("setsockopt", err)`,
		"if fd.gyre != nil { fd.gyre.keeps(fd, false) };"},
	{"net/tcpsockopt_unix.go", "setKeepAliveCount", `return wrapSyscallError("setsockopt", err)`,
		"if fd.gyre != nil { fd.gyre.keeps(fd, false) };"},
	{"net/rawconn.go", "rawConn.Control", "runtime.KeepAlive(c.fd)",
		"if c.fd.gyre != nil { c.fd.gyre.keeps(c.fd, false) };"},
	{"net/udpsock_posix.go", "UDPConn.readFrom", "", "if c.fd.gyre != nil { return c.fd.gyre.receiveFrom(b, addr) };"},
	{"net/udpsock_posix.go", "UDPConn.readFromAddrPort", "", "if c.fd.gyre != nil { return c.fd.gyre.receive(b) };"},
	{"net/udpsock_posix.go", "UDPConn.readMsg", "",
		"if c.fd.gyre != nil { n, addr, err = c.fd.gyre.receive(b); return };"},
	{"net/udpsock_posix.go", "UDPConn.writeTo", "switch c.fd.family {",
		"if c.fd.gyre != nil { return c.fd.gyre.post(b, addr.AddrPort()) };"},
	{"net/udpsock_posix.go", "UDPConn.writeToAddrPort", "switch c.fd.family {",
		"if c.fd.gyre != nil { return c.fd.gyre.post(b, addr) };"},
	{"net/udpsock_posix.go", "UDPConn.writeMsg", "sa, err := addr.sockaddr(c.fd.family)",
		"if c.fd.gyre != nil { return c.fd.gyre.message(b, oob, addr.AddrPort()) };"},
	{"net/udpsock_posix.go", "UDPConn.writeMsgAddrPort", "switch c.fd.family {",
		"if c.fd.gyre != nil { return c.fd.gyre.message(b, oob, addr) };"},
	{"net/unixsock_posix.go", "UnixConn.readFrom", "", "if c.fd.gyre != nil { return c.fd.gyre.receiveUnix(b) };"},
	{"net/unixsock_posix.go", "UnixConn.readMsg", "",
		"if c.fd.gyre != nil { n, addr, err = c.fd.gyre.receiveUnix(b); return };"},
	{"net/unixsock_posix.go", "UnixConn.writeTo", "sa := &syscall.SockaddrUnix{Name: addr.Name}",
		`if c.fd.gyre != nil { return c.fd.gyre.postUnix("sendto", b, addr) };`},
	{"net/unixsock_posix.go", "UnixConn.writeMsg", "var sa syscall.Sockaddr",
		"if c.fd.gyre != nil { return c.fd.gyre.messageUnix(b, oob, addr) };"},
	{"net/rawconn.go", "rawConn.Read", "err := c.fd.pfd.RawRead(f)",
		"if c.fd.gyre != nil { return gyreRaw(c.fd.gyre, false, f) };"},
	{"net/rawconn.go", "rawConn.Write", "err := c.fd.pfd.RawWrite(f)",
		"if c.fd.gyre != nil { return gyreRaw(c.fd.gyre, true, f) };"},
	{"net/rawconn.go", "rawConn.PollFD", "return &c.fd.pfd", "if c.fd.gyre != nil { return nil };"},
	{"net/interface_linux.go", "interfaceTable", "", "if gyreHosted() { return gyreInterfaces(ifindex) };"},
	{"net/interface_linux.go", "interfaceAddrTable", "", "if gyreHosted() { return gyreInterfaceAddrs(ifi) };"},
	{"net/lookup_unix.go", "Resolver.lookupHost", "", "if gyreResolves(r) { return gyreLookupHost(host) };"},
	{"net/lookup_unix.go", "Resolver.lookupAddr", "", "if gyreResolves(r) { return gyreLookupAddr(addr) };"},
	{"net/dnsclient_unix.go", "Resolver.lookup", "",
		`if gyreResolves(r) { return dnsmessage.Parser{}, "", newDNSError(errNoSuchHost, name, "") };`},
	{"net/lookup_unix.go", "Resolver.lookupIP", "", "if gyreResolves(r) { return gyreLookupIP(host) };"},
}
