package guilty

import (
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/ziti/campaign/explanation"
	"gyre/model"
)

func TestFailuresOfWhatANightRunsAreUnexpected(t *testing.T) {
	newest := model.Newest().Name
	for algorithm, want := range map[string]bool{
		newest: true, "reference": true, model.Fixed().Name: true, newest + "+B05": false, "ziti-1.0.0": false,
	} {
		check.Equal(t, algorithm, isUnexpected(&explanation.Failure{Algorithm: algorithm}), want)
	}
}
