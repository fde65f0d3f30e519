// Package replicas_test tests a minimal controller, which keeps as many replicas running as the user wants.
package replicas_test

import (
	"fmt"
	"testing"

	"gyre/sim"
	"gyre/simtest"
)

// msg is the only message type: the user's scale command, the controller's query, its answer, and an update.
type msg struct {
	Kind   string // scale, ask, answer, set
	Wanted int
	Have   int
}

func (m msg) Canon(c *sim.Canon) {
	c.Str("", m.Kind)
	c.Int("wanted", int64(m.Wanted))
	c.Int("have", int64(m.Have))
}

// server knows how many replicas are wanted and how many run.
type server struct{ msg }

func (s *server) Step(_ sim.Time, in *sim.Input[msg], out *sim.Outbox[msg]) {
	switch in.Msg.Kind {
	case "scale":
		s.Wanted = in.Msg.Wanted
	case "set":
		s.Have = in.Msg.Have
	case "ask":
		out.Datagram(in.From, msg{"answer", s.Wanted, s.Have})
	}
}

// controller asks every second and starts or stops one replica at a time.
type controller struct{ server sim.NodeID }

func (n *controller) Step(_ sim.Time, in *sim.Input[msg], out *sim.Outbox[msg]) {
	switch m := in.Msg; {
	case in.Kind == sim.Boot, in.Kind == sim.Expire:
		out.Datagram(n.server, msg{Kind: "ask"})
		out.Arm(1, sim.Second)
	case m.Have < m.Wanted:
		out.Datagram(n.server, msg{Kind: "set", Have: m.Have + 1})
	case m.Have > m.Wanted:
		out.Datagram(n.server, msg{Kind: "set", Have: m.Have - 1})
	}
}

func (n *controller) Canon(*sim.Canon) {} // it has no state

func TestReplicas(t *testing.T) {
	config := simtest.Config{Seeds: 200, Immune: []string{"server"}}
	simtest.Test(t, config, func(b *simtest.Bed[msg]) {
		s, most := &server{}, 0
		id := b.AddHost("server", nil, func(uint32) sim.Node[msg] { return s })
		b.AddHost("controller", nil, func(uint32) sim.Node[msg] { return &controller{id} })
		b.Op("scale", 5, func(n int) {
			most = max(most, n)
			b.Command(id, msg{Kind: "scale", Wanted: n})
		})
		b.Always("never more than anybody wanted", func() error {
			if s.Have > most {
				return fmt.Errorf("%d replicas run, at most %d were wanted", s.Have, most)
			}
			return nil
		})
		b.Eventually("as many as wanted", func() error {
			if s.Have != s.Wanted {
				return fmt.Errorf("%d replicas run, %d are wanted", s.Have, s.Wanted)
			}
			return nil
		})
	})
}
