package binds

import (
	"testing"

	"gyre/internal/ziti/testkit/hostingtest"
	"gyre/model"
	"gyre/sim"
)

// TestZitiNextBacksOffRefusedRemoves: ziti-next waits after each refused removal, twice as long as before, up to 30 s.
// ziti-2.1.0 does not. If a removal is not answered at all, ziti-next waits for the scan, and ziti-2.1.0 for the
// timeout.
func TestZitiNextBacksOffRefusedRemoves(t *testing.T) {
	for _, c := range []struct {
		release       model.Release
		refused       bool
		least, most   int          // requests within five minutes
		second, after sim.Duration // when the second request comes: from, to
	}{
		{model.Ziti210, true, 6000, 7300, 0, 100 * sim.Millisecond}, // the real router: 6001 to 7242
		{model.ZitiNext, true, 12, 25, 500 * sim.Millisecond, 2100 * sim.Millisecond},
		{model.Ziti210, false, 72, 72, 5 * sim.Second, 5100 * sim.Millisecond}, // the real router: 72
		{model.ZitiNext, false, 2, 3, 2 * sim.Minute, 3 * sim.Minute},
	} {
		f := newRigOf(c.release)
		f.At(1000, func() { f.bind(1, 1, 9) })
		f.At(2000, func() {
			f.Replies = false
			f.Answer = func(hostingtest.Request) {
				if k := len(f.Removes); c.refused {
					f.When(f.Now().Add(50*sim.Millisecond), func() { f.RemoveReply(k, model.Failed) })
				}
			}
			f.sdk.Unbind(1, 1)
		})
		f.Run(sim.Time(5 * sim.Minute))
		if n := len(f.Removes); n < c.least || n > c.most {
			t.Fatalf("%+v: %d requests", c, n)
		}
		if wait := f.Removes[1].At.Sub(f.Removes[0].At); wait < c.second || wait > c.after {
			t.Errorf("%+v: the second request came after %s", c, wait)
		}
	}
}
