package program

import (
	"context"
	"slices"
	"strings"
	"sync"

	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/world"
	"gyre/internal/harness"
	"gyre/sim"
)

// Removing a host easily makes a failure of its own, which has the same symptom: mails are lost if the relay never
// runs. So it is not enough that the smaller plan still fails. No host that is left may try to reach an omitted one,
// and without its faults the smaller plan must do no worse than the whole. If the whole fails without faults too,
// that proves nothing about a program's own check, which may count on every host: a total is just as wrong if a client
// never adds to it.

// An omission is the search for the hosts that a finding does not need.
type omission struct {
	*Finding
	run      func(p *scenario.Plan, observers ...sim.Observer[world.Message]) trial
	contacts *contacts    // in the run of the finding's plan
	control  func() trial // runs the plan as it was at first, without its faults

	controlContacts *contacts // in that run, once it has been made
}

// omitHosts omits from the plan of f the hosts that its failure does not need, until isOver reports true.
func (s *Search) omitHosts(ctx context.Context, f *Finding, isOver func() bool) {
	o := &omission{Finding: f, contacts: newContacts(f.Plan), controlContacts: newContacts(f.Plan)}
	o.run = func(p *scenario.Plan, observers ...sim.Observer[world.Message]) trial {
		f.Runs++
		return s.try(ctx, p, observers...)
	}
	whole, none := f.Plan, f.Plan.Clone()
	o.control = sync.OnceValue(func() trial { return o.run(whole.WithoutFaults().CollectingAll(), o.controlContacts) })
	none.Omit(slices.DeleteFunc(whole.Hosts(), o.isNeeded))
	// If a run without faults makes no progress, no other run can tell that from the lack of a host.
	stalls := whole.IsLiveness(f.Violation.Property) && !whole.HasFaults()
	if isOver() || stalls || slices.Equal(none.Omitted, whole.Omitted) || !kindOf(whole).MayShrink(whole, none) {
		return
	}
	if !o.run(whole, o.contacts).failed() {
		return
	}
	search := harness.Search[*scenario.Plan]{Best: whole, Clone: (*scenario.Plan).Clone, Over: isOver}
	search.Fails = func(p *scenario.Plan) (*scenario.Plan, bool) {
		ok := o.try(p)
		if s.Smaller != nil {
			s.Smaller(f)
		}
		return p, ok
	}
	for before := (*scenario.Plan)(nil); before != search.Best; {
		before = search.Best
		search.Drop(func(*scenario.Plan) int { return len(o.spareHosts()) }, func(p *scenario.Plan, from, to int) {
			p.Omit(o.contacts.callersOf(o.spareHosts()[from:to]))
		})
	}
}

// isNeeded reports whether the violation or a directive names a host.
func (o *omission) isNeeded(host string) bool {
	p, v := o.Plan, o.Violation
	isNamed := func(d harness.Directive) bool {
		return slices.Contains(d.Nodes, host) ||
			slices.ContainsFunc(d.Pairs, func(link harness.Pair) bool { return link.From == host || link.To == host })
	}
	return host == v.Host || p.GroupOf(host).Test || slices.Contains(p.Without, host) ||
		slices.ContainsFunc(v.Involved, func(m expect.Moment) bool { return m.Host == host }) ||
		slices.ContainsFunc(p.Steps, isNamed)
}

// spareHosts returns the hosts that may be omitted next, each together with those that call it.
func (o *omission) spareHosts() []string {
	hosts, needed := o.Plan.Hosts(), o.neededHosts()
	return slices.DeleteFunc(o.Plan.Hosts(), func(host string) bool {
		isNeeded := func(caller string) bool { return needed[caller] || !slices.Contains(hosts, caller) } // or a check
		return !o.contacts.started[host] || slices.ContainsFunc(o.contacts.callersOf([]string{host}), isNeeded)
	})
}

// neededHosts returns the hosts for which isNeeded is true. Where the run without faults can prove nothing, it adds one
// host for each command: progress may be owed by any of them, and a failure that needs no fault is in that run too.
func (o *omission) neededHosts() map[string]bool {
	p, needed, commands := o.Plan, map[string]bool{}, map[string]bool{}
	for _, host := range p.Hosts() {
		if o.isNeeded(host) {
			needed[host], commands[p.GroupOf(host).Command] = true, true
		}
	}
	isLiveness := p.IsLiveness(o.Violation.Property)
	if p.HasFaults() && !isLiveness {
		return needed
	}
	connected := o.contacts.connectedTo(o.Violation.Host)
	for _, host := range p.Hosts() {
		command := p.GroupOf(host).Command
		if o.contacts.started[host] && !commands[command] && (isLiveness || slices.Contains(connected, host)) {
			needed[host], commands[command] = true, true
		}
	}
	return needed
}

// try makes p the plan of the finding, if it fails in the same way and for no reason of its own.
func (o *omission) try(p *scenario.Plan) bool {
	seen := newContacts(p)
	t := o.run(p, seen)
	isSame := t.failed() && o.Violation.Cause.SameSymptom(t.Violation.Cause)
	isMissed := len(seen.callersOf(p.Omitted)) > len(p.Omitted)
	if !isSame || isMissed || !o.isNoWorse(o.run(p.WithoutFaults().CollectingAll())) {
		return false
	}
	o.Outcome, o.Plan, o.contacts = t.Outcome, p, seen
	return true
}

// isNoWorse reports whether a run without faults that has fewer hosts shows nothing that the one with all does not.
func (o *omission) isNoWorse(t trial) bool {
	switch {
	case t.err != nil:
		return false
	case t.Violation == nil && t.Unknown() == "":
		return true
	}
	whole := o.control()
	isNew := func(v *expect.Violation) bool { return !whole.shows(v.Cause) || o.mayBeDueToOmission(v, t.plan) }
	return whole.err == nil && !slices.ContainsFunc(t.Violations, isNew) && (t.Unknown() == "" || whole.Unknown() != "")
}

// mayBeDueToOmission reports whether v may come from a check that counts on a host which p omits.
func (o *omission) mayBeDueToOmission(v *expect.Violation, p *scenario.Plan) bool {
	if v.OfHistory {
		return false
	}
	host, _, _ := strings.Cut(v.Host, "/") // A child process is named after its host.
	isOmitted := func(other string) bool { return slices.Contains(p.Omitted, other) }
	return !slices.Contains(p.Hosts(), host) || slices.ContainsFunc(o.controlContacts.connectedTo(host), isOmitted)
}

// contacts is an observer that notes which hosts run, and which try to reach which.
type contacts struct {
	names   harness.Cast
	started map[string]bool
	calls   map[harness.Pair]bool
}

func newContacts(p *scenario.Plan) *contacts {
	return &contacts{names: p.Cast(), started: map[string]bool{}, calls: map[harness.Pair]bool{}}
}

func (c *contacts) add(from, to sim.NodeID) {
	if from != 0 && to != 0 {
		c.calls[harness.Pair{From: c.names[from-1], To: c.names[to-1]}] = true
	}
}

// Input implements sim.Observer. Only the receiver shows what a child process has sent.
func (c *contacts) Input(s sim.Stamp, in *sim.Input[world.Message]) {
	switch {
	case in.Kind == sim.Boot:
		c.started[c.names[s.Node-1]] = true
	case in.Kind == sim.Up && in.Accepted, in.Kind == sim.Deliver && in.Conn == 0:
		c.add(in.From, s.Node)
	}
}

// Effect implements sim.Observer.
func (c *contacts) Effect(s sim.Stamp, e *sim.Effect[world.Message]) {
	if e.Kind == sim.Dial || e.Kind == sim.Datagram {
		c.add(s.Node, e.Peer)
	}
}

// Event implements sim.Observer.
func (*contacts) Event(sim.Time, sim.Outside) {}

// callersOf returns the given hosts, followed by those that have called one of them, directly or through others.
func (c *contacts) callersOf(hosts []string) []string {
	return c.closure(hosts, func(known, other string) bool { return c.calls[harness.Pair{From: other, To: known}] })
}

// connectedTo returns a host, followed by those that calls in either direction link to it.
func (c *contacts) connectedTo(host string) []string {
	return c.closure([]string{host}, func(known, other string) bool {
		return c.calls[harness.Pair{From: other, To: known}] || c.calls[harness.Pair{From: known, To: other}]
	})
}

func (c *contacts) closure(hosts []string, linked func(known, other string) bool) []string {
	all := slices.Clone(hosts)
	for i := 0; i < len(all); i++ {
		for _, other := range c.names {
			if linked(all[i], other) && !slices.Contains(all, other) {
				all = append(all, other)
			}
		}
	}
	return all
}
