package scenarios_test

import (
	"flag"
	"os"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/drift"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

var update = flag.Bool("update", false, "write the expectations of the scenarios and the golden files again")

// Every scenario must get the verdicts that its file expects, with every algorithm. The sample uses one algorithm for
// each scenario, in turn.
func TestScenariosMeetExpectations(t *testing.T) {
	for i, f := range scenarios.Builtin() {
		t.Run(f.Name, func(t *testing.T) {
			outcomes := outcomesOfBuiltin(t, i)
			if *update {
				updateExpectations(t, f, outcomes)
				return
			}
			for _, o := range outcomes {
				checkExpectations(t, o)
			}
		})
	}
}

func checkExpectations(t *testing.T, o *play.Outcome) {
	p, algorithm := o.Plan, o.Algorithm.Name
	if len(p.Expect) == 0 {
		t.Errorf("%s.txt expects nothing", p.Name)
	}
	if o.Fault != nil {
		t.Errorf("%s: %v (seed %s, step %d)", algorithm, o.Fault, o.Seed, o.Events)
	}
	// With another seed, an election may happen to do what a directive was to.
	carriesOutAll := func(p *plan.Plan) bool {
		o := runBuiltin(t, p, o.Algorithm, p.Seed, true)
		return len(o.Skipped)+len(o.Idle) == len(o.FailedCalls)
	}
	// Skipped also lists the calls that were made and have failed.
	if len(o.Skipped) > len(o.FailedCalls) || len(o.Idle) > 0 && !withSomeSeed(p, carriesOutAll) {
		t.Errorf("%s: not carried out: %s", algorithm, append(o.Skipped, o.Idle...))
	}
	for _, e := range p.Expect {
		if _, ok := p.Want(e.Property, algorithm); !ok {
			t.Errorf("%s.txt:%d: nothing is expected of %s", p.Name, e.Line, algorithm)
		}
	}
	mismatches, _ := compareWithExpectations(t, o)
	for _, m := range mismatches {
		t.Error(m)
	}
}

// compareWithExpectations is drift.Expected for a built-in scenario.
func compareWithExpectations(t *testing.T, o *play.Outcome) (mismatches []play.Mismatch, nearby []*play.Outcome) {
	mismatches, nearby, _ = drift.Expected(o, func(seed sim.Seed) (*play.Outcome, error) {
		return runBuiltin(t, o.Plan, o.Algorithm, seed, true), nil
	})
	return mismatches, nearby
}

// outcomesOfBuiltin returns the runs of the i-th built-in scenario.
func outcomesOfBuiltin(t *testing.T, i int) (outcomes []*play.Outcome) {
	f := scenarios.Builtin()[i]
	p, err := plan.Parse(f.Name, f.Text)
	if err != nil {
		t.Fatal(err)
	}
	algorithms := p.Algorithms()
	if !longtest.On() && !*update {
		algorithms = algorithms[i%len(algorithms):][:1]
	}
	for _, a := range algorithms {
		outcomes = append(outcomes, runBuiltin(t, p, a, p.Seed, *update))
	}
	return outcomes
}

// runBuiltin runs a scenario, with the shortcuts of a search if isFast is set. They change no result.
func runBuiltin(t *testing.T, p *plan.Plan, a model.Algorithm, seed sim.Seed, isFast bool) *play.Outcome {
	o, err := play.Run(p, play.Options{Algorithm: a, Seed: &seed, NoDigest: true, Lean: isFast, Hush: isFast})
	if err != nil {
		t.Fatal(err)
	}
	return o
}

// statusIn returns the word with which the summary of a property begins, such as "holds".
func statusIn(summary string) string {
	status, _, _ := strings.Cut(summary, " ")
	return status
}

func updateExpectations(t *testing.T, f scenarios.File, outcomes []*play.Outcome) {
	for _, o := range outcomes {
		_, nearby := compareWithExpectations(t, o)
		outcomes = append(outcomes, nearby...)
	}
	if text := play.Update(f.Text, outcomes...); text != f.Text {
		if err := os.WriteFile("stories/"+f.Name+".txt", []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// withSomeSeed reports whether a scenario shows something with its own seed or a later one. A test that expects a race
// needs it, since any edit of the model may change which seeds have that.
func withSomeSeed(p *plan.Plan, shows func(p *plan.Plan) bool) bool {
	const seeds = 600 // The rarest of these races needs about one seed in a hundred.
	for n := range sim.Seed(seeds) {
		nearby := p.Clone()
		nearby.Seed += n
		if shows(nearby) {
			return true
		}
	}
	return false
}
