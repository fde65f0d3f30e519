package ideal_test

import (
	"strings"
	"testing"

	"gyre/internal/ziti/testkit/hostingtest"
	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/model/hosting/ideal"
	"gyre/sim"
)

// TestIdealRetriesUntilConfirmed: the registry asks until it is told so, and nothing happens to what is closed and
// hosted in one step.
func TestIdealRetriesUntilConfirmed(t *testing.T) {
	f := hostingtest.New(ideal.New, 1, model.DefaultParams())
	refusals := 2
	f.Answer = func(w hostingtest.Request) {
		f.When(f.Now().Add(20*sim.Millisecond), func() {
			m := w.Msg
			m.Code = model.OK
			if refusals > 0 {
				m.Code = model.Failed
				refusals--
			}
			if w.Msg.Kind == model.RemoveRequest {
				f.Reg.RemoveReply(w.Ctrl, &m)
			} else if w.Msg.Kind == model.CreateRequest {
				f.Reg.CreateReply(w.Ctrl, &m)
			}
		})
	}
	key := core.Key{Service: 1}
	f.At(0, func() { f.Join(1) })
	f.At(1000, func() { f.Reg.Host(key) })
	f.At(15_000, func() { f.Reg.Close(key); f.Reg.Host(key) })
	f.At(20_000, func() { f.Reg.Close(key) })
	f.At(20_010, func() { f.Reg.Host(key) }) // its remove is under way
	f.At(25_000, func() { f.Reg.Close(key) })
	f.Run(sim.Time(sim.Minute))
	want := "absent->establishing host, establishing->established created, established->deleting close, " +
		"deleting->establishing host, establishing->established created, established->deleting close, deleting->absent removed"
	if got := strings.Join(f.Changes(), ", "); got != want {
		t.Errorf("states %s\nwant %s", got, want)
	}
	if len(f.Creates) != 4 {
		t.Errorf("%d creates, want 4: two refused, one that was granted, one after the close that was taken back",
			len(f.Creates))
	}
	for i := 1; i < 3; i++ {
		if wait := f.Creates[i].At.Sub(f.Creates[i-1].At); wait < model.IdealRetry {
			t.Errorf("asked again %s after a request that was refused", wait)
		}
	}
}
