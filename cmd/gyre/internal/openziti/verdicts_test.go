package openziti_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/drill"
	"gyre/internal/ziti/campaign/fuzz"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/campaign/replay"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/play"
)

// A failingCase is a scenario whose own seed violates a property in an algorithm, and not in a correct one.
type failingCase struct {
	algorithm, correct, property, scenario string
	limits                                 string // with which it is a drill
}

const (
	fails         = "fails"
	notApplicable = "-"

	oneController = "cluster controllers=1 routers=1\n"
	latePolicy    = oneController + "service db on rtr1\nseed 1\n1m bind web on rtr1\n1m5s allow web on rtr1\nsettle 30m"
	wideLimits    = "recovery=2m7s250ms longest=1m deletes=92"
)

// TestCommandsDifferOnlyByTheirRules gives the same failing cases to every command. A command that passes must name
// the rule of the judge that excuses the violation. The three Go tests are represented by the calls that they make.
func TestCommandsDifferOnlyByTheirRules(t *testing.T) {
	longtest.BeforeMerge(t, "it runs several campaigns")
	t.Setenv("GYRE_BASE", "none")
	for name, c := range map[string]struct {
		failingCase
		want string // for run, fuzz, TestSeeds, replay, TestCorpus, shrink, compare and the rapid test
	}{
		"a new bug that only some seeds meet": {
			failingCase{"ziti-2.1.0+B32", "ziti-2.1.0", "converges", rareLoss(t), wideLimits},
			"fails fails fails fails fails switched-on fails fails",
		},
		"a documented bug": {
			failingCase{"ziti-2.1.0", "ziti-2.1.0-S33", "reachable", latePolicy, wideLimits},
			"fails documented documented documented documented documented fails fails",
		},
		"a documented bug that the drill provokes": {
			failingCase{"ziti-2.1.0", "ziti-2.1.0-S33", "reachable", latePolicy, wideLimits + " provokes=S33"},
			"fails documented documented documented documented documented fails provoked",
		},
		"a stale answer": {
			failingCase{"ziti-2.1.0", "ziti-2.1.0-S35", "session-reads", oneStaleAnswer, wideLimits},
			"stale-answer documented documented documented documented documented fails fails",
		},
		"a bug of an old release": {
			failingCase{"ziti-1.8.0", "ziti-2.1.0-S33", "reachable", latePolicy, ""},
			"fails fails fails old-release old-release old-release fails -",
		},
	} {
		scenario := filepath.Join(t.TempDir(), "case.txt")
		check.Must(t, os.WriteFile(scenario, []byte(c.scenario), 0o666))
		test := c.saveTest(t)
		got := []string{
			c.verdictOf(t, "run", scenario, "-a", c.algorithm, "--seed", plantest.Parse(t, c.scenario).Seed.String(), "-v"),
			c.verdictOf(t, "fuzz", scenario, "-a", c.algorithm, "--seeds", "1..12", "--corpus", t.TempDir(), "--no-shrink",
				"--baseline", "none", "-v"),
			c.inTestSeeds(t),
			c.verdictOf(t, "replay", test, "-v"),
			c.inTestCorpus(t, test),
			c.inShrink(t, scenario),
			c.verdictOf(t, "compare", scenario, "-a", c.correct+","+c.algorithm, "--seeds", "8"),
			c.inRapidTest(t),
		}
		check.Equal(t, name, strings.Join(got, " "), c.want)
	}
}

const oneStaleAnswer = `cluster controllers=2 routers=1
seed 1
link ctl1<->rtr1 latency=5ms
connect manual
0s connect rtr1->ctl2
0s allow web on rtr1
5s bind web on rtr1
5s40ms lag ctl1 by=5s
8s40ms unbind web on rtr1
8s540ms disconnect rtr1->ctl2
settle 30m`

// rareLoss returns a drill that loses a service with B32, with a seed that fails while the next one passes.
func rareLoss(t *testing.T) string {
	p, options := drill.FromSeed(15).Plan, play.Options{Lean: true, Hush: true}
	loses := func() bool { return plantest.Play(t, p, "ziti-2.1.0+B32", options).Breaks("converges") }
	failing := ""
	for p.Seed = 1; p.Seed < 32; p.Seed++ {
		if loses() {
			failing = p.String()
		} else if failing != "" {
			return failing
		}
	}
	t.Fatal("no failing seed is followed by one that passes")
	return ""
}

var namedRule = regexp.MustCompile(`excused\s+by\s+the\s+rule\s+([a-z-]+)|(?m)^known .* S\d\d +([a-z-]+)`)

// verdictOf returns fails for the exit code 1, and for 0 the rule that the output names.
func (c failingCase) verdictOf(t *testing.T, args ...string) string {
	stdout, stderr, code := cmdtest.Run(t, args...)
	match := namedRule.FindStringSubmatch(stdout)
	switch {
	case code == command.ExitViolated:
		return fails
	case code == command.ExitOK && match != nil:
		return match[1] + match[2]
	}
	return fmt.Sprintf("(gyre %s exits with %d:\n%s%s)", args[0], code, stdout, stderr)
}

func (c failingCase) saveTest(t *testing.T) string {
	p := plantest.Parse(t, c.scenario)
	e := corpusfile.Entry{
		Version: corpusfile.TestVersion, Algorithm: c.algorithm, Seed: p.Seed.String(), Property: c.property, Plan: p,
		Rung: "witness", Digest: 1, Found: "by a test", Why: "it fails",
	}
	_, e.Bugs, _ = strings.Cut(c.algorithm, "+")
	path := filepath.Join(t.TempDir(), "case"+corpus.Extension)
	check.Must(t, os.WriteFile(path, []byte(e.String()), 0o666))
	return path
}

func (c failingCase) inTestSeeds(t *testing.T) string {
	r, err := fuzz.Run(t.Context(), fuzz.Config{
		Algorithms: []model.Algorithm{plantest.Algorithm(t, c.algorithm)}, Scenario: plantest.Parse(t, c.scenario),
		First: 1, Count: 12, Shrink: -1,
	})
	check.Must(t, err)
	if len(r.Failures()) > 0 {
		return fails
	}
	if len(r.Known) == 0 {
		return "(no seed violates anything)"
	}
	return judge.RuleOf(judge.Search, r.Known[0].First).Name
}

func (c failingCase) inTestCorpus(t *testing.T, path string) string {
	s, err := replay.All(t.Context(), []string{path}, replay.Options{})
	check.Must(t, err)
	if s.Verdict.Outcome() == cli.Violated {
		return fails
	}
	return excuseIn(strings.Join(s.Files[0].Rulings, "\n"))
}

// inShrink returns fails if the result is saved as a regression test.
func (c failingCase) inShrink(t *testing.T, scenario string) string {
	path := filepath.Join(t.TempDir(), "small"+corpus.Extension)
	stdout, _, _ := cmdtest.Run(t, "shrink", scenario, "-a", c.algorithm, "-p", c.property, "--budget", "3", "-o", path)
	e, err := corpus.Read(path)
	check.Must(t, err)
	if e.IsTest() {
		return fails
	}
	return excuseIn(stdout)
}

func (c failingCase) inRapidTest(t *testing.T) string {
	if c.limits == "" {
		return notApplicable
	}
	d, err := drill.Parse(plantest.Parse(t, c.scenario), c.limits)
	check.Must(t, err)
	failure, rulings, err := judge.Drill(d, plantest.Algorithm(t, c.algorithm), play.Run)
	check.Must(t, err)
	if failure != nil {
		return fails
	}
	return excuseIn(fmt.Sprint(rulings))
}

func excuseIn(text string) string {
	if match := namedRule.FindStringSubmatch(text); match != nil {
		return match[1]
	}
	return "(no rule is named in " + text + ")"
}

func TestManualHasEachRuleInOrderWithItsCommands(t *testing.T) {
	page, err := os.ReadFile("../../../../internal/ziti/campaign/judge/README.md")
	check.Must(t, err)
	var documented, want []string
	for _, row := range regexp.MustCompile("(?m)^\\| `([a-z-]+)` \\| ([a-z, ]+) \\|").FindAllStringSubmatch(string(page), -1) {
		documented = append(documented, row[1]+": "+row[2])
	}
	isLast := func(r judge.Rule) bool { return r.Name == "no-excuse" }
	for _, rule := range slices.DeleteFunc(judge.Rules(), isLast) {
		var uses []string
		for i, name := range []string{"run", "search", "shrink", "replay", "drills"} {
			if rule.Uses&(1<<i) != 0 {
				uses = append(uses, name)
			}
		}
		want = append(want, rule.Name+": "+strings.Join(uses, ", "))
	}
	check.Equal(t, "rules", strings.Join(documented, "\n"), strings.Join(append(want, "no-excuse: all"), "\n"))
}
