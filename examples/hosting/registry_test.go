package hosting

import (
	"flag"
	"testing"

	"gyre/gyretest"
	"gyre/model/hosting"
)

func TestRegistry(t *testing.T) {
	gyretest.TestHosting(t, gyretest.Hosting{}, newRegistry)
}

// TestRegistryIsNotBlamedForTheControllers runs seeds in which only its timing provokes a bug of the controllers.
func TestRegistryIsNotBlamedForTheControllers(t *testing.T) {
	for _, seed := range []string{"295", "299", "411", "848", "967"} {
		t.Run(seed, func(t *testing.T) { testSeed(t, seed) })
	}
}

func TestFollowerCausesNoRequests(t *testing.T) {
	gyretest.TestScenario(t, gyretest.Scenario{Registry: newRegistry, Seeds: 5, Text: `
		cluster controllers=3 routers=1
		service web on rtr1
		30s transfer ctl1
		30m restart ctl2 down=15m
		settle 25m`})
}

// testSeed tests the registry with one seed, and without the built-in scenarios.
func testSeed(t *testing.T, seed string) {
	f := flag.Lookup("gyre.seed")
	defer f.Value.Set(f.Value.String())
	if err := f.Value.Set(seed); err != nil {
		t.Fatal(err)
	}
	gyretest.TestHosting(t, gyretest.Hosting{Dir: t.TempDir()}, newRegistry)
}

// TestRelease tests the registry of OpenZiti 2.1.0.
func TestRelease(t *testing.T) {
	gyretest.TestHosting(t, gyretest.Hosting{}, hosting.New)
}
