package world

import (
	"encoding/binary"
	"time"

	"gyre/internal/gosim/overlay"
	"gyre/sim"
)

// applyRecords carries out what the program has asked of the simulator. sent is a sequence of records, each a request
// such as to dial, to send or to note a disk write. Network requests become effects in out, and queries are answered
// through p.control.
//
// A program may advance virtual time by itself, and then sent covers several steps of the simulation. In that case
// applyRecords stops after the first step, and returns the time of the program's next timer and true.
func (p *process) applyRecords(sent []byte, out *sim.Outbox[Message]) (due time.Time, ahead bool) {
	// These are the answers to a query. The program presets no, and reads the last answer that was set.
	const no, yes = 0, 1
	total := len(sent)
	for len(sent) > 0 {
		// Depending on kind, arg is a connection, port, inode, PID or time.
		kind, arg, body, rest := overlay.NextRecord(sent)
		switch kind {
		case overlay.Dial:
			p.dial(body, out)
		case overlay.Listen, overlay.Unlisten:
			p.ports[arg] = kind == overlay.Listen
			p.host.judged.Listens()
			if socket := overlay.UnixID(body); socket != 0 { // It is a Unix socket.
				p.unixSockets[arg] = socket
			}
		case overlay.Datagram:
			p.sendDatagram(body, out)
		case overlay.Synced, overlay.Wrote, overlay.EntriesChanged, overlay.Resized, overlay.Changed, overlay.SyncFailed,
			overlay.SyncBegan, overlay.ModeChanged, overlay.Mapped:
			p.applyDiskRecord(kind, arg, body)
		case overlay.Child:
			p.control.Answer(p.registerChild(int(arg)))
		case overlay.FindListener:
			p.control.Answer(no)
			if found, _ := p.world.findListener(p, p.host.machine.id, arg); found != 0 {
				p.control.Answer(yes)
			}
		case overlay.Exec:
			p.control.Answer(no)
			if p.prepareExec(int(arg)) {
				p.control.Answer(yes)
			}
		case overlay.SendSignal:
			if p.sendSignal(int(arg), int(binary.LittleEndian.Uint64(body))) {
				p.control.Answer(yes)
			}
		case overlay.Resolve, overlay.Route:
			p.control.Answer(int(p.askRouter(kind, arg, body)))
		case overlay.SetKeepAlive:
			p.conns.SetKeepAlive(arg, body)
		case overlay.HangUp:
			p.conns.Remove(arg)
			p.flow.HangUp(sim.ConnID(arg))
			out.Close(sim.ConnID(arg))
		case overlay.RanAhead: // The program has advanced virtual time, which ends this step.
			p.schedule = binary.LittleEndian.Uint64(body) // a hash of its scheduling decisions
			p.applied += total - len(rest)                // where the next step resumes
			return overlay.TimerDeadline(arg), true
		case overlay.Unsupported:
			out.Note(Message{Kind: Missing, Text: string(body)}) // The program has used something that is not simulated.
		default:
			// This record is traffic on a connection. Join it with the next records for the same connection.
			rest = skipTrafficOf(arg, rest)
			p.conns.NoteSend(arg)
			p.flow.Send(sim.ConnID(arg), sent[:len(sent)-len(rest)])
			m := Message{Text: string(sent[:len(sent)-len(rest)])}
			if !p.world.losesData(p, sim.ConnID(arg), m) {
				// Send fails only if the connection is closed: flow control keeps its queue from filling up.
				out.Send(sim.ConnID(arg), m)
			}
		}
		sent = rest
	}
	return time.Time{}, false
}

// applyDiskRecord tells the model of the host's disk that the program has changed or synced the file with the given
// inode. The search's first run, which has no faults, also notes the time of each sync, since later runs inject faults
// near those times.
func (p *process) applyDiskRecord(kind overlay.Kind, inode uint64, body []byte) {
	if baseline := p.world.plan.Baseline; baseline != nil {
		baseline.HasJournaled = true
		if kind == overlay.Synced {
			baseline.AddSync(p.world.Now())
		}
	}
	if err := p.disk.ApplyRecord(kind, inode, body); err != nil {
		abortRun("updating the disk journal", err)
	}
}

// skipTrafficOf returns records without the leading ones that are traffic on the connection conn.
func skipTrafficOf(conn uint64, records []byte) []byte {
	for len(records) > 0 {
		kind, arg, _, rest := overlay.NextRecord(records)
		isTraffic := overlay.Open <= kind && kind <= overlay.Reset
		if !isTraffic || arg != conn {
			break
		}
		records = rest
	}
	return records
}

// dial begins to connect the program to a host and port, which tag encodes. The outcome reaches the program later, as
// an input: a connection, a refusal, or a timeout if the host has no power.
func (p *process) dial(tag []byte, out *sim.Outbox[Message]) {
	to, port := sim.NodeID(overlay.Target(tag)), overlay.DialPort(tag)
	// For localhost, or a machine with child processes, the address does not say which program is meant. Take the one
	// that listens on the port, or else one that can refuse the dial.
	if isLocalhost := to == 0; isLocalhost || p.world.hosts[to-1].children > 0 {
		_, to = p.world.findListener(p, to, port)
	}
	if noOtherProgram := to == 0 || to == p.id(); noOtherProgram { // Refuse the dial here, after a local round trip.
		p.flow.Dial(tag, 0, p.machineName(0))
		refusal := string(overlay.AppendRecord(nil, overlay.Refused, 0, string(tag)))
		p.runAt(p.world.Now().Add(2*localLatency), func() { p.DeliverRecords(refusal) })
		return
	}
	p.translateSocketID(tag, port, to) // changes tag only for a Unix socket
	p.flow.Dial(tag, to, p.machineName(to))
	if hasPower := p.conns.TryDial(to, tag); hasPower { // otherwise TryDial has scheduled the timeout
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
	if w.hosts[to-1].children > 0 { // IDs count from 1
		if found, _ := w.findListener(p, to, port); found != 0 {
			to = found
		}
	}
	p.translateSocketID(body, port, to) // changes body only for a Unix socket
	p.flow.Datagram(body[overlay.TagSize:], to, p.machineName(to))
	if !w.Up(to) && !w.network.Separated(p.id(), to) {
		// Horizon gives the shortest time in which any answer can arrive.
		_, roundTrip, _ := w.Horizon()
		unreachable := overlay.PortUnreachable(body)
		p.runAt(w.Now().Add(roundTrip), func() { p.DeliverRecords(unreachable) })
		return
	}
	out.Datagram(to, Message{Kind: Packet, Text: string(body)})
}
