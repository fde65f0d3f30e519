package fuzzreport

import (
	"gyre/checker"
	"gyre/internal/report/ci"
	"gyre/internal/ziti/campaign/baseline"
)

// Rules returns the properties of the OpenZiti model as SARIF rules.
func Rules() (rules []ci.Rule) {
	for _, p := range checker.AllProperties() {
		rules = append(rules, ci.Rule{ID: p.Name, Text: p.Why})
	}
	return append(rules, ci.Rule{ID: baseline.Rule, Text: "The model does not do worse than its baseline says."})
}
