package property

import (
	"testing"

	"pgregory.net/rapid"

	"frameworks/cache"
)

func TestRace(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		if n := cache.Loads(); n != 1 {
			t.Fatalf("loaded %d times", n)
		}
	})
}

func TestInput(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		if s := rapid.SliceOf(rapid.Int()).Draw(t, "s"); len(s) > 2 {
			t.Fatalf("too long: %v", s)
		}
	})
}
