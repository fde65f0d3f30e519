package scenarios_test

import (
	"fmt"
	"log"

	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/scenarios/shrink"
	"gyre/sim"
)

// A built-in scenario runs with the algorithm of a release.
func Example() {
	file, _ := scenarios.Load("leader-spin")
	p, err := plan.Parse(file.Name, file.Text)
	if err != nil {
		log.Fatal(err)
	}
	algorithm, _ := model.LookupAlgorithm("ziti-1.0.0")
	outcome, err := play.Run(p, play.Options{Algorithm: algorithm})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("violated:", outcome.Violated())
	// Output:
	// violated: [no-spin stays-converged linearizable session-reads]
}

// A scenario of your own is a short text.
func Example_ownScenario() {
	p, err := plan.Parse("restart", `
		cluster controllers=3 routers=1
		service web on rtr1
		1m restart rtr1 down=20s
		settle 45m`)
	if err != nil {
		log.Fatal(err)
	}
	outcome, err := play.Run(p, play.Options{Algorithm: model.Newest()})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("converges:", outcome.Report.Verdict("converges").Status)
	// Output: converges: holds
}

// A search is a loop over seeds. Each seed generates a scenario, and decides all its delays.
func Example_search() {
	reference, _ := model.LookupAlgorithm("reference")
	for seed := range sim.Seed(2) {
		p := generate.Plan(seed, generate.Config{Controllers: 3, Routers: 2, Services: 2})
		outcome, err := play.Run(p, play.Options{Algorithm: reference, NoDigest: true, Lean: true, Hush: true})
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println("seed", seed, "violates", outcome.Violated())
	}
	// Output:
	// seed 0 violates []
	// seed 1 violates []
}

// A failure is shrunk to the steps that it needs, and saved as text that replays it.
func Example_shrinkAndSave() {
	p, err := plan.Parse("deleted", `
		cluster controllers=1 routers=2
		service web on rtr1
		30s restart rtr2
		1m delete web on rtr1
		settle 30m`)
	if err != nil {
		log.Fatal(err)
	}
	algorithm, _ := model.LookupAlgorithm("ziti-2.1.0")
	options := play.Options{Algorithm: algorithm}
	failed, err := play.Run(p, options)
	if err != nil {
		log.Fatal(err)
	}

	bucket := failed.Explain("no-missing").Buckets[0]
	small, _, err := shrink.Plan(p, shrink.Options{Options: options, Bucket: bucket})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(len(small.Steps), "step:", small.Steps[0].Verb)

	if failed, err = play.Run(small, options); err != nil {
		log.Fatal(err)
	}
	entry, err := corpusfile.New(failed, bucket, "an example")
	if err != nil {
		log.Fatal(err)
	}
	saved, err := corpusfile.Parse("deleted.trace", entry.String())
	if err != nil {
		log.Fatal(err)
	}
	replayed, err := saved.Replay(play.Options{})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(saved.Property, "is still violated:", replayed.Violated)
	// Output:
	// 1 step: delete
	// no-missing is still violated: true
}
