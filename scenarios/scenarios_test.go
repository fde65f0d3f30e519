package scenarios_test

import (
	"flag"
	"os"
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/scenarios"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

var update = flag.Bool("update", false, "rewrite the expectations of the scenario files")

// Every scenario must get the verdicts that its file expects, with every algorithm. The sample uses one for each
// scenario, in turn.
func TestScenariosMeetExpectations(t *testing.T) {
	for i, f := range scenarios.Builtin() {
		t.Run(f.Name, func(t *testing.T) {
			p, err := plan.Parse(f.Name, f.Text)
			if err != nil {
				t.Fatal(err)
			}
			if len(p.Expect) == 0 {
				t.Errorf("%s.txt expects nothing", f.Name)
			}
			var outcomes []*play.Outcome
			algorithms := p.Algorithms()
			if !longtest.On() && !*update {
				algorithms = algorithms[i%len(algorithms):][:1]
			}
			for _, a := range algorithms {
				o, err := play.Run(p, play.Options{Algorithm: a})
				if err != nil {
					t.Fatal(err)
				}
				if o.Fault != nil {
					t.Errorf("%s: %s: %v (seed %s, step %d)", f.Name, a.Name, o.Fault, o.Seed, o.Events)
				}
				for _, s := range append(o.Skipped, o.Idle...) {
					t.Errorf("%s: %s: not carried out: %s", f.Name, a.Name, s)
				}
				outcomes = append(outcomes, o)
			}
			if text := play.Update(f.Text, outcomes...); *update && text != f.Text {
				if err := os.WriteFile("stories/"+f.Name+".txt", []byte(text), 0o644); err != nil {
					t.Fatal(err)
				}
				return
			}
			for _, o := range outcomes {
				for _, e := range p.Expect {
					if _, ok := p.Want(e.Property, o.Algorithm.Name); !ok {
						t.Errorf("%s.txt:%d: nothing is expected of %s", f.Name, e.Line, o.Algorithm.Name)
					}
				}
				for _, m := range play.Mismatches(o) {
					t.Error(m)
				}
			}
		})
	}
}
