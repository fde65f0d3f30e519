package calibrate

import (
	"testing"

	"gyre/model"
	"gyre/sim"
)

// A script that lets a controller in twice gives the router one connection, since it has dialed once.
func TestDialIsAnsweredOnce(t *testing.T) {
	b := quietBench()
	b.establish(1)
	b.answerDial(1)
	if b.lastConn != 1 {
		t.Errorf("%d connections were made", b.lastConn)
	}
}

// A dial that was refused, or whose controller was unregistered, cannot be answered afterwards.
func TestEndedDialIsNotAnswered(t *testing.T) {
	for _, c := range []struct {
		name            string
		end             func(*bench, sim.NodeID)
		conns, refusals int
	}{
		{"pending", func(*bench, sim.NodeID) {}, 1, 0},
		{"refused", (*bench).refuseDial, 0, 1},
		{"unregistered", (*bench).unregister, 0, 0},
	} {
		b, refusals := quietBench(), 0
		b.onRefusal = func(sim.NodeID) { refusals++ }
		b.step(sim.Input[model.Msg]{Kind: sim.Command, Msg: model.Msg{Kind: model.OpConnect, Peer: 1}})
		c.end(b, 1)
		b.answerDial(1)
		b.refuseDial(1)
		if int(b.lastConn) != c.conns || refusals != c.refusals {
			t.Errorf("%s: %d connections and %d refusals, want %d and %d", c.name, b.lastConn, refusals, c.conns, c.refusals)
		}
	}
}

func TestEndedConnectionCarriesNothing(t *testing.T) {
	for name, end := range map[string]func(*bench, sim.NodeID){
		"lost": (*bench).lose, "unregistered": (*bench).unregister,
	} {
		b := quietBench()
		b.establish(1)
		b.establish(2)
		conn := b.conn(1)
		end(b, 1)
		if b.acceptsDials[1] || b.Room(conn) != 0 || b.deliver(1, model.Msg{Kind: model.CtrlAddresses}) {
			t.Errorf("%s: the controller can still be reached", name)
		}
		if b.Room(b.conn(2)) != b.queueCapacity {
			t.Errorf("%s: the other controller cannot be reached", name)
		}
	}
}

func quietBench() *bench {
	b := newBench(routerConfig(suite{release: model.Ziti210}, model.Ziti210.Params(), 1), nil)
	b.onSend, b.onNote = func(sim.NodeID, model.Msg) {}, func(model.Msg) {}
	b.beforeStep, b.afterStep = func() {}, func() {}
	b.boot()
	return b
}
