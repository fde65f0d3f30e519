package checker_test

import (
	"testing"

	"gyre/checker"
	. "gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

func TestWhatEndsAValidation(t *testing.T) {
	const conn = 7
	does := func(node sim.NodeID, kind sim.EffectKind, conn sim.ConnID, message model.Kind) func(*tale) {
		return func(b *tale) {
			b.c.Effect(b.stamp(node, b.step, 0), &sim.Effect[model.Msg]{Kind: kind, Conn: conn, Msg: model.Msg{Kind: message}})
		}
	}
	for name, c := range map[string]struct {
		then func(b *tale)
		want Status
	}{
		"answer that cannot be sent":    {does(rtr2, sim.Refused, conn, model.ValidateReply), Holds},
		"another message that cannot":   {does(rtr2, sim.Refused, conn, model.CreateRequest), Violated},
		"answer on another connection":  {does(rtr2, sim.Send, conn+1, model.ValidateReply), Violated},
		"router closes the connection":  {does(rtr2, sim.Close, conn, 0), Holds},
		"controller exits":              {does(ctl2, sim.Exit, 0, 0), Holds},
		"another controller exits":      {does(ctl1, sim.Exit, 0, 0), Violated},
		"router has no control channel": {func(b *tale) { b.channel(rtr2, ctl1, false) }, Violated},
		"router crashes and reconnects": {func(b *tale) {
			b.event("crash", rtr2)
			b.start(rtr2)
			b.channel(rtr2, ctl1, true)
		}, Holds},
	} {
		t.Run(name, func(t *testing.T) {
			b := exactTale()
			b.up()
			asked := b.input(rtr2, b.step, sim.Input[model.Msg]{Kind: sim.Deliver, From: ctl2, Conn: conn,
				Msg: model.Msg{Kind: model.ValidateRequest}})
			c.then(b)
			b.settle()
			if c.want == Holds {
				b.until(sim.Hour).says(t, "no-stuck", Holds, "nothing is under way")
				return
			}
			v := b.until(sim.Hour).says(t, "no-stuck", Violated, "rtr2 still owes ctl2 an answer to its validation after 59m59s")
			equal(t, "evidence", []any{v.Step, v.Evidence}, []any{asked, Evidence{Kind: OfAnswer, Step: asked}})
		})
	}
}

func TestQueuedDeleteCountsOnlyAtAMemberWithAQueue(t *testing.T) {
	for _, c := range []struct {
		release model.Release
		member  model.Flags
		want    Status
	}{{model.Ziti210, model.On, Violated}, {model.Ziti210, 0, Holds}, {model.Ziti118, model.On, Holds}} {
		cfg := taleConfig()
		cfg.Release = c.release
		b := begin(&tale{c: checker.New(cfg)})
		b.up()
		b.note(ctl2, model.Msg{Kind: model.NoteValidation, Term: id(rtr1, 1)})
		b.member(ctl2, c.member)
		b.event("crash", rtr2)
		b.settle()
		b.until(sim.Hour).says(t, "no-stuck", c.want, "")
	}
}
