package model_test

import (
	"fmt"
	"log"

	"gyre/model"
)

// Each version of OpenZiti is run by the model of a release. A variant switches on a bug that the release no longer
// has.
func Example() {
	algorithm, _, _ := model.ForVersion("v1.2.2")
	fmt.Println("v1.2.2 runs as", algorithm.Name)

	newest, _ := model.LookupAlgorithm("ziti-2.1.0")
	regression, err := newest.Variant(model.BugsOf(model.B24))
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(regression.Name)
	// Output:
	// v1.2.2 runs as ziti-1.1.8
	// ziti-2.1.0+B24
}
