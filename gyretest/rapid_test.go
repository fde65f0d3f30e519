package gyretest_test

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"gyre/checker"
	"gyre/gyretest"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/planted"
	"gyre/sim"
)

// brief returns a short scenario with one check for each name, which fails if fails says so.
func brief(lines string, fails func(name string, seed sim.Seed) bool, names ...string) gyretest.Scenario {
	s := gyretest.Scenario{Version: "reference", Text: "cluster controllers=1 routers=1\nservice web on rtr1\n" + lines + "settle 45m"}
	for _, name := range names {
		s.Checks = append(s.Checks, checker.Check{Name: name, Func: func(h *checker.History) error {
			if fails(name, h.Seed) {
				return errors.New("planted")
			}
			return nil
		}})
	}
	return s
}

func TestRapidDrawsASeedUnlessTheScenarioNamesOne(t *testing.T) {
	planted.FixSeed(t)
	planted.SetDefault(t, "rapid.checks", "25")
	for lines, isDrawn := range map[string]bool{"": true, "seed 7\n": false} {
		seeds := map[sim.Seed]bool{}
		s := brief(lines, func(_ string, seed sim.Seed) bool { seeds[seed] = true; return false }, "seeds")
		rapid.Check(t, func(t *rapid.T) { gyretest.TestScenario(t, s) })
		if isDrawn && len(seeds) < 4 || !isDrawn && (len(seeds) != 1 || !seeds[7]) {
			t.Errorf("%q has run with the seeds %v", lines, seeds)
		}
	}
}

// shrunk returns what the last failure of a property has recorded.
func shrunk(t *testing.T, fails func(n int, name string, seed sim.Seed) bool, names ...string) (last string) {
	planted.Shrunk(t, func(t *rapid.T) {
		n := rapid.IntRange(0, 1000).Draw(t, "n")
		gyretest.TestScenario(t, brief("", func(name string, seed sim.Seed) bool {
			if fails(n, name, seed) {
				last = fmt.Sprintf("%s with n=%d and seed %s", name, n, seed)
			}
			return fails(n, name, seed)
		}, names...))
	})
	return last
}

func TestRapidShrinksTheSeed(t *testing.T) {
	longtest.BeforeMerge(t, "rapid shrinks with a thousand runs")
	fails := func(_ int, _ string, seed sim.Seed) bool { return seed >= 20 }
	check.Equal(t, "failure", shrunk(t, fails, "mine"), "mine with n=0 and seed 20")
}

func TestRapidShrinksFromADrawnSeedToTheFirst(t *testing.T) {
	fails := func(n int, _ string, seed sim.Seed) bool { return seed > 1 && n > 0 || seed == 1 && n == 0 }
	check.Equal(t, "failure", shrunk(t, fails, "mine"), "mine with n=0 and seed 1")
}

func TestRapidKeepsThePropertyWhileItShrinks(t *testing.T) {
	longtest.BeforeMerge(t, "rapid shrinks with a thousand runs")
	hasFailed := false // Only then does the other check fail, so that rapid meets it only while it shrinks.
	fails := func(n int, name string, _ sim.Seed) bool {
		hasFailed = hasFailed || n >= 10
		return hasFailed && (name == "large") == (n >= 10)
	}
	check.Equal(t, "failure", shrunk(t, fails, "large", "small"), "large with n=10 and seed 1")
}

// Release a3b2e492, which drew no seed, has saved the files of this test. Other examples would hardly ever fail.
func TestSavedFailuresOfRapidStillFail(t *testing.T) {
	planted.SetDefault(t, "rapid.checks", "1")
	planted.NoFailFile(t)
	for name, fail := range map[string]func(*rapid.T){
		"check": func(t *rapid.T) {
			gyretest.TestScenario(t, brief("", func(string, sim.Seed) bool { return true }, "mine"))
		},
		"panic": func(*rapid.T) { panic("planted") },
	} {
		planted.SetDefault(t, "rapid.failfile", "testdata/rapid-"+name+".fail")
		text, failed := planted.Check(t, func(t *rapid.T) {
			first := rapid.IntRange(0, 1000).Draw(t, "first")
			gyretest.TestScenario(t, brief("", nil))
			if second := rapid.IntRange(0, 1000).Draw(t, "second"); first == 123 && second >= 456 {
				fail(t)
			}
		})
		if !failed || !strings.Contains(text, "after 0 tests") || !strings.Contains(text, "planted") {
			t.Errorf("%s: failed=%t: %s", name, failed, text)
		}
	}
}

func TestRapidSaysOnceWhyItDiscards(t *testing.T) {
	planted.SetDefault(t, "rapid.checks", "5")
	output, err := os.CreateTemp(t.TempDir(), "")
	check.Must(t, err)
	defer output.Close()
	defer func(stdout *os.File) { os.Stdout = stdout }(os.Stdout)
	os.Stdout = output
	s := brief("", nil)
	s.Version = "9.0.5"
	_, failed := planted.Check(t, func(t *rapid.T) { gyretest.TestScenario(t, s) })
	text, err := os.ReadFile(output.Name())
	check.Must(t, err)
	if !failed || strings.Count(string(text), "9.0.5 is newer") != 1 {
		t.Errorf("failed=%t: %s", failed, text)
	}
}
