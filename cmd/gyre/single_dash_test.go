package main

import (
	"slices"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/root"
)

func TestLongFlagsWorkWithOneDash(t *testing.T) {
	top := root.Command(&strings.Builder{})
	for _, c := range [][2]string{
		{"run leader-spin -seed 3", "run leader-spin --seed 3"},
		{"run -seed=3 -a1.6.8 -v", "run --seed=3 -a1.6.8 -v"},
		{"fuzz -for 10m -j4", "fuzz --for 10m -j4"},
		{"run -- -seed", "run -- -seed"},
		{"unknown -seed", "unknown -seed"},
	} {
		if got := root.ExpandSingleDashFlags(top, strings.Fields(c[0])); !slices.Equal(got, strings.Fields(c[1])) {
			t.Errorf("%s: %q", c[0], got)
		}
	}
}
