package facts_test

import (
	"fmt"

	"gyre/internal/zitibase/facts"
)

// A fact knows which versions have a bug. B01 is the spin of ziti#2121.
func Example() {
	spin := facts.Of("B01")
	fmt.Println(spin.Issue)
	for _, version := range []string{"v1.0.0", "v1.4.0"} {
		fmt.Println(version, spin.Has(version))
	}
	// Output:
	// ziti#2121, ziti#1936
	// v1.0.0 true
	// v1.4.0 false
}
