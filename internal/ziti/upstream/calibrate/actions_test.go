package calibrate

import (
	"strings"
	"testing"

	"gyre/model"
	"gyre/sim"
)

// Each script is a series of actions on c1, a second apart. The router keeps its channel to c1 for the next five
// minutes only if c1 answers its heartbeats.
func TestControlActionsDecideWhetherHeartbeatsAreAnswered(t *testing.T) {
	for script, want := range map[string]bool{
		"connect":                                true,
		"connect silence":                        false,
		"connect silence connect":                true,
		"connect silence regain":                 true,
		"connect silence answer-again":           true,
		"connect ignore-heartbeats":              false,
		"connect ignore-heartbeats regain":       false,
		"connect ignore-heartbeats answer-again": true,
	} {
		// A latency action turns heartbeats on.
		timeline := &Timeline{Determinism: exact,
			Events: []Event{{Event: action, What: "latency", Controller: 1, IntervalMs: 2}}}
		for i, what := range strings.Fields(script) {
			timeline.Events = append(timeline.Events, Event{Ms: float64(1000 * i), Event: action, What: what, Controller: 1})
		}
		p := newReplayer(timeline, suite{release: model.Ziti210}, model.DefaultParams(), 0, interpretation{})
		p.replayToEnd()
		p.runUntil(sim.Time(5 * sim.Minute))
		if have := p.router.Control(1).Connected; have != want || p.failedAction >= 0 {
			t.Errorf("%s: connected is %v, want %v (%s)", script, have, want, p.failure)
		}
	}
}
