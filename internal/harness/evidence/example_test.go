package evidence_test

import (
	"fmt"

	"gyre/internal/harness/evidence"
)

// Kinds of evidence are ordered by strength, so the stronger of two is their maximum.
func Example() {
	strongest := max(evidence.Deadline, evidence.Lasso)
	fmt.Println(strongest)
	fmt.Println(evidence.Bucket{Algorithm: "ziti-1.0.0", Property: "no-spin", Rung: strongest.String()})
	// Output:
	// lasso
	// ziti-1.0.0 no-spin lasso
}
