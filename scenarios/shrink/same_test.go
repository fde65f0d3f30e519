package shrink

import (
	"slices"
	"strings"
	"testing"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// TestShrinkKeepsTheSameFailure shrinks a scenario that fails because of its crash. The pause could go, were it not
// that the failure is another one without it.
func TestShrinkKeepsTheSameFailure(t *testing.T) {
	other, _ := model.LookupAlgorithm("reference")
	for _, c := range []struct {
		name    string
		without func(o *play.Outcome, run play.Options, p *plan.Plan) // what happens if nobody pauses
		stays   bool
	}{
		{"nothing else changes", func(*play.Outcome, play.Options, *plan.Plan) {}, false},
		{"a directive cannot be carried out", func(o *play.Outcome, _ play.Options, _ *plan.Plan) {
			o.Skipped = []string{"crash rtr1"}
		}, true},
		{"it fails for another reason", func(o *play.Outcome, _ play.Options, _ *plan.Plan) { o.Fault.Text = "late" }, true},
		{"nobody knows, for the run is cut short", func(o *play.Outcome, _ play.Options, _ *plan.Plan) {
			o.Limit = &sim.Limit{}
		}, true},
		{"it takes much longer", func(o *play.Outcome, run play.Options, _ *plan.Plan) {
			o.Events = 1_000_000
			if run.Events > 0 && run.Events < o.Events {
				o.Limit, o.Fault = &sim.Limit{}, nil
			}
		}, true},
		{"the algorithm that should hold fails, too", func(o *play.Outcome, run play.Options, _ *plan.Plan) {
			if run.Algorithm.Name == other.Name {
				o.Report.Verdicts = []verdict.Verdict{{Property: verdict.Fault, Status: verdict.Violated}}
			}
		}, true},
		{"the last pass makes it possible", func(o *play.Outcome, _ play.Options, p *plan.Plan) {
			if p.Seed != 1 {
				o.Fault = nil
			}
		}, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			p, err := plan.Parse("a", "# a: a plan.\n\ncluster controllers=1 routers=2\nservice web on rtr1\nseed 9\n\n"+
				"10s pause rtr2 for=1s\n20s crash rtr1\nsettle 1m\n")
			if err != nil {
				t.Fatal(err)
			}
			a, _ := model.LookupAlgorithm("ziti-2.1.0")
			o := Options{Options: play.Options{Algorithm: a}, Holds: other}
			o.Bucket = verdict.Bucket{Algorithm: a.Name, Property: verdict.Fault, Class: "broken"}
			o.run = func(p *plan.Plan, run play.Options) (*play.Outcome, error) {
				out := &play.Outcome{Plan: p, Algorithm: run.Algorithm, Events: 1000, Report: checker.Report{}}
				if run.Algorithm.Name == a.Name && strings.Contains(p.String(), " crash ") {
					out.Fault = &sim.Fault{Text: "broken"}
				}
				if !strings.Contains(p.String(), " pause ") && (out.Fault != nil || run.Algorithm.Name == other.Name) {
					c.without(out, run, p)
				}
				return out, nil
			}
			small, stats, err := Plan(p, o)
			if err != nil || !stats.Complete {
				t.Fatalf("%+v, %v", stats, err)
			}
			paused := slices.ContainsFunc(small.Steps, func(d plan.Directive) bool { return d.Verb == "pause" })
			if paused != c.stays || len(small.Steps) == 0 {
				t.Errorf("the pause stays: %t, want %t\n%s", paused, c.stays, small)
			}
		})
	}
}
