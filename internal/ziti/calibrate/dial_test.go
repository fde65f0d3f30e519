package calibrate

import (
	"testing"

	"gyre/model"
	"gyre/sim"
)

// A script that lets a controller in twice gives the router one connection, since it has dialed once.
func TestDialIsAnsweredOnce(t *testing.T) {
	b := newBench(routerConfig(suite{release: model.Ziti210}, model.Ziti210.Params(), 1), nil)
	b.onSend, b.onNote = func(sim.NodeID, model.Msg) {}, func(model.Msg) {}
	b.beforeStep, b.afterStep = func() {}, func() {}
	b.boot()
	b.establish(1)
	b.answerDial(1)
	if b.lastConn != 1 {
		t.Errorf("%d connections were made", b.lastConn)
	}
}
