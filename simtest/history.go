package simtest

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/anishathalye/porcupine"

	"gyre/internal/gosim/history"
	"gyre/internal/harness/evidence"
	"gyre/sim"
)

// linearizable is the name of the check that Bed.Linearizable adds.
const linearizable = "linearizable"

// A Model is the sequential specification of the object that the clients of a History use.
type Model struct {
	oneKey bool
	own    *porcupine.Model
}

// Map returns the model of a key-value store. It has these inputs and outputs:
//
//	"get", key            the value
//	"put", key, value     ignored
//	"append", key, value  ignored
//	"delete", key         ignored
//	"cas", key, old, new  a bool: whether it has swapped
//
// Keys and values are compared as fmt.Sprint prints them. A missing key reads as a zero value, such as "", 0 or nil.
// Unique values reveal the most, and only append and cas reveal every write that is applied twice.
func Map() Model { return Model{} }

// Register returns the model of a single value. It has the operations of Map, without their keys.
func Register() Model { return Model{oneKey: true} }

// Porcupine returns a model of your own, whose operations have one input each. For an unfinished operation, m.Step gets
// the output nil, and should accept it and apply the operation. Gyre also considers that it never took effect.
func Porcupine(m porcupine.Model) Model { return Model{own: &m} }

// A History records the operations of clients in one run. It holds up to a million.
type History struct {
	model Model
	world interface {
		Now() sim.Time
		Events() uint64
		hasCrashed() bool
	}
	calls []*Call
	ended int // this many of the first calls are known to have ended
	lines int // calls and returns, which orders those of one instant
}

// A Call is an operation in a History. Until Return or Abort is called it is unfinished: it may take effect at any
// later time, or never. So do nothing when a client gives up or crashes.
type Call struct {
	history       *History
	op            history.Op
	input, output any    // only with a Porcupine model
	event         uint64 // in which it returned
}

// Linearizable adds the check that the operations in the returned history are linearizable: each appears to take effect
// at one instant between its call and its return. The history is checked once, at the end of the run.
func (b *Bed[M]) Linearizable(model Model) *History {
	h := &History{model: model, world: b}
	b.histories = append(b.histories, h)
	return h
}

// Call records that a client begins an operation, as in h.Call("alice", "put", "x", 1). Retries are the same Call.
// A client may have several operations under way. Call panics if the model has no such input.
func (h *History) Call(client string, input ...any) *Call {
	sim.Assert(len(h.calls) < history.MaxOps, "History.Call: more than %d operations", history.MaxOps)
	c := &Call{history: h, op: history.Op{
		Client: history.Client{Name: client}, Status: history.Unanswered, Call: h.now(), Return: history.Never,
	}}
	if h.model.own != nil {
		sim.Assert(len(input) == 1, "History.Call: a Porcupine model takes one input, not %d", len(input))
		c.input = input[0]
	} else {
		c.op.Verb, c.op.Args = h.model.parse(input)
	}
	h.calls = append(h.calls, c)
	return c
}

// Finished returns an error if an operation is unfinished. It is a check for Bed.Eventually, if the clients never give
// up and begin no operations after some time.
func (h *History) Finished() error {
	for ; h.ended < len(h.calls); h.ended++ {
		if op := &h.calls[h.ended].op; op.Status == history.Unanswered {
			return errors.New("an operation of " + op.Client.Name + " is unfinished")
		}
	}
	return nil
}

func (h *History) now() history.Moment {
	h.lines++
	return history.Moment{Line: h.lines, At: h.world.Now()}
}

// valuesOf is the number of values that each operation of Map takes after its key.
var valuesOf = map[string]int{"get": 0, "delete": 0, "put": 1, "append": 1, "cas": 2}

// parse converts the input of Map or Register to an operation of package history.
func (m Model) parse(input []any) (verb string, args []string) {
	sim.Assert(len(input) > 0, "History.Call: the operation is missing after the client")
	verb, operands := textOf(input[0]), input[1:]
	values, ok := valuesOf[verb]
	sim.Assert(ok, "History.Call: unknown operation %q (have get, put, append, delete, cas)", verb)
	if m.oneKey {
		operands = append([]any{"register"}, operands...)
	}
	// Surplus zero values are allowed, so that one line can record requests of every kind.
	isSet := func(v any) bool { return valueOf(v) != "" }
	if len(operands) <= values || slices.ContainsFunc(operands[1+values:], isSet) {
		sim.Fail("History.Call: wrong operands in %v (see simtest.Map and simtest.Register)", input)
	}
	for i, v := range operands[:1+values] {
		if i == 0 || verb == "append" {
			args = append(args, textOf(v))
		} else {
			args = append(args, valueOf(v))
		}
	}
	return verb, args
}

func textOf(v any) string {
	if bytes, ok := v.([]byte); ok {
		return string(bytes)
	}
	return fmt.Sprint(v)
}

// valueOf is like textOf, but turns a zero value into that of a missing key.
func valueOf(v any) string {
	if v == nil || reflect.ValueOf(v).IsZero() {
		return ""
	}
	return textOf(v)
}

// Return records that the client has received the operation's output. It panics if the operation has ended before.
func (c *Call) Return(output any) {
	if c.history.world.hasCrashed() {
		return
	}
	c.end(history.Completed)
	switch {
	case c.history.model.own != nil:
		c.output = output
	case c.op.Verb == "get":
		c.op.Result = valueOf(output)
	case c.op.Verb == "cas":
		swapped, ok := output.(bool)
		sim.Assert(ok, "Call.Return: the output of cas is a bool, not %T", output)
		c.op.Result = fmt.Sprint(swapped)
	}
}

// Abort records that the operation has not taken effect, and never will. A timeout does not show that.
func (c *Call) Abort() {
	if !c.history.world.hasCrashed() {
		c.end(history.Aborted)
	}
}

func (c *Call) end(status history.Status) {
	sim.Assert(c.op.Status == history.Unanswered, "an operation of %s has ended twice", c.op.Client.Name)
	c.op.Status, c.op.Return, c.event = status, c.history.now(), c.history.world.Events()
}

// hasResults reports whether an operation has returned something that the model can contradict.
func (h *History) hasResults() bool {
	return slices.ContainsFunc(h.calls, func(c *Call) bool {
		return c.op.Status == history.Completed && (h.model.own != nil || c.op.Verb == "get" || c.op.Verb == "cas")
	})
}

// check returns the verdict on a history that has results.
func (h *History) check() history.Result {
	if h.model.own != nil {
		return checkOwnModel(h.model.own, h.calls)
	}
	var recorded history.History
	for _, c := range h.calls {
		recorded.Ops = append(recorded.Ops, &c.op)
	}
	model, _ := history.FindModel(linearizable)
	result, err := (&history.Checker{Model: model}).Check(&recorded)
	sim.Assert(err == nil, "%v", err)
	return result
}

// checkHistories records the violations of linearizability, at the end of a run.
func (r *runner[M]) checkHistories() {
	for _, h := range r.bed.histories {
		r.outcome.checks = append(r.outcome.checks, linearizable)
		r.outcome.histories++
		if !h.hasResults() {
			continue
		}
		r.outcome.checkedHistories++
		result := h.check()
		for _, found := range result.All() {
			revealing := h.calls[slices.IndexFunc(h.calls, func(c *Call) bool { return &c.op == found.Op })]
			v := &violation{
				property: linearizable, rung: evidence.Witness.String(), message: found.Class,
				text:       found.Class + ": " + found.Text + "\n    " + strings.Join(found.Lines, "\n    "),
				revealedIn: max(revealing.event, 1),
			}
			if !r.record(v) {
				return
			}
		}
		if result.Unknown != "" {
			r.outcome.stopWith(builtinViolation(Limit, result.Unknown))
			return
		}
	}
}
