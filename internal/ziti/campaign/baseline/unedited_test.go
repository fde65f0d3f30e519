package baseline

import (
	"slices"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/play"
)

func scenarioNamed(all []Scenario, name string) Scenario {
	return all[slices.IndexFunc(all, func(s Scenario) bool { return s.Name == name })]
}

func TestUneditedModelHasNoRiseAboveAnyOldEntry(t *testing.T) {
	_, all, meter := committed(t)
	checked := 0
	for _, s := range all {
		c, err := meter.checkFixedBugs(s, &Entry{Name: s.Name, Seeds: Tally{Runs: maxSeeds}})
		check.Must(t, err)
		check.Equal(t, s.Name+": rises", len(c.Rises), 0)
		checked += c.Runs
	}
	check.Equal(t, "the scenarios of dozens of bugs have run", checked > 24, true)
}

func TestAnotherBuildCountsAsTheRecordingDoes(t *testing.T) {
	longtest.BeforeMerge(t, "it records several scenarios")
	b, all, meter := committed(t)
	read := readerOf(t.Context(), judge.InProcess(meter.Algorithm, play.Run))
	for _, name := range longtest.OrAtNight([]string{"S01-dead-leader", "sdk-denied"}, []string{
		"S01-dead-leader", "sdk-denied", "S35-older-policies", "S41-bind-storm", "spin-lasso", "rolling-upgrade",
	}) {
		s := scenarioNamed(all, name)
		e, err := record(s, read)
		check.Must(t, err)
		got, want := Baseline{Entries: []Entry{e}}, Baseline{Entries: []Entry{*b.Entry(s.Hash)}}
		check.Equal(t, name, got.counts(), want.counts())
	}
}

func TestOnlyAScenarioThatAnEditHarmsIsRecordedOnTheUneditedModel(t *testing.T) {
	longtest.BeforeMerge(t, "it records a scenario")
	_, all, meter := committed(t)
	unedited := judge.InProcess(meter.Algorithm, play.Run)
	meter.Run = plantest.WithHiddenBugs(model.BugsOf(model.B24))
	for name, isHarmed := range map[string]bool{"S62-wait-runs-out": true, "S01-dead-leader": false} {
		c, measured, err := meter.CheckUnedited(t.Context(), scenarioNamed(all, name), nil, unedited)
		check.Must(t, err)
		check.Equal(t, name+" is run, recorded and has risen", [3]bool{c.Runs > 0, measured != nil, c.Rises != nil},
			[3]bool{true, isHarmed, isHarmed})
	}
}
