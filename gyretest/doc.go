// Package gyretest runs the model of OpenZiti under go test. A test calls one of two functions:
//
//   - [TestScenario] runs a [Scenario] of your own, or generated ones, with your checks and for any release.
//   - [TestHosting] tests your hosting registry, in generated scenarios and in the built-in ones.
//
// Both search with seeds, shrink what fails, save it below testdata, and replay it in later runs:
//
//	func TestRestart(t *testing.T) {
//		gyretest.TestScenario(t, gyretest.Scenario{File: "testdata/restart.txt", Version: "1.3.2"})
//	}
//
// A failure prints the command that replays it. The test then fails until the bug is fixed, or accepted with
// -gyre.accept REASON. [RunHosting] returns a report instead of failing a test, and touches no file.
//
// docs/openziti/go-test.md is the guide, and has the flags. To test a system of your own, use package [gyre/simtest].
package gyretest
