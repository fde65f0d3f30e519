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

// history is what the programs say about their operations on a key-value store. A program prints "call get KEY" or
// "call put KEY VALUE" before an operation, and "return VALUE" or "return" after it. An operation without a return may
// have taken effect or not.
type history struct {
	operations []operation
	open       map[*process]int // by client: the operation that has not returned, plus one
	tangled    string           // the first client that has printed a return without a call
}

type operation struct {
	client    *process
	host      string
	put       bool
	key       string
	value     string // written, or read
	call, end sim.Time
}

// stepsMax bounds the judge's work, so that a verdict does not depend on the machine.
const stepsMax = 5_000_000

// printed takes a line of output.
func (h *history) printed(host string, client *process, at sim.Time, line string) {
	words := strings.Fields(line)
	switch {
	case len(words) == 3 && words[0] == "call" && words[1] == "get",
		len(words) >= 4 && words[0] == "call" && words[1] == "put":
		o := operation{client: client, host: host, put: words[1] == "put", key: words[2], call: at, end: sim.Never}
		if o.put {
			o.value = strings.Join(words[3:], " ")
		}
		h.operations = append(h.operations, o)
		h.open[client] = len(h.operations)
	case len(words) > 0 && words[0] == "return" && h.open[client] > 0:
		o := &h.operations[h.open[client]-1]
		o.end = at
		if !o.put {
			o.value = strings.Join(words[1:], " ")
		}
		h.open[client] = 0
	case len(words) > 0 && words[0] == "return":
		if _, calls := h.open[client]; calls {
			h.tangled = cmp.Or(h.tangled, host)
		}
	}
}

// explains judges the history. It blames nobody if it cannot tell which call an answer belongs to.
func (w *world) explains(e Expectation) {
	const format = "call get KEY or call put KEY VALUE"
	h := &w.history
	switch wrong, decided := h.judge(); {
	case len(h.operations) == 0:
		w.o.Unjudged = append(w.o.Unjudged, e.String()+": nobody printed "+format)
	case wrong == nil:
		w.o.Undecided = !decided
	case h.tangled != "" && !w.plan.former():
		w.o.Tangled = h.tangled + " printed a return that belongs to no call\n" +
			"A client has one operation at a time: " + format + "."
	default:
		w.violate(e.String(), wrong.host, wrong.String(), lines(contradiction(h.operations, wrong))...)
		w.o.Violation.At = wrong.end
	}
}

// judge looks for the first answer that no order of the operations explains. It returns nil if there is none. decided
// is false if the judge gave up.
func (h *history) judge() (wrong *operation, decided bool) {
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
			legal, sure := linearizable(all, returned[n].end, stepsMax)
			decided = decided && sure
			return !legal
		})
		if n < len(returned) && (wrong == nil || returned[n].end < wrong.end) {
			wrong = &returned[n]
		}
	}
	return wrong, decided
}

// linearizable reports whether some order explains all answers up to a time. It is not sure if it needs too many steps.
func linearizable(all []operation, until sim.Time, left int) (legal, sure bool) {
	read := map[string]bool{}
	for _, o := range all {
		if !o.put && o.end <= until {
			read[o.value] = true
		}
	}
	var history []porcupine.Operation
	for i, o := range all {
		known := o.end <= until
		if o.call > until || !known && (!o.put || !read[o.value]) { // it changes nothing that was seen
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
			left--
			if left < 0 {
				return false, state
			}
			if o.put {
				return true, o.value
			}
			return o.value == state, state
		},
	}, history)
	return legal || left < 0, left >= 0
}

func (o *operation) String() string {
	return fmt.Sprintf("get %s, called at %s, returned %q: no order of the operations explains that", o.key, o.call,
		o.value)
}
