package play_test

import (
	"fmt"
	"log"

	"gyre/model"
	"gyre/model/hosting"
	"gyre/model/router"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// A router.Maker gives a router another hosting registry. This one runs the registry of the router's own release and
// reports each start of the router.
func ExampleRun_routerMaker() {
	p, err := plan.Parse("restart", `
		# restart: the router is down for twenty seconds.
		cluster controllers=1 routers=1
		service web on rtr1
		1m restart rtr1 down=20s
		settle 45m`)
	if err != nil {
		log.Fatal(err)
	}
	var maker router.Maker = func(release model.Release, env hosting.Env) hosting.Registry {
		fmt.Println("the router starts")
		return hosting.New(release, env)
	}
	algorithm, _ := model.LookupAlgorithm("ziti-2.1.0")
	_, err = play.Run(p, play.Options{Algorithm: algorithm, Registry: maker})
	if err != nil {
		log.Fatal(err)
	}
	// Output:
	// the router starts
	// the router starts
}
