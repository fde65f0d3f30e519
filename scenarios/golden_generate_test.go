package scenarios_test

import (
	"strconv"
	"strings"
	"testing"

	"gyre/internal/zitibase/steering"
	"gyre/internal/zitibase/survey"
	"gyre/model"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/scenarios/shrink"
	"gyre/sim"
)

// goldenScenarios hashes the scenarios for the words "CONFIG FIRST-SEED COUNT". A seed names a scenario in bug reports,
// so the generator and the mutator must keep their output. Every scenario must also survive printing and parsing.
func goldenScenarios(t *testing.T, words []string, _ sim.Seed) string {
	first, count := atoi(t, words[1]), atoi(t, words[2])
	var generated, mutated, chosen []string
	var distribution generate.Distribution
	other := generate.Plan(0, goldenConfigs()["sdks"])
	for seed := sim.Seed(first); seed < sim.Seed(first+count); seed++ {
		p := generate.Plan(seed, goldenConfigs()[words[0]])
		text := p.String()
		if again, err := plan.Parse(p.Name, text); err != nil || again.String() != text {
			t.Fatalf("%s:%d changes when it is printed and parsed (%v):\n%s", words[0], seed, err, text)
		}
		distribution.Add(p)
		generated = append(generated, text)
		mutated = append(mutated, generate.Mutate(p, other, seed, "mutant").String())
		chosen = append(chosen, generate.Choose(p, seed).String())
		other = p
	}
	r := goldenResult{input: words}
	r.addHash("generated", generated)
	r.addHash("mutated", mutated)
	r.addHash("chosen", chosen)
	r.addHash("distribution", distribution.String(), distribution.Missing())
	return r.text(t)
}

// goldenShrinking shrinks the first violation of a run that the words name as for goldenRun. The shrinker is
// deterministic: it tries the same candidates, keeps the same ones and ends with the same scenario.
func goldenShrinking(t *testing.T, words []string, _ sim.Seed) string {
	p, options, err := goldenOptions(words)
	if err != nil {
		t.Fatal(err)
	}
	options.Events = 20_000
	o, err := play.Run(p, options)
	if err != nil {
		t.Fatal(err)
	}
	if len(o.Violated()) == 0 {
		return "it violates nothing: name another run"
	}
	var kept []any
	small, stats, err := shrink.Plan(p, shrink.Options{
		Options: options, Bucket: o.Explain(o.Violated()[0]).Buckets[0], Budget: 150,
		Progress: func(tried, n int, p *plan.Plan) { kept = append(kept, tried, n, oneLineScenario(p)) },
	})
	if err != nil {
		t.Fatal(err)
	}
	r := goldenResult{input: words}
	r.addf("%+v", stats)
	r.addHash("kept", kept)
	r.addf("%s", oneLineScenario(small))
	return r.text(t)
}

// goldenDisturbances hashes the scenarios that add one fault to a run, at about 200 of its sites.
func goldenDisturbances(t *testing.T, words []string, _ sim.Seed) string {
	p, options, err := goldenOptions(words)
	if err != nil {
		t.Fatal(err)
	}
	observer := survey.NewSurvey(p)
	options.Observers, steering.Of(&options).Enough = []sim.Observer[model.Msg]{observer}, observer.Enough
	o, err := play.Run(p, options)
	if err != nil {
		t.Fatal(err)
	}
	var disturbed []string
	sites := observer.Sites()
	for i := 0; i < len(sites); i += 1 + len(sites)/200 {
		site := sites[i]
		disturbed = append(disturbed, site.Kind.String(), oneLineScenario(site.Disturb(p, p.Seed, "disturbed")))
	}
	r := goldenResult{input: words}
	r.addf("%d events, %d sites", o.Events, len(sites))
	r.addHash("scenarios", disturbed)
	return r.text(t)
}

// oneLineScenario prints a scenario without its description and expectations, with semicolons between the lines.
func oneLineScenario(p *plan.Plan) string {
	var lines []string
	for line := range strings.Lines(p.WithoutExpectations()) {
		if words := strings.Fields(line); len(words) > 0 && words[0][0] != '#' {
			lines = append(lines, strings.Join(words, " "))
		}
	}
	return strings.Join(lines, "; ")
}

func atoi(t *testing.T, word string) int {
	t.Helper()
	n, err := strconv.Atoi(word)
	if err != nil {
		t.Fatal(err)
	}
	return n
}
