// Package proctree watches a process and its descendants through /proc. The simulator uses it to keep processes that
// it does not control in step: it lets them run until all are blocked, and only then looks at what they have done.
package proctree

import (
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
	Sleeps             bool // its main thread waits for nothing but the real clock; only AwaitIdle sets this

	busy        bool // one of its threads is runnable or waits for the disk
	hasChildren bool
	threads     int           // includes a main thread that has ended before the others
	startTime   string        // tells it from a later process with the same PID
	cpuTime     time.Duration // grows whenever one of its threads runs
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
	stat := readFile(path)
	fields := strings.Fields(stat[strings.LastIndexByte(stat, ')')+1:]) // the name may contain any character
	if len(fields) <= startTime {
		return Process{}, false
	}
	// The states are R for running, D for waiting for a device, Z for a zombie and X for dead.
	p := Process{PID: pid, startTime: fields[startTime], busy: fields[state] == "R" || fields[state] == "D"}
	p.Parent, _ = strconv.Atoi(fields[parent])
	p.Group, _ = strconv.Atoi(fields[group])
	p.threads, _ = strconv.Atoi(fields[threads])
	// The main thread may be a zombie while other threads still run.
	p.Exited = (fields[state] == "Z" || fields[state] == "X") && p.threads <= 1
	return p, true
}

// List returns a process and its descendants. Each process comes before its children, and the children of one thread
// are in the order in which it started them. Unlike the order of PIDs, that does not depend on who won a race.
func List(pid int) []Process { return appendTree(nil, pid, nil) }

// appendTree appends to tree the process pid and its descendants, each before its children, as /proc shows them. A
// process counts as busy if any of its threads is. earlier is the result of an earlier call, or nil. It only saves
// work: the children of a process need not be read if it had none then and has not run since.
func appendTree(tree []Process, pid int, earlier []Process) []Process {
	cpuTime := overlay.CPUTime(pid)
	p, ok := Find(pid)
	if !ok {
		return tree
	}
	p.cpuTime = cpuTime
	// A process that was blocked and had no children in the earlier pass can have some only if it has run since.
	mayHaveChildren := !slices.ContainsFunc(earlier, func(e Process) bool {
		return e.PID == pid && e.cpuTime == cpuTime && !e.busy && !e.hasChildren
	})
	var children []string
	for _, dir := range p.threadDirs() {
		if p.threads > 1 {
			thread, _ := readStat(pid, dir+"/stat")
			p.busy = p.busy || thread.busy
		}
		if mayHaveChildren {
			children = append(children, strings.Fields(readFile(dir+"/children"))...)
		}
	}
	p.hasChildren = len(children) > 0
	tree = append(tree, p)
	for _, child := range children {
		childPID, _ := strconv.Atoi(child)
		tree = appendTree(tree, childPID, earlier)
	}
	return tree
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
// earlier is its last result for this process, or nil. It fails only if ctx ends first, and then returns the processes
// as they are.
//
// A pass over /proc is not atomic: a process that was seen blocked may be woken by another, which blocks before it is
// seen. So a pass counts only if no process has used any CPU time from before its beginning until after its end, and
// if confirmBlocked agrees.
func AwaitIdle(ctx context.Context, pid int, earlier []Process) ([]Process, error) {
	const firstPause, longestPause = 20 * time.Microsecond, 2 * time.Millisecond
	tree := earlier
	for pause := firstPause; ctx.Err() == nil; pause = min(2*pause, longestPause) {
		Pause(pause)
		before := cpuTimes(tree)
		tree = appendTree(nil, pid, tree)
		looksIdle := !slices.ContainsFunc(tree, func(p Process) bool { return p.busy })
		if looksIdle && confirmBlocked(tree, earlier) && slices.Equal(before, cpuTimes(tree)) {
			return tree, nil
		}
	}
	return List(pid), ctx.Err()
}

// confirmBlocked reports whether the processes of tree, whose state says that they are blocked, really are, and notes
// which of them sleep. It skips those that have not run since the earlier result of AwaitIdle.
//
// The state is not enough, because a system call sets it before it checks whether it has to wait. A shell that reaps a
// child does all that work in state S. If it is preempted meanwhile, it looks blocked and uses no CPU time for as long
// as others keep the CPU. Reading a thread's file "syscall" waits until the thread has left the run queue. Where the
// right to trace the process is missing, the file is unreadable, and the state has to do.
func confirmBlocked(tree, earlier []Process) bool {
	for i := range tree {
		p := &tree[i]
		unchanged := slices.IndexFunc(earlier, func(e Process) bool { return e.PID == p.PID && e.cpuTime == p.cpuTime })
		if unchanged >= 0 {
			p.Sleeps = earlier[unchanged].Sleeps
			continue
		}
		for thread, dir := range p.threadDirs() {
			call := readFile(dir + "/syscall")
			if call == "running\n" {
				return false
			}
			if thread == 0 {
				p.Sleeps = isSleep(call)
			}
		}
	}
	return true
}

type usage struct {
	pid     int
	cpuTime time.Duration
}

func cpuTimes(tree []Process) (all []usage) {
	for _, p := range tree {
		all = append(all, usage{p.PID, overlay.CPUTime(p.PID)})
	}
	return all
}

// Name returns the name of p's command, or "" if p is gone.
func (p Process) Name() string {
	return strings.TrimSpace(readFile(fmt.Sprintf("/proc/%d/comm", p.PID)))
}

// InnerPID returns the PID that p has in its own PID namespace, or 0 if p is gone.
func (p Process) InnerPID() int {
	pid, _ := strconv.Atoi(lastOfStatus(fmt.Sprint("/proc/", p.PID), "NSpid")) // The outermost namespace comes first.
	return pid
}

// IsTraced reports whether a debugger has attached to all threads of a process.
func IsTraced(pid int) bool {
	p, _ := Find(pid)
	return !slices.ContainsFunc(p.threadDirs(), func(dir string) bool { return lastOfStatus(dir, "TracerPid") == "0" })
}

// lastOfStatus returns the last value of a field in the status file of a process or thread, or "" if that is gone.
func lastOfStatus(dir, field string) string {
	status, _ := os.ReadFile(dir + "/status")
	_, line, _ := strings.Cut(string(status), "\n"+field+":")
	line, _, _ = strings.Cut(line, "\n")
	return line[strings.LastIndexByte(line, '\t')+1:]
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
