package scenarios_test

import (
	"fmt"
	"math/bits"
	"testing"

	"pgregory.net/rapid"

	"gyre/internal/cli"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/planted"
	"gyre/internal/ziti/campaign/drill"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/campaign/regression"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/ziti/trial"
	"gyre/model"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// neverSpins is the property that Gyre began with: however many controllers there are, however slow their links, and
// however often a service or the leader changes, no terminator is created and deleted over and over.
func neverSpins(algorithm model.Algorithm, draw func(*rapid.T) *plan.Plan) func(*rapid.T) {
	return func(t *rapid.T) {
		p := draw(t)
		if p.Plays(algorithm) != nil {
			t.Skip("the algorithm cannot run this scenario")
		}
		o, err := play.Run(p, play.Options{Algorithm: algorithm, NoDigest: true, Lean: true, Hush: true, StopAt: "no-spin"})
		if err != nil {
			t.Fatal(err)
		}
		if status := trial.StatusOf(o, "no-spin"); status == trial.Violated {
			t.Fatalf("no-spin: %s\n%s", o.Why("no-spin"), p)
		} else if status != trial.Holds || o.Report.IllegalLifeCycle {
			t.Fatalf("no-spin: %s\nlinearizable: %s\n%s", o.Why("no-spin"), o.Why("linearizable"), p)
		}
	}
}

// drawChanges draws a cluster, its latency, and some edits, restarts and changes of the leader.
func drawChanges(t *rapid.T) *plan.Plan {
	text := fmt.Sprintf("cluster controllers=%d routers=2\nservice web on routers\nseed %d\nset latency=%dms\n",
		rapid.SampledFrom([]int{2, 3, 5}).Draw(t, "controllers"), rapid.Uint16().Draw(t, "seed"),
		rapid.IntRange(5, 300).Draw(t, "latency"))
	step := rapid.SampledFrom([]string{"touch web", "transfer follower", "restart rtr1", "restart leader"})
	second := 60
	for _, directive := range rapid.SliceOfN(step, 1, 8).Draw(t, "steps") {
		second += rapid.IntRange(1, 30).Draw(t, "pause")
		text += fmt.Sprintf("%ds %s\n", second, directive)
	}
	p, err := plan.Parse("rapid", text+"settle 45m")
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// TestRapidOnlyAnOldReleaseSpins checks neverSpins. With -gyre.algorithm=1.2.2 it fails, and shows the spin.
func TestRapidOnlyAnOldReleaseSpins(t *testing.T) {
	plantest.Few(t, longtest.Or(100, 1000))
	if a, ok := chosenAlgorithm(t); ok {
		checkNeverSpins(t, a, drawChanges)
		return
	}
	for _, name := range []string{model.Newest().Name, "reference"} {
		checkNeverSpins(t, plantest.Algorithm(t, name), drawChanges)
	}
	planted.Found(t, "the spin of ziti-1.0.0", neverSpins(plantest.Algorithm(t, "ziti-1.0.0"), drawChanges))
}

// A rapidSource lets rapid make the choices of a drill, so that it can shrink them.
type rapidSource struct{ t *rapid.T }

// Pick builds its number from coin flips, because rapid's integers favour small values, and would seldom reach the
// later rows of a table.
func (s rapidSource) Pick(n int, label string) int {
	return rapid.Custom(func(t *rapid.T) int {
		flips := bits.Len(uint(n)) + 1 // enough to give each number about the same chance
		value := 0
		for range flips {
			value *= 2
			if rapid.Bool().Draw(t, "bit") {
				value++
			}
		}
		return value * n >> flips
	}).Draw(s.t, label)
}

func (s rapidSource) Some(most int, label string, draw func(drill.Source)) {
	one := rapid.Custom(func(t *rapid.T) struct{} {
		draw(rapidSource{t})
		return struct{}{}
	})
	rapid.SliceOfN(one, 1, most).Draw(s.t, label)
}

// TestRapidNewestRelease checks a wider property on the newest release, with routers and programs as hosts: after the
// changes and faults of any drill, every property of the checker holds, and the cluster recovers within the time and
// the number of deletes that those steps allow. It saves a failure in the corpus as a regression test, in place of
// rapid's own file. The command in internal/ziti/campaign/mutants measures which mistakes it finds, and reads the first
// line of its failure.
func TestRapidNewestRelease(t *testing.T) {
	plantest.Few(t, 1000)
	checkDrills(t, drill.Draw)
}

// TestRapidRepeatedDrills does the same with drills that repeat a fault.
func TestRapidRepeatedDrills(t *testing.T) {
	plantest.Few(t, longtest.Or(100, 300))
	checkDrills(t, drill.DrawRepeated)
}

func checkDrills(t *testing.T, draw func(drill.Source) *drill.Drill) {
	release := plantest.Algorithm(t, model.Newest().Name)
	if a, ok := chosenAlgorithm(t); ok && a.Name != release.Name { // The limits of a drill fit only the newest release.
		checkNeverSpins(t, a, func(t *rapid.T) *plan.Plan { return draw(rapidSource{t}).Plan })
		return
	}
	planted.FixSeed(t)
	checked := map[string]*drill.Failure{} // Most attempts at shrinking give a scenario that has run before.
	planted.NoFailFile(t)
	var smallest *drill.Drill // rapid runs that last
	t.Cleanup(func() {
		if smallest != nil {
			saveTest(t, func(m *regression.Maker) (*corpusfile.Entry, error) {
				return m.OfDrill(smallest, "go test, "+t.Name())
			})
		}
	})
	rapid.Check(t, func(t *rapid.T) {
		d := draw(rapidSource{t})
		text := d.Plan.String()
		failure, ok := checked[text]
		if !ok {
			var err error
			if failure, _, err = judge.Drill(d, release, play.Run); err != nil {
				t.Fatal(err)
			}
			checked[text] = failure
		}
		if failure != nil {
			smallest = d
			t.Fatalf("%s, with %s", failure.Name, cli.Plural(len(d.Plan.Steps), "directive"))
		}
	})
}
