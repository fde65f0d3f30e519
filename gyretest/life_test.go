package gyretest_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"gyre/checker"
	"gyre/gyretest"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/model"
	"gyre/model/hosting"
	"gyre/sim"
)

// outagesUpTo returns a check that no established service is unreachable for longer than limit.
func outagesUpTo(limit sim.Duration) []checker.Check {
	return []checker.Check{{Name: "slo", Func: func(h *checker.History) error {
		for _, o := range h.Outages {
			if length := o.To.Sub(o.From); !o.Initial && o.Controller == "" && length > limit {
				return fmt.Errorf("%s was unreachable for %v", o.Service, length)
			}
		}
		return nil
	}}}
}

// forgetful is a registry that hosts only the first service that it is given, and that only once.
type forgetful struct {
	hosting.Registry
	hasHosted bool
}

func (f *forgetful) Host(key hosting.Key) {
	if !f.hasHosted {
		f.Registry.Host(key)
	}
	f.hasHosted = true
}

func newForgetful(r model.Release, env hosting.Env) hosting.Registry {
	return &forgetful{Registry: hosting.New(r, env)}
}

const (
	bothRoutersCrash   = "cluster controllers=3 routers=3\nservice shop on rtr2,rtr3\n10m crash rtr2 for=5m\n11m crash rtr3 for=2m\nsettle 45m"
	deletedBesideCrash = "cluster controllers=3 routers=2\nsdk shop via rtr1,rtr2\n10m crash rtr1 for=5m\n11m delete shop on rtr2\nsettle 45m"
)

func savedText(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile(onlyFile(t))
	check.Must(t, err)
	return string(text)
}

func TestEachKindOfFixMakesTheTestGreenUntilTheBugReturns(t *testing.T) {
	longtest.BeforeMerge(t, "its runs take seconds")
	slo := outagesUpTo(30 * sim.Second)
	for name, c := range map[string]struct {
		broken gyretest.Scenario
		fix    func(*gyretest.Scenario)
	}{
		"version": {gyretest.Scenario{Text: restart, Version: "1.2.2"}, func(s *gyretest.Scenario) { s.Version = "1.3.2" }},
		"setting": {gyretest.Scenario{Text: restart, Version: "1.2.2"},
			func(s *gyretest.Scenario) { s.Text = strings.Replace(s.Text, "set ", "set ha=1\nset ", 1) }},
		"scenario": {gyretest.Scenario{Text: bothRoutersCrash, Checks: slo},
			func(s *gyretest.Scenario) { s.Text = strings.Replace(s.Text, "11m crash", "20m crash", 1) }},
		"check": {gyretest.Scenario{Text: bothRoutersCrash, Checks: slo},
			func(s *gyretest.Scenario) { s.Checks = outagesUpTo(4 * sim.Minute) }},
		"registry": {gyretest.Scenario{Text: edits, Registry: newForgetful},
			func(s *gyretest.Scenario) { s.Registry = hosting.New }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			broken := c.broken
			broken.Seeds = 3
			fixed := broken
			c.fix(&fixed)
			run(t, broken).expect(true, "1 new")
			saved := savedText(t)
			run(t, broken).expect(true, "1 still failing", "saved by an earlier run")
			run(t, fixed).expect(false, "1 fixed")
			run(t, broken).expect(true, "1 still failing")
			check.Equal(t, "the file in the end", savedText(t), saved)
		})
	}
}

// failsWithSeeds returns a check that fails with some seeds, with a message for each.
func failsWithSeeds(messages map[sim.Seed]string) []checker.Check {
	return []checker.Check{{Name: "mine", Func: func(h *checker.History) error {
		if message, ok := messages[h.Seed]; ok {
			return errors.New(message)
		}
		return nil
	}}}
}

func TestSeedOfAFileIsTriedFirst(t *testing.T) {
	t.Chdir(t.TempDir())
	s := gyretest.Scenario{Text: edits, Seeds: 2, Checks: failsWithSeeds(map[sim.Seed]string{700: "it is rare"})}
	run(t, s).expect(false)
	run(t, s, "gyre.seed", "700").expect(true, "1 new")
	run(t, s).expect(true, "1 still failing")

	// The search goes on if that seed passes.
	s.Checks = failsWithSeeds(map[sim.Seed]string{2: "it is rare"})
	run(t, s).expect(true, "still failing", "Scenario (seed 2;")
}

func TestAcceptanceOfAFileCoversNoOtherCauseWithItsSeed(t *testing.T) {
	t.Chdir(t.TempDir())
	s := gyretest.Scenario{Text: edits, Seeds: 2, Checks: failsWithSeeds(map[sim.Seed]string{700: "it is rare"})}
	run(t, s, "gyre.seed", "700").expect(true)
	run(t, s, "gyre.replay", onlyFile(t), "gyre.accept", "later").expect(false)
	accepted := savedText(t)
	check.Equal(t, "it keeps its origin", strings.Contains(accepted, "\norigin: seed 700 "), true)
	s.Text = strings.Replace(s.Text, "7m", "8m", 1)
	run(t, s).expect(false, "1 known")
	check.Equal(t, "the accepted file", savedText(t), accepted)
	s.Checks = failsWithSeeds(map[sim.Seed]string{700: "something else has happened"})
	run(t, s).expect(true, "1 new", "something else")
}

func TestFileIsShrunkAgainIfTheChangedScenarioStillFails(t *testing.T) {
	t.Chdir(t.TempDir())
	s := gyretest.Scenario{Text: bothRoutersCrash, Seeds: 1, Checks: outagesUpTo(30 * sim.Second)}
	run(t, s).expect(true, "shop was unreachable")
	s.Text = strings.ReplaceAll(s.Text, "shop", "till")
	run(t, s).expect(true, "1 still failing", "till was unreachable")
	run(t, s, "gyre.replay", onlyFile(t)).expect(true, "till was unreachable")
}

func TestFileIsRunAsItIsWithoutAnOriginOrOnRequest(t *testing.T) {
	broken := gyretest.Scenario{Text: restart, Version: "1.2.2", Seeds: 2}
	fixed := broken
	fixed.Text = strings.Replace(restart, "set ", "set ha=1\nset ", 1)
	for name, lines := range map[string]string{"earlier release": "origin", "by hand": "origin|cause|identity"} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			run(t, broken).expect(true)
			run(t, fixed, "gyre.replay", onlyFile(t)).expect(true, "1 still failing")
			text := regexp.MustCompile(`(?m)^(`+lines+`):.*\n`).ReplaceAllString(savedText(t), "")
			check.Must(t, os.WriteFile(onlyFile(t), []byte(text), 0o666))
			run(t, fixed).expect(true, "saved by an earlier run")
		})
	}
}

func TestDamagedOriginIsRefused(t *testing.T) {
	t.Chdir(t.TempDir())
	s := gyretest.Scenario{Text: restart, Version: "1.2.2"}
	run(t, s).expect(true)
	check.Must(t, os.WriteFile(onlyFile(t), []byte(strings.Replace(savedText(t), "origin: seed", "origin: sed", 1)), 0o666))
	s.Version, s.Seeds = "1.3.2", 1
	run(t, s).expect(true, "is damaged: restore it")
}

func TestShrunkScenarioHasTheCauseAndTheNames(t *testing.T) {
	longtest.BeforeMerge(t, "its runs take seconds")
	slo := outagesUpTo(30 * sim.Second)
	twoServices := strings.Replace(deletedBesideCrash, "10m", "service till on rtr1\n10m", 1)
	for name, c := range map[string]struct {
		text, version, fixed string
		want                 []string
	}{
		"a documented bug": {deletedBesideCrash, "ziti-2.1.0", "ziti-2.1.0-S03", []string{"delete shop on rtr"}},
		"an old release":   {deletedBesideCrash, "ziti-1.8.0", "ziti-2.1.0-S03", []string{"delete shop on rtr"}},
		"the scenario":     {bothRoutersCrash, "reference", "", []string{"service shop on rtr2\n", "crash rtr2"}},
		"another service":  {twoServices, "ziti-2.1.0", "", []string{"service till on rtr1", "crash rtr1"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			s := gyretest.Scenario{Text: c.text, Version: c.version, Seeds: 1, Checks: slo}
			run(t, s).expect(true, "slo")
			files, _ := filepath.Glob("testdata/simtest/*/fail-slo-*")
			check.Equal(t, "files", len(files), 1)
			text, err := os.ReadFile(files[0])
			check.Must(t, err)
			for _, want := range c.want {
				if !strings.Contains(string(text), want) {
					t.Errorf("the file lacks %q:\n%s", want, text)
				}
			}
			if c.fixed != "" {
				s.Version = c.fixed
				run(t, s, "gyre.replay", files[0]).expect(false, "1 fixed")
			}
		})
	}
}

func TestFailureIsSavedBeforeTheNextSeedRuns(t *testing.T) {
	t.Chdir(t.TempDir())
	var savedAt2 []string
	probe := checker.Check{Name: "probe", Func: func(h *checker.History) error {
		if h.Seed == 2 && savedAt2 == nil {
			files, _ := filepath.Glob("testdata/simtest/*/*.txt")
			savedAt2 = append([]string{}, files...)
		}
		return nil
	}}
	checks := append(failsWithSeeds(map[sim.Seed]string{1: "it is broken", 3: "it is broken"}), probe)
	run(t, gyretest.Scenario{Text: edits, Seeds: 5, Checks: checks}).expect(true, "1 new")
	check.Equal(t, "saved when seed 2 ran", savedAt2, []string{onlyFile(t)})
}
