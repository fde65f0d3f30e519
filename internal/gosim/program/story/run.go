// Package story picks from a run of real programs the few steps that lead to its violation, and finds where two runs
// first differ.
//
// A step is shown for a reason that the run itself gives: the violation names it, it has caused such a step or follows
// from one, a fault has held it up, or it is where the nearest passing run differs. What only other clients have caused
// is never shown.
package story

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/explain"
	"gyre/internal/gosim/history"
	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/flow"
	"gyre/internal/gosim/program/requests/hurl"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// A Run is a plan with all that has happened when it was run.
type Run struct {
	*expect.Outcome
	Plan *scenario.Plan

	events  []*flow.Event
	acts    []*act // in order of time
	actOf   map[*flow.Event]*act
	callers []*flow.Event // by the index of an event: the nearest among it and its causes that is of a client, or nil
	clients map[string]bool
	closed  map[end]*flow.Event // the first event with which each has been closed

	// The GET requests to the control plane, and the others. Neither are among the acts.
	clusterReads, clusterWrites []*act
}

// An end is the side of a connection that one host has.
type end struct {
	conn int
	host string
}

// An act is an event that may become a step. A request and its response are one.
type act struct {
	*flow.Event
	kind    explain.Kind
	text    string      // without the response
	reply   *flow.Event // of a request, if it has one
	note    string
	givenUp bool // the sender had closed the connection before the reply was sent
	helpers int  // how many of its innermost frames say nothing about it

	entry *hurl.Entry    // of a call, if that is of an entry in a file of requests
	route *regexp.Regexp // matches the requests of such a call
	tag   string         // of the call or the return of an operation that overlaps others of its client

	// These are set for the writes and failed requests of a cluster.
	object protocol.Object
	wrote  sim.Time // when the write was stored
}

// NewRun returns the run of p that had the given outcome and events.
func NewRun(p *scenario.Plan, o *expect.Outcome, events []*flow.Event) *Run {
	r := &Run{
		Outcome: o, Plan: p, events: events, actOf: map[*flow.Event]*act{}, callers: make([]*flow.Event, len(events)),
		clients: map[string]bool{}, closed: map[end]*flow.Event{},
	}
	for _, g := range p.Groups {
		for _, name := range g.Names {
			r.clients[name] = g.Client
		}
	}
	for _, e := range events {
		if r.clients[e.Host] {
			r.callers[e.Index] = e
		} else if e.Cause != nil {
			r.callers[e.Index] = r.callers[e.Cause.Index]
		}
		r.add(e)
	}
	if p.HasRequests() {
		r.pointToRequests()
	}
	r.skipHelpers()
	if p.HasCluster() {
		r.replaceClusterTraffic()
	}
	return r
}

// add makes an event an act, or a part of an earlier one, unless it is of no interest.
func (r *Run) add(e *flow.Event) {
	a := &act{Event: e, kind: explain.Log, text: e.Text}
	switch e.Kind {
	case flow.Message:
		if first := cmp.Or(r.actOf[e.Continues], r.actOf[requestOf(e)]); first != nil && !e.Noise {
			r.actOf[e] = first
			if first.reply == nil && e.Host != first.Host {
				first.reply, first.givenUp = e, r.closed[end{e.Conn, first.Host}] != nil && e.Protocol != ""
			}
		}
		if e.Noise || r.actOf[e] != nil {
			return
		}
		a.kind, a.text = explain.Message, messageText(e)
	case flow.Dial:
		a.kind, a.text = explain.Message, "dials"
	case flow.Accept: // A dial is of interest only as long as it has no answer.
		if dial := r.actOf[e.Cause]; dial != nil && dial.Kind == flow.Dial {
			dial.reply = e
		}
		return
	case flow.File:
		a.kind = explain.Write
	case flow.Output, flow.Assertion:
		a.text = logText(e.Text)
	case flow.Start:
		a.text = "starts"
	case flow.Fault:
		a.kind, a.text = explain.Fault, e.Outside.Name
	case flow.Exit, flow.Command:
	case flow.Close:
		r.closed[end{e.Conn, e.Host}] = cmp.Or(r.closed[end{e.Conn, e.Host}], e)
		return
	}
	r.acts, r.actOf[e] = append(r.acts, a), a
}

// skipHelpers finds the lines that send requests of several kinds, as a wrapper around an HTTP client does. The line
// that calls such a helper says more.
func (r *Run) skipHelpers() {
	const severalVerbs = ""
	verbs, callers := map[flow.Frame]string{}, map[flow.Frame]map[flow.Frame]bool{}
	for _, a := range r.acts {
		if a.Kind != flow.Message || a.Protocol == "" || len(a.Stack) < 2 {
			continue
		}
		line := a.Stack[0]
		verb, _, _ := strings.Cut(a.Text, " ")
		if callers[line] == nil {
			verbs[line], callers[line] = verb, map[flow.Frame]bool{}
		} else if verbs[line] != verb {
			verbs[line] = severalVerbs
		}
		callers[line][a.Stack[1]] = true
	}
	for _, a := range r.acts {
		if len(a.Stack) > 1 && len(callers[a.Stack[0]]) > 1 && verbs[a.Stack[0]] == severalVerbs {
			a.helpers = 1
		}
	}
}

// requestOf returns the request that a message answers, or nil. If the protocol is not known, that is the message on
// the same connection which has caused it.
func requestOf(e *flow.Event) *flow.Event {
	if e.Protocol != "" || e.FromDialer {
		return e.Request
	}
	const maxSteps = 100 // A goroutine may take any number of steps on one cause.
	cause := e.Cause
	for range maxSteps {
		switch {
		case cause == nil || cause.Kind == flow.Message && cause.Host == e.Host && cause.Conn == e.Conn:
			return nil
		case cause.Kind == flow.Message && cause.Host == e.Peer && cause.Conn == e.Conn:
			return cause
		}
		cause = cause.Cause
	}
	return nil
}

// isOperation reports whether a is the call or the return of an operation of a history.
func (a *act) isOperation() bool { return a.Kind == flow.Output && history.IsEvent(a.Text) }

// isLoss reports whether a says what a host has lost with its power.
func (a *act) isLoss() bool {
	return a.Kind == flow.Fault && strings.HasPrefix(a.Outside.Name, "loses ")
}

// isLog reports whether a is a line that a program has printed for people.
func (a *act) isLog() bool {
	return (a.Kind == flow.Output || a.Kind == flow.Assertion) && a.text != "" && !a.isOperation()
}

// isRequest reports whether a is a message, or a dial that has had no timely answer.
func (r *Run) isRequest(a *act) bool {
	return a.Kind == flow.Message || a.Kind == flow.Dial && (a.reply == nil || r.isHeld(a))
}

// isLate reports whether a message has taken much longer than its link needs without faults. One that is still under
// way when the run ends is late only if it has been so for that long.
func (r *Run) isLate(e *flow.Event) bool {
	if e == nil || e.Peer == "" || e.Kind == flow.Fault {
		return false
	}
	usual := 20 * sim.Millisecond
	for _, l := range r.Plan.Links {
		if ends := []string{l.Pair.From, l.Pair.To}; slices.Contains(ends, e.Host) && slices.Contains(ends, e.Peer) {
			usual = max(usual, 2*(l.Latency+l.Jitter))
		}
	}
	return min(e.ArrivedAt, sim.Time(r.Virtual)).Sub(e.At) > usual
}

// isHeld reports whether a request or its response is late.
func (r *Run) isHeld(a *act) bool {
	return a.kind == explain.Message && (r.isLate(a.Event) || r.isLate(a.reply))
}

// from returns the acts from a time on.
func (r *Run) from(start sim.Time) []*act {
	first, _ := slices.BinarySearchFunc(r.acts, start, func(a *act, at sim.Time) int { return cmp.Compare(a.At, at) })
	return r.acts[first:]
}

// between returns the acts from one time to another, inclusive.
func (r *Run) between(from, to sim.Time) []*act {
	rest := r.from(from)
	if end := slices.IndexFunc(rest, func(a *act) bool { return a.At > to }); end >= 0 {
		return rest[:end]
	}
	return rest
}

// involvedHosts returns the hosts that a violation names.
func involvedHosts(v *expect.Violation) map[string]bool {
	hosts := map[string]bool{machineOf(v.Host): true}
	for _, m := range v.Involved {
		hosts[machineOf(m.Host)] = true
	}
	return hosts
}

// isOfBystander reports whether a client other than the given hosts has made an act happen.
func (r *Run) isOfBystander(a *act, involved map[string]bool) bool {
	caller := r.callers[a.Index]
	return caller != nil && !involved[caller.Host] || r.clients[a.Peer] && a.kind == explain.Message &&
		!a.FromDialer && a.Conn != 0 && !involved[a.Peer]
}
