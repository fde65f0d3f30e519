package world

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/flow"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/server"
	"gyre/internal/harness"
	"gyre/sim"
)

// A host may run the real Postgres or Redis in place of a simulated program; see package server. It takes part in the
// simulated network like any other host, but Gyre does not control its disk.

// realServersNote tells the user what a verdict about real servers is worth.
const realServersNote = "real servers are not fully simulated: their disks are real, and a violation counts only if " +
	"a second run shows it too"

// serverState is what the world knows of a host's real servers, over all their lives.
type serverState struct {
	faults        server.Faults
	whyRealTimers error
}

// withholdVerdict leaves a run undecided if a server in it has had real timers. Its leases have then outlived their
// time, which can both cause a violation and hide one.
func (w *world) withholdVerdict(o *expect.Outcome) {
	i := slices.IndexFunc(w.hosts, func(h *host) bool { return h.server.whyRealTimers != nil })
	if i < 0 {
		return
	}
	h := w.hosts[i]
	o.WithholdVerdict("real-timers",
		fmt.Sprintf("the timers of %s cannot follow virtual time, because %v", h.name, h.server.whyRealTimers))
}

// A serverNode is one life of a real server, as the kernel sees it.
type serverNode struct {
	*process
	kind *server.Kind
}

// Step implements sim.Node for a real Postgres or Redis. It starts the server at boot, passes it the input, and turns
// what the server then sends and prints into effects of the simulation.
func (n serverNode) Step(local sim.Time, in *sim.Input[Message], out *sim.Outbox[Message]) {
	p, w := n.process, n.world
	// local is the simulator's time for this host, with its skew, in microseconds. Convert it to a date.
	now := server.Clocks{
		Wall:      p.host.clock(w).Add(time.Duration(local.Sub(w.Now())) * time.Microsecond),
		Monotonic: time.Duration(w.Now()) * time.Microsecond,
	}
	ctx, cancel := context.WithTimeout(w.ctx, nativeTimeout)
	defer cancel()
	defer w.follower.endStep(p)
	switch {
	case p.server != nil && p.server.HasHalted(): // The simulator is about to crash the host.
		return
	case in.Kind == sim.Boot && p.mustStayDown():
		out.Exit(-1) // a negative delay means no restart
		return
	case in.Kind == sim.Boot:
		if err := n.start(ctx, now); err != nil {
			w.abortIfCanceled()
			abortRun("starting "+n.kind.Name+" on "+p.host.name, err)
		}
	default:
		// After a pause, the server first collects all inputs that were held back, and then runs on resumeTimer.
		if mayRun := p.queueInput(in); !mayRun {
			out.Arm(resumeTimer, 0)
			return
		}
	}

	result := n.runServer(ctx, now, in.Kind == sim.Expire)
	p.applyRecords(result.Records, out)
	p.collectOutput(out)
	switch {
	case p.server.HasHalted():
		p.host.server.faults.HaltOnCommit = false
		p.runAt(w.Now(), func() {
			w.traceEvent(scenario.CommitCrashEvent, p.id())
			w.Crash(p.id())
			w.Start(p.id()) // at once, so that even a driver that retries without a pause reaches it
		})
	case result.Exited:
		p.handleExit(out, "")
	case result.NextTick > 0:
		n.scheduleTick(result.NextTick, out)
	}
}

// runServer gives the server its queued input and any pending signal, and waits until it has done all that it can.
// timerFired says whether a timer has caused this step. An error aborts the run, and so does the end of ctx.
func (n serverNode) runServer(ctx context.Context, now server.Clocks, timerFired bool) server.Output {
	p := n.process
	result, err := p.server.Step(ctx, server.Input{
		Now: now, Faults: p.host.server.faults, Records: p.input, Tick: timerFired, Stop: p.signal != 0,
	})
	p.input, p.signal = p.input[:0], 0
	n.world.abortIfCanceled()
	if errors.Is(err, context.DeadlineExceeded) { // The server did not finish its step in time.
		abortAsBusy(p.host)
	} else if err != nil {
		abortRun("running "+n.kind.Name+" on "+p.host.name, err)
	}
	if err := p.server.WhyRealTimers(); err != nil && !result.Exited {
		p.host.server.whyRealTimers = err
	}
	return result
}

// scheduleTick arms the timer for the server's next tick. A tick that is due sooner stays, or steady traffic would
// postpone it for ever.
func (n serverNode) scheduleTick(delay time.Duration, out *sim.Outbox[Message]) {
	p, now := n.process, n.world.clock()
	if due := now.Add(delay); p.timerDue.IsZero() || due.Before(p.timerDue) {
		p.armTimer(now, due, out)
	}
}

func (n serverNode) start(ctx context.Context, now server.Clocks) (err error) {
	*n.output = output{}
	if n.output.file, err = overlay.AnonymousFile(flow.OutputFile); err != nil {
		return err
	}
	n.cmd.Stdout, n.cmd.Stderr = n.output.file, n.output.file
	config := server.Config{Root: n.host.fs, Seed: n.config.Seed, Polled: n.world.plan.Timers == scenario.TimersPolled}
	config.Schema = n.world.plan.SchemaOf(n.host.name)
	n.server, err = n.kind.Start(ctx, n.cmd, config, now)
	return err
}

// overlapAction returns the action that delays the sessions of Postgres within their requests.
func overlapAction() action {
	return action{
		On: func(w *world, d *harness.Directive, t harness.Target) string {
			h := w.hosts[t.Host-1]
			if h.serverKind == nil || !h.serverKind.HasSessions {
				return "does not run Postgres"
			}
			h.server.faults.Overlap = time.Duration(d.Span) * time.Microsecond
			w.traceEvent(scenario.Overlap+" by="+d.Span.String(), t.Host)
			return ""
		},
		End: func(w *world, t harness.Target) {
			w.hosts[t.Host-1].server.faults.Overlap = 0
			w.traceEvent(scenario.Overlap+" off", t.Host)
		},
	}
}

// crashOnCommitAction returns the action that kills a real server between its next commit and the answer.
func crashOnCommitAction() action {
	return action{
		On: func(w *world, _ *harness.Directive, t harness.Target) string {
			h := w.hosts[t.Host-1]
			if h.serverKind == nil {
				return "runs neither Postgres nor Redis"
			}
			h.server.faults.HaltOnCommit = true
			return ""
		},
		End: func(w *world, t harness.Target) {
			if h := w.hosts[t.Host-1]; h.server.faults.HaltOnCommit {
				h.server.faults.HaltOnCommit = false
				w.timeline.Skip(scenario.CrashOnCommit+" "+h.name, "it has committed nothing meanwhile")
			}
		},
	}
}

// hasRealDisk reports whether Gyre cannot inject faults into the host's disk.
func (h *host) hasRealDisk() bool { return h.serverKind != nil }

// realDisk is why a disk fault has no effect on a real server.
const realDisk = "has a real disk"
