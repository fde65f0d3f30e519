package program

import (
	"slices"

	"gyre/internal/gosim/overlay"
	"gyre/sim"
)

// far is the other end of a connection, as the system of a host knows it. While nothing comes back from there, the
// system does what Linux does: it repeats data that were sent, or asks whether anybody is there if there are none. No
// program learns of that until the system gives up.
type far struct {
	conn   uint64
	host   sim.NodeID
	silent bool
	since  sim.Time // it has been silent
	sent   sim.Time // when the first data were sent since; 0 if there are none
	gone   bool     // the other end has forgotten the connection, and says so when it is asked

	waiting bool // it has sent data while this program stands still

	mute       bool         // the system does not ask
	idle, span sim.Duration // it asks after so long, and then so often
	times      int
	most       sim.Duration // it gives up after so long instead, if this is not 0
}

const (
	keepAlive   = 15 * sim.Second // between two questions: the usual of package net
	keepAlives  = 9               // so many have no answer before the system gives up
	repeatFirst = 200 * sim.Millisecond
	repeatMost  = 120 * sim.Second
	repeats     = 16             // so often data are sent, each time after twice as long
	redial      = 5 * sim.Second // a dial without an answer is reported so late; the program's system then repeats it
)

// next returns when the system tries again after now, and whether it gives up instead.
func (f *far) next(now sim.Time) (at sim.Time, last bool) {
	at, span, most, times := f.since.Add(f.idle), f.span, f.span, f.times
	switch {
	case f.sent != 0:
		at, span, most, times = f.sent, repeatFirst, repeatMost, repeats
	case f.mute:
		return sim.Never, false
	case at > now:
		return at, false
	}
	for i := 0; ; i++ {
		at = at.Add(span)
		last := i == times-1
		if end := max(f.since, f.sent).Add(f.most); f.most > 0 {
			last = at >= end
			if f.sent != 0 {
				at = min(at, end)
			}
		}
		switch {
		case at > now:
			return at, last
		case last:
			return now, true
		}
		span = min(2*span, most)
	}
}

// far returns what p knows of a connection, or nil.
func (p *process) far(conn uint64) *far {
	if i := slices.IndexFunc(p.fars, func(f *far) bool { return f.conn == conn }); i >= 0 {
		return p.fars[i]
	}
	return nil
}

// meets keeps what an input says of connections. It reports whether the program learns of it.
func (p *process) meets(in *sim.Input[Message]) bool {
	conn := uint64(in.Conn)
	switch in.Kind {
	case sim.Up:
		f := &far{conn: conn, host: in.From, idle: keepAlive, span: keepAlive, times: keepAlives}
		p.fars = append(p.fars, f)
		if p.world.forgot[conn] {
			p.loses(f)
		}
	case sim.Down:
		if f := p.far(conn); f != nil && f.gone && !in.Network {
			return false
		}
		p.forget(conn)
	default:
	}
	return true
}

// halfOpen notes that a host has forgotten its connections with another one, which hears of that when it sends
// something or asks whether anybody is there.
func (w *world) halfOpen(told, untold sim.NodeID) {
	if p := w.hosts[told-1].life; p != nil && p.wire != nil {
		for _, f := range p.fars {
			if f.host == untold { // which may not have heard yet that its dial is through
				w.forgot[f.conn] = true
			}
		}
	}
	p := w.hosts[untold-1].life
	if p == nil || p.wire == nil {
		return
	}
	for _, f := range p.fars {
		if f.host == told && !f.gone {
			p.loses(f)
		}
	}
}

// loses notes that the other end has forgotten a connection.
func (p *process) loses(f *far) {
	f.gone = true
	if !f.silent {
		f.since, f.sent = p.world.Now(), 0
		p.waits(f)
	}
}

func (p *process) forget(conn uint64) {
	p.fars = slices.DeleteFunc(p.fars, func(f *far) bool { return f.conn == conn })
}

// sends notes that the program sends data.
func (p *process) sends(conn uint64) {
	f := p.far(conn)
	if f != nil && !f.silent && p.world.Paused(f.host) {
		if back := p.world.hosts[f.host-1].life.far(conn); back != nil {
			back.waiting = true
		}
	}
	if f == nil || !f.silent && !f.gone || f.sent != 0 {
		return
	}
	f.sent = p.world.Now()
	if f.silent {
		p.waits(f)
		return
	}
	_, answer, _ := p.world.Horizon()
	p.later(f.sent.Add(answer), func() { p.ends(f, "") })
}

// waits tries again and again until somebody answers, or the system gives up.
func (p *process) waits(f *far) {
	since, sent := f.since, f.sent
	at, last := f.next(p.world.Now())
	if at == sim.Never {
		return
	}
	p.later(at, func() {
		switch {
		case f.since != since || f.sent != sent: // there is another one who waits
		case !f.silent && f.gone:
			p.ends(f, "")
		case !f.silent:
		case last:
			p.ends(f, "timeout")
		default:
			p.waits(f)
		}
	})
}

// later does something unless the process has ended by then.
func (p *process) later(at sim.Time, do func()) {
	p.world.line.Add(at, func() {
		if p.wire != nil {
			do()
		}
	})
}

// ends tells the program that a connection is broken, and why. The other end will hear of it when it sends something.
func (p *process) ends(f *far, why string) {
	if p.far(f.conn) != f {
		return
	}
	p.forget(f.conn)
	for _, h := range p.world.hosts {
		if h.life != nil && h.life != p {
			if other := h.life.far(f.conn); other != nil {
				other.gone = true
			}
		}
	}
	p.hears(string(overlay.Append(nil, overlay.Broken, f.conn, why)))
}

// hears gives the program records that are not from another program.
func (p *process) hears(records string) {
	p.world.Command(p.id(), Message{Records, records})
}

// id returns the host of the program.
func (p *process) id() sim.NodeID { return p.host.id }

// hush notes that two hosts do not hear each other any more, or that they do.
func (w *world) hush(a, b sim.NodeID, silent bool) {
	for _, pair := range [][2]sim.NodeID{{a, b}, {b, a}} {
		p := w.hosts[pair[0]-1].life
		if p == nil || p.wire == nil {
			continue
		}
		for _, f := range p.fars {
			if f.host != pair[1] || f.silent == silent {
				continue
			}
			f.silent = silent
			if silent {
				f.since, f.sent = w.Now(), 0
				p.waits(f)
			} else if !f.gone {
				f.sent = 0
			}
		}
	}
}

// darken takes the power from a host. The others hear nothing more from it.
func (w *world) darken(id sim.NodeID) {
	w.hosts[id-1].dark = true
	for i, h := range w.hosts {
		other := sim.NodeID(i + 1)
		if other == id || h.life == nil {
			continue
		}
		w.hush(id, other, true)
		for _, f := range h.life.fars {
			f.gone = f.gone || f.host == id
		}
	}
	w.Crash(id)
}

// lighten notes that a host has power again. Those who still have connections to its former life learn that they are
// gone when they try again.
func (w *world) lighten(id sim.NodeID) {
	if !w.hosts[id-1].dark {
		return
	}
	w.hosts[id-1].dark = false
	for i := range w.hosts {
		if other := sim.NodeID(i + 1); other != id && !w.apart(id, other) {
			w.hush(id, other, false)
		}
	}
}

// apart reports whether two hosts cannot hear each other.
func (w *world) apart(a, b sim.NodeID) bool {
	return w.cuts[[2]sim.NodeID{a, b}] || w.cuts[[2]sim.NodeID{b, a}] || w.hosts[a-1].dark || w.hosts[b-1].dark
}

// dials reports whether a dial gets to where somebody can answer. If not, the program hears so later.
func (p *process) dials(to sim.NodeID, tag []byte) bool {
	if !p.world.hosts[to-1].dark {
		return true
	}
	silence := string(overlay.Append(nil, overlay.Silence, 0, string(tag)))
	p.later(p.world.Now().Add(redial), func() { p.hears(silence) })
	return false
}

// dies notes which connections of a program that has ended had unread data: Linux resets those.
func (p *process) dies() {
	if p.world.plan.former() || p.dark || p.host.home.dark {
		return
	}
	for _, conn := range p.wire.Unread() {
		p.world.unread[conn] = true
	}
	for _, f := range p.fars {
		if f.waiting {
			p.world.unread[f.conn] = true
		}
	}
}
