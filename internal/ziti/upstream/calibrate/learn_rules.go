package calibrate

import (
	"slices"
	"strings"
)

// This file finds the rules behind recorded answers. In a recording that depends on chance, the model sends its
// requests at other times, and they are answered by the same rules.

// exchange is a recorded request and its answer.
type exchange struct {
	term                string
	sentMs, roundTripMs float64 // ms
	reply               string
}

// exchanges pairs the recorded requests of a kind (create or remove) with their replies, in order. If replies were not
// recorded, a terminator's change of state implies success, and a repeated request implies that the earlier one was
// refused as busy. Requests at the end whose reply may have come after the recording are dropped.
func (t *Timeline) exchanges(kind string) []exchange {
	var list []exchange
	indexByRequest := map[int]int{} // from a request's number to its index in list
	longestTripMs := 0.0
	// infer stores the reply that e implies in the open request about e's terminator, if there is one.
	infer := func(e *Event, reply string) {
		tripMs := inferReply(list, e, reply)
		longestTripMs = max(longestTripMs, tripMs)
	}
	mustInfer := !t.hasReplies()
	for i := range t.Events {
		e := &t.Events[i]
		at, alreadySent := indexByRequest[e.Request]
		switch {
		case e.Event == kind+"-sent" && !alreadySent:
			if mustInfer {
				infer(e, withBusy)
			}
			indexByRequest[e.Request] = len(list)
			list = append(list, exchange{term: e.Term, sentMs: e.Ms, reply: withNothing})
		case e.Event == kind+"-reply" && alreadySent && e.notUnderstood == "":
			list[at].roundTripMs, list[at].reply = e.Ms-list[at].sentMs, e.What
			longestTripMs = max(longestTripMs, list[at].roundTripMs)
		case mustInfer && e.succeededRequest() == kind:
			infer(e, withOK)
		}
	}

	end := t.Events[len(t.Events)-1].Ms
	mayBeCutOff := func(x exchange) bool { return x.reply == withNothing && x.sentMs+longestTripMs >= end }
	for len(list) > 0 && mayBeCutOff(list[len(list)-1]) {
		list = list[:len(list)-1]
	}
	return list
}

// inferReply fills in a reply that was not recorded but that event e implies. It stores the reply in the newest
// request about e's terminator, and returns that request's round trip in milliseconds. It returns 0 if there is no
// such request or it has a reply already.
func inferReply(list []exchange, e *Event, reply string) float64 {
	for i := range slices.Backward(list) {
		// x.term is a comma-separated list; the added commas keep T1 from matching T10.
		if x := &list[i]; e.Term != "" && strings.Contains(x.term+",", e.Term+",") {
			if x.reply != withNothing {
				return 0
			}
			x.roundTripMs, x.reply = e.Ms-x.sentMs, reply
			return x.roundTripMs
		}
	}
	return 0
}

// learnRules derives reply rules from the recorded exchanges of a kind: the n-th request is answered like the n-th
// recorded one, and all later ones like the last.
func (t *Timeline) learnRules(kind string) (rules []Answer) {
	list := t.exchanges(kind)
	for i := range slices.Backward(list) {
		a := Answer{To: kind, With: list[i].reply, RoundTrip: list[i].roundTripMs}
		if i < len(list)-1 {
			a.First = i + 1
		}
		rules = append(rules, a)
	}
	return rules
}
