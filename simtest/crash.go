package simtest

import (
	"slices"

	"gyre/sim"
)

// A crash at a random time rarely falls between a message and the write that the message promises. With one of these
// keywords, a crash waits for such a point for as long as for= says, and the process restarts at once.
const (
	beforeSave = "before-save" // the next write to the disk; with after=N, the one after the next N
	afterSend  = "after-send"  // likewise, but only writes that follow a message of the same step count
)

const crashUsage = "TIME crash NODES [" + beforeSave + "|" + afterSend + "] [after=N] [for=SPAN]"

func isCrashPoint(d *directive) bool { return d.Verb == "crash" && d.Word != "" }

// A crashPoint is the state of a crash that waits for a write of one host.
type crashPoint struct {
	*directive
	host   sim.NodeID
	writes int // those that have counted so far
}

// armCrashPoints makes the hosts of d crash at the write that it selects.
func (r *runner[M]) armCrashPoints(d *directive) {
	for _, id := range r.bed.hostNames().Hosts(d.Nodes) {
		r.bed.crashPoints = append(r.bed.crashPoints, &crashPoint{directive: d, host: id})
	}
}

// crashed is the value of the panic that ends a step at a crash point.
type crashed struct{}

// crashAtWrite is called on the stack of a node whose last effect is a write. It does not return if that is a crash
// point.
func (b *Bed[M]) crashAtWrite(effects []sim.Effect[M]) {
	if b.hasCrashed() { // The node has recovered from the panic, or writes in a deferred call.
		return
	}
	for n, c := range b.crashPoints {
		if c.host != b.stepping || b.Now() < c.At || c.For > 0 && b.Now() >= c.At.Add(c.For) {
			continue
		}
		if c.Word == afterSend && !slices.ContainsFunc(effects, func(e sim.Effect[M]) bool { return isMessage(e.Kind) }) {
			continue
		}
		c.writes++
		if c.writes > c.Count {
			b.CrashAfter(c.host, len(effects)-1)
			b.interrupted = c.host
			b.crashPoints = slices.Delete(b.crashPoints, n, n+1)
			panic(crashed{})
		}
	}
}

// hasCrashed reports whether the present step has passed a crash point, so that nothing that it does counts any more.
func (b *Bed[M]) hasCrashed() bool { return b.interrupted != 0 }

// stepUntilCrash lets the user's node take a step, which a crash point may end.
func (n *hostedNode[M]) stepUntilCrash(now sim.Time, in *sim.Input[M], out *sim.Outbox[M]) {
	defer func() {
		if n.bed.hasCrashed() {
			_ = recover()
		}
	}()
	n.Node.Step(now, in, out)
}

// restartInterrupted restarts the host that the latest event has crashed at a write, and reports whether there is one.
// No check must see its old node, whose memory has the outcome of a step that was never completed.
func (b *Bed[M]) restartInterrupted() bool {
	if b.interrupted == 0 {
		return false
	}
	b.Start(b.interrupted)
	b.interrupted = 0
	return true
}

func isMessage(k sim.EffectKind) bool { return k == sim.Send || k == sim.Datagram || k == sim.Reply }

func isWrite(k sim.EffectKind) bool { return k == sim.Save || k == sim.Erase }
