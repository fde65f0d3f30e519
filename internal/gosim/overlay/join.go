package overlay

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"time"
)

// A JoinListener is the socket at which the child processes of simulated programs join the simulation.
type JoinListener struct {
	listener  handoffSocket
	waiting   map[int]handoffSocket // the connections of the processes that wait to be admitted, by PID
	unclaimed []int                 // the PIDs of those that have not been claimed yet
}

// NewJoinListener listens at path, which child processes get as GYRE_JOIN.
func NewJoinListener(path string) (*JoinListener, error) {
	door, err := listen(path)
	return &JoinListener{listener: door, waiting: map[int]handoffSocket{}}, err
}

// Close closes the socket. Processes that are still waiting to be admitted exit.
func (d *JoinListener) Close() {
	for _, g := range d.waiting {
		g.close()
	}
	d.listener.close()
}

// Pending accepts all new connections, without blocking, and returns the PIDs of the waiting processes that have
// not been claimed. They are sorted, which is the order in which the processes were started.
func (d *JoinListener) Pending() []int {
	for {
		g, pid, err := d.listener.accept()
		if err != nil {
			return slices.Sorted(slices.Values(d.unclaimed))
		}
		d.waiting[pid] = g
		d.unclaimed = append(d.unclaimed, pid)
	}
}

// IsWaiting reports whether a process has connected and waits to be admitted.
func (d *JoinListener) IsWaiting(pid int) bool {
	d.Pending()
	_, ok := d.waiting[pid]
	return ok
}

// Claim removes a process from the pending ones, because the caller is going to admit it.
func (d *JoinListener) Claim(pid int) {
	d.unclaimed = slices.DeleteFunc(d.unclaimed, func(other int) bool { return other == pid })
}

// Admit connects a child process, which waits to join the simulation, to the simulator. It creates the process's Wire,
// the shared memory and socket through which the two talk, and writes the configuration of its run to b. Virtual time
// starts at now, with a wall clock that is off by skew. The process stays blocked until Wire.Enter sends it the paths
// of the two shared memory files.
func (d *JoinListener) Admit(
	pid int, b *SharedMem, config RunConfig, now time.Time, skew time.Duration,
) (*Wire, error) {
	file, mem, err := newSharedFile("gyre-wire", wireSize)
	if err != nil {
		return nil, err
	}
	w := &Wire{file: file, mem: mem, handoff: d.waiting[pid], pid: pid}
	delete(d.waiting, pid)
	b.configure(config)
	w.set(wireNow, uint64(now.UnixNano()))
	w.set(wireSkew, uint64(skew))
	// The process has not inherited the files, so it must open them through /proc.
	for _, f := range []*os.File{b.file, file} {
		var path [64]byte
		copy(path[:], fmt.Sprintf("/proc/%d/fd/%d", os.Getpid(), f.Fd()))
		w.admission = append(w.admission, path[:]...)
	}
	return w, nil
}

// Enter lets an admitted process start.
func (w *Wire) Enter() error {
	if !w.handoff.send(w.admission) {
		return errors.New("the program has ended already")
	}
	return nil
}

// SetProcessIndex tells the program that its host runs several processes, and which index it has among them.
// parent is 1 plus the index of the process that started it, or 0.
func (w *Wire) SetProcessIndex(number, parent int) {
	w.set(wireHasSiblings, 1)
	w.set(wireIndex, uint64(number))
	w.set(wireParent, uint64(parent))
}

// SetNativeChildren tells the program whether its host has processes that are not simulated. If so, it hands over
// control after each system call that may wake one of them.
func (w *Wire) SetNativeChildren(exist bool) {
	w.set(wireHasNative, 0)
	if exist {
		w.set(wireHasNative, 1)
	}
}

// Answer sets the reply to a record that the program waits on, such as Child.
func (w *Wire) Answer(n int) { w.set(wireReply, uint64(n)) }

// Piped reports whether, since the last call, the program did I/O that may unblock another process of its host.
func (w *Wire) Piped() bool {
	piped := w.word(wirePiped) != 0
	w.set(wirePiped, 0)
	return piped
}
