package world

import (
	"fmt"
	"strings"

	"gyre/internal/display"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/sim"
)

// A Runner runs a plan with some observers.
type Runner func(*scenario.Plan, ...sim.Observer[Message]) (*expect.Outcome, error)

// maxLogSize bounds the memory of a RunLog, in bytes. Later events are not compared.
const maxLogSize = 256 << 20

// The words for the kinds of events that programs have.
var (
	inputWords = map[sim.InputKind]string{
		sim.Boot: "starts", sim.Deliver: "receives", sim.Expire: "wakes up", sim.Command: "is told", sim.Up: "connects",
		sim.Down: "loses a connection", sim.DialFailed: "fails to connect",
	}
	effectWords = map[sim.EffectKind]string{
		sim.Send: "sends", sim.Datagram: "sends", sim.Dial: "dials", sim.Close: "closes a connection",
		sim.Arm: "sets a timer", sim.Disarm: "stops its timer", sim.Note: "reports", sim.Exit: "exits",
		sim.Refused: "fails to send",
	}
)

// A RunLog is an observer that remembers the events of a run, so that a later run can be compared with it. The cause of
// nondeterminism may not come back, so the very run that differed must have been logged. The zero value is empty.
type RunLog struct {
	events []loggedEvent
	first  *RunLog      // what to compare with; nil in the log of a first run
	count  int          // of the events logged or compared
	size   int          // of these events
	differ *loggedEvent // the first event that differs from that of first
}

// A loggedEvent is an input or an effect of a program.
type loggedEvent struct {
	at         sim.Time
	node, from sim.NodeID
	what       string
	msg        Message
}

// Input implements sim.Observer.
func (l *RunLog) Input(s sim.Stamp, in *sim.Input[Message]) {
	l.add(loggedEvent{s.At, s.Node, in.From, inputWords[in.Kind], in.Msg})
}

// Effect implements sim.Observer.
func (l *RunLog) Effect(s sim.Stamp, e *sim.Effect[Message]) {
	what := effectWords[e.Kind]
	if e.Kind == sim.Arm {
		what += " for " + display.Time(e.After)
	}
	l.add(loggedEvent{s.At, s.Node, 0, what, e.Msg})
}

// Event implements sim.Observer.
func (*RunLog) Event(sim.Time, sim.Outside) {}

// add appends an event to the log of a first run. In the log of a second run it compares the event with the one at the
// same position in the first, and keeps only the earliest that differs.
func (l *RunLog) add(e loggedEvent) {
	switch {
	case l.differ != nil || l.size > maxLogSize: // a difference is known, or the log is full
		return
	case l.first == nil: // this is the log of the first run
		l.events = append(l.events, e)
	case l.count == len(l.first.events) || l.first.events[l.count] != e:
		l.differ = &e
		return
	}
	const overhead = 100 // bytes of a loggedEvent, roughly
	l.count++
	l.size += overhead + len(e.msg.Text)
}

func (e *loggedEvent) format(hosts harness.Cast) string {
	if e == nil {
		return "(the run has ended)"
	}
	what, payload := e.what, e.msg.format(true)
	if e.from != 0 {
		what += " (" + hosts.HostName(e.from) + ")"
	}
	return strings.TrimSpace(fmt.Sprintf("%s %s %s %s", display.Time(e.at), hosts.HostName(e.node), what, payload))
}

// Again checks determinism by running p a second time. l is the log of the first run, and first is its outcome. It
// returns "" if the digests of the two runs match, and otherwise describes the first event in which they differ.
func (l *RunLog) Again(run Runner, p *scenario.Plan, first *expect.Outcome,
	observers ...sim.Observer[Message],
) (string, error) {
	secondLog := &RunLog{first: l} // it compares each event with the one in l
	second, err := run(p, append(observers, secondLog)...)
	if err != nil || second.Digest == first.Digest {
		return "", err
	}

	// Find the event that follows the common ones in each run. It is nil if the run's log ends there.
	common := secondLog.count
	var inFirst *loggedEvent
	if common < len(l.events) {
		inFirst = &l.events[common]
	}
	inSecond := secondLog.differ
	if inFirst == nil && inSecond == nil {
		return fmt.Sprintf("  the first %d events of the hosts' main programs are the same;\n"+
			"  the difference comes later, or is in a child process or in the schedule of goroutines", common), nil
	}
	d := harness.Difference{One: inFirst.format(p.Cast()), Other: inSecond.format(p.Cast())}
	return fmt.Sprintf("%s\n  The %d events before are the same.", &d, common), nil
}
