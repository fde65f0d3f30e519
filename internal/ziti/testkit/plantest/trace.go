package plantest

import (
	"strings"
	"testing"

	"gyre/internal/trace"
	"gyre/internal/ziti/report/clustertrace"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Trace runs a scenario and returns the outcome and its trace as text.
func Trace(t *testing.T, p *plan.Plan, algorithm string, all bool) (*play.Outcome, string) {
	t.Helper()
	var b strings.Builder
	text := clustertrace.New(&b, trace.Options{Names: p.Names(), ShowNoise: all})
	o := Play(t, p, algorithm, play.Options{Observers: []sim.Observer[model.Msg]{text}})
	if err := text.Flush(); err != nil || o.Fault != nil {
		t.Fatal(err, o.Fault)
	}
	return o, b.String()
}
