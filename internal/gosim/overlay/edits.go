package overlay

// An edit inserts code into a file of the standard library. The position is found by syntax, so it does not depend on
// line numbers or comments: it is the one statement or field of the named function or type that begins with the given
// text. The code goes in front of it on the same line, so stack traces keep their line numbers.
type edit struct {
	file   string // relative to GOROOT/src
	within string // a function, a method as "Type.Method", or a type
	before string // how the statement or field begins; "" for the start of the function's body
	insert string
}

// edits are the main changes to existing files; editsFor has all. The functions that they call are under _std.
var edits = append(pointEdits(), otherEdits...)

var otherEdits = []edit{
	// A goroutine that becomes runnable waits for its bubble's run token.
	{"runtime/proc.go", "runqput", "", "if gyreEnqueue(gp) { return };"},

	// A goroutine that blocks, yields or exits passes the token on.
	{"runtime/proc.go", "park_m", "casgstatus(gp, _Grunning, _Gwaiting)", "gyreReason := gp.waitreason;"},
	{"runtime/proc.go", "park_m", "schedule()", "gyreReleaseToken(bubble, gp, gyreReason);"},
	{"runtime/proc.go", "goschedImpl", "if preempted && sched.gcwaiting.Load() {",
		"if !preempted && gyreYield(gp) { schedule() };"},
	{"runtime/proc.go", "goyield_m", "runqput(pp, gp, false)", "if gyreYield(gp) { schedule() };"},
	{"runtime/proc.go", "gdestroy", "gp.bubble = nil", "gyreReleaseToken(gp.bubble, gp, waitReasonZero);"},
	{"runtime/coro.go", "coroswitch_m", "canCAS := true",
		"if b := gp.bubble; b != nil && b.gyre.running.ptr() == gp { b.gyre.running = c.gp };"},

	// Which thread runs next, and which memory a new one gets, must not depend on a race between threads.
	{"runtime/proc.go", "startlockedm", "notewakeup(&mp.park)",
		"if gyre.shared != nil { gyreHandOffThread(mp); return };"},
	{"runtime/proc.go", "allocm", "if sched.freem != nil {", "gyreAwaitExitingThreads();"},
	{"runtime/proc.go", "sysmon", "usleep(delay)", "delay = gyreSysmonDelay(delay);"},

	// The scheduler's state, and its setup and teardown.
	{"runtime/runtime2.go", "g", "bubble *synctestBubble",
		"gyreTest, gyreMessage string; " +
			"gyreID, gyreOps uint32; gyreCreatedAt gyreFrame; gyreRandom gyreStream; gyreWaitKind uint8; " +
			"gyreIsLate bool; gyreAccount uint32; gyrePolls uint64; " +
			"gyreBlockedAt int64; gyreAccesses, gyreNextPoint, gyrePoints, gyreDraws, gyrePendingOp uint32; " +
			"gyrePendingObj uintptr; gyreCritical int32; gyreHeld, gyreAwaitsExit bool;"},
	{"runtime/proc.go", "newproc1", "if mp.curg != nil {", "gyreInitGoroutine(newg, callergp);"},
	{"runtime/synctest.go", "synctestBubble", "active int", "gyre gyreSched;"},
	{"runtime/synctest.go", "synctestBubble.maybeWakeLocked", "", "if bubble.gyre.on { return nil };"},
	{"runtime/synctest.go", "synctestRun", "gp.bubble = bubble", "gyreOpenBubble(bubble);"},
	{"runtime/synctest.go", "synctestRun", "next := bubble.timers.wakeTime()",
		"if gyreAwaitExternal(bubble) { continue };"},
	{"runtime/synctest.go", "synctestRun", "total := bubble.total", "gyreCloseBubble(bubble);"},
	{"runtime/proc.go", "main", "", "gyreInit();"},
	{"runtime/proc.go", "main", "needUnlock = false", "gyre.ready = true;"},

	// Random numbers come from the seed.
	{"runtime/rand.go", "randinit", "seed := &globalRand.seed", "startupRand = gyreStartupRand[:];"},
	{"runtime/rand.go", "rand", "", "if gyre.shared != nil { gyreNoteDraw(); return gyreOwnStream().next() };"},
	{"runtime/select.go", "selectgo", "j := cheaprandn(uint32(norder + 1))", "cheaprandn := gyreRandn;"},
	{"runtime/time.go", "timer.maybeAdd", "t.rand = cheaprand()",
		"cheaprand := func() uint32 { return gyreRandn(gyreTimerRanks) };"},
	{"crypto/internal/sysrand/rand.go", "Read", "", "if gyreEntropy(b) { return };"},
	{"runtime/vgetrandom_linux.go", "vgetrandom", "", "if gyreEntropy(p) { return len(p), true };"},

	// The trace shows timers being set and firing.
	{"time/sleep.go", "when", "", "gyreTraceDuration(int64(d));"},
	{"runtime/time.go", "timer.modify", "", "gyreTraceTimerSet(t, when);"},
	{"runtime/time.go", "timer.unlockAndRun", "", "gyreTraceTimerFire(t, bubble);"},

	// This intrinsic needs a body in instrumented builds, which turn intrinsics off.
	{"crypto/internal/constanttime/constant_time.go", "boolToUint8", "", "if b { return 1 }; return 0;"},

	// Real time must not leak into a run.
	{"runtime/time.go", "time_runtimeNow", "return time_now()",
		"if gyre.shared != nil && !gyre.ready { return 946684800, 0, 0 };"},
	{"runtime/sema.go", "internal_sync_nanotime", "return nanotime()", "nanotime := time_runtimeNano;"},

	// The collector does the same work at the same allocation in every run.
	{"runtime/mgc.go", "gcTrigger.test", "return gcController.heapLive.Load() >= trigger",
		"if gyre.active > 0 { trigger = 2*gcController.heapMarked + 64<<20 };"},
	{"runtime/mgc.go", "clearpools", "", "if gyre.active > 0 { return };"},

	// Looking at a stack must not change a run. cheaprand also decides when a type assertion allocates its cache, and so
	// which addresses later objects get, and the order of a map with pointers as keys.
	{"runtime/symtab.go", "pcvalue", "ci := cheaprandn(uint32(len(cache.entries[ck])))",
		"cheaprandn := func(n uint32) uint32 { return uint32(gyreMix(uint64(targetpc)^uint64(off))) % n };"},

	// synctest assumes that time stands still while a goroutine runs. So it runs a timer at once if that is overdue when
	// it is set, and does not queue it again. A ticker whose goroutine was delayed must go through the heap instead.
	{"runtime/time.go", "timer.modify", "if add && t.isFake {", "if add && t.isFake && period > 0 { when = maxWhen };"},

	// Pools keep their items while a test counts allocations.
	{"testing/allocs.go", "AllocsPerRun", "", "gyreCountMeasurement(1); defer gyreCountMeasurement(-1);"},
	{"testing/benchmark.go", "B.runN", "", "gyreCountMeasurement(1); defer gyreCountMeasurement(-1);"},

	// Scheduling points at plain memory accesses. With -msan the compiler calls these functions before each access.
	{"runtime/msan0.go", "msanread", "", plainAccess("gyreLogPlain(addr, sz, gyreOpReadPlain)")},
	{"runtime/msan0.go", "msanwrite", "", plainAccess("gyreLogPlain(addr, sz, gyreOpWritePlain)")},
	{"runtime/msan0.go", "msanmove", "", plainAccess("gyreLogCopy(dst, src, sz)")},

	// Scheduling points in the middle of a map write, where Go detects concurrent use of the map.
	{"internal/runtime/maps/runtime.go", "runtime_mapassign", "if m.dirPtr == nil {", "gyreMapWritePoint();"},
	{"internal/runtime/maps/runtime_fast32.go", "runtime_mapassign_fast32", "if m.dirPtr == nil {",
		"gyreMapWritePoint();"},
	{"internal/runtime/maps/runtime_fast64.go", "runtime_mapassign_fast64", "if m.dirPtr == nil {",
		"gyreMapWritePoint();"},
	{"internal/runtime/maps/runtime_fast64.go", "runtime_mapassign_fast64ptr", "if m.dirPtr == nil {",
		"gyreMapWritePoint();"},
	{"internal/runtime/maps/runtime_faststr.go", "runtime_mapassign_faststr", "if m.dirPtr == nil {",
		"gyreMapWritePoint();"},
	{"internal/runtime/maps/map.go", "Map.Delete", "if m.dirLen == 0 {", "gyreMapWritePoint();"},

	// The collector's leak detection ignores durable waits, so a whole program waits for a WaitGroup in the ordinary way.
	{"runtime/sema.go", "sync_runtime_SemacquireWaitGroup", "",
		"synctestDurable = synctestDurable && !gyreWholeProgram();"},

	// A test may run many times in one process.
	{"testing/testing.go", "tRunner", "t.start = highPrecisionTimeNow()",
		"if t.parent != nil && t.parent.parent == nil { gyreBeginTest(); t.gyreStart = gyreTestStart() };"},
	{"sync/pool.go", "Pool.Put", "if runtime_randn(4) == 0 {", "runtime_randn := gyreRacePoolDraw;"},
	{"sync/pool.go", "Pool.pinSlow", "", "if gyrePinsLazyInit() { runtime_procPin(); defer runtime_procUnpin() };"},
	{"testing/testing.go", "runTests", "if shouldFailFast() {", "gyreBeginRun();"},
	{"testing/testing.go", "tRunner", "fn(t)", "if t.level == 1 { gyreStartLog() };"},
	{"testing/testing.go", "runTests", "ok = ok && !t.Failed()",
		"if gyreEndRun(numFailed.Load()) { numFailed.Add(1); ok = false };"},

	// The flags -parallel and -timeout of gyre test.
	{"testing/testing.go", "Init", "initBenchmarkFlags()", "gyreInitFlags();"},
	{"testing/testing.go", "common", "level int", "gyreStart int64;"},
	{"testing/testing.go", "T.Deadline", "return deadline, !deadline.IsZero()", "deadline = t.gyreDeadline(deadline);"},

	// The tests whose calls Gyre generates.
	{"testing/testing.go", "MainStart", "", "tests = append(tests, gyreAddedTests...);"},

	// A test binary can replay a schedule by itself. It must not pass then, and -v must not change the run.
	{"runtime/proc.go", "schedinit", "if procresize(procs) != nil {",
		"if gyreWillReplay() { procs, sched.customGOMAXPROCS = 1, true };"},
	{"runtime/proc.go", "main", "", "gyreInitReplay();"},
	{"runtime/proc.go", "os_beforeExit", "", "gyreEndReplay(exitCode);"},
	{"runtime/panic.go", "startpanic_m", "", "gyreCheckReplay(false);"},
	{"testing/testing.go", "M.Run", `if *shuffle != "off" {`, "if !m.gyreConfigureReplay() { m.exitCode = 2; return };"},
	{"testing/testing.go", "T.report", "", "t.gyreFailUnlessReplayed();"},
	{"testing/testing.go", "chattyPrinter.Updatef", "", "if gyreHideFromReplay() { defer gyreShowToReplay() };"},
	{"testing/testing.go", "chattyPrinter.Printf", "", "if gyreHideFromReplay() { defer gyreShowToReplay() };"},

	// The output of a test does not tell its errors from its logs, nor a crash from a line that looks like one.
	{"testing/testing.go", "common.Fail", "", "gyreReportFailure(c);"},
	{"testing/testing.go", "common.log", "n.flushPartial()", "gyreSwapMessage(s);"},
	{"testing/testing.go", "T.report", "dstr := fmtDuration(t.duration)", "gyreReportResult(&t.common);"},
	{"testing/fuzz.go", "F.report", "dstr := fmtDuration(f.duration)", "gyreReportResult(&f.common);"},
	{"testing/example.go", "InternalExample.processRunResult", "if recovered != nil {",
		"gyrePrintResult(eg.Name, !passed, false, timeSpent);"},
	{"testing/testing.go", "tRunner", "", "gyreEnterTest(t.name);"},
	{"runtime/proc.go", "newproc1", "newg.parentGoid = callergp.goid", "newg.gyreTest = callergp.gyreTest;"},
	{"runtime/panic.go", "startpanic_m", "", `gyreReportEnd("crash");`},
	{"runtime/traceback.go", "goroutineheader", "", "gyreReportGoroutine(gp);"},

	{"testing/benchmark.go", "B.StopTimer", "b.duration += highPrecisionTimeSince(b.start)", "gyreChargeBenchmark(b);"},

	// A goroutine that repeats these operations without blocking is busy-waiting, and must let others run.
	{"runtime/chan.go", "selectnbsend", "", "gyreCountPoll();"},
	{"runtime/chan.go", "selectnbrecv", "", "gyreCountPoll();"},
	{"runtime/proc.go", "Gosched", "", "gyreCountPoll();"},
	{"time/time.go", "Now", "", "gyreCountPoll();"},
	{"context/context.go", "cancelCtx.Err", "", "gyreCountSpin();"},
	{"runtime/chan.go", "chanlen", "", "gyreCountSpin();"},
	{"runtime/debug.go", "NumGoroutine", "", "gyreCountSpin();"},

	// A whole program is one bubble, with virtual time and signals, but its stack traces do not say so.
	{"runtime/traceback.go", "goroutineheader", "var waitfor int64", "status = gyreTrimStatus(status);"},
	{"runtime/traceback.go", "goroutineheader", "if bubble := gp.bubble; bubble != nil &&",
		"if gyreWholeProgram() { gyreFinishHeader(gp, waitfor); return };"},
	{"runtime/proc.go", "main", "last := lastmoduledatap", "gyreOpenProgramBubble();"},
	{"runtime/time.go", "time_runtimeNow", "", "if gyreWholeProgram() { return gyreWallClock() };"},
	{"runtime/time.go", "time_runtimeNano", "", "gyreTick();"},
	{"runtime/netpoll_epoll.go", "netpoll", "", "if gyreSuppressNetpoll(delay) { return gList{}, 0 };"},
	{"runtime/sigqueue.go", "signal_recv", "", "if gyreWholeProgram() { return gyreSignalRecv() };"},
	{"runtime/time_nofake.go", "write", "", "gyreNoteOutput();"},
	{"runtime/signal_unix.go", "sigenable", "", "if gyreWholeProgram() { return };"},
	{"runtime/signal_unix.go", "sigdisable", "", "if gyreWholeProgram() { return };"},
	{"runtime/debug.go", "GOMAXPROCS", "", "if gyre.shared != nil { return gyreGOMAXPROCS(n) };"},
	{"runtime/debug.go", "NumCPU", "", "if gyreStandalone() { return gyreCPUs };"},
	{"runtime/netpoll.go", "poll_runtime_pollSetDeadline", "rd0, wd0 := pd.rd, pd.wd",
		"if gyreWholeProgram() { pd.rt.isFake, pd.wt.isFake = true, true };"},

	// A wait for a pipe that only this process has does not rule out a deadlock.
	{"os/pipe2_unix.go", "Pipe", "return newFile(p[0],", "gyreAddPipe(p[0], p[1]);"},
	{"os/file.go", "File.Fd", "", "if f != nil { gyreForgetPipe(uintptr(f.pfd.Sysfd)) };"},
	{"os/file.go", "File.SyscallConn", "", "if f != nil { gyreForgetPipe(uintptr(f.pfd.Sysfd)) };"},
	{"runtime/netpoll.go", "poll_runtime_pollClose", "", "gyreForgetPipe(pd.fd);"},
	{"runtime/netpoll.go", "netpollblock", "", "gyreNotePollWait(pd);"},

	// A whole program and its child processes have virtual PIDs.
	{"syscall/zsyscall_linux_amd64.go", "Getpid", "", "if gyreWholeProgram() { return gyreGetpid() };"},
	{"syscall/zsyscall_linux_arm64.go", "Getpid", "", "if gyreWholeProgram() { return gyreGetpid() };"},
	{"syscall/zsyscall_linux_amd64.go", "Getppid", "",
		"if gyreWholeProgram() && !gyreStandalone() { return gyreGetppid() };"},
	{"syscall/zsyscall_linux_arm64.go", "Getppid", "",
		"if gyreWholeProgram() && !gyreStandalone() { return gyreGetppid() };"},
	{"syscall/zsyscall_linux_amd64.go", "Kill", "", "if gyreWholeProgram() { return gyreKill(pid, sig) };"},
	{"syscall/zsyscall_linux_arm64.go", "Kill", "", "if gyreWholeProgram() { return gyreKill(pid, sig) };"},
	{"syscall/exec_unix.go", "forkExec", "argv0p, err := BytePtrFromString(argv0)",
		"argv0, attr = gyrePrepareChild(argv0), gyreChildAttr(attr);"},
	{"syscall/exec_unix.go", "forkExec", "return pid, nil", "pid = gyreRegisterChild(pid);"},
	{"syscall/syscall_linux.go", "Wait4", "", "defer gyreToVirtualPid(&wpid); pid = gyreAwaitExit(pid, options);"},
	{"os/pidfd_linux.go", "checkPidfd", "", "if gyreWholeProgram() { return nil };"}, // its real PID differs
	{"os/pidfd_linux.go", "pidfdFind", "", "if gyreWholeProgram() { return 0, syscall.ENOSYS };"},
	{"os/pidfd_linux.go", "Process.pidfdSendSignal", "return convertESRCH(unix.PidFDSendSignal(handle, s))",
		"if gyreSignalSibling(p.Pid, s) { return nil };"},
	{"syscall/exec_unix.go", "Exec", "",
		"if gyreWholeProgram() { if envv, err = gyrePrepareExec(argv0, envv); err != nil { return err } };"},
	{"syscall/exec_unix.go", "Exec", "return err1", "gyreExecFailed();"},
	{"runtime/pprof/pprof.go", "StartCPUProfile", "",
		`if gyreWholeProgram() { return fmt.Errorf("gyre does not simulate profiles of the processor") };`},
	{"runtime/pprof/pprof_rusage.go", "addMaxRSS", "", "if gyreWholeProgram() { return };"}, // it differs from run to run
	{"os/sys_linux.go", "hostname", "", `if gyreWholeProgram() { return gyreHostEnv("GYRE_HOST"), nil };`},

	// Disk faults are injected before a system call, and its effects are journaled afterwards.
	{"syscall/syscall_linux.go", "RawSyscall6", "", "gyreBeforeKernel();"},
	{"syscall/syscall_linux.go", "Syscall", "",
		"if gyreExhaustive() { gyreSyscallPoint(trap, &a1, &a2, &a3, nil, nil, nil) }; " +
			"if trap == SYS_READ && gyreRawBuf.held && a1 == gyreRawBuf.near && a2 != 0 && a3 > 0 { " +
			"return gyreReadRaw(a2, a3) }; " +
			"if now, b1, b2, b3, b4 := gyreToAtCall(trap, a1, a2, a3); now != 0 { " +
			"return Syscall6(now, b1, b2, b3, b4, 0, 0) }; if trap == SYS_FLOCK { gyreAwaitFlock(a1, a2) }; " +
			"if trap == SYS_FCNTL && gyreIsLockWait(a2, a3) { return 0, 0, gyreAwaitRecordLock(a1, a2) }; " +
			"if err = gyreBeforeSyscall(trap, a1, a2, 0); err == 0 { err = gyreDiskError(trap, a1, a2, a3, 0, 0, 0) }; " +
			"if err != 0 { gyreAfterSyscall(trap, a1, a2, a3, 0, 0, 0, 0, err); return ^uintptr(0), 0, err }; " +
			"if gyreRoom != 0 { a2, a3, _, _ = gyreShortenWrite(trap, a2, a3, 0, 0) };"},
	{"syscall/syscall_linux.go", "Syscall6", "",
		"if gyreExhaustive() { gyreSyscallPoint(trap, &a1, &a2, &a3, &a4, &a5, &a6) }; " +
			"if now, b1, b2, b3, b4 := gyreToAtCall(trap, a1, a2, a3); now != 0 { " +
			"trap, a1, a2, a3, a4, a5 = now, b1, b2, b3, b4, 0 }; a2 = gyreRewritePath(trap, a2); " +
			"if trap == SYS_OPENAT { if fd := gyreOpenSimulated(); fd >= 0 { return uintptr(fd), 0, 0 } }; " +
			"if err = gyreBeforeSyscall(trap, a1, a2, a5); err == 0 { err = gyreDiskError(trap, a1, a2, a3, a4, a5, a6) }; " +
			"if err != 0 { gyreAfterSyscall(trap, a1, a2, a3, a4, a5, a6, 0, err); return ^uintptr(0), 0, err }; " +
			"if gyreRoom != 0 { a2, a3, a4, a5 = gyreShortenWrite(trap, a2, a3, a4, a5) }; " +
			"if trap == SYS_FALLOCATE && gyreSparseFallocate(a1, a2, int64(a3), int64(a4)) { " +
			"gyreAfterSuccess(trap, a1, a2, a3, a4, 0); gyreAfterSyscall(trap, a1, a2, a3, a4, a5, a6, 0, 0); " +
			"return 0, 0, 0 };"},
	{"syscall/syscall_linux.go", "Syscall", "return",
		"if a1 == gyreDummyFD && a1 != 0 { r1, err = gyreRawSyscall(trap, a2, a3, 0, 0) }; " +
			"if err == 0 { gyreAfterSuccess(trap, a1, a2, a3, 0, r1) }; " +
			"if e := gyreAfterSyscall(trap, a1, a2, a3, 0, 0, 0, r1, err); e != 0 { r1, err = ^uintptr(0), e };"},
	{"syscall/syscall_linux.go", "Syscall6", "return",
		"if a1 == gyreDummyFD && a1 != 0 { r1, err = gyreRawSyscall(trap, a2, a3, a5, a6) }; " +
			"if err == 0 { gyreAfterSuccess(trap, a1, a2, a3, a4, r1) }; " +
			"if e := gyreAfterSyscall(trap, a1, a2, a3, a4, a5, a6, r1, err); e != 0 { r1, err = ^uintptr(0), e };"},

	{"internal/poll/fd_unix.go", "FD.Read", "n, err := ignoringEINTRIO(syscall.Read, fd.Sysfd, p)",
		"fd.gyreAwaitReady(gyreReadable);"},
	{"internal/poll/fd_unix.go", "FD.Write", "n, err := ignoringEINTRIO(syscall.Write, fd.Sysfd, p[nn:max])",
		"fd.gyreAwaitReady(gyreWritable);"},

	// What a whole program learns about its machine is the same in each run.
	{"syscall/syscall_linux.go", "RawSyscall", "return RawSyscall6(trap, a1, a2, a3, 0, 0, 0)",
		"if r1, r2, err = RawSyscall6(trap, a1, a2, a3, 0, 0, 0); err == 0 { r1 = gyreFakeResult(trap, a1, a2, r1) }; " +
			"return r1, r2, err;"},
	{"syscall/syscall_linux_amd64.go", "Gettimeofday", "",
		"if gyreWholeProgram() { gyreGettimeofday(tv); return nil };"},
	{"syscall/syscall_linux_amd64.go", "Time", "if errno != 0 {",
		"if gyreWholeProgram() { errno = 0; gyreGettimeofday(&tv) };"},

	// The runtime measures virtual time too, except where it waits for another thread.
	{"runtime/time_nofake.go", "nanotime", "", "if b := gyreHost.bubble; b != nil { return b.now };"},
	{"runtime/lock_futex.go", "notetsleep_internal", "", "nanotime := nanotime1;"},
	{"runtime/preempt.go", "suspendG", "", "nanotime := nanotime1;"},
	{"runtime/proc.go", "casgstatus", "", "nanotime := nanotime1;"},
	{"runtime/proc.go", "casgstatus", "sched.timeToRun.record(gp.runnableTime)",
		"if gyreWholeProgram() { gp.runnableTime = 0 };"},
	{"runtime/proc.go", "newproc1", "if newg.trackingSeq%gTrackingPeriod == 0 {",
		"if gyreWholeProgram() { newg.trackingSeq = 1 };"},
	{"runtime/mgc.go", "gcMarkTermination", "sec, nsec, _ := time_now()", "time_now := gyreNow;"},

	// The block and mutex profiles use virtual time and seeded sampling.
	{"runtime/runtime.go", "ticksPerSecond", "", "if gyreWholeProgram() { return 1_000_000_000 };"},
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
	{"runtime/mprof.go", "mLockProfile.recordUnlock", "", "if gyreWholeProgram() { return };"},

	// Copies between files use ordinary writes, so that they are journaled.
	{"os/zero_copy_linux.go", "File.readFrom", "", "if gyreWholeProgram() { return 0, false, nil };"},

	// A goroutine that waits for a child process must not block the others.
	{"os/pidfd_linux.go", "Process.pidfdWait", "err := ignoringEINTR(func() error {", "gyreAwaitChild(handle);"},

	// A whole program sees the modification times of files in virtual time.
	{"os/file_posix.go", "Chtimes", "return nil", "gyreNoteChtimes(name, mtime);"},
	{"os/stat_linux.go", "fillFileStatFromSys", "switch fs.sys.Mode & syscall.S_IFMT {",
		"fs.modTime = gyreVirtualMtime(fs.modTime, fs.sys.Ino);"},

	// Huge pages mean fewer TLB misses after each switch between processes.
	{"runtime/mem_linux.go", "sysMapOS", "if debug.disablethp != 0 {", "sysHugePageOS(v, n);"},

	// Objects are finalized only when a test calls runtime.GC: otherwise it would be at another moment in each run.
	{"runtime/mfinal.go", "SetFinalizer", "", "if gyreNoFinalizers() { return };"},
	{"runtime/mcleanup.go", "AddCleanup", "", "if gyreNoFinalizers() { return Cleanup{} };"},
	{"runtime/mfinal.go", "createfing", "", "if gyreWholeProgram() { return };"},
	{"runtime/mcleanup.go", "cleanupQueue.createGs", "", "if gyreWholeProgram() { return };"},
	{"runtime/mfinal.go", "runFinalizers", "gopark(finalizercommit, unsafe.Pointer(&finlock),",
		"if gyreWholeProgram() { unlock(&finlock); return };"},
	{"runtime/mcleanup.go", "runCleanups", "b := gcCleanups.dequeue()",
		"if gyreWholeProgram() && gcCleanups.workUnits.Load() == 0 { return };"},
	{"runtime/mgc.go", "GC", "mp := acquirem()", "gyreRunFinalizers();"},

	// The sockets of whole programs and of bubbles are simulated.
	{"net/fd_posix.go", "netFD", "pfd poll.FD", "gyre *gyreSocket;"},
	{"net/fd_posix.go", "netFD.Close", "", "if fd.gyre != nil { fd.gyre.close(fd) };"},
	{"net/fd_posix.go", "netFD.shutdown", "", "if fd.gyre != nil { return fd.gyre.shutdown(how) };"},
	{"net/fd_posix.go", "netFD.Read", "",
		"if fd.gyre != nil { n, err = fd.gyre.read(p); return n, wrapSyscallError(readSyscallName, err) };"},
	{"net/fd_posix.go", "netFD.Write", "",
		"if fd.gyre != nil { nn, err = fd.gyre.write(p); return nn, wrapSyscallError(writeSyscallName, err) };"},
	{"net/fd_posix.go", "netFD.SetDeadline", "", "if fd.gyre != nil { return fd.gyre.setDeadline(t, 0, 1) };"},
	{"net/fd_posix.go", "netFD.SetReadDeadline", "", "if fd.gyre != nil { return fd.gyre.setDeadline(t, 0) };"},
	{"net/fd_posix.go", "netFD.SetWriteDeadline", "", "if fd.gyre != nil { return fd.gyre.setDeadline(t, 1) };"},
	{"net/fd_unix.go", "netFD.accept", "", "if fd.gyre != nil { return gyreAccept(fd) };"},
	{"net/writev_unix.go", "netFD.writeBuffers", "", "if fd.gyre != nil { return gyreWriteBuffers(fd.gyre, v) };"},
	{"net/sock_posix.go", "socket", "if laddr != nil && raddr == nil {",
		"if gyreSimulated() { return gyreOpenSocket(ctx, fd, laddr, raddr, ctrlCtxFn) };"},
	{"net/file_posix.go", "newFileFD", "switch lsa.(type) {",
		`if rsa == nil && gyreSimulated() { poll.CloseFunc(s); return nil, gyreRefuse("a socket that a file stands for") };`},
	{"net/tcpsock_posix.go", "TCPConn.readFrom", "", "if c.fd.gyre != nil { return genericReadFrom(c, r) };"},
	{"net/tcpsock_posix.go", "TCPConn.writeTo", "", "if c.fd.gyre != nil { return genericWriteTo(c, w) };"},
	// The simulator sends keep-alive probes, as the kernel would.
	{"net/tcpsock.go", "newTCPConn", "return c", "if fd.gyre != nil { fd.gyre.syncKeepAlive(fd, true) };"},
	{"net/sockopt_posix.go", "setKeepAlive", `return wrapSyscallError("setsockopt", err)`,
		"if fd.gyre != nil { fd.gyre.syncKeepAlive(fd, false) };"},
	{"net/tcpsockopt_unix.go", "setKeepAliveIdle", `return wrapSyscallError("setsockopt", err)`,
		"if fd.gyre != nil { fd.gyre.syncKeepAlive(fd, false) };"},
	{"net/tcpsockopt_unix.go", "setKeepAliveCount", `return wrapSyscallError("setsockopt", err)`,
		"if fd.gyre != nil { fd.gyre.syncKeepAlive(fd, false) };"},
	{"net/rawconn.go", "rawConn.Control", "runtime.KeepAlive(c.fd)",
		"if c.fd.gyre != nil { c.fd.gyre.syncKeepAlive(c.fd, false) };"},
	{"net/udpsock_posix.go", "UDPConn.readFrom", "", "if c.fd.gyre != nil { return c.fd.gyre.receiveFrom(b, addr) };"},
	{"net/udpsock_posix.go", "UDPConn.readFromAddrPort", "", "if c.fd.gyre != nil { return c.fd.gyre.receive(b) };"},
	{"net/udpsock_posix.go", "UDPConn.readMsg", "",
		"if c.fd.gyre != nil { n, addr, err = c.fd.gyre.receive(b); return };"},
	{"net/udpsock_posix.go", "UDPConn.writeTo", "switch c.fd.family {",
		"if c.fd.gyre != nil { return c.fd.gyre.sendTo(b, addr.AddrPort()) };"},
	{"net/udpsock_posix.go", "UDPConn.writeToAddrPort", "switch c.fd.family {",
		"if c.fd.gyre != nil { return c.fd.gyre.sendTo(b, addr) };"},
	{"net/udpsock_posix.go", "UDPConn.writeMsg", "sa, err := addr.sockaddr(c.fd.family)",
		"if c.fd.gyre != nil { return c.fd.gyre.sendMsg(b, oob, addr.AddrPort()) };"},
	{"net/udpsock_posix.go", "UDPConn.writeMsgAddrPort", "switch c.fd.family {",
		"if c.fd.gyre != nil { return c.fd.gyre.sendMsg(b, oob, addr) };"},
	{"net/unixsock_posix.go", "UnixConn.readFrom", "", "if c.fd.gyre != nil { return c.fd.gyre.receiveUnix(b) };"},
	{"net/unixsock_posix.go", "UnixConn.readMsg", "",
		"if c.fd.gyre != nil { n, addr, err = c.fd.gyre.receiveUnix(b); return };"},
	{"net/unixsock_posix.go", "UnixConn.writeTo", "sa := &syscall.SockaddrUnix{Name: addr.Name}",
		`if c.fd.gyre != nil { return c.fd.gyre.sendToUnix("sendto", b, addr) };`},
	{"net/unixsock_posix.go", "UnixConn.writeMsg", "var sa syscall.Sockaddr",
		"if c.fd.gyre != nil { return c.fd.gyre.sendMsgUnix(b, oob, addr) };"},
	{"net/rawconn.go", "rawConn.Read", "err := c.fd.pfd.RawRead(f)",
		"if c.fd.gyre != nil { return gyreRawIO(c.fd.gyre, false, f) };"},
	{"net/rawconn.go", "rawConn.Write", "err := c.fd.pfd.RawWrite(f)",
		"if c.fd.gyre != nil { return gyreRawIO(c.fd.gyre, true, f) };"},
	{"net/rawconn.go", "rawConn.PollFD", "return &c.fd.pfd", "if c.fd.gyre != nil { return nil };"},
	{"net/interface_linux.go", "interfaceTable", "", "if gyreWholeProgram() { return gyreInterfaces(ifindex) };"},
	{"net/interface_linux.go", "interfaceAddrTable", "", "if gyreWholeProgram() { return gyreInterfaceAddrs(ifi) };"},
	{"net/lookup_unix.go", "Resolver.lookupHost", "", "if gyreResolves(r) { return gyreLookupHost(host) };"},
	{"net/lookup_unix.go", "Resolver.lookupAddr", "", "if gyreResolves(r) { return gyreLookupAddr(addr) };"},
	{"net/dnsclient_unix.go", "Resolver.lookup", "",
		`if gyreResolves(r) { return dnsmessage.Parser{}, "", newDNSError(errNoSuchHost, name, "") };`},
	{"net/lookup_unix.go", "Resolver.lookupIP", "", "if gyreResolves(r) { return gyreLookupIP(host) };"},
}

// plainAccess returns the body of a function that the compiler calls before a plain access to memory. log is the
// statement that logs the access.
func plainAccess(log string) string {
	return "if gyreIgnoresAccess() { return }; " +
		"if gp := getg(); gyreCountAccess(gp) { gyreMemoryPoint(gp) } else if gyreLogging { " + log + " }; return;"
}
