package doubt

import (
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/zitibase/facts"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/play"
	"gyre/sim"
)

const smallCluster = "# test\ncluster controllers=1 routers=2\n"

func TestViolationThatDependsOnAGapIsNotKnown(t *testing.T) {
	longtest.BeforeMerge(t, "it runs long scenarios in old versions")
	const (
		web      = "service web on rtr1\n"
		halfOpen = "1m half-open ctl1->rtr1\n2m host db on rtr1\nsettle 25m\n"
		flagOff  = "10s tunneler-off rtr2\n20s restart rtr2\n40s tunneler-on rtr2\n"
		proxy    = "set keep-alive=0s\n"

		droppedDelete = "# test\ncluster controllers=2 routers=1\nseed 16\nconnect manual\n0s connect rtr1->ctl2\n" +
			"0s allow web on rtr1\n5s bind web on rtr1\n5s40ms lag ctl1 by=5s\n5s40ms unbind web on rtr1\n" +
			"5s540ms disconnect rtr1->ctl1\nsettle 20m\n"
	)
	for _, c := range []struct{ version, scenario, want string }{
		{"2.0.3", web + "1m half-open ctl1->rtr1\n2m retire web on rtr1\nsettle 25m\n", "TCP ends"},
		{"2.0.3", web + halfOpen, ""}, // Clients cannot reach db until TCP ends the connection.
		{"2.0.3", web + proxy + halfOpen, ""},
		{"ziti-1.8.0", web + halfOpen, ""},
		{"1.6.9", "# test\ncluster controllers=3 routers=1\nsdk web via rtr1\n5m cut sdk1<->controllers\n" +
			"10m unbind web on sdk1\n40m touch web\nsettle 45m without=sdk1\n", "its login expires"},
		{"1.6.9", droppedDelete, ""},
		{"1.6.9", strings.ReplaceAll(droppedDelete, "\n5s", "\n25s"), ""},
		{"1.1.15", web + proxy + flagOff + halfOpen, ""},
		{"1.1.15", web + proxy + strings.ReplaceAll(flagOff, "rtr2", "rtr1") + halfOpen, "ziti#2238"},
		{"1.6.9", web + "version rtr1 1.3.3\nsettle 25m\n", "data model"},
		{"1.6.99", web + proxy + halfOpen, "was not read"},
		{"1.3.3", "ziti-2692", ""}, // It outlasts the restarts of ziti#2694.
		{"1.6.20", "sdk-golang-817", ""},
	} {
		text := smallCluster + c.scenario
		if file, ok := scenarios.Load(c.scenario); ok {
			text = file.Text
		} else if strings.HasPrefix(c.scenario, "#") {
			text = c.scenario
		}
		o := runAs(t, plantest.Parse(t, text), c.version)
		doubts := About(o)
		if !Violates(o, nil) || Excuses(o, doubts) != (c.want != "") || c.want != "" && !strings.Contains(doubts[0].Why, c.want) {
			t.Errorf("%s violates %v with the doubts %v, want %q, in\n%s", c.version, o.Violated(), doubts, c.want, c.scenario)
		}
	}
}

func TestStormIsNotKnownOnceRefusalsWereOnlyCounted(t *testing.T) {
	longtest.BeforeMerge(t, "it runs 251 routers")
	p := plantest.Parse(t, "# test\ncluster controllers=3 routers=251\nservices 4 on routers\nsettle 20s\n")
	o := runAs(t, p, "2.0.3")
	for at, want := range map[sim.Time]bool{0: false, sim.Time(o.Virtual): true} {
		o.Report.Verdicts = []verdict.Verdict{{Property: "no-storm", Status: verdict.Violated, At: at}}
		if got := Excuses(o, About(o)); got != want {
			t.Errorf("a storm at %v is not known: %t", at, got)
		}
	}
}

func TestViolationThatVanishesByChanceStands(t *testing.T) {
	s := &situation{outcome: runAs(t, plantest.Builtin(t, "no-goodbye"), "2.0.3")}
	passing := runAs(t, s.outcome.Plan, "ziti-2.1.0")
	for failsAgainAfter, want := range map[uint64]bool{1: false, 6: false, 7: true} {
		cured := s.curedBy(func(o play.Outcome) (*play.Outcome, error) {
			if uint64(o.Seed-s.outcome.Seed) == failsAgainAfter {
				return s.outcome, nil
			}
			return passing, nil
		})
		if (len(cured) > 0) != want {
			t.Errorf("a variant that fails again after %d seeds cures %v", failsAgainAfter, cured)
		}
	}
}

func TestPassThatDependsOnAGapOfAClientIsNotKnown(t *testing.T) {
	const start = "\n1m crash controllers for=20s\n61s restart sdk1"
	for lines, want := range map[string]string{
		"ziti-sdk-c-0.35.0\n1m stall sdk1<->rtr1 for=100s": "silent for a minute",
		"ziti-sdk-c\n1m stall sdk1<->rtr1 for=100s":        "",
		"sdk-golang-1.2.7" + start:                         "sdk-golang#817",
		"sdk-golang-1.2.9" + start:                         "",
	} {
		p := plantest.Parse(t, "# test\ncluster controllers=3 routers=1\nsdk web via rtr1 client="+lines+"\nsettle 45m\n")
		doubts := About(runAs(t, p, "1.6.9"))
		if (want == "") != (doubts == nil) || doubts != nil && !strings.Contains(doubts[0].Why, want) {
			t.Errorf("the doubts are %v, want %q, for %s", doubts, want, lines)
		}
	}
}

func TestReleaseHasTheFaultsOfTheVersionThatItModels(t *testing.T) {
	for release, want := range map[model.Release]string{
		model.Ziti210: "v2.1.0-pre2", model.Newest().Release: facts.Read("ziti").Newest, model.Reference: "",
	} {
		if got := SourceOf(release); got != want {
			t.Errorf("release %d was written from %q, want %q", release, got, want)
		}
	}
}
