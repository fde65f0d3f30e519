package play_test

import (
	"slices"
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/model/hosting"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A replacer is a registry that replaces its only terminator once in each period, which it counts in ticks.
type replacer struct {
	hosting.Registry
	env               hosting.Env
	key               hosting.Key
	period, tick, age sim.Duration
}

const replacerTimer = 900 // none of the registry's own

func (r *replacer) Host(key hosting.Key) {
	r.key = key
	r.Registry.Host(key)
	r.env.Arm(replacerTimer, r.tick)
}

func (r *replacer) Expire(timer uint32) {
	if timer != replacerTimer {
		r.Registry.Expire(timer)
		return
	}
	r.env.Arm(replacerTimer, r.tick)
	r.age += r.tick
	if r.age%r.period == 0 {
		r.Close(r.key)
		r.Registry.Host(r.key)
	}
}

func TestShortenedRunsSeeSlowSpins(t *testing.T) {
	p := plantest.Parse(t, "cluster controllers=3 routers=1\nservice web on rtr1\nseed 1\nsettle 3h\n")
	for _, c := range longtest.Every(3, []struct{ period, tick sim.Duration }{
		{10 * sim.Minute, 20 * sim.Second}, {10 * sim.Minute, 10 * sim.Minute}, {40 * sim.Minute, 40 * sim.Minute},
		{100 * sim.Hour, sim.Minute},
	}) {
		options := play.Options{Lean: true, NoDigest: true}
		options.Registry = func(release model.Release, env hosting.Env) hosting.Registry {
			return &replacer{Registry: hosting.New(release, env), env: env, period: c.period, tick: c.tick}
		}
		whole := plantest.Play(t, p, "ziti-2.1.0", options)
		options.Hush = true
		short := plantest.Play(t, p, "ziti-2.1.0", options)
		if !slices.Equal(short.Violated(), whole.Violated()) || short.Report.Deletes != whole.Report.Deletes {
			t.Errorf("%+v: %v with %d deletes, but the whole run has %v with %d", c, short.Violated(), short.Report.Deletes,
				whole.Violated(), whole.Report.Deletes)
		}
		spins, isShorter := c.period < p.Settle, short.Events < whole.Events/2
		if short.Breaks("no-spin") != spins || isShorter == spins {
			t.Errorf("%+v: %s, with %d of %d events", c, short.Why("no-spin"), short.Events, whole.Events)
		}
	}
}
