package scenarios_test

import (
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
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/play"
)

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

// TestRapidNewestRelease runs drills on the newest release, with routers and programs as hosts. It saves a failure in
// the corpus as a regression test, in place of rapid's own file. The command in internal/ziti/campaign/mutants measures which
// mistakes it finds, and reads the first line of its failure.
func TestRapidNewestRelease(t *testing.T) {
	plantest.Few(t, longtest.Or(30, 600))
	checkDrills(t, drill.Draw)
}

// TestRapidRepeatedDrills does the same with drills that repeat a fault.
func TestRapidRepeatedDrills(t *testing.T) {
	plantest.Few(t, longtest.Or(5, 300))
	checkDrills(t, drill.DrawRepeated)
}

func checkDrills(t *testing.T, draw func(drill.Source) *drill.Drill) {
	planted.FixSeed(t)
	release := plantest.Algorithm(t, "ziti-2.1.0")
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
