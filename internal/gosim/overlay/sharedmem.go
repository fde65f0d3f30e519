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

// SharedMem is memory shared with a simulated process. It carries the run's configuration in and the recorded
// schedule out, which therefore survives a crash. Its layout must match gyreSharedMem in _std/runtime/gyre.go.
type SharedMem struct {
	file *os.File
	mem  []byte
}

// The byte offsets of the fields of gyreSharedMem.
const (
	offSeed = 8 * iota
	offPreemptProb
	offReplay
	offListLen
	offBubbles
	offHash
	offRecordLen
	offLogLen
	offStartTime
	offProgress
	offNotesLen
	offModes
	offRuns
	offRunsDone
	offFinalHash
	offTraceLen
	offDriverFD
	offFailed
	offLogState
	offUses
	offPointLog
	offCountDraws
	offPoints
	offChoices
	offSetupChoices
	offInterleaving
	offIdleLimit
	offIdles
	offLateIdles
	offWindowFrom
	offWindowTo
	offLastSwitchAt
	offWork

	offSetupWork  = offWork + workSize
	offList       = offSetupWork + workSize
	offRecord     = offList + switchSize*listMax
	offLog        = offRecord + switchSize*listMax
	offTrace      = offLog + 1<<20
	sharedMemSize = offTrace + 1<<23

	listMax    = 1 << 16
	switchSize = 16
	notesMax   = 1 << 12
)

// A Switch is a deviation from the default schedule, in which a goroutine runs until it blocks and the run queue
// is FIFO. A schedule is the list of its switches.
type Switch struct {
	Goroutine uint32 // the goroutine that stopped; IDs count from 1 in each process
	Operation uint32 // its count of scheduling points at that moment
	Next      uint32 // the goroutine that ran next, or Hold, or an encoded delay or select case
	Instead   uint32 // the goroutine that would have run by default; a replay ignores it
}

// RunConfig configures one run of a simulated process: a seed or a schedule to replay, and the modes.
type RunConfig struct {
	Seed        uint64
	PreemptProb float64  // the probability of a preemption at each scheduling point
	Replay      bool     // replay: make the switches listed below and no others
	Switches    []Switch // the schedule to replay
	Reseeds     []Reseed // changes to the random streams in a replay

	// If this is not zero, the whole process runs as one bubble, without a simulator, and virtual time starts here.
	// Otherwise a test process simulates only the synctest bubbles that it opens.
	StandaloneStart time.Time

	Modes    Modes
	Trace    bool         // record a trace of what the goroutines do
	PointLog PointLogging // in a replay, log points instead of a trace

	// IdleLimit, unless it is 0, is about how often virtual time may advance to a timer before the run is aborted as one
	// that hangs. See Record.Idles.
	IdleLimit uint64
	// Window, unless it is zero, is the only part of the run in which a seed departs from the default schedule, and in
	// which a replay keeps its log or trace.
	Window Window
}

// A Window is a range of the scheduling points of a run, which are counted across all goroutines. To is exclusive.
type Window struct{ From, To uint64 }

// Modes select what else a seed controls. They change how operations are counted, so a schedule can be replayed
// only with the modes that it was recorded with.
type Modes uint64

// The modes. Their values are stored in schedule files, and must match those in _std/runtime/gyre.go.
const (
	PreemptAllSync  Modes = 1 << iota // also preempt at atomic operations, close, go, Unlock and the like
	DelayGoroutines                   // delay single goroutines by up to some milliseconds
	PauseProcess                      // pause the whole process briefly, so that timers fire while goroutines are runnable
	CheckLeaks                        // fail a whole program that leaves behind a goroutine that nothing can wake
	CurrentClock                      // use the current clock model; otherwise time stands still while programs run
	PreemptMemory                     // also preempt between plain memory accesses, in packages built for that
	LockLeaksOnly                     // in the leak check, count only goroutines that wait for a lock
	ActiveLeaks                       // in the leak check, also count goroutines that are still active
	MostlyFIFO                        // schedule in FIFO order, except with the probability of a preemption
	Exhaustive                        // an exhaustive search, which preempts only before shared accesses
	UniformSteps                      // with Exhaustive, use today's scheduling points and not those of earlier releases
	LogLibraries                      // with Exhaustive, log the standard library's variables; see FullyInstrumented
	// EarlierRuntime is for schedules that f58e5726 and earlier releases may have saved. With the race detector, atomic
	// operations and plain accesses are no scheduling points, and the leak check never lets timers fire late.
	EarlierRuntime
	// VaryInternals is for tests that meet ChoseInternals. The goroutine of a finished test can be delayed before it ends,
	// and the runtime's clocks and random numbers follow the seed also if they are reached through go:linkname.
	VaryInternals

	PoolsDrop Modes = 1 << 14 // sync.Pool drops half of the items that code outside the standard library puts
	AllPoints Modes = 1 << 15 // with PreemptAllSync, also preempt at the points that earlier releases lacked

	// FixedMachine gives the standard library the same answers on every machine, and delivers the exit of a child process
	// after the end of its output. Without it, a run asks the real machine, as in earlier releases.
	FixedMachine Modes = 1 << 48
	LogCases     Modes = 1 << 49 // add PointCase to the log of points; this changes no run
)

// WithDay returns the modes with the current clock model and the day on which virtual time starts. The day is
// encoded in bits 16 to 47, so that schedule files store it.
func (m Modes) WithDay(day time.Time) Modes {
	return m&^dayBits | CurrentClock | Modes(day.Sub(firstDay)/dayLength)<<dayShift&dayBits
}

// Day returns the day on which virtual time starts.
func (m Modes) Day() time.Time { return firstDay.Add(time.Duration(int32(m>>dayShift)) * dayLength) }

const (
	dayShift  = 16 // the number of mode bits below the day
	dayBits   = (1<<32 - 1) << dayShift
	dayLength = 24 * time.Hour
)

var firstDay = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

const (
	delayBit = 1 << 31 // in Switch.Next
	pauseBit = 1 << 30 // in Switch.Next
	plainBit = 1 << 31 // in Switch.Operation

	// MaxDelay is the longest delay that a Switch can encode.
	MaxDelay = (pauseBit - 1) * time.Microsecond
)

// Delay returns the duration of the scheduling delay that s encodes, or 0 if it is no delay. all reports whether
// the whole process is paused, rather than one goroutine.
func (s Switch) Delay() (d time.Duration, all bool) {
	if s.Next&delayBit == 0 {
		return 0, false
	}
	return time.Duration(s.Next&(pauseBit-1)) * time.Microsecond, s.Next&pauseBit != 0
}

// IsDelay reports whether s delays a goroutine or pauses the process.
func (s Switch) IsDelay() bool {
	d, _ := s.Delay()
	return d > 0
}

// EncodeDelay returns the Switch.Next that delays a goroutine for d, or with all the whole process. d is rounded down
// to microseconds, and must not exceed MaxDelay.
func EncodeDelay(d time.Duration, all bool) uint32 {
	if all {
		return delayBit | pauseBit | uint32(d.Microseconds())
	}
	return delayBit | uint32(d.Microseconds())
}

// Hold is the Switch.Next that preempts a goroutine until no other one is runnable, or a switch names it. No timer
// fires meanwhile. It has no effect in an exhaustive search.
const Hold = 1 << 28

// IsPlain reports whether s is at a plain memory access. Its Operation then counts those.
func (s Switch) IsPlain() bool { return s.Operation&plainBit != 0 }

// Seeded returns the configuration for a seed. Some race conditions need many preemptions and others a single one,
// so the probability of a preemption varies with the seed.
func Seeded(seed uint64) RunConfig {
	return RunConfig{Seed: seed, PreemptProb: [...]float64{0.02, 0.1, 0.5}[seed%3]}
}

// A Record is the outcome of a simulated process: its schedule and what it used.
type Record struct {
	Bubbles      uint64   // the number of synctest bubbles opened
	Hash         uint64   // a hash of the interleaving
	Switches     []Switch // the switches made, in chronological order
	Stops        []Stop   // in a replay, where the goroutines were at each switch
	Unsupported  []string // what a standalone program needed that is not simulated
	Uses         Uses
	Idles        uint64 // how often virtual time has advanced to a timer during the tests
	LateIdles    uint64 // and after them, while the leak check waited
	Points       uint64 // the number of scheduling points
	LastSwitchAt uint64 // the number of those up to the last switch

	// Interleaving is a hash of where each goroutine was when another ran. Unlike Hash, it leaves out delays that change
	// no order, and what happens before and after the tests.
	Interleaving uint64
	// Choices says what a seed could decide in the tests, and SetupChoices before them. Only a run with a trace looks for
	// more than ChoseGoroutine and ChoseOverlap.
	Choices, SetupChoices Choices
	SetupWork             Work // the part of SharedMem.Work that came before the tests
}

// A Stop describes a switch: a goroutine stopped, and another one ran next.
type Stop struct{ Stopped, Next Goroutine }

// Goroutine describes where a goroutine was at a switch.
type Goroutine struct {
	Number  string  // its ID in the schedule
	ID      string  // its ID in stack traces
	Started string  // the position of its go statement
	Frames  []Frame // its stack, innermost first; empty if it had exited or not yet started
}

// A Frame is a function and a file:line position in it.
type Frame struct{ Function, At string }

// parseGoroutine parses the five columns that gyreDescribeGoroutine writes.
func parseGoroutine(columns []string) Goroutine {
	g := Goroutine{Number: columns[0], ID: columns[1], Started: columns[2]}
	positions := strings.Split(columns[4], "\v")
	for i, f := range strings.Split(columns[3], "\v") {
		if f != "" && i < len(positions) {
			g.Frames = append(g.Frames, Frame{f, positions[i]})
		}
	}
	return g
}

// NewSharedMem allocates the shared memory. It serves one process at a time and can be reused.
func NewSharedMem() (*SharedMem, error) {
	file, mem, err := newSharedFile("gyre-board", sharedMemSize)
	return &SharedMem{file: file, mem: mem}, err
}

// AnonymousFile creates a file that is already unlinked, in memory if /dev/shm is available.
func AnonymousFile(name string) (*os.File, error) {
	f, err := os.CreateTemp("/dev/shm", name)
	if err != nil {
		if f, err = os.CreateTemp("", name); err != nil {
			return nil, err
		}
	}
	return f, os.Remove(f.Name())
}

// Close releases the memory.
func (b *SharedMem) Close() {
	unmap(b.mem)
	b.file.Close()
}

// Attach writes the configuration and sets up c to inherit the shared memory. c's program must have been built
// with the overlay.
func (b *SharedMem) Attach(c *exec.Cmd, o RunConfig) {
	b.configure(o)
	if !o.StandaloneStart.IsZero() {
		c.Env = append(c.Environ(), "GYRE_HOST=gyre", "GYRE_HOSTS=gyre")
	}
	c.Env = append(c.Environ(), fmt.Sprintf("GYRE_BOARD=%d", inherit(c, b.file)), "GOMAXPROCS=1")
}

// configure clears what an earlier process left in the header and writes the configuration for a new one.
func (b *SharedMem) configure(config RunConfig) {
	clear(b.mem[:offList])
	b.set(offSeed, config.Seed)
	// The probability is stored as a fraction of 2^32.
	b.set(offPreemptProb, uint64(config.PreemptProb*(1<<32)))
	b.set(offModes, uint64(config.Modes))
	if config.Replay {
		b.set(offReplay, 1)
	}
	b.set(offIdleLimit, config.IdleLimit)
	b.set(offWindowFrom, config.Window.From)
	b.set(offWindowTo, config.Window.To)
	b.set(offPointLog, uint64(config.PointLog))
	// The log of points and the reseeds both refer to a goroutine's random numbers by position, so the runtime must count
	// them.
	if config.PointLog != LogNoPoints || len(config.Reseeds) > 0 {
		b.set(offCountDraws, 1)
	}
	if config.Trace || config.PointLog != LogNoPoints {
		// This word is 1 plus the length of the trace; 0 turns tracing off.
		b.set(offTraceLen, 1)
	}
	if !config.StandaloneStart.IsZero() {
		b.set(offStartTime, uint64(config.StandaloneStart.UnixNano()))
	}
	// Reseeds travel in the same list as the switches. Clip keeps append from changing the caller's slice.
	list := slices.Clip(config.Switches)
	for _, r := range config.Reseeds {
		list = append(list, r.asSwitch())
	}
	b.writeSchedule(list)
}

// writeSchedule writes the switches to replay, sorted by goroutine and operation, because the runtime looks them
// up by binary search. Switches beyond listMax are dropped.
//
// A switch is a scheduling choice other than the default.
func (b *SharedMem) writeSchedule(switches []Switch) {
	list := slices.SortedFunc(slices.Values(switches), func(a, b Switch) int {
		return cmp.Or(cmp.Compare(a.Goroutine, b.Goroutine), cmp.Compare(a.Operation, b.Operation))
	})
	list = list[:min(len(list), listMax)]
	b.set(offListLen, uint64(len(list)))
	for i, s := range list {
		at := offList + switchSize*i
		binary.NativeEndian.PutUint32(b.mem[at:], s.Goroutine)
		binary.NativeEndian.PutUint32(b.mem[at+4:], s.Operation)
		binary.NativeEndian.PutUint32(b.mem[at+8:], s.Next)
		binary.NativeEndian.PutUint32(b.mem[at+12:], s.Instead)
	}
}

// Progress returns a counter that grows while the process makes progress.
func (b *SharedMem) Progress() uint64 { return b.word(offProgress) }

// Points returns the number of scheduling points that the process has passed.
func (b *SharedMem) Points() uint64 { return b.word(offPoints) }

// Hash returns a hash of the interleaving so far.
func (b *SharedMem) Hash() uint64 { return b.word(offHash) }

// Record returns what the last process recorded in the shared memory. It is valid however the process ended.
func (b *SharedMem) Record() Record {
	return Record{
		Bubbles:      b.word(offBubbles),
		Hash:         cmp.Or(b.word(offFinalHash), b.word(offHash)), // the running hash, if the test did not finish
		Uses:         b.Uses(),
		Idles:        b.word(offIdles),
		LateIdles:    b.word(offLateIdles),
		Points:       b.Points(),
		LastSwitchAt: b.word(offLastSwitchAt),
		Switches:     b.recordedSwitches(),
		Stops:        b.recordedStops(),
		Unsupported:  b.recordedNotes(),

		Interleaving: b.word(offInterleaving),
		Choices:      b.Choices(),
		SetupChoices: Choices(b.word(offSetupChoices)),
		SetupWork:    b.workAt(offSetupWork),
	}
}

// recordedSwitches returns the scheduling choices other than the default that the last process made, up to listMax.
func (b *SharedMem) recordedSwitches() (switches []Switch) {
	for i := range int(min(b.word(offRecordLen), listMax)) {
		// A switch is four 32-bit words.
		word := func(k int) uint32 { return binary.NativeEndian.Uint32(b.mem[offRecord+switchSize*i+4*k:]) }
		switches = append(switches, Switch{Goroutine: word(0), Operation: word(1), Next: word(2), Instead: word(3)})
	}
	return switches
}

// recordedStops returns where the goroutines were at each scheduling choice of a replay that differs from the default.
// A line of the log describes the goroutine that stopped and the one that ran next.
func (b *SharedMem) recordedStops() (stops []Stop) {
	const logSize = offTrace - offLog // the log's buffer ends where that of the trace begins
	const perGoroutine = 5            // columns
	text := string(b.mem[offLog:][:min(b.word(offLogLen), logSize)])
	for line := range strings.Lines(text) {
		if columns := strings.Split(strings.TrimSuffix(line, "\n"), "\t"); len(columns) == 2*perGoroutine {
			stops = append(stops, Stop{parseGoroutine(columns[:perGoroutine]), parseGoroutine(columns[perGoroutine:])})
		}
	}
	return stops
}

// recordedNotes returns what the last process needed that is not simulated, without duplicates. The notes are at the
// end of the log's buffer, one on each line.
func (b *SharedMem) recordedNotes() (notes []string) {
	text := string(b.mem[offTrace-notesMax:][:b.word(offNotesLen)])
	for line := range strings.Lines(text) {
		if note := strings.TrimSuffix(line, "\n"); !slices.Contains(notes, note) {
			notes = append(notes, note)
		}
	}
	return notes
}

func (b *SharedMem) word(at int) uint64   { return binary.NativeEndian.Uint64(b.mem[at:]) }
func (b *SharedMem) set(at int, w uint64) { binary.NativeEndian.PutUint64(b.mem[at:], w) }
