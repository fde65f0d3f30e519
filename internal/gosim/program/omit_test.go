package program

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/programtest"
)

// explainedPlan parses a scenario in which P stands for the program in testdata/explained.
func explainedPlan(t *testing.T, text string) *scenario.Plan {
	t.Helper()
	program := filepath.Join(programtest.Toy(t), "explained")
	if _, err := os.Stat(program); err != nil {
		if err := scenario.Go(".", "build", "-o", program, "./testdata/explained"); err != nil {
			t.Fatal(err)
		}
	}
	p, err := scenario.Parse(program+".txt", strings.ReplaceAll(text, " P ", " ./explained "))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// failingRun returns the finding of a scenario as it is written.
func failingRun(t *testing.T, text string) *Finding {
	t.Helper()
	p := explainedPlan(t, text)
	o, err := Run(p)
	if err != nil || o.Violation == nil {
		t.Fatalf("the scenario does not fail: %v, %+v", err, o)
	}
	return NewFinding(p, o)
}

func TestShrinkingOmitsOnlyHostsThatTheFailureDoesNotNeed(t *testing.T) {
	longtest.BeforeMerge(t, "it searches with real programs")
	const users = "host store runs P store\nclient c1..c6 at 100ms runs P user store\n"
	for name, c := range map[string]struct{ scenario, left string }{
		"idle clients": {users + "1s crash store for=1ms\nsettle 2s\nexpect linearizable", "store,c"},
		"a server that only others call": {
			"host store runs P store\nhost cache runs P cache\nclient s runs P shop pears 0\n" +
				"client c at 100ms runs P user store\n1s crash store for=1ms\nsettle 2s\nexpect linearizable", "store,c",
		},
		// Without the relay the copy is stale too, but then no fault is needed.
		"a host that nobody calls": {
			"host store,copy runs P store\nhost relay runs P relay c\nclient c at 100ms runs P user copy\n" +
				"0s cut relay->store for=1s\nsettle 2s\nexpect linearizable", "store,copy,relay,c",
		},
		"a host that the fault does not name": {
			"host store,copy runs P store\nhost relay runs P relay c\nclient c at 100ms runs P user copy\n" +
				"200ms crash store for=1ms\nsettle 2s\nexpect linearizable", "store,copy,relay,c",
		},
		"no fault, and a relay that copies another key": {
			"host store,copy runs P store\nhost relay runs P relay other\nclient c at 100ms runs P user copy\n" +
				"host cache runs P cache\nsettle 3s\nexpect linearizable", "store,copy,relay,c",
		},
		// With one adder the total would be 1 even if the bug were fixed.
		"no fault, and a check that counts on each client": {
			"host store runs P store\nhost cache runs P cache\nclient a1,a2 runs P adder n\nclient s runs P audit n\n" +
				"settle 3s\nexpect never total is 1", "store,a,a,s",
		},
		// Once the bug is fixed, the finding must pass.
		"a client that another expectation needs": {
			users + "client s at 1500ms runs P adder n\n1s crash store for=1ms\nsettle 2s\nexpect never ^return $\n" +
				"expect some s says incr", "store,c,s",
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := failingRun(t, c.scenario)
			(&Search{}).omitHosts(t.Context(), f, func() bool { return false })
			saved, err := scenario.Parse(f.Plan.File, f.Text())
			if err != nil {
				t.Fatal(err)
			}
			left := slices.DeleteFunc(saved.Hosts(), func(host string) bool { return slices.Contains(saved.Omitted, host) })
			for i := range left {
				left[i] = strings.TrimRight(left[i], "0123456789")
			}
			if got := strings.Join(left, ","); got != c.left {
				t.Errorf("%s are left, want %s:\n%s", got, c.left, f.Text())
			}
			if o, err := Run(saved); err != nil || o.Digest != f.Digest || o.ViolationWith(saved.Target) == nil {
				t.Errorf("the saved finding does not reproduce: %v, %+v", err, o)
			}
		})
	}
}

func TestOmittedHostsFollowAFindingButNotItsNeighbors(t *testing.T) {
	const hosts = "host n1 runs ./kv\nclient c1..c3 runs ./kv\n"
	found := programtest.MustParse(t, hosts+"client gone runs ./kv\nomit gone,c3,c1\n1s crash n1\nsettle 1s")
	s := &Search{Base: programtest.MustParse(t, hosts+"settle 1s")}
	plan, _, obsolete := s.Base.Refit(found)
	if got := harness.Join(plan.Omitted); got != "c1,c3" || obsolete {
		t.Errorf("the replay omits %s; obsolete: %t", got, obsolete)
	}
	if near := s.neighbor(plan, 0); len(near.Omitted) > 0 {
		t.Errorf("a neighbor omits %s", near.Omitted)
	}
}
