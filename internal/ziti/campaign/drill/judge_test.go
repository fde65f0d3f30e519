package drill_test

import (
	"gyre/internal/ziti/campaign/drill"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/trial"
	"gyre/model"
)

func init() {
	drill.Judge = func(d *drill.Drill, a model.Algorithm, run trial.RunFunc) (*drill.Failure, error) {
		failure, _, err := judge.Drill(d, a, run)
		return failure, err
	}
}
