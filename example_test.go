package gyre_test

import (
	"fmt"
	"log"

	"gyre/scenarios"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

// run simulates a scenario in the model of a release.
func run(p *plan.Plan, release string, seed sim.Seed) *play.Outcome {
	return must(play.Run(p, play.Options{Algorithm: must(plan.Algorithm(release)), Seed: &seed}))
}

// An old release creates and deletes a terminator again and again. The command is gyre run.
func Example_spin() {
	builtIn, _ := scenarios.Load("leader-spin")
	p := must(plan.Parse("leader-spin", builtIn.Text))
	for _, release := range []string{"ziti-1.0.0", "ziti-2.1.0"} {
		fmt.Println(release, "spins:", run(p, release, 7).Breaks("no-spin"))
	}
	// Output:
	// ziti-1.0.0 spins: true
	// ziti-2.1.0 spins: false
}

// A scenario describes a cluster, and what happens to it. The command is gyre run FILE.
func Example_scenario() {
	p := must(plan.Parse("new-leader", `
		cluster controllers=3 routers=2
		service web on rtr1
		set latency=200ms
		1m crash leader for=30s
		settle 30m`))
	fmt.Println("converges:", run(p, "ziti-2.1.0", 1).Report.Verdict("converges").Status)
	// Output: converges: holds
}

// A seed generates a scenario, and decides all its delays. The command is go test ./scenarios -run TestSeeds.
func Example_seeds() {
	for seed := range sim.Seed(3) {
		p := generate.Plan(seed, generate.Config{Controllers: 3, Routers: 2, Services: 2})
		fmt.Println("seed", seed, "spins:", run(p, "ziti-2.1.0", seed).Breaks("no-spin"))
	}
	// Output:
	// seed 0 spins: false
	// seed 1 spins: false
	// seed 2 spins: false
}

// deletedByHand shows S03, a documented bug of the newest release.
const deletedByHand = `
	cluster controllers=1 routers=1
	service web on rtr1
	1m delete web on rtr1
	settle 30m`

// A failure is saved as text, which reproduces it. The commands are gyre fuzz and gyre replay.
func Example_replay() {
	failed := run(must(plan.Parse("deleted", deletedByHand)), "ziti-2.1.0", 1)
	text := must(corpusfile.New(failed, failed.Explain("no-missing").Buckets[0], "an example")).String()

	saved := must(corpusfile.Parse("deleted.trace", text))
	fmt.Println(saved.Property, "is still violated:", must(saved.Replay(play.Options{})).Violated)
	// Output: no-missing is still violated: true
}

// A release and its fix run the same scenario with the same seeds. The command is gyre compare --without S03.
func Example_fix() {
	p := must(plan.Parse("deleted", deletedByHand))
	for _, release := range []string{"ziti-2.1.0", "ziti-2.1.0-S03"} {
		outages := 0
		for seed := range sim.Seed(10) {
			if run(p, release, seed).Breaks("reachable") {
				outages++
			}
		}
		fmt.Println(release, "has an outage with", outages, "of 10 seeds")
	}
	// Output:
	// ziti-2.1.0 has an outage with 10 of 10 seeds
	// ziti-2.1.0-S03 has an outage with 0 of 10 seeds
}
