package hosting

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/gyretest"
)

func TestRegistryIsNotBlamedForWhatItCannotKnowOrRepair(t *testing.T) {
	const one = "service web on rtr1\n"
	for name, scenario := range map[string]string{
		"a delete that the same leader commits when it returns": "controllers=2 routers=1\n" + one +
			"set latency=400ms\n10s restart ctl1 down=60ms\n10s delete web on rtr1\nsettle 20m",
		"creates that a removed controller refuses": "controllers=3 routers=1\n" + one +
			"0s disconnect rtr1->ctl3\n5s tunneler-off rtr1\n10.9s leave ctl1\n11.9s tunneler-on rtr1\nsettle 20m",
		"late answers to repeated creates": "controllers=1 routers=1\n" + one + "0s lag ctl1 by=5m for=4m\nsettle 20m",
		"a create that is slower than the delete of an old row": "controllers=1 routers=1\n" + one +
			"10s read-only on for=16s\n12s toggle web on rtr1 every=100ms until=12s\n13.9s lag ctl1 by=3s for=30s\n" +
			"24.2s watch web every=4s until=36.2s\n24.2s restart rtr1 down=2s\nsettle 20m",
	} {
		t.Run(name, func(t *testing.T) {
			for seed := 1; seed <= 4; seed++ {
				t.Run(fmt.Sprint(seed), func(t *testing.T) { replay(t, seed, "cluster "+scenario) })
			}
		})
	}
}

// replay has TestHosting judge one scenario.
func replay(t *testing.T, seed int, scenario string) {
	dir := t.TempDir()
	path := filepath.Join(dir, "scenario.txt")
	head, rest, _ := strings.Cut(scenario, "\n")
	if err := os.WriteFile(path, fmt.Appendf(nil, "%s\nseed %d\n%s\n", head, seed, rest), 0o666); err != nil {
		t.Fatal(err)
	}
	f := flag.Lookup("gyre.replay")
	defer f.Value.Set(f.Value.String())
	if err := f.Value.Set(path); err != nil {
		t.Fatal(err)
	}
	gyretest.TestHosting(t, gyretest.Hosting{Dir: dir}, newRegistry)
}
