package catalogue_test

import (
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/study/catalogue"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/play"
)

// TestEveryBugIsDemonstratedOrExplained: the scenario of each row violates the property with the bug, as the row says, and holds without it. A
// row without a scenario must give a reason.
func TestEveryBugIsDemonstratedOrExplained(t *testing.T) {
	told := map[string]bool{}
	for n, i := range model.Catalogue() {
		if i.Issue == "" || i.Source == "" || i.Belief == "" {
			t.Errorf("%s lacks issue, source or belief", i.Bug)
		}
		if i.Scenario == "" {
			if i.Reason == "" {
				t.Errorf("%s: neither a scenario nor a reason", i.Bug)
			}
			continue
		}
		told[i.Scenario] = true
		if !longtest.On() && n%10 > 0 {
			continue // the sample is every tenth row
		}
		t.Run(i.Bug.String(), func(t *testing.T) {
			t.Parallel()
			s, err := catalogue.Show(i)
			if err != nil {
				t.Fatal(err)
			}
			for _, o := range []*play.Outcome{s.With, s.Without} {
				for _, skipped := range append(o.Skipped, o.Idle...) {
					t.Errorf("%s: not carried out: %s", o.Algorithm.Name, skipped)
				}
			}
		})
	}
	for _, f := range scenarios.BugStories() {
		if !told[f.Name] {
			t.Errorf("no bug of the catalogue needs bugs/%s.txt", f.Name)
		}
	}
}
