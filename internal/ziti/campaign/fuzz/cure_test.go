package fuzz

import (
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/model"
	"gyre/scenarios/play"
)

// A lower limit in the baseline stands for an edit that raises the cost.
func TestOnlyALaterRecoverySpeaksAgainstACure(t *testing.T) {
	const name = "S33-allowed-too-late"
	all, err := baseline.Scenarios(nil)
	check.Must(t, err)
	for cost, want := range map[string]bool{"creates": false, "missing-ms": true} {
		b, err := baseline.Read("../../../../corpus/baseline")
		check.Must(t, err)
		for _, s := range all {
			if s.Name == name {
				b.Entry(s.Hash).Usual[cost], b.Entry(s.Hash).ShiftedUsual[cost] = 1, 1
			}
		}
		w := &watch{Baseline: b, meter: baseline.Meter{Algorithm: model.Newest(), Run: play.Run}}
		w.maker.Scenarios = all
		check.Equal(t, cost, w.recoversLater(name), want)
	}
}

func TestCampaignGoesOnAfterWhatMayBeThePriceOfAFix(t *testing.T) {
	cost, violation := baseline.Rise{Sign: "more-creates"}, baseline.Rise{Sign: "converges"}
	for name, c := range map[string]struct {
		rises []baseline.Rise
		cured []string
		stops bool
	}{
		"a cost":            {[]baseline.Rise{cost}, nil, true},
		"a cost and a cure": {[]baseline.Rise{cost}, []string{"S33"}, false},
		"also a violation":  {[]baseline.Rise{cost, violation}, []string{"S33"}, true},
	} {
		s := newSubject(&Config{StopFirst: true})
		s.watch = &watch{rises: c.rises, cured: func() []string { return c.cured }}
		check.Equal(t, name, s.stopsAtRise(), c.stops)
	}
}
