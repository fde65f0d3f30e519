package program

import (
	"encoding/binary"
	"time"

	"gyre/internal/gosim/overlay"
	"gyre/sim"
)

// applyRecords converts the records that the program sent into kernel effects, disk journal entries and answers to
// its queries. Consecutive records for one connection become one message. If the program ran ahead, applyRecords
// stops at the end of the current step and returns ahead true and the time of its next timer.
func (p *process) applyRecords(sent []byte, out *sim.Outbox[Message]) (due time.Time, ahead bool) {
	total := len(sent)
	for len(sent) > 0 {
		// Depending on kind, arg is a connection, port, inode, PID or time.
		kind, arg, body, rest := overlay.NextRecord(sent)
		switch kind {
		case overlay.Dial:
			p.dial(body, out)
		case overlay.Listen, overlay.Unlisten:
			p.ports[arg] = kind == overlay.Listen
			if file := overlay.UnixID(body); file != 0 {
				p.unixSockets[arg] = file
			}
		case overlay.Datagram:
			p.sendDatagram(body, out)
		case overlay.Synced, overlay.Wrote, overlay.EntriesChanged, overlay.Resized, overlay.Changed, overlay.SyncFailed:
			if r := p.world.plan.baseline; r != nil && kind == overlay.Synced {
				r.syncs = appendHotspot(r.syncs, p.world.Now())
			}
			if err := p.disk.applyRecord(kind, arg, body); err != nil {
				abortRun("updating the disk journal", err)
			}
		case overlay.Child:
			p.control.Answer(p.registerChild(int(arg)))
		case overlay.FindListener:
			p.control.Answer(0)
			if found, _ := p.world.findListener(p, p.host.machine.id, arg); found != 0 {
				p.control.Answer(1)
			}
		case overlay.Exec:
			p.control.Answer(0)
			if p.prepareExec(int(arg)) {
				p.control.Answer(1)
			}
		case overlay.SendSignal:
			if p.sendSignal(int(arg), int(binary.LittleEndian.Uint64(body))) {
				p.control.Answer(1)
			}
		case overlay.SetKeepAlive:
			if peer := p.peer(arg); peer != nil {
				on, idle, interval, probes, timeoutMillis := overlay.ParseKeepAlive(body)
				peer.noKeepAlive, peer.probes, peer.userTimeout = !on, probes, sim.Duration(timeoutMillis)*sim.Millisecond
				peer.idle, peer.interval = sim.Duration(idle)*sim.Second, sim.Duration(interval)*sim.Second
			}
		case overlay.HangUp:
			p.removePeer(arg)
			out.Close(sim.ConnID(arg))
		case overlay.RanAhead:
			p.schedule = binary.LittleEndian.Uint64(body)
			p.applied += total - len(rest)
			return overlay.TimerDeadline(arg), true
		case overlay.Unsupported:
			out.Note(Message{Missing, string(body)})
		default:
			// This record is traffic on a connection. Take along the following ones for the same connection.
			for len(rest) > 0 {
				kind, other, _, after := overlay.NextRecord(rest)
				if other != arg || kind < overlay.Open || kind > overlay.Reset {
					break
				}
				rest = after
			}
			p.noteSend(arg)
			text := string(sent[:len(sent)-len(rest)])
			out.Send(sim.ConnID(arg), Message{Text: text}) // refused if it is closed; windows are smaller than queues
		}
		sent = rest
	}
	return time.Time{}, false
}

// dial opens a connection to the address in tag. For localhost, or a machine with child processes, it first looks
// up which program listens on the port.
func (p *process) dial(tag []byte, out *sim.Outbox[Message]) {
	to, port := sim.NodeID(overlay.Target(tag)), overlay.DialPort(tag)
	if to == 0 || p.world.hosts[to-1].children > 0 {
		_, to = p.world.findListener(p, to, port)
	}
	// There is no other program that could accept or refuse the dial, as when all children are native.
	if to == 0 || to == p.id() {
		refusal := string(overlay.AppendRecord(nil, overlay.Refused, 0, string(tag)))
		p.runAt(p.world.Now().Add(2*localLatency), func() { p.deliverRecords(refusal) })
		return
	}
	p.translateSocketID(tag, port, to)
	if p.tryDial(to, tag) {
		out.Dial(to, Message{Text: string(tag)})
	}
}

// translateSocketID replaces the file number of a Unix socket in tag, which differs between runs, with the number
// that the listening program uses for it.
func (p *process) translateSocketID(tag []byte, file uint64, to sim.NodeID) {
	if there := p.world.hosts[to-1].proc; there != nil && there.unixSockets[file] != 0 {
		overlay.SetUnixID(tag, there.unixSockets[file])
	}
}

// sendDatagram sends a datagram to the program that reads its port. If the host is reachable but its program has
// ended, the sender gets a "port unreachable" error after one round trip.
func (p *process) sendDatagram(body []byte, out *sim.Outbox[Message]) {
	w, to, port := p.world, sim.NodeID(overlay.Target(body)), overlay.DatagramPort(body)
	// On a machine with child processes, any of them may own the port.
	if w.hosts[to-1].children > 0 {
		if found, _ := w.findListener(p, to, port); found != 0 {
			to = found
		}
	}
	p.translateSocketID(body, port, to)
	if !w.Up(to) && !w.separated(p.id(), to) {
		// Of the simulator's lookahead, only the round-trip time is needed.
		_, roundTrip, _ := w.Horizon()
		unreachable := overlay.PortUnreachable(body)
		p.runAt(w.Now().Add(roundTrip), func() { p.deliverRecords(unreachable) })
		return
	}
	out.Datagram(to, Message{Packet, string(body)})
}
