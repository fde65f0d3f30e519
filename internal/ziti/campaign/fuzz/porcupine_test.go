package fuzz

import (
	"testing"

	"gyre/checker/linear"
	"gyre/internal/cli"
	"gyre/internal/testkit/check"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

func TestPorcupineChecksEveryRun(t *testing.T) {
	r, err := Run(t.Context(), Config{Algorithms: []model.Algorithm{model.IdealAlgorithm()}, First: 1, Count: 2, Workers: 1})
	check.Must(t, err)
	check.Equal(t, "runs that porcupine has checked", r.Porcupine, 2)
}

func TestCampaignEndsIfPorcupineContradictsAPass(t *testing.T) {
	c := Config{Algorithms: []model.Algorithm{model.IdealAlgorithm()}, First: 1, Count: 2, Workers: 1}
	c.runPlan = func(p *plan.Plan, options play.Options) (*play.Outcome, error) {
		o, err := play.Run(p, options)
		if options.Record { // Gyre's own checker has overlooked this answer.
			wrong := linear.Op{Act: linear.Lookup, Known: true, Count: 1}
			o.Recorder.Histories()[0] = linear.History{Register: linear.Hosting, Ops: []linear.Op{wrong}}
		}
		return o, err
	}
	r, err := Run(t.Context(), c)
	check.Must(t, err)
	check.Equal(t, "outcome", r.Verdict.Outcome(), cli.InternalError)
}
