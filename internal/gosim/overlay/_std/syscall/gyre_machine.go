//go:build linux

package syscall

import (
	"internal/strconv"
	"unsafe"
)

// What a program can learn about its machine and its own process is the same in each run and follows virtual time.
// Each host has one CPU, 8 GB of memory and a disk of 100 GB.

const (
	gyreBooted = 1767139200 // when the machine started, in seconds since 1970: a day before the usual run
	gyreMemory = 8 << 20    // in kB; half of it is free
	gyreUsed   = 32 << 10   // by the program
	gyreDisk   = 100 << 30 / 4096
)

//go:linkname gyreMonotonic runtime.own_nanotime
func gyreMonotonic() int64

//go:linkname gyreNoteClockForCaller runtime.gyreNoteClockForCaller
func gyreNoteClockForCaller()

var gyreProcessStart = func() int64 {
	if !gyreWholeProgram() {
		return 0
	}
	return gyreClockNow()
}()

// gyreFakeResult overwrites what a successful system call reported about the time, resource usage, the kernel or
// free disk space with deterministic values, and returns the call's result. It also notes whether the program uses
// inotify(7).
//
//go:nosplit
//go:norace
func gyreFakeResult(trap, a1, a2, r1 uintptr) uintptr {
	switch trap {
	case SYS_INOTIFY_INIT1:
		gyreUsesInotify = true
		return r1
	case SYS_CLOCK_GETTIME, SYS_GETRUSAGE, SYS_SYSINFO, SYS_TIMES, SYS_STATFS, SYS_FSTATFS, SYS_GETTIMEOFDAY,
		SYS_UNAME:
		// These are handled below.
	default:
		return r1
	}
	if !gyreWholeProgram() {
		return r1
	}
	if trap == SYS_CLOCK_GETTIME || trap == SYS_GETTIMEOFDAY || trap == SYS_SYSINFO || trap == SYS_TIMES {
		gyreNoteClockForCaller()
	}
	switch now := gyreClockNow(); trap {
	case SYS_CLOCK_GETTIME:
		// These are IDs of clocks. The wall clocks report now, and the CPU-time clocks 0.
		const realtime, processCPU, threadCPU, realtimeCoarse, tai = 0, 2, 3, 5, 11
		switch a1 {
		case realtime, realtimeCoarse, tai: // now is right
		case processCPU, threadCPU:
			now = 0
		default:
			now = gyreMonotonic()
		}
		*(*Timespec)(unsafe.Pointer(a2)) = Timespec{now / 1e9, now % 1e9}
	case SYS_GETTIMEOFDAY:
		*(*Timeval)(unsafe.Pointer(a1)) = Timeval{now / 1e9, now % 1e9 / 1e3}
	case SYS_GETRUSAGE:
		*(*Rusage)(unsafe.Pointer(a2)) = Rusage{Maxrss: gyreUsed}
	case SYS_SYSINFO:
		// gyreMemory is in kB, and half of it is free.
		*(*Sysinfo_t)(unsafe.Pointer(a1)) = Sysinfo_t{
			Uptime: now/1e9 - gyreBooted, Totalram: gyreMemory << 10, Freeram: gyreMemory << 9, Procs: 1, Unit: 1,
		}
	case SYS_UNAME:
		gyreFillUname(a1)
	case SYS_TIMES:
		if a1 != 0 {
			*(*Tms)(unsafe.Pointer(a1)) = Tms{}
		}
		// times(2) returns the time since boot in ticks of 10 ms.
		return uintptr((now - gyreBooted*1e9) / 1e7)
	case SYS_STATFS, SYS_FSTATFS:
		s := (*Statfs_t)(unsafe.Pointer(a2))
		s.Bsize, s.Frsize, s.Blocks, s.Bfree, s.Files, s.Ffree = 4096, 4096, gyreDisk, gyreDisk/2, gyreDisk, gyreDisk/2
		if gyreHasFault(gyreDiskFull) {
			s.Bfree = 0
		}
		s.Bavail = s.Bfree
	}
	return r1
}

func gyreGettimeofday(tv *Timeval) {
	gyreFakeResult(SYS_GETTIMEOFDAY, uintptr(unsafe.Pointer(tv)), 0, 0)
}

// gyreSystemPath is a NUL-terminated copy of the current system call's path, if that may name a simulated file.
// size is 0 otherwise.
var gyreSystemPath struct {
	text [128]byte
	size int
}

// gyreRewritePath prepares the path argument of an openat, fstatat or readlinkat call, and returns the address of the
// path that the call must use. A path that may be in /proc, /sys or /etc is copied to gyreSystemPath, where
// gyreOpenSimulated looks for it. The kernel does not know this process by its virtual PID, so in the copy /proc/PID
// becomes /proc/self. Other calls and other paths are left alone.
//
//go:nosplit
//go:norace
func gyreRewritePath(trap, path uintptr) uintptr {
	pathCopy := &gyreSystemPath
	pathCopy.size = 0
	if trap != SYS_OPENAT && trap != gyreFstatat && trap != SYS_READLINKAT || path == 0 || !gyreWholeProgram() {
		return path
	}
	at := func(i int) byte { return *(*byte)(unsafe.Pointer(path + uintptr(i))) }
	// Rule out most paths by their first letter, which must be that of /proc, /etc or /sys.
	if at(0) != '/' || at(1) != 'p' && at(1) != 'e' && at(1) != 's' {
		return path
	}

	// Parse the prefix /proc/PID by hand, because the stack must not grow here. Without that prefix pid stays 0.
	const proc, maxDigits = "/proc/", 8
	src, pid := 0, 0 // src is an index into the path, and dst, below, one into the copy
	for src < len(proc) && at(src) == proc[src] {
		src++
	}
	// If all of "/proc/" has matched, the digits follow.
	for matched := src; matched == len(proc) && at(src) >= '0' && at(src) <= '9' && src < matched+maxDigits; src++ {
		pid = 10*pid + int(at(src)-'0')
	}

	// Begin the copy with /proc/self in the place of that prefix.
	dst := copy(pathCopy.text[:], "/proc/self")
	if pid != gyreGetpid() || at(src) != '/' && at(src) != 0 {
		src, dst = 0, 0 // the prefix is not the directory of this process, so start over and copy the path as it is
	}
	// Copy the rest, up to and including the NUL.
	for ; dst < len(pathCopy.text); src, dst = src+1, dst+1 {
		pathCopy.text[dst] = at(src)
		if pathCopy.text[dst] == 0 {
			pathCopy.size = dst
			return uintptr(unsafe.Pointer(&pathCopy.text))
		}
	}
	return path // longer than any simulated path
}

// gyreOpenSimulated returns a descriptor of an in-memory file with the simulated contents of the path in
// gyreSystemPath. It returns -1 if the real openat must go ahead, after emptying the path if the file is to be hidden.
func gyreOpenSimulated() int {
	saved := &gyreSystemPath
	if saved.size == 0 {
		return -1
	}
	path := string(saved.text[:saved.size])
	// Through this special path a program reports its assertions.
	if path == gyreAssertsAt {
		return gyreOpenAsserts()
	}
	text := gyreSimulatedFile(path)
	if text == "" {
		if gyreHidden(path) {
			saved.text[0] = 0 // the real call then fails with ENOENT
		}
		return -1
	}
	return gyreMemoryFile(unsafe.Pointer(&saved.text), text)
}

// gyreMemoryFile returns a descriptor of a new file in memory that contains text, or -1. name is NUL-terminated.
func gyreMemoryFile(name unsafe.Pointer, text string) int {
	const closeOnExec = 1
	fd, _, err := RawSyscall6(gyreMemfdCreate, uintptr(name), closeOnExec, 0, 0, 0, 0)
	if err != 0 {
		return -1
	}
	contents := []byte(text)
	RawSyscall6(SYS_PWRITE64, fd, uintptr(unsafe.Pointer(&contents[0])), uintptr(len(contents)), 0, 0, 0)
	return int(fd)
}

// gyreSimulatedFile returns the deterministic contents of a file in /proc, /sys or /etc that describes the machine or
// this process, or "" if path is not simulated. The formats are those of proc(5).
//
// The machine has gyreMemory kB of memory. The process has gyreUsed kB resident, and four times as much mapped. Where a
// file counts pages of 4 kB, these amounts are divided by 4.
func gyreSimulatedFile(path string) string {
	number := func(n int) string { return strconv.Itoa(n) }
	kB := func(name string, n int) string { return name + ": " + number(n) + " kB\n" }
	pid, uptime := number(gyreGetpid()), int(gyreClockNow()/1e9-gyreBooted)
	host := gyreHostEnv("GYRE_HOST")
	const zeroTimes = " 0 0 0 0 0 0 0 0 0 0\n"
	if text := gyreHardwareFile(path); text != "" {
		return text
	}
	switch path {
	case "/proc/loadavg":
		return "0.00 0.00 0.00 1/64 " + pid + "\n"
	case "/proc/uptime":
		return number(uptime) + ".00 " + number(uptime) + ".00\n"
	case "/proc/stat":
		return "cpu " + zeroTimes + "cpu0" + zeroTimes + "intr 0\nctxt 0\nbtime " + number(gyreBooted) +
			"\nprocesses 64\nprocs_running 1\nprocs_blocked 0\nsoftirq 0 0 0 0 0 0 0 0 0 0 0\n"
	case "/proc/meminfo":
		return kB("MemTotal", gyreMemory) + kB("MemFree", gyreMemory/2) + kB("MemAvailable", gyreMemory/2) +
			kB("Buffers", 0) + kB("Cached", 0) + kB("SwapCached", 0) + kB("Active", gyreMemory/4) +
			kB("Inactive", gyreMemory/4) + kB("SwapTotal", 0) + kB("SwapFree", 0) + kB("Dirty", 0) + kB("Shmem", 0) +
			kB("Slab", 0) + kB("SReclaimable", 0) + kB("SUnreclaim", 0) + kB("CommitLimit", gyreMemory) + kB("Committed_AS", 0)
	case "/proc/self/stat":
		// The start time is in ticks of 10 ms since boot. It is followed by the mapped bytes and the resident pages.
		startTicks := number(int(gyreProcessStart/1e7 - gyreBooted*100))
		return pid + " (" + gyreCommand() + ") S " + number(Getppid()) + " " + pid + " " + pid +
			" 0 -1 4194304 0 0 0 0 0 0 0 0 20 0 8 0 " + startTicks + " " + number(4*gyreUsed<<10) + " " + number(gyreUsed/4) +
			" 18446744073709551615 1 1 0 0 0 0 0 0 0 0 0 0 17 0 0 0 0 0 0 0 0 0 0 0 0 0 0\n"
	case "/proc/self/statm":
		return number(gyreUsed) + " " + number(gyreUsed/4) + " 0 0 0 " + number(gyreUsed/4) + " 0\n"
	case "/proc/self/status":
		return "Name:\t" + gyreCommand() + "\nUmask:\t0022\nState:\tS (sleeping)\nTgid:\t" + pid + "\nPid:\t" + pid +
			"\nPPid:\t" + number(Getppid()) + "\nTracerPid:\t0\nUid:\t0\t0\t0\t0\nGid:\t0\t0\t0\t0\nFDSize:\t64\nGroups:\t0\n" +
			kB("VmPeak", 4*gyreUsed) + kB("VmSize", 4*gyreUsed) + kB("VmHWM", gyreUsed) + kB("VmRSS", gyreUsed) +
			kB("VmData", gyreUsed) + kB("VmSwap", 0) +
			"Threads:\t8\nvoluntary_ctxt_switches:\t0\nnonvoluntary_ctxt_switches:\t0\n"
	case "/proc/self/environ":
		all := ""
		for _, e := range Environ() {
			all += e + "\x00"
		}
		return all
	case "/proc/self/io":
		return "rchar: 0\nwchar: 0\nsyscr: 0\nsyscw: 0\nread_bytes: 0\nwrite_bytes: 0\ncancelled_write_bytes: 0\n"
	case "/proc/self/schedstat":
		return "0 0 0\n"
	case "/proc/self/maps":
		return gyreExecutableMaps()
	case "/proc/pressure/cpu", "/proc/pressure/io", "/proc/pressure/memory":
		const none = " avg10=0.00 avg60=0.00 avg300=0.00 total=0\n"
		return "some" + none + "full" + none
	case "/proc/vmstat":
		return "nr_free_pages " + number(gyreMemory/8) + "\npgfault 0\npgmajfault 0\npswpin 0\npswpout 0\noom_kill 0\n"
	case "/proc/diskstats":
		return "   8       0 sda 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0\n"
	case "/proc/sys/kernel/hostname", "/etc/hostname":
		return host + "\n"
	case "/etc/machine-id":
		return gyreHashUUID(host, "")
	case "/proc/sys/kernel/random/boot_id", "/sys/class/dmi/id/product_uuid":
		return gyreHashUUID(host+path, "-")
	case "/proc/sys/kernel/random/uuid":
		var random [16]byte
		gyreFillRandom(uintptr(unsafe.Pointer(&random)), uintptr(len(random)))
		return gyreHashUUID(string(random[:]), "-")
	}
	return ""
}

// gyreHashUUID returns a line with a version 4 UUID that is derived from key. Its groups are separated by dash,
// which may be empty.
func gyreHashUUID(key, dash string) string {
	const digits = "0123456789abcdef"
	const fnvOffset, fnvPrime = 0xcbf29ce484222325, 0x100000001b3
	id, state := "", uint64(fnvOffset)
	for _, c := range []byte(key) {
		state = (state ^ uint64(c)) * fnvPrime
	}
	// The hash seeds a generator, whose top four bits give each of the 32 digits.
	for i := range 32 {
		if i == 8 || i == 12 || i == 16 || i == 20 {
			id += dash
		}
		state = (state ^ state>>29) * 0xbf58476d1ce4e5b9
		digit := state >> 60
		switch i {
		case 12:
			digit = 4 // UUID version 4
		case 16:
			digit = 8 | digit&3 // the variant of RFC 4122
		}
		id += digits[digit : digit+1]
	}
	return id + "\n"
}

// gyreCommand returns the process's name as the kernel knows it.
func gyreCommand() string {
	const getName = 16
	var name [16]byte
	RawSyscall6(SYS_PRCTL, getName, uintptr(unsafe.Pointer(&name)), 0, 0, 0, 0)
	end := 0
	for end < len(name)-1 && name[end] != 0 {
		end++
	}
	return string(name[:end])
}

// gyreOpenMaps opens the real /proc/self/maps, bypassing the simulated one.
func gyreOpenMaps() (fd int, err Errno) {
	path := [...]byte{'/', 'p', 'r', 'o', 'c', '/', 's', 'e', 'l', 'f', '/', 'm', 'a', 'p', 's', 0}
	r, _, err := RawSyscall6(SYS_OPENAT, gyreCwd, uintptr(unsafe.Pointer(&path)), O_RDONLY|O_CLOEXEC, 0, 0, 0)
	return int(r), err
}

// gyreExecutableMaps returns the lines of /proc/self/maps for executable files, which profiles need. The other
// mappings have different addresses in each run.
func gyreExecutableMaps() string {
	fd, err := gyreOpenMaps()
	if err != 0 {
		return ""
	}
	defer Close(fd)
	maps, buffer := []byte{}, make([]byte, 1<<14)
	for n, _ := Read(fd, buffer); n > 0; n, _ = Read(fd, buffer) {
		maps = append(maps, buffer[:n]...)
	}
	// Keep the lines that have both the permission x and a path. The flags describe the current line up to c.
	kept, lineStart, inPath, executable := "", 0, false, false
	for i, c := range maps {
		// A line looks like "00400000-00452000 r-xp 00000000 08:02 1735 /bin/app". Its first slash begins the path.
		isExecutePermission := c == 'x' && !inPath
		executable = executable || isExecutePermission
		inPath = inPath || c == '/'
		if c == '\n' {
			if inPath && executable {
				kept += gyreFixFileNumbers(string(maps[lineStart : i+1]))
			}
			lineStart, inPath, executable = i+1, false, false
		}
	}
	return kept
}

// gyreFixFileNumbers gives a line of /proc/self/maps that has a path a fixed device and inode. The kernel numbers the
// mounts of the sandbox by what else is mounted on the machine.
func gyreFixFileNumbers(line string) string {
	device, path := 0, 0
	for spaces := 0; line[path] != '/'; path++ {
		if line[path] != ' ' {
			continue
		}
		spaces++
		if spaces == 3 { // after the addresses, the permissions and the offset
			device = path + 1
		}
	}
	return line[:device] + "08:01 2 " + line[path:]
}
