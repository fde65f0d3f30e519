package gyretest_test

import (
	"fmt"
	"testing"

	"gyre/checker"
	"gyre/gyretest"
	"gyre/model"
	"gyre/model/hosting"
	"gyre/sim"
)

// These examples need the argument of a test function, so they are only compiled. The tests in examples/scenario and
// examples/hosting run the same calls.

// The test runs a scenario with 100 seeds, and fails if one of them violates a property.
func ExampleTestScenario() {
	var t *testing.T // the argument of your test
	gyretest.TestScenario(t, gyretest.Scenario{Version: "1.3.2", Text: `
		cluster controllers=3 routers=1
		service web on rtr1
		1m restart rtr1 down=20s
		settle 45m`})
}

// Without a scenario, each seed generates one. The documented bugs of the release do not fail the test.
func ExampleTestScenario_generated() {
	var t *testing.T // the argument of your test
	gyretest.TestScenario(t, gyretest.Scenario{Seeds: 50})
}

// Violates pins a bug: the test fails unless some seed shows it.
func ExampleTestScenario_knownBug() {
	var t *testing.T // the argument of your test
	gyretest.TestScenario(t, gyretest.Scenario{
		File: "testdata/restart.txt", Version: "1.2.2", Seeds: 5, Violates: []string{"no-spin"},
	})
}

// A check of your own reads the history of each run. It applies beside the built-in properties.
func ExampleTestScenario_ownCheck() {
	var t *testing.T // the argument of your test
	lasts := checker.Check{Name: "lasts-a-second", Func: func(h *checker.History) error {
		for _, row := range h.Terminators {
			if row.Deleted != sim.Never && row.Deleted.Sub(row.Created) < sim.Second {
				return fmt.Errorf("%s on %s lasted %v", row.Service, row.Router, row.Deleted.Sub(row.Created))
			}
		}
		return nil
	}}
	gyretest.TestScenario(t, gyretest.Scenario{File: "testdata/restart.txt", Checks: []checker.Check{lasts}})
}

// Every router gets its registry from the function. Return one of your own there, or wrap that of the release.
func ExampleTestHosting() {
	var t *testing.T // the argument of your test
	gyretest.TestHosting(t, gyretest.Hosting{}, func(release model.Release, env hosting.Env) hosting.Registry {
		return hosting.New(release, env)
	})
}
