// Package gossip is the design ziti-gossip: terminators spread as links do on the branch gossip-links of openziti/ziti
// (162150a4e), and not through the log. File names in comments are of that commit. README.md has the results.
//
// A router is the Owner of its terminators. It sends each change to one controller, whose Store passes it on to the
// others. Of two entries with one key the higher version wins, and a deleted entry stays for a while as a tombstone.
// Nothing is confirmed. Three things repair what was lost: a snapshot for each new peer, anti-entropy rounds in which
// controllers
// compare hashes, and digests, in which a controller lists what it has of a router. A controller sends a digest when
// the router connects, asks for it, or has sent canaries whose hash differs.
//
// Everything else is ziti-2.1.0: the log with its policies, the channels, and the two registries of a router. The Owner
// publishes what the registries have, and answers their requests in place of a controller.
//
// A canary is a router's heartbeat with a summary of its entries. Canaries that repeat the previous one are simulated
// only for a minute after something has happened, unless the setting "canaries" is "all". Timers count ticks, because
// Go's do not follow the wall clock. Only the epoch does.
//
// The example Gossip of [gyre/scenarios/play.Run] shows this package in a whole cluster.
package gossip

import "gyre/sim"

// Timers and limits of the branch.
const (
	ReapEvery   = 5 * sim.Minute  // a tombstone goes at the second run of the reaper (controller/network/link_gossip.go)
	RoundEvery  = 30 * sim.Second // between controllers
	CheckEvery  = 10 * sim.Second // a controller compares its entries with a canary (controller/handler_ctrl/canary.go)
	Suspicion   = 3               // checks in a row that lead to a digest
	Cooldown    = 6               // checks between two such digests
	canaryEvery = 5 * sim.Second  // router/canary.go

	refreshEvery               = 15 * sim.Second // a router looks at its controllers (router/gossip.go)
	staleCanaryLag             = 6               // canaries behind
	refreshesPerDigestRequest  = 4               // refreshes between two requests for digests
	digestRefreshesAfterChange = 12              // refreshes after a change in which it asks
)

// Pools returns the lanes of a Store: for messages of routers, and of peers (controller/config/config_network.go). What
// finds one full is lost.
func Pools(cost sim.Duration) []sim.Lane {
	return []sim.Lane{
		{Name: "gossip", Workers: 50, Queue: 1024, Min: cost / 10, Max: cost},
		{Name: "peers", Workers: 10, Queue: 1, Min: cost / 10, Max: cost},
	}
}
