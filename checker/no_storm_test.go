package checker_test

import (
	"testing"

	. "gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

// skipRefusals stands for n creates of rtr2.
func (b *tale) skipRefusals(n uint16) {
	b.work(rtr2, b.step)
	b.note(rtr2, model.Msg{Kind: model.NoteRefused, N: n})
}

// With a round trip of a second, each of the 250 slots of the window and the 15 of the pool allows three requests.
func TestRateMayReachWhatTheLimiterAllows(t *testing.T) {
	const limit = 3 * (250 + 15)
	b := exactTale()
	sent := b.work(rtr2, b.step)
	b.until(1500*sim.Millisecond).got(ctl1, sent, model.Msg{Kind: model.CreateRequest})
	b.got(rtr2, b.step, model.Msg{Kind: model.ValidateRequest}) // Its latency of zero does not count.
	b.skipRefusals(limit)
	b.until(2 * sim.Second).skipRefusals(limit)
	b.says(t, "no-storm", Unknown, "the run had no quiet phase")

	const text = "rtr2 sent 796 create requests in one second, at 2.000s; its limiter allows 795: window 250, pool 15"
	b.skipRefusals(1)
	b.says(t, "no-storm", Violated, text)
	b.event("break", rtr1)
	b.until(3 * sim.Second).skipRefusals(1)
	equal(t, "subject after an outside event", b.says(t, "no-storm", Violated, text).Subject, Subject{Router: rtr2})
}

func TestRequestsMustEndByTheDeadline(t *testing.T) {
	b := exactTale()
	b.up()
	b.ask(b.step, id(rtr1, 1))
	b.event("break", rtr2)
	b.settle()
	b.says(t, "no-storm", Holds, "no request after the last change or fault")
	b.until(11 * sim.Second).skipRefusals(2)
	b.ask(b.step, id(rtr1, 1))
	b.until(21*sim.Second-2).says(t, "no-storm", Unknown, "requests were still being sent at 11.000s")
	b.until(21*sim.Second).says(t, "no-storm", Holds, "the last request came at 11.000s, the most in one second was 2")

	b.until(b.deadline()).skipRefusals(1)
	b.says(t, "no-storm", Holds, "")
	b.pass(1)
	b.skipRefusals(3)
	equal(t, "subject", b.says(t, "no-storm", Violated, "rtr2 sent 3 create requests more than").Subject,
		Subject{Router: rtr2})
	b.ask(b.step, id(rtr1, 1))
	equal(t, "subject", b.says(t, "no-storm", Violated, "rtr1 sent 1 remove request more than").Subject,
		Subject{Router: rtr1, Service: web, Term: id(rtr1, 1)})
}
