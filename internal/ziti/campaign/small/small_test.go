package small

import (
	"context"
	"slices"
	"testing"
	"time"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/judge"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

func TestNightsContinueTheSearchWithoutRepeatingIt(t *testing.T) {
	const triples, perNight = 11_000_000, 44_000
	var starts []int
	for day := range 100 { // They cover two fifths.
		date := time.Date(2027, time.November, 20+day, 0, 0, 0, 0, time.UTC)
		first := sim.Seed((date.Year()*10_000 + int(date.Month())*100 + date.Day()) * 1_000_000_000)
		starts = append(starts, start(first, triples))
	}
	slices.Sort(starts)
	for i, next := range append(starts[1:], starts[0]+triples) {
		if next-starts[i] < perNight {
			t.Errorf("one night begins at %d, and another at %d", starts[i], next)
		}
	}
}

// withoutSeed returns the text of a scenario, apart from its seed.
func withoutSeed(p *plan.Plan) string {
	p.Seed = 0
	return p.String()
}

func TestEachPairComesOnceWhereverTheSearchBegins(t *testing.T) {
	longtest.BeforeMerge(t, "it parses every pair")
	seen := map[string]bool{}
	for n := range Pairs() {
		seen[withoutSeed(Nth(7, n))] = true
	}
	check.Equal(t, "different scenarios", len(seen), Pairs())
	for n := 0; n < Pairs(); n += 97 {
		check.Equal(t, "another search has the same scenario", seen[withoutSeed(Nth(8, n))], true)
	}
	check.Equal(t, "the next one is a pair", seen[withoutSeed(Nth(7, Pairs()))], false)
	check.Equal(t, "there is one after the triples", Nth(7, Pairs()+Triples()) != nil, false)
}

func TestPairsHaveTheReplacementOfTheOnlyController(t *testing.T) {
	longtest.BeforeMerge(t, "it lists every pair")
	pairs := byLength()[1]
	for i := range pairs.Len {
		if slices.Equal(pairs.At(i).lines, []string{"20s join ctl2", "30s leave ctl1"}) {
			return
		}
	}
	t.Error("no pair has it")
}

// A night runs all pairs.
func TestFixesPassSmallScenarios(t *testing.T) {
	const program = "cluster controllers=1 routers=1 spares=1\nsdk web via rtr1 client=sdk-golang\n"
	var plans []*plan.Plan
	for _, found := range []string{
		program + "10m join ctl2\n10m10s leave ctl1\n",
		program + "1m half-open ctl1->sdk1\n",
		"cluster controllers=3 routers=1\nservice web on rtr1\nseed 1\nlink routers<->ctl1 latency=1ms\n1s elect ctl1\n" +
			"1s disconnect rtr1->ctl3\n1s90ms leave ctl1\n2s90ms bind web on rtr1 terminators=2\n",
	} {
		p, err := plan.Parse("found", found+"settle 45m\n")
		check.Must(t, err)
		plans = append(plans, p)
	}
	for n := range longtest.Or(0, 1000) { // Listing the pairs takes a second.
		plans = append(plans, Nth(1, n))
	}
	for _, p := range plans {
		d, err := judge.Policy{Use: judge.Search, IsGenerated: true}.Judge(context.Background(), judge.Case{
			Plan: p, Options: play.Options{Algorithm: model.Fixed(), Lean: true, Hush: true, NoDigest: true},
		})
		check.Must(t, err)
		if d.Fails() {
			t.Errorf("%s violates %v in:\n%s", model.Fixed().Name, d.Outcome.Violated(), p)
		}
	}
}
