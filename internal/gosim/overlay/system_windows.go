package overlay

import (
	"os"
	"os/exec"
	"syscall"
	"time"
	"unsafe"
)

// StackDumpSignal only ends the process, because Windows has no signal that makes it print its stacks.
const StackDumpSignal = syscall.SIGKILL

// newSharedFile creates a file mapping object that no file backs, and maps it. Another process can share the memory by
// mapping the same handle.
func newSharedFile(name string, size int) (*os.File, []byte, error) {
	handle, err := syscall.CreateFileMapping(syscall.InvalidHandle, nil, syscall.PAGE_READWRITE, 0, uint32(size), nil)
	if err != nil {
		return nil, nil, os.NewSyscallError("CreateFileMapping", err)
	}
	f := os.NewFile(uintptr(handle), name)
	address, err := syscall.MapViewOfFile(handle, syscall.FILE_MAP_WRITE, 0, 0, uintptr(size))
	if err != nil {
		f.Close()
		return nil, nil, os.NewSyscallError("MapViewOfFile", err)
	}
	return f, unsafe.Slice((*byte)(unsafe.Add(nil, address)), size), nil
}

func unmap(mem []byte) { _ = syscall.UnmapViewOfFile(uintptr(unsafe.Pointer(&mem[0]))) }

// inherit sets up c to inherit f, and returns the handle that f has in the child. Package os/exec passes on only the
// handles that are listed, so other children do not get it.
func inherit(c *exec.Cmd, f *os.File) uint32 {
	handle := syscall.Handle(f.Fd())
	// If this fails, so does the start of c.
	_ = syscall.SetHandleInformation(handle, syscall.HANDLE_FLAG_INHERIT, syscall.HANDLE_FLAG_INHERIT)
	if c.SysProcAttr == nil {
		c.SysProcAttr = &syscall.SysProcAttr{}
	}
	c.SysProcAttr.AdditionalInheritedHandles = append(c.SysProcAttr.AdditionalInheritedHandles, handle)
	return uint32(handle)
}

// CPUTime returns the CPU time that all threads of a process have used, or 0 if that is unknown.
func CPUTime(pid int) time.Duration {
	process, err := syscall.OpenProcess(syscall.PROCESS_QUERY_INFORMATION, false, uint32(pid))
	if err != nil {
		return 0
	}
	defer func() { _ = syscall.CloseHandle(process) }()
	var created, exited, kernel, user syscall.Filetime
	if syscall.GetProcessTimes(process, &created, &exited, &kernel, &user) != nil {
		return 0
	}
	duration := func(t syscall.Filetime) time.Duration {
		return (time.Duration(t.HighDateTime)<<32 | time.Duration(t.LowDateTime)) * 100 * time.Nanosecond
	}
	used := duration(kernel) + duration(user)
	if pid == os.Getpid() {
		return used
	}
	// Wine answers with the caller's times for any process, and a new test would seem to have been spinning for long. A
	// test runs on one CPU, so it cannot have used more than its age.
	return min(used, time.Since(time.Unix(0, created.Nanoseconds())))
}
