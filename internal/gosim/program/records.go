package program

import (
	"encoding/binary"
	"time"

	"gyre/internal/gosim/overlay"
	"gyre/sim"
)

// apply turns what the program has sent into effects. Successive records for one connection are one message. If the
// program went on by itself at a later time, apply returns when its next timer is due, and leaves the rest for later.
func (p *process) apply(sent []byte, out *sim.Outbox[Message]) (due time.Time, ahead bool) {
	all := len(sent)
	for len(sent) > 0 {
		kind, conn, body, rest := overlay.Next(sent)
		switch kind {
		case overlay.Dial:
			p.dial(body, out)
		case overlay.Listens, overlay.ListensNot:
			p.ports[conn] = kind == overlay.Listens
			if file := overlay.File(body); file != 0 {
				p.files[conn] = file
			}
		case overlay.Datagram:
			p.post(body, out)
		case overlay.Synced, overlay.Wrote, overlay.Names, overlay.Sized, overlay.Changed, overlay.Lost:
			if r := p.world.plan.rehearsal; r != nil && kind == overlay.Synced {
				r.syncs = keep(r.syncs, p.world.Now())
			}
			if err := p.disk.note(kind, conn, body); err != nil {
				fail("keeping the journal of a disk", err)
			}
		case overlay.Child:
			p.wire.Answer(p.started(int(conn)))
		case overlay.Finds:
			p.wire.Answer(0)
			if found, _ := p.world.listener(p, p.host.home.id, conn); found != 0 {
				p.wire.Answer(1)
			}
		case overlay.Replaces:
			p.wire.Answer(0)
			if p.replaces(int(conn)) {
				p.wire.Answer(1)
			}
		case overlay.Signals:
			if p.signalled(int(conn), int(binary.LittleEndian.Uint64(body))) {
				p.wire.Answer(1)
			}
		case overlay.Keeps:
			if f := p.far(conn); f != nil {
				on, idle, span, times, most := overlay.KeepAlive(body)
				f.mute, f.times, f.most = !on, times, sim.Duration(most)*sim.Millisecond
				f.idle, f.span = sim.Duration(idle)*sim.Second, sim.Duration(span)*sim.Second
			}
		case overlay.HangUp:
			p.forget(conn)
			out.Close(sim.ConnID(conn))
		case overlay.Alone:
			p.schedule = binary.LittleEndian.Uint64(body)
			p.done += all - len(rest)
			return overlay.Date(conn), true
		case overlay.Unknown:
			out.Note(Message{Missing, string(body)})
		default:
			for len(rest) > 0 {
				kind, other, _, after := overlay.Next(rest)
				if other != conn || kind < overlay.Open || kind > overlay.Reset {
					break
				}
				rest = after
			}
			p.sends(conn)
			text := string(sent[:len(sent)-len(rest)])
			out.Send(sim.ConnID(conn), Message{Text: text}) // refused if it is closed; windows are smaller than queues
		}
		sent = rest
	}
	return time.Time{}, false
}

// dial opens a connection to where its tag says.
func (p *process) dial(tag []byte, out *sim.Outbox[Message]) {
	to, port := sim.NodeID(overlay.Target(tag)), overlay.Port(tag)
	if to == 0 || p.world.hosts[to-1].born > 0 {
		_, to = p.world.listener(p, to, port)
	}
	p.names(tag, port, to)
	if p.dials(to, tag) {
		out.Dial(to, Message{Text: string(tag)})
	}
}

// names replaces the number of a file, which differs from run to run, by that which the program at the other end knows.
func (p *process) names(tag []byte, file uint64, to sim.NodeID) {
	if there := p.world.hosts[to-1].life; there != nil && there.files[file] != 0 {
		overlay.Name(tag, there.files[file])
	}
}

// post sends a datagram to the program that reads it. If the host is there, but the program has ended, the host's
// system says that nobody reads.
func (p *process) post(body []byte, out *sim.Outbox[Message]) {
	w, to, port := p.world, sim.NodeID(overlay.Target(body)), overlay.Reads(body)
	if w.hosts[to-1].born > 0 {
		if found, _ := w.listener(p, to, port); found != 0 {
			to = found
		}
	}
	p.names(body, port, to)
	if !w.Up(to) && !w.apart(p.id(), to) {
		_, answer, _ := w.Horizon()
		back := overlay.Unread(body)
		p.later(w.Now().Add(answer), func() { p.hears(back) })
		return
	}
	out.Datagram(to, Message{Packet, string(body)})
}
