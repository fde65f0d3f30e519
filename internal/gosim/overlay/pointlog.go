package overlay

import (
	"math/bits"
	"slices"
	"strconv"
	"strings"
	"unique"
)

// PointLogging says which points a replay logs. A run that logs points records no trace.
type PointLogging int

// The values must match those in _std/runtime/gyre_pointlog.go.
const (
	LogNoPoints    PointLogging = iota
	LogSyncPoints               // scheduling points, go statements and random numbers
	LogAllPoints                // plain memory accesses too
	LogClockPoints              // those of LogSyncPoints, and the uses of the clock
)

// LoggingFor returns the logging that has the points of all the switches. Plain memory accesses are very many, so they
// are logged only if a switch is at one.
func LoggingFor(switches []Switch) PointLogging {
	if slices.ContainsFunc(switches, Switch.IsPlain) {
		return LogAllPoints
	}
	return LogSyncPoints
}

// A PointKind says what a schedule can do at a Point. The values are those that the runtime passes to gyreLogPoint.
type PointKind string

// The kinds of points.
const (
	PointChoice PointKind = "choice" // a Switch can preempt or delay the goroutine, or say which runs after it
	PointStart  PointKind = "start"  // the goroutine is created
	PointDraw   PointKind = "draw"   // the goroutine draws a random number, which a Reseed can change
	PointClock  PointKind = "clock"  // the goroutine reads the clock or sets a timer, and a Switch can delay it
	PointCase   PointKind = "case"   // a select has taken a case; only runs with the mode LogCases have these
)

// A Point is a moment of a run that a schedule can refer to.
type Point struct {
	Kind      PointKind
	Goroutine uint32
	Operation uint32 // as in Switch, or the number of the draw; 0 where the schedule is not consulted
	Stack     *Stack // of the goroutine, or of its creator; points with equal stacks share one
	value     uint64
}

// A Stack lists the frames of a goroutine, innermost first, with those of the runtime. It has none after the exit.
type Stack struct{ Frames []Frame }

// MayRun reports whether goroutine g may have been runnable at a choice. It is exact in runs of up to 63 goroutines.
func (p Point) MayRun(g uint32) bool { return g != p.Goroutine && p.value&(1<<(g%64)) != 0 }

// SeveralMayRun reports whether more than one goroutine was runnable at a choice.
func (p Point) SeveralMayRun() bool { return bits.OnesCount64(p.value) > 1 }

// State returns the state of the goroutine's random stream before a draw.
func (p Point) State() uint64 { return p.value }

// LastOperation returns the number of the goroutine's last operation before a use of the clock.
func (p Point) LastOperation() uint32 { return uint32(p.value) }

// TakenCase returns the index of the case that a select has taken, or -1 for its default. The compiler puts the sends
// first, in the order of the source, and then the receives in reverse order.
func (p Point) TakenCase() int { return int(p.value) - 1 }

// AfterClock returns the point just after the use of the clock that p precedes.
func (p Point) AfterClock() Point {
	p.Operation++
	return p
}

// EncodeCase returns the Switch.Next that makes a select take case n, counted from 1.
func EncodeCase(n uint32) uint32 { return caseBit | n }

// Case returns the number of the case that s chooses, if s.Selects.
func (s Switch) Case() uint32 { return s.Next &^ caseBit }

// A Reseed sets the state of a goroutine's random stream before one of its draws.
type Reseed struct {
	Goroutine uint32
	Draw      uint32 // counts from 1 in each goroutine
	State     uint64
}

// drawBit marks an entry of the runtime's list of switches that is a Reseed.
const drawBit = 1 << 30

func (r Reseed) asSwitch() Switch {
	return Switch{r.Goroutine, drawBit | r.Draw, uint32(r.State >> 32), uint32(r.State)}
}

// PointLog returns the moments of the last run at which a schedule could have acted, such as by preempting a goroutine,
// in chronological order. It parses them from the log that the process wrote to the shared memory. The log holds about
// 250,000 points, and later ones are missing. It has two kinds of lines, with tab-separated columns:
//
//	"stack", the ID of a stack, and a function and a position for each frame
//	the kind of a point, the goroutine, the operation, the ID of its stack, a value
func (b *SharedMem) PointLog() (points []Point) {
	if b.word(offPointLog) == uint64(LogNoPoints) { // Logging was off.
		return nil
	}
	stacks := map[string]*Stack{"0": {}} // by ID; 0 is that of a goroutine that has exited
	text := b.traceText()
	points = slices.Grow(points, strings.Count(text, "\n"))
	var columns []string
	for line := range strings.Lines(text) {
		line, complete := strings.CutSuffix(line, "\n")
		columns = slices.AppendSeq(columns[:0], strings.SplitSeq(line, "\t"))
		switch {
		case !complete: // the last line is cut off
		case columns[0] == "stack":
			stack := &Stack{Frames: make([]Frame, 0, len(columns)/2)}
			for i := 2; i+1 < len(columns); i += 2 {
				stack.Frames = append(stack.Frames, Frame{columns[i], columns[i+1]})
			}
			stacks[columns[1]] = stack
		case len(columns) == 5 && stacks[columns[3]] != nil:
			goroutine, _ := strconv.ParseUint(columns[1], 10, 32)
			operation, _ := strconv.ParseUint(columns[2], 10, 32)
			value, _ := strconv.ParseUint(columns[4], 10, 64)
			kind := PointKind(unique.Make(columns[0]).Value()) // A part of text would keep all of it alive.
			points = append(points, Point{kind, uint32(goroutine), uint32(operation), stacks[columns[3]], value})
		}
	}
	return points
}

// IsRunning reports whether the goroutine logged the point itself. Otherwise it had stopped, and the scheduler did.
func (s *Stack) IsRunning() bool { return s.calls("runtime.gyreLogPoint") }

// IsCritical reports whether the point is in a critical section of the simulated network, where a switch has no effect.
// Elsewhere the runtime first asks for a delay, unless the schedule has no modes.
func (s *Stack) IsCritical() bool {
	return s.calls("runtime.gyreMaybePreempt") && s.IsRunning() && !s.calls("runtime.gyreMaybeDelay")
}

// ChoosesCase reports whether the point is the choice among the ready cases of a select.
func (s *Stack) ChoosesCase() bool { return s.calls("runtime.gyreChooseCase") }

func (s *Stack) calls(function string) bool {
	return slices.ContainsFunc(s.Frames, func(f Frame) bool { return f.Function == function })
}

// PointLogIsFull reports whether the runtime may have dropped points for lack of room. That can happen to a short log
// too, if it describes many stacks.
func (b *SharedMem) PointLogIsFull() bool {
	const roomForStack = 1 << 16 // gyreStackLineMax in the runtime
	return b.word(offTraceLen) > sharedMemSize-offTrace-roomForStack
}
