package planted

import (
	"flag"
	"testing"

	"pgregory.net/rapid"
)

// TestFound: Found accepts a property with a mistake, refuses one without, and restores rapid's flags.
func TestFound(t *testing.T) {
	small := func(rt *rapid.T) {
		if n := rapid.IntRange(0, 100).Draw(rt, "n"); n > 50 {
			rt.Fatalf("%d is large", n)
		}
	}
	Found(t, "a number is large", small)
	var said recordingTB
	rapid.Check(&said, func(rt *rapid.T) { rapid.Bool().Draw(rt, "b") })
	if said.failed {
		t.Error(said.text)
	}
	for _, name := range []string{"rapid.seed", "rapid.nofailfile", "rapid.shrinktime"} {
		if f := flag.Lookup(name); f.Value.String() != f.DefValue {
			t.Errorf("-%s is %s", name, f.Value)
		}
	}
}

func TestEachNightHasItsOwnSeed(t *testing.T) {
	seed := flag.Lookup("rapid.seed").Value
	for night, want := range map[string]string{"": "1", "1": "4294967297", "2": "8589934593"} {
		t.Run(night, func(t *testing.T) {
			t.Setenv("GYRE_NIGHT", night)
			setFlagIfDefault(t, "rapid.seed", seed.String(), "0")
			FixSeed(t)
			if seed.String() != want {
				t.Errorf("a property has the seed %s, want %s", seed, want)
			}
			fixSeedOfMistake(t)
			if seed.String() != "1" {
				t.Errorf("a planted mistake has the seed %s, want 1", seed)
			}
		})
	}
}
