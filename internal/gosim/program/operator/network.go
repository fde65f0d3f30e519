package operator

import (
	"net/netip"

	"gyre/internal/cli"
	"gyre/internal/gosim/kube/route"
)

// maxRouteNotes is for how many Services and pods a run says that they have no fake.
const maxRouteNotes = 5

// newRouteTable returns the table that leads the names and addresses of the cluster to the scenario's fakes. A replica
// of the operator that has a pod stands for that, so that its programs reach each other through their Services.
func (c *clusterRun) newRouteTable() *route.Table {
	var own, fakes []route.Fake
	for _, host := range c.plan.Hosts() {
		f := route.Fake{Host: host, Address: netip.MustParseAddr(addressOf(c.plan, host))}
		f.Targets = c.plan.GroupOf(host).StandsFor
		if c.replicas[host] != nil {
			f.Targets = []route.Target{route.Target("pods/" + c.namespaceOf(host) + "/" + host)}
			own = append(own, f)
		} else if f.Targets != nil {
			fakes = append(fakes, f)
		}
	}
	notes := map[string]bool{}
	return route.NewTable(append(own, fakes...), func(note string) {
		c.checker.Unreachable(c.world.Now(), note)
		if len(notes) < maxRouteNotes {
			notes[note] = true
			c.world.Judge.AddCaveat(cli.Advice, cli.Printable(note)) // it may have any name that a program looks up
		}
	})
}

// namespaceOf returns the namespace in which the program of a host runs.
func (c *clusterRun) namespaceOf(host string) string {
	if r := c.replicas[host]; r != nil {
		return r.deployment.Account.Namespace
	}
	return c.account.Namespace
}

// Resolve implements world.Router.
func (c *clusterRun) Resolve(from, name string) ([]netip.Addr, bool) {
	return c.routes.Resolve(c.namespaceOf(from), name)
}

// Route implements world.Router.
func (c *clusterRun) Route(_ string, to netip.AddrPort) (host string, port uint16, known bool) {
	return c.routes.Route(to)
}
