package play

import (
	"strings"

	"gyre/checker/verdict"
)

// Breaks reports whether an outcome violates a property, such as "no-spin". It is false for an unknown name, which
// [gyre/gyretest.TestScenario] would refuse.
func (o *Outcome) Breaks(property string) bool {
	return o.Fault == nil && o.Report.Verdict(property).Status == verdict.Violated
}

// causalClass returns the cause of a violation as a short key for deduplication: what is wrong with the terminator, if
// that is known, and the actions that led to it, as in "no-row:created>refused>dropped". The actions are listed oldest
// first and each once, because the number of repetitions depends on the size of the scenario.
func causalClass(v *verdict.Verdict) string {
	class := v.Class
	if class == "" && v.Problem == "" {
		class = chainClass(v.Chain)
	}
	if v.Problem != "" {
		class = strings.TrimSuffix(v.Problem+":"+class, ":")
	}
	return strings.ReplaceAll(class, " ", "-")
}

// chainClass joins the actions of a causal chain, oldest first.
func chainClass(chain []verdict.Link) string {
	var list []string
	for i := len(chain) - 1; i >= 0; i-- {
		if action := chain[i].Action; action != "" {
			list = append(list, action)
		}
	}
	return strings.Join(list, ">")
}
