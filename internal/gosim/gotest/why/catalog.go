package why

import (
	"go/token"
	"path"
	"slices"
	"strings"

	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
)

// A catalog gives each goroutine and each stack one identity in all runs of a test. The runtime numbers goroutines in
// the order of their start, which changes with the schedule.
type catalog struct {
	tree   *source.Tree
	places map[placeKey]*place
	actors map[stepID]*actor // by the parent, its go statement and the occurrence of that
}

func newCatalog(tree *source.Tree) *catalog {
	return &catalog{tree, map[placeKey]*place{}, map[stepID]*actor{}}
}

// An actor is a goroutine.
type actor struct {
	parent *actor // nil for the first goroutine, and for those that timers start
	origin *place
	nth    int    // how many goroutines its parent has started there before
	name   string // as in tracebacks, once a trace has shown it
}

const unnamed = "another goroutine"

func (c *catalog) actor(start stepID) *actor {
	if c.actors[start] == nil {
		c.actors[start] = &actor{parent: start.actor, origin: start.begin, nth: start.occurrence, name: unnamed}
	}
	return c.actors[start]
}

// A placeKind says what a goroutine has done when it is at a place, and what it does next.
type placeKind int

const (
	beforeOp     placeKind = iota // it is about to perform the operation
	afterOp                       // it has performed it
	afterSyscall                  // it has made a system call
	withinOp                      // it has begun to write to a map
	blocked                       // it waits in the operation
	held                          // it is delayed before the operation
	queued                        // it has asked for a mutex, and waits for it
	starting                      // it has yet to run; the stack is that of the go statement
	exited
	choosing // it draws a random number, or chooses a case of a select
)

// A place is a stack at which a goroutine can be.
type place struct {
	placeKey
	running   bool            // the goroutine could continue
	own       []overlay.Frame // the frames in the module under test, innermost first
	inTesting bool            // package testing runs, but not on behalf of a test function
	library   string          // the function that says most about what the goroutine does outside the module
	opFrame   overlay.Frame   // the innermost frame that is not Gyre's
	callers   string          // the positions of the frames that follow it
}

// unlogged is where a goroutine stops in an exhaustive search if no other can run. The log has no point for that.
var unlogged = &place{placeKey: placeKey{kind: blocked}}

type placeKey struct {
	kind  placeKind
	op    string // as in source.Site
	stack string
}

// pointsAfter lists the operations that have their only point at their end, except in an exhaustive search.
var pointsAfter = []string{"go", "Mutex.Unlock", "RWMutex.Unlock", "RWMutex.RUnlock", "Pool.Put"}

// comparedFrames is the number of frames that identify a place. The log cuts off deep stacks, and Gyre's own frames
// take more or less of its room depending on what else can run.
const comparedFrames = 16

// place returns the place of a point.
func (c *catalog) place(p overlay.Point) *place {
	frames := p.Stack.Frames
	site := c.tree.SiteOf(frames, false)
	kind := kindOf(p, site.Op)
	for len(frames) > 0 && isGyres(frames[0]) {
		frames = frames[1:]
	}
	var positions []string
	for _, f := range frames[:min(len(frames), comparedFrames)] {
		positions = append(positions, f.At)
	}
	key := placeKey{kind, site.Op, strings.Join(positions, "\n")}
	if c.places[key] == nil {
		at := &place{placeKey: key, running: p.Stack.IsRunning(), library: c.libraryCall(frames, site)}
		at.own = slices.DeleteFunc(slices.Clone(frames), func(f overlay.Frame) bool { return !c.tree.InModule(f.At) })
		isTestings := func(f overlay.Frame) bool { return strings.HasPrefix(f.Function, "testing.") }
		isOwn := func(f overlay.Frame) bool {
			return c.tree.InModule(f.At) && !strings.HasSuffix(f.Function, ".TestMain")
		}
		at.inTesting = slices.ContainsFunc(frames, isTestings) && !slices.ContainsFunc(frames, isOwn)
		if len(frames) > 0 {
			at.opFrame, at.callers = frames[0], strings.Join(positions[1:], "\n")
		}
		c.places[key] = at
	}
	return c.places[key]
}

// libraryCall returns the innermost exported function that the module calls and that does more than synchronize, such
// as net.Listen. Failing that, it is the operation or the function of the site.
func (c *catalog) libraryCall(frames []overlay.Frame, site source.Site) string {
	for _, f := range frames {
		if c.tree.InModule(f.At) {
			return site.Op
		}
		isPlumbing := func(prefix string) bool { return strings.HasPrefix(f.Function, prefix) }
		if !slices.ContainsFunc([]string{"runtime.", "internal/", "sync.", "sync/"}, isPlumbing) &&
			token.IsExported(f.Function[strings.LastIndex(f.Function, ".")+1:]) {
			return path.Base(f.Function)
		}
	}
	return site.Function
}

// isGyres reports whether a frame is in the code that Gyre adds to the standard library, or is its way to the log.
func isGyres(f overlay.Frame) bool {
	name := f.Function[strings.LastIndex(f.Function, ".")+1:]
	return strings.HasPrefix(name, "gyre") || strings.HasPrefix(f.Function, "runtime.(*gyreSched)") ||
		strings.HasPrefix(f.Function, "runtime.systemstack")
}

func kindOf(p overlay.Point, op string) placeKind {
	calls := func(function string) bool {
		return slices.ContainsFunc(p.Stack.Frames, func(f overlay.Frame) bool { return f.Function == function })
	}
	switch {
	case p.Kind == overlay.PointStart:
		return starting
	case p.Kind == overlay.PointDraw || p.Stack.ChoosesCase():
		return choosing
	case len(p.Stack.Frames) == 0:
		return exited
	case calls("runtime.gyreAfterGo"):
		return afterOp
	case calls("runtime.gyreAnnounce"): // An exhaustive search stops a goroutine before an operation that would block.
		return beforeOp
	case !p.Stack.IsRunning() && (calls("runtime.gyreMaybeDelay") || calls("runtime.gyreClockPoint")):
		return held
	case !p.Stack.IsRunning() && calls("internal/sync.(*Mutex).lockSlow"):
		return queued
	case !p.Stack.IsRunning():
		return blocked
	case calls("syscall.gyreAfterSyscall") || calls("os.gyreAfterPathCall"):
		return afterSyscall
	case calls("runtime.gyreMapWritePoint"):
		return withinOp
	case slices.Contains(pointsAfter, op):
		return afterOp
	}
	return beforeOp
}

func (p *place) isAfter() bool { return p.kind == afterOp || p.kind == afterSyscall }

// continues reports whether p is a later point of the same call as previous, as the end of a close is.
func (p *place) continues(previous *place) bool {
	_, line := source.SplitPosition(p.opFrame.At)
	_, previousLine := source.SplitPosition(previous.opFrame.At)
	return p.kind == beforeOp && previous.kind == beforeOp && p.op == previous.op && p.callers == previous.callers &&
		p.opFrame.Function == previous.opFrame.Function && !slices.Contains(p.own, p.opFrame) && line > previousLine
}

// stackOf returns the frames in the module that stand for a goroutine at a place. If it is in none of the module's
// functions, they are those of the go statement that has led to it, and started is true.
func stackOf(a *actor, at *place) (frames []overlay.Frame, started bool) {
	if len(at.own) > 0 && !at.inTesting {
		return at.own, at.kind == starting
	}
	for ; a != nil && !at.inTesting; a = a.parent {
		at = a.origin
		if len(at.own) > 0 && !at.inTesting {
			return at.own, true
		}
	}
	return nil, false
}
