package fuzz

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/testkit/check"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

const calmScenario = "cluster controllers=1 routers=1\nservice web on rtr1\nsettle 30m\n"

func TestRecordingInTheCorpusNeedsItsViolationAndNotItsRun(t *testing.T) {
	for _, name := range []string{"ziti-1.8.0-converges-dropped-delete", "ziti-2.1.0+B20-no-orphan-left-behind"} {
		e, err := corpus.Read("../../../../corpus/" + name + corpus.Extension)
		check.Must(t, err)
		e.Plan.Seed, e.Seed = 1000, "1000"
		c := config(t, e.Algorithm, 1)
		c.Corpus, c.NoJournal = t.TempDir(), true
		c.runPlan = func(_ *plan.Plan, o play.Options) (*play.Outcome, error) {
			return play.Run(plantest.Parse(t, calmScenario), o)
		}
		for _, want := range []cli.Outcome{cli.Violated, cli.Inconclusive} {
			check.Must(t, os.WriteFile(filepath.Join(c.Corpus, name+corpus.Extension), []byte(e.String()), 0o666))
			expectOutcome(t, c, want)
			e.Plan = plantest.Parse(t, calmScenario)
			e.Plan.Seed = 1000
		}
	}
}

func TestJournalWhoseScenarioNamesARevisionIsResumed(t *testing.T) {
	now := header{Text: plantest.Parse(t, calmScenario).String()}
	old := header{Text: strings.Replace(now.Text, "settle", "model 6\nsettle", 1)}
	check.Equal(t, "with the line", old.equivalent(now), true)
	old.Text = strings.Replace(old.Text, "web", "db", 1)
	check.Equal(t, "with another service", old.equivalent(now), false)
}
