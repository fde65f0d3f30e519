package calibrate

import (
	"fmt"
	"strings"

	"gyre/model"
	"gyre/sim"
)

// sendValidation replays the validation request of event i, asking about the ids that its recorded replies name.
// Routers do not reply to validations of controllers from before 2024, so one without replies is replayed as such.
func (p *replayer) sendValidation(i int) outcome {
	asked := &p.t.Events[i]
	var list model.CheckList
	for k := i + 1; k < len(p.t.Events) && p.t.Events[k].Event != asked.Event; k++ {
		e := &p.t.Events[k]
		if e.Event != "validate-reply" {
			continue
		}
		for range max(1, min(e.Count, crowdMax)) {
			term := p.terminatorID(e.Term)
			if term == 0 {
				term = model.TermID(1 + len(list.Checks)) // made by nobody
			}
			list.Checks = append(list.Checks, model.Check{Term: term, Marker: 7})
		}
	}
	if len(list.Checks) == 0 {
		return p.replayLegacyValidation(asked)
	}
	m := model.Msg{Kind: model.ValidateRequest, Req: uint64(i), Body: &list}
	if !p.deliver(sim.NodeID(max(asked.Controller, 1)), m) {
		return differed("no channel to ask over")
	}
	return agreed
}

// compareValidationReply checks that the model's reply to the preceding validation has the same answer as recorded
// event i, for as many terminators.
func (p *replayer) compareValidationReply(i int) outcome {
	e, asked := &p.t.Events[i], i
	for asked > 0 && p.t.Events[asked].Event != "validate-sent" {
		asked--
	}
	list := p.checked[uint64(asked)]
	switch {
	case e.notUnderstood != "":
		return unchecked(e.notUnderstood)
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

// replayLegacyValidation acts as the router's handler for a validation from before 2024
// (router/handler_ctrl/validate_terminators.go), which the model lacks: it removes the ids that the registry does
// not know.
func (p *replayer) replayLegacyValidation(e *Event) outcome {
	var unknown []model.TermID
	for i := range min(e.Count, crowdMax) {
		id := model.TermID(1 + i) // made by nobody
		p.names[id] = fmt.Sprintf("unknown-%d", i+1)
		unknown = append(unknown, id)
	}
	if e.Count == 0 && e.Term == "" {
		return unchecked("it does not say which ids it is about")
	}
	for _, name := range splitNames(e.Term) {
		id, valid := p.terminatorID(name), false
		p.callInRouter(func() { valid = p.reg.Valid(id) })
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

// removeUnknown removes ids in batches of oldBatch, bypassing the limiter. Each batch is sent when the previous
// one is answered or has timed out. If a request cannot be sent, it is retried after sleep, which doubles up to a
// minute.
func (p *replayer) removeUnknown(ids []model.TermID, sleep sim.Duration) {
	if len(ids) == 0 {
		return
	}
	n, before := min(oldBatch, len(ids)), len(p.requests[toRemove])
	p.callInRouter(func() {
		env := p.reg.env.Env
		env.Send(env.AnyController(), model.Msg{
			Kind: model.RemoveRequest, Req: env.NextReq(), Router: env.Self(), Body: &model.TermList{Terms: ids[:n]},
		})
	})
	if len(p.requests[toRemove]) == before {
		p.runAt(p.now.Add(sleep), func() { p.removeUnknown(ids, min(2*sleep, sim.Minute)) })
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
	p.runAt(p.now.Add(p.reg.env.Params().RequestTimeout), then)
}
