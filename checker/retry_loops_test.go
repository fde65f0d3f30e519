package checker_test

import (
	"strings"
	"testing"

	"gyre/checker"
	. "gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

func init() { canaries = append(canaries, insistence...) }

// refuse adds a request to ctl1 and its refusal.
func (b *tale) refuse(router sim.NodeID, m model.Msg, code model.Code) {
	m.Code = code
	reply := m
	reply.Kind++ // the answers follow the requests
	b.got(router, b.got(ctl1, b.step, m), reply)
}

// insist refuses a request n times. The router repeats it some time after each refusal.
func (b *tale) insist(router sim.NodeID, m model.Msg, code model.Code, n int, wait func(n int) sim.Duration) {
	m.Router = router
	b.work(router, b.step)
	b.sends(router, m)
	for i := range n {
		b.refuse(router, m, code)
		if d := wait(i); d > 0 {
			b.pass(d)
			b.tick(router, b.step)
		}
		b.sends(router, m)
	}
}

func never(int) sim.Duration { return 0 }

// calmly ends a tale in which faults went on while the requests were made, and everything is right at the end.
func (b *tale) calmly() checker.Report {
	b.event("heal", 0)
	b.settle()
	return b.finish(long)
}

// insistence has the canaries of no-storm during faults.
var insistence = []canary{
	{"no-storm", "a refused remove is repeated at once, for a minute", Violated, Witness, func(b *tale) checker.Report {
		b.up()
		b.insist(rtr1, model.Msg{Kind: model.RemoveRequest, Term: id(rtr1, 1)}, model.Failed, 6000, never)
		return b.calmly()
	}},
	{"no-storm", "a refused create is repeated at once, whatever comes from outside meanwhile", Violated, Witness,
		func(b *tale) checker.Report {
			b.bind(rtr1, web, 1)
			m := model.Msg{Kind: model.CreateRequest, Term: id(rtr1, 1), Service: web}
			b.insist(rtr1, m, model.Failed, 1000, func(n int) sim.Duration {
				if n%100 == 0 {
					b.event("slow", ctl2)
				}
				return 0
			})
			b.create(b.host(b.step, id(rtr1, 1), web, 0), id(rtr1, 1), web, 0)
			return b.calmly()
		}},
	{"no-storm", "a refused remove is repeated when a worker is free, which takes a while", Violated, Witness,
		func(b *tale) checker.Report {
			b.up()
			b.insist(rtr1, model.Msg{Kind: model.RemoveRequest, Term: id(rtr1, 1)}, model.Failed, 600,
				func(n int) sim.Duration { return sim.Duration(n%20) * 10 * sim.Millisecond })
			return b.calmly()
		}},
	{"no-storm", "a refused batch is repeated at once", Violated, Witness, func(b *tale) checker.Report {
		b.up()
		list := &model.TermList{Terms: []model.TermID{id(rtr1, 1), id(rtr1, 2)}}
		b.insist(rtr1, model.Msg{Kind: model.RemoveRequest, Body: list}, model.Failed, 700, never)
		return b.calmly()
	}},
	{"no-storm", "the limiter is gone, among faults", Violated, Witness, func(b *tale) checker.Report {
		a := b.up()
		b.hop = 5
		for range 30_000 {
			b.request(a, id(rtr1, 1), web, 0)
		}
		return b.calmly()
	}},
	{"no-storm", "refused, and every controller tried at once before it waits", Holds, None, func(b *tale) checker.Report {
		b.up()
		b.insist(rtr1, model.Msg{Kind: model.RemoveRequest, Term: id(rtr1, 1)}, model.Failed, 1800,
			func(n int) sim.Duration {
				if n%2 == 0 {
					return 0
				}
				return sim.Second
			})
		return b.calmly()
	}},
	{"no-storm", "refused, and a pause of a second each time", Holds, None, func(b *tale) checker.Report {
		b.up()
		b.insist(rtr1, model.Msg{Kind: model.RemoveRequest, Term: id(rtr1, 1)}, model.Failed, 600,
			func(int) sim.Duration { return sim.Second })
		return b.calmly()
	}},
	{"no-storm", "refused, with exponential backoff", Holds, None, func(b *tale) checker.Report {
		b.up()
		b.insist(rtr1, model.Msg{Kind: model.RemoveRequest, Term: id(rtr1, 1)}, model.Failed, 20,
			func(n int) sim.Duration { return 10 * sim.Millisecond << min(n, 12) })
		return b.calmly()
	}},
	{"no-storm", "busy asks for a prompt retry, and the limiter is the brake", Holds, None, func(b *tale) checker.Report {
		b.up()
		b.insist(rtr1, model.Msg{Kind: model.CreateRequest, Term: id(rtr1, 1), Service: web}, model.Busy, 6000, never)
		return b.calmly()
	}},
	{"no-storm", "a burst of refusals, shorter than a router waits for one answer", Holds, None, func(b *tale) checker.Report {
		b.up()
		b.insist(rtr1, model.Msg{Kind: model.RemoveRequest, Term: id(rtr1, 1)}, model.Failed, 450, never)
		return b.calmly()
	}},
	{"no-storm", "repeated at once, but each refusal takes its time", Holds, None, func(b *tale) checker.Report {
		b.up()
		b.hop = 3 * sim.Second
		b.insist(rtr1, model.Msg{Kind: model.RemoveRequest, Term: id(rtr1, 1)}, model.Failed, 170, never)
		b.hop = 5 * sim.Millisecond
		return b.calmly()
	}},
	{"no-storm", "refused, and wanted anew each time before it is asked for again", Holds, None, func(b *tale) checker.Report {
		b.up()
		b.insist(rtr1, model.Msg{Kind: model.CreateRequest, Term: id(rtr1, 2), Service: web}, model.Failed, 1000,
			func(int) sim.Duration {
				b.note(rtr1, model.Msg{Kind: model.NoteState, Term: id(rtr1, 2), Service: web, N: 1,
					State: model.Establishing, Code: model.WhyHost})
				return 0
			})
		b.entry(rtr1, id(rtr1, 2), web, 1, model.Absent)
		return b.calmly()
	}},
	{"no-storm", "each of many is refused once", Holds, None, func(b *tale) checker.Report {
		b.up()
		for n := range uint32(2000) {
			b.insist(rtr1, model.Msg{Kind: model.RemoveRequest, Term: id(rtr1, n+2)}, model.Failed, 1, never)
			b.refuse(rtr1, model.Msg{Kind: model.RemoveRequest, Term: id(rtr1, n+2)}, model.OK)
		}
		return b.calmly()
	}},
}

// TestRetryLoopVerdictExplainsBound checks that the verdict says how its bound is computed.
func TestRetryLoopVerdictExplainsBound(t *testing.T) {
	b := recordedTale()
	b.up()
	b.insist(rtr1, model.Msg{Kind: model.RemoveRequest, Term: id(rtr1, 1)}, model.Failed, 6000, never)
	r := b.calmly()
	b.tape.Explain(r.Verdicts)
	v := expect(t, r, "no-storm", Violated, Witness)
	want := "rtr1 sent the remove request for rtr1#1 again and again, each time less than 500ms after it was " +
		"refused, 6000 times from 0.090s for 59.99s; at most 13 requests were expected"
	if v.Text != want {
		t.Errorf("got  %s\nwant %s", v.Text, want)
	}
	if s := v.Subject; s.Router != rtr1 || s.Term != id(rtr1, 1) || len(v.Chain) == 0 {
		t.Errorf("subject %+v, %d links", s, len(v.Chain))
	}
}

func TestRetryLoopVerdictDescribesItsSubjectAndMentionsALongerLoop(t *testing.T) {
	b := newTale()
	b.up()
	b.insist(rtr1, model.Msg{Kind: model.RemoveRequest, Term: id(rtr1, 1)}, model.Failed, 600, never)
	b.insist(rtr1, model.Msg{Kind: model.RemoveRequest, Term: id(rtr1, 2)}, model.Failed, 900, never)
	v := expect(t, b.calmly(), "no-storm", Violated, Witness)
	s := v.Sentence()
	if v.Subject.Term != id(rtr1, 1) || !strings.Contains(s.What, "rtr1#1 again") ||
		!strings.Contains(s.What, "600 times") || !strings.Contains(s.More, "rtr1#2 again and again, 900") {
		t.Errorf("subject %+v: %s", v.Subject, v.Text)
	}
}
