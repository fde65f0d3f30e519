package openziti_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/study/catalogue"
	"gyre/model"
	"gyre/scenarios/play"
)

// TestBlamedBugIsNeededForTheViolation checks the corpus files that blame a bug: without the bug, the scenario does not
// violate the property.
func TestBlamedBugIsNeededForTheViolation(t *testing.T) {
	longtest.BeforeMerge(t, "it runs the whole corpus")
	cmdtest.OneGoroutine(t, "it runs one scenario after the other")
	for name, e := range entries(t) {
		if e.Bugs == "" {
			continue
		}
		release, _, _ := strings.Cut(e.Algorithm, "+")
		a, ok := model.LookupAlgorithm(release)
		if !ok {
			t.Fatal(release)
		}
		o, err := play.Run(e.Plan, play.Options{Algorithm: a})
		if err != nil || o.Fault != nil {
			t.Fatal(name, err, o.Fault)
		}
		for _, b := range o.Explain().Buckets {
			if b.Property == e.Property {
				t.Errorf("%s: %s violates %s without the bug, too", name, release, b.Property)
			}
		}
	}
}

// TestCorpusCoversBugs checks that each bug has a file in the corpus if a scenario shows it by a violation.
func TestCorpusCoversBugs(t *testing.T) {
	all := entries(t)
	for _, i := range model.Catalogue() {
		if i.Scenario == "" || i.Rung == catalogue.Score {
			continue
		}
		found := false
		for _, e := range all {
			found = found || e.Algorithm == i.ShownIn() && e.Property == i.Property
		}
		if !found {
			t.Errorf("%s: gyre shrink %s -a %s -p %s -o corpus/...", i.Bug, i.Scenario, i.ShownIn(), i.Property)
		}
	}
}

// TestListBugs checks gyre list bugs, as text and as JSON.
func TestListBugs(t *testing.T) {
	stdout, stderr, code := cmdtest.Run(t, "list", "bugs")
	if code != command.ExitOK || stderr != "" || strings.Count(stdout, "\n") != len(model.Catalogue()) {
		t.Errorf("exit %d: %s\n%s", code, stderr, stdout)
	}
	if !strings.Contains(stdout, "(ziti#3609); versions of ziti: v1.4.0 to") || !strings.Contains(stdout, "early-remove: no-orphan (deadline)") {
		t.Error(stdout)
	}
	stdout, stderr, code = cmdtest.Run(t, "list", "bugs", "--json")
	if code != command.ExitOK || strings.Count(stdout, "\n") != len(model.Catalogue()) {
		t.Errorf("exit code %d, want a line for each bug:\n%s%s", code, stdout, stderr)
	}
	for line := range strings.Lines(stdout) {
		var i struct {
			Name, Belief, Scenario, Reason string
			Releases                       []string
		}
		if err := json.Unmarshal([]byte(line), &i); err != nil || i.Belief == "" || i.Scenario == "" && i.Reason == "" {
			t.Errorf("%v: %s", err, line)
		}
		if i.Name == "B24" && slices.Index(i.Releases, "ziti-2.1.0") != 0 {
			t.Errorf("B24: %v", i.Releases)
		}
	}
}
