package program

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

// A search does not blame a program for a mistake in the scenario, and reports what it could not check.
func TestSearchDistinguishesScenarioMistakesFromBugs(t *testing.T) {
	const two = "host n1,n2 runs ./toy says {host}-done\nexpect "
	const client = "host n1 runs ./toy says done\nexpect linearizable\nclient c runs ./toy says "
	for _, c := range [][2]string{
		{two + "some n1,n2 says n2-done", "holds []"},
		{two + "some n1 says n2-done", "none of these hosts printed a matching line"},
		{two + "says n2-done", "expect some n1,n2 says n2-done) (refused)"},
		{two + "says done", "expect each n1,n2 says done) (refused)"},
		{client + "'call put k a b' return 'call get k' 'return a b'", "holds []"},
		{client + "'call put k a b' return 'call get k' 'return a'", "the history is not linearizable"},
		{client + "'call get k' 'call put k a' return return 'call get k' 'call get j' 'return a' return", "no call"},
		{client + "'get k'", "(undecided-linearizable): expect linearizable: no client printed"},
	} {
		p, err := scenario.Parse(filepath.Join(programtest.Toy(t), "test.txt"), c[0]+"\nsettle 1s")
		if err != nil {
			t.Fatal(err)
		}
		s := Search{Base: p, Count: 1, Workers: 1, Faults: []string{"pause"}}
		f, r, err := runSearch(t, &s)
		have := fmt.Sprint("holds ", r.Problems)
		if err != nil {
			have = err.Error() + " (refused)"
		} else if f != nil {
			have = f.Violation.Text
		}
		if !strings.Contains(have, c[1]) {
			t.Errorf("%s\nhave %s\nwant %s", c[0], have, c[1])
		}
	}
}

// An inconclusive run is reported with its seed, and no fault begins before the programs have completed their
// setup.
func TestPlansWithoutVerdict(t *testing.T) {
	p, err := scenario.Parse("test.txt", "host n1,n2 runs ./kv\nsettle 1s")
	if err != nil {
		t.Fatal(err)
	}
	const ready = sim.Time(90 * sim.Second)
	p.Programs.Checked = true
	s := Search{Base: p, First: 1, Count: 4, Workers: 1}
	s.runPlan = func(p *scenario.Plan) (*expect.Outcome, error) {
		if p.Baseline == nil && len(p.Steps) > 0 && p.Steps[0].At < ready {
			t.Errorf("a fault comes too early:\n%s", p)
		}
		if p.Seed == 2 {
			return nil, sim.Limit{}
		}
		return &expect.Outcome{Undecided: map[sim.Seed]string{4: "too long"}[p.Seed], Ready: ready}, nil
	}
	f, r, err := runSearch(t, &s)
	if u := r.Problems; f != nil || err != nil || len(u) != 2 || u[0].Name != "seed 2 (limit)" ||
		u[1].Name != "seed 4 (undecided)" {
		t.Errorf("have %v, %v, %+v", f, err, u)
	}
}

func TestFindingDoesNotSuggestAWeakerExpectation(t *testing.T) {
	const scenario = "client c runs ./toy says ok\n1s pause c for=1s\nsettle 1s\nexpect says ok\n"
	for cause, suggests := range map[string]bool{"": true, "cause: expect says ok [faults: pause]\n": false} {
		o, _ := runScenario(t, programtest.Toy(t), cause+scenario)
		text := o.Violation.Text
		if !strings.Contains(text, "but c did") || strings.Contains(text, "expect each") != suggests {
			t.Errorf("%q: %s", cause, text)
		}
	}
}
