package calibrate

import (
	"fmt"
	"strings"

	"gyre/model"
	"gyre/sim"
)

// validate asks what a validation asked for: the ids that its replies name. Routers do not answer the validations of
// controllers from before 2024, so if there is no reply, it is one of those.
func (p *player) validate(i int) outcome {
	asked := &p.t.Events[i]
	var list model.CheckList
	for k := i + 1; k < len(p.t.Events) && p.t.Events[k].Event != asked.Event; k++ {
		e := &p.t.Events[k]
		if e.Event != "validate-reply" {
			continue
		}
		for range max(1, min(e.Count, crowdMax)) {
			term := p.term(e.Term)
			if term == 0 {
				term = model.TermID(1 + len(list.Checks)) // made by nobody
			}
			list.Checks = append(list.Checks, model.Check{Term: term, Marker: 7})
		}
	}
	if len(list.Checks) == 0 {
		return p.validateOld(asked)
	}
	m := model.Msg{Kind: model.ValidateRequest, Req: uint64(i), Body: &list}
	if !p.deliver(sim.NodeID(max(asked.Controller, 1)), m) {
		return differed("no channel to ask over")
	}
	return agreed
}

// validated compares a recorded reply to a validation with the model's.
func (p *player) validated(i int) outcome {
	e, asked := &p.t.Events[i], i
	for asked > 0 && p.t.Events[asked].Event != "validate-sent" {
		asked--
	}
	list := p.checked[uint64(asked)]
	switch {
	case e.odd != "":
		return unjudged(e.odd)
	case list == nil:
		return differed("no reply")
	}
	missing := max(1, e.Count)
	for _, c := range list.Checks {
		if p.names[c.Term] != e.Term && (p.names[c.Term] != "" || strings.HasPrefix(e.Term, "T")) {
			continue
		}
		missing--
		if c.Valid != (e.What == "valid") {
			return differed(fmt.Sprintf("%s valid=%v", e.Term, c.Valid))
		}
	}
	if missing > 0 {
		return differed(fmt.Sprintf("%d states fewer", missing))
	}
	return agreed
}

// validateOld is the router's side of an old validation (router/handler_ctrl/validate_terminators.go): it removes the
// ids that it does not know.
func (p *player) validateOld(e *Event) outcome {
	var unknown []model.TermID
	for i := range min(e.Count, crowdMax) {
		id := model.TermID(1 + i) // made by nobody
		p.names[id] = fmt.Sprintf("unknown-%d", i+1)
		unknown = append(unknown, id)
	}
	if e.Count == 0 && e.Term == "" {
		return unjudged("it does not say which ids it is about")
	}
	for _, name := range terms(e.Term) {
		id, valid := p.term(name), false
		p.inside(func() { valid = p.reg.Valid(id) })
		if !valid {
			unknown = append(unknown, id)
		}
	}
	p.removeUnknown(unknown, sleepFirst)
	return agreed
}

// oldBatch is how many ids a router removes with one request after an old validation, and sleepFirst how long it waits
// for a controller at first.
const (
	oldBatch   = 50
	sleepFirst = 10 * sim.Millisecond
)

// removeUnknown removes ids by one request after another, without a look at the limiter.
func (p *player) removeUnknown(ids []model.TermID, sleep sim.Duration) {
	if len(ids) == 0 {
		return
	}
	n, before := min(oldBatch, len(ids)), len(p.requests[toRemove])
	p.inside(func() {
		env := p.reg.env.Env
		env.Send(env.AnyController(), model.Msg{
			Kind: model.RemoveRequest, Req: env.NextReq(), Router: env.Self(), Body: &model.TermList{Terms: ids[:n]},
		})
	})
	if len(p.requests[toRemove]) == before {
		p.at(p.now.Add(sleep), func() { p.removeUnknown(ids, min(2*sleep, sim.Minute)) })
		return
	}
	next := false
	then := func() {
		if !next {
			next = true
			p.removeUnknown(ids[n:], sleepFirst)
		}
	}
	p.requests[toRemove][before].then = then
	p.at(p.now.Add(p.reg.env.Params().RequestTimeout), then)
}
