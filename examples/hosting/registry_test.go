package hosting

import (
	"flag"
	"strings"
	"testing"

	"gyre/gyretest"
	"gyre/model"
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

func TestDeleteDoesNotOvertakeItsCreate(t *testing.T) {
	passesOnlyWithout(t, func(r *registry) hosting.Registry { return deletesAtOnce{r} }, `
		cluster controllers=3 routers=1
		service db on rtr1
		30s transfer ctl1
		1m disconnect rtr1->ctl1,rtr1->ctl3
		2m slow ctl2->ctl1 by=4s for=2s
		2m host web on rtr1
		2m1s200ms connect rtr1->ctl3
		2m1s200ms disconnect rtr1->ctl2
		2m2s retire web on rtr1
		settle 45m`)
}

func TestKeyThatIsHostedTwiceHasOneRow(t *testing.T) {
	passesOnlyWithout(t, func(r *registry) hosting.Registry { return hostsTwice{r} }, `
		cluster controllers=1 routers=1
		service web on rtr1
		30s crash rtr1 for=10s
		31s host db on rtr1
		32s touch-identity rtr1
		35s restart ctl1 down=200ms
		settle 45m`)
}

func TestEditKeepsTheRow(t *testing.T) {
	passesOnlyWithout(t, func(r *registry) hosting.Registry { return replacesAtAnEdit{r} }, `
		cluster controllers=1 routers=1
		service web on rtr1
		59s watch web every=20ms until=1m2s
		1m touch web
		settle 45m
		expect linearizable
		----
		`+model.Newest().Name+` holds`)
}

// passesOnlyWithout requires that the registry passes a scenario with each of ten seeds, and that a mistake fails it.
func passesOnlyWithout(t *testing.T, mistake func(*registry) hosting.Registry, text string) {
	t.Chdir(t.TempDir()) // The finding is saved there.
	gyretest.TestScenario(t, gyretest.Scenario{Registry: newRegistry, Seeds: 10, Text: text})
	flawed := func(release model.Release, env hosting.Env) hosting.Registry {
		return mistake(newRegistry(release, env).(*registry))
	}
	r := &recorder{TB: t}
	gyretest.TestScenario(r, gyretest.Scenario{Registry: flawed, Seeds: 10, Text: text})
	if !strings.Contains(r.failure, "new: ") {
		t.Errorf("the mistake is no finding: %s", r.failure)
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
