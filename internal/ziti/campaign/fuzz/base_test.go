package fuzz

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// baseVariable makes the test binary play the base. Its value is a fakeBase.
const baseVariable = "GYRE_TEST_BASE"

// A fakeBase fails with its violations in replays, if Replays is set, and with every Every-th seed, unless that is 0.
type fakeBase struct {
	Violations []attribution.Violation
	Replays    bool
	Every      sim.Seed
	Broken     bool
	Risen      []baseline.Rise
}

func TestMain(m *testing.M) {
	var base fakeBase
	if json.Unmarshal([]byte(os.Getenv(baseVariable)), &base) != nil {
		os.Exit(m.Run())
	}
	if err := base.run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(2)
	}
}

func (b *fakeBase) run(args []string) error {
	value := func(flag string) string { return args[slices.Index(args, flag)+1] }
	if b.Broken {
		return errors.New("unknown algorithm")
	}
	if args[0] == "replay" {
		e, err := corpus.Read(args[len(args)-1])
		if err != nil {
			return err
		}
		status := map[bool]string{true: "as recorded", false: "holds now"}[b.Replays]
		return json.NewEncoder(os.Stdout).Encode(map[string]string{"status": status, "cause": corpus.Cause(e)})
	}
	var first, last sim.Seed
	if _, err := fmt.Sscanf(strings.Replace(value("--seeds"), "..", " ", 1), "%d %d", &first, &last); err != nil {
		return err
	}
	c, j := Config{Corpus: value("--corpus"), First: first, Shard: 1, Shards: 1}, &Journal{}
	for seed := first; seed <= last; seed++ {
		j.seeds = append(j.seeds, seedRecord{Seed: seed})
		if b.Every > 0 && seed%b.Every == 0 {
			j.seeds[seed-first].Violations = b.Violations
		}
	}
	if err := json.NewEncoder(os.Stdout).Encode(map[string]any{"risen": b.Risen}); err != nil {
		return err
	}
	head := c.header().encode()
	return errors.Join(os.MkdirAll(c.Corpus, 0o777), os.WriteFile(c.journalPath(), []byte(head+j.encodeRecords()), 0o666))
}

// alwaysSpinning is like spinning, but all seeds have the same run.
func alwaysSpinning(t *testing.T) Config {
	c := spinning(t)
	same := c.Scenario
	c.runPlan = func(_ *plan.Plan, o play.Options) (*play.Outcome, error) { return play.Run(same, o) }
	return c
}

func TestNewFindingIsExcusedOnlyIfTheBaseHasItAboutAsOften(t *testing.T) {
	longtest.BeforeMerge(t, "it runs several campaigns")
	var violations []attribution.Violation
	separate := alwaysSpinning(t)
	separate.Accept = "each violation gets a finding of its own, as with a base"
	for _, f := range run(t, separate).Findings {
		violations = append(violations, f.Violation)
	}
	for note, c := range map[string]struct {
		base fakeBase
		want finding.State
	}{
		"the base has it too: ":     {fakeBase{Replays: true, Every: 1}, finding.Preexisting},
		"clearly less often":        {fakeBase{Replays: true, Every: 10}, finding.New},
		"does not fail in this way": {fakeBase{}, finding.New},
		"fails: unknown algorithm":  {fakeBase{Broken: true}, finding.New},
	} {
		c.base.Violations = violations
		text, _ := json.Marshal(c.base)
		t.Setenv(baseVariable, string(text))
		config, builds := alwaysSpinning(t), 0
		config.Base = &Base{Build: func(context.Context, string) (string, error) { builds++; return os.Executable() }}
		r := run(t, config)
		files, _ := corpus.Find([]string{config.Corpus})
		excused := c.want == finding.Preexisting
		if f := r.Verdict.Findings[0]; f.State != c.want || !strings.Contains(fmt.Sprint(f.Notes), note) || builds != 1 ||
			(len(files) == 0) != excused || (r.Verdict.Outcome() == cli.Holds) != excused {
			t.Errorf("%s: %+v, with %d files after %d builds", note, f, len(files), builds)
		}
		// The journal does not remember the excuse.
		config.Base, config.Resume = nil, true
		expectOutcome(t, config, cli.Violated)
	}
}

func TestBaseIsBuiltOnlyForANewFindingAndOnlyFromACheckout(t *testing.T) {
	c := pretended(t, 3, passes)
	c.Base = &Base{Build: func(context.Context, string) (string, error) { panic("it is built") }}
	expectOutcome(t, c, cli.Holds)

	empty, here := t.TempDir(), spinning(t)
	elsewhere := spinning(t)
	expect := func(c Config, why string) {
		t.Helper()
		c.Base = BuildIn(func(context.Context, string) (string, error) { return empty, nil })
		if notes := expectOutcome(t, c, cli.Violated).Verdict.Findings[0].Notes; !strings.Contains(fmt.Sprint(notes), why) {
			t.Errorf("got %q, want %q", notes, why)
		}
	}
	expect(here, "it has no cmd/gyre")
	t.Chdir(empty)
	expect(elsewhere, "not in a checkout of Gyre")
}
