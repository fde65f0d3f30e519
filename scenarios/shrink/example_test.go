package shrink_test

import (
	"fmt"
	"log"

	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/scenarios/shrink"
)

// The router gives up because its second policy comes late. Shrinking removes the faults that have nothing to do with
// that.
func Example() {
	p, err := plan.Parse("late-policy", `
		# late-policy: the second policy comes after the router has given up.
		cluster controllers=3 routers=2
		10s restart rtr2
		1m  bind db on rtr1
		5m  pause rtr2 for=10s
		20m allow db on rtr1
		settle 45m`)
	if err != nil {
		log.Fatal(err)
	}
	algorithm, _ := model.LookupAlgorithm("ziti-1.1.8")
	outcome, err := play.Run(p, play.Options{Algorithm: algorithm})
	if err != nil {
		log.Fatal(err)
	}
	small, _, err := shrink.Plan(p, shrink.Options{
		Options: play.Options{Algorithm: algorithm},
		Bucket:  outcome.Explain("converges").Buckets[0],
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Printf("controllers=%d routers=%d\n", small.Controllers, small.Routers)
	for _, step := range small.Steps {
		fmt.Println(step.Verb)
	}
	// Output:
	// controllers=1 routers=1
	// bind
	// allow
}

// The shrunk scenario calls the service and its router what the original does.
func ExampleOptions_keepNames() {
	p, err := plan.Parse("late-policy", `
		cluster controllers=3 routers=5
		1m  bind billing on rtr2
		20m allow billing on rtr2
		settle 45m`)
	if err != nil {
		log.Fatal(err)
	}
	algorithm, _ := model.LookupAlgorithm("ziti-1.1.8")
	outcome, err := play.Run(p, play.Options{Algorithm: algorithm})
	if err != nil {
		log.Fatal(err)
	}
	small, _, err := shrink.Plan(p, shrink.Options{Bucket: outcome.Explain("converges").Buckets[0], KeepNames: true})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Printf("routers=%d, %s\n", small.Routers, plan.Text(&small.Steps[0]))
	// Output: routers=2, bind billing on rtr2
}
