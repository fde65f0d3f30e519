package shrinkfile

import (
	"fmt"
	"io"
	"path/filepath"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/campaign/regression"
	"gyre/internal/ziti/campaign/suite"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// A variant stands for the unedited model. With the fix for S33 it passes, so the "edit" has brought that bug.
func TestBugIsSavedAsKnownOnlyIfTheUneditedModelHasIt(t *testing.T) {
	c, _ := suite.Lookup("S33-allowed-too-late")
	p, err := plan.Parse(c.Name, c.Scenario)
	check.Must(t, err)
	for _, c := range []struct {
		edited, unedited string
		isNew            bool
	}{{"ziti-2.1.0", "ziti-2.1.0", false}, {"ziti-2.1.0", "ziti-2.1.0-S33", true}, {"ziti-1.8.0", "ziti-2.1.0-S33", true}} {
		options := play.Options{Algorithm: plantest.Algorithm(t, c.edited)}
		o, err := play.Run(p, options)
		check.Must(t, err)
		job := Job{
			Plan: p, Options: options, Bucket: o.Explain("reachable").Buckets[0], Budget: 5,
			To: filepath.Join(t.TempDir(), "case.trace"),
			Base: func(model.Algorithm) compare.Side {
				return judge.InProcess(plantest.Algorithm(t, c.unedited), play.Run)
			},
		}
		check.Must(t, job.Run(io.Discard, io.Discard))
		e, err := corpus.Read(job.To)
		check.Must(t, err)
		check.Equal(t, fmt.Sprint(c, " is a test"), e.IsTest(), c.isNew)
		if !c.isNew {
			continue
		}
		for algorithm, want := range map[string]string{c.edited: "reachable", c.unedited: ""} {
			e.Algorithm = algorithm
			r, err := regression.Check(e, play.Run)
			check.Must(t, err)
			check.Equal(t, "the failure in "+algorithm, r.Sign, want)
		}
	}
}
