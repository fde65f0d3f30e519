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

// TestRegistryIsNotBlamedForTheControllers runs seeds in which only its timing provokes a bug of the controllers, and one
// in which the router closes a terminator many times.
func TestRegistryIsNotBlamedForTheControllers(t *testing.T) {
	for _, seed := range []string{"1129", "1177", "1225", "1664", "901467", "31000541", "31000871"} {
		t.Run(seed, func(t *testing.T) { testSeed(t, seed) })
	}
}

func TestDeleteDoesNotOvertakeItsCreate(t *testing.T) { testSeed(t, "700165") }

func TestKeyThatIsHostedTwiceHasOneRow(t *testing.T) { testSeed(t, "31000454") }

func TestEditKeepsTheRow(t *testing.T) { testSeed(t, "47000588") }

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
