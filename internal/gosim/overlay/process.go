package overlay

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"syscall"
	"time"
)

// A Wire connects a played program with its simulator: memory that both write to, and a socket over which they take
// turns. Its words are those of gyreWire in _std/runtime/gyre_process.go.
type Wire struct {
	file  *os.File
	mem   []byte
	near  gate
	far   *os.File
	limit time.Duration // of Wait
	enter []byte        // what an admitted process waits for
	pid   int
}

// Positions of the words, in bytes.
const (
	wireNow = 8 * iota
	wireAhead
	wireSignal
	wireGot
	wireSyncs
	wireDue
	wireSent
	wireFull
	wireFaults
	wireSlow
	wireUntil
	wireAnswer
	wireComing
	wireFuse
	wireFamily
	wirePiped
	wireNumber
	wireChild
	wireParent
	wirePort
	wireSilent

	wireIn     = 8 * 24
	wireOut    = wireIn + 1<<20
	wireSoon   = wireOut + 1<<22
	wireUnread = wireSoon + SoonMax
	wireSize   = wireUnread + 8<<16
)

// SoonMax limits what Wire.Ahead tells.
const SoonMax = 1 << 12

// Kind is the kind of a record. The list is that of _std/net/gyre.go, which explains it.
type Kind uint32

// The kinds of records.
const (
	Dial Kind = iota + 1
	HangUp
	Unknown
	Open
	Data
	Fin
	Credit
	Reset
	Up
	Accepted
	Closed
	Silence
	Down
	Broken
	Datagram
	Synced // what was done to a file or folder is on the disk; it has the inode instead of a connection, 0 for all
	Listens
	ListensNot
	Alone    // instead of a connection it has a time, see Wire.Ahead
	Wrote    // data in a file: a place and the data
	Names    // what one or two names lead to now, see Entry
	Sized    // a file has another size
	Changed  // a file was changed in a way that only a look at it tells; the program waits for that
	Lost     // a sync has failed, and what was not synced before never will be
	Child    // a process was started; it has its number instead of a connection
	Signals  // the number of a signal for such a process
	Keeps    // a connection asks in another way whether the other end is there, see KeepAlive
	Finds    // asks whether another program of the host listens on a port
	Replaces // asks whether the process can go on as the program in a file; 0 takes that back
)

// Groups is set in the number of a process that stands for its whole group, see Signals.
const Groups = 1 << 32

// Header is the length of a record without its body.
const Header = 16

// Append adds a record to b.
func Append(b []byte, kind Kind, conn uint64, body string) []byte {
	b = binary.LittleEndian.AppendUint32(b, uint32(kind))
	b = binary.LittleEndian.AppendUint32(b, uint32(len(body)))
	b = binary.LittleEndian.AppendUint64(b, conn)
	return append(b, body...)
}

// Next takes the first record from b, which is not empty. The body is part of b.
func Next(b []byte) (kind Kind, conn uint64, body, rest []byte) {
	end := Header + binary.LittleEndian.Uint32(b[4:])
	return Kind(binary.LittleEndian.Uint32(b)), binary.LittleEndian.Uint64(b[8:]), b[Header:end], b[end:]
}

// An Entry is part of the body of Names: in a folder, a name leads to another file now. Without it, the inode is 0.
type Entry struct {
	Folder, Inode uint64
	Mode          fs.FileMode
	Name          string
}

// NextEntry takes the first entry from b, which is not empty.
func NextEntry(b []byte) (Entry, []byte) {
	const head = 4 * 8
	word := func(i int) uint64 { return binary.LittleEndian.Uint64(b[8*i:]) }
	mode := fs.FileMode(word(2) & 0o777)
	switch word(2) & 0o170000 { // see inode(7)
	case 0o040000:
		mode |= fs.ModeDir
	case 0o120000:
		mode |= fs.ModeSymlink
	case 0o140000:
		mode |= fs.ModeSocket
	}
	end := head + int(word(3))
	return Entry{word(0), word(1), mode, string(b[head:end])}, b[end:]
}

// KeepAlive reads the body of Keeps: whether the connection asks at all, after how many seconds of silence, how many
// seconds apart, and how often it does so without an answer. If most is not 0, it gives up after so many milliseconds
// instead.
func KeepAlive(b []byte) (on bool, idle, span, times, most int) {
	word := func(i int) int { return int(binary.LittleEndian.Uint32(b[4*i:])) }
	return word(0) != 0, word(1), word(2), word(3), word(4)
}

// The body of a Dial or Datagram begins with the number of the host at the other end. Up, Accepted, Closed and Silence
// return it.

// TagSize is the length of a Dial's body. That of a Datagram goes on with the data.
const TagSize = 12

// Port returns the port that is dialled, as in Listens.
func Port(tag []byte) uint64 {
	port, source := binary.LittleEndian.Uint16(tag[4:]), binary.LittleEndian.Uint16(tag[6:])
	if source == 0 {
		return uint64(port) | 1<<16 // it is a socket in the file system
	}
	return uint64(port)
}

// Reads returns the port that a Datagram goes to, as in Listens.
func Reads(tag []byte) uint64 {
	const datagrams = 1 << 17
	if port := Port(tag); port < 1<<16 {
		return port | datagrams
	}
	return Port(tag)
}

// Unread returns the Datagram with which a host answers if nobody reads there what this one brings.
func Unread(tag []byte) string {
	back := append([]byte(nil), tag[:TagSize]...)
	copy(back[4:], tag[6:8])
	copy(back[6:], tag[4:6])
	binary.LittleEndian.PutUint32(back[8:], 1<<31)
	return string(Append(nil, Datagram, 0, string(back)))
}

// Name gives a Dial or Datagram of a socket in the file system the number by which the program that listens knows it.
func Name(tag []byte, file uint16) { binary.LittleEndian.PutUint16(tag[4:], file) }

// File returns the number of a socket in the file system, from the body of Listens. It is 0 for others.
func File(body []byte) uint16 {
	if len(body) < TagSize {
		return 0
	}
	return binary.LittleEndian.Uint16(body[4:])
}

// Target returns the number of the host at the other end, or 0 for any host that listens on the port.
func Target(tag []byte) uint32 { return binary.LittleEndian.Uint32(tag) }

// Redirect returns the tag for the host that is dialled: it names the host that dials.
func Redirect(tag string, from uint32) string {
	return string(binary.LittleEndian.AppendUint32(nil, from)) + tag[4:]
}

// NewWire makes a wire for one process.
func NewWire() (*Wire, error) {
	file, mem, err := share("gyre-wire", wireSize)
	if err != nil {
		return nil, err
	}
	near, far, err := newGate()
	if err != nil {
		file.Close()
		unmap(mem)
		return nil, err
	}
	return &Wire{file: file, mem: mem, near: near, far: far}, nil
}

// Start starts a command as a played program at the given time. ahead is how much later it is on the clock on its wall.
func (w *Wire) Start(c *exec.Cmd, now time.Time, ahead time.Duration) error {
	w.set(wireNow, uint64(now.UnixNano()))
	w.set(wireAhead, uint64(ahead))
	c.ExtraFiles = append(c.ExtraFiles, w.file, w.far)
	last := 2 + len(c.ExtraFiles)
	c.Env = append(c.Environ(), fmt.Sprintf("GYRE_WIRE=%d", last-1), fmt.Sprintf("GYRE_TURNS=%d", last))
	err := c.Start()
	w.far.Close() // or we would never hear of the end of the process
	if err == nil {
		w.pid = c.Process.Pid
	}
	return err
}

// WatchFiles makes the program tell what it does to its disk.
func (w *Wire) WatchFiles() { w.set(wireSyncs, 1) }

// A DiskFault is something that is wrong with a disk.
type DiskFault uint64

// The faults of disks; several may be set.
const (
	Full       DiskFault = 1 << iota // no file can grow
	ReadOnly                         // nothing can be changed
	NoReads                          // every read fails
	NoWrites                         // every write fails
	NoSyncs                          // every sync fails
	WrongBytes                       // a bit is wrong in each page that is read
)

// Disk says what is wrong with the program's disk, and how long it takes to sync a file.
func (w *Wire) Disk(faults DiskFault, slow time.Duration) {
	w.set(wireFaults, uint64(faults))
	w.set(wireSlow, uint64(slow))
}

// Fuse lets the power fail in the middle of the nth operation on the disk from now on. See Dark.
func (w *Wire) Fuse(n int) { w.set(wireFuse, uint64(n)) }

// Dark reports whether the power has failed in the middle of an operation.
func (w *Wire) Dark() bool { return w.word(wireFull) == 2 }

// Patience limits how long Wait waits: for a program that computes so long, or does nothing for so long.
func (w *Wire) Patience(d time.Duration) error {
	w.limit = d
	return w.near.limit(d)
}

// Wait returns these if the program neither ends nor waits for time or for messages.
var (
	ErrStuck  = errors.New("the program goes on and on, without waiting for time or for messages")
	ErrAsleep = errors.New("the program waits in a system call that is not simulated, or for a lock that nobody releases")
)

// Wait waits until the program can do nothing more by itself. It returns false if the process ended.
func (w *Wire) Wait() (bool, error) {
	var first, last time.Duration // processor time of the program when Wait became impatient, and when it last looked
	for since := time.Now(); ; {
		ours, again := w.near.wait()
		if !again {
			return ours, nil
		}
		if w.limit == 0 || time.Since(since) < w.limit {
			continue
		}
		used := ProcessorTime(w.pid)
		switch {
		case first == 0:
			first = used
		case used == last:
			return true, ErrAsleep
		case used-first >= w.limit: // on a busy machine it only needs longer
			return true, ErrStuck
		}
		since, last = time.Now(), used
	}
}

// Sent returns the records that the program has sent since it went on. The bytes are its own: they change when it goes
// on. It also says when the program's next timer is due, and whether the program only waits for room to send more.
func (w *Wire) Sent() (records []byte, due time.Time, full bool) {
	return w.mem[wireOut:][:w.word(wireSent)], Date(w.word(wireDue)), w.word(wireFull) != 0
}

// Silent reports whether the program cannot have printed anything since it went on.
func (w *Wire) Silent() bool { return w.word(wireSilent) != 0 }

// Date returns the time that a timer of the program is set to. 0 is none.
func Date(timer uint64) time.Time {
	if timer == 0 {
		return time.Time{}
	}
	return time.Unix(0, int64(timer))
}

// Go lets the program go on. ahead is that of Start; signal may be 0.
func (w *Wire) Go(now time.Time, ahead time.Duration, signal syscall.Signal, records []byte) {
	w.set(wireNow, uint64(now.UnixNano()))
	w.set(wireAhead, uint64(ahead))
	w.set(wireSignal, uint64(signal))
	w.set(wireSilent, 0)
	w.set(wireGot, uint64(copy(w.mem[wireIn:wireOut], records)))
	w.near.pass() // Wait tells if the process has ended
}

// Ahead says that nothing but its own timers and some messages wake the program before a certain time, and how long an
// answer takes if it sends something. So it need not wait for them: it goes on by itself, and sends a record of the
// kind Alone each time, with the time that its next timer is set to. The body is what Board.Schedule returned then.
//
// The messages are in records of the same kind: the time at which one arrives, and its records as the body.
func (w *Wire) Ahead(until time.Time, answer time.Duration, messages []byte) {
	w.set(wireUntil, uint64(until.UnixNano()))
	w.set(wireAnswer, uint64(answer))
	w.set(wireComing, uint64(copy(w.mem[wireSoon:], messages)))
}

// Close releases the wire. A program that still waits on it ends.
func (w *Wire) Close() {
	w.near.close()
	unmap(w.mem)
	w.file.Close()
}

func (w *Wire) word(at int) uint64   { return binary.NativeEndian.Uint64(w.mem[at:]) }
func (w *Wire) set(at int, v uint64) { binary.NativeEndian.PutUint64(w.mem[at:], v) }
