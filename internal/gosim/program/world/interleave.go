package world

import (
	"slices"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program/expect"
	"gyre/sim"
)

// A handler takes no virtual time, so it ends before the next request arrives. An interleaved host is busy instead: it
// collects its messages for a moment and then gets them all at once, and its goroutines are preempted as in gyre test.

// busyPeriod exceeds the time by which the usual links spread requests that are sent together.
const busyPeriod = 4 * sim.Millisecond

// interleave prepares the main program of h for its boot number life, if the plan interleaves that host.
func (w *world) interleave(h *host, life uint32) {
	if !slices.Contains(w.plan.Interleaved, h.name) || h.serverKind != nil {
		return
	}
	h.proc.isInterleaved = true
	config := &h.proc.config
	config.Modes |= overlay.PreemptAllSync | overlay.AllPoints | overlay.MostlyFIFO
	if replay, ok := w.plan.Replays[h.name]; ok && life == 1 {
		config.Replay, config.Switches, config.Window, config.Trace = true, replay.Switches, replay.Window, replay.Trace
	}
}

// holdMessage begins a busy period if in is the first message since the last one.
func (p *process) holdMessage(in *sim.Input[Message]) {
	if p.isInterleaved && in.Kind == sim.Deliver && !p.paused {
		p.paused, p.busyUntil = true, p.world.Now().Add(busyPeriod)
	}
}

// recordSchedule puts the schedule of the first process of an interleaved host into the outcome, if the plan asks for
// that.
func (p *process) recordSchedule() {
	w, name := p.world, p.host.name
	if w.plan.Replays == nil || !p.isInterleaved {
		return
	}
	if w.judge.Outcome.Schedules == nil {
		w.judge.Outcome.Schedules = map[string]expect.Schedule{}
	}
	if _, isLater := w.judge.Outcome.Schedules[name]; !isLater {
		w.judge.Outcome.Schedules[name] = expect.Schedule{Record: p.sharedMem.Record(), Trace: p.sharedMem.Trace()}
	}
}
