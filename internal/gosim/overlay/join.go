package overlay

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"time"
)

// A Door is where programs join that a played program has started. They are played, too.
type Door struct {
	door  gate
	ready map[int]gate // of processes that wait to be let in, by their numbers
	fresh []int        // those that nobody has taken
}

// NewDoor opens a door at a path, which is the value of GYRE_JOIN.
func NewDoor(path string) (*Door, error) {
	door, err := listen(path)
	return &Door{door: door, ready: map[int]gate{}}, err
}

// Close closes the door. Programs that still wait end.
func (d *Door) Close() {
	for _, g := range d.ready {
		g.close()
	}
	d.door.close()
}

// Knocks returns the processes that wait, for as long as Take does not take them, in the order in which they were
// started.
func (d *Door) Knocks() []int {
	for {
		g, pid, err := d.door.accept()
		if err != nil {
			return slices.Sorted(slices.Values(d.fresh))
		}
		d.ready[pid] = g
		d.fresh = append(d.fresh, pid)
	}
}

// Waits reports whether a process waits to be let in.
func (d *Door) Waits(pid int) bool {
	d.Knocks()
	_, ok := d.ready[pid]
	return ok
}

// Take says that a process will be let in.
func (d *Door) Take(pid int) {
	d.fresh = slices.DeleteFunc(d.fresh, func(other int) bool { return other == pid })
}

// Admit lets a process in that has knocked. It runs under an order, from a given time on.
func (d *Door) Admit(pid int, b *Board, o Order, now time.Time, ahead time.Duration) (*Wire, error) {
	file, mem, err := share("gyre-wire", wireSize)
	if err != nil {
		return nil, err
	}
	w := &Wire{file: file, mem: mem, near: d.ready[pid], pid: pid}
	delete(d.ready, pid)
	b.order(o)
	w.set(wireNow, uint64(now.UnixNano()))
	w.set(wireAhead, uint64(ahead))
	for _, f := range []*os.File{b.file, file} {
		var path [64]byte
		copy(path[:], fmt.Sprintf("/proc/%d/fd/%d", os.Getpid(), f.Fd()))
		w.enter = append(w.enter, path[:]...)
	}
	return w, nil
}

// Enter lets a process begin that was admitted.
func (w *Wire) Enter() error {
	if !w.near.send(w.enter) {
		return errors.New("the program has ended already")
	}
	return nil
}

// Family says that the program's host runs several, which number this one has, and which the one that has started it:
// from 1, and 0 if there is none.
func (w *Wire) Family(number, parent int) {
	w.set(wireFamily, 1)
	w.set(wireNumber, uint64(number))
	w.set(wireParent, uint64(parent))
}

// Answer answers a Child or Signals.
func (w *Wire) Answer(n int) { w.set(wireChild, uint64(n)) }

// Piped reports whether the program did something that others of its host may wait for, since the last call.
func (w *Wire) Piped() bool {
	piped := w.word(wirePiped) != 0
	w.set(wirePiped, 0)
	return piped
}
