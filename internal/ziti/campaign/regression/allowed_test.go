package regression

import (
	"fmt"
	"testing"

	"gyre/internal/campaign/rate"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/model"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/play"
)

func TestOnlyABaselineWithTheRiseAllowsIt(t *testing.T) {
	longtest.BeforeMerge(t, "it runs a scenario for each of four baselines")
	tally := func(sign string, hits int) baseline.Tally {
		counts := map[string]int{"reachable": 900}
		counts[sign] = hits
		return baseline.Tally{Runs: 1000, Hits: counts}
	}
	for hits, want := range map[int]bool{0: false, 10: false, 50: false, 480: true} {
		b := &baseline.Baseline{
			Algorithm: model.Newest().Name, Generator: "of an earlier release",
			Generated: map[string]baseline.Tally{"sdk": tally("S09", hits)},
			Entries:   []baseline.Entry{{Name: "a", Seeds: tally("reachable", hits)}, {Name: "b", Variations: tally("reachable", hits)}},
		}
		for group, sign := range map[baseline.Group]string{
			{Kind: "sdk"}: "S09", {Scenario: "a"}: "reachable", {Scenario: "b", Varied: true}: "reachable",
		} {
			rise := baseline.Rise{Group: group, Sign: sign, Now: rate.Count{Hits: 50, Runs: 100}, Before: rate.Count{Hits: 10, Runs: 1000}}
			e := &corpusfile.Entry{Algorithm: b.Algorithm, Property: "reachable", Limits: "baseline events=9", Found: describeRise(rise)}
			check.Equal(t, fmt.Sprint(group, " with ", hits), IsAllowed(e, b, play.Run), want)
		}
	}
}

func TestCostIsJudgedByWhatIsUsualToday(t *testing.T) {
	m := makerWith(t, play.Run)
	s := m.scenario(baseline.Group{Scenario: "S01-dead-leader"})
	e, err := m.entry(s.Plan, "more-writes", "baseline usual=0", baseline.RunEvents,
		"gyre fuzz, in S01-dead-leader: 32 of 32 runs, against 0 of 128 in the baseline")
	check.Must(t, err)
	m.Baseline.Generator = baseline.Generator()
	for usual, want := range map[int]bool{0: false, 1: false, 100: true} {
		m.Baseline.Put(baseline.Entry{Name: s.Name, Usual: map[string]int{"writes": usual}})
		check.Equal(t, fmt.Sprint("usual=", usual), IsAllowed(e, m.Baseline, play.Run), want)
	}
}
