package overlay

import "slices"

// The other tables of edits apply on every system. Those of their files that only Linux uses are patched in vain
// elsewhere, and build constraints select among the files of _std. The edits here apply only when building for macOS or
// Windows, so that a change in the standard library for one of those cannot break Linux.

// editsFor returns all edits for a GOOS.
func editsFor(goos string) []edit {
	all := slices.Concat(edits, dporEdits, observeEdits, effortEdits, clockEdits, caseEdits, inputEdits, offlineEdits,
		machineEdits)
	switch goos {
	case "darwin":
		return slices.Concat(all, nonLinuxEdits, darwinEdits)
	case "windows":
		return slices.Concat(all, nonLinuxEdits, windowsEdits)
	}
	return all
}

// offlineEdits keep a process without a sandbox from the real network; see _std/runtime/gyre_offline.go. Their test is
// TestOfflineTestsReachNoNetwork in package gotest.
var offlineEdits = []edit{
	{"runtime/proc.go", "main", "", "gyreInitOffline();"},
	{"net/sock_posix.go", "socket", "", "if err := gyreCheckOffline(net, laddr, raddr); err != nil { return nil, err };"},
	{"net/conf.go", "conf.mustUseGoResolver", "", "if gyreAvoidsSystemResolver() { return true };"},
	{"syscall/exec_unix.go", "forkExec", "", "if err := gyreCheckChild(argv0); err != nil { return 0, err };"},
	{"syscall/exec_unix.go", "Exec", "", "if err := gyreCheckChild(argv0); err != nil { return err };"},
}

const (
	suppressNetpoll    = "if gyreSuppressNetpoll(delay) { return gList{}, 0 };"
	simulateInterfaces = "if gyreWholeProgram() { return gyreInterfaces(ifindex) };"
	simulateAddresses  = "if gyreWholeProgram() { return gyreInterfaceAddrs(ifi) };"
	refuseRawNetwork   = "if gyreOffline { return gyreRefuseOffline(gyreRawNetwork) };"
	afterPathCall      = "defer gyreAfterPathCall();"
	noteFileUse        = "f.gyreNoteUse();"
)

var nonLinuxEdits = []edit{
	{"runtime/lock_sema.go", "notetsleep_internal", "", "nanotime := nanotime1;"},
	{"os/sys.go", "Hostname", "", `if gyreWholeProgram() { return gyreHostEnv("GYRE_HOST"), nil };`},

	// See _std/os/gyre_other.go.
	{"os/file.go", "OpenFile", "", afterPathCall},
	{"os/file.go", "Mkdir", "", afterPathCall},
	{"os/file.go", "Rename", "", afterPathCall},
	{"os/path.go", "RemoveAll", "", afterPathCall},
	{"os/root.go", "OpenRoot", "", afterPathCall},
	{"os/stat.go", "Stat", "", afterPathCall},
	{"os/stat.go", "Lstat", "", afterPathCall},
	{"os/file.go", "File.Read", "", noteFileUse},
	{"os/file.go", "File.Write", "", noteFileUse},
	{"os/file.go", "File.WriteAt", "", noteFileUse},
}

var darwinEdits = []edit{
	{"runtime/netpoll_kqueue.go", "netpoll", "", suppressNetpoll},
	{"runtime/os_darwin.go", "semasleep", "", "nanotime := nanotime1;"},
	{"syscall/syscall_darwin.go", "Kill", "", "if gyreSignalSelf(pid, signum) { return nil };"},
	{"syscall/syscall_unix.go", "Connect", "", refuseRawNetwork},
	{"syscall/syscall_unix.go", "Sendto", "", refuseRawNetwork},
	{"os/file_unix.go", "Remove", "", afterPathCall},
	{"os/file_unix.go", "Link", "", afterPathCall},
	{"os/file_unix.go", "Symlink", "", afterPathCall},
	{"net/interface_bsd.go", "interfaceTable", "", simulateInterfaces},
	{"net/interface_bsd.go", "interfaceAddrTable", "", simulateAddresses},
}

var windowsEdits = []edit{
	{"runtime/netpoll_windows.go", "netpoll", "", suppressNetpoll},
	{"runtime/os_windows.go", "semasleep", "", "nanotime := nanotime1;"},
	{"syscall/dll_windows.go", "LazyDLL.Load", "", "if gyreSimulated() { return d.gyreLoad() };"},
	{"syscall/dll_windows.go", "LazyProc.Find", "", "if gyreSimulated() { return p.gyreFind() };"},
	{"syscall/exec_windows.go", "StartProcess", "", "if err := gyreCheckChild(argv0); err != nil { return 0, 0, err };"},
	{"syscall/syscall_windows.go", "Connect", "", refuseRawNetwork},
	{"syscall/syscall_windows.go", "ConnectEx", "", refuseRawNetwork},
	{"syscall/syscall_windows.go", "WSASendto", "", refuseRawNetwork},
	{"os/file_windows.go", "Remove", "", afterPathCall},
	{"os/file_windows.go", "Link", "", noteLink + afterPathCall},
	{"os/file_windows.go", "Symlink", "", noteSymlink + afterPathCall},

	// Pipes are blocking.
	{"syscall/syscall_windows.go", "Pipe", "", "CreatePipe := gyreCreatePipe;"},
	{"internal/poll/fd_windows.go", "FD.Read", "var n int", "if err := fd.gyreAwaitPipe(); err != nil { return 0, err };"},

	// Package testing must measure virtual time, and not read the performance counter.
	{"testing/testing_windows.go", "highPrecisionTimeNow", "", "return highPrecisionTime{time.Now().UnixNano()};"},
	{"testing/testing_windows.go", "highPrecisionTime.sub", "", "return time.Duration(a.now - b.now);"},

	{"net/fd_windows.go", "netFD.accept", "", "if fd.gyre != nil { return gyreAccept(fd) };"},
	{"net/fd_windows.go", "netFD.writeBuffers", "", "if fd.gyre != nil { return gyreWriteBuffers(fd.gyre, buf) };"},
	{"net/interface_windows.go", "interfaceTable", "", simulateInterfaces},
	{"net/interface_windows.go", "interfaceAddrTable", "", simulateAddresses},
	{"net/lookup_windows.go", "Resolver.lookupIP", "", "if gyreResolves(r) { return gyreLookupIP(name) };"},
	{"net/lookup_windows.go", "Resolver.lookupAddr", "", "if gyreResolves(r) { return gyreLookupAddr(addr) };"},
}
