package program

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"gyre/internal/cli"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/requests"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/world"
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

func TestTimeLimitDoesNotStopTheRunThatConfirmsAFailure(t *testing.T) {
	p := newProject(t)
	p.write("r.hurl", "GET {{service}}/")
	base, err := scenario.Parse(p.path("s.txt"), "host a runs ./a\nclient c sends r.hurl to http://a\n"+
		"faults crash\nsettle 5s")
	check.Must(t, err)
	base.Programs.Checked = true
	synctest.Test(t, func(t *testing.T) {
		c := &testCampaign{Subject: Subject{
			Search: Search{Base: base, First: 1, Count: 10, Workers: 1}, Scenario: p.path("s.txt"),
		}}
		var confirmation context.Context
		c.runPlan = func(plan *scenario.Plan) (*expect.Outcome, error) {
			j := expect.New(plan, sim.New[world.Message](sim.Config{}))
			if plan.HasDirective("crash") {
				j.Violate(&expect.Violation{Property: requests.Recovers, Host: "c", Class: "GET /"})
			}
			if confirmation != nil && plan.Patience() > shortPatience {
				time.Sleep(time.Minute)
				check.Equal(t, "its context", confirmation.Err(), nil)
				confirmation = nil
			}
			o := j.Finish(false)
			o.Virtual = plan.End().Sub(0) + plan.TimeToSettle() + plan.Patience()
			return o, nil
		}
		driver, err := c.NewCampaign()
		check.Must(t, err)
		driver.For = time.Second
		confirmations := 0
		c.confirming = func(search context.Context) (ctx context.Context, release func()) {
			confirmation, release = c.pastTimeLimit(t.Context(), search)
			confirmations++
			return confirmation, release
		}
		r, err := driver.Run(t.Context())
		check.Must(t, err)
		check.Equal(t, "confirmed, and the outcome", []any{confirmations > 0, r.Outcome()}, []any{true, cli.Violated})
	})
}

func TestSearchWaitsInFullOnlyForWhatIsNew(t *testing.T) {
	// search returns the number of findings, and of the runs that have waited for more than the short time.
	search := func(recovery sim.Duration, accept string) (findings, longWaits int) {
		p := newProject(t)
		p.write("r.hurl", "GET {{service}}/")
		base, err := scenario.Parse(p.path("s.txt"), "host a runs ./a\nclient c sends r.hurl to http://a\n"+
			"faults crash,pause\n1s crash a for=1s\nsettle 5s")
		check.Must(t, err)
		base.Programs.Checked = true
		run := func(plan *scenario.Plan) (*expect.Outcome, error) {
			j, wait := expect.New(plan, sim.New[world.Message](sim.Config{})), sim.Duration(0)
			if plan.HasDirective("crash") {
				wait = min(recovery, plan.Patience())
			}
			if wait > shortPatience {
				longWaits++
			}
			if wait == plan.Patience() {
				j.Violate(&expect.Violation{Property: requests.Recovers, Host: "c", Class: "GET /"})
			}
			o := j.Finish(false)
			o.Virtual = plan.End().Sub(0) + plan.TimeToSettle() + wait
			return o, nil
		}
		c := &testCampaign{Accept: accept, Subject: Subject{
			Search: Search{Base: base, First: 1, Count: 10, Workers: 1, runPlan: run}, Scenario: p.path("s.txt"),
		}}
		r, err := c.Run(t.Context())
		check.Must(t, err)
		return len(r.Findings), longWaits
	}
	findings, longWaits := search(sim.Hour, "")
	check.Equal(t, "findings of a dead service", findings, 1)
	check.Equal(t, "full waits, for the cause and for its shrunk scenario", longWaits, 2)
	findings, _ = search(5*sim.Minute, "")
	check.Equal(t, "findings of a slow service", findings, 0)
	_, longWaits = search(sim.Hour, "known")
	check.Equal(t, "each excused failure has had the full wait", longWaits > 5, true)
}
