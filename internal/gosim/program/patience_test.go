package program

import (
	"os"
	"path/filepath"
	"testing"

	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/requests"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/check"
	"gyre/sim"
)

func TestFailureToRecoverIsShrunkWithAShortWait(t *testing.T) {
	dir := t.TempDir()
	check.Must(t, os.WriteFile(filepath.Join(dir, "r.hurl"), []byte("GET {{service}}/"), 0o666))
	p, err := scenario.Parse(filepath.Join(dir, "s.txt"), "host a runs ./a\nclient c sends r.hurl to http://a\n"+
		"1s skew a by=1s for=1s\n3s pause a for=1s\n5s crash a for=1s\nsettle 5s")
	check.Must(t, err)
	// A crash takes some time to recover from, and for ever after a pause.
	for recovery, wantFullRuns := range map[sim.Duration]int{sim.Second: 1, 2 * sim.Minute: 2} {
		fullRuns := -1
		s := &Search{runPlan: func(p *scenario.Plan) (*expect.Outcome, error) {
			if p.Patience() == scenario.DefaultMaxBackoff {
				fullRuns++
			}
			if !p.HasDirective("crash") || !p.HasDirective("pause") && recovery < p.Patience() {
				return &expect.Outcome{}, nil
			}
			return &expect.Outcome{Virtual: p.Patience(), Violation: &expect.Violation{Property: requests.Recovers}}, nil
		}}
		s.Smaller = func(f *Finding) { check.Equal(t, "a draft has the pause", f.Plan.HasDirective("pause"), true) }
		o, _ := s.runPlan(p)
		f := &Finding{Outcome: o, Plan: p}
		s.Reduce(t.Context(), f)
		check.Equal(t, "faults", f.Plan.FaultKinds(), []string{"crash", "pause"})
		check.Equal(t, "the wait of the result", f.Plan.Patience(), scenario.DefaultMaxBackoff)
		check.Equal(t, "runs with the full wait", fullRuns, wantFullRuns)
	}
}
