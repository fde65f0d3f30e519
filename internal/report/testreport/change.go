package testreport

import (
	"fmt"
	"io"
	"maps"
	"slices"

	"gyre/internal/cli"
	"gyre/internal/gosim/gotest"
)

// printImpact says how many tests the change can affect, and why that is all tests of a package.
func printImpact(w io.Writer, r *gotest.Result) {
	if r.ChangeErr != nil {
		printRemark(w, cli.Advice, "The change is not known, so all tests count as affected: %v.", r.ChangeErr)
	}
	if !r.SparesUnaffected || r.Tests() == 0 {
		return
	}
	text := fmt.Sprintf("The change can affect %d of %s.", r.Affected, cli.Plural(r.Tests(), "test"))
	if n := r.Tests() - r.Affected; n > 0 {
		text += fmt.Sprintf(" It cannot affect %d, which got no seeds.", n)
	}
	printRemark(w, cli.Exempted, "%s", text)
	packages := map[string][]string{}
	for _, p := range r.Packages {
		if p.AllAffected != "" {
			packages[p.AllAffected] = append(packages[p.AllAffected], p.Path)
		}
	}
	for _, reason := range slices.Sorted(maps.Keys(packages)) {
		printRemark(w, cli.Advice, "All tests of %s count as affected: %s.", cli.Few(packages[reason]), reason)
	}
}

// changeFacts returns what a CI report says about the change.
func changeFacts(r *gotest.Result) (facts [][2]string) {
	if r.SparesUnaffected {
		facts = append(facts, [2]string{"tests that the change can affect", fmt.Sprint(r.Affected)},
			[2]string{"tests that it cannot affect, which get no seeds", fmt.Sprint(r.Tests() - r.Affected)})
	}
	return append(facts, r.Reach.Facts()...)
}
