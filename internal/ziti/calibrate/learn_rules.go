package calibrate

import (
	"slices"
	"strings"
)

// This file finds the rules behind recorded answers. In a recording that depends on chance, the model sends its
// requests at other times, and they are answered by the same rules.

// exchange is a recorded request and its answer.
type exchange struct {
	term       string
	sent, took float64 // ms
	with       string
}

// exchanges returns the recorded requests of a kind in order. The last ones have no answer if the recording ended
// before it came; they are left out.
func (t *Timeline) exchanges(kind string) []exchange {
	var list []exchange
	number, took, replies := map[int]int{}, 0.0, t.replies()
	for i := range t.Events {
		e := &t.Events[i]
		at, known := number[e.Request]
		switch {
		case e.Event == kind+"-sent" && !known:
			if !replies { // it was sent again as soon as it was refused
				took = max(took, answered(list, e, withBusy))
			}
			number[e.Request] = len(list)
			list = append(list, exchange{term: e.Term, sent: e.Ms, with: withNothing})
		case e.Event == kind+"-reply" && known && e.odd == "":
			list[at].took, list[at].with = e.Ms-list[at].sent, e.What
			took = max(took, list[at].took)
		case !replies && e.succeeded() == kind:
			took = max(took, answered(list, e, withOK))
		}
	}
	end := t.Events[len(t.Events)-1].Ms
	for len(list) > 0 && list[len(list)-1].with == withNothing && list[len(list)-1].sent+took >= end {
		list = list[:len(list)-1]
	}
	return list
}

// answered notes what the newest request about a terminator was answered with, as an event shows. It returns how long
// that took; 0 if no request waits.
func answered(list []exchange, e *Event, with string) float64 {
	for i := range slices.Backward(list) {
		if x := &list[i]; e.Term != "" && strings.Contains(x.term+",", e.Term+",") {
			if x.with != withNothing {
				return 0
			}
			x.took, x.with = e.Ms-x.sent, with
			return x.took
		}
	}
	return 0
}

// learned finds the rules by which requests of a kind were answered: like the recorded ones, in order, and all that
// come later like the last.
func (t *Timeline) learned(kind string) (rules []Answer) {
	list := t.exchanges(kind)
	for i := range slices.Backward(list) {
		a := Answer{To: kind, With: list[i].with, RoundTrip: list[i].took}
		if i < len(list)-1 {
			a.First = i + 1
		}
		rules = append(rules, a)
	}
	return rules
}
