package drill

// A Demand is the name of a limit, and what a run has to do to keep it.
type Demand struct{ Name, Text string }

// Demands describes every limit of a drill.
var Demands = []Demand{
	{"recovers-in-time", "the terminators are right within the time that the last moves allow, which is five seconds " +
		"for a plain change in a small cluster"},
	{"comes-to-rest", "requests, validations and reconnects end after the recovery, and the run keeps to its limit " +
		"of events"},
	{"keeps-terminators", "no more terminators are deleted than the faults and changes account for"},
	{"asks-once", "no router repeats a request while nothing has failed, except a remove that its periodic scan " +
		"finds under way"},
	{"answers-calls", "a call succeeds if no fault or change stands in its way"},
	{"obeys-operator", "every directive takes effect, unless a fault outlasts the operator's patience"},
	{"reconnects", "at the end each live router has a channel to each live controller that it knows"},
	{"recovers-again", "the recovery from a repeated fault or change is not clearly slower than without the " +
		"earlier rounds"},
}

// LimitNames has the names of the failures that are about a limit of a drill.
var LimitNames = func() (names []string) {
	for _, d := range Demands {
		names = append(names, d.Name)
	}
	return names
}()
