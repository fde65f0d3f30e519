package calibrate

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
)

// doingsMax is how many actions a summary names.
const doingsMax = 3

// script says briefly how a timeline was understood: what was done, and how requests were answered.
func (p *player) script() string {
	var done, parts []string
	for i := range p.t.Events {
		e := &p.t.Events[i]
		if e.Event != action || e.Ms == 0 || e.What == "" {
			continue
		}
		text := fmt.Sprintf("%s at %v ms", e.doing(), e.Ms)
		if e.added {
			text += " (not in the file)"
		}
		done = append(done, text)
	}
	if n := len(done) - doingsMax; n > 0 {
		done = append(done[:doingsMax], fmt.Sprintf("%d more", n))
	}
	if done != nil {
		parts = append(parts, strings.Join(done, ", "))
	}
	create, remove := p.answering(toCreate), p.answering(toRemove)
	switch {
	case create == remove && create != "":
		parts = append(parts, "creates and removes "+create)
	default:
		for _, one := range []struct{ kind, how string }{{"creates ", create}, {"removes ", remove}} {
			if one.how != "" {
				parts = append(parts, one.kind+one.how)
			}
		}
	}
	if len(p.t.unknown) > 0 {
		parts = append(parts, "ignored: "+strings.Join(p.t.unknown, ", "))
	}
	return strings.Join(parts, "; ")
}

// answering says how the requests of a kind were answered; nothing if there are none.
func (p *player) answering(kind string) string {
	other, supposed := p.how.others[kind]
	switch {
	case len(p.requests[kind]) == 0:
		return ""
	case p.t.has(kind + "-reply"):
		return "answered as recorded"
	case supposed:
		return other.String() + " until a state shows success"
	case p.how.implied[kind]:
		if slices.ContainsFunc(p.t.Events, func(e Event) bool { return e.succeeded() == kind }) {
			return "ok when a state shows success"
		}
		return "unanswered"
	}
	if p.how.assumed[kind] {
		return "ok (assumed: the file has no replies)"
	}
	var rules []string
	for i := range slices.Backward(p.answers) {
		if a := &p.answers[i]; (a.To == "" || a.To == kind) && len(rules) < 3 {
			rules = append(rules, a.String())
			if a.From+a.Until+float64(a.First+a.Every+a.Over) == 0 { // it is for all
				break
			}
		}
	}
	return strings.Join(rules, ", otherwise ")
}

// String says how requests are answered, and which.
func (a *Answer) String() string {
	text := a.With
	if a.With == withNothing {
		text = "unanswered"
	} else {
		text += fmt.Sprintf(" after %v ms", math.Round(a.RoundTrip*1000)/1000)
	}
	for _, part := range []struct {
		some   bool
		format string
		n      any
	}{
		{a.Queue, "%s, one at a time", ""}, {a.From > 0, " from %v ms on", a.From}, {a.Until > 0, " until %v ms", a.Until},
		{a.First > 0, " for the first %d", a.First}, {a.Every > 0, " for each %d.", a.Every},
		{a.Over > 0, " while %d wait", a.Over},
	} {
		if part.some {
			text += fmt.Sprintf(part.format, part.n)
		}
	}
	return text
}

// doing says what an action does.
func (e *Event) doing() string {
	who := cmp.Or(e.Service, e.Term)
	switch {
	case e.Controller > 0:
		who = fmt.Sprint("c", e.Controller)
	case e.Count > 0:
		who = fmt.Sprint(e.Count, " services")
	}
	return strings.TrimSpace(e.What + " " + who)
}
