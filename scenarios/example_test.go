package scenarios_test

import (
	"fmt"
	"log"

	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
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
