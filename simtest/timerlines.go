package simtest

import (
	"fmt"
	"path/filepath"
	"runtime"
	"strings"

	"gyre/sim"
)

// The number of a timer means nothing to a reader, so a report names the line that has set it. To find that takes about
// as long as an event, so only the runs that explain a failure or wait for long do it.

type hostTimer struct {
	host sim.NodeID
	id   sim.TimerID
}

// A callStack has the innermost calls that have led to an effect.
type callStack [6]uintptr

func currentStack() (s callStack) {
	runtime.Callers(3, s[:])
	return s
}

// line returns the innermost place outside the simulator, such as "loop.go:12", or "".
func (s callStack) line() string {
	for frames, more := runtime.CallersFrames(s[:]), s[0] != 0; more; {
		var f runtime.Frame
		f, more = frames.Next()
		if f.File != "" && !strings.HasPrefix(f.Function, "gyre/sim.") && !strings.HasPrefix(f.Function, "gyre/simtest.") {
			return fmt.Sprintf("%s:%d", filepath.Base(f.File), f.Line)
		}
	}
	return ""
}

// timerLines records where each timer was last set. A nil timerLines knows no line.
type timerLines struct {
	stacks    map[hostTimer]callStack
	effects   []callStack // of the present step
	isTracing bool        // in that step
	lastEvent uint64      // after which it keeps the lines that it has
}

// findTimerLines makes a run record the lines of its timers, up to the given event.
func (b *Bed[M]) findTimerLines(lastEvent uint64) {
	if b.lines == nil {
		b.lines = &timerLines{stacks: map[hostTimer]callStack{}}
		b.ObserveOnly(effectTracer[M]{b.lines}, sim.Interest{
			Inputs: []sim.InputKind{sim.Boot}, Effects: []sim.EffectKind{sim.Exit},
		})
	}
	b.lines.lastEvent = max(b.lines.lastEvent, lastEvent)
}

func (b *Bed[M]) findsTimerLines() bool { return b.lines != nil && b.Events() <= b.lines.lastEvent }

// stepWithLines lets a node take a step, and records the timers that it sets. A process records its own.
func (n *hostedNode[M]) stepWithLines(now sim.Time, in *sim.Input[M], out *sim.Outbox[M]) {
	l := n.bed.lines
	if _, isProcess := n.Node.(*processNode[M]); isProcess || !n.bed.findsTimerLines() {
		n.stepUntilCrash(now, in, out)
		return
	}
	l.effects, l.isTracing = l.effects[:0], true
	n.stepUntilCrash(now, in, out)
	l.isTracing = false
	for i, e := range out.Effects() {
		if e.Kind == sim.Arm && i < len(l.effects) {
			l.stacks[hostTimer{n.id, e.Timer}] = l.effects[i]
		}
	}
}

func (l *timerLines) of(host sim.NodeID, id sim.TimerID) string {
	if l == nil {
		return ""
	}
	return l.stacks[hostTimer{host, id}].line()
}

// describeTimer returns the words for the timer that begins a step, or "" if its line is not known.
func (b *Bed[M]) describeTimer(host sim.NodeID, in *sim.Input[M]) string {
	if line := b.lines.of(host, in.Timer); line != "" {
		return "timer at " + line
	}
	return ""
}

// An effectTracer is the observer through which timerLines sees the stack of a node.
type effectTracer[M sim.Canonical] struct{ lines *timerLines }

// Requested implements sim.EffectTracer.
func (t effectTracer[M]) Requested() {
	if t.lines.isTracing {
		t.lines.effects = append(t.lines.effects, currentStack())
	}
}

// Input implements sim.Observer.
func (effectTracer[M]) Input(sim.Stamp, *sim.Input[M]) {}

// Effect implements sim.Observer.
func (effectTracer[M]) Effect(sim.Stamp, *sim.Effect[M]) {}

// Event implements sim.Observer.
func (effectTracer[M]) Event(sim.Time, sim.Outside) {}
