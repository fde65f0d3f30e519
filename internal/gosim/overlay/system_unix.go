//go:build unix

package overlay

import (
	"fmt"
	"os"
	"os/exec"
	"syscall"
)

// StackDumpSignal makes a simulated program print the stacks of its goroutines and exit.
const StackDumpSignal = syscall.SIGSYS

// newSharedFile creates an unlinked file of the given size and maps it. Another process can share the memory by
// mapping the same file.
func newSharedFile(name string, size int) (*os.File, []byte, error) {
	f, err := AnonymousFile(name)
	if err != nil {
		return nil, nil, err
	}
	if err := f.Truncate(int64(size)); err != nil {
		f.Close()
		return nil, nil, err
	}
	mem, err := syscall.Mmap(int(f.Fd()), 0, size, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
	if err != nil {
		f.Close()
		return nil, nil, fmt.Errorf("mapping memory for a simulated process: %w", err)
	}
	return f, mem, nil
}

func unmap(mem []byte) { _ = syscall.Munmap(mem) }

// inherit sets up c to inherit f, and returns the descriptor that f has in the child.
func inherit(c *exec.Cmd, f *os.File) uint32 {
	const standardStreams = 3
	c.ExtraFiles = append(c.ExtraFiles, f)
	return uint32(standardStreams + len(c.ExtraFiles) - 1)
}
