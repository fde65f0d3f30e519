package calibrate

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"gyre/internal/cli"
)

// actionsShown is how many actions a summary names.
const actionsShown = 3

// describeScript summarizes in one line, for the report, how a recording was replayed: its first actions after the
// setup, how create and remove requests were answered, and which unknown fields were ignored.
func (p *replayer) describeScript() string {
	var actions, parts []string
	for i := range p.timeline.Events {
		e := &p.timeline.Events[i]
		isSetup, onlyChangesReplies := e.Ms == 0, e.What == ""
		if e.Event != action || isSetup || onlyChangesReplies {
			continue
		}
		text := fmt.Sprintf("%s at %v ms", e.describeAction(), e.Ms)
		if e.inferred {
			text += " (not in the file)"
		}
		actions = append(actions, text)
	}
	if n := len(actions) - actionsShown; n > 0 {
		actions = append(actions[:actionsShown], fmt.Sprintf("%d more", n))
	}
	if actions != nil {
		parts = append(parts, strings.Join(actions, ", "))
	}

	create, remove := p.describeReplies(toCreate), p.describeReplies(toRemove)
	if create == remove && create != "" {
		parts = append(parts, "creates and removes "+create)
	} else {
		if create != "" {
			parts = append(parts, "creates "+create)
		}
		if remove != "" {
			parts = append(parts, "removes "+remove)
		}
	}

	if len(p.timeline.unknown) > 0 {
		parts = append(parts, "ignored: "+strings.Join(p.timeline.unknown, ", "))
	}
	return strings.Join(parts, "; ")
}

// describeReplies says in a phrase, for the report, how create or remove requests were answered in this replay: as
// recorded, as inferred from state changes, by assumption, or by up to three reply rules, newest first. It is
// empty if the router sent no such request.
func (p *replayer) describeReplies(kind string) string {
	fallback, hasFallback := p.interp.fallbackReply[kind]
	switch {
	case len(p.requests[kind]) == 0:
		return ""
	case p.timeline.has(kind + "-reply"):
		return "answered as recorded"
	case hasFallback:
		return fallback.String() + " until a state shows success"
	case p.interp.successImplied[kind]:
		if slices.ContainsFunc(p.timeline.Events, func(e Event) bool { return e.succeededRequest() == kind }) {
			return "ok when a state shows success"
		}
		return "unanswered"
	}
	if p.interp.successAssumed[kind] {
		return "ok (assumed: the file has no replies)"
	}
	var rules []string
	for i := range slices.Backward(p.answers) {
		if a := &p.answers[i]; a.covers(kind) && len(rules) < 3 {
			rules = append(rules, a.String())
			if a.unconditional() { // it hides older rules
				break
			}
		}
	}
	return strings.Join(rules, ", otherwise ")
}

// String describes the reply rule in English: the reply, its delay, and the conditions that select requests, as in
// "busy after 50 ms for the first 3".
func (a *Answer) String() string {
	text := a.With
	if a.With == withNothing {
		text = "unanswered"
	} else {
		text += fmt.Sprintf(" after %v ms", math.Round(a.RoundTrip*1000)/1000)
	}
	addIf := func(applies bool, format string, args ...any) {
		if applies {
			text += fmt.Sprintf(format, args...)
		}
	}
	addIf(a.Queue, ", one at a time")
	addIf(a.From > 0, " from %v ms on", a.From)
	addIf(a.Until > 0, " until %v ms", a.Until)
	addIf(a.First > 0, " for the first %d", a.First)
	addIf(a.Every > 0, " for each %d.", a.Every)
	addIf(a.MinWaiting > 0, " while %d wait", a.MinWaiting)
	return text
}

// describeAction says what an action does.
func (e *Event) describeAction() string {
	who := cmp.Or(e.Service, e.Term)
	switch {
	case e.Controller > 0:
		who = fmt.Sprint("c", e.Controller)
	case e.Count > 0:
		who = cli.Plural(e.Count, "service")
	}
	return strings.TrimSpace(e.What + " " + who)
}
