package gyretest

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/drill"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/campaign/suite"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// numDrills is the number of drills that Hosting.Drills asks for.
const numDrills = 300

// testDrills fails the test if the registry is clearly worse in the drills than the release's own.
func (s *search) testDrills(t testing.TB, count int) {
	t.Helper()
	a := s.options.Algorithm
	if !a.Release.HasFixSwitches() {
		t.Error("Hosting.Drills: the limits of the drills are for ziti-2.1.0 and later, and not for " + a.Name)
		return
	}
	var mu sync.Mutex // The maker need not be safe for concurrent use.
	withRegistry := func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
		mu.Lock()
		defer mu.Unlock()
		o.Registry = s.options.Registry
		return play.Run(p, o)
	}
	c := compare.Config{
		Old: judge.InProcess(a, play.Run), New: judge.InProcess(a, withRegistry), Budget: compare.DefaultBudget,
	}
	for n := range sim.Seed(count) {
		k := suite.Drill(n + 1)
		// The limits follow from the release's timers. Another registry has its own, and may repeat requests by design.
		k.Limits = drill.FromSeed(n + 1).Relaxed(3).Limits()
		k.Tolerate = "asks-once " + strings.Join(s.Tolerate, " ")
		c.Cases = append(c.Cases, k)
	}
	r, err := compare.Run(t.Context(), c)
	if err != nil {
		t.Error(err)
		return
	}
	for i, row := range r.Rows {
		r.Rows[i].Note = strings.TrimSpace(fmt.Sprintf("%s See %s with seed %s.", row.Note, row.Scenario, row.Seed))
	}
	for i, w := range r.Worse {
		r.Worse[i].Command = "seed " + w.Seed
	}
	text := fmt.Sprintf("the drills, with the registry of %s (old) and with yours (new)\n", a.Name) +
		"A recovery may take three times the usual limit; a repeated request is a cost.\n" + r.Text(false)
	for _, row := range r.With(compare.Broken) {
		failure := fmt.Sprintf("%s in %s: %s", row.Measure, row.Scenario, row.Example.New.Failures[row.Measure])
		text += "\n" + cli.Hang(failure, cli.PageWidth, 2) + row.Example.Case.String()
	}
	if r.Outcome() == cli.Holds {
		t.Log(text)
	} else {
		t.Error(text + "\nIf a difference is intended, add its name to Hosting.Tolerate.")
	}
}
