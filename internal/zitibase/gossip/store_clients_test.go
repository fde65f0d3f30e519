package gossip

import (
	"testing"

	"gyre/model"
)

func TestSharedInstanceIDHidesTheSecondProgram(t *testing.T) {
	at := func(id model.TermID, index uint16) Entry {
		e := live(id, uint64(id))
		e.N = index
		return e
	}
	cfg := testConfig()
	cfg.Params.Design.Instances = model.InstancesShared
	c := newFakeController(cfg)
	// 1 and 5 are the router's own, 2 and 3 belong to one program, and 4 to another.
	c.change(at(1, 0), at(2, model.SDKIndex), at(3, model.SDKIndex), at(4, model.SDKIndex+1), at(5, 1))
	expect(t, "shown", c.shown(), "1@1 2@2 3@3 5@5")
}

func TestShownSelectsByServiceAndRouter(t *testing.T) {
	otherService, otherRouter := live(2, 2), live(3, 3)
	otherService.Service, otherRouter.Owner = web+1, rtr5
	c := newFakeController(testConfig())
	c.fromPeer(entriesMsg(model.GossipChange, []Entry{live(1, 1), otherService, otherRouter}))
	expect(t, "all", format(c.store.Shown(matchAll, matchAll)), "1@1 2@2 3@3")
	expect(t, "one service", format(c.store.Shown(web, matchAll)), "1@1 3@3")
	expect(t, "one router", format(c.store.Shown(matchAll, rtr4)), "1@1 2@2")
}

func TestRouterIsPresentByItsCanaryOnlyIfDesignSays(t *testing.T) {
	cfg := testConfig()
	cfg.Params.Design.Presence = model.PresenceGossip
	c := newFakeController(cfg)
	expect(t, "without a canary", c.store.Present(rtr4), false)
	c.canary(1, 1, summary{})
	expect(t, "with one", c.store.Present(rtr4), true)
	cfg.Params.Design.Presence = model.PresenceConnected
	expect(t, "with the other design", c.store.Present(rtr4), false)
}
