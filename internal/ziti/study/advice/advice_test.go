package advice

import (
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// failureOf runs a scenario in a version, and returns its violation of a property.
func failureOf(t *testing.T, p *plan.Plan, version, property string) Failure {
	t.Helper()
	a, _, _ := model.RunAs(version)
	o, err := play.Run(p, play.Options{Algorithm: a, Set: model.SettingsOf(a.Version), NoDigest: true, Lean: true})
	check.Must(t, err)
	if !o.Breaks(property) {
		t.Fatalf("%s does not violate %s", version, property)
	}
	return Failure{Outcome: o, Property: property, Version: a.Version}
}

func TestAdviceNamesTheBugAndAVersionThatPasses(t *testing.T) {
	longtest.BeforeMerge(t, "it tries many versions")
	for _, c := range []struct{ scenario, version, property, bug, to, text string }{
		{"leader-spin", "1.2.2", "no-spin", "B01", "1.3.2", "ends in an outage (ziti#2692)"},
		{"ziti-2692", "1.2.2", "reachable", "ziti-2692", "1.3.3", "instead"}, // Routers of 1.3.2 have ziti#2694.
		{"ziti-4145", "1.6.12", "reachable", "B55", "2.0.3", "instead"},
		{"ziti-3021", "1.7.2", "no-missing", "ziti-3021", "2.0.0", "passes with 10 seeds"},
		{"three-of-one", "1.6.8", "no-missing", "B27", "1.6.10", "passes with 10 seeds"},
		{"late-policy", "1.3.3", "never-gives-up", "B08", "", "1.4.0 does not have this failure"},
	} {
		t.Run(c.scenario, func(t *testing.T) {
			file, _ := scenarios.Load(c.scenario)
			p := plantest.Parse(t, file.Text)
			got := (&Adviser{Plan: p, FirstSeed: p.Seed}).Advise(failureOf(t, p, c.version, c.property))
			names := ""
			for _, bug := range got.Bugs {
				names += bug.Name + " "
			}
			if !strings.Contains(names, c.bug) || len(got.Bugs) > 2 {
				t.Errorf("the bugs are %q, want %s and at most one more", names, c.bug)
			}
			if got.Upgrade.To != c.to || !strings.Contains(got.Upgrade.Text, c.text) {
				t.Errorf("got %+v, want %q and %q", got.Upgrade, c.to, c.text)
			}
		})
	}
}

func TestAdviceOnScenariosOfUsers(t *testing.T) {
	longtest.BeforeMerge(t, "it tries many versions")
	const (
		one     = "cluster controllers=1 routers=1\nservice web on rtr1\n"
		two     = "cluster controllers=3 routers=2\nservice web on rtr1,rtr2\n"
		program = two + "sdk db via rtr1\n"
		rolling = "10m upgrade ctl1 V\n12m upgrade ctl2 V\n14m upgrade ctl3 V\n16m upgrade rtr1 V\n18m upgrade rtr2 V\n"
		cut     = "cluster controllers=3 routers=2\nservice web on rtr1\nseed 3\n" +
			"10m cut rtr1<->controllers for=20m\n11m host db on rtr1\n"
	)
	upgradeTo := func(version string) string { return strings.ReplaceAll(rolling, "V", version) }
	for name, c := range map[string]struct{ scenario, version, property, bugs, text string }{
		"1.7.0 passes, but has the bug": {one + "10m restart ctl1 down=5s\n10m5s restart rtr1\n",
			"1.6.20", "reachable", "B39", "upgrade to 2.0.3, controllers first"},
		"B03 causes late requests, and not this storm": {program,
			"1.0.0", "no-storm", "B01", "upgrade to 1.3.2"},
		"each fatal upgrade has its own damage": {program + "seed 1\n",
			"1.2.0", "no-missing", "B01", "1.2.1-1.2.2 can leave terminators missing or spinning. " +
				"An upgrade to 1.3.0-1.3.1 ends in an outage (ziti#2692)"},
		"1.2.1 passes, but fixes nothing that fits": {cut,
			"1.2.0", "reachable", "B01", "upgrade to 1.3.2"},
		"ziti#4018 needs a newer controller": {program + "version all 1.2.0\nseed 2\n" + upgradeTo("1.2.2"),
			"1.2.0", "no-missing", "B01", "upgrade to 1.3.2 instead"},
		"a newer controller shows ziti#4018": {"cluster controllers=1 routers=1\nsdk web via rtr1\nversion rtr1 1.2.2\n",
			"2.0.3", "no-missing", "ziti-4018", "upgrade to 1.3"},
		"the target has another failure": {two + "version all 1.2.2\n" + upgradeTo("1.3.2"),
			"1.2.2", "no-spin", "B01", "The upgrade to 1.3.2 also violates converges, with seed 2"},
	} {
		t.Run(name, func(t *testing.T) {
			p := plantest.Parse(t, "# a\n"+c.scenario+"settle 45m\n")
			a := &Adviser{Plan: p, FirstSeed: p.Seed}
			got := a.Advise(failureOf(t, p, c.version, c.property))
			var names []string
			for _, bug := range got.Bugs {
				names = append(names, bug.Name)
			}
			check.Equal(t, "bugs", strings.Join(names, " "), c.bugs)
			if !strings.Contains(got.Upgrade.Text, c.text) {
				t.Errorf("no %q in %q", c.text, got.Upgrade.Text)
			}
		})
	}
}

// Advice tries an upgrade with a few seeds. The one that the README shows has to survive more.
func TestAdvisedUpgradeFromTheSpinSurvivesTwentySeeds(t *testing.T) {
	longtest.BeforeMerge(t, "it makes twenty upgrades")
	p := plantest.Builtin(t, "leader-spin")
	s := &search{Adviser: &Adviser{Plan: p}, failure: failureOf(t, p, "1.2.2", "no-spin"), version: "v1.2.2"}
	for seed := range sim.Seed(20) {
		check.Equal(t, "1.3.2 with seed "+seed.String(), survives(s.try(s.upgradeTo("v1.3.2"), seed)), true)
	}
	check.Equal(t, "1.3.1", survives(s.try(s.upgradeTo("v1.3.1"), 0)), false)
}

func TestVersionThatHasFailedWithAnySeedIsNotAdvised(t *testing.T) {
	longtest.BeforeMerge(t, "it tries many versions")
	p := plantest.Builtin(t, "three-of-one")
	a, f := &Adviser{Plan: p}, failureOf(t, p, "1.6.8", "no-missing")
	rare := *f.Outcome
	rare.Algorithm, _, _ = model.ForVersion("1.6.10")
	rare.Seed = 77
	d, err := policy.Judge(t.Context(), judge.Case{Outcome: &rare})
	check.Must(t, err)
	a.Learn(d, nil)
	check.Equal(t, "version", a.Advise(f).Upgrade.To, "1.6.15")
}

func TestNoVersionIsAdvisedWithoutTrials(t *testing.T) {
	p := plantest.Builtin(t, "three-of-one")
	got := (&Adviser{Plan: p, spent: totalEvents + 1}).Advise(failureOf(t, p, "1.6.8", "no-missing"))
	if got.Upgrade.To != "" || !strings.HasPrefix(got.Upgrade.Text, "unknown") || got.Bugs != nil {
		t.Errorf("got %+v and %v", got.Upgrade, got.Bugs)
	}
}

func TestRollingUpgradeTakesControllersFirstAndDowngradesNothing(t *testing.T) {
	const head = "# a\ncluster controllers=2 routers=4 spares=1\nversion rtr2 2.0.3\n"
	p := plantest.Parse(t, head+"set reachable-within=1s\n1m crash ctl1\nsettle 1m without=ctl1\n")
	want := plantest.Parse(t, head+"service web on routers\n10m upgrade ctl1 1.4.0 down=1s\n12m upgrade ctl2 1.4.0 down=1s\n"+
		"14m upgrade rtr1 1.4.0 down=1s\n16m upgrade rtr3,rtr4 1.4.0 down=1s\nsettle 45m\n")
	check.Equal(t, "scenario", rollingUpgrade(p, "v1.2.2", "v1.4.0").String(), want.String())
}

func TestEveryKnownBugHasACause(t *testing.T) {
	for _, row := range model.SwitchTable(model.KnownBug) {
		if !attribution.IsCatalogued(row.Name) {
			t.Errorf("%s needs a title in package attribution", row.Name)
		}
	}
}

func TestBugIsNamedOnlyIfTheRunShowsItsSign(t *testing.T) {
	longtest.BeforeMerge(t, "it runs four long scenarios in old versions")
	for _, c := range []struct{ scenario, version, property, want string }{
		{"toggle-every-second", "1.1.15", "no-orphan", "B09"},
		{"left-behind", "1.1.15", "no-orphan", ""}, // No router asks for a remove.
		{"late-policy", "1.3.3", "never-gives-up", "B08"},
		{"two-listeners", "1.1.7", "no-missing", "B01"},
	} {
		p := plantest.Builtin(t, c.scenario)
		s := &search{Adviser: &Adviser{Plan: p}, failure: failureOf(t, p, c.version, c.property), version: "v" + c.version}
		var names []string
		for _, bug := range s.bugsSeenInRun() {
			names = append(names, bug.Name)
		}
		check.Equal(t, c.scenario, strings.Join(names, " "), c.want)
	}
}
