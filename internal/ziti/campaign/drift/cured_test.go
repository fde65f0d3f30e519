package drift

import (
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/model"
	"gyre/model/hosting"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

func TestOnlyAFixCuresARecordedBug(t *testing.T) {
	longtest.BeforeMerge(t, "it runs the scenario of each documented bug with many seeds")
	for _, c := range []struct {
		want string
		edit func(*plan.Plan, *play.Options)
	}{
		{"", func(p *plan.Plan, _ *play.Options) { p.Seed += 5000 }},
		{"", func(p *plan.Plan, o *play.Options) { // This moves the window of S09.
			if !strings.HasPrefix(p.Name, "S09") {
				return
			}
			o.Registry = func(r model.Release, env hosting.Env) hosting.Registry {
				env.Params().SettleCheck = 503 * sim.Millisecond
				return hosting.New(r, env)
			}
		}},
		{"S33-allowed-too-late", func(_ *plan.Plan, o *play.Options) {
			o.Algorithm, _ = o.Algorithm.Variant(model.SwitchesOf(model.Suspect(33)))
		}},
	} {
		got := Cured(func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
			c.edit(p, &o)
			out, err := play.Run(p, o)
			if err != nil {
				t.Error(err)
			}
			return out, err
		})
		if strings.Join(got, " ") != c.want {
			t.Errorf("cured %q, want %q", got, c.want)
		}
	}
}
