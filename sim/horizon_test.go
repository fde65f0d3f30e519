package sim

import (
	"testing"

	"gyre/internal/testkit/longtest"
)

// promises checks what Horizon says at each step.
type promises struct {
	t      *testing.T
	w      *World[rumour]
	until  [13]Time
	answer [13]Duration
	coming [13][]Arrival[rumour]
	told   int // messages of which it was known that they come
	long   int // promises that last for a while
}

func (p *promises) Event(Time, Outside) {}

// Input checks an input against the horizon that was last computed for its host: it must be an announced message,
// the host's own timer or task, or come after the horizon. It then computes the next horizon.
func (p *promises) Input(s Stamp, in *Input[rumour]) {
	next := p.coming[s.Node]
	switch {
	case in.Kind == Boot:
	case len(next) > 0 && in.Kind == Deliver && next[0] == (Arrival[rumour]{s.At, in.Conn, in.Msg}):
		p.told++
	case len(next) > 0 && next[0].At < s.At:
		p.t.Errorf("at %v, node %d has not had the message that was to come at %v", s.At, s.Node, next[0].At)
	case in.Kind == Expire, in.Kind == Work, in.Kind == Overflow: // the host's own
	default:
		if s.At < p.until[s.Node] {
			p.t.Errorf("at %v, node %d has an input of kind %d, and nothing was to come until %v", s.At, s.Node, in.Kind,
				p.until[s.Node])
		}
	}
	p.until[s.Node], p.answer[s.Node], p.coming[s.Node] = p.w.Horizon()
	if p.until[s.Node] > s.At.Add(5*Millisecond) {
		p.long++
	}
}

// Effect shortens the host's horizon when it sends something, since a reply may then arrive.
func (p *promises) Effect(s Stamp, e *Effect[rumour]) {
	if e.Kind == Close {
		p.coming[s.Node] = nil
	}
	switch {
	case e.Kind == Datagram && e.Peer == s.Node: // to itself
		p.until[s.Node] = 0
	case e.Kind == Send, e.Kind == Datagram, e.Kind == Dial, e.Kind == Close:
		p.until[s.Node] = min(p.until[s.Node], s.At.Add(p.answer[s.Node]))
	}
}

// Nothing reaches a host earlier than Horizon has said, whatever happens to hosts and links.
func TestNothingArrivesBeforeHorizon(t *testing.T) {
	slow := Link{Latency: 4 * Second, Jitter: 4 * Second} // longer than a dial may take
	for seed := Seed(1); seed <= longtest.Or[Seed](6, 50); seed++ {
		p := &promises{t: t}
		runWithFaults(t, Config{Seed: seed, Link: [...]Link{{}, slow}[seed%2]}, func(w *World[rumour]) {
			p.w = w
			w.Observe(p)
		})
		if p.long < 100 || p.told < 10 {
			t.Errorf("seed %d: only %d steps leave the host to itself for a while, and it knows of %d messages", seed, p.long,
				p.told)
		}
	}
}
