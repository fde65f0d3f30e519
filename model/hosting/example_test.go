package hosting_test

import (
	"fmt"
	"log"

	"gyre/model"
	"gyre/model/hosting"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// neverCloses is a registry with a bug.
type neverCloses struct{ hosting.Registry }

func (neverCloses) Close(hosting.Key) {}

// A registry of your own can wrap that of a release. This one ignores every request to stop hosting, which the checker
// notices.
func Example() {
	p, err := plan.Parse("unbind", `
		# unbind: the router loses its service.
		cluster controllers=1 routers=1
		service web on rtr1
		1m unbind web on rtr1
		settle 45m`)
	if err != nil {
		log.Fatal(err)
	}
	registry := func(release model.Release, env hosting.Env) hosting.Registry {
		return neverCloses{hosting.New(release, env)}
	}
	algorithm, _ := model.LookupAlgorithm("ziti-1.4.0")
	outcome, err := play.Run(p, play.Options{Algorithm: algorithm, Registry: registry})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("violated:", outcome.Violated())
	// Output:
	// violated: [no-storm no-stuck]
}
