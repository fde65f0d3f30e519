package gyretest

import (
	"fmt"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/model"
	"gyre/model/hosting"
	"gyre/sim"
)

// A slowEnv makes the registry of the release wait 40 seconds before it creates a terminator, once its router has run
// for a while. No property notices that.
type slowEnv struct {
	hosting.Env
	slow model.Params
}

func (e *slowEnv) Params() *model.Params {
	if e.Now() < sim.Time(30*sim.Second) {
		return e.Env.Params()
	}
	return &e.slow
}

type errorLog struct {
	testing.TB
	text string
}

func (l *errorLog) Error(args ...any) { l.text += fmt.Sprint(args...) }

func TestDrillsCatchASlowRegistry(t *testing.T) {
	longtest.BeforeMerge(t, "it compares registries in hundreds of runs")
	for _, c := range []struct {
		settle   sim.Duration
		tolerate string
		isCaught bool
	}{{2 * sim.Second, "", false}, {40 * sim.Second, "", true}, {40 * sim.Second, "recovers-in-time", false}} {
		s, err := newHostingSearch(Hosting{Tolerate: []string{c.tolerate}}, func(r model.Release, env hosting.Env) hosting.Registry {
			e := &slowEnv{env, *env.Params()}
			e.slow.Settle = c.settle
			return hosting.New(r, e)
		})
		check.Must(t, err)
		log := &errorLog{TB: t}
		s.testDrills(log, 6)
		if strings.Contains(log.text, "broken   recovers-in-time") != c.isCaught {
			t.Errorf("%v: %s", c, log.text)
		}
	}
}
