package world

import (
	"fmt"
	"strconv"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program/assertion"
	"gyre/internal/gosim/program/flow"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/protocol"
	"gyre/internal/redact"
	"gyre/internal/trace"
	"gyre/sim"
)

// Message is data that travels between programs, or an event that a program reports about itself.
type Message struct {
	Kind Kind
	Text string
	// Event is what the message stands for, or nil. Only a CauseObserver gets it.
	Event *flow.Event
}

// Kind is the kind of a message.
type Kind uint8

// The kinds of messages.
const (
	Records Kind = iota // over a connection, see overlay.Append; of a dial, its tag
	Output              // a line that the program printed
	Exit                // the program ended by itself: "exit status 1"
	Missing             // the program asked for something that is not simulated
	Signal              // the number of a signal for the program
	Packet              // a datagram: a tag as that of a dial, and the data
	Typed               // a line for the program's standard input
	Asserts             // what an assertion of the program came to, as Antithesis' SDK writes it

	// Only a CauseObserver gets these, and gets them in the place of the Records of connections, and of Packet.
	Decoded    // Event is sent to another process, and Text is its data
	Decrypted  // what an earlier message contained, which only its receiver could tell
	FileChange // what a program has done to a file
)

// Canon implements sim.Canonical.
func (m Message) Canon(c *sim.Canon) {
	c.Int("kind", int64(m.Kind))
	c.Str("text", m.Text)
}

// String renders the message for people.
func (m Message) String() string { return m.format(false) }

// format renders the message for the trace, with the whole payload or with its beginning, and without credentials.
func (m Message) format(whole bool) string {
	if isBinary := m.Kind == Records || m.Kind == Packet; !isBinary && (whole || m.Kind != Decoded) {
		m.Text = redact.Text(m.Text)
	}
	switch m.Kind {
	case Output:
		return "| " + cli.Printable(m.Text)
	case Exit, FileChange:
		return m.Text
	case Decrypted:
		return "decrypted: " + m.Text
	case Decoded:
		if !whole || m.Text == "" {
			return m.Event.Text
		}
		return m.Event.Text + ": " + strconv.QuoteToASCII(m.Text)
	case Asserts:
		if a := assertion.ParseRecord(m.Text); a != nil {
			return cli.Printable(a.String())
		}
		return cli.Printable(m.Text)
	case Missing:
		return NotSimulated + cli.Printable(m.Text)
	case Typed:
		return "typed " + m.Text
	case Signal:
		return "signal " + m.Text
	case Packet:
		payload := m.Text[overlay.TagSize:]
		return fmt.Sprintf("datagram of %d bytes%s", len(payload), excerpt([]byte(payload), whole))
	}
	// The remaining kind is traffic on a connection: list its control records, and sum up its data.
	words := []string{}
	for rest := []byte(m.Text); len(rest) >= overlay.HeaderSize; {
		kind, _, _, next := overlay.NextRecord(rest)
		rest = next
		switch kind {
		case overlay.Fin:
			words = append(words, "end")
		case overlay.Reset:
			words = append(words, "reset")
		case overlay.Open:
			words = append(words, "open")
		case overlay.Broken:
			words = append(words, "the connection is broken")
		case overlay.NoAnswer:
			words = append(words, "nobody answers")
		}
	}
	if data := m.data(); len(data) > 0 {
		words = append(words, fmt.Sprintf("%d bytes%s", len(data), excerpt(data, whole)))
	}
	return strings.Join(words, ", ")
}

// data returns the data of a connection that the records of the message have.
func (m Message) data() (data []byte) {
	for rest := []byte(m.Text); len(rest) >= overlay.HeaderSize; {
		kind, _, body, next := overlay.NextRecord(rest)
		if kind == overlay.Data {
			data = append(data, body...)
		}
		rest = next
	}
	return data
}

// excerpt returns a space followed by data, quoted. Unless whole is set, it abbreviates text and omits binary data.
func excerpt(data []byte, whole bool) string {
	if whole {
		return " " + strconv.QuoteToASCII(redact.Text(string(data)))
	}
	return protocol.Excerpt(data)
}

// appendInputRecords encodes an input from the simulator as the records that the program's runtime reads, and appends
// them to b. sender is the number of the sending machine. Inputs without a record, such as timers, leave b unchanged.
func appendInputRecords(b []byte, in *sim.Input[Message], sender uint32) []byte {
	conn := uint64(in.Conn)
	switch {
	case in.Kind == sim.Command && in.Msg.Kind == Records:
		return append(b, in.Msg.Text...)
	// A message without a connection is a datagram.
	case in.Kind == sim.Deliver && in.Conn == 0:
		return overlay.AppendRecord(b, overlay.Datagram, 0, overlay.Redirect(in.Msg.Text, sender))
	case in.Kind == sim.Deliver:
		return append(b, in.Msg.Text...)
	case in.Kind == sim.Up && in.Accepted:
		return overlay.AppendRecord(b, overlay.Accepted, conn, overlay.Redirect(in.Msg.Text, sender))
	case in.Kind == sim.Up:
		return overlay.AppendRecord(b, overlay.Up, conn, in.Msg.Text)
	// in.Network means that the network caused the event, and not the peer.
	case in.Kind == sim.Down && in.Network:
		return overlay.AppendRecord(b, overlay.Broken, conn, "")
	case in.Kind == sim.Down:
		return overlay.AppendRecord(b, overlay.Down, conn, "")
	case in.Kind == sim.DialFailed && in.Network:
		return overlay.AppendRecord(b, overlay.NoAnswer, conn, in.Msg.Text)
	case in.Kind == sim.DialFailed:
		return overlay.AppendRecord(b, overlay.Refused, conn, in.Msg.Text)
	}
	return b
}

// Whole is like Words, but shows payloads in full.
func Whole() trace.Words[Message] {
	w := Words()
	w.Reword = func(m *Message, _ string) string { return m.format(true) }
	return w
}

// Words returns the trace formatting for messages of programs. Payloads are abbreviated.
func Words() trace.Words[Message] {
	return trace.Words[Message]{
		Reword: func(m *Message, _ string) string { return m.String() },
		IsNoise: func(m *Message) bool {
			return m.Kind == Decoded && m.Event.Noise || m.Kind == Records && strings.TrimSpace(m.String()) == ""
		},
		IsSaved: func(m *Message) bool { return m.Kind == FileChange },
		Causes:  causesOf,
		Source:  sourceOf,
	}
}

// HideTraffic returns words for the plan's trace. In a cluster, most messages serve watches and commands to the control
// plane repeat the directives, so both count as noise, as files do. The line for each write stands in their place.
func HideTraffic(p *scenario.Plan, words trace.Words[Message]) trace.Words[Message] {
	if p.HasCluster() {
		words.IsNoise = func(m *Message) bool {
			return m.Kind == Records || m.Kind == Typed || m.Kind == Decoded || m.Kind == FileChange
		}
		words.CommandsMayBeNoise = true
	}
	return words
}

// NotSimulated precedes the name of the feature in the text of a Missing message.
const NotSimulated = "not simulated: "
