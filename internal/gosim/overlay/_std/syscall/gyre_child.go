//go:build linux

package syscall

import "unsafe"

// A simulated program may start child processes. Those built with the overlay join the simulation on the same host.
// Others run normally while virtual time stands still.

//go:linkname gyreQuery runtime.gyreQuery
func gyreQuery(kind uint32, conn uint64, body []byte) uint64

//go:linkname gyreJoinPath runtime.gyreJoinPath
func gyreJoinPath() string

//go:linkname gyreProcIndex runtime.gyreProcIndex
func gyreProcIndex() uint64

//go:linkname gyreCountChildren runtime.gyreCountChildren
func gyreCountChildren(more int)

//go:linkname gyreParentIndex runtime.gyreParentIndex
func gyreParentIndex() int

//go:linkname gyreHasSiblings runtime.gyreHasSiblings
func gyreHasSiblings() bool

//go:linkname gyreNotePipeIO runtime.gyreNotePipeIO
func gyreNotePipeIO()

//go:linkname gyreHasNativeChildren runtime.gyreHasNativeChildren
func gyreHasNativeChildren() bool

//go:linkname gyreAwaitNativeChildren runtime.gyreAwaitNativeChildren
func gyreAwaitNativeChildren()

// gyreMayWakeOthers reports whether a successful system call may have unblocked another process. fd is its first
// argument.
func gyreMayWakeOthers(trap, fd uintptr) bool {
	const pidfdSendSignal, seekCurrent = 424, 1
	switch trap {
	case SYS_READ, SYS_WRITE, SYS_READV, SYS_WRITEV:
		_, _, err := RawSyscall6(SYS_LSEEK, fd, 0, seekCurrent, 0, 0, 0)
		return err == ESPIPE // nobody blocks on a regular file
	case SYS_CLOSE, SYS_OPENAT, SYS_FLOCK, SYS_SPLICE, pidfdSendSignal: // opening a FIFO unblocks its other end
		return true
	}
	return false
}

// gyrePrepareChild is called before a child process is started, and returns the executable to start. That is path,
// except that a simulated host replaces sleep(1) with the simulator's version, since the real one would end at a
// different virtual time in each run. It also makes the host's main program adopt orphans, as the first process of a
// container does, so that the simulator finds them.
func gyrePrepareChild(path string) string {
	const setChildSubreaper = 36                 // PR_SET_CHILD_SUBREAPER
	if !gyreWholeProgram() || gyreStandalone() { // this is no simulated host
		return path
	}
	if gyreProcIndex() == 0 { // this is the host's main program
		RawSyscall6(SYS_PRCTL, setChildSubreaper, 1, 0, 0, 0, 0)
	}
	// The replay of a failure that an earlier release saved keeps the real command.
	if (path == "/bin/sleep" || path == "/usr/bin/sleep") && !gyreLegacyHost() {
		return gyreJoinPath() + ".tools/sleep"
	}
	return path
}

// gyrePids maps the virtual PIDs of this process's children to their real ones.
var gyrePids = map[int]int{}

// gyreChildAttr returns a copy of attr whose environment lets a child of a simulated host's program join the
// simulation. It also puts the simulator's replacement for sleep(1) first in the PATH. In other processes it
// returns attr.
func gyreChildAttr(attr *ProcAttr) *ProcAttr {
	if !gyreWholeProgram() || gyreStandalone() {
		return attr
	}
	child := *attr
	child.Env = nil
	// Drop all GYRE_ variables. Those that the child needs are added below.
	const prefixLen = len("GYRE_") // and of "PATH="
	for _, e := range attr.Env {
		isGyre := len(e) >= prefixLen && e[:prefixLen] == "GYRE_"
		isPath := len(e) >= prefixLen && e[:prefixLen] == "PATH="
		if !isGyre && !isPath {
			child.Env = append(child.Env, e)
		}
		if isPath {
			child.Env = append(child.Env, "PATH="+gyreJoinPath()+".tools:"+e[prefixLen:])
		}
	}
	for _, name := range []string{"GYRE_HOST", "GYRE_HOSTS"} {
		child.Env = append(child.Env, name+"="+gyreHostEnv(name))
	}
	child.Env = append(child.Env, "GYRE_JOIN="+gyreJoinPath(), "GOMAXPROCS=1")
	return &child
}

// gyrePrepareExec asks the simulator whether this process may replace itself with program, and returns the
// environment with which that rejoins the simulation. A file that cannot be executed fails as it would in
// execve(2).
func gyrePrepareExec(program string, env []string) ([]string, error) {
	// Without a simulator there is nothing to rejoin.
	if gyreStandalone() {
		return nil, gyreRefuseChild(program)
	}
	const executable = 1 // X_OK
	fd, err := Open(program, O_RDONLY|O_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	defer Close(fd)
	var file Stat_t
	if Fstat(fd, &file) != nil || file.Mode&S_IFMT != S_IFREG || Access(program, executable) != nil {
		return nil, EACCES
	}
	// The answer 0 means no.
	if gyreQuery(gyreExec, uint64(fd), nil) == 0 {
		return nil, gyreRefuse("the program " + program + " in place of this one")
	}
	return gyreChildAttr(&ProcAttr{Env: env}).Env, nil
}

// gyreExecFailed tells the simulator that the announced execve(2) did not happen.
func gyreExecFailed() {
	if gyreWholeProgram() {
		gyreQuery(gyreExec, 0, nil)
	}
}

const gyreExec = 29 // overlay.Exec

// gyreRegisterChild reports a new child process to the simulator and returns its virtual PID. A standalone program
// only counts its children, which keep their real PIDs.
//
// A standalone program runs in virtual time on its own, without a simulator.
func gyreRegisterChild(pid int) int {
	const child = 25 // overlay.Child
	if !gyreWholeProgram() {
		return pid
	}
	if gyreStandalone() {
		gyreCountChildren(1)
		return pid
	}
	// The simulator answers with the child's offset from the first virtual PID.
	virtual := gyrePid + int(gyreQuery(child, uint64(pid), nil))
	gyrePids[virtual] = pid
	return virtual
}

// gyreRealPid translates a child's virtual PID, or its negation for the process group, to the real one. Other
// values are returned unchanged.
func gyreRealPid(pid int) int {
	if real := gyrePids[pid]; real != 0 {
		return real
	}
	if real := gyrePids[-pid]; real != 0 {
		return -real
	}
	return pid
}

// gyreSignalSibling asks the simulator to signal another simulated process of this host, or a process group if pid
// is negative. It returns false if there is none.
//
//go:linkname gyreSignalSibling
func gyreSignalSibling(pid int, signal Signal) bool {
	const sendSignal, groupBit = 26, 1 << 32       // overlay.SendSignal, overlay.GroupBit
	target := max(pid, -pid)                       // the absolute value
	if realPid := gyrePids[target]; realPid != 0 { // it is a child of this process
		target = realPid
	}
	if pid < 0 {
		target |= groupBit
	}
	// gyreHasSiblings reports whether the host has other simulated processes. The simulator answers 0 if the target is not
	// among them.
	found := gyreHasSiblings() && gyreQuery(sendSignal, uint64(target), gyreAppendUint64(nil, uint64(signal))) != 0
	// A group may have members that are not simulated. Wait until they have reacted and are blocked again.
	gyreAwaitNativeChildren()
	return found
}

// gyreToVirtualPid replaces a child's real PID with its virtual one.
func gyreToVirtualPid(pid *int) {
	for virtual, real := range gyrePids {
		if *pid == real {
			*pid = virtual
		}
	}
}

//go:linkname gyreSleep runtime.gyreSleep
func gyreSleep(ns int64)

// gyreAwaitExit prepares a call of wait4(2) and returns the real PID for it. Unless options has WNOHANG, it first
// polls in virtual time until the child has exited, without reaping it, because blocking in the kernel would stop
// the simulation.
func gyreAwaitExit(pid, options int) int {
	// These are P_ALL, P_PID, WEXITED and WNOWAIT of waitid(2).
	const anyChild, oneChild, exited, noReap = 0, 1, 4, 0x01000000
	const pollInterval = 1_000_000 // nanoseconds of virtual time
	idType, realPid := oneChild, gyreRealPid(pid)
	wantsAnyChild := pid == -1
	if wantsAnyChild {
		idType = anyChild
	}
	hasVirtualPid, wouldBlock := realPid != pid, options&WNOHANG == 0
	for {
		// Only the children of a simulated host have virtual PIDs.
		onSimulatedHost := hasVirtualPid || wantsAnyChild && gyreWholeProgram() && !gyreStandalone()
		if !onSimulatedHost || !wouldBlock {
			break
		}
		var info [16]uint64 // a siginfo_t
		_, _, err := RawSyscall6(SYS_WAITID, uintptr(idType), uintptr(realPid), uintptr(unsafe.Pointer(&info)),
			exited|noReap|WNOHANG, 0, 0)
		hasExited := info[0] != 0 // otherwise the kernel leaves info empty
		if err != 0 || hasExited {
			break
		}
		gyreSleep(pollInterval)
	}
	return realPid
}
