package storm

import (
	"fmt"

	"gyre/checker/internal/phrase"
	"gyre/checker/internal/property"
	"gyre/checker/verdict"
	"gyre/model"
)

func (x *noStorm) describeRate(r *property.Run) verdict.Verdict {
	m := &x.peak
	v := verdict.Verdict{Status: verdict.Violated, Rung: verdict.Witness, At: m.at,
		Subject: verdict.Subject{Router: m.router},
		Text: fmt.Sprintf("%s sent %d %s requests in one second, at %s", r.NodeName(m.router), m.count, m.kind,
			phrase.Time(m.at))}
	v.Remark("its limiter allows %d: window %d, pool %d and %d terminators, each free again after a round trip of %s "+
		"at the earliest", x.maxRate(r), r.Config.Params.WindowMax, r.Config.Params.PoolWorkers, r.View.NumPlaces(),
		phrase.Span(2*x.minLatency))
	return v
}

func (t *traffic) example() *lateMessages {
	if t.shown.Found {
		return &t.shown
	}
	return &t.late
}

// describeDeadline says which deadline the example has missed. The run's bound counts from the scenario's last step, so
// it does not apply to a message that is late only because the last steps have not reached its router.
func (t *traffic) describeDeadline(e *property.End) string {
	if t.shown.Found {
		return "more than " + phrase.Span(e.Bound.Length) + " after the last change or fault"
	}
	return "after the time to recover from the last relevant change or fault had passed"
}

func (t *traffic) describeLateRequests(r *property.Run, e *property.End) verdict.Verdict {
	l := t.example()
	v := l.Verdict(r, verdict.Deadline)
	if l.Place == property.NoPlace { // The terminator is not known, so name only the router.
		v.Subject = verdict.Subject{Router: l.Node}
	}
	when := "at " + phrase.Time(l.At)
	if l.Count > 1 {
		when = "the first " + when + " and the newest at " + phrase.Time(l.Last)
	}
	v.Text = fmt.Sprintf("%s sent %s %s, %s", r.NodeName(l.Node),
		phrase.Count(l.Count, requestOf(&model.Msg{Kind: l.kind}).String()+" request"), t.describeDeadline(e), when)
	if !t.shown.Found {
		return v
	}
	return property.WithBound(&e.Bound, v)
}

func (t *traffic) describeLateGossip(r *property.Run, e *property.End) verdict.Verdict {
	l := t.example()
	v := l.Verdict(r, verdict.Deadline)
	v.Problem = l.kind.String()
	v.Text = fmt.Sprintf("digests and changes do not end: %d came %s, the first at %s with %s and the newest at %s",
		l.Count, t.describeDeadline(e), phrase.Time(l.At), r.NodeName(l.Node), phrase.Time(t.lastAt))
	return v
}

// describeLast describes a run in which the property holds.
func (x *noStorm) describeLast(r *property.Run) string {
	if x.gossip.total > 0 {
		return "the last digest or change came at " + phrase.Time(x.gossip.lastAt)
	}
	text := "no request after the last change or fault"
	if x.requests.lastAt > r.History.LastStep {
		text = fmt.Sprintf("the last request came at %s, the most in one second was %d", phrase.Time(x.requests.lastAt),
			x.peak.count)
	}
	if n := uint64(len(x.confirmations.times)); n > 0 {
		text += "; besides, " + phrase.Count(n, "slow request") + " only confirmed what the controllers had"
	}
	return text
}

// verdict returns the violation for a tight retry loop, in which a router or a program repeated a refused request
// without backing off. The text describes the request that was the first to loop, which is the verdict's subject.
func (l *retryLoops) verdict(r *property.Run) verdict.Verdict {
	v, loop := l.firstLoop.Verdict(r, verdict.Witness), &l.ofFirst
	v.Text = fmt.Sprintf("%s again and again, each time less than %s after it was refused, %s", loop.describeRequest(r),
		phrase.Span(minBackoff(r)), loop.describeExtent())
	v.Remark("at most %d requests were expected", maxRetries(r, loop.to.Sub(loop.from)))
	if l.longest.retries > loop.retries {
		v.Remark("in the worst such loop, %s again and again, %s", l.longest.describeRequest(r), l.longest.describeExtent())
	}
	v.Early = v.Early && l.longest.to < r.View.Focus()
	return v
}

func (l *retryLoop) describeRequest(r *property.Run) string {
	if l.key.kind == bindRequest {
		return r.NodeName(l.key.host) + " sent the request to host through " + r.NodeName(l.router)
	}
	term := l.key.term
	return fmt.Sprintf("%s sent the %s request for %s", r.NodeName(term.Router()), l.key.kind, r.TermName(term))
}

func (l *retryLoop) describeExtent() string {
	return fmt.Sprintf("%d times from %s for %s", l.retries, phrase.Time(l.from), phrase.Span(l.to.Sub(l.from)))
}
