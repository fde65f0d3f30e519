package releases_test

import (
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/model"
	"gyre/sim"
)

// all lists the releases of the model, and the reference.
func all() []model.Release {
	var list []model.Release
	for _, a := range model.Algorithms() {
		list = append(list, a.Release)
	}
	return list
}

// TestRandomEventsConvergeDeterministically: no assertion fails, every job ends, the same seed does the same, and from
// ziti-1.4.0-pre on a registry converges with what it should host established and nothing else left.
func TestRandomEventsConvergeDeterministically(t *testing.T) {
	params := model.DefaultParams()
	params.RecentlyRemoved = 10 * sim.Second // as in runStateMachine
	for _, release := range all() {
		for seed := sim.Seed(1); seed <= longtest.Or[sim.Seed](4, 50); seed++ {
			f := newRouter(release, seed, params)
			f.Soak(seed, nil)
			again := newRouter(release, seed, params)
			again.Soak(seed, nil)
			if f.Text() != again.Text() {
				t.Fatalf("release %d, seed %d: two runs differ", release, seed)
			}
			if len(f.Workers.Running) != 0 || len(f.Workers.Waiting) != 0 {
				t.Errorf("release %d, seed %d: %d jobs run, %d wait", release, seed, len(f.Workers.Running), len(f.Workers.Waiting))
			}
			for _, mode := range []*sim.Canon{sim.NewDigest(), sim.NewText(nil), sim.NewState(f.Now())} {
				f.Reg.Canon(mode)
			}
			states := f.States()
			if release >= model.Ziti140Pre && (states[model.Establishing] > 0 || states[model.Deleting] > 0) {
				t.Errorf("seed %d: at rest %v", seed, states)
			}
		}
	}
}
