package overlay

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"
)

// A Board is memory shared with a played process. It tells the process what to choose, and keeps what was chosen,
// however the process ends. Its words are those of gyreBoard in _std/runtime/gyre.go.
type Board struct {
	file *os.File
	mem  []byte
}

// Positions of the words, in bytes.
const (
	boardSeed = 8 * iota
	boardChance
	boardGiven
	boardListed
	boardBubbles
	boardSchedule
	boardMade
	boardText
	boardAlone
	boardTurns
	boardMissing
	boardModes
	boardRuns
	boardOver
	boardEnded
	boardTold
	boardAsks
	boardFailed
	boardLogs
	boardUses

	boardList   = 8 * 20
	boardRecord = boardList + switchSize*listMax
	boardWords  = boardRecord + switchSize*listMax
	boardStory  = boardWords + 1<<20
	boardSize   = boardStory + 1<<23

	listMax    = 1 << 16
	switchSize = 16
	missingMax = 1 << 12
)

// A Switch says that a goroutine ran next that would not have run by itself. By itself, a goroutine runs until it
// blocks, and the one that has waited longest is next.
type Switch struct {
	Goroutine uint32 // that stopped; they are counted from 1 in each process
	Operation uint32 // at which of its synchronising operations it did
	Next      uint32 // the goroutine that ran
	Instead   uint32 // of this one; an Order does not need it
}

// Order is what a process is told.
type Order struct {
	Seed     uint64
	Chance   float64  // of an interruption at each operation that synchronises goroutines
	Given    bool     // make the listed switches and no other
	Switches []Switch // of a given order

	// A whole program is played, which is no host of a simulator, and begins at this time. Otherwise only the bubbles of
	// synctest are played that the process opens.
	Alone time.Time

	Modes Modes
	Story bool // tell what the goroutines do, see Board.Story
}

// Modes are what else a seed decides. Numbers of operations in a list of switches hold only for the same modes.
type Modes uint64

// The modes. Their values are in files of schedules.
const (
	Finely  Modes = 1 << iota // goroutines are interrupted at more operations: atomic ones, close, go, Unlock and others
	Held                      // some are held up for some milliseconds
	Slow                      // the machine stands still for some milliseconds, and timers fire while goroutines can run
	Leaks                     // a whole program fails if it leaves a goroutine behind that nothing can wake
	Clock                     // as in this release: without it, time stands still while programs run, see package program
	Plainly                   // goroutines are also interrupted between plain reads and writes, see Functions
	Workers                   // with Leaks: only a goroutine that waits for a lock counts
	Active                    // with Leaks: one that still works counts, too
	Rarely                    // there are few switches: who has waited longest is next, but for a chance
	Orders                    // the run is one of all orders: only there, others can go first where something is touched
)

// On returns the modes for a process that begins on a day, or soon after. The day is among them so that a file of
// schedules has it.
func (m Modes) On(day time.Time) Modes {
	return m&(1<<dayShift-1) | Clock | Modes(day.Sub(firstDay)/dayLong)<<dayShift
}

// Day returns what On was given.
func (m Modes) Day() time.Time { return firstDay.Add(time.Duration(m>>dayShift) * dayLong) }

const (
	dayShift = 16 // bits of Modes below the day
	dayLong  = 24 * time.Hour
)

var firstDay = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// Delay returns how long a switch holds the goroutine up, or 0 if it is none of that kind. all says that the machine
// stands still.
func (s Switch) Delay() (d time.Duration, all bool) {
	const hold, stall = 1 << 31, 1 << 30
	if s.Next&hold == 0 {
		return 0, false
	}
	return time.Duration(s.Next&(stall-1)) * time.Microsecond, s.Next&stall != 0
}

// Seeded returns the order that a seed gives. Some races need many interruptions, others a single one, so seeds differ
// in how often they interrupt.
func Seeded(seed uint64) Order {
	return Order{Seed: seed, Chance: [...]float64{0.02, 0.1, 0.5}[seed%3]}
}

// Record is what a process did.
type Record struct {
	Bubbles  uint64   // synctest bubbles that were opened
	Hash     uint64   // of which goroutine ran when
	Made     []Switch // in the order of time
	Describe []Stop   // of a given order: where the goroutines were at each switch that was made
	Missing  []string // what a program that is alone asked for that is not simulated
	Uses     Uses
}

// A Stop describes a switch: a goroutine stopped, and another one ran next.
type Stop struct{ Stopped, Next Goroutine }

// Goroutine is what a goroutine of the program was doing.
type Goroutine struct {
	Number  string  // in the schedule
	ID      string  // in stacks
	Started string  // the place of its go statement
	Frames  []Frame // the innermost first; empty if it had ended or not begun
}

// Frame is a function, and the place in it.
type Frame struct{ Function, At string }

func goroutine(columns []string) Goroutine {
	g := Goroutine{Number: columns[0], ID: columns[1], Started: columns[2]}
	places := strings.Split(columns[4], "\v")
	for i, f := range strings.Split(columns[3], "\v") {
		if f != "" && i < len(places) {
			g.Frames = append(g.Frames, Frame{f, places[i]})
		}
	}
	return g
}

// NewBoard makes a board. It serves one process at a time.
func NewBoard() (*Board, error) {
	file, mem, err := share("gyre-board", boardSize)
	return &Board{file: file, mem: mem}, err
}

// Memory opens a file without a name, in memory if the system has a folder for that.
func Memory(name string) (*os.File, error) {
	f, err := os.CreateTemp("/dev/shm", name)
	if err != nil {
		if f, err = os.CreateTemp("", name); err != nil {
			return nil, err
		}
	}
	return f, os.Remove(f.Name())
}

// share returns memory that can be shared with another process through the file.
func share(name string, size int) (*os.File, []byte, error) {
	f, err := Memory(name)
	if err != nil {
		return nil, nil, err
	}
	if err := f.Truncate(int64(size)); err != nil {
		f.Close()
		return nil, nil, err
	}
	mem, err := mapShared(f, size)
	if err != nil {
		f.Close()
		return nil, nil, fmt.Errorf("mapping memory for a played process: %w", err)
	}
	return f, mem, nil
}

// Close releases the memory.
func (b *Board) Close() {
	unmap(b.mem)
	b.file.Close()
}

// Give prepares a command to run under an order. The command's program was built with the overlay.
func (b *Board) Give(c *exec.Cmd, o Order) {
	b.order(o)
	if !o.Alone.IsZero() {
		c.Env = append(c.Environ(), "GYRE_HOST=gyre", "GYRE_HOSTS=gyre")
	}
	c.ExtraFiles = append(c.ExtraFiles, b.file)
	c.Env = append(c.Environ(), fmt.Sprintf("GYRE_BOARD=%d", 2+len(c.ExtraFiles)), "GOMAXPROCS=1")
}

// order writes an order for a new process.
func (b *Board) order(o Order) {
	clear(b.mem[:boardList])
	b.set(boardSeed, o.Seed)
	b.set(boardChance, uint64(o.Chance*(1<<32)))
	b.set(boardModes, uint64(o.Modes))
	if o.Given {
		b.set(boardGiven, 1)
	}
	if o.Story {
		b.set(boardTold, 1)
	}
	if !o.Alone.IsZero() {
		b.set(boardAlone, uint64(o.Alone.UnixNano()))
	}
	b.list(o.Switches)
}

// list writes the switches of an order.
func (b *Board) list(switches []Switch) {
	list := slices.SortedFunc(slices.Values(switches), func(a, b Switch) int {
		return cmp.Or(cmp.Compare(a.Goroutine, b.Goroutine), cmp.Compare(a.Operation, b.Operation))
	})
	list = list[:min(len(list), listMax)]
	b.set(boardListed, uint64(len(list)))
	for i, s := range list {
		at := boardList + switchSize*i
		binary.NativeEndian.PutUint32(b.mem[at:], s.Goroutine)
		binary.NativeEndian.PutUint32(b.mem[at+4:], s.Operation)
		binary.NativeEndian.PutUint32(b.mem[at+8:], s.Next)
	}
}

// Turns returns a number that grows while the process gets on.
func (b *Board) Turns() uint64 { return b.word(boardTurns) }

// Schedule returns a hash of which goroutine ran when, so far.
func (b *Board) Schedule() uint64 { return b.word(boardSchedule) }

// Record reads what the last process did.
func (b *Board) Record() Record {
	made := b.word(boardMade)
	r := Record{
		Bubbles: b.word(boardBubbles), Hash: cmp.Or(b.word(boardEnded), b.word(boardSchedule)), Uses: b.Uses(),
	}
	for i := range int(min(made, listMax)) {
		word := func(k int) uint32 { return binary.NativeEndian.Uint32(b.mem[boardRecord+switchSize*i+4*k:]) }
		r.Made = append(r.Made, Switch{word(0), word(1), word(2), word(3)})
	}
	for line := range strings.Lines(string(b.mem[boardWords:][:min(b.word(boardText), 1<<20)])) {
		if f := strings.Split(strings.TrimSuffix(line, "\n"), "\t"); len(f) == 10 {
			r.Describe = append(r.Describe, Stop{goroutine(f[:5]), goroutine(f[5:])})
		}
	}
	for line := range strings.Lines(string(b.mem[boardStory-missingMax:][:b.word(boardMissing)])) {
		if what := strings.TrimSuffix(line, "\n"); !slices.Contains(r.Missing, what) {
			r.Missing = append(r.Missing, what)
		}
	}
	return r
}

func (b *Board) word(at int) uint64   { return binary.NativeEndian.Uint64(b.mem[at:]) }
func (b *Board) set(at int, w uint64) { binary.NativeEndian.PutUint64(b.mem[at:], w) }
