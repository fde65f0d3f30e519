package overlay_test

import (
	"strings"
	"testing"

	"gyre/internal/gosim/overlay"
)

func TestDebuggingChangesOnlyTheFlagsOfTheModule(t *testing.T) {
	for _, race := range []bool{false, true} {
		_, flags := overlay.ForDebugging("overlay.json", "example.com/m", race, false)
		all := strings.Join(flags, "\n")
		if strings.Count(all, "-N -l") != 1 {
			t.Errorf("race=%v: one pattern should be unoptimized:\n%s", race, all)
		}
		for _, flag := range flags {
			isForModule := strings.HasPrefix(flag, "-gcflags=example.com/m/...=")
			if strings.HasSuffix(flag, " -N -l") != isForModule {
				t.Errorf("race=%v: %s", race, flag)
			}
			instrumentsMemory := strings.Contains(flag, " -msan") || strings.Contains(flag, " -race")
			if instrumentsMemory != (isForModule && !race) {
				t.Errorf("race=%v: %s", race, flag)
			}
		}
	}
}
