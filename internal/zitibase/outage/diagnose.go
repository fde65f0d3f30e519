package outage

import (
	"fmt"
	"slices"
	"strings"

	"gyre/checker/view"
	"gyre/internal/zitibase/ledger"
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
	Host  string // who should host the service, as in "rtr1" or "sdk1 at rtr1"
	Why   string // what keeps it from doing so
	Cause string // Why without times and counts, so that obstacles can be compared
	Since sim.Time
	Ends  string // the remedy, usually a directive; empty if the obstacle goes away by itself

	// Played is the remedy together with the result of simulating it, or empty if that was not tried. The caller
	// fills it in.
	Played string
}

// Unreachable returns the services that somebody should host and that no client can reach.
func (w *Watch) Unreachable() []model.ServiceID { return w.view.Unreachable() }

// Explain diagnoses why clients cannot reach the given services. It returns an obstacle for each host that should
// serve one, with routers that are down last, and omits services that nobody should host.
func (w *Watch) Explain(services []model.ServiceID) []Service {
	places := map[model.ServiceID][]int{}
	for i := range w.view.Places {
		s := w.view.Places[i].Service
		places[s] = append(places[s], i)
	}
	var list []Service
	for _, s := range services {
		if service := w.diagnoseService(s, places[s]); len(service.Hosts) > 0 {
			list = append(list, service)
		}
	}
	return list
}

// diagnoseService explains why clients cannot reach service s. It returns the error that they get from OpenZiti (Says),
// which depends on whether their controller lists any terminator, and an obstacle for each host that should serve s.
func (w *Watch) diagnoseService(s model.ServiceID, places []int) Service {
	service := Service{Service: s, Says: "has no terminators"}
	failingCtls := w.view.Blind(s) // the controllers whose clients cannot reach the service
	var down []Obstacle            // These come last, because a router that is up and hosts nothing is more surprising.
	// A place is a router's slot for one terminator.
	for _, i := range places {
		target := &w.view.Places[i]
		if w.isListed(target, failingCtls) {
			service.Says = "has no online terminators"
		}
		if target.Want == ledger.Unwanted {
			continue
		}
		isHosted := target.Hosted > 0
		looksConnected := w.view.Routers[target.Owner].Connected() || w.view.Hangs(target.Router)
		switch {
		case isHosted && looksConnected:
			// The terminator is in order, so the problem is on the path to it.
			service.Hosts = append(service.Hosts, w.diagnosePath(target, failingCtls))
		case !w.view.Routers[target.Owner].Up:
			down = append(down, w.diagnoseHost(target, w.place(int32(i))))
		default:
			service.Hosts = append(service.Hosts, w.diagnoseHost(target, w.place(int32(i))))
		}
	}
	service.Hosts = append(service.Hosts, down...)
	return service
}

// isListed reports whether the first of the given controllers lists a terminator for target. It lists every row of the
// database, except that with gossip it may lack one that is hosted.
func (w *Watch) isListed(target *view.Place, controllers []sim.NodeID) bool {
	withheld := target.Hosted > 0 && len(controllers) > 0 && w.view.Withholds(controllers[0], target)
	return len(target.Rows) > 0 && !withheld
}

// diagnosePath explains why clients cannot reach target, a terminator that exists and is hosted. failingCtls lists the
// controllers whose clients fail. Such a controller may lack a control channel to the router, or may not list the
// terminator. If several do, the last one is described. If none does, a link is broken or a process is paused.
func (w *Watch) diagnosePath(target *view.Place, failingCtls []sim.NodeID) Obstacle {
	routerName := w.node(target.Router)
	o, hostName := w.brokenPath(target) // This stands unless a controller is to blame.
	var missingChannels []string
	for _, ctl := range failingCtls {
		if !w.view.Routers[target.Owner].To(ctl) {
			missingChannels = append(missingChannels, routerName+"->"+w.node(ctl))
			o.Why = w.node(ctl) + ", which the client asks, has no control channel to " + routerName
			o.Ends = "connect " + strings.Join(missingChannels, ",")
		} else if w.view.Withholds(ctl, target) {
			o.Why, o.Ends = w.node(ctl)+", which the client asks, does not show the terminator", "restart "+hostName
			wantedSince := w.place(w.view.Place(target.Owner, target.Service, target.Index)).since
			o.Since = max(o.Since, wantedSince)
		}
	}
	o.Cause = o.Why // Cause is Why without times and counts, and this Why has none.
	return o
}

// brokenPath returns the obstacle that a link on the way to target is broken, or a process on it is paused. It also
// returns the name of the process that hosts the service: a program with an SDK, or else the router.
func (w *Watch) brokenPath(target *view.Place) (o Obstacle, hostName string) {
	routerName := w.node(target.Router)
	// The obstacle dates from the start of the outage or, if that is not known, from the router's last connection change.
	o.Since = w.view.DarkSince(target.Service)
	if o.Since == sim.Never {
		o.Since = w.connectedChanged[target.Owner]
	}
	host, sdk := w.view.SDKs.Host(target.Index)
	if !sdk {
		o.Host, o.Ends = routerName, "restart "+routerName
		o.Why = "nothing passes between " + routerName + " and the client's controller, or " + routerName + " hangs"
		return o, routerName
	}
	hostName = w.node(host)
	o.Host, o.Ends = hostName+" at "+routerName, "restart "+hostName+", or restart "+routerName
	o.Why = "nothing passes from the client's controller over " + routerName + " to " + hostName +
		", or one of them hangs"
	if !w.view.HasCurrentKey(target) {
		o.Why = "its terminator has a key that " + hostName + " no longer has"
	}
	return o, hostName
}

func (w *Watch) node(id sim.NodeID) string { return w.cfg.Names.Name(sim.Nodes, uint64(id)) }

// diagnoseHost explains why a router has no working terminator for a service, and suggests a remedy
// (Obstacle.Ends). state and history describe that terminator. The cases are ordered so that the obstacle that
// must be removed first is the one reported.
func (w *Watch) diagnoseHost(state *view.Place, history *place) (o Obstacle) {
	host, sdk := w.view.SDKs.Host(state.Index)
	routerName, service := w.node(state.Router), w.cfg.Names.Name(model.ClassService, uint64(state.Service))
	o = Obstacle{Host: routerName, Since: history.since}
	who := routerName
	if sdk {
		who = w.node(host)
		o.Host = who + " at " + routerName
	}
	router := &w.view.Routers[state.Owner]
	closed, listenerClosed := w.closedBySDK[host]
	switch {
	// The service is bound to the host, but policies forbid creating its terminator.
	case history.want == ledger.Tolerated:
		o.Why = "no edge-router policy and service-edge-router policy let " + who + " host it"
		o.Ends = "allow " + service + " on " + who
	case !router.Up:
		o.Why, o.Since, o.Ends = routerName+" is down", max(history.since, history.droppedAt), "start "+routerName
	case w.view.Hangs(router.Node):
		o.Why, o.Since, o.Ends = routerName+" hangs", w.connectedChanged[state.Owner], "resume "+routerName
	case !router.Connected() && w.gotEmptyList[router.Node]:
		o.Why = routerName + " has no control channel, and its last list of controllers was empty"
		o.Since, o.Ends = w.connectedChanged[state.Owner], "give "+routerName+" the addresses of its controllers again"
	case !router.Connected():
		o.Why, o.Since = routerName+" has no control channel to any controller", w.connectedChanged[state.Owner]
		o.Ends = "a controller that " + routerName + " knows and reaches"
	case sdk && listenerClosed:
		o.Why, o.Since = "its SDK has closed the listener ("+zitiErrorText(closed.code)+"), and the application goes on",
			closed.since
		o.Ends = "listen " + who + ", or restart " + who
	case history.gaveUpAt != sim.Never:
		o.Why, o.Since = routerName+" has given up after too many failures", history.gaveUpAt
		o.Ends = "touch " + service + ", or restart " + routerName
	case history.refusals.times > 0:
		o.Why = fmt.Sprintf("refused %s with %q, last by %s at %s", times(history.refusals.times),
			zitiErrorText(history.refusals.code), w.node(history.refusals.by), history.refusals.at.Clock())
		o.Since, o.Cause = history.refusals.since, zitiErrorText(history.refusals.code)
	case sdk && w.routerLists[host].offeredNoRouters():
		routerList := w.routerLists[host]
		o.Why, o.Since = w.node(routerList.by)+", which it asks, lists none of its routers", routerList.since
		if !router.To(routerList.by) {
			o.Why += ": they are not connected to " + w.node(routerList.by)
			o.Ends = "connect " + routerName + "->" + w.node(routerList.by)
		}
	default:
		o.Since = max(history.since, history.droppedAt)
		w.diagnoseUnrefused(state, sdk, who, &o)
	}
	// Cause is Why without times and counts. Most cases have none to leave out.
	if o.Cause == "" {
		o.Cause = o.Why
	}
	return o
}

// offeredNoRouters reports whether a controller has sent a list of routers, and the last one was empty.
func (l listing) offeredNoRouters() bool { return l.by != 0 && !l.nonEmpty }

// diagnoseUnrefused fills in the reason (o.Why) and the remedy (o.Ends) for a terminator that is missing although
// no request for it was refused. It compares the router's registry entry with the controllers' database rows to
// see which is out of date. hostName names the program that hosts the service if sdk is set, and otherwise the
// router.
func (w *Watch) diagnoseUnrefused(target *view.Place, sdk bool, hostName string, o *Obstacle) {
	hasRow, routerName := len(target.Rows) > 0, w.node(target.Router)
	// Find the terminator that the router's registry has for target, if any.
	term := slices.IndexFunc(w.view.Terms, func(t view.Term) bool {
		return t.Live && t.EntryPlace >= 0 && &w.view.Places[t.EntryPlace] == target
	})
	inRegistry := term >= 0
	believedEstablished := inRegistry && w.view.Terms[term].State == model.Established
	usesGossip := w.view.Gossip != nil // The controllers then learn of terminators by gossip.
	switch {
	case believedEstablished && !hasRow && !usesGossip:
		o.Why, o.Ends = routerName+" believes that it has a terminator, and the controllers have none", "restart "+hostName
		if !sdk {
			o.Ends = "touch " + w.cfg.Names.Name(model.ClassService, uint64(target.Service)) + ", or " + o.Ends
		}
		o.Since = max(o.Since, w.view.Terms[term].Gone) // not before its row was deleted
	case hasRow && !inRegistry:
		o.Why, o.Ends = "there is a terminator, but "+routerName+" does not know it", "restart "+hostName
	case inRegistry && usesGossip:
		o.Why, o.Ends = routerName+" has a terminator that no controller shows", "restart "+hostName
	case inRegistry:
		o.Why = routerName + " has asked for a terminator and waits for the answer"
	case sdk:
		o.Why, o.Ends = hostName+" does not ask "+routerName+" to host it, and believes that all is well", "restart "+hostName
	default:
		o.Why = routerName + " does not know that it should host it"
		if ctl, ok := w.staleFrom[target.Router]; ok {
			o.Why += ": it has its policies from " + w.node(ctl) + ", which had restarted before it had applied them, " +
				"and then refused them (B57, " + model.B57.Info().Issue + ")"
		}
		o.Ends = "touch-identity " + routerName + ", or restart " + routerName + ", or wipe " + routerName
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
