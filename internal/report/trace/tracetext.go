// Package trace renders a run as text: an observer that writes one line for each thing that happens.
//
//	5.214s  rtr1  < create-reply rtr1#1 web ok            from ctl1
//	5.214s  rtr1  ~ state rtr1#1 web establishing->established created
//
// The columns are the virtual time, the node, a mark that says what kind of thing it is (see Legend), the
// canonical line of the value, and the other end. Text costs much more than the run it shows, so runs are
// shown by playing them again.
package trace

import (
	"bufio"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"gyre/sim"
)

// Marks, one for each kind of line.
const (
	received = '<' // an input from another node, or a start
	changed  = '~' // a note: the node's state changed
	saved    = '=' // a record was written or erased
	sent     = '>' // a message, a dial, a hang-up, a reply
	refused  = 'x' // a message was not sent or a dial came to nothing
	outside  = '!' // a fault or a command from outside
	inner    = '.' // timers and tasks: the node's own clockwork
)

// Legend explains the marks in one line.
const Legend = "< received  > sent  ~ changed  = saved  x refused  ! from outside  . timers and tasks"

// Options select what is shown.
type Options struct {
	Names sim.Namer
	Hosts int          // number of hosts
	All   bool         // also show noise
	Inner bool         // also show saves, tasks, and timers that have an effect
	Nodes []sim.NodeID // only these nodes; empty is all
	From  sim.Time     // only from this time on
	To    sim.Time     // only up to this time; 0 is the end
	Match *regexp.Regexp
	Color bool
	Past  func() // is called when the run has passed To, so that it can be stopped

	// Lines gets each line instead of the writer, before it is laid out.
	Lines func(Line)
}

// Line is a line of the trace.
type Line struct {
	At   sim.Time
	Node sim.NodeID // 0: the world outside
	Mark byte       // one of Legend
	Text string
	Far  string // the other end
}

// Tracer is an observer of a run that writes it as lines. Call Flush at the end.
type Tracer[M sim.Canonical] struct {
	o      Options
	words  Words[M]
	w      *bufio.Writer
	err    error
	canon  *sim.Canon
	wide   int // length of the longest node name
	peers  map[end]sim.NodeID
	line   []byte
	expire func() // shows the timer that began the step, if the step has an effect

	Shown  uint64 // lines written
	Hidden uint64 // lines of noise left out between From and To
}

// Words says how the messages of a subject are shown. The zero value shows all messages in their canonical form.
type Words[M sim.Canonical] struct {
	Noise func(m *M) bool                // reports messages that are left out unless Options.All is set
	Plain func(m *M, text string) string // rewrites the canonical line of a message for people
	Asker string                         // what the trace calls the receiver of a reply; empty is its name
}

// end is one end of a connection.
type end struct {
	node sim.NodeID
	conn sim.ConnID
}

// Trace returns an observer that writes to w.
func Trace[M sim.Canonical](w io.Writer, o Options, words Words[M]) *Tracer[M] {
	t := &Tracer[M]{o: o, words: words, w: bufio.NewWriterSize(w, 1<<16), canon: sim.NewText(o.Names),
		peers: map[end]sim.NodeID{}}
	if t.o.To == 0 {
		t.o.To = sim.Never
	}
	for id := range o.Hosts {
		t.wide = max(t.wide, utf8.RuneCountInString(t.name(sim.NodeID(id+1))))
	}
	if t.words.Asker == "" {
		t.words.Asker = "whoever asked"
	}
	return t
}

// Flush writes buffered lines and returns the first error of writing.
func (t *Tracer[M]) Flush() error {
	if err := t.w.Flush(); t.err == nil {
		t.err = err
	}
	return t.err
}

// Input implements sim.Observer.
func (t *Tracer[M]) Input(s sim.Stamp, in *sim.Input[M]) {
	t.expire = nil
	switch in.Kind {
	case sim.Up:
		t.peers[end{s.Node, in.Conn}] = in.From
	case sim.Down:
		delete(t.peers, end{s.Node, in.Conn})
	}
	if !t.wanted(s.At, s.Node) { // text costs more than the run
		return
	}
	peer := t.name(in.From)
	switch in.Kind {
	case sim.Boot:
		t.show(s.At, s.Node, received, "boot life "+strconv.FormatUint(uint64(in.Life), 10), "")
	case sim.Deliver:
		t.message(s, received, in.Msg, "from "+peer)
	case sim.Command:
		t.show(s.At, s.Node, outside, t.text(in.Msg), "")
	case sim.Up:
		if in.Accepted {
			t.show(s.At, s.Node, received, "accepted", "from "+peer)
		} else {
			t.show(s.At, s.Node, received, "connected", "to "+peer)
		}
	case sim.Down:
		t.show(s.At, s.Node, received, "disconnected", "by "+peer)
	case sim.DialFailed:
		t.show(s.At, s.Node, refused, "dial failed", "to "+peer)
	case sim.Overflow:
		t.show(s.At, s.Node, refused, "lane full: "+t.text(in.Msg), "")
	case sim.Expire:
		text := "timer " + strconv.FormatUint(uint64(in.Timer), 10)
		if t.o.Inner && !t.o.All {
			t.expire = func() { t.show(s.At, s.Node, inner, text, "") }
			return
		}
		t.noise(s, inner, false, func() string { return text }, "")
	case sim.Work:
		t.noise(s, inner, true, func() string { return "done " + t.text(in.Msg) }, "")
	}
}

// Effect implements sim.Observer.
func (t *Tracer[M]) Effect(s sim.Stamp, e *sim.Effect[M]) {
	if e.Kind == sim.Close {
		defer delete(t.peers, end{s.Node, e.Conn})
	}
	if !t.wanted(s.At, s.Node) {
		return
	}
	switch e.Kind {
	case sim.Send, sim.Refused:
		t.send(s, e)
	case sim.Datagram:
		t.message(s, sent, e.Msg, "to "+t.name(e.Peer))
	case sim.Dial:
		t.show(s.At, s.Node, sent, "dial", "to "+t.name(e.Peer))
	case sim.Close:
		if far, open := t.peer(s.Node, e.Conn); open {
			t.show(s.At, s.Node, sent, "hang up", "to "+far)
		}
	case sim.Reply:
		t.show(s.At, s.Node, sent, t.text(e.Msg), "to "+t.words.Asker)
	case sim.Note:
		t.message(s, changed, e.Msg, "")
	case sim.Exit:
		text := "exit"
		if e.After >= 0 {
			text += ", back in " + e.After.String()
		}
		t.show(s.At, s.Node, outside, text, "")
	case sim.Save:
		t.noise(s, saved, true, func() string { return fmt.Sprintf("save %d/%d %s", e.File, e.Slot, t.text(e.Msg)) }, "")
	case sim.Erase:
		t.noise(s, saved, true, func() string { return fmt.Sprintf("erase %d/%d", e.File, e.Slot) }, "")
	case sim.Arm:
		t.noise(s, inner, false, func() string { return fmt.Sprintf("arm %d in %s", e.Timer, e.After) }, "")
	case sim.Disarm:
		t.noise(s, inner, false, func() string { return fmt.Sprintf("disarm %d", e.Timer) }, "")
	case sim.Defer:
		t.noise(s, inner, true, func() string { return "do " + t.text(e.Msg) }, "")
	}
}

// send shows a message over a connection, and whether it was sent.
func (t *Tracer[M]) send(s sim.Stamp, e *sim.Effect[M]) {
	far, open := t.peer(s.Node, e.Conn)
	switch {
	case !open: // perhaps hung up earlier in the same step
		t.message(s, refused, e.Msg, "connection closed")
	case e.Kind == sim.Refused:
		t.message(s, refused, e.Msg, "to "+far+", queue full")
	default:
		t.message(s, sent, e.Msg, "to "+far)
	}
}

// Event implements sim.Observer. It ignores starts and commands, because the input that follows says more.
func (t *Tracer[M]) Event(at sim.Time, e sim.Outside) {
	t.expire = nil
	switch e.Kind() {
	case sim.Started, sim.Restarted, sim.Commanded, sim.Invoked:
		return
	}
	far := ""
	if e.Peer != 0 {
		far = "to " + t.name(e.Peer)
	}
	t.show(at, e.Node, outside, e.Name+value(e), far)
}

// value renders the size of a fault, for faults that have one.
func value(e sim.Outside) string {
	switch {
	case e.Kind() == sim.CrashArmed:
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

// message shows a message or note unless it is noise.
func (t *Tracer[M]) message(s sim.Stamp, mark byte, m M, far string) {
	if t.words.Noise != nil && t.words.Noise(&m) {
		t.noise(s, mark, false, func() string { return t.text(m) }, far)
		return
	}
	t.show(s.At, s.Node, mark, t.text(m), far)
}

// noise handles a line that is shown only on request. own marks the internal work of a node. The line is shown if all
// lines are wanted, or if it is internal work and that is wanted. Otherwise it is counted. The text is rendered only if
// it is shown.
func (t *Tracer[M]) noise(s sim.Stamp, mark byte, own bool, text func() string, far string) {
	switch {
	case t.o.All || own && t.o.Inner:
		t.show(s.At, s.Node, mark, text(), far)
	case t.wanted(s.At, s.Node):
		t.Hidden++
	}
}

// wanted reports whether the window and the choice of nodes include a line.
func (t *Tracer[M]) wanted(at sim.Time, node sim.NodeID) bool {
	if at > t.o.To && t.o.Past != nil {
		t.o.Past()
	}
	return at >= t.o.From && at <= t.o.To && (len(t.o.Nodes) == 0 || slices.Contains(t.o.Nodes, node))
}

// text returns the line of a message.
func (t *Tracer[M]) text(m M) string {
	t.canon.Reset(0)
	m.Canon(t.canon)
	text := strings.TrimSpace(t.canon.Text())
	if t.words.Plain != nil {
		text = t.words.Plain(&m, text)
	}
	return text
}

func (t *Tracer[M]) name(id sim.NodeID) string { return t.o.Names.Name(sim.Nodes, uint64(uint32(id))) }

// Peer returns the other end of an open connection, or 0.
func (t *Tracer[M]) Peer(node sim.NodeID, conn sim.ConnID) sim.NodeID {
	return t.peers[end{node, conn}]
}

// peer names the other end of a connection, if this end is open.
func (t *Tracer[M]) peer(node sim.NodeID, conn sim.ConnID) (string, bool) {
	far, open := t.peers[end{node, conn}]
	return t.name(far), open
}

// Clock renders a time for a column: to the millisecond, with minutes and hours only where there are any.
func Clock(at sim.Time) string { return at.Clock() }
