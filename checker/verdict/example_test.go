package verdict_test

import (
	"fmt"
	"slices"

	"gyre/checker/verdict"
)

// Of several violated properties, the one with the lowest rank describes a run best.
func Example() {
	violated := []string{"linearizable", "no-spin", "stays-converged"}
	first := slices.MinFunc(violated, func(a, b string) int { return verdict.About(a).Rank - verdict.About(b).Rank })
	fmt.Printf("the release %s (%s)\n", verdict.About(first).Fails, first)
	// Output:
	// the release spins (no-spin)
}
