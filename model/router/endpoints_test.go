package router

import (
	"testing"

	"gyre/model"
	"gyre/model/hosting/releases"
	"gyre/sim"
)

// After an upgrade to v1.3.0 or v1.3.1 a controller sends an empty list of controllers (ziti#2692). A router that
// believes the list also saves it, so that a restart does not help. Later routers ignore it.
func TestEmptyListOfControllersOutlastsARestart(t *testing.T) {
	for release, believes := range map[model.Release]bool{model.Ziti118: true, model.Ziti140: false} {
		before := newBench(t, config(release), releases.New)
		before.connect(1)
		before.deliver(1, model.Msg{Kind: model.CtrlAddresses, Flags: model.Full, Index: 2})
		if saved := len(before.saves) == 1; saved != believes {
			t.Errorf("release %d saves %v", release, before.saves)
		}

		w := newWorld(release, nil)
		w.run(t, 10*sim.Second)
		if n := w.rtr.registrations(); n != 1 {
			t.Fatalf("release %d: %d registrations before the restart", release, n)
		}
		w.Crash(w.id)
		w.Disk(w.id).Put(fileModel, slotNoEndpoints, model.Msg{Kind: model.Record})
		w.Start(w.id)
		w.Command(w.id, model.Msg{Kind: model.OpConnect, Peer: 1})
		w.run(t, 5*sim.Minute)
		if isCutOff := w.rtr.registrations() == 0; isCutOff != believes {
			t.Errorf("release %d has %d registrations after a restart with an empty list", release, w.rtr.registrations())
		}
	}
}
