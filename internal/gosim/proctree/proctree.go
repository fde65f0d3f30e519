// Package proctree watches a process and its descendants through /proc. The simulator uses it to keep processes that
// it does not control in step: it lets them run until all are blocked, and only then looks at what they have done.
package proctree

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"gyre/internal/gosim/overlay"
)

// A Process is what /proc says about a process at one moment.
type Process struct {
	PID, Parent, Group int
	Exited             bool // it is a zombie

	busy      bool          // one of its threads is runnable or waits for the disk
	threads   int           // includes a main thread that has ended before the others
	startTime string        // tells it from a later process with the same PID
	cpuTime   time.Duration // grows whenever one of its threads runs
}

// Available returns an error if the other functions of this package cannot work.
func Available() error {
	if self, _ := os.Readlink("/proc/self"); self != strconv.Itoa(os.Getpid()) {
		return errors.New("/proc belongs to another PID namespace, so Gyre cannot monitor other processes")
	}
	return nil
}

// Find returns the process with the given PID, and reports whether there is one.
func Find(pid int) (Process, bool) { return readStat(pid, fmt.Sprintf("/proc/%d/stat", pid)) }

// readStat parses the stat file of a process or of one of its threads; see proc_pid_stat(5).
func readStat(pid int, path string) (Process, bool) {
	const state, parent, group, threads, startTime = 0, 1, 2, 17, 19 // of the fields after the command's name
	stat, _ := os.ReadFile(path)
	fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:])) // the name may contain any character
	if len(fields) <= startTime {
		return Process{}, false
	}
	p := Process{PID: pid, startTime: fields[startTime], busy: fields[state] == "R" || fields[state] == "D"}
	p.Parent, _ = strconv.Atoi(fields[parent])
	p.Group, _ = strconv.Atoi(fields[group])
	p.threads, _ = strconv.Atoi(fields[threads])
	p.Exited = (fields[state] == "Z" || fields[state] == "X") && p.threads <= 1
	return p, true
}

// List returns a process and its descendants. Each process comes before its children, and the children of one thread
// are in the order in which it started them. Unlike the order of PIDs, that does not depend on who won a race.
func List(pid int) []Process {
	p, ok := Find(pid)
	if !ok {
		return nil
	}
	p.cpuTime = overlay.CPUTime(pid)
	var descendants []Process
	for _, dir := range p.threadDirs() {
		if p.threads > 1 {
			thread, _ := readStat(pid, dir+"/stat")
			p.busy = p.busy || thread.busy
		}
		children, _ := os.ReadFile(dir + "/children")
		for child := range strings.FieldsSeq(string(children)) {
			childPID, _ := strconv.Atoi(child)
			descendants = append(descendants, List(childPID)...)
		}
	}
	return append([]Process{p}, descendants...)
}

// threadDirs returns the directories of p's threads in /proc, oldest first.
func (p Process) threadDirs() (dirs []string) {
	tasks := fmt.Sprintf("/proc/%d/task/", p.PID)
	if p.threads <= 1 {
		return []string{tasks + strconv.Itoa(p.PID)}
	}
	dir, err := os.Open(tasks)
	if err != nil {
		return nil
	}
	defer dir.Close()
	names, _ := dir.Readdirnames(0)
	for _, name := range names {
		dirs = append(dirs, tasks+name)
	}
	return dirs
}

// AwaitIdle waits until a process and all its descendants are blocked or have exited, and returns them as List does.
// It fails only if ctx ends first, and then returns the processes as they are.
//
// One pass over /proc is not atomic: a process that was seen blocked may be woken by another, which blocks before it is
// seen. So two passes must agree, also in the CPU time of each process. No process has then run between the two.
func AwaitIdle(ctx context.Context, pid int) ([]Process, error) {
	const firstPause, longestPause = 20 * time.Microsecond, 2 * time.Millisecond
	for pause := firstPause; ctx.Err() == nil; pause = min(2*pause, longestPause) {
		Pause(pause)
		tree := List(pid)
		if !slices.ContainsFunc(tree, func(p Process) bool { return p.busy }) && slices.Equal(tree, List(pid)) {
			return tree, nil
		}
	}
	return List(pid), ctx.Err()
}

// Signal sends a signal to p, unless p is gone.
func (p Process) Signal(signal os.Signal) {
	if handle := p.open(); handle != nil {
		_ = handle.Signal(signal)
		_ = handle.Release()
	}
}

// Kill kills p and waits for its end. If p has become a child of the caller, as orphans do in a sandbox, Kill reaps it.
// It reports whether p still existed.
func (p Process) Kill() bool {
	const patience = time.Minute
	handle := p.open()
	if handle == nil {
		return false
	}
	_ = handle.Kill()
	overlay.AwaitExit(p.PID, patience)
	_, _ = handle.Wait()
	_ = handle.Release()
	return true
}

// open returns a handle of p, or nil if p is gone. Its PID may belong to another process by then.
func (p Process) open() *os.Process {
	if now, ok := Find(p.PID); !ok || now.startTime != p.startTime {
		return nil
	}
	handle, _ := os.FindProcess(p.PID)
	return handle
}
