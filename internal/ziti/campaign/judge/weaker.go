package judge

import (
	"slices"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/sim"
)

// WeakerForms returns the properties whose violation follows by definition from that of the given one.
func WeakerForms(property string) []string {
	switch property {
	case "no-spin":
		return []string{"stays-converged", "linearizable"}
	case "stays-converged":
		return []string{"linearizable"}
	case "no-missing", "no-orphan", "no-duplicate":
		return []string{"converges"}
	}
	return nil
}

// IsWeakerForm reports whether the violation v tells of no more harm than the violation of. Beyond WeakerForms, that is
// so for a wrong row of the same service that is part of that harm. A spin, a storm and an outage are never weaker
// forms. harm is that of the run that has v.
func IsWeakerForm(v, of *verdict.Verdict, harm *checker.Harm) bool {
	if slices.Contains(WeakerForms(of.Property), v.Property) {
		return true
	}
	if of.Subject.Service == 0 || of.Subject.Service != v.Subject.Service {
		return false
	}
	isAbsent := slices.Contains([]string{"no-missing", "agree", "no-stuck", "converges"}, v.Property)
	isWrong := isAbsent || v.Property == "no-orphan" || v.Property == "no-duplicate"
	isGivenUp := v.Property == "never-gives-up" // That can be long before the row is missed.
	switch of.Property {
	case "no-spin": // The moment of the cycle at which the run ends decides what is wrong with the row.
		return isWrong && (of.Going || of.Rung == verdict.Lasso || v.At <= of.At.Add(of.Length))
	case "reachable":
		includes := func(o checker.LongOutage) bool { // The outage of a new service begins a minute after it is wanted.
			return o.Service == v.Subject.Service && o.From.Add(-sim.Minute) <= v.At && v.At <= o.To
		}
		isLoss := isWrong || v.Property == "stays-converged" || v.Property == "same-values"
		return isGivenUp || isLoss && slices.ContainsFunc(harm.LongOutages, includes)
	case "converges":
		return isWrong || isGivenUp
	case "no-missing", "never-gives-up":
		return isAbsent || isGivenUp
	case "no-orphan": // It has a second row beside the right one.
		return v.Property == "no-duplicate"
	}
	return false
}
