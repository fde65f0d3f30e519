package simtest

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"gyre/internal/harness"
	"gyre/sim"
)

// Config configures a test. The zero value is a good start.
type Config struct {
	First sim.Seed // the first seed; 0 is 1
	Seeds int      // number of seeds; 0 is 100, and 10 for programs

	Faults     []string     // kinds of faults, see Faults; nil is all but wipe, empty is none
	Immune     []string     // hosts without faults; their links may still have some
	Directives int          // maximum number of faults and operations in a plan; 0 is 12
	Span       sim.Duration // time in which they begin; 0 is one minute
	// Longest is the maximum duration of a fault; 0 is half of Span. If neither is set, a single slow or cut link can
	// last three minutes, and longer if the hosts have slow timers. A Stable check also has faults that come late,
	// or never heal.
	Longest sim.Duration

	// Settle is the time in which every Eventually must become true, after the last fault has ended and every host is up.
	// It must then stay true for as long again. 0 is two minutes, and half a minute for programs. It is the deadline
	// of the Stable checks only if it is not 0.
	Settle sim.Duration
	// Relapses limits how often an Eventually check may pass and fail again before that deadline, while no fault is in
	// force, beyond two times for each host, and for each fault and operation that this depends on. For programs it is the
	// limit of all relapses after the last fault.
	//
	// If it is 0, no count fails a test, since a workload causes relapses too. They then fail it only on evidence, also
	// during faults: the hosts keep returning to the same state, or the run without faults lacks them.
	Relapses int

	// Link is the default link; zero latency is 5ms. If it has no jitter, some plans add one. Programs have lines of their
	// hosts for that instead, and their own limits in place of Events and Patience.
	Link     sim.Link
	Events   uint64        // maximum number of events in a run; 0 is a million
	Patience time.Duration // maximum duration of a single step in real time; 0 is a minute
	Tail     int           // lines of trace in a finding; 0 is 24, which Test prints only for one seed or file
	Budget   int           // maximum number of runs for shrinking; 0 is 500, and 50 for programs

	// Dir is the directory in which Test and TestPrograms save findings, in a subdirectory for each test. If it is
	// empty, it is testdata/simtest.
	Dir string
}

// withDefaults returns a copy of c in which each unset field has its documented default.
func (c Config) withDefaults() Config {
	if c.Faults == nil {
		c.Faults = defaultFaults()
	}
	c.First = cmp.Or(c.First, 1)
	c.Patience = cmp.Or(c.Patience, time.Minute)
	c.Events = cmp.Or(c.Events, 1_000_000)
	c.Seeds = cmp.Or(c.Seeds, 100)
	c.Directives = cmp.Or(c.Directives, 12)
	c.Tail = cmp.Or(c.Tail, 24)
	c.Budget = cmp.Or(c.Budget, 500)
	c.Span = cmp.Or(c.Span, sim.Minute)
	c.Longest = cmp.Or(c.Longest, c.Span/2)
	c.Settle = cmp.Or(c.Settle, 2*sim.Minute)
	c.Relapses = cmp.Or(c.Relapses, toleratedChanges)
	c.Link.Latency = cmp.Or(c.Link.Latency, 5*sim.Millisecond)
	return c
}

// defaultFaults returns every kind of fault except wipe.
func defaultFaults() (verbs []string) {
	for _, k := range faultKinds() {
		if verb := k.Usage.Verb(); verb != "wipe" {
			verbs = append(verbs, verb)
		}
	}
	return append(verbs, loseVerb)
}

// faultKind is the syntax and behaviour of one kind of fault.
type faultKind = harness.Row[harness.World]

// faultRows returns the directives that begin or end a fault, except lose, which no timeline carries out.
func faultRows[W harness.World]() []harness.Row[W] {
	rows := append(harness.Faults[W](), harness.Wipe[W]("NODES"))
	crash := &rows[slices.IndexFunc(rows, func(r harness.Row[W]) bool { return r.Usage.Verb() == "crash" })]
	crash.Usage = crashUsage
	crash.Text += " With " + beforeSave + " or " + afterSend + ", restarts them just before a write to the disk."
	return rows
}

// faultKinds returns the faults from which the plan of a seed is generated. Plan generation depends on their order.
// Every run needs the list, so it is shared, and must not be changed.
var faultKinds = sync.OnceValue(func() []faultKind {
	// Generated plans end their faults with for=.
	return slices.Clip(filter(faultRows[harness.World](), func(k faultKind) bool { return k.Ends == "" }))
})

// Faults lists the kinds of faults, one line of text each. Their names can be used in Config.Faults.
func Faults() []string {
	var lines []string
	for _, k := range append(faultKinds(), loseKind()) {
		lines = append(lines, k.Usage.Verb()+": "+k.Text)
	}
	return lines
}

// findFault finds the directive that begins or ends a fault.
func findFault(verb string) (faultKind, bool) {
	for _, k := range append(faultRows[harness.World](), loseKind()) {
		if k.Usage.Verb() == verb {
			return k, true
		}
	}
	return faultKind{}, false
}
