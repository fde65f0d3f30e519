package generate_test

import (
	"fmt"

	"gyre/scenarios/generate"
)

// A seed always generates the same scenario, within the limits of the configuration.
func Example() {
	config := generate.Config{Controllers: 3, Routers: 2, Services: 2}
	p := generate.Plan(7, config)
	fmt.Println("within the limits:", p.Controllers <= 3 && p.Routers <= 2)
	fmt.Println("the same seed:", p.String() == generate.Plan(7, config).String())
	fmt.Println("another seed:", p.String() == generate.Plan(8, config).String())
	// Output:
	// within the limits: true
	// the same seed: true
	// another seed: false
}
