package calibrate

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"gyre/model"
	"gyre/model/hosting"
	"gyre/sim"
)

// This file looks inside the model's router: at what it notes, and at what it holds.

// noted takes a note of the router.
func (p *player) noted(m model.Msg) {
	switch m.Kind {
	case model.NoteState:
		if m.Code == model.WhyReplaced { // OpenZiti logs nothing: the new terminator takes the place in its map
			return
		}
		p.states[m.Term] = m.State
		if m.State == model.Absent {
			delete(p.states, m.Term)
		}
		if !p.suite.created {
			p.see(m.Term, changed(m))
		}
	case model.NoteObject:
		p.sdk.took = p.sdk.took || m.Code == model.WhyReplacing || m.Code == model.WhyNewer
		term := m.Term
		if m.Code == model.WhyStaleBind { // OpenZiti logs the id that it has made for the new bind
			term = model.TermID(1 + len(p.names)) // made by nobody
		}
		p.see(term, changed(m))
	case model.NoteGaveUp:
		p.see(m.Term, Event{Event: "give-up"})
	case model.NoteWindow:
		p.see(0, Event{Event: "limiter-window", Count: int(m.N)})
	}
}

func changed(m model.Msg) Event {
	e := Event{Event: state, What: "removed", Why: reason("", m.Code)}
	if m.State != model.Absent {
		e.What = stateNames[m.From] + "->" + stateNames[m.State]
	}
	return e
}

// starts comes before each step.
func (p *player) starts() {
	if p.sdk.env != nil {
		p.sdk.env.g, p.sdk.env.used = p.reg, false
	}
}

// stepped looks at what no message or note tells.
func (p *player) stepped() {
	r, ok := p.reg.Registry.(interface{ Passing() bool })
	passing := ok && r.Passing()
	if passing && !p.passing {
		p.see(0, Event{Event: "reestablish-begin"})
	}
	p.passing = passing
	taken, _ := p.r.Limits()
	if !p.reg.env.used && (p.sdk.env == nil || !p.sdk.env.used) {
		for range p.taken - taken {
			p.see(0, Event{Event: "limiter-expired"})
		}
	}
	p.taken = taken
}

// holds is what is inside the router, by the names that recordings have for it.
func (p *player) holds() map[string]any {
	taken, window := p.r.Limits()
	seen := map[string]any{
		"entries": len(p.states), "establishing": 0, "established": 0, "in-flight": taken, "window": window,
		"sent": len(p.requests[toCreate]), "creates": len(p.requests[toCreate]), "removes": len(p.requests[toRemove]),
	}
	for _, s := range p.states {
		if n, counted := seen[stateNames[s]].(int); counted {
			seen[stateNames[s]] = n + 1
		}
	}
	for c := sim.NodeID(ctrlMax); c > 0; c-- {
		s := p.r.Control(c)
		for _, of := range []string{fmt.Sprintf("c%d.", c), ""} { // without a name it is c1
			seen[of+"unresponsive"], seen[of+"connected"], seen[of+"registered"] = s.Unresponsive, s.Connected, s.Registered
			seen[of+"latency"] = fmt.Sprintf("%dms", s.Latency.Milliseconds())
		}
	}
	return seen
}

// terminator adds what the router holds of a terminator.
func (p *player) terminator(name string, seen map[string]any) {
	if l, found := p.seenOf(p.term(name)); found {
		seen[name+".state"], seen[name+".operationActive"] = stateNames[l.State], l.Active
		seen[name+".created"], seen[name+".closed"] = l.Created, l.Closed
	}
}

// look compares what was seen inside the real code with the inside of the model.
func (p *player) look(i int) outcome {
	seen := p.t.Events[i].Inside
	if len(seen) == 0 {
		return unjudged("a log line that has no counterpart in the model")
	}
	holds := p.holds()
	var differs []string
	for _, name := range slices.Sorted(maps.Keys(seen)) {
		term, of, _ := strings.Cut(name, ".")
		if strings.HasPrefix(term, "T") {
			p.terminator(term, holds)
		}
		have, known := holds[name]
		switch {
		case known:
		case of == "created" || of == "closed":
			if fmt.Sprint(seen[term+".closed"]) == "true" {
				return unjudged("the model keeps nothing of a terminator that was closed and swept")
			}
			have = false
		case of == "state" || of == "operationActive":
			have = "none: " + term + " is not there"
		default:
			return unjudged(fmt.Sprintf("unknown name %q", name))
		}
		p.looks[i] = append(p.looks[i], look{name, have})
		if !equal(have, seen[name]) {
			differs = append(differs, fmt.Sprintf("%s=%v", name, have))
		}
	}
	if differs != nil {
		return differed(strings.Join(differs, " "))
	}
	return agreed
}

// look is something that was seen inside the model's router.
type look struct {
	name  string
	value any
}

// number returns the number that a value is, or NaN.
func number(value any) float64 {
	n, err := strconv.ParseFloat(fmt.Sprint(value), 64)
	if err != nil {
		return math.NaN()
	}
	return n
}

func equal(a, b any) bool { return fmt.Sprint(a) == fmt.Sprint(b) || number(a) == number(b) }

// seenOf looks at one terminator of either registry.
func (p *player) seenOf(id model.TermID) (hosting.Looks, bool) {
	if p.sdk.SDK != nil && id.SDK() {
		return looksOf(p.sdk.SDK, id)
	}
	return looksOf(p.reg.Registry, id)
}

// looksOf returns what a registry shows of a terminator; false if it has none, or shows nothing.
func looksOf(registry any, id model.TermID) (hosting.Looks, bool) {
	if r, ok := registry.(hosting.Looker); ok {
		return r.Look(id)
	}
	return hosting.Looks{}, false
}
