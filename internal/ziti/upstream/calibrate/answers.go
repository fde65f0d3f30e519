package calibrate

import (
	"fmt"
	"slices"

	"gyre/model"
)

// An Answer is a rule for how requests are answered. If several rules fit a request, the newest applies. Times are in
// milliseconds.
type Answer struct {
	To         string  `json:"to,omitempty"`         // create, remove or inspect; empty is create and remove
	With       string  `json:"with"`                 // ok, busy, failed, start-over or nothing
	From       float64 `json:"from,omitempty"`       // only requests sent from then on
	Until      float64 `json:"until,omitempty"`      // only requests sent before; 0 is all
	First      int     `json:"first,omitempty"`      // only the first n requests; 0 is all
	Every      int     `json:"every,omitempty"`      // only every n-th request; 0 is each
	MinWaiting int     `json:"over,omitempty"`       // only requests that find at least n others queued
	Queue      bool    `json:"queue,omitempty"`      // one request at a time
	RoundTrip  float64 `json:"round_trip,omitempty"` // from the request, or from its turn, to the answer
}

// What requests are answered with.
const (
	withOK        = "ok"
	withBusy      = "busy"
	withFailed    = "failed"
	withStartOver = "start-over"
	withNothing   = "nothing"
)

const (
	toCreate  = "create"
	toRemove  = "remove"
	toInspect = "inspect"
)

// What becomes of a dial to a controller that is away.
const (
	dialsRefused    = "refused"
	dialsUnanswered = "unanswered"
)

// defaultRoundTripMs is how long an answer takes if nothing else is said.
const defaultRoundTripMs = 50

// validate says what is wrong with a rule, or nothing.
func (a *Answer) validate() string {
	switch {
	case !slices.Contains([]string{"", toCreate, toRemove, toInspect}, a.To):
		return fmt.Sprintf("answer: to is %q, want create, remove or inspect", a.To)
	case !slices.Contains([]string{withOK, withBusy, withFailed, withStartOver, withNothing}, a.With):
		return fmt.Sprintf("answer: with is %q, want ok, busy, failed, start-over or nothing", a.With)
	case min(a.From, a.Until, a.RoundTrip, float64(min(a.First, a.Every, a.MinWaiting))) < 0 || a.RoundTrip > msMax:
		return "answer: a number is below 0 or too large"
	}
	return ""
}

// covers reports whether the rule is for requests of a kind.
func (a *Answer) covers(kind string) bool { return a.To == kind || a.To == "" && kind != toInspect }

// unconditional reports whether the rule applies to every request that it covers.
func (a *Answer) unconditional() bool {
	return a.From+a.Until == 0 && a.First+a.Every+a.MinWaiting == 0
}

// appliesTo reports whether the rule applies to the k-th request of a kind, given when it was sent and how many
// requests were waiting then.
func (a *Answer) appliesTo(kind string, k int, ms float64, waiting int) bool {
	inWindow := ms >= a.From && (a.Until == 0 || ms < a.Until)
	selected := (a.First == 0 || k <= a.First) && (a.Every == 0 || k%a.Every == 0)
	return a.covers(kind) && inWindow && selected && waiting >= a.MinWaiting
}

// answerByRules acts as the controller or SDK for one request of the given kind (create, remove or inspect). It
// finds the newest of the script's reply rules that applies, and schedules a call of reply with that rule's answer
// after the rule's round-trip time. Without a rule the request stays unanswered.
//
// OpenZiti may order the requests and replies of one instant differently from the model, so in nondeterministic
// timelines their order is randomized.
func (p *replayer) answerByRules(kind string, reply func(with string)) {
	if p.deferRequest() { // At random, handle the request after the other events of this instant.
		p.runAt(p.now, func() { p.answerByRules(kind, reply) })
		return
	}

	p.requestCount[kind]++
	var rule *Answer
	for i := range p.answers {
		if p.answers[i].appliesTo(kind, p.requestCount[kind], p.nowMs(), p.waiting) {
			rule = &p.answers[i]
		}
	}
	if rule == nil || rule.With == withNothing {
		return
	}

	when := p.now.Add(msToDuration(rule.RoundTrip))
	if rule.Queue { // the controller serves one request at a time, so this one waits for its turn
		when = max(p.now, p.controllerFreeAt).Add(msToDuration(rule.RoundTrip))
		p.controllerFreeAt = when
		p.waiting++ // Some rules apply only while enough requests are waiting.
		p.runAt(when, func() { p.waiting-- })
	}
	p.runAt(when, func() {
		// Only a nondeterministic replay has a writer, whose random numbers are used here.
		isNondeterministic := p.writer != nil
		if isNondeterministic && p.writer.chance.Chance(1, 2) { // Reply after the other events of this instant.
			p.runAt(p.now, func() { reply(rule.With) })
			return
		}
		reply(rule.With)
	})
}

// replyCode converts the recorded word for a reply into the code and flags that the model's controllers send.
func replyCode(word string) (model.Code, model.Flags) {
	switch word {
	case withOK:
		return model.OK, 0
	case withBusy:
		return model.Busy, 0
	case withStartOver:
		return model.Failed, model.StartOver
	default:
		return model.Failed, 0
	}
}
