package reproduce

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
	"gyre/sim"
)

// draft is a scenario in the making.
type draft struct {
	log     *Log
	near    sim.Duration // latency between the leader and the routers; 0 is the usual one
	trigger string       // a directive that is not in the log; empty is none
	bug     string       // that the release of the cluster does not have; empty is none
}

// The latencies of a draft. The other controllers are farther than the leader.
const (
	latencyFar   = 20 * sim.Millisecond
	timesFarther = 4
)

// warmUp is how long the cluster runs before the timeline begins, if the log does not show its start.
const warmUp = 30 * time.Second

// text writes the scenario.
func (d *draft) text() string {
	l := d.log
	routers := len(l.routers)
	if l.finding.Twins {
		routers++
	}
	var b strings.Builder
	d.story(&b)
	fmt.Fprintf(&b, "cluster controllers=%d routers=%d\n", max(1, len(l.controllers)), routers)
	for _, service := range l.services {
		b.WriteString(d.hosting(service))
	}
	b.WriteString("seed 1\n")
	if d.near > 0 && len(l.controllers) > 1 {
		fmt.Fprintf(&b, "link controllers<->routers latency=%s\n", max(timesFarther*d.near, latencyFar))
		fmt.Fprintf(&b, "link %s<->routers latency=%s\n", d.node(l.nearest()), d.near)
	}
	if l.finding.Twins {
		fmt.Fprintf(&b, "twin rtr%d of %s\n", routers, d.node(l.finding.Router))
	}
	b.WriteByte('\n')
	for _, s := range d.steps() {
		fmt.Fprintf(&b, "%-8s %s\n", s.at, s.text)
	}
	settle := 2 * sim.Hour
	if d.spins() && l.finding.Period < time.Second {
		settle = 10 * sim.Minute
	}
	fmt.Fprintf(&b, "settle %s\n\nexpect %s\n----\n", settle, l.finding.Verdict.Property)
	return b.String()
}

func (d *draft) spins() bool { return d.log.finding.Verdict.Property == oscillation.NoSpin }

// hosting writes who hosts a service: routers, processes with an SDK, or both.
func (d *draft) hosting(service string) string {
	var on, via, hosts []string
	for _, h := range d.log.hosts {
		switch {
		case h.service != service:
		case h.host == h.router:
			know(&on, d.node(h.router))
		default:
			know(&via, d.node(h.router))
			know(&hosts, h.host)
		}
	}
	text := ""
	if len(on) > 0 {
		text = fmt.Sprintf("service %s on %s\n", d.service(service), strings.Join(on, ","))
	}
	if len(via) > 0 {
		text += fmt.Sprintf("sdk %s via %s x=%d\n", d.service(service), strings.Join(via, ","), len(hosts))
	}
	return text
}

// story writes the comment at the top: what the log says, and what the names stand for.
func (d *draft) story(b *strings.Builder) {
	line := func(format string, args ...any) {
		text := strings.Fields(eventlog.Clean(fmt.Sprintf(format, args...))) // a name in the log may have line breaks
		b.WriteString("# " + strings.Join(text, " ") + "\n")
	}
	f := d.log.finding
	line("reproduced: %s, as in the event log of a cluster.", f.Names)
	b.WriteString("#\n")
	line("The log: %s.", f.Text())
	line("%s is %s, and %s is %s.", d.node(f.Router), f.Names.Router, d.service(f.Service), f.Names.Service)
	if d.bug != "" {
		line("The model does not do it in the release of the cluster, %s, but in one with %s.", d.log.version, d.bug)
	}
	if d.trigger != "" {
		line("The log does not show what set it off. In the model this does: %s.", d.trigger)
	}
	b.WriteByte('\n')
}

type step struct {
	at   sim.Duration
	text string
}

// steps returns the timeline, in order.
func (d *draft) steps() []step {
	l := d.log
	begin := l.from.Add(-warmUp)
	if l.first.After(begin) {
		begin = l.first
	}
	since := func(t time.Time) sim.Duration {
		return max(sim.Duration(t.Sub(begin).Milliseconds())*sim.Millisecond, 2*sim.Second)
	}
	steps := []step{{sim.Second, "elect " + d.node(l.leader)}}
	for i := range l.happened {
		if text := d.directive(&l.happened[i]); text != "" {
			steps = append(steps, step{since(l.happened[i].when), text})
		}
	}
	if d.trigger != "" {
		steps = append(steps, step{max(since(l.finding.From), sim.Minute), d.trigger})
	}
	slices.SortStableFunc(steps, func(a, b step) int { return cmp.Compare(a.at, b.at) })
	return steps
}

// blink is how long a connection or a process is away at least, so that it counts as more than a break.
const blink = time.Second

// directive repeats what happened; it is empty if the scenario brings it about by itself.
func (d *draft) directive(h *happening) string {
	away := h.till.Sub(h.when)
	span := sim.Duration(max(away, blink).Milliseconds()) * sim.Millisecond
	what, at := d.node(h.what), d.node(h.at)
	switch h.verb {
	case "lost":
		switch {
		case d.log.finding.Twins && h.what == d.log.finding.Router || what == "" || at == "" || h.till.IsZero():
			return ""
		case away < blink:
			return "break " + what + "<->" + at
		default:
			return fmt.Sprintf("cut %s<->%s for=%s", what, at, span)
		}
	case "gone":
		if what == "" || h.till.IsZero() || away < blink {
			return ""
		}
		return fmt.Sprintf("crash %s for=%s", what, span)
	case "touch":
		if !slices.Contains(d.log.services, h.what) {
			return ""
		}
		return "touch " + d.service(h.what)
	case "delete":
		return "delete " + d.service(h.what) + " on " + at
	default: // elect, touch-identity
		if what == "" {
			return ""
		}
		return h.verb + " " + what
	}
}

// node returns the name of a controller or a router in the scenario, or nothing if it has none.
func (d *draft) node(id string) string {
	if i := slices.Index(d.log.controllers, id); i >= 0 {
		return fmt.Sprintf("ctl%d", i+1)
	}
	if i := slices.Index(d.log.routers, id); i >= 0 {
		return fmt.Sprintf("rtr%d", i+1)
	}
	return ""
}

// service returns the name of a service in the scenario.
func (d *draft) service(id string) string {
	return fmt.Sprintf("s%d", slices.Index(d.log.services, id)+1)
}
