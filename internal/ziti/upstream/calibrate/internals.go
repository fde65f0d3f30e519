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

// This file observes the model's router: the notes that it emits, and its internal state.

// handleNote translates a note (a diagnostic message of the model's router) into the event that OpenZiti would
// have logged, and appends it to the model's event log. It also keeps p.states, the state of each terminator,
// current.
func (p *replayer) handleNote(m model.Msg) {
	switch m.Kind {
	case model.NoteState:
		if m.Code == model.WhyReplaced { // OpenZiti logs nothing: the new terminator takes the place in its map
			return
		}
		p.states[m.Term] = m.State
		if m.State == model.Absent {
			delete(p.states, m.Term)
		}
		// The oldest releases have no states of terminators, and so log no changes of state.
		if !p.suite.legacy {
			p.logEvent(m.Term, stateEvent(m))
		}
	case model.NoteObject:
		p.handleUnregisteredState(m)
	case model.NoteGaveUp:
		p.logEvent(m.Term, Event{Event: "give-up"})
	case model.NoteWindow:
		p.logEvent(noTerminator, Event{Event: "limiter-window", Count: int(m.N)})
	}
}

// handleUnregisteredState logs the change of state of a terminator that is not the one that the registry holds under
// its id, as when two binds of an SDK compete for that id. m.Code is the reason for the change.
func (p *replayer) handleUnregisteredState(m model.Msg) {
	term := m.Term
	switch m.Code {
	case model.WhyReplacing, model.WhyNewer: // The new bind replaces the existing one.
		p.sdk.tookOver = true
	case model.WhyStaleBind: // The new bind loses. OpenZiti logs it under an id of its own, which the model lacks.
		term = model.TermID(1 + len(p.names)) // an id that no real terminator has
	}
	p.logEvent(term, stateEvent(m))
}

func stateEvent(m model.Msg) Event {
	e := Event{Event: state, What: "removed", Why: canonicalReason("", m.Code)}
	if m.State != model.Absent {
		e.What = stateNames[m.From] + "->" + stateNames[m.State]
	}
	return e
}

// prepareStep comes before each step.
func (p *replayer) prepareStep() {
	if p.sdk.env != nil {
		p.sdk.env.registry, p.sdk.env.limiterUsed = p.registry, false
	}
}

// observeStep runs after each step of the router and logs two events that show only as changes of its state: it
// began a pass to re-create its terminators, or slots of its rate limiter expired.
func (p *replayer) observeStep() {
	registry, ok := p.registry.Registry.(hosting.Recorded)
	passing := ok && registry.Passing()
	if passing && !p.reestablishing {
		p.logEvent(noTerminator, Event{Event: "reestablish-begin"})
	}
	p.reestablishing = passing

	// An expiry is not reported, so infer it from the number of slots in use. That works only if neither the tunneler's
	// registry nor that of the SDKs has called the limiter in this step.
	slotsTaken, _ := p.router.Limits()
	limiterUsed := p.registry.env.limiterUsed || p.sdk.env != nil && p.sdk.env.limiterUsed
	if !limiterUsed { // so any slot that became free has expired
		for range p.slotsBefore - slotsTaken {
			p.logEvent(noTerminator, Event{Event: "limiter-expired"})
		}
	}
	p.slotsBefore = slotsTaken
}

// snapshot returns the router's counters and the state of its control channels, under the names that recordings
// use.
func (p *replayer) snapshot() map[string]any {
	slotsTaken, window := p.router.Limits()
	values := map[string]any{
		"entries": len(p.states), "establishing": 0, "established": 0, "in-flight": slotsTaken, "window": window,
		"sent": len(p.requests[toCreate]), "creates": len(p.requests[toCreate]), "removes": len(p.requests[toRemove]),
	}
	for _, s := range p.states {
		// Count only the states that have a counter above: establishing and established.
		if n, counted := values[stateNames[s]].(int); counted {
			values[stateNames[s]] = n + 1
		}
	}
	for ctrl := sim.NodeID(ctrlMax); ctrl > 0; ctrl-- {
		s := p.router.Control(ctrl)
		// A name without a prefix refers to c1, which this loop visits last.
		for _, prefix := range []string{fmt.Sprintf("c%d.", ctrl), ""} {
			values[prefix+"unresponsive"] = s.Unresponsive
			values[prefix+"connected"] = s.Connected
			values[prefix+"registered"] = s.Registered
			values[prefix+"latency"] = fmt.Sprintf("%dms", s.Latency.Milliseconds())
		}
	}
	return values
}

// addTerminatorState adds what the router holds of a terminator.
func (p *replayer) addTerminatorState(name string, seen map[string]any) {
	if l, found := p.inspectTerminator(p.terminatorID(name)); found {
		seen[name+".state"], seen[name+".operationActive"] = stateNames[l.State], l.Active
		seen[name+".created"], seen[name+".closed"] = l.Created, l.Closed
	}
}

// compareInternals compares the internal values that event i recorded of the real router with those of the model,
// and remembers the model's for a comparison across seeds. The event is left unchecked if it has no values, or one
// that the model cannot know.
func (p *replayer) compareInternals(i int) outcome {
	recorded := p.timeline.Events[i].Internals
	if len(recorded) == 0 {
		return unchecked(noCounterpart)
	}
	values := p.snapshot()
	var differs []string
	for _, name := range slices.Sorted(maps.Keys(recorded)) {
		term, _, _ := strings.Cut(name, ".")
		if strings.HasPrefix(term, "T") { // a name such as T1.state is a field of terminator T1
			p.addTerminatorState(term, values)
		}
		have, known := values[name]
		if !known { // as when the model does not have the terminator
			absent, problem := valueIfAbsent(name, recorded)
			if problem != "" {
				return unchecked(problem)
			}
			have = absent
		}
		p.observations[i] = append(p.observations[i], observation{name, have})
		if !equal(have, recorded[name]) {
			differs = append(differs, fmt.Sprintf("%s=%v", name, have))
		}
	}
	if differs != nil {
		return differed(strings.Join(differs, " "))
	}
	return agreed
}

// valueIfAbsent returns the model's value for a field of a terminator that it does not have, such as T1.state. If no
// value can be given, problem says why. recorded has all the values that were recorded together with this one.
func valueIfAbsent(name string, recorded map[string]any) (value any, problem string) {
	term, field, _ := strings.Cut(name, ".")
	switch field {
	case "created", "closed":
		if wasClosed := fmt.Sprint(recorded[term+".closed"]) == "true"; wasClosed {
			return nil, sweptAway
		}
		return false, ""
	case "state", "operationActive":
		return "none: " + term + " is not there", "" // This differs from any recorded value, and says why.
	}
	return nil, fmt.Sprintf("unknown name %q", name)
}

// observation is one named value inside the model's router.
type observation struct {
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

// inspectTerminator looks at one terminator of either registry.
func (p *replayer) inspectTerminator(id model.TermID) (hosting.Looks, bool) {
	if p.sdk.SDK != nil && id.SDK() {
		return inspectIn(p.sdk.SDK, id)
	}
	return inspectIn(p.registry.Registry, id)
}

// inspectIn returns what a registry shows of a terminator; false if it has none, or shows nothing.
func inspectIn(registry any, id model.TermID) (hosting.Looks, bool) {
	if r, ok := registry.(hosting.Looker); ok {
		return r.Look(id)
	}
	return hosting.Looks{}, false
}
