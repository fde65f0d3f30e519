package flow

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/protocol"
	"gyre/sim"
)

// This file turns the traffic of a connection into events.

type connection struct {
	id         sim.ConnID
	dial       *Event
	server     *Process
	directions [2]direction // by the side that sends
	decoder    *protocol.Conn
	encrypted  bool
	exchanges  map[int]*[2]*Event // the first event that each side has sent
}

type direction struct {
	conn     *connection
	side     protocol.Side
	inFlight [][]Part  // of each message of the kernel
	unread   byteQueue // what has been sent and not yet read
	end      *Event    // what has ended it
	withheld []byte    // bytes whose piece is not complete, so that they may be a secret
	partial  []byte    // the beginning of a TLS record
}

// maxExchanges is the number of exchanges of a connection that are remembered.
const maxExchanges = 1 << 14

// maxWithheld is the number of bytes of an incomplete piece that Part.Data shows.
const maxWithheld = 1 << 20

// Accept reports that a dial has reached the process.
func (p *Process) Accept(id sim.ConnID, dial *Event) {
	if dial == nil {
		return
	}
	dial.ArrivedAt, dial.Peer = p.run.now(), p.host
	c := &connection{id: id, dial: dial, server: p, decoder: new(protocol.Conn), exchanges: map[int]*[2]*Event{}}
	c.directions = [2]direction{{conn: c, side: protocol.Client}, {conn: c, side: protocol.Server}}
	p.run.conns[id] = c
}

// from returns the direction in which p sends.
func (c *connection) from(p *Process) *direction {
	if p == c.server {
		return &c.directions[protocol.Server]
	}
	return &c.directions[protocol.Client]
}

// towards returns the direction in which p receives.
func (c *connection) towards(p *Process) *direction { return &c.directions[1-c.from(p).side] }

func (c *connection) close() {
	c.decoder.Close(protocol.Client)
	c.decoder.Close(protocol.Server)
}

// newPart returns the part for something that p sends in direction d.
func (d *direction) newPart(p *Process, kind Kind, text string, a action) Part {
	part, dial := p.newPart(kind, text, a), d.conn.dial
	part.KernelConn, part.Conn, part.ArrivedAt = d.conn.id, dial.Conn, sim.Never
	part.FromDialer, part.Peer = d.side == protocol.Client, dial.Host
	if part.FromDialer {
		part.Peer = dial.Peer
	}
	return part
}

// finish notes that nothing follows e in direction d.
func (d *direction) finish(e *Event) {
	d.end, d.withheld = cmp.Or(d.end, e), nil
	d.conn.decoder.Close(d.side)
}

// HangUp reports that the process has given up its end of a connection.
func (p *Process) HangUp(id sim.ConnID) {
	if p == nil {
		return
	}
	if a, c := p.nextSender(), p.run.conns[id]; c != nil {
		d := c.from(p)
		part := d.newPart(p, Close, "closes the connection", a)
		part.HangsUp, part.Noise = true, d.end != nil
		d.finish(part.Event)
		p.parts = append(p.parts, part)
	}
}

// Disconnected reports that a connection of the process has ended, and returns the event that has ended it. That is the
// peer's close, if there was one, and otherwise why, which may be nil.
func (p *Process) Disconnected(id sim.ConnID, why *Event) *Event {
	c := p.run.conns[id]
	if c == nil {
		return why
	}
	d := c.towards(p)
	d.finish(why)
	c.close()
	if d.end != nil && d.end.Kind == Close {
		d.end.ArrivedAt = min(d.end.ArrivedAt, p.run.now())
	}
	return d.end
}

// Receive reports that the next message of the kernel has arrived on a connection, and returns its parts.
func (p *Process) Receive(id sim.ConnID) []Part {
	c := p.run.conns[id]
	if c == nil || len(c.towards(p).inFlight) == 0 {
		return nil
	}
	d := c.towards(p)
	parts := d.inFlight[0]
	d.inFlight[0], d.inFlight = nil, d.inFlight[1:]
	for _, part := range parts {
		part.ArrivedAt = p.run.now()
	}
	return parts
}

// Send reports the records that the process sends on a connection as one message of the kernel.
func (p *Process) Send(id sim.ConnID, records []byte) {
	if p == nil {
		return
	}
	var b *batch
	if c := p.run.conns[id]; c != nil {
		b = &batch{process: p, direction: c.from(p)}
	}
	for len(records) > 0 {
		kind, _, body, rest := overlay.NextRecord(records)
		if a := p.nextSender(); b != nil {
			b.addRecord(kind, body, a)
		}
		records = rest
	}
	if b != nil {
		parts := b.parts()
		b.inFlight, p.parts = append(b.inFlight, parts), append(p.parts, parts...)
	}
}

// A batch collects the events in one message of the kernel.
type batch struct {
	*direction
	process *Process
	drafts  []*draft
}

// A draft is an event to which more pieces may be added.
type draft struct {
	Part
	action   action
	exchange int
	summary  protocol.Summary
	raw      bool // its protocol is not known
	opaque   int  // bytes of a known protocol that complete no piece
}

func (b *batch) addRecord(kind overlay.Kind, body []byte, a action) {
	control := func(k Kind, text string) *Event {
		b.drafts = append(b.drafts, &draft{Part: b.newPart(b.process, k, text, a)})
		return b.drafts[len(b.drafts)-1].Event
	}
	switch kind {
	case overlay.Data:
		if b.conn.encrypted || b.side == protocol.Client && isClientHello(body) {
			b.addCiphertext(body, a)
			return
		}
		b.addPlaintext(body, a, func(size int, e *Event) { b.unread.add(size, causedBy(e)) })
	case overlay.Open:
		control(Accept, "open").setCause(b.conn.dial)
	case overlay.Fin:
		b.finish(control(Close, "end"))
	case overlay.Reset:
		reset := control(Close, "reset")
		reset.Resets = true
		b.finish(reset)
	case overlay.Broken:
		b.finish(control(Close, "the connection is broken"))
	}
}

// addPlaintext decodes what one action has written. It calls carry with the size and the event of each piece.
func (b *batch) addPlaintext(data []byte, a action, carry func(size int, e *Event)) {
	pieces := b.conn.decoder.Feed(b.side, data)
	// A write with several exchanges may come from a goroutine that writes for others.
	first := slices.IndexFunc(pieces, func(p protocol.Piece) bool { return p.Exchange != 0 })
	mixed := slices.ContainsFunc(pieces, func(p protocol.Piece) bool {
		return p.Exchange != 0 && p.Exchange != pieces[first].Exchange
	})
	done := 0
	for _, piece := range pieces {
		d := b.draftFor(piece, a, mixed)
		d.summary.Add(piece)
		if !piece.Secret {
			d.Data = append(append(d.Data, b.withheld...), data[done:piece.End]...)
		}
		carry(piece.End-done, d.Event)
		done, b.withheld = piece.End, nil
	}
	rest := data[done:]
	switch {
	case len(rest) == 0:
	case b.conn.decoder.Protocol() == "":
		d := b.rawDraft(a)
		d.summary.Add(protocol.Raw(rest))
		d.Data = append(d.Data, rest...)
		carry(len(rest), d.Event)
	default:
		d := b.draftFor(protocol.Piece{Noise: b.conn.decoder.IsDecoding(b.side)}, a, mixed)
		d.opaque += len(rest)
		b.withheld = append(b.withheld, rest[:min(len(rest), maxWithheld-len(b.withheld))]...)
		carry(len(rest), d.Event)
	}
}

// rawDraft returns the event for a write in an unknown protocol. It joins the consecutive writes of one task.
func (b *batch) rawDraft(a action) *draft {
	if n := len(b.drafts); n > 0 {
		last := b.drafts[n-1]
		if last.raw && last.action.goroutine == a.goroutine && last.action.cause() == a.cause() &&
			last.action.at.sender == a.at.sender {
			return last
		}
	}
	d := &draft{Part: b.newPart(b.process, Message, "", a), action: a, raw: true}
	b.drafts = append(b.drafts, d)
	return d
}

// draftFor returns the event to which a piece belongs. An exchange makes one event, and so does all noise.
func (b *batch) draftFor(piece protocol.Piece, a action, mixed bool) *draft {
	if piece.Noise {
		piece.Exchange = 0
	}
	// The pieces of an exchange are close together, and a batch may have many exchanges.
	for _, d := range slices.Backward(b.drafts[max(0, len(b.drafts)-maxRemembered):]) {
		if d.Kind == Message && d.exchange == piece.Exchange && (d.Noise && piece.Noise || piece.Exchange != 0) {
			return d
		}
	}
	d := &draft{Part: b.newPart(b.process, Message, "", a), action: a, exchange: piece.Exchange}
	d.Protocol, d.Noise = b.conn.decoder.Protocol(), piece.Noise
	if piece.Exchange != 0 {
		b.place(d.Event, piece.Exchange, a, mixed)
	}
	b.drafts = append(b.drafts, d)
	return d
}

// place puts an event into its exchange, and corrects its cause by what the protocol says.
func (d *direction) place(e *Event, exchange int, a action, mixed bool) {
	c := d.conn
	firsts := c.exchanges[exchange]
	if firsts == nil {
		if len(c.exchanges) == maxExchanges { // Long-lived streams lose their requests too, which is not false.
			clear(c.exchanges)
		}
		firsts = new([2]*Event)
		c.exchanges[exchange] = firsts
	}
	e.Continues = firsts[d.side]
	if e.Continues == nil {
		firsts[d.side] = e
	}
	if d.side == protocol.Server {
		e.Request = firsts[protocol.Client]
	}

	from := a.below(e.Request)
	switch {
	case from != nil:
	case e.Request != nil && e.Continues == nil: // Whatever else has happened, a response is due to its request.
		from = unknown
	case a.at.own != nil && e.Protocol != protocol.HTTP2:
		from = a.sources
	default:
		from = d.sourcesOfSharedWrite(a, exchange, mixed)
	}
	a.attribute(e, from)
	if o := from.origin(); o != nil {
		o.conn, o.exchange = c, exchange
	}
	switch {
	case e.Continues != nil && e.Cause != nil && e.Cause == e.Continues.Cause:
		e.setCause(e.Continues)
	case e.Cause == nil:
		e.setCause(e.Request)
	}
}

// sourcesOfSharedWrite returns the sources of an exchange that a library's goroutine has written. Such a goroutine may
// have been woken for one exchange, and then have found others in its queue.
func (d *direction) sourcesOfSharedWrite(a action, exchange int, mixed bool) sources {
	free := a.filter(func(s source) bool {
		return s.origin == nil || s.origin.conn != d.conn || s.origin.exchange == exchange
	})
	if mixed || free == nil {
		return unknown
	}
	// The queue also gets acknowledgments from the library's reader, but a request comes from a call of the program.
	calls := free.filter(func(s source) bool { return s.origin != nil && s.origin.stack != nil })
	if calls == nil || slices.Contains(free, source{}) {
		return free
	}
	last := calls[len(calls)-1]
	if slices.ContainsFunc(calls, func(s source) bool { return s.origin.goroutine != last.origin.goroutine }) {
		return calls
	}
	return calls.filter(func(s source) bool { return s.origin == last.origin })
}

// parts completes the events of the batch.
func (b *batch) parts() []Part {
	parts := make([]Part, len(b.drafts))
	for i, d := range b.drafts {
		if d.Kind == Message {
			d.describe()
		}
		parts[i] = d.Part
	}
	return parts
}

func (d *draft) describe() {
	d.Text = d.summary.String()
	switch {
	case d.raw:
		d.nameSender(d.action)
	case d.Text != "" && d.Continues != nil && strings.HasPrefix(d.Protocol, "HTTP"):
		// The request may be far back, as that of a watch is.
		head, _, _ := strings.Cut(cmp.Or(d.Request, d.Continues).Text, ", ")
		d.Text += " (" + head + ")"
	case d.Text != "":
	case d.opaque > 0:
		d.Text = fmt.Sprintf("%d bytes of %s", d.opaque, d.Protocol)
	case d.Continues != nil:
		d.Text, d.Noise = "end of the body", true
	case d.Protocol == protocol.HTTP2: // gRPC's say nothing.
		d.Text = "headers"
	default:
		d.Text = "message of " + d.Protocol
	}
}
