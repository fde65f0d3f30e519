// Package scenarios embeds the scenarios that come with Gyre, and its subdirectories run, generate and shrink them.
// Each step has one function:
//
//   - [Load] returns the text of a built-in scenario, and [gyre/scenarios/plan.Parse] parses that or your own.
//   - [gyre/scenarios/generate.Plan] makes a scenario from a seed.
//   - [gyre/scenarios/play.Run] runs a scenario, and checks every property.
//   - [gyre/scenarios/shrink.Plan] makes a failing one small.
//   - [gyre/scenarios/corpusfile.New] turns a failure into a file that replays it.
//
// In a test, [gyre/gyretest.TestScenario] does all of that in one call.
//
// # Writing a scenario
//
// A scenario is a short text. It declares a cluster, says what happens to it and when, and how long it is then left in
// peace:
//
//	# restart: the router is down for twenty seconds.
//	cluster controllers=3 routers=1
//	service web on rtr1
//	1m restart rtr1 down=20s
//	settle 45m
//
// "gyre list faults" prints the directives. The scenarios in stories/ also state the verdicts that each release is
// expected to get. Each of those in bugs/ shows one or a few bugs of model.Catalogue. Those in reports/ reproduce
// users' reports: see [Reports]. [Load] returns any of them by name.
//
// # Running it
//
// Package plan parses the text, and package play runs it with one algorithm and checks every property:
//
//	p, err := plan.Parse("restart", text)
//	...
//	algorithm, _ := model.LookupAlgorithm("ziti-2.1.0")
//	outcome, err := play.Run(p, play.Options{Algorithm: algorithm})
//
// The same scenario, algorithm and seed always give the same outcome. A violated property is an outcome and not an
// error: outcome.Violated names the properties, and play.Mismatches compares the run with the scenario's expectations.
//
// # Searching, shrinking and saving
//
// A search is a loop over seeds. Package generate turns each seed into a scenario:
//
//	p := generate.Plan(seed, generate.Config{})
//
// If a run of it fails, outcome.Explain finds the cause of each violation and gives its bucket: the property, the kind
// of evidence and that cause. shrink.Plan then removes from the scenario all that it does not need to fail in the same
// bucket, and package corpusfile writes the result as a file for the corpus.
//
// The releases of OpenZiti have documented bugs, so such a loop finds violations on an unchanged checkout. "gyre fuzz"
// and this package's TestSeeds are the loop together with the rule that tells those bugs from new ones:
//
//	go test ./scenarios -run TestSeeds -gyre.seed=194
//
// Package gyretest applies that rule to a hosting algorithm of your own.
package scenarios
