package world

import (
	"fmt"
	"math/bits"
	"strings"
	"unicode"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/sim"
)

// This file loses single messages, and shows a search which ones there are to lose. A message is the data that a
// program sends on one connection in one step, or a datagram. Nothing here depends on a protocol.

// A route leads from one machine to another.
type route struct{ from, to sim.NodeID }

// A pendingLoss is a lose-message directive that waits for its message.
type pendingLoss struct {
	directive *harness.Directive
	toSpare   int // messages that still get through
}

// losses is the state of the lose-message directives of a run.
type losses struct {
	pending  map[route]*pendingLoss
	breaking map[sim.ConnID]bool // connections that have lost a message, and are about to be reset
}

func loseMessageAction() action {
	return action{
		On: func(w *world, d *harness.Directive, t harness.Target) string {
			// The timeline repeats a directive when a later one on the same link is over.
			if d.At == w.Now() {
				w.losses.pending[route{t.Host, t.Peer}] = &pendingLoss{directive: d, toSpare: max(d.Count-1, 0)}
			}
			return ""
		},
		End: func(w *world, t harness.Target) {
			r := route{t.Host, t.Peer}
			if loss := w.losses.pending[r]; loss != nil {
				w.timeline.Skip(scenario.FormatDirective(loss.directive), "there was no such message")
				delete(w.losses.pending, r)
			}
		},
	}
}

// losesData reports whether the records m, which p sends on a connection, are lost. The connection is then reset, as
// TCP leaves no gaps in a stream.
func (w *world) losesData(p *process, conn sim.ConnID, m Message) bool {
	if w.losses.breaking[conn] {
		return true
	}
	if len(w.losses.pending) == 0 && w.plan.Baseline == nil {
		return false
	}
	from, to, data := p.id(), p.conns.PeerOf(uint64(conn)), m.data()
	if to == 0 || len(data) == 0 || !w.loses(from, to, conn, data) {
		return false
	}
	w.losses.breaking[conn] = true
	w.timeline.Add(w.Now(), func() {
		w.Break(from, to)
		delete(w.losses.breaking, conn)
	})
	return true
}

// losesDatagram reports whether a datagram is lost.
func (w *world) losesDatagram(from, to sim.NodeID, m Message) bool {
	if len(w.losses.pending) == 0 && w.plan.Baseline == nil {
		return false
	}
	return w.loses(from, to, 0, []byte(m.Text[overlay.TagSize:]))
}

// loses counts a message between two processes, and reports whether a directive has been waiting for it. conn is 0 for
// a datagram.
func (w *world) loses(from, to sim.NodeID, conn sim.ConnID, data []byte) bool {
	r := route{w.hosts[from-1].machine.id, w.hosts[to-1].machine.id}
	if w.plan.Baseline != nil && r.from != r.to && !w.judge.FaultsHaveEnded() {
		w.recordMessage(r, conn, data)
	}
	loss := w.losses.pending[r]
	switch {
	case loss == nil:
		return false
	case loss.toSpare > 0:
		loss.toSpare--
		return false
	}
	delete(w.losses.pending, r)
	return true
}

// A conversationKey identifies a connection, or the datagrams between two machines.
type conversationKey struct {
	conn      sim.ConnID
	low, high sim.NodeID
}

// A conversation is what a baseline run remembers in order to classify the next message.
type conversation struct {
	initiator, lastSender sim.NodeID
	latest, request       shape           // of the latest message, and of the latest in the other direction
	inARow                int             // messages of lastSender since that request
	underWay              []scenario.Sent // to a client that sends a file of requests
}

// trafficLog is the state with which a baseline run fills in Activity.Traffic.
type trafficLog struct {
	conversations map[conversationKey]*conversation
	latest        map[route]scenario.Sent
	received      map[sim.NodeID]scenario.Sent // last, by each client that sends a file of requests
}

// conversation returns the conversation on r, which r.from begins unless it exists.
func (l *trafficLog) conversation(r route, conn sim.ConnID) *conversation {
	if l.conversations == nil {
		l.conversations, l.latest = map[conversationKey]*conversation{}, map[route]scenario.Sent{}
		l.received = map[sim.NodeID]scenario.Sent{}
	}
	key := conversationKey{conn, min(r.from, r.to), max(r.from, r.to)}
	if l.conversations[key] == nil {
		l.conversations[key] = &conversation{initiator: r.from}
	}
	return l.conversations[key]
}

// recordMessage adds a message to the traffic of a baseline run.
func (w *world) recordMessage(r route, conn sim.ConnID, data []byte) {
	c := w.traffic.conversation(r, conn)
	if c.lastSender != r.from {
		c.lastSender, c.request, c.inARow = r.from, c.latest, 0
	}
	c.latest = shapeOf(data)
	c.inARow++

	// A directive takes effect after the events of its own instant.
	const millisecond = sim.Time(sim.Millisecond)
	from, to := w.hosts[r.from-1], w.hosts[r.to-1]
	sent := scenario.Sent{From: from.name, To: to.name, After: (w.Now() - 1) / millisecond * millisecond, N: 1}
	if previous := w.traffic.latest[r]; previous.After == sent.After {
		sent.N += previous.N
	}
	w.traffic.latest[r] = sent
	if to.group.Requests != nil && conn != 0 {
		c.underWay = append(c.underWay, sent)
	}

	const maxParts = 3 // The further parts of a reply, and the events of a stream, are all alike.
	w.plan.Baseline.Traffic.Add(scenario.MessageKind{
		From: from.group.Names[0], To: to.group.Names[0], IsReply: c.initiator != r.from,
		Request: c.request.coarse, Detail: fmt.Sprint(c.request.fine, " ", min(c.inARow, maxParts)),
	}, sent)
}

// receive notes that the next message of a connection has arrived at r.to.
func (l *trafficLog) receive(r route, conn sim.ConnID) {
	c := l.conversation(r, conn)
	delete(l.received, r.to)
	if len(c.underWay) > 0 && c.initiator == r.to {
		l.received[r.to], c.underWay = c.underWay[0], c.underWay[1:]
	}
}

// recordAcknowledgement notes, during a baseline run, the reply that h has last received, if the line that h has just
// printed says that a change is acknowledged. The bytes of a reply cannot tell that: they may be encrypted, several
// entries may have the same method and path, and a node may refuse a change with any status.
func (w *world) recordAcknowledgement(h *host) {
	if reply, ok := w.traffic.received[h.machine.id]; ok {
		if e := w.judge.Acknowledged(h.judged); e != nil {
			w.plan.Baseline.AddAcknowledgement(e, reply)
		}
	}
}

// A shape is what the requests of one kind are likely to have in common.
type shape struct{ coarse, fine string }

// shapeOf describes text by its first words, such as a method and a path, and leaves out the words with digits, which
// tend to be identifiers. Of binary and encrypted data, only the size means anything.
func shapeOf(data []byte) shape {
	const sniffed, examined, maxWords, sizeStep = 16, 96, 4, 8
	isBinary := func(r rune) bool { return r > unicode.MaxASCII || !unicode.IsPrint(r) && !unicode.IsSpace(r) }
	if strings.ContainsFunc(string(data[:min(len(data), sniffed)]), isBinary) {
		return shape{fmt.Sprint(bits.Len(uint(len(data)))), fmt.Sprint(len(data) / sizeStep)}
	}
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	var words []string
	for word := range strings.FieldsFuncSeq(string(data[:min(len(data), examined)]), isSeparator) {
		if len(words) < maxWords && !strings.ContainsFunc(word, unicode.IsDigit) {
			words = append(words, word)
		}
	}
	if len(words) == 0 {
		return shape{}
	}
	return shape{words[0], strings.Join(words[1:], " ")}
}
