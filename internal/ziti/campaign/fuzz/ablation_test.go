package fuzz

import (
	"context"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/testkit/longtest"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

var (
	ablation = flag.Int("gyre.ablation", 0, "compare the strategies over every bug, with this many campaigns each")
	compared = flag.String("gyre.strategies", "uniform,coverage,priority,sweep,portfolio", "the strategies to compare")
)

// target is a bug that a campaign looks for: a property that one algorithm violates and another does not, with the same
// plan.
type target struct {
	name        string
	story       string // the scenario that shows it
	hunted      model.Algorithm
	without     model.Algorithm
	property    string
	description string
}

// targets returns the bugs that can be switched on, and some bugs of old releases that later ones have fixed.
func targets(t testing.TB) []target {
	t.Helper()
	must := func(name string) model.Algorithm {
		a, ok := model.LookupAlgorithm(name)
		if !ok {
			t.Fatal(name)
		}
		return a
	}
	list := []target{
		{"B01", "leader-spin", must("ziti-1.0.0"), must("ziti-1.4.0"), "no-spin", "the spin"},
		{"B08", "late-policy", must("ziti-1.1.8"), must("ziti-2.1.0"), "never-gives-up", "giving up after 15 minutes"},
		{"B09", "toggle-every-second", must("ziti-1.1.8"), must("ziti-2.1.0"), "no-orphan", "close during create"},
	}
	for _, b := range model.Catalogue() {
		if len(b.Releases) == 0 || b.Cure || b.Scenario == "" || b.Rung == "score" {
			continue // no switch, or no violation
		}
		list = append(list, target{b.Bug.String(), b.Scenario, must(b.ShownIn()), must(b.HoldsIn()), b.Property, b.Belief})
	}
	return list
}

// seedsToFind runs a campaign of one strategy until it finds a bug. It returns the number of events that took, or budget if
// the bug was not found.
func seedsToFind(t testing.TB, q target, strategy string, first sim.Seed, budget uint64) uint64 {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	spent, found := uint64(0), false
	c := Config{
		Algorithms: []model.Algorithm{q.hunted}, First: first, Workers: 1, Strategy: strategy, Generate: smallPlans, Shrink: -1,
		excluded: q.story,
	}
	c.runPlan = func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
		o.NoDigest = true
		out, err := play.Run(p, o)
		if err != nil || found || spent >= budget {
			return out, err
		}
		spent += out.Events
		if violates(out, q.property) {
			base, err := play.Run(p, play.Options{Algorithm: q.without})
			if err != nil {
				return nil, err
			}
			found = base.Limit == nil && base.Fault == nil && !violates(base, q.property)
		}
		if found || spent >= budget {
			cancel()
		}
		return out, nil
	}
	if _, err := Run(ctx, c); err != nil {
		t.Fatal(err)
	}
	if !found {
		return budget
	}
	return min(spent, budget)
}

func violates(o *play.Outcome, property string) bool {
	return slices.ContainsFunc(o.Explain().Buckets, func(b verdict.Bucket) bool { return b.Property == property })
}

// TestAblation: every strategy finds the spin of ziti-1.0.0 within a few million events. The default strategy is
// tried by TestCanary, the others before a merge. With -gyre.ablation 20 the strategies are compared for every
// bug, which takes an hour or two (-timeout 0): a campaign has found a bug when a plan violates its property and
// holds without the bug.
func TestAblation(t *testing.T) {
	if *ablation == 0 {
		longtest.BeforeMerge(t, "TestCanary tries the default strategy")
		q := targets(t)[0]
		for _, s := range Strategies() {
			if spent := seedsToFind(t, q, s[0], 1, 20e6); spent == 20e6 {
				t.Errorf("%s does not find %s", s[0], q.description)
			} else {
				t.Logf("%s: %d events", s[0], spent)
			}
		}
		return
	}
	chosen := strings.Split(*compared, ",")
	fmt.Println("| bug | property | " + strings.Join(chosen, " | ") + " |")
	for _, q := range targets(t) {
		t.Run(q.name, func(t *testing.T) {
			t.Parallel()
			row := []string{q.name, q.property}
			for _, strategy := range chosen {
				row = append(row, median(*ablation, 1e6, func(i int, budget uint64) uint64 {
					return seedsToFind(t, q, strategy, sim.Seed(1+1_000_000*i), budget)
				}))
			}
			fmt.Println("| " + strings.Join(row, " | ") + " |")
		})
	}
}

// hopeless is the number of hunts that may fail in a row from the start before median gives up.
const hopeless = 5

// median returns the median of n hunts, in thousands of events. If more than half of them fail, or the first few do, it
// returns how many succeeded of those that ran. It stops a hunt that can no longer change the result.
func median(n int, budget uint64, hunt func(i int, budget uint64) uint64) string {
	need, missed := n/2+1, 0
	var found []uint64
	for i := range n {
		limit := budget
		if len(found) >= need {
			limit = found[need-1] // a longer hunt does not change the median
		}
		switch spent := hunt(i, limit); {
		case spent < limit:
			found = append(found, spent)
			slices.Sort(found)
		case limit == budget:
			missed++
		}
		if missed > n-need || missed == hopeless && len(found) == 0 {
			return fmt.Sprintf("%d/%d", len(found), i+1)
		}
	}
	return fmt.Sprintf("%d", found[need-1]/1000)
}

// TestEarlyStopKeepsMedian: stopping hunts early does not change the median.
func TestEarlyStopKeepsMedian(t *testing.T) {
	s, told := sim.Seed(7).Stream("medians"), 0
	for range 1000 {
		n, budget := int(1+s.Below(20)), uint64(50_000)
		all := make([]uint64, n)
		for i := range all {
			all[i] = min(budget, 1000*s.Below(80))
		}
		got := median(n, budget, func(i int, limit uint64) uint64 { return min(all[i], limit) })
		slices.Sort(all)
		if got == "0/5" && n > 5 { // given up early
			continue
		}
		told++
		if want := all[n/2]; (want < budget) != (got == fmt.Sprint(want/1000)) {
			t.Fatalf("%v: %s, want %d", all, got, want)
		}
	}
	if told < 900 {
		t.Errorf("only %d of 1000 were told", told)
	}
}
