package program

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"sort"
	"strings"

	"github.com/anishathalye/porcupine"

	"gyre/sim"
)

// history records the operations that clients report on a key-value store, for linearizability checking. A client
// prints "call get KEY" or "call put KEY VALUE" before an operation, and "return VALUE" or "return" after it. An
// operation without a return may or may not have taken effect.
type history struct {
	operations      []operation
	open            map[*process]int // by client: the operation that has not returned, plus one
	unmatchedReturn string           // the first client that printed a return without a pending call
}

type operation struct {
	client    *process
	host      string
	put       bool
	key       string
	value     string // written, or read
	call, end sim.Time
}

// maxCheckerSteps bounds the linearizability checker in steps instead of time, so that the verdict does not depend
// on the machine.
const maxCheckerSteps = 5_000_000

// parseLine adds a "call" line of a client to the history, or completes the client's pending operation with a
// "return" line. Other output is ignored.
func (h *history) parseLine(host string, client *process, at sim.Time, line string) {
	words := strings.Fields(line)
	switch {
	case len(words) == 3 && words[0] == "call" && words[1] == "get",
		len(words) >= 4 && words[0] == "call" && words[1] == "put":
		o := operation{client: client, host: host, put: words[1] == "put", key: words[2], call: at, end: sim.Never}
		if o.put {
			o.value = strings.Join(words[3:], " ")
		}
		h.operations = append(h.operations, o)
		// h.open holds the index of the client's pending operation plus one, so that 0 means none.
		h.open[client] = len(h.operations)
	case len(words) > 0 && words[0] == "return" && h.open[client] > 0:
		o := &h.operations[h.open[client]-1]
		o.end = at
		if !o.put {
			o.value = strings.Join(words[1:], " ")
		}
		h.open[client] = 0
	case len(words) > 0 && words[0] == "return":
		// A stray "return" matters only from a program that has printed a call before.
		if _, calls := h.open[client]; calls {
			h.unmatchedReturn = cmp.Or(h.unmatchedReturn, host)
		}
	}
}

// checkLinearizable evaluates "expect linearizable" at the end of a run. It reports no violation if calls and
// returns could not be matched, since the history may then be wrong and not the store.
func (w *world) checkLinearizable(e Expectation) {
	const format = "call get KEY or call put KEY VALUE"
	h := &w.history
	switch bad, decided := h.firstViolation(); {
	case len(h.operations) == 0:
		w.outcome.Unjudged = append(w.outcome.Unjudged, e.String()+": not checked: no client printed "+format)
	case bad == nil:
		w.outcome.Undecided = !decided
	// Scenarios saved by an earlier release (legacy) keep their violation, so that they still reproduce.
	case h.unmatchedReturn != "" && !w.plan.legacy():
		w.outcome.Tangled = h.unmatchedReturn + " printed a return with no call pending\n" +
			"A client must run one operation at a time: " + format + "."
	default:
		w.violate(e.String(), bad.host, bad.String(), formatOperations(minimalCounterexample(h.operations, bad))...)
		w.outcome.Violation.At = bad.end
	}
}

// firstViolation returns the earliest-returning operation that makes the history non-linearizable, or nil if there
// is none. Keys are checked independently, each by binary search over prefixes of its history. decided is false if
// the checker ran out of steps.
func (h *history) firstViolation() (bad *operation, decided bool) {
	byKey := map[string][]operation{}
	for _, o := range h.operations {
		byKey[o.key] = append(byKey[o.key], o)
	}
	decided = true
	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		all := byKey[key]
		returned := slices.DeleteFunc(slices.Clone(all), func(o operation) bool { return o.end == sim.Never })
		slices.SortStableFunc(returned, func(a, b operation) int { return cmp.Compare(a.end, b.end) })
		n := sort.Search(len(returned), func(n int) bool { // the shortest history that is wrong ends with answer n
			legal, sure := linearizable(all, returned[n].end, maxCheckerSteps)
			decided = decided && sure
			return !legal
		})
		if n < len(returned) && (bad == nil || returned[n].end < bad.end) {
			bad = &returned[n]
		}
	}
	return bad, decided
}

// linearizable checks the operations on one register, as seen at time until, with Porcupine. Writes that are still
// pending then may take effect at any later time. If the check needs more than budget steps, it returns legal true
// and sure false.
func linearizable(all []operation, until sim.Time, budget int) (legal, sure bool) {
	read := map[string]bool{}
	for _, o := range all {
		if !o.put && o.end <= until {
			read[o.value] = true
		}
	}
	var history []porcupine.Operation
	for i, o := range all {
		known := o.end <= until
		if o.call > until || !known && (!o.put || !read[o.value]) { // it cannot affect any observed result
			continue
		}
		end := int64(o.end)
		if !known {
			end = math.MaxInt64
		}
		history = append(history, porcupine.Operation{ClientId: i, Input: o, Call: int64(o.call), Return: end})
	}
	legal = porcupine.CheckOperations(porcupine.Model{
		Init: func() any { return "" },
		Step: func(state, input, _ any) (bool, any) {
			o := input.(operation)
			budget--
			if budget < 0 {
				return false, state
			}
			if o.put {
				return true, o.value
			}
			return o.value == state, state
		},
	}, history)
	return legal || budget < 0, budget >= 0
}

func (o *operation) String() string {
	return fmt.Sprintf("get %s, called at %s, returned %q: the history is not linearizable", o.key, o.call,
		o.value)
}
