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

// The name of an algorithm says how it differs from its release.
func ExampleLookupAlgorithm() {
	for _, name := range []string{"ziti-2.1.0+B24", "ziti-2.1.0-S11", "reference-sync", "ziti-2.1.0+B999"} {
		algorithm, ok := model.LookupAlgorithm(name)
		fmt.Println(name, ok, algorithm.Switches().Names())
	}
	// Output:
	// ziti-2.1.0+B24 true [B24]
	// ziti-2.1.0-S11 true [S11]
	// reference-sync true [sync]
	// ziti-2.1.0+B999 false []
}

// For each known bug, the catalogue has a built-in scenario that shows it, and the property that it violates.
func ExampleCatalogue() {
	for _, info := range model.Catalogue() {
		if info.Bug == model.B24 {
			fmt.Println(info.ShownIn(), "violates", info.Property, "in", info.Scenario)
		}
	}
	// Output: ziti-2.1.0+B24 violates no-orphan in early-remove
}

// A hosting registry asks for a terminator with a CreateRequest, and matches the reply by Req and Term. examples/hosting
// has a whole registry.
func ExampleMsg() {
	const router, life, serial = 4, 1, 1 // A registry has the first two from Env.Self and Env.Life.
	request := model.Msg{Kind: model.CreateRequest, Req: 1, Term: model.NewTermID(router, life, serial), Service: 1}

	for _, code := range []model.Code{model.Busy, model.OK} {
		reply := model.Msg{Kind: model.CreateReply, Req: request.Req, Term: request.Term, Code: code}
		state := model.Establishing // The registry has to ask again.
		if reply.Term == request.Term && reply.Code == model.OK {
			state = model.Established
		}
		fmt.Println(reply.Kind, reply.Code, "leaves it", state)
	}
	// Output:
	// create-reply busy leaves it establishing
	// create-reply ok leaves it established
}
