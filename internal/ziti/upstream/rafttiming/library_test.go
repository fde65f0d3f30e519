package rafttiming

import (
	"io"
	"slices"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// A library is a cluster of three members that run hashicorp/raft.
type library struct {
	t *testing.T
	setup
	network   network
	members   [3]*raft.Raft
	stores    [3]*raft.InmemStore
	listeners [3]*listener
}

// runLibrary starts a cluster in virtual time, and returns what measure returns.
func runLibrary(t *testing.T, s setup, measure func(*library) float64) (result float64) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		c := &library{t: t, setup: s}
		c.network.listeners = map[raft.ServerAddress]*listener{}
		c.network.latency = s.latency
		for i := range c.members {
			c.start(i)
		}
		result = measure(c)
		for i := range c.members {
			c.crash(i)
		}
		time.Sleep(time.Minute) // The goroutines of the library end their backoffs.
	})
	return result
}

func (c *library) check(err error) {
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c *library) start(i int) {
	config := raft.DefaultConfig()
	config.LocalID, config.LogLevel = raft.ServerID(strconv.Itoa(i)), "off"
	config.HeartbeatTimeout, config.ElectionTimeout, config.LeaderLeaseTimeout = c.heartbeat, c.election, c.lease
	c.listeners[i] = c.network.listen(raft.ServerAddress(config.LocalID))
	// These are the arguments in OpenZiti's controller/raft/raft.go.
	transport := raft.NewNetworkTransport(c.listeners[i], 3, 10*time.Second, io.Discard)
	snapshots := raft.NewInmemSnapshotStore()
	if c.stores[i] == nil {
		c.stores[i] = raft.NewInmemStore()
		servers := []raft.Server{{ID: "0", Address: "0"}, {ID: "1", Address: "1"}, {ID: "2", Address: "2"}}
		c.check(raft.BootstrapCluster(config, c.stores[i], c.stores[i], snapshots, transport,
			raft.Configuration{Servers: servers}))
	}
	var err error
	c.members[i], err = raft.NewRaft(config, &raft.MockFSM{}, c.stores[i], c.stores[i], snapshots, transport)
	c.check(err)
}

func (c *library) crash(i int) {
	c.check(c.listeners[i].Close())
	stopped := c.members[i].Shutdown()
	go func() { _ = stopped.Error() }() // It closes the transport, and is always nil.
}

// leader returns a member that leads, or -1.
func (c *library) leader() int {
	return slices.IndexFunc(c.members[:], func(r *raft.Raft) bool { return r.State() == raft.Leader })
}

func (c *library) hasLeader() bool { return c.leader() >= 0 }

// secondsUntil waits for a condition.
func (c *library) secondsUntil(done func() bool) float64 {
	start := time.Now()
	for !done() {
		if time.Since(start) > patience {
			c.t.Fatal("the library makes no progress")
		}
		time.Sleep(c.lease / 50)
	}
	return time.Since(start).Seconds()
}

// warmUp waits until a leader has been in office for a while, and returns it.
func (c *library) warmUp() int {
	c.secondsUntil(c.hasLeader)
	time.Sleep(2*c.heartbeat + c.spread(2*c.heartbeat))
	c.secondsUntil(c.hasLeader)
	return c.leader()
}

func (c *library) timeToStepDown() float64 {
	c.warmUp()
	c.network.silent.Store(true)
	return c.secondsUntil(func() bool { return !c.hasLeader() })
}

func (c *library) timeToNewLeader() float64 {
	c.crash(c.warmUp())
	return c.secondsUntil(c.hasLeader)
}

func (c *library) timeBehind() float64 {
	leader := c.warmUp()
	follower := (leader + 1) % len(c.members)
	c.crash(follower)
	write := c.members[leader].Apply(nil, 0)
	time.Sleep(c.downtime())
	c.check(write.Error())
	c.start(follower)
	return c.secondsUntil(func() bool { return c.members[follower].AppliedIndex() >= write.Index() })
}

func (c *library) countLeaders() (leaders float64) {
	last := -1
	for start := time.Now(); time.Since(start) < c.watchTime(); time.Sleep(c.lease / 4) {
		now := c.leader()
		if now >= 0 && now != last {
			leaders++
		}
		last = now
	}
	return leaders
}
