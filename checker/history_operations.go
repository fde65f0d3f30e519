package checker

import (
	"math"
	"slices"

	"github.com/anishathalye/porcupine"

	"gyre/internal/usermodel"
	"gyre/sim"
)

// Operations returns the requests as operations for porcupine. Each Input is a [Request], and each Output its Result.
// Times are in half microseconds. The operations of a ClientId are those of one router, and do not overlap.
//
// A request that has succeeded, or was answered with "not-found", returns with its answer. Any other may take effect at
// any later time, so its operation never returns, and each of those doubles porcupine's search. But Terminators shows
// what has taken effect, and each change of a row has one writer. So such a request is an operation only if it is
// needed to explain a change, because no successful one was under way. If several could have made the change, one of
// them stands for all.
func (h *History) Operations() []porcupine.Operation {
	operations, isWriter := []porcupine.Operation{}, h.writers()
	clients := porcupineClients{byRouter: map[string][]porcupineClient{}}
	for i, r := range h.Requests {
		// Porcupine takes operations that touch for concurrent, but a router often sends a request at the instant of an
		// answer, so answers come first.
		op := porcupine.Operation{Input: r, Output: r.Result, Call: 2*int64(r.Sent) + 1, Return: math.MaxInt64}
		if r.hasKnownOutcome() {
			op.Return = max(2*int64(r.Answered), op.Call)
		} else if !isWriter[i] {
			continue
		}
		op.ClientId = clients.assign(r.Router, &op)
		operations = append(operations, op)
	}
	return operations
}

// Linearizable reports whether [History.Operations] are linearizable in the model m. Call it in place of
// porcupine.CheckOperations: if a function of m panics, so does Linearizable, which fails only the check that calls it.
func (h *History) Linearizable(m porcupine.Model) bool {
	isLegal, err := usermodel.Check(m, h.Operations())
	if err != nil {
		panic(err)
	}
	return isLegal
}

// ByTerminator divides the result of [History.Operations] by terminator. Use it as the Partition of a model whose rule
// concerns one terminator at a time, or porcupine must try every order of the requests for different ones.
func ByTerminator(operations []porcupine.Operation) [][]porcupine.Operation {
	var parts [][]porcupine.Operation
	partOf := map[string]int{}
	for _, op := range operations {
		id := op.Input.(Request).Terminator
		if _, ok := partOf[id]; !ok {
			partOf[id], parts = len(parts), append(parts, nil)
		}
		parts[partOf[id]] = append(parts[partOf[id]], op)
	}
	return parts
}

func (r *Request) hasKnownOutcome() bool { return r.Result == ResultOK || r.Result == ResultNotFound }

// writers reports for each request whether it explains the create or delete of a row.
func (h *History) writers() []bool {
	type write struct{ op, terminator string }
	unused := map[write][]int{} // indexes of Requests
	for i, r := range h.Requests {
		if r.Result != ResultNotFound {
			w := write{r.Op, r.Terminator}
			unused[w] = append(unused[w], i)
		}
	}
	isWriter := make([]bool, len(h.Requests))
	explain := func(w write, at sim.Time) {
		if k := h.likeliestWriter(unused[w], at); k >= 0 {
			isWriter[unused[w][k]] = true
			unused[w] = slices.Delete(unused[w], k, k+1)
		}
	}
	for _, t := range h.Terminators {
		explain(write{OpCreate, t.ID}, t.Created)
		if t.DeletedBy == ByRouter {
			explain(write{OpDelete, t.ID}, t.Deleted)
		}
	}
	return isWriter
}

// likeliestWriter returns the position in candidates of the request that best explains a change of a row, or -1. That
// is a successful one that was under way, or else the last one that was under way, or else the last that has failed.
func (h *History) likeliestWriter(candidates []int, changed sim.Time) int {
	underWay, failed := -1, -1
	for k, i := range candidates {
		switch r := &h.Requests[i]; {
		case r.Sent > changed:
		case r.Answered >= changed && r.Result == ResultOK:
			return k
		case r.Answered >= changed:
			underWay = k
		case r.Result != ResultOK:
			failed = k
		}
	}
	if underWay >= 0 {
		return underWay
	}
	return failed
}

// porcupineClients hands out porcupine's client IDs. A router needs several if its operations overlap.
type porcupineClients struct {
	byRouter map[string][]porcupineClient
	count    int
}

type porcupineClient struct {
	id        int
	busyUntil int64
}

// assign returns the first client of a router that is free when op is called, or else a new one.
func (c *porcupineClients) assign(router string, op *porcupine.Operation) int {
	clients := c.byRouter[router]
	i := slices.IndexFunc(clients, func(x porcupineClient) bool { return x.busyUntil < op.Call })
	if i < 0 {
		i, clients = len(clients), append(clients, porcupineClient{id: c.count})
		c.byRouter[router] = clients
		c.count++
	}
	clients[i].busyUntil = op.Return
	return clients[i].id
}
