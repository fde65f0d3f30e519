package outage

import (
	"fmt"
	"slices"
	"strings"

	"gyre/checker/ledger"
	"gyre/checker/view"
	"gyre/model"
	"gyre/sim"
)

// Service is a service that clients cannot reach.
type Service struct {
	Service model.ServiceID
	Says    string // what a caller is told, in OpenZiti's words
	Hosts   []Obstacle
}

// Obstacle is what keeps one host from hosting the service.
type Obstacle struct {
	Host  string // who should host it: rtr1, or sdk1 at rtr1
	Why   string
	Cause string // the same without times and counts, to compare
	Since sim.Time
	Ends  string // what should end it; empty: it ends by itself

	// Played is Ends with the outcome of simulating it, or empty if that was not tried. The caller fills it in.
	Played string
}

// Explain diagnoses why clients cannot reach the given services. It returns an obstacle for each host that should
// serve one, with routers that are down last, and omits services that nobody should host.
func (w *Watch) Explain(services []model.ServiceID) []Service {
	var list []Service
	for _, s := range services {
		// blind lists the controllers whose clients cannot reach the service.
		x, blind := Service{Service: s, Says: "has no terminators"}, w.view.Blind(s)
		var down []Obstacle // a router that is up, and hosts nothing, says more
		for i := range w.view.Places {
			p := &w.view.Places[i]
			// With gossip, a controller may not list a terminator although it is hosted.
			withheld := p.Hosted > 0 && len(blind) > 0 && w.view.Withholds(blind[0], p)
			if p.Service == s && len(p.Rows) > 0 && !withheld {
				x.Says = "has no online terminators"
			}
			switch {
			case p.Service != s || p.Want == ledger.Unwanted:
			case p.Hosted > 0 && (w.view.Routers[p.Owner].Connected() || w.view.Hangs(p.Router)):
				x.Hosts = append(x.Hosts, w.diagnosePath(p, blind))
			case !w.view.Routers[p.Owner].Up:
				down = append(down, w.diagnoseHost(p, w.place(int32(i))))
			default:
				x.Hosts = append(x.Hosts, w.diagnoseHost(p, w.place(int32(i))))
			}
		}
		x.Hosts = append(x.Hosts, down...)
		if len(x.Hosts) > 0 {
			list = append(list, x)
		}
	}
	return list
}

// diagnosePath explains why clients cannot reach a terminator that exists and is hosted. blind lists the
// controllers whose clients fail. One of them may lack a control channel to the router or not list the terminator;
// otherwise a link is broken or a process is paused.
func (w *Watch) diagnosePath(of *view.Place, blind []sim.NodeID) Obstacle {
	at := w.node(of.Router)
	who := at
	o := Obstacle{Host: at, Since: w.connectedChanged[of.Owner]}
	if since := w.view.DarkSince(of.Service); since != sim.Never {
		o.Since = since
	}
	o.Why, o.Ends = "nothing passes between "+at+" and the client's controller, or "+at+" hangs", "restart "+at
	if host, sdk := w.view.SDKs.Host(of.Index); sdk {
		who = w.node(host)
		o.Host, o.Ends = who+" at "+at, "restart "+who+", or "+o.Ends
		o.Why = "nothing passes from the client's controller over " + at + " to " + who + ", or one of them hangs"
	}
	var lines []string
	for _, ctl := range blind {
		if !w.view.Routers[of.Owner].To(ctl) {
			lines = append(lines, at+"->"+w.node(ctl))
			o.Why = w.node(ctl) + ", which the client asks, has no control channel to " + at
			o.Ends = "connect " + strings.Join(lines, ",")
		} else if w.view.Withholds(ctl, of) {
			o.Why, o.Ends = w.node(ctl)+", which the client asks, does not show the terminator", "restart "+who
			o.Since = max(o.Since, w.place(w.view.Place(of.Owner, of.Service, of.Index)).since)
		}
	}
	o.Cause = o.Why
	return o
}

func (w *Watch) node(id sim.NodeID) string { return w.cfg.Names.Name(sim.Nodes, uint64(id)) }

// diagnoseHost explains why a router has no working terminator for a service, and suggests a remedy (Obstacle.Ends). of
// and p are the state and the history of that terminator. The cases are ordered so that the obstacle that must be
// removed first is the one reported.
func (w *Watch) diagnoseHost(of *view.Place, p *place) (o Obstacle) {
	host, sdk := w.view.SDKs.Host(of.Index)
	at, service := w.node(of.Router), w.cfg.Names.Name(model.ClassService, uint64(of.Service))
	o = Obstacle{Host: at, Since: p.since}
	who := at
	if sdk {
		who = w.node(host)
		o.Host = who + " at " + at
	}
	defer func() {
		if o.Cause == "" {
			o.Cause = o.Why
		}
	}()
	r := &w.view.Routers[of.Owner]
	ended, gaveUp := w.ended[host]
	switch {
	case p.want == ledger.Tolerated:
		o.Why = "no edge-router policy and service-edge-router policy let " + who + " host it"
		o.Ends = "allow " + service + " on " + who
	case !r.Up:
		o.Why, o.Ends = at+" is down", "start "+at
	case w.view.Hangs(r.Node):
		o.Why, o.Since, o.Ends = at+" hangs", w.connectedChanged[of.Owner], "resume "+at
	case !r.Connected():
		o.Why, o.Since = at+" has no control channel to any controller", w.connectedChanged[of.Owner]
		o.Ends = "a controller that " + at + " knows and reaches"
	case sdk && gaveUp:
		o.Why, o.Since = "its SDK has closed the listener ("+zitiErrorText(ended.code)+"), and the application goes on",
			ended.since
		o.Ends = "listen " + who + ", or restart " + who
	case p.gaveUp != sim.Never:
		o.Why, o.Since = at+" has given up after too many failures", p.gaveUp
		o.Ends = "touch " + service + ", or restart " + at
	case p.refused.times > 0:
		o.Why = fmt.Sprintf("refused %s with %q, last by %s at %s", times(p.refused.times), zitiErrorText(p.refused.code),
			w.node(p.refused.by), p.refused.at.Clock())
		o.Since, o.Cause = p.refused.since, zitiErrorText(p.refused.code)
	case sdk && w.listed[host].by != 0 && !w.listed[host].nonEmpty:
		l := w.listed[host]
		o.Why, o.Since = w.node(l.by)+", which it asks, lists none of its routers", l.since
		if !r.To(l.by) {
			o.Why += ": they are not connected to " + w.node(l.by)
			o.Ends = "connect " + at + "->" + w.node(l.by)
		}
	default:
		o.Since = max(p.since, p.lost)
		w.diagnoseUnrefused(of, sdk, who, &o)
	}
	return o
}

// diagnoseUnrefused fills in o for a terminator that is missing although no request for it was refused. It compares the
// router's registry entry with the controllers' database rows to see who is out of date. who is the program that hosts
// the service if sdk is set, and otherwise the router.
func (w *Watch) diagnoseUnrefused(of *view.Place, sdk bool, who string, o *Obstacle) {
	row, at := len(of.Rows) > 0, w.node(of.Router)
	term := slices.IndexFunc(w.view.Terms, func(t view.Term) bool {
		return t.Live && t.EntryPlace >= 0 && &w.view.Places[t.EntryPlace] == of
	})
	switch entry := term >= 0; {
	case entry && !row && w.view.Gossip == nil && w.view.Terms[term].State == model.Established:
		o.Why, o.Ends = at+" believes that it has a terminator, and the controllers have none", "restart "+who
		if !sdk {
			o.Ends = "touch " + w.cfg.Names.Name(model.ClassService, uint64(of.Service)) + ", or " + o.Ends
		}
		o.Since = max(o.Since, w.view.Terms[term].Gone)
	case row && !entry:
		o.Why, o.Ends = "there is a terminator, but "+at+" does not know it", "restart "+who
	case entry && w.view.Gossip != nil:
		o.Why, o.Ends = at+" has a terminator that no controller shows", "restart "+who
	case entry:
		o.Why = at + " has asked for a terminator and waits for the answer"
	case sdk:
		o.Why, o.Ends = who+" does not ask "+at+" to host it, and believes that all is well", "restart "+who
	default:
		o.Why = at + " does not know that it should host it"
		o.Ends = "touch-identity " + at + ", or restart " + at + ", or wipe " + at
	}
}

func times(n int) string {
	if n == 1 {
		return "once"
	}
	return fmt.Sprintf("%d times", n)
}

// zitiErrorText returns the message with which OpenZiti logs a reason for a refusal, or the name of the code if
// there is none.
func zitiErrorText(code model.Code) string {
	switch code {
	case model.NotFound, model.WhySession:
		return "invalid session"
	case model.Unauthorized:
		return "invalid api session"
	case model.InvalidService:
		return "invalid service"
	case model.AccessDenied:
		return "invalid edge router for session"
	case model.WhyDenied:
		return "identity does not have bind access"
	case model.Leaderless:
		return "Cluster has no leader, unable to make model updates"
	case model.RateLimited:
		return "too many updates"
	case model.NoChannel:
		return "no controller available"
	case model.WhyNoAnswer:
		return "terminator inspect got no answer"
	case model.ReadOnly:
		return "unable to execute command. In a readonly state: different versions detected in cluster"
	}
	return code.String()
}
