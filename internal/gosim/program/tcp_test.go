package program

import (
	"testing"

	"gyre/harness"
	"gyre/internal/gosim/overlay"
	"gyre/sim"
)

// A half-open fault may come after the server has accepted a connection, but before the client's dial completes. The
// client's end must then start out as forgotten, with a keep-alive probe scheduled. This test needs no sandbox.
func TestHalfOpenIsRememberedUntilDialCompletes(t *testing.T) {
	const hit, later = sim.ConnID(7), sim.ConnID(8)
	w := &world{World: sim.New[Message](sim.Config{}), halfOpenConns: map[uint64]bool{}}
	w.timeline = harness.New(w, nil, harness.Cast{"server", "client"})
	server, client := &process{world: w, control: &overlay.Wire{}}, &process{world: w, control: &overlay.Wire{}}
	w.hosts = []*host{{proc: server}, {proc: client}}

	server.trackConnection(&sim.Input[Message]{Kind: sim.Up, Accepted: true, Conn: hit, From: 2})
	w.markHalfOpen(1, 2)
	client.trackConnection(&sim.Input[Message]{Kind: sim.Up, Conn: later, From: 1})
	if client.peer(uint64(later)).forgotten || !w.timeline.Over() {
		t.Error("the fault hit a connection that the server had not accepted yet")
	}
	client.trackConnection(&sim.Input[Message]{Kind: sim.Up, Conn: hit, From: 1})
	if !client.peer(uint64(hit)).forgotten {
		t.Error("the client's end of the connection is not half-open")
	}
	if w.timeline.Over() {
		t.Error("no keep-alive probe is scheduled, so an idle client would never notice")
	}
}
