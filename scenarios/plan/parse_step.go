package plan

import (
	"fmt"
	"math"

	"gyre/internal/harness"
	"gyre/sim"
)

// parseStep parses and validates the arguments of a timed directive, and appends it to the timeline.
func (p *parser) parseStep(at sim.Time, form *harness.Form, args []string) {
	errorsBefore := len(p.errs)
	d := Directive{At: at, Verb: form.Usage.Verb(), Line: p.line}
	p.checkTime(d.Verb, at)
	if p.plan.Standalone && needsRaft(d) {
		p.errorf(d.Verb, "a standalone controller has no raft (remove this step, or the line standalone)")
		return
	}
	if err := form.Usage.Read(&d, args, nameChecker{p.plan}); err != nil {
		if joinsUnknownNode := d.Verb == "join" && d.Nodes == nil; joinsUnknownNode && p.plan.Spares == 0 {
			err = fmt.Errorf("%w; spares=1 in the cluster line adds one that can join", err)
		}
		p.errorf(d.Verb, "%v", err)
	}
	if len(p.errs) > errorsBefore {
		return
	}
	if form.Usage.Has("until=") && d.Until < d.At {
		p.errorf(d.Verb, "until=%s is earlier than %s", d.Until, d.At)
		return
	}
	if d.Until > sim.Time(settleMax) || d.At.Add(d.For) > sim.Time(settleMax) {
		p.errorf(d.Verb, "ends too late (at most %s)", settleMax)
		return
	}
	if d.Verb == "cost" && d.Count > math.MaxUint16 {
		p.errorf(d.Verb, "%d is too high (at most %d)", d.Count, math.MaxUint16)
		return
	}
	if !form.Usage.Has("ROUTER->ROUTER") { // The operand of clone is written like a link, but is none.
		p.checkLinks(&d)
	}
	if d.Service != "" && !p.isDeclared(d.Service) {
		p.newOrUnknownService(&d, form.Declares)
	}
	if len(p.errs) == errorsBefore {
		p.checkWorkLimits(&d, form.Usage)
	}
	p.plan.Steps = append(p.plan.Steps, d)
}

// newOrUnknownService handles a directive whose service no earlier line has declared. If the directive may introduce a
// service (mayDeclare), the service is declared; otherwise an error is recorded. The group "services" is valid
// only if the header has a services line.
func (p *parser) newOrUnknownService(d *Directive, mayDeclare bool) {
	switch {
	case d.Service == GroupServices:
		if p.seen[GroupServices] == 0 {
			p.errorf(d.Verb, "the group services needs a services line in the header")
		}
	case mayDeclare:
		p.declareService(d.Verb, d.Service)
	default:
		names := p.plan.Names().Services[1:]
		p.errorf(d.Verb, "unknown service %q (%s; host, bind and allow declare new ones)", d.Service, Have(names))
	}
}
