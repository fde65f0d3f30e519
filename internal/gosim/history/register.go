package history

import (
	"fmt"
	"slices"
	"strings"

	"github.com/anishathalye/porcupine"

	"gyre/sim"
)

// A registerOp is an operation on a register. A delete is a put of the empty value, which every register has at first.
type registerOp struct {
	*Op
	written  string // by put, append and cas
	expected string // what a get returned, or what a cas compares with
	refused  bool   // a cas answered that the value was another
}

// parseRegisterOp extracts the value that an operation on a register writes, and the value that it expects to find. It
// returns an error if the result is not one that such an operation can have.
func parseRegisterOp(o *Op) (*registerOp, error) {
	r := &registerOp{Op: o}
	unquote := func(word string) string {
		if word == `""` {
			return ""
		}
		return word
	}
	switch o.Verb {
	case verbGet:
		r.expected = o.Result
	case verbPut:
		// The result of a put is ignored.
		r.written = strings.Join(o.Args[1:], " ")
	case verbCAS:
		r.expected, r.written = unquote(o.Args[1]), unquote(o.Args[2])
		r.refused = o.Result == "fail" || o.Result == "false"
		if swapped := o.Result == "ok" || o.Result == "true"; o.Status == Completed && !swapped && !r.refused {
			return nil, o.resultError("return ok, or return fail if the value was not " + o.Args[1])
		}
	default: // append, or delete, which writes the empty value
		r.written = strings.Join(o.Args[1:], " ")
		return r, o.checkAcknowledgment()
	}
	return r, nil
}

// writes reports whether the operation may change the register.
func (o *registerOp) writes() bool { return o.Verb != verbGet && !o.refused }

// overwrites reports whether the operation's effect is independent of the register's value.
func (o *registerOp) overwrites() bool { return o.Verb == verbPut || o.Verb == verbDelete }

// observes reports whether the operation depends on the register having the value o.expected.
func (o *registerOp) observes() bool { return o.Verb == verbGet || o.Verb == verbCAS }

// checkRegisters checks that the operations on each key are linearizable. Linearizability is compositional, so keys are
// independent.
func checkRegisters(_ *Checker, ops []*Op) (Result, error) {
	var result Result
	observed := false
	for _, ofKey := range groupByKey(ops) {
		var parsed []*registerOp
		for _, o := range ofKey {
			r, err := parseRegisterOp(o)
			if err != nil {
				return Result{}, err
			}
			// Aborted operations and unanswered reads have no effect and show nothing.
			if o.Status == Completed || o.Status == Unanswered && r.writes() {
				parsed = append(parsed, r)
			}
			observed = observed || o.Status == Completed && r.observes()
		}
		v, decided := newRegister(parsed).check(windowSize)
		result.add(v)
		if !decided {
			result.Unknown = fmt.Sprintf("too many operations on %s overlap or are unanswered to check linearizability "+
				"(use more keys, and write unique values)", ofKey[0].Args[0])
		}
	}
	if result.Violation != nil {
		result.Unknown = ""
	}
	if !observed {
		result.Omitted = "only writes completed, and writes alone are always linearizable"
	}
	return result, nil
}

// A registerState is the value of a register in the search.
type registerState struct {
	kind  stateKind
	value string // only of an exactValue
}

type stateKind uint8

const (
	exactValue stateKind = iota
	anyValue             // the search began in the middle of the history
	// unseenValue stands for all values that no operation observes, even after further appends. Without it the search
	// would try every order of concurrent appends.
	unseenValue
)

// A step is an operation as the search applies it. An optional one may or may not take effect, and its result is
// ignored.
type step struct {
	*registerOp
	optional bool
}

// apply is the sequential specification of a register. It returns the state after operation o in state s, and whether
// the result that o returned is possible in s. In a state of kind anyValue the value is unknown, so that every result
// is possible.
func (r *register) apply(s registerState, o step) (next registerState, possible bool) {
	equal := s.kind == exactValue && s.value == o.expected
	switch {
	case o.overwrites():
		return r.stateOf(o.written), true
	case o.Verb == verbAppend && s.kind == exactValue:
		return r.stateOf(s.value + o.written), true
	case o.Verb == verbAppend: // an unknown value stays unknown
		return s, true
	case o.Verb == verbGet:
		return registerState{value: o.expected}, equal || s.kind == anyValue
	case o.refused: // a cas that found another value
		return s, !equal
	case o.optional && !equal: // a cas that need not have succeeded
		return s, true
	}
	// What remains is a cas that succeeded.
	return r.stateOf(o.written), equal || s.kind == anyValue
}

func (r *register) stateOf(value string) registerState {
	if !r.observed.include(value) {
		return registerState{kind: unseenValue}
	}
	return registerState{value: value}
}

// observations are the values that some operations observe.
type observations struct {
	sorted  []string
	appends bool // the register has appends, so a value can also be observed as the beginning of another
}

func observationsOf(ops []*registerOp, appends bool) observations {
	var values []string
	for _, o := range ops {
		if o.observes() {
			values = append(values, o.expected)
		}
	}
	slices.Sort(values)
	return observations{slices.Compact(values), appends}
}

func (v observations) include(value string) bool {
	i, found := slices.BinarySearch(v.sorted, value)
	return found || v.appends && i < len(v.sorted) && strings.HasPrefix(v.sorted[i], value)
}

// mayShow reports whether one of the values may show the effect of a write.
func (v observations) mayShow(write *registerOp) bool {
	if write.Verb == verbAppend {
		return slices.ContainsFunc(v.sorted, func(value string) bool { return strings.Contains(value, write.written) })
	}
	return v.include(write.written)
}

// A window is a part of a register's history, as it was known at the line until. Operations that are not entirely
// between the lines from and until are optional.
type window struct {
	ops         []*registerOp
	from, until int
	initial     registerState
}

func (w *window) isOptional(o *registerOp) bool {
	return o.Status != Completed || o.Call.Line < w.from || o.Return.Line > w.until
}

// relevantOps returns the operations that overlap the window, except for optional ones that change nothing.
func (w *window) relevantOps() []*registerOp {
	return slices.DeleteFunc(slices.Clone(w.ops), func(o *registerOp) bool {
		return o.Call.Line > w.until || o.Return.Line < w.from || w.isOptional(o) && !o.writes()
	})
}

// linearize searches for a linearization of a window, which is a part of a register's history.
//
// A write is optional if it may not have taken effect within the window. Each such write doubles the search. Most are
// never observed, and then all that they can explain is why a compare-and-swap (cas) was refused. So linearize tries
// two cheaper searches before it uses all operations.
func (r *register) linearize(w window) ([]step, porcupine.CheckResult) {
	all := w.relevantOps()

	// First leave out the optional writes that nobody observed. If the rest can be linearized, so can the whole.
	withoutUnseen, firstUnseenCall := r.dropUnseenWrites(w, all)
	order, result := r.search(w, withoutUnseen)
	if result != porcupine.Illegal {
		return order, result
	}

	// Next, also leave out the refusals that those writes could explain. If the rest is illegal, so is the whole.
	withoutRefusals := slices.DeleteFunc(slices.Clone(withoutUnseen), func(o *registerOp) bool {
		return o.refused && o.Return.Line > firstUnseenCall
	})
	if len(withoutRefusals) == len(withoutUnseen) { // there are none, so the search above has decided
		return order, result
	}
	if _, result := r.search(w, withoutRefusals); result == porcupine.Illegal {
		return nil, result
	}
	return r.search(w, all)
}

// dropUnseenWrites returns ops, the operations of w, without the optional writes whose values none of them observes. It
// also returns the line of the earliest call among those writes, or Never.Line if there is none.
func (r *register) dropUnseenWrites(w window, ops []*registerOp) (kept []*registerOp, firstCall int) {
	observed := observationsOf(ops, r.observed.appends)
	firstCall = Never.Line
	for _, o := range ops {
		if w.isOptional(o) && !observed.mayShow(o) {
			firstCall = min(firstCall, o.Call.Line)
		} else {
			kept = append(kept, o)
		}
	}
	return kept, firstCall
}

// maxSearchSteps bounds one search in steps instead of time, so that the verdict does not depend on the machine.
const maxSearchSteps = 5_000_000

// search runs the linearizability checker Porcupine on ops, starting from the initial state of window w. It returns a
// linearization if there is one. The result is Unknown if the budget of steps runs out.
func (r *register) search(w window, ops []*registerOp) ([]step, porcupine.CheckResult) {
	if len(ops) == 0 {
		return nil, porcupine.Ok
	}
	input := w.porcupineOperations(ops)

	// A searchState carries the steps that led to it, which is cheaper than asking Porcupine for them.
	type searchState struct {
		registerState
		last     *step
		previous *searchState
	}
	var latest *searchState

	// r.steps counts the work of all searches. This one may add maxSearchSteps to it, up to a total of r.maxSteps.
	limit := min(r.steps+maxSearchSteps, r.maxSteps)
	// Porcupine copies a bit for each operation at each step, so a step of a long search counts as several.
	const opsPerExtraStep = 512
	cost := 1 + len(ops)/opsPerExtraStep

	legal := porcupine.CheckOperations(porcupine.Model{
		Init:  func() any { return &searchState{registerState: w.initial} },
		Equal: func(a, b any) bool { return a.(*searchState).registerState == b.(*searchState).registerState },
		Hash:  func(s any) uint64 { return sim.HashString(s.(*searchState).value) },
		Step: func(state, input, _ any) (bool, any) {
			before, o := state.(*searchState), input.(*step)
			r.steps += cost
			after, possible := r.apply(before.registerState, *o)
			if !possible || r.steps > limit { // refusing every step makes Porcupine give up
				return false, before
			}
			latest = &searchState{after, o, before}
			return true, latest
		},
	}, input)
	switch {
	case !legal && r.steps > limit:
		return nil, porcupine.Unknown
	case !legal:
		return nil, porcupine.Illegal
	}

	// The last state that Porcupine reached is the end of the linearization.
	var order []step
	for s := latest; s.last != nil; s = s.previous {
		order = append(order, *s.last)
	}
	slices.Reverse(order)
	return order, porcupine.Ok
}

// porcupineOperations converts ops to Porcupine's form. The input of each is a *step, and its times are line numbers.
func (w *window) porcupineOperations(ops []*registerOp) []porcupine.Operation {
	steps, converted := make([]step, len(ops)), make([]porcupine.Operation, len(ops))
	for i, o := range ops {
		steps[i] = step{o, w.isOptional(o)}
		converted[i] = porcupine.Operation{Input: &steps[i], Call: int64(o.Call.Line), Return: int64(o.Return.Line)}
		// An operation that never returns can come last, which is the same as having no effect.
		if steps[i].optional {
			converted[i].Return = int64(Never.Line)
		}
	}
	return converted
}
