package gossip

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"gyre/model"
	"gyre/sim"
)

// The store under test is that of ctl1, and the owner that of rtr4.
const (
	ctl1 sim.NodeID = iota + 1
	ctl2
	ctl3
	rtr4
	rtr5
)

const web model.ServiceID = 1

func testConfig() *model.Config {
	return &model.Config{Release: model.ZitiGossip, Params: model.DefaultParams(), Seed: 7,
		Controllers: []sim.NodeID{ctl1, ctl2, ctl3}, Routers: []sim.NodeID{rtr4, rtr5}}
}

// live returns an entry of rtr4 in epoch 1.
func live(id model.TermID, version uint64) Entry {
	return Entry{Term: id, Version: version, Epoch: 1, Owner: rtr4, Service: web}
}

func dead(id model.TermID, version uint64) Entry {
	e := live(id, version)
	e.Dead = true
	return e
}

// format writes entries as id@version, with a minus before a tombstone.
func format(list []Entry) string {
	var words []string
	for _, e := range list {
		word := fmt.Sprintf("%d@%d", e.Term, e.Version)
		if e.Dead {
			word = "-" + word
		}
		words = append(words, word)
	}
	return strings.Join(words, " ")
}

func expect[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %#v, want %#v", what, got, want)
	}
}

// mailbox records the messages sent to each node.
type mailbox map[sim.NodeID][]model.Msg

// take removes and returns the messages of one kind to one node.
func (b mailbox) take(to sim.NodeID, kind model.Kind) []model.Msg {
	var taken []model.Msg
	b[to] = slices.DeleteFunc(b[to], func(m model.Msg) bool {
		if m.Kind == kind {
			taken = append(taken, m)
		}
		return m.Kind == kind
	})
	return taken
}

// entries is like take, but formats the entries of each message in brackets.
func (b mailbox) entries(to sim.NodeID, kind model.Kind) string {
	var text string
	for _, m := range b.take(to, kind) {
		text += "[" + format(body[*Entries](&m).List) + "]"
	}
	return text
}

// fakeController runs a Store that has the peer ctl2.
type fakeController struct {
	store           *Store
	sent            mailbox
	unknown, denied bool // what the policies say of every entry
	drained         model.TermID
}

func newFakeController(cfg *model.Config) *fakeController {
	c := &fakeController{sent: mailbox{}}
	c.store = NewStore(cfg, ctl1, 1, cfg.Seed.Stream("store"), c)
	return c
}

func (c *fakeController) Peers() []sim.NodeID             { return []sim.NodeID{ctl2} }
func (c *fakeController) Send(to sim.NodeID, m model.Msg) { c.sent[to] = append(c.sent[to], m) }
func (c *fakeController) Arm(uint32, sim.Duration)        {}
func (c *fakeController) Note(model.Msg)                  {}
func (c *fakeController) Policy(*Entry) (bool, bool)      { return !c.unknown, !c.denied }
func (c *fakeController) Drained(id model.TermID) bool    { return id == c.drained }

func (c *fakeController) fromRouter(m model.Msg) { c.store.FromRouter(rtr4, &m) }
func (c *fakeController) fromPeer(m model.Msg)   { c.store.FromPeer(ctl2, &m) }
func (c *fakeController) change(list ...Entry)   { c.fromRouter(entriesMsg(model.GossipChange, list)) }
func (c *fakeController) stored() string         { return format(c.store.stateOf(rtr4).appendTo(nil)) }
func (c *fakeController) shown() string          { return format(c.store.Shown(web, 0)) }

// canary delivers a canary of rtr4.
func (c *fakeController) canary(number, epoch uint64, s summary) {
	c.fromRouter(model.Msg{Kind: model.Canary, Body: &canaries{[]canary{{rtr4, number, epoch, s}}}})
}

// checksUntilDigest runs staleness checks until rtr4 gets a digest. It returns their number, or 0 if none comes.
func (c *fakeController) checksUntilDigest() int {
	c.sent.take(rtr4, model.Digest)
	for n := 1; n <= 3*Cooldown; n++ {
		c.store.Expire(CheckTimer)
		if len(c.sent.take(rtr4, model.Digest)) > 0 {
			return n
		}
	}
	return 0
}

func TestStoreKeepsHighestVersionAndForwardsOnlyNews(t *testing.T) {
	c := newFakeController(testConfig())
	c.change(live(1, 5), live(2, 6))
	c.change(dead(1, 5), live(2, 4))
	c.change(live(1, 3), dead(2, 7))
	c.fromPeer(entriesMsg(model.GossipChange, []Entry{live(3, 8)}))
	expect(t, "stored", c.stored(), "1@5 -2@7 3@8")
	expect(t, "shown", c.shown(), "1@5 3@8")
	expect(t, "forwarded", c.sent.entries(ctl2, model.GossipChange), "[1@5 2@6][-2@7]")
}

func TestTombstoneIsReapedAtSecondRun(t *testing.T) {
	for mends, want := range map[model.Mends]string{0: "1@1 -2@2", model.MendReap: "1@1"} {
		cfg := testConfig()
		cfg.Params.Design.Mends = mends
		c := newFakeController(cfg)
		c.change(live(1, 1), dead(2, 2))
		c.store.Expire(reapTimer)
		expect(t, "after one run", c.stored(), "1@1 -2@2")
		c.store.Expire(reapTimer)
		expect(t, "after two runs", c.stored(), "1@1")
		c.fromPeer(entriesMsg(model.GossipRepair, []Entry{dead(2, 2)}))
		expect(t, "after a repair, fixes "+mends.String(), c.stored(), want)
	}
}

func TestAntiEntropyRepairsOnlyRoutersThatDiffer(t *testing.T) {
	a, b := newFakeController(testConfig()), newFakeController(testConfig())
	same := Entry{Term: 9, Version: 1, Owner: rtr5, Service: web}
	a.change(live(1, 1), same)
	b.change(dead(1, 2), live(2, 3), same)
	for _, want := range []string{"[-1@2 2@3]", ""} {
		a.store.Expire(roundTimer)
		b.fromPeer(a.sent.take(ctl2, model.GossipRound)[0])
		for _, m := range b.sent[ctl2] {
			if m.Kind == model.GossipRepair {
				a.fromPeer(m)
			}
		}
		expect(t, "repair", b.sent.entries(ctl2, model.GossipRepair), want)
	}
}

func TestNewPeerGetsEntriesAndCanaries(t *testing.T) {
	c := newFakeController(testConfig())
	c.store.PeerUp(ctl3)
	expect(t, "messages of an empty store", len(c.sent[ctl3]), 0)
	c.change(live(1, 1), dead(2, 2))
	c.canary(10, 1, summary{})
	c.store.PeerUp(ctl3)
	peer := newFakeController(testConfig())
	for _, m := range c.sent[ctl3] {
		peer.fromPeer(m)
	}
	expect(t, "entries", peer.stored(), "1@1 -2@2")
	expect(t, "knows rtr4", peer.store.Knows(rtr4), true)
	expect(t, "knows rtr5", peer.store.Knows(rtr5), false)
}

func TestStalenessCheckSendsDigestAfterRepeatedMismatch(t *testing.T) {
	e := live(1, 1)
	for _, tc := range []struct {
		name        string
		router      summary
		first, next int
	}{
		{"in step", summary{count: 1, hash: e.hashValue(), maxVersion: 1}, 0, 0},
		{"hash differs", summary{count: 1, hash: 99, maxVersion: 1}, Suspicion, Cooldown},
		{"router has sent more", summary{count: 1, hash: e.hashValue(), maxVersion: 2}, Suspicion, 0},
	} {
		c := newFakeController(testConfig())
		c.store.RouterUp(rtr4, 1)
		c.change(e)
		c.canary(10, 1, tc.router)
		expect(t, tc.name+": checks until the first digest", c.checksUntilDigest(), tc.first)
		expect(t, tc.name+": checks until the next", c.checksUntilDigest(), tc.next)
	}
}

func TestStalenessCheckLastsForOneConnection(t *testing.T) {
	c := newFakeController(testConfig())
	c.store.RouterUp(rtr4, 1)
	c.canary(10, 1, summary{count: 1, hash: 99})
	expect(t, "first connection", c.checksUntilDigest(), Suspicion)
	c.store.RouterUp(rtr4, 1)
	expect(t, "after a hello during the cooldown", c.checksUntilDigest(), Suspicion)
	c.store.RouterDown(rtr4)
	expect(t, "after a disconnect", c.checksUntilDigest(), 0)
}

func TestHelloOfNewEpochDeletesOlderEntries(t *testing.T) {
	digests := map[string]bool{}
	for seed := range sim.Seed(16) {
		cfg := testConfig()
		cfg.Seed = seed
		c := newFakeController(cfg)
		current := live(2, 2)
		current.Epoch = 3
		c.canary(10, 2, summary{})
		c.change(live(1, 1), current)
		c.store.RouterUp(rtr4, 2)
		expect(t, "after a hello with the known epoch", c.shown(), "1@1 2@2")
		expect(t, "its digest", c.sent.entries(rtr4, model.Digest), "[1@1 2@2]")
		c.store.RouterUp(rtr4, 3)
		expect(t, "after a hello with a new epoch", c.stored(), "-1@11 2@2")
		digests[c.sent.entries(rtr4, model.Digest)] = true
	}
	// The digest races with the deletes, and does not mark tombstones.
	expect(t, "digests", fmt.Sprint(digests), "map[[1@1 2@2]:true [1@11 2@2]:true]")
}

func TestCanaryOfNewEpochDeletesOlderEntries(t *testing.T) {
	for mends, want := range map[model.Mends]string{0: "", model.MendSpare: "1@1"} {
		cfg := testConfig()
		cfg.Params.Design.Mends = mends
		c := newFakeController(cfg)
		c.change(live(1, 1))
		c.canary(10, 1, summary{})
		c.canary(10, 2, summary{})
		expect(t, "after a canary that is not newer", c.shown(), "1@1")
		c.canary(11, 2, summary{})
		expect(t, "shown, fixes "+mends.String(), c.shown(), want)
		expect(t, "canaries forwarded", len(c.sent.take(ctl2, model.Canary)), 2)
	}
}

func TestOnlySingleControllerDeletesOnDisconnect(t *testing.T) {
	for controllers, want := range map[int]string{1: "", 3: "1@1"} {
		cfg := testConfig()
		cfg.Controllers = cfg.Controllers[:controllers]
		c := newFakeController(cfg)
		c.change(live(1, 1))
		c.store.RouterDown(rtr4)
		expect(t, "after a connection without a hello", c.shown(), "1@1")
		c.store.RouterUp(rtr4, 1)
		c.store.RouterDown(rtr4)
		expect(t, fmt.Sprint(controllers, " controllers"), c.shown(), want)
	}
}

func TestDigestRequestIsAnsweredOnlyIfHashDiffers(t *testing.T) {
	cfg := testConfig()
	cfg.Params.Design.Mends = model.MendMarks
	c, e := newFakeController(cfg), live(1, 1)
	c.change(e, dead(2, 2))
	c.fromRouter(model.Msg{Kind: model.DigestRequest, Aux: e.hashValue()})
	expect(t, "same hash", c.sent.entries(rtr4, model.Digest), "")
	c.fromRouter(model.Msg{Kind: model.DigestRequest})
	expect(t, "other hash", c.sent.entries(rtr4, model.Digest), "[1@1 -2@2]")
}

func TestStoreConfirmsOnlyLiveEntries(t *testing.T) {
	for told, want := range map[model.Choice]string{
		model.ToldSent: "", model.ToldStored: "[1@1]", model.ToldAll: "[1@1]",
	} {
		cfg := testConfig()
		cfg.Params.Design.Told = told
		c := newFakeController(cfg)
		c.change(dead(2, 9))
		c.change(live(1, 1), live(2, 2), dead(3, 3))
		expect(t, string(told), c.sent.entries(rtr4, model.GossipStored), want)
	}
}

func TestVisibilityFollowsPoliciesAsDesignSays(t *testing.T) {
	for _, tc := range []struct {
		setting, choice string
		unknown, denied bool // when the entry arrives; afterwards the policies allow it
		before, after   string
	}{
		{"unknown", "ignore", true, false, "", ""},
		{"unknown", "keep", true, false, "", "1@1"},
		{"allowed", "router", false, true, "1@1", "1@1"},
		{"allowed", "controller", false, true, "", ""},
		{"allowed", "read", false, true, "", "1@1"},
	} {
		cfg := testConfig()
		if err := cfg.Params.Set(tc.setting, tc.choice); err != nil {
			t.Fatal(err)
		}
		c := newFakeController(cfg)
		c.unknown, c.denied = tc.unknown, tc.denied
		c.change(live(1, 1))
		c.unknown, c.denied = false, false
		c.store.Review(web + 1)
		expect(t, tc.choice+": on arrival", c.shown(), tc.before)
		c.store.Review(web)
		expect(t, tc.choice+": after the policies have changed", c.shown(), tc.after)
	}
}

func TestDrainedEntryIsShownLast(t *testing.T) {
	c := newFakeController(testConfig())
	c.change(live(1, 1), live(2, 2))
	c.drained = 1
	c.store.Review(0)
	expect(t, "shown", c.shown(), "2@2 1@1")

	list := []Entry{live(2, 2)}
	expect(t, "drain at a disconnected router", c.store.AskToDrain(list), model.NoChannel)
	c.store.RouterUp(rtr4, 1)
	expect(t, "drain at a connected router", c.store.AskToDrain(list), model.OK)
	expect(t, "sent", c.sent.entries(rtr4, model.GossipDrain), "[2@2]")
}

func TestDeleteFollowsDesign(t *testing.T) {
	for choice, want := range map[model.Choice][2]string{ // what is stored, and the digest
		model.DeleteTombstone: {"-1@2", ""},
		model.DeleteAsk:       {"1@1", "[1@1]"},
		model.DeleteRefuse:    {"1@1", ""},
	} {
		cfg := testConfig()
		cfg.Params.Design.Delete = choice
		c := newFakeController(cfg)
		c.store.RouterUp(rtr4, 1)
		clear(c.sent)
		c.change(live(1, 1))
		c.store.Delete(live(1, 1), model.ByOperator)
		expect(t, string(choice), [2]string{c.stored(), c.sent.entries(rtr4, model.Digest)}, want)
	}
}
