package trial_test

import (
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/ziti/trial"
	"gyre/scenarios/play"
)

// side returns a side with a letter for the status of each seed. The last letter is repeated.
func side(letters string) trial.Side {
	return func(n int) trial.Status {
		return trial.Status(strings.IndexByte("?HV-", letters[min(n, len(letters)-1)]))
	}
}

func TestExperimentNeedsEvidenceFromBothSides(t *testing.T) {
	for _, c := range []struct {
		failing, other string
		want           trial.Answer
	}{
		{"V", "H", trial.Yes},
		{"V", "HHHV", trial.Yes},
		{"V", "HHV", trial.No},
		{"V", "H?-HV", trial.No},
		{"V", "H?-HHV", trial.Yes},
		{"V", "HH?", trial.Unresolved},
		{"V", "-", trial.Unresolved},
		{"VVH", "H", trial.Unresolved},
		{"VV?", "H", trial.Unresolved},
		{"VHHHVHHHHHHHV", "H", trial.Yes},
		{"VHHHVHHHHHHHHV", "H", trial.Unresolved},
		{"VHHHVHHV", "HHHHHV", trial.No},
		{"VVVH", "H?H", trial.Unresolved},
	} {
		check.Equal(t, c.failing+" against "+c.other, trial.Differs(side(c.failing), side(c.other), trial.Quick), c.want)
	}
	check.Equal(t, "one side", trial.Differs(nil, side("HHHV"), trial.Quick), trial.Yes)
}

func TestOnlyACheckThatWasMadeHolds(t *testing.T) {
	const cluster = "cluster controllers=2 routers=1\nservice web on rtr1\n"
	for _, c := range []struct {
		steps, algorithm, property string
		events                     uint64
		want                       trial.Status
	}{
		{"settle 45m", "ziti-2.1.0", "converges", 0, trial.Holds},
		{"settle 45m", "ziti-2.1.0", "valid-delete", 0, trial.Holds}, // Nothing was deleted.
		{"settle 45m", "ziti-2.1.0", "fault", 0, trial.Holds},
		{"settle 45m", "ziti-2.1.0", "no-spin", 100, trial.Undecided},
		{"settle 45m", "ziti-2.1.0", "same-view", 0, trial.NotApplicable},
		{"settle 45m", "ziti-gossip", "linearizable", 0, trial.NotApplicable},
		{"1m crash rtr1\nsettle 45m without=rtr1", "ziti-2.1.0", "converges", 0, trial.NotApplicable},
		{"1m delete web on rtr1\nsettle 45m", "ziti-2.1.0", "converges", 0, trial.Violated},
		{"1m delete web on rtr1\nsettle 10s", "ziti-2.1.0", "converges", 0, trial.Undecided},
	} {
		o, err := play.Run(plantest.Parse(t, cluster+c.steps), play.Options{
			Algorithm: plantest.Algorithm(t, c.algorithm), Events: c.events, NoDigest: true, Lean: true, Hush: true,
		})
		check.Must(t, err)
		check.Equal(t, c.property+" after "+c.steps, trial.StatusOf(o, c.property), c.want)
	}
}
