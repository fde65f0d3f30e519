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

// A draft is a candidate scenario.
type draft struct {
	log           *Log
	leaderLatency sim.Duration // between the leader and the routers; 0 means the default
	trigger       string       // a directive that is not in the log; empty is none
	bug           string       // the known bug whose release is used instead of the cluster's, if any
}

// The latencies of a draft. The other controllers are farther than the leader.
const (
	latencyFar   = 20 * sim.Millisecond
	timesFarther = 4
)

// warmUp is how long the cluster runs before the timeline begins, if the log does not show its start.
const warmUp = 30 * time.Second

// text renders the draft in the scenario language: the cluster, its services and link latencies, the timeline of
// faults, and the property that is expected to be violated.
func (d *draft) text() string {
	l := d.log
	routers := len(l.routers)
	if l.finding.Twins { // two routers run with the same identity; the second is an extra node
		routers++
	}
	var b strings.Builder
	d.writeComment(&b)
	fmt.Fprintf(&b, "cluster controllers=%d routers=%d\n", max(1, len(l.controllers)), routers)
	for _, service := range l.services {
		b.WriteString(d.serviceLines(service))
	}
	b.WriteString("seed 1\n")
	// If a latency was chosen, put the leader close to the routers and the other controllers far away.
	if d.leaderLatency > 0 && len(l.controllers) > 1 {
		fmt.Fprintf(&b, "link controllers<->routers latency=%s\n", max(timesFarther*d.leaderLatency, latencyFar))
		fmt.Fprintf(&b, "link %s<->routers latency=%s\n", d.nodeName(l.leaderAtOnset()), d.leaderLatency)
	}
	if l.finding.Twins {
		fmt.Fprintf(&b, "twin rtr%d of %s\n", routers, d.nodeName(l.finding.Router))
	}
	b.WriteByte('\n')
	for _, s := range d.timeline() {
		fmt.Fprintf(&b, "%-8s %s\n", s.at, s.text)
	}
	// The run goes on this long after the last fault. A fast create-and-delete loop (spin) shows sooner.
	settle := 2 * sim.Hour
	if d.spins() && l.finding.Period < time.Second {
		settle = 10 * sim.Minute
	}
	fmt.Fprintf(&b, "settle %s\n\nexpect %s\n----\n", settle, l.finding.Verdict.Property)
	return b.String()
}

func (d *draft) spins() bool { return d.log.finding.Verdict.Property == oscillation.NoSpin }

// serviceLines returns the scenario lines that declare who hosts a service: routers, SDK processes, or both.
func (d *draft) serviceLines(service string) string {
	var hostingRouters, sdkRouters, sdkProcesses []string
	for _, h := range d.log.hosts {
		switch {
		case h.service != service: // another service
		case h.host == h.router: // the router hosts the service itself
			addUnique(&hostingRouters, d.nodeName(h.router))
		default:
			addUnique(&sdkRouters, d.nodeName(h.router))
			addUnique(&sdkProcesses, h.host)
		}
	}
	text := ""
	if len(hostingRouters) > 0 {
		text = fmt.Sprintf("service %s on %s\n", d.serviceName(service), strings.Join(hostingRouters, ","))
	}
	if len(sdkRouters) > 0 {
		text += fmt.Sprintf("sdk %s via %s x=%d\n", d.serviceName(service), strings.Join(sdkRouters, ","), len(sdkProcesses))
	}
	return text
}

// writeComment writes the scenario's leading comment: the finding, the real names behind the scenario's, and what
// had to be assumed.
func (d *draft) writeComment(b *strings.Builder) {
	line := func(format string, args ...any) {
		text := strings.Fields(eventlog.Clean(fmt.Sprintf(format, args...))) // a name in the log may have line breaks
		b.WriteString("# " + strings.Join(text, " ") + "\n")
	}
	f := d.log.finding
	line("reproduced: %s, as in the event log of a cluster.", f.Names)
	b.WriteString("#\n")
	line("The log: %s.", f.Text())
	line("%s is %s, and %s is %s.", d.nodeName(f.Router), f.Names.Router, d.serviceName(f.Service), f.Names.Service)
	if d.bug != "" {
		line("The model does not reproduce it in the cluster's release, %s, but does in one with %s.", d.log.version, d.bug)
	}
	if d.trigger != "" {
		line("The log does not show the trigger. In the model it is: %s.", d.trigger)
	}
	b.WriteByte('\n')
}

type step struct {
	at   sim.Duration
	text string
}

// timeline returns the scenario's directives in time order: the initial election, the incidents of the real cluster's
// log, and d.trigger, if any. The trigger is a fault that the log does not show, added to set off the failure.
func (d *draft) timeline() []step {
	l := d.log
	// The scenario begins shortly before the collected part of the log, but not before the log's first event.
	begin := l.from.Add(-warmUp)
	if l.first.After(begin) {
		begin = l.first
	}
	const electionAt, earliestIncident, earliestTrigger = sim.Second, 2 * sim.Second, sim.Minute
	scenarioTime := func(logTime time.Time) sim.Duration {
		return max(sim.Duration(logTime.Sub(begin).Milliseconds())*sim.Millisecond, earliestIncident)
	}
	steps := []step{{electionAt, "elect " + d.nodeName(l.leader)}}
	for i := range l.incidents {
		if text := d.directiveFor(&l.incidents[i]); text != "" {
			steps = append(steps, step{scenarioTime(l.incidents[i].when), text})
		}
	}
	if d.trigger != "" {
		steps = append(steps, step{max(scenarioTime(l.finding.From), earliestTrigger), d.trigger})
	}
	slices.SortStableFunc(steps, func(a, b step) int { return cmp.Compare(a.at, b.at) })
	return steps
}

// outageMin is the shortest absence that counts as an outage rather than as a broken connection.
const outageMin = time.Second

// directiveFor returns the scenario directive (a line such as "crash ctl1 for=5s") that reproduces an incident of
// the log. It returns "" if the incident concerns something that the scenario lacks, never ended, or arises in the
// scenario by itself.
func (d *draft) directiveFor(inc *incident) string {
	downtime := inc.end.Sub(inc.when)
	span := sim.Duration(max(downtime, outageMin).Milliseconds()) * sim.Millisecond
	node, at := d.nodeName(inc.subject), d.nodeName(inc.at)
	switch inc.verb {
	case "lost": // a router lost its connection to a controller
		// Twins (two routers with one identity) disconnect each other in the scenario, too.
		arisesByItself := d.log.finding.Twins && inc.subject == d.log.finding.Router
		inScenario := node != "" && at != ""
		switch {
		case arisesByItself || !inScenario || inc.end.IsZero():
			return ""
		case downtime < outageMin:
			return "break " + node + "<->" + at
		default:
			return fmt.Sprintf("cut %s<->%s for=%s", node, at, span)
		}
	case "gone": // a controller left the cluster
		if node == "" || inc.end.IsZero() || downtime < outageMin {
			return ""
		}
		return fmt.Sprintf("crash %s for=%s", node, span)
	case "touch": // a service was edited
		if !slices.Contains(d.log.services, inc.subject) {
			return ""
		}
		return "touch " + d.serviceName(inc.subject)
	case "delete":
		if !slices.Contains(d.log.services, inc.subject) || at == "" {
			return ""
		}
		return "delete " + d.serviceName(inc.subject) + " on " + at
	default: // elect, touch-identity
		if node == "" {
			return ""
		}
		return inc.verb + " " + node
	}
}

// nodeName returns the scenario's name for a controller or router, or "" if it has none.
func (d *draft) nodeName(id string) string {
	if i := slices.Index(d.log.controllers, id); i >= 0 {
		return fmt.Sprintf("ctl%d", i+1)
	}
	if i := slices.Index(d.log.routers, id); i >= 0 {
		return fmt.Sprintf("rtr%d", i+1)
	}
	return ""
}

// serviceName returns the name of a service in the scenario.
func (d *draft) serviceName(id string) string {
	return fmt.Sprintf("s%d", slices.Index(d.log.services, id)+1)
}
