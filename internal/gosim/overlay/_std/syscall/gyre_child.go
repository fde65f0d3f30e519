package syscall

import "unsafe"

// A played program may start others. Those that were built to be played join the simulator, on the same host. Others
// run as they do everywhere, while time stands still.

//go:linkname gyreAsks runtime.gyreAsks
func gyreAsks(kind uint32, conn uint64, body []byte) uint64

//go:linkname gyreJoinAt runtime.gyreJoinAt
func gyreJoinAt() string

//go:linkname gyreOrdinal runtime.gyreOrdinal
func gyreOrdinal() uint64

//go:linkname gyreOffspring runtime.gyreOffspring
func gyreOffspring(more int)

//go:linkname gyreElder runtime.gyreElder
func gyreElder() int

//go:linkname gyreFamily runtime.gyreFamily
func gyreFamily() bool

//go:linkname gyrePiped runtime.gyrePiped
func gyrePiped()

// gyrePids has the real numbers of the processes that this one has started, by those that it knows.
var gyrePids = map[int]int{}

// gyreParent gives a child process what it needs to join the simulator.
func gyreParent(attr *ProcAttr) *ProcAttr {
	if !gyreHosted() || gyreAlone() {
		return attr
	}
	with := *attr
	with.Env = nil
	for _, e := range attr.Env {
		if len(e) < 5 || e[:5] != "GYRE_" && e[:5] != "PATH=" {
			with.Env = append(with.Env, e)
		}
		if len(e) >= 5 && e[:5] == "PATH=" {
			with.Env = append(with.Env, "PATH="+gyreJoinAt()+".tools:"+e[5:])
		}
	}
	for _, name := range []string{"GYRE_HOST", "GYRE_HOSTS"} {
		value, _ := Getenv(name)
		with.Env = append(with.Env, name+"="+value)
	}
	with.Env = append(with.Env, "GYRE_JOIN="+gyreJoinAt(), "GOMAXPROCS=1")
	return &with
}

// gyreBecomes prepares the process to go on as another program, and returns the environment for that.
func gyreBecomes(program string, env []string) ([]string, error) {
	if gyreAlone() {
		return nil, gyreChild(program)
	}
	const executable = 1
	fd, err := Open(program, O_RDONLY|O_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	defer Close(fd)
	var file Stat_t
	if Fstat(fd, &file) != nil || file.Mode&S_IFMT != S_IFREG || Access(program, executable) != nil {
		return nil, EACCES
	}
	if gyreAsks(gyreReplaces, uint64(fd), nil) == 0 {
		return nil, gyreRefuse("the program " + program + " in place of this one")
	}
	return gyreParent(&ProcAttr{Env: env}).Env, nil
}

// gyreStays tells the simulator that the process goes on as it was.
func gyreStays() {
	if gyreHosted() {
		gyreAsks(gyreReplaces, 0, nil)
	}
}

const gyreReplaces = 29 // overlay.Replaces

// gyreBore tells the simulator of a child process, and returns the number that the program knows it by.
func gyreBore(pid int) int {
	const child = 25 // overlay.Child
	if !gyreHosted() {
		return pid
	}
	if gyreAlone() {
		gyreOffspring(1)
		return pid
	}
	known := gyrePid + int(gyreAsks(child, uint64(pid), nil))
	gyrePids[known] = pid
	return known
}

// gyreReal returns the real number of a process that this one has started, or of its group if pid is negative.
func gyreReal(pid int) int {
	if real := gyrePids[pid]; real != 0 {
		return real
	}
	if real := gyrePids[-pid]; real != 0 {
		return -real
	}
	return pid
}

// gyreTold sends a signal to another process of the host that is played, or to a group of processes. It returns false
// if there is none.
//
//go:linkname gyreTold
func gyreTold(pid int, signal Signal) bool {
	const signals, group = 26, 1 << 32 // overlay.Signals, overlay.Group
	to := max(pid, -pid)
	if real := gyrePids[to]; real != 0 {
		to = real
	}
	if pid < 0 {
		to |= group
	}
	return gyreFamily() && gyreAsks(signals, uint64(to), gyreNumber(nil, uint64(signal))) != 0
}

// gyreKnown replaces the real number of a process by that which the program knows.
func gyreKnown(pid *int) {
	for known, real := range gyrePids {
		if *pid == real {
			*pid = known
		}
	}
}

//go:linkname gyrePause runtime.gyrePause
func gyrePause(ns int64)

// gyreWaits returns the real number of a process, when it has ended or if nobody wants to wait.
func gyreWaits(pid, options int) int {
	const process, exited, keep = 1, 4, 0x01000000
	kind, real := process, gyreReal(pid)
	if pid == -1 { // any child
		kind = 0
	}
	for (real != pid || pid == -1 && gyreHosted() && !gyreAlone()) && options&WNOHANG == 0 {
		var info [16]uint64
		_, _, err := RawSyscall6(SYS_WAITID, uintptr(kind), uintptr(real), uintptr(unsafe.Pointer(&info)),
			exited|keep|WNOHANG, 0, 0)
		if err != 0 || info[0] != 0 {
			break
		}
		gyrePause(1_000_000)
	}
	return real
}
