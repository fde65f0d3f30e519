package scenarios_test

import (
	"flag"
	"os"
	"slices"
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
	// In a run that has drifted, an election may happen to do what a directive was to.
	was, is := expectedResults(o)
	carriesOutAll := func(p *plan.Plan) bool {
		o := runBuiltin(t, p, o.Algorithm, p.Seed, true)
		return len(o.Skipped)+len(o.Idle) == len(o.FailedCalls)
	}
	// Skipped also lists the calls that were made and have failed.
	if len(o.Skipped) > len(o.FailedCalls) || len(o.Idle) > 0 && (was == is || !withSomeSeed(p, carriesOutAll)) {
		t.Errorf("%s: not carried out: %s", algorithm, append(o.Skipped, o.Idle...))
	}
	for _, e := range p.Expect {
		if _, ok := p.Want(e.Property, algorithm); !ok {
			t.Errorf("%s.txt:%d: nothing is expected of %s", p.Name, e.Line, algorithm)
		}
	}
	if hasMoved(was.verdict, is.verdict, nearbyExpectations(t, o)) {
		return
	}
	for _, m := range play.Mismatches(o) {
		if statusIn(m.Want) != statusIn(m.Got) {
			t.Error(m)
		}
	}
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

// expectedResults returns the expectations that a run does not meet, and what it has in their place.
func expectedResults(o *play.Outcome) (was, is result) {
	for _, m := range play.Mismatches(o) {
		was.text, is.text = was.text+m.Want, is.text+m.Got
	}
	for _, e := range o.Plan.Expect {
		want, _ := o.Plan.Want(e.Property, o.Algorithm.Name)
		for r, summary := range map[*result]string{&was: want.Text, &is: play.Summary(o, e.Property)} {
			if status := statusIn(summary); status != "holds" {
				r.verdict = strings.TrimSpace(r.verdict + " " + e.Property + "=" + status)
			}
		}
	}
	return was, is
}

// nearbyExpectations returns the function that gives the verdict of a run with a later seed.
func nearbyExpectations(t *testing.T, o *play.Outcome) func(sim.Seed) string {
	return func(n sim.Seed) string {
		_, is := expectedResults(runBuiltin(t, o.Plan, o.Algorithm, o.Seed+n, true))
		return is.verdict
	}
}

func updateExpectations(t *testing.T, f scenarios.File, outcomes []*play.Outcome) {
	if text := play.Update(f.Text, outcomes...); text != f.Text {
		if err := os.WriteFile("stories/"+f.Name+".txt", []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// A result is what is recorded of a run.
type result struct {
	text    string // all of it, or a digest
	verdict string // a word for each property that does not hold
}

// hasMoved reports whether each word in which two verdicts differ is as it was with some nearby seed.
func hasMoved(was, is string, nearby func(n sim.Seed) string) bool {
	differing := strings.Fields(was + " " + is)
	has := func(verdict, word string) bool { return slices.Contains(strings.Fields(verdict), word) }
	for n := sim.Seed(1); ; n++ {
		differing = slices.DeleteFunc(differing, func(word string) bool { return has(is, word) == has(was, word) })
		if len(differing) == 0 || nearby == nil || n > drift.NearbySeeds {
			return len(differing) == 0
		}
		is = nearby(n)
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
