// Package gyretest runs the model of OpenZiti under go test. [TestScenario] takes your own scenario, checks and hosting
// registry, for any release. [TestHosting] tests a registry in the built-in scenarios too. Both search with seeds,
// shrink what fails, save it below testdata, and replay it in later runs. See docs/openziti/go-test.md for examples.
package gyretest
