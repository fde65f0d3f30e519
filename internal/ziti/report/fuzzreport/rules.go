package fuzzreport

import (
	"gyre/checker"
	"gyre/internal/report/ci"
)

// Rules returns the properties of the OpenZiti model as SARIF rules.
func Rules() (rules []ci.Rule) {
	for _, p := range checker.AllProperties() {
		rules = append(rules, ci.Rule{ID: p.Name, Text: p.Why})
	}
	return rules
}
