package simtest_test

import (
	"context"
	"testing"

	"github.com/anishathalye/porcupine"

	"gyre/sim"
	"gyre/simtest"
)

func TestHistoriesAreCheckedAgainstTheirModels(t *testing.T) {
	type history = *simtest.History
	sum := simtest.Porcupine(porcupine.Model{
		Init: func() any { return 0 },
		Step: func(state, input, output any) (bool, any) {
			next := state.(int) + input.(int)
			return output == nil || output == next, next
		},
	})
	echo := simtest.Porcupine(porcupine.Model{
		Init: func() any { return 0 },
		StepContext: func(ctx context.Context, state, input, output any) (bool, any) {
			return ctx.Err() == nil && input == output, state
		},
	})
	kv, register := simtest.Map(), simtest.Register()
	for name, c := range map[string]struct {
		model  simtest.Model
		record func(h history)
		want   string
	}{
		"lost write": {register, func(h history) { h.Call("a", "put", 1).Return(nil); h.Call("b", "get").Return(0) }, `a  put register "1"`},
		"other key":  {kv, func(h history) { h.Call("a", "put", "x", 1).Return(nil); h.Call("b", "get", "y").Return(0) }, ""},
		"unfinished write": {register, func(h history) {
			h.Call("a", "put", "x  y")
			h.Call("a", "get").Return(nil)
			h.Call("a", "get").Return([]byte("x  y"))
		}, ""},
		"aborted write":     {register, func(h history) { h.Call("a", "put", 1).Abort(); h.Call("b", "get").Return(1) }, "never written"},
		"two swaps":         {register, func(h history) { h.Call("a", "cas", 0, 1).Return(true); h.Call("b", "cas", 0, 2).Return(true) }, "lost update"},
		"unknown operation": {kv, func(h history) { h.Call("a", "scan") }, `unknown operation "scan"`},
		"key of a register": {register, func(h history) { h.Call("a", "put", "x", 1) }, "wrong operands"},
		"own model":         {sum, func(h history) { h.Call("a", 1); h.Call("b", 2); h.Call("c", 4).Return(6) }, ""},
		"own model, violated": {sum, func(h history) {
			h.Call("a", 1).Return(1)
			h.Call("b", 2).Return(5)
			h.Call("c", 1).Return(6)
		}, "explains 2 -> 5 of b"},
		"StepContext":           {echo, func(h history) { h.Call("a", 1).Return(1) }, ""},
		"StepContext, violated": {echo, func(h history) { h.Call("a", 1).Return(2) }, "explains 1 -> 2"},
		"own model panics":      {sum, func(h history) { h.Call("a", "one").Return(1) }, "Step of the model panicked"},
	} {
		expectFinding(t, name, replay(t, simtest.Config{}, "", func(b *simtest.Bed[word]) {
			h := b.Linearizable(c.model)
			b.At(sim.Time(sim.Second), "clients", func() { c.record(h) })
		}), c.want)
	}
}

func TestEachFunctionOfAModelMayPanic(t *testing.T) {
	for want, change := range map[string]func(m *porcupine.Model){
		"Init of the model panicked: no":  func(m *porcupine.Model) { m.Init = func() any { panic("no") } },
		"Hash of the model panicked: no":  func(m *porcupine.Model) { m.Hash = func(any) uint64 { panic("no") } },
		"Equal of the model panicked: no": func(m *porcupine.Model) { m.Equal = func(any, any) bool { panic("no") } },
		"comparing uncomparable type":     func(m *porcupine.Model) { m.Init = func() any { return []int{} } },
		"Step of the model panicked: no": func(m *porcupine.Model) { // It is called in place of Step.
			m.StepContext = func(context.Context, any, any, any) (bool, any) { panic("no") }
		},
		"panic: in Partition": func(m *porcupine.Model) {
			m.Partition = func([]porcupine.Operation) [][]porcupine.Operation { panic("in Partition") }
		},
		"panic: in Describe": func(m *porcupine.Model) { m.DescribeOperation = func(any, any) string { panic("in Describe") } },
	} {
		m := porcupine.Model{Init: func() any { return 0 }, Step: func(state, input, _ any) (bool, any) { return input == 1, state }}
		change(&m)
		expectFinding(t, want, replay(t, simtest.Config{}, "", func(b *simtest.Bed[word]) {
			h := b.Linearizable(simtest.Porcupine(m))
			b.At(sim.Time(sim.Second), "clients", func() {
				first := h.Call("a", 1)
				h.Call("b", 1).Return(0)
				first.Return(0)
				h.Call("c", 2).Return(0)
			})
		}), want)
	}
}

func TestViolatedHistoryNamesTheDecidingFault(t *testing.T) {
	got := replay(t, simtest.Config{}, "2s crash a for=1s\n3s skew a by=1s for=1s", func(b *simtest.Bed[word]) {
		h := b.Linearizable(simtest.Register())
		id := b.AddProcess("a", func(p *simtest.Process[word]) {
			var value word
			p.Receive = func(_ sim.NodeID, m word) { value = m; h.Call("a", "put", m).Return(nil) }
			p.Every(sim.Second, func() { h.Call("a", "get").Return(value) })
		})
		b.At(0, "write", func() { b.Command(id, "v") })
	})
	expectFinding(t, "crash", got, "deciding fault: 2s crash a for=1s (the failure does not occur without it)\nat 4s,")
}

func TestHistoryWithoutResultsDoesNotPass(t *testing.T) {
	goTest(t, func(tb testing.TB) {
		simtest.Test(tb, simtest.Config{Dir: t.TempDir(), Seeds: 2}, func(b *simtest.Bed[word]) {
			b.Linearizable(simtest.Register()).Call("a", "get")
		})
	}).expect(t, true, "no read returned in any run")
}
