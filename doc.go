// Package gyre is the root of Gyre: deterministic simulation testing for Go. Most people use the command in cmd/gyre.
//
// The examples of this package, in example_test.go, do its main job in Go: they show the spin of OpenZiti, run a
// scenario, test with seeds, replay a failure and judge a fix. Run them with go test -v -run Example. They use:
//
//	scenarios/plan        parses a scenario
//	scenarios/generate    makes one from a seed
//	scenarios/play        runs it in the model of a release, and checks the properties
//	scenarios/corpusfile  saves and replays a failure
//
// For code of your own:
//
//	simtest   tests state machines, in go test
//	gyretest  tests a hosting algorithm in the model of OpenZiti
//	sim       is the simulator on which these are built
package gyre
