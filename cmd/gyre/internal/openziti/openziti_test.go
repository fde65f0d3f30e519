package openziti

import (
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"gyre/internal/testkit/check"
	"gyre/internal/ziti/upstream/realcode"
	"gyre/model"
	"gyre/scenarios/plan"
)

// TestAlgorithmOfVersion passes an OpenZiti version to -a. A released one needs no note before the result.
func TestAlgorithmOfVersion(t *testing.T) {
	var notes strings.Builder
	chosen, err := parseAlgorithms("reference, 1.2.2", nil, &notes)
	if err != nil || len(chosen) != 2 || chosen[1].Name != "ziti-1.1.8" {
		t.Errorf("%v, %v", chosen, err)
	}
	if notes.Len() > 0 {
		t.Errorf("unexpected note %q", notes.String())
	}
}

func TestReminderNamesTheVersionsThatHaveHAEnabled(t *testing.T) {
	for _, c := range []struct{ algorithms, set, want string }{
		{"reference, 1.2.2", "latency=1ms", "1.2.2: for ha.enabled, add --set ha=1"},
		{"1.1.7,1.1.8,1.2.0,1.3.0", "latency=1ms", "1.1.8, 1.2.0: for ha.enabled, add --set ha=1"},
		{"1.2.2", "ha=0", ""},
		{"all", "latency=1ms", ""},
	} {
		if got := describeHAChoice(c.algorithms, []string{c.set}); got != c.want {
			t.Errorf("-a %s --set %s: have %q, want %q", c.algorithms, c.set, got, c.want)
		}
	}
}

// A campaign replaces a version in the flag with its release, and a run sets the flag to the scenario's version.
func TestReminderOfHAFollowsTheResult(t *testing.T) {
	for before, after := range map[string]string{"1.2.2": "ziti-1.1.8", "all": "1.2.2"} {
		var printed strings.Builder
		cmd := &cobra.Command{}
		cmd.SetErr(&printed)
		cmd.Flags().String("algorithm", before, "")
		check.Must(t, remindingOfHA(cmd, func() error {
			printed.WriteString("result\n")
			return cmd.Flags().Set("algorithm", after)
		}))
		check.Equal(t, "the output for -a "+before, printed.String(), "result\n1.2.2: for ha.enabled, add --set ha=1\n")
	}
}

// TestDefaultAlgorithmsFollowExpectations: a scenario with expectations for one release is about that release, as those
// that gyre check makes.
func TestDefaultAlgorithmsFollowExpectations(t *testing.T) {
	const head = "# a\ncluster controllers=1 routers=1\nservice web on rtr1\nseed 1\nsettle 1m\n\nexpect no-spin\n----\n"
	for lines, want := range map[string]string{
		"":                       "all",
		"ziti-2.1.0  violated\n": "ziti-2.1.0",
		"ziti-1.0.0  violated\nziti-2.1.0  holds\n":     "all",
		"ziti-2.1.0  holds\nziti-2.1.0+B05  violated\n": "ziti-2.1.0,ziti-2.1.0+B05",
	} {
		p, err := plan.Parse("a", head+lines)
		if err != nil {
			t.Fatal(err)
		}
		if have := defaultAlgorithms(p, "all"); have != want {
			t.Errorf("%q: %s, want %s", lines, have, want)
		}
	}
}

// A scenario about the gossip design is traced, debugged and reported in that design, any other in the oldest release.
func TestDefaultReleaseIsTheDesignOrTheOldest(t *testing.T) {
	for name, want := range map[string]string{"../../../../scenarios/gossip/T2.txt": "ziti-gossip", "leader-spin": "ziti-1.0.0"} {
		file, err := FindScenario(name)
		if err != nil {
			t.Fatal(err)
		}
		if s, err := Open(name, file, &Overrides{}); err != nil || s.release != want {
			t.Errorf("%s: %+v, %v; want %s", name, s, err, want)
		}
	}
}

func TestBudgetOfAllSeedsIsPositive(t *testing.T) {
	if budget := describeBudget(&realcode.Search{Count: math.MaxUint64}); strings.HasPrefix(budget, "-") {
		t.Errorf("the budget is %s", budget)
	}
}

func TestReplacingAnUnusableBaselineSaysThatRisesWereNotChecked(t *testing.T) {
	dir := t.TempDir()
	for _, hasOld := range []bool{false, true} {
		r := recorder{dir: dir, release: model.Newest()}
		_, err := r.prepare(filepath.Join(dir, "baseline"), nil)
		check.Must(t, err)
		var out strings.Builder
		r.printChanges(&out, nil)
		check.Equal(t, out.String(), strings.Contains(out.String(), "not checked"), hasOld)
		r.fresh.Algorithm = "ziti-1.0.0"
		check.Must(t, os.WriteFile(r.fresh.Path, []byte(r.fresh.String()), 0o666))
	}
}
