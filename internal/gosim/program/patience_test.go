package program

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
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
	check.Equal(t, "full waits for its cause", longWaits, 1)
	findings, _ = search(5*sim.Minute, "")
	check.Equal(t, "findings of a slow service", findings, 0)
	_, longWaits = search(sim.Hour, "known")
	check.Equal(t, "each excused failure has had the full wait", longWaits > 5, true)
}

// waitingCampaign returns a campaign whose service, after a crash, is away for the time that recovery returns. If it
// comes back in time, and afterwards is not nil, that completes the run.
func waitingCampaign(t *testing.T, recovery func(*scenario.Plan) sim.Duration, afterwards func(*expect.Judge),
) (c *testCampaign, fullWaits *atomic.Int64) {
	p := newProject(t)
	p.write("r.hurl", "GET {{service}}/")
	base, err := scenario.Parse(p.path("s.txt"), "host a runs ./a\nclient c sends r.hurl to http://a\n"+
		"faults crash,pause\noutages up to 10s\nsettle 5s")
	check.Must(t, err)
	base.Programs.Checked, fullWaits = true, new(atomic.Int64)
	run := func(plan *scenario.Plan) (*expect.Outcome, error) {
		j, wait := expect.New(plan, sim.New[world.Message](sim.Config{})), sim.Duration(0)
		if plan.HasDirective("crash") {
			wait = min(recovery(plan), plan.Patience())
		}
		if wait == scenario.DefaultMaxBackoff {
			fullWaits.Add(1)
		}
		if wait == plan.Patience() {
			j.Violate(&expect.Violation{Property: requests.Recovers, Host: "c", Class: "GET /"})
		} else if wait > 0 && afterwards != nil {
			afterwards(j)
		}
		o := j.Finish(false)
		o.Virtual = plan.End().Sub(0) + plan.TimeToSettle() + wait
		return o, nil
	}
	return &testCampaign{Subject: Subject{
		Search: Search{Base: base, First: 1, Count: 10, Workers: 4, runPlan: run}, Scenario: p.path("s.txt"),
	}}, fullWaits
}

// onlyAsWritten gives c a crash and a pause, and no other faults, so that no later run can make up for a mistake.
func onlyAsWritten(t *testing.T, c *testCampaign) {
	written, err := scenario.Parse(c.Scenario, "host a runs ./a\nclient c sends r.hurl to http://a\n"+
		"faults none\n1s crash a for=1s\n3s pause a for=1s\nsettle 5s")
	check.Must(t, err)
	written.Programs.Checked = true
	c.Base, c.Count = written, 1
}

func loseWrite(j *expect.Judge) {
	j.Violate(&expect.Violation{Property: requests.WritesStay, Host: "c", Class: "GET /"})
}

func savedFindings(t *testing.T, c *testCampaign) []string {
	files, err := filepath.Glob(filepath.Join(filepath.Dir(c.Scenario), "s-found*"))
	check.Must(t, err)
	return files
}

func TestWorkersShareTheFullWaitOfACause(t *testing.T) {
	c, fullWaits := waitingCampaign(t, func(*scenario.Plan) sim.Duration { return sim.Hour }, nil)
	r, err := c.Run(t.Context())
	check.Must(t, err)
	check.Equal(t, "findings and files", []int{len(r.Findings), len(savedFindings(t, c))}, []int{1, 1})
	check.Equal(t, "full waits", fullWaits.Load(), int64(1))
}

func TestFullWaitReplacesWhatTheShortOneHasShown(t *testing.T) {
	slow := func(*scenario.Plan) sim.Duration { return 3 * sim.Minute }
	needsPause := func(p *scenario.Plan) sim.Duration {
		if p.HasDirective("pause") {
			return sim.Hour
		}
		return slow(p)
	}
	for name, want := range map[string]struct {
		recovery   func(*scenario.Plan) sim.Duration
		afterwards func(*expect.Judge)
		causes     []string
		gaps       int
	}{
		"a slow service":           {slow, nil, nil, 0},
		"a loss after a long time": {slow, loseWrite, []string{requests.WritesStay + " [crash]"}, 0},
		"no verdict in the end":    {slow, func(j *expect.Judge) { j.Outcome.Undecided = "too late" }, nil, 1},
		"slow only once shrunk":    {needsPause, nil, []string{requests.Recovers + " [crash pause]"}, 0},
	} {
		c, _ := waitingCampaign(t, want.recovery, want.afterwards)
		onlyAsWritten(t, c)
		r, err := c.Run(t.Context())
		check.Must(t, err)
		var causes []string
		for _, f := range r.Reproducers {
			causes = append(causes, fmt.Sprintf("%s %v", f.Violation.Property, f.Identity.Needs))
		}
		check.Equal(t, name+": causes", causes, want.causes)
		check.Equal(t, name+": files and gaps", []int{len(savedFindings(t, c)), len(c.gaps)}, []int{len(causes), want.gaps})
	}
}

func TestFailureIsConfirmedEvenWithoutTimeToShrinkIt(t *testing.T) {
	for recovery, findings := range map[sim.Duration]int{sim.Hour: 1, 3 * sim.Minute: 0} {
		synctest.Test(t, func(t *testing.T) {
			c, _ := waitingCampaign(t, func(*scenario.Plan) sim.Duration {
				time.Sleep(time.Minute)
				return recovery
			}, nil)
			c.Workers = 1
			driver, err := c.NewCampaign()
			check.Must(t, err)
			driver.For, driver.Grace = time.Second, time.Second
			r, err := c.Subject.Run(t.Context())
			check.Must(t, err)
			check.Equal(t, "findings and files", []int{len(r.Findings), len(savedFindings(t, c))}, []int{findings, findings})
		})
	}
}

func TestAcceptedFailureToRecoverHidesNoLoss(t *testing.T) {
	first, _ := waitingCampaign(t, func(*scenario.Plan) sim.Duration { return sim.Hour }, nil)
	onlyAsWritten(t, first)
	first.Accept = "known"
	_, err := first.Run(t.Context())
	check.Must(t, err)

	second, _ := waitingCampaign(t, func(p *scenario.Plan) sim.Duration {
		if p.HasDirective("pause") {
			return 3 * sim.Minute
		}
		return sim.Hour
	}, loseWrite)
	second.Scenario = first.Scenario
	onlyAsWritten(t, second)
	r, err := second.Run(t.Context())
	check.Must(t, err)
	check.Equal(t, "findings and outcome", []any{len(r.Findings), r.Outcome()}, []any{2, cli.Violated})
}

func TestInterruptionLeavesNoUnconfirmedFinding(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	c, _ := waitingCampaign(t, func(*scenario.Plan) sim.Duration { return sim.Hour }, nil)
	onlyAsWritten(t, c)
	run := c.runPlan
	c.runPlan = func(p *scenario.Plan) (*expect.Outcome, error) {
		if p.HasDirective("crash") && !p.IsHurried() {
			interrupt()
			return nil, world.ErrCanceled
		}
		return run(p)
	}
	r, err := c.Run(ctx)
	check.Must(t, err)
	check.Equal(t, "findings and files", []int{len(r.Findings), len(savedFindings(t, c))}, []int{0, 0})
	check.Equal(t, "notes", cli.NoteTexts(r.Notes), []string{
		"the scenario as written fails with a short wait, and was interrupted before the full wait could confirm that",
	})
}
