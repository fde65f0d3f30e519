package checker

import (
	"slices"
	"strings"
	"testing"

	"gyre/checker/internal/liveness"
	"gyre/checker/internal/phrase"
	"gyre/checker/verdict"
)

func TestPropertiesAreDeclaredAndListed(t *testing.T) {
	all := AllProperties()
	for _, p := range all {
		if p.Why == "" {
			t.Errorf("add a row for %s to declared, in checker/verdict/property.go", p.Name)
		}
	}
	for rank := range verdict.About("").Rank { // An unknown property comes after all others.
		if !slices.ContainsFunc(all, func(p verdict.Property) bool { return p.Why != "" && p.Rank == rank }) {
			t.Errorf("nothing checks row %d of declared: add it to newProperties, in checker/property.go", rank+1)
		}
	}
}

func TestDeclarationsStateTheLimitsThatAreChecked(t *testing.T) {
	for name, limit := range map[string]string{
		"same-view": phrase.Span(liveness.AgreementTime), "store-rests": phrase.Span(liveness.RestTime),
	} {
		if why := verdict.About(name).Why; !strings.Contains(why, " "+limit) {
			t.Errorf("%s is checked with %s, but its declaration says: %s", name, limit, why)
		}
	}
}
