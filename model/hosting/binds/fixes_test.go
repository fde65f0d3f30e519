package binds

import (
	"testing"

	"gyre/model"
	"gyre/sim"
)

// A create that finds no controller waits for the scan, which runs once a minute. The fix for S14 retries it twice a
// second.
func TestFixForS14RetriesCreateThatFoundNoController(t *testing.T) {
	for fix, want := range map[model.Suspect]sim.Duration{
		0:                    sim.Minute,
		fixRetryUnsentCreate: 10500 * sim.Millisecond,
	} {
		f := newRig()
		f.fixes = []model.Suspect{fix}
		f.At(500, func() { f.Shut(1) })
		f.At(1000, func() { f.bind(1, 1, 9) })
		f.At(10_200, func() { f.Join(1) })
		f.Run(sim.Time(2 * sim.Minute))
		if len(f.Creates) != 1 {
			t.Fatalf("fix %d: got %d creates, want 1", fix, len(f.Creates))
		}
		if got := f.Creates[0].At.Sub(0); got != want {
			t.Errorf("fix %d: the create is sent after %s, want %s", fix, got, want)
		}
	}
}

// A delete that finds no controller sleeps for 10 ms, and twice as long each time after that. The fix for S30 ends the
// sleep when a controller connects.
func TestFixForS30WakesDeleteOnReconnect(t *testing.T) {
	const elevenSleeps = 20470 * sim.Millisecond
	for fix, want := range map[model.Suspect]sim.Duration{
		0:                       10*sim.Second + elevenSleeps,
		fixWakeRemovesOnConnect: 25 * sim.Second,
	} {
		f := newRig()
		f.fixes = []model.Suspect{fix}
		f.At(1000, func() { f.bind(1, 1, 9) })
		f.At(10_000, func() {
			f.Shut(1)
			f.sdk.Unbind(1, 1)
		})
		f.At(25_000, func() {
			f.Join(1)
			f.sdk.Reconnected()
		})
		f.Run(sim.Time(2 * sim.Minute))
		if len(f.Removes) != 1 {
			t.Fatalf("fix %d: got %d deletes, want 1", fix, len(f.Removes))
		}
		if got := f.Removes[0].At.Sub(0); got != want {
			t.Errorf("fix %d: the delete is sent after %s, want %s", fix, got, want)
		}
	}
}

// When all controllers restart, the router loses its channels in any order. The fix for S15 repeats a create once,
// when its own channel is lost.
func TestFixForS15RepeatsOnlyCreatesOfLostChannel(t *testing.T) {
	for _, order := range [][]sim.NodeID{{1, 2, 3}, {2, 1, 3}, {2, 3, 1}} {
		f := newRig()
		f.fixes, f.Replies, f.Leader = []model.Suspect{fixResendLostCreates}, false, 1
		f.At(1000, func() { f.bind(1, 1, 9) })
		f.Run(sim.Time(2 * sim.Second))
		want := 1
		for _, ctrl := range order {
			f.Lose(ctrl)
			f.sdk.Disconnected(ctrl)
			f.Run(f.Now().Add(sim.Millisecond))
			if ctrl == f.Leader {
				want++
			}
			if got := f.Count("create-attempt"); got != want {
				t.Errorf("order %v: %d creates after the loss of channel %d, want %d", order, got, ctrl, want)
			}
		}
	}
}
