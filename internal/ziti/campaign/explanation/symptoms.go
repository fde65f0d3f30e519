package explanation

import "slices"

// A symptom is what a user of the cluster would notice.
type symptom struct {
	sentence string
	signs    []string // the properties, limits of drills and costs that show it
	// isAboutRequests means that the terminator to look at is the busiest one, and not the last to change.
	isAboutRequests bool
}

// symptoms are ordered by how much they tell about a failure that has several.
var symptoms = []symptom{
	{"An assertion of the model fails", []string{"fault"}, false},
	{"A terminator is created and deleted, or updated, over and over", []string{"no-spin"}, true},
	{"A terminator that is in use is deleted", []string{"valid-delete", "own-delete"}, false},
	{"A service stays without one of its terminators", []string{"never-gives-up", "no-missing"}, false},
	{"A terminator that nobody hosts stays, so calls to it fail", []string{"no-orphan"}, false},
	{"A terminator is listed more than once", []string{"no-duplicate"}, false},
	{"A router and the controllers disagree about a terminator", []string{"agree"}, false},
	{"Controllers are flooded with the same request", []string{"no-storm"}, true},
	{"A terminator is never fully created or deleted", []string{"no-stuck"}, false},
	{"Controllers disagree about the terminators", []string{"replicated", "same-view"}, false},
	{"The terminators never match the policies", []string{"converges"}, false},
	{"A terminator goes away although nothing has changed", []string{"stays-converged", "keeps-terminators"}, true},
	{"A controller gives an outdated answer about a terminator", []string{"session-reads"}, false},
	{"A terminator comes and goes for no reason, or seems to", []string{"linearizable"}, false},
	{"Clients cannot reach a service for too long", []string{"reachable", "more-outage-ms"}, false},
	{"A call fails although its service is hosted", []string{"answers-calls"}, false},
	{"A router does not reconnect to a controller", []string{"reconnects"}, false},
	{"A command of the operator has no effect", []string{"obeys-operator"}, false},
	{"Terminators take too long to follow a change", []string{"recovers-in-time", "more-missing-ms"}, false},
	{"The cluster recovers more slowly when a fault comes again", []string{"recovers-again"}, false},
	{"A terminator that nobody hosts stays for too long", []string{"more-orphan-ms"}, false},
	{"The cluster keeps working although nothing changes", []string{"comes-to-rest"}, true},
	{"Controllers get needless requests", []string{"asks-once", "more-creates", "more-removes", "more-refusals"}, true},
	{"Controllers do needless work", []string{"more-checks", "more-writes", "store-rests"}, true},
	{"A service is offered although its policies forbid that", []string{"no-forbidden"}, false},
	{"A terminator keeps an old cost, precedence or key, so calls go astray or fail", []string{"same-values"}, false},
	{"A terminator loses the precedence that an operator gave it", []string{"keeps-cost"}, false},
	{"The cluster does not settle in time for a verdict", []string{"undecided"}, true},
}

// These are the symptoms of no-spin once its verdict is known.
const (
	recreatedForEver = "A terminator is created and deleted over and over"
	writtenForEver   = "A terminator is written over and over"

	rewritten = "rewritten" // the Problem of a verdict with the second symptom
)

// rankOf returns the index of the symptom of a sign, or the number of symptoms if it has none.
func rankOf(sign string) int {
	if i := slices.IndexFunc(symptoms, func(s symptom) bool { return slices.Contains(s.signs, sign) }); i >= 0 {
		return i
	}
	return len(symptoms)
}

func symptomOf(sign string) symptom {
	if i := rankOf(sign); i < len(symptoms) {
		return symptoms[i]
	}
	return symptom{sentence: "The cluster fails more often than it did (" + sign + ")"}
}

// Symptom says what a user of the cluster would notice of a violated property, an exceeded limit or a risen cost. The
// sentence has no full stop.
func Symptom(sign string) string { return symptomOf(sign).sentence }

// CompareSigns orders the signs of one failure, the most telling first.
func CompareSigns(a, b string) int { return rankOf(a) - rankOf(b) }
