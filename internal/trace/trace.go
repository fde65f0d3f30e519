// Package trace renders a run as text, with an observer that writes one line per event.
//
//	5.214s  rtr1  < create-reply rtr1#1 web ok            from ctl1
//	5.214s  rtr1  ~ state rtr1#1 web establishing->established created
//
// The columns are the virtual time, the node, a mark for the kind of event (see Legend), the canonical text of
// the value, and the peer. Formatting costs much more than simulating, so a run is traced by reproducing it.
package trace

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"iter"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"gyre/sim"
)

// Marks, one for each kind of line.
const (
	markReceived = '<' // an input from another node, or a start
	markChanged  = '~' // a note: the node's state changed
	markSaved    = '=' // a record was written or erased
	markSent     = '>' // a message, a dial, a hang-up, a reply
	markRefused  = 'x' // a message was not sent or a dial came to nothing
	markOutside  = '!' // a fault or a command from outside
	markInternal = '.' // a timer or a task inside the node
)

// Legend explains the marks in one line.
const Legend = "< received  > sent  ~ changed  = saved  x refused  ! from outside  . timers and tasks"

// Options select what is shown.
type Options struct {
	Names        sim.Namer
	Hosts        int          // number of hosts
	ShowNoise    bool         // also show noise
	ShowInternal bool         // also show saves, tasks, and timers that have an effect
	Nodes        []sim.NodeID // only these nodes; empty is all
	From         sim.Time     // only from this time on
	To           sim.Time     // only up to this time; 0 is the end
	Match        *regexp.Regexp
	Color        bool
	Stored       bool   // keep the words of Line, as the trace in a corpus file does; see Plain
	OnPastEnd    func() // is called when the run has passed To, so that it can be stopped

	// OnLine gets each line instead of the writer, before it is laid out.
	OnLine func(Line)
}

// Line is a line of the trace.
type Line struct {
	At   sim.Time
	Node sim.NodeID // 0: the world outside
	Mark byte       // one of Legend
	Text string
	Peer string // the other end
}

// Tracer is an observer of a run that writes it as lines. Call Flush at the end.
type Tracer[M sim.Canonical] struct {
	opts         Options
	words        Words[M]
	w            *bufio.Writer
	err          error
	canon        *sim.Canon
	nameWidth    int // length of the longest node name
	peers        map[connEnd]sim.NodeID
	line         []byte
	pendingTimer func() // shows the timer that began the step, if the step has an effect

	Shown  uint64 // lines written
	Hidden uint64 // lines of noise omitted between From and To
}

// Words says how the messages of a subject are shown. The zero value shows all messages in their canonical form.
type Words[M sim.Canonical] struct {
	IsNoise       func(m *M) bool                // reports messages that are omitted unless Options.ShowNoise is set
	Reword        func(m *M, text string) string // rewrites the canonical line of a message for people
	ReplyReceiver string                         // what the trace calls the receiver of a reply; empty is its name

	CommandsMayBeNoise bool            // IsNoise applies to commands from outside, too
	IsSaved            func(m *M) bool // reports notes that are about stored data

	// Causes is set by a subject that knows causes better than the kernel does, for which all effects of a step have one
	// cause. It yields the event that the message of an input or effect stands for, and then the causes of that one, from
	// the latest to the earliest. It yields nothing if the event is not known.
	Causes func(m *M) iter.Seq[Cause]
	Source func(m *M) string // the position in the user's code at which a message was sent, or ""

	Timer func(node sim.NodeID, in *sim.Input[M]) string // the words for a timer that fires, or "" for its number
}

// A Cause identifies an event in a chain of causes.
type Cause struct {
	ID   int
	Root uint32 // that of its sim.Outside, if it is an external event
}

// FollowsCauses reports whether the tracer's words need a run that keeps track of causes.
func (t *Tracer[M]) FollowsCauses() bool { return t.words.Causes != nil }

// connEnd is one end of a connection.
type connEnd struct {
	node sim.NodeID
	conn sim.ConnID
}

// Trace returns an observer that writes the trace of a run to w. The caller must call Flush when the run has
// ended.
func Trace[M sim.Canonical](w io.Writer, o Options, words Words[M]) *Tracer[M] {
	t := &Tracer[M]{opts: o, words: words, w: bufio.NewWriterSize(w, 1<<16), canon: sim.NewText(o.Names),
		peers: map[connEnd]sim.NodeID{}}
	t.opts.To = cmp.Or(t.opts.To, sim.Never)
	for id := range o.Hosts {
		t.nameWidth = max(t.nameWidth, utf8.RuneCountInString(t.name(sim.NodeID(id+1))))
	}
	t.words.ReplyReceiver = cmp.Or(t.words.ReplyReceiver, "whoever asked")
	return t
}

// Flush writes buffered lines and returns the first error of writing.
func (t *Tracer[M]) Flush() error {
	if err := t.w.Flush(); t.err == nil {
		t.err = err
	}
	return t.err
}

// Input implements sim.Observer. It writes the line for the input that starts a step. It tracks the peers of
// connections even outside the selected window, since later lines name them.
func (t *Tracer[M]) Input(s sim.Stamp, in *sim.Input[M]) {
	t.pendingTimer = nil
	switch in.Kind {
	case sim.Up:
		t.peers[connEnd{s.Node, in.Conn}] = in.From
	case sim.Down:
		delete(t.peers, connEnd{s.Node, in.Conn})
	}
	if !t.selected(s.At, s.Node) { // Return early, because formatting costs more than simulating.
		return
	}
	peer := t.name(in.From)
	switch in.Kind {
	case sim.Boot:
		t.writeLine(s.At, s.Node, markReceived, "boot life "+strconv.FormatUint(uint64(in.Life), 10), "")
	case sim.Deliver:
		t.writeMessage(s, markReceived, in.Msg, "from "+peer)
	case sim.Command:
		if t.words.CommandsMayBeNoise {
			t.writeMessage(s, markOutside, in.Msg, "")
		} else {
			t.writeLine(s.At, s.Node, markOutside, t.format(in.Msg), "")
		}
	case sim.Up:
		if in.Accepted {
			t.writeLine(s.At, s.Node, markReceived, "accepted", "from "+peer)
		} else {
			t.writeLine(s.At, s.Node, markReceived, "connected", "to "+peer)
		}
	case sim.Down:
		t.writeLine(s.At, s.Node, markReceived, "disconnected", "by "+peer)
	case sim.DialFailed:
		t.writeLine(s.At, s.Node, markRefused, "dial failed", "to "+peer)
	// The node's queue of tasks (its lane) had no room for this one.
	case sim.Overflow:
		t.writeLine(s.At, s.Node, markRefused, "lane full: "+t.format(in.Msg), "")
	case sim.Expire:
		text := "timer " + strconv.FormatUint(uint64(in.Timer), 10)
		if t.words.Timer != nil {
			text = cmp.Or(t.words.Timer(s.Node, in), text)
		}
		// Hold the line back, so that the timer is shown only if its step has a visible effect.
		if t.opts.ShowInternal && !t.opts.ShowNoise {
			t.pendingTimer = func() { t.writeLine(s.At, s.Node, markInternal, text, "") }
			return
		}
		t.writeNoise(s, markInternal, chatter, func() string { return text }, "")
	case sim.Work:
		t.writeNoise(s, markInternal, internalWork, func() string { return "done " + t.format(in.Msg) }, "")
	}
}

// Effect implements sim.Observer. It writes the line for one effect of a step. Storage, timers and tasks are
// noise, which is hidden by default.
func (t *Tracer[M]) Effect(s sim.Stamp, e *sim.Effect[M]) {
	// Forget the peer only after the line below has named it.
	if e.Kind == sim.Close {
		defer delete(t.peers, connEnd{s.Node, e.Conn})
	}
	if !t.selected(s.At, s.Node) {
		return
	}
	switch e.Kind {
	case sim.Send, sim.Refused:
		t.writeSend(s, e)
	case sim.Datagram:
		t.writeMessage(s, markSent, e.Msg, "to "+t.name(e.Peer))
	case sim.Dial:
		t.writeLine(s.At, s.Node, markSent, "dial", "to "+t.name(e.Peer))
	case sim.Close:
		if peer, open := t.peerName(s.Node, e.Conn); open {
			t.writeLine(s.At, s.Node, markSent, "hang up", "to "+peer)
		}
	case sim.Reply:
		t.writeLine(s.At, s.Node, markSent, t.format(e.Msg), "to "+t.words.ReplyReceiver)
	case sim.Note:
		mark := byte(markChanged)
		if t.words.IsSaved != nil && t.words.IsSaved(&e.Msg) {
			mark = markSaved
		}
		t.writeMessage(s, mark, e.Msg, "")
	case sim.Exit:
		text := "exit"
		if restarts := e.After >= 0; restarts {
			text += ", back in " + e.After.String()
		}
		t.writeLine(s.At, s.Node, markOutside, text, "")
	case sim.Save:
		text := func() string { return fmt.Sprintf("save %d/%d %s", e.File, e.Slot, t.format(e.Msg)) }
		t.writeNoise(s, markSaved, internalWork, text, "")
	case sim.Erase:
		t.writeNoise(s, markSaved, internalWork, func() string { return fmt.Sprintf("erase %d/%d", e.File, e.Slot) }, "")
	case sim.Arm:
		t.writeNoise(s, markInternal, chatter, func() string { return fmt.Sprintf("arm %d in %s", e.Timer, e.After) }, "")
	case sim.Disarm:
		t.writeNoise(s, markInternal, chatter, func() string { return fmt.Sprintf("disarm %d", e.Timer) }, "")
	case sim.Defer:
		t.writeNoise(s, markInternal, internalWork, func() string { return "do " + t.format(e.Msg) }, "")
	}
}

// writeSend writes the line for a message on a connection. It marks the message as refused if the connection is
// closed or its queue is full.
func (t *Tracer[M]) writeSend(s sim.Stamp, e *sim.Effect[M]) {
	peer, open := t.peerName(s.Node, e.Conn)
	switch {
	case !open: // perhaps hung up earlier in the same step
		t.writeMessage(s, markRefused, e.Msg, "connection closed")
	case e.Kind == sim.Refused:
		t.writeMessage(s, markRefused, e.Msg, "to "+peer+", queue full")
	default:
		t.writeMessage(s, markSent, e.Msg, "to "+peer)
	}
}

// Event implements sim.Observer. It writes the line for an external event, such as an injected fault. It skips
// starts and commands, because the input that follows them is more informative.
func (t *Tracer[M]) Event(at sim.Time, e sim.Outside) {
	t.pendingTimer = nil
	switch e.Kind() {
	case sim.Started, sim.Restarted, sim.Commanded, sim.Invoked:
		return
	}
	peer := ""
	if e.Peer != 0 {
		peer = "to " + t.name(e.Peer)
	}
	t.writeLine(at, e.Node, markOutside, FaultText(e), peer)
}

// FaultText describes an external event without its hosts, such as "slow by=2s".
func FaultText(e sim.Outside) string { return e.Name + faultArgument(e) }

// faultArgument formats the parameter of a fault for the trace, such as " by=2s" for a slow link or a skewed clock. A
// duration of 0 ends such a fault. The result is "" for faults without a parameter.
func faultArgument(e sim.Outside) string {
	switch {
	case e.Kind() == sim.CrashArmed: // The node will crash after this many effects.
		return fmt.Sprintf(" effects=%d", e.Count)
	case e.Kind() == sim.Overloaded:
		return fmt.Sprintf(" x=%d", e.Count)
	case e.Kind() != sim.LinkSlowed && e.Kind() != sim.Skewed:
		return ""
	case e.Span == 0:
		return " off"
	default:
		return " by=" + e.Span.String()
	}
}

// writeMessage writes the line for a message or note, and treats it as noise if Words.IsNoise says so.
func (t *Tracer[M]) writeMessage(s sim.Stamp, mark byte, m M, peer string) {
	if t.words.IsNoise != nil && t.words.IsNoise(&m) {
		t.writeNoise(s, mark, chatter, func() string { return t.format(m) }, peer)
		return
	}
	t.writeLine(s.At, s.Node, mark, t.format(m), peer)
}

// A noiseKind says which option shows a line that is hidden by default.
type noiseKind int

const (
	chatter      noiseKind = iota // shown with Options.ShowNoise
	internalWork                  // also shown with Options.ShowInternal
)

// writeNoise handles a line that is hidden by default. It is written with Options.ShowNoise, or with
// Options.ShowInternal if it is the node's internal work, and otherwise only counted. text is called only if the line
// is written.
func (t *Tracer[M]) writeNoise(s sim.Stamp, mark byte, kind noiseKind, text func() string, peer string) {
	switch {
	case t.opts.ShowNoise || kind == internalWork && t.opts.ShowInternal:
		t.writeLine(s.At, s.Node, mark, text(), peer)
	case t.selected(s.At, s.Node):
		t.Hidden++
	}
}

// selected reports whether the time window and the node filter include a line. It calls Options.OnPastEnd once the run
// is beyond the window.
func (t *Tracer[M]) selected(at sim.Time, node sim.NodeID) bool {
	if at > t.opts.To && t.opts.OnPastEnd != nil {
		t.opts.OnPastEnd()
	}
	inWindow := at >= t.opts.From && at <= t.opts.To
	return inWindow && (len(t.opts.Nodes) == 0 || slices.Contains(t.opts.Nodes, node))
}

// format returns the text of a message for the trace.
func (t *Tracer[M]) format(m M) string {
	t.canon.Reset(0)
	m.Canon(t.canon)
	text := strings.TrimSpace(t.canon.Text())
	if t.words.Reword != nil {
		text = t.words.Reword(&m, text)
	}
	return text
}

func (t *Tracer[M]) name(id sim.NodeID) string {
	return t.opts.Names.Name(sim.Nodes, uint64(uint32(id)))
}

// Peer returns the other end of an open connection, or 0.
func (t *Tracer[M]) Peer(node sim.NodeID, conn sim.ConnID) sim.NodeID {
	return t.peers[connEnd{node, conn}]
}

// peerName names the other end of a connection, if this end is open.
func (t *Tracer[M]) peerName(node sim.NodeID, conn sim.ConnID) (string, bool) {
	peer, open := t.peers[connEnd{node, conn}]
	return t.name(peer), open
}

// Clock renders a time for a column: to the millisecond, with minutes and hours only where there are any.
func Clock(at sim.Time) string { return at.Clock() }
