package explanation

import (
	"os"
	"strings"
	"testing"

	"gyre/internal/finding"
	"gyre/internal/testkit/check"
	"gyre/internal/ziti/testkit/plantest"
)

func TestStoryShowsWhyAProgramDoesNotHost(t *testing.T) {
	for _, c := range []struct {
		scenario, sign, want string
	}{
		{"S40-unlisted-router", "no-missing", "that it cannot use rtr1"},
		{"S44-ended-listener", "no-missing", "sdk1 gives up its listener"},
		{"S44-ended-listener", "no-missing", "has ended its bind (denied), and never binds there again"},
		{"S47-removed-controller", "no-missing", "ctl1, which has left the cluster, that it may not host web"},
		{"S49-slow-redial", "reachable", "sdk1 dials rtr1 again, after a pause of"},
	} {
		text, err := os.ReadFile("../../../../scenarios/suspects/" + c.scenario + ".txt")
		check.Must(t, err)
		p := plantest.Violating(t, plantest.Parse(t, string(text)), "ziti-2.1.0", c.sign)
		got := oneLine(&Failure{Algorithm: "ziti-2.1.0", Sign: c.sign, Plan: p})
		if bindsAgain := c.sign == "reachable"; !strings.Contains(got, c.want) || bindsAgain && strings.Contains(got, "never") {
			t.Errorf("%s: want %q in: %s", c.scenario, c.want, got)
		}
	}
}

func TestFailureSaysWhetherAnEditCausedItAndWhatToDo(t *testing.T) {
	f := &Failure{Algorithm: "ziti-2.1.0", Sign: "no-missing", Plan: plantest.Builtin(t, "quiet-start")}
	for blame, want := range map[*finding.Blame][2]string{
		{Hunks: []finding.Hunk{{File: "a.go"}}}:    {"edit caused by a.go", "next correct or revert"},
		{Old: true, Inconclusive: "abc fails too"}: {"something old: abc fails too", "next compare these steps"},
		{Inconclusive: "git is not installed"}:     {"is not known: git is not", "next run the scenario"},
	} {
		f.Blame = blame
		if got := oneLine(f); !strings.Contains(got, want[0]) || !strings.Contains(got, want[1]) {
			t.Errorf("want %q in: %s", want, got)
		}
	}
}
