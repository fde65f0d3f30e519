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

// crashAtWrite is called between a step of a host and its effects. It cuts them short if a crash point is among them.
func (b *Bed[M]) crashAtWrite(host sim.NodeID, effects []sim.Effect[M]) {
	for n, c := range b.crashPoints {
		if c.host != host || b.Now() < c.At || c.For > 0 && b.Now() >= c.At.Add(c.For) {
			continue
		}
		counts := c.Word == beforeSave
		for i := range effects {
			counts = counts || isMessage(effects[i].Kind)
			if !counts || !isWrite(effects[i].Kind) {
				continue
			}
			c.writes++
			if c.writes > c.Count {
				b.CrashAfter(host, i)
				b.interrupted = host
				b.crashPoints = slices.Delete(b.crashPoints, n, n+1)
				return
			}
		}
	}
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
