package drill

import (
	"slices"
	"strings"
	"testing"

	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

func TestFirstRepeatedDrillsHaveEveryMoveWithEachSDK(t *testing.T) {
	const brief = 150 // as many as TestSeeds runs
	seen, busy := map[[mainChoices]int]bool{}, 0
	for n := range sim.Seed(brief) {
		d := FromSeed(FirstRepeated + n)
		seen[[mainChoices]int(d.choices.rest)] = true
		if text := d.Plan.String(); strings.Contains(text, "call web") && strings.Contains(text, "touch svc1") {
			busy++
		}
	}
	if want := len(repeatable()) * 2 * 2; len(seen) != want || busy < brief/5 {
		t.Errorf("there are %d of %d combinations, and %d busy drills", len(seen), want, busy)
	}
}

// TestRecoveryIsComparedWithTheLastRoundAlone lets a link that stays slow stand for state that is never reset.
func TestRecoveryIsComparedWithTheLastRoundAlone(t *testing.T) {
	for earlier, want := range map[string]string{
		"1m slow rtr1<->ctl1 by=1s":        "recovers-again",
		"1m slow rtr1<->ctl1 by=1s for=1m": "",
		"5m slow rtr1<->ctl1 by=1s":        "", // The control is as slow.
	} {
		p, err := plan.Parse("drill", "cluster controllers=1 routers=1\nservice web on rtr1\n"+earlier+
			"\n6m break rtr1<->ctl1\nsettle 45m")
		if err != nil {
			t.Fatal(err)
		}
		d, err := Parse(p, "recovery=5m longest=5m last-round=5m")
		if err != nil {
			t.Fatal(err)
		}
		a, _ := model.LookupAlgorithm("ziti-2.1.0")
		f, err := Judge(d, a, runWithLastingDelay)
		if err != nil || (f == nil) != (want == "") || f != nil && f.Name != want {
			t.Errorf("%s: got %+v and %v, want %q", earlier, f, err, want)
		}
	}
}

// runWithLastingDelay is play.Run, except that the settle phase does not end a delay that has no end of its own.
func runWithLastingDelay(p *plan.Plan, o play.Options) (*play.Outcome, error) {
	if slices.ContainsFunc(p.Steps, func(s plan.Directive) bool { return s.Verb == "slow" && s.For == 0 }) {
		p = p.Clone()
		p.Settings = append(p.Settings, plan.Setting{Name: "latency", Value: "1s500ms"})
	}
	return play.Run(p, o)
}

func TestSavedRepeatedDrillShrinksToTwoRounds(t *testing.T) {
	original := FromSeed(FirstRepeated + 79)
	saved, err := Parse(original.Plan, original.Limits())
	if err != nil || saved.lastRound != original.lastRound {
		t.Fatalf("%s reads back as %+v, %v", original.Limits(), saved, err)
	}
	small := saved.Shrink(func(*Drill) bool { return true })
	if steps := small.Plan.Steps; len(steps) != 2 || steps[0].At >= small.lastRound || steps[1].At < small.lastRound {
		t.Errorf("%s\n%s", small.Limits(), small.Plan)
	}
}
