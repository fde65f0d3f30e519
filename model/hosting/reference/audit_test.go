package reference

import (
	"testing"

	"gyre/internal/ziti/testkit/hostingtest"
	"gyre/model"
	"gyre/sim"
)

// An audit finds a row from before the router's start. The router removes it, and looks again soon.
func TestAuditAfterASurplusRow(t *testing.T) {
	s := newShared(model.Switches{}, 1)
	f, id := s.f, model.NewTermID(s.f.Self(), 0, 1)
	s.rows[id], s.index = model.Row{Term: id, Service: 1}, 1
	var audits []sim.Time
	f.Answer = func(w hostingtest.Request) {
		if w.Msg.Kind == model.Audit {
			audits = append(audits, f.Now())
		}
		s.take(w)
	}
	f.Leader = 1
	f.At(0, func() { f.Join(1) })
	f.Run(sim.Time(sim.Minute))
	if len(s.rows) > 0 || len(audits) < 2 || audits[1].Sub(audits[0]) > 2*f.Params().SettleCheck {
		t.Errorf("%d rows are left after audits at %v", len(s.rows), audits)
	}
}
