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
	for night, want := range map[string]string{"": "1", "1": "4294967297", "2": "8589934593"} {
		t.Setenv("GYRE_NIGHT", night)
		if seed := seedOfNight(); seed != want {
			t.Errorf("night %q has the seed %s, want %s", night, seed, want)
		}
	}
}

func TestGivenFlagIsKeptEvenWithItsDefaultValue(t *testing.T) {
	defer func(real *flag.FlagSet) { flag.CommandLine = real }(flag.CommandLine)
	flag.CommandLine = flag.NewFlagSet("test", flag.PanicOnError)
	typed, inEnvironment, other := flag.Int("x.typed", 100, ""), flag.Int("x.env", 100, ""), flag.Int("x.other", 100, "")
	flag.CommandLine.Parse([]string{"-x.typed=100"})
	t.Setenv("X_ENV", "100")
	flag.VisitAll(func(f *flag.Flag) { SetDefault(t, f.Name, "600") })
	if *typed != 100 || *inEnvironment != 100 || *other != 600 {
		t.Errorf("have %d, %d and %d, want 100, 100 and 600", *typed, *inEnvironment, *other)
	}
}
