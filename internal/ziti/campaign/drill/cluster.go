package drill

import (
	"fmt"
	"strings"

	"gyre/sim"
)

// A cluster is the header of a drill.
type cluster struct {
	has                            feature
	controllers, routers, programs int
	webTerminators, services       int
	latency                        sim.Duration
	client                         string
}

// drawCluster draws a cluster that has at least the given features.
func drawCluster(s Source, needs feature) cluster {
	c := cluster{
		has:         needs | pick(s, "extra", 0, 0, 0, 0, legacy, legacy, shortQueue, smallWindow),
		controllers: pick(s, "controllers", 1, 1, 2, 3, 3, 3, 3, 5), routers: pick(s, "routers", 1, 2),
		programs: pick(s, "programs", 0, 0, 1, 2), webTerminators: pick(s, "terminators", 1, 1, 1, 3),
		services: pick(s, "services", 0, 0, 0, 0, 3, 3, 20, 60),
		latency:  pick[sim.Duration](s, "latency", 10, 10, 50, 100) * sim.Millisecond,
		client:   pick(s, "client", "sdk-golang", "ziti-edge-tunnel", "ziti-tunnel", "sdk-golang-1.5.3"),
	}
	c.provide(needs)
	return c
}

// provide changes the cluster so that it has the given features.
func (c *cluster) provide(needs feature) {
	atLeast := func(f feature, n *int, least int) {
		if needs&f != 0 {
			*n = max(*n, least)
		}
	}
	if needs&oneController != 0 {
		c.controllers = 1
	}
	atLeast(crowd, &c.programs, 60)
	atLeast(peers|ledByCtl3, &c.controllers, 3)
	atLeast(twoRouters, &c.routers, 2)
	atLeast(programs, &c.programs, 1)
	atLeast(services, &c.services, 20)
	atLeast(hundreds, &c.services, 200)
	if needs&distant != 0 {
		c.latency = max(c.latency, 50*sim.Millisecond)
	}
	if needs&tunnelers != 0 {
		c.client = "ziti-edge-tunnel"
	}
}

func (c *cluster) header() (lines []string) {
	add := func(format string, args ...any) { lines = append(lines, fmt.Sprintf(format, args...)) }
	spares, options := 0, ""
	if c.has&spare != 0 {
		spares = 1
	}
	if c.has&legacy != 0 {
		options = fmt.Sprint(" legacy=ctl", min(2, c.controllers)) // not ctl1, which may be lost for good
	}
	if c.has&oneBind != 0 {
		options += " max=1"
	}
	add("cluster controllers=%d routers=%d spares=%d", c.controllers, c.routers, spares)
	add("set latency=%v", c.latency)
	if c.has&shortQueue != 0 {
		add("set send-queue=3")
	}
	if c.has&smallWindow != 0 {
		add("set window-max=4")
	}
	add("service web on rtr%d terminators=%d", c.routers, c.webTerminators)
	if c.services > 0 {
		add("services %d on routers", c.services)
	}
	if c.has&ownRouters != 0 {
		for n := range c.programs {
			add("sdk app via rtr%d client=%s%s", 1+n%c.routers, c.client, options)
		}
	} else if c.programs > 0 {
		add("sdk app via routers x=%d client=%s%s", c.programs, c.client, options)
	}
	if c.has&oldRelease != 0 {
		add("version %s,routers ziti-1.8.0", c.members())
	}
	return lines
}

// members names the controllers without the spare. A spare of the old release would miss the upgrade, and keep the
// cluster read-only once it has joined.
func (c *cluster) members() string {
	if c.has&spare == 0 {
		return "controllers"
	}
	var names []string
	for n := range c.controllers {
		names = append(names, fmt.Sprint("ctl", n+1))
	}
	return strings.Join(names, ",")
}
