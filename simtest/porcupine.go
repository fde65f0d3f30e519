package simtest

import (
	"cmp"
	"fmt"
	"slices"
	"sort"

	"github.com/anishathalye/porcupine"

	"gyre/internal/gosim/history"
	"gyre/internal/usermodel"
	"gyre/sim"
)

const (
	// maxModelSteps bounds a search in steps instead of time, so that the verdict does not depend on the machine.
	maxModelSteps = 2_000_000
	// maxListedCalls is the number of operations that the violation of a user's model lists.
	maxListedCalls = 12
)

// checkOwnModel checks the calls of a history against a user's model.
func checkOwnModel(m *porcupine.Model, calls []*Call) (result history.Result) {
	sim.Assert(m.Init != nil && (m.Step != nil || m.StepContext != nil),
		"simtest.Porcupine: the model needs Init, and Step or StepContext")
	for _, part := range partitionCalls(m, calls) {
		switch linearizeUntil(m, part, history.Never.Line-1) {
		case porcupine.Illegal:
			return history.Result{Violation: firstContradiction(m, part)}
		case porcupine.Unknown:
			result.Unknown = "too many operations overlap or are unfinished to check linearizability " +
				"(give the model a Partition function, or use fewer clients)"
		}
	}
	return result
}

// partitionCalls returns the independent parts of a history, without its aborted operations.
func partitionCalls(m *porcupine.Model, calls []*Call) (parts [][]*Call) {
	calls = filter(calls, func(c *Call) bool { return c.op.Status != history.Aborted })
	if m.Partition == nil {
		return [][]*Call{calls}
	}
	var ops []porcupine.Operation
	byLine := map[int64]*Call{}
	for _, c := range calls {
		o := porcupine.Operation{Input: c.input, Output: c.output, Call: int64(c.op.Call.Line)}
		o.Return = int64(c.op.Return.Line)
		ops, byLine[o.Call] = append(ops, o), c
	}
	for _, group := range m.Partition(ops) {
		var part []*Call
		for _, o := range group {
			part = append(part, byLine[o.Call])
		}
		if len(part) > 0 {
			parts = append(parts, part)
		}
	}
	// Partition functions commonly iterate over a map.
	slices.SortFunc(parts, func(a, b []*Call) int { return byCall(a[0], b[0]) })
	return parts
}

func byCall(a, b *Call) int { return cmp.Compare(a.op.Call.Line, b.op.Call.Line) }

// inputOf passes a call through porcupine, and prints as its input.
type inputOf struct{ call *Call }

func (in inputOf) String() string { return fmt.Sprintf("%+v", in.call.input) }

// linearizeUntil checks the history up to a line. Operations that have not returned by then need not take effect.
func linearizeUntil(m *porcupine.Model, calls []*Call, line int) porcupine.CheckResult {
	var ops []porcupine.Operation
	for _, c := range calls {
		if c.op.Call.Line <= line {
			end := min(c.op.Return.Line, line+1)
			ops = append(ops, porcupine.Operation{
				Input: inputOf{c}, Output: c.output, Call: int64(c.op.Call.Line), Return: int64(end),
			})
		}
	}
	steps, bounded := 0, porcupine.Model{Init: m.Init, Equal: m.Equal, Hash: m.Hash}
	bounded.Step = func(state, input, output any) (ok bool, next any) {
		c := input.(inputOf).call
		steps++
		if steps > maxModelSteps { // Refusing every step makes Porcupine give up.
			return false, state
		}
		ok, next = usermodel.Step(m, state, c.input, output)
		if !ok && c.op.Return.Line > line {
			return true, state
		}
		return ok, next
	}
	legal, err := usermodel.Check(bounded, ops)
	sim.Assert(err == nil, "%v", err)
	switch {
	case legal:
		return porcupine.Ok
	case steps > maxModelSteps:
		return porcupine.Unknown
	}
	return porcupine.Illegal
}

// firstContradiction finds the first return after which an illegal history has no linearization. The model does not say
// which operations conflict, so the violation lists the latest ones that had begun by then.
func firstContradiction(m *porcupine.Model, calls []*Call) *history.Violation {
	returned := filter(calls, func(c *Call) bool { return c.op.Status == history.Completed })
	slices.SortFunc(returned, func(a, b *Call) int { return cmp.Compare(a.op.Return.Line, b.op.Return.Line) })
	culprit := returned[sort.Search(len(returned)-1, func(i int) bool {
		return linearizeUntil(m, calls, returned[i].op.Return.Line) == porcupine.Illegal
	})]
	v := &history.Violation{
		Class: "impossible result", Op: &culprit.op,
		Text: "no order of the operations explains " + culprit.describe(m) + " of " + culprit.op.Client.Name,
	}
	listed := filter(calls, func(c *Call) bool { return c != culprit && c.op.Call.Line < culprit.op.Return.Line })
	if omitted := len(listed) + 1 - maxListedCalls; omitted > 0 {
		listed, v.Lines = listed[omitted:], []string{fmt.Sprintf("(%d earlier operations are not shown)", omitted)}
	}
	listed = append(listed, culprit)
	slices.SortFunc(listed, byCall)
	for _, c := range listed {
		end := "?"
		if c.op.Status == history.Completed {
			end = c.op.Return.String()
		}
		v.Lines = append(v.Lines, fmt.Sprintf("%s to %s  %s  %s", c.op.Call, end, c.op.Client.Name, c.describe(m)))
	}
	return v
}

func (c *Call) describe(m *porcupine.Model) string {
	switch {
	case c.op.Status != history.Completed:
		return fmt.Sprintf("%+v", c.input)
	case m.DescribeOperation != nil:
		return m.DescribeOperation(c.input, c.output)
	}
	return fmt.Sprintf("%+v -> %+v", c.input, c.output)
}
