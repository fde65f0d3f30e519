package runner

import (
	"errors"

	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/workload"
	"gyre/internal/gosim/overlay"
)

// An Input is what a run takes besides its schedule. It is empty if the seed decides that.
type Input struct {
	Calls string // what the generator of the test has made
	Rapid string // the random numbers of a property of package rapid, as the words of its fail file
}

// generator returns what makes the inputs of the test, or nil if it takes none.
func (t Test) generator() workload.Generator {
	if t.Package == nil {
		return nil
	}
	return t.Package.Generators[t.Name]
}

// IsGenerated reports whether a seed chooses the input of the test too, so that no two seeds run the same code. Each
// run then builds all its state anew, and its generator deals with what runs in one process may do to each other.
func (t Test) IsGenerated() bool { return t.generator() != nil }

// Covered says what the inputs of the test have covered, in this search or in the one that the cache has.
func (t Test) Covered() workload.Summary {
	if g := t.generator(); g != nil && t.Workload.Methods == nil && t.Workload.Type == "" {
		return g.Summary()
	}
	return t.Workload
}

// Survey is workload.Generator.Survey for a generated test.
func (w *Worker) Survey(t Test) (o diagnose.Outcome, obstacle string) {
	return t.generator().Survey(process{t, w})
}

// A process implements workload.Process.
type process struct {
	Test
	w *Worker
}

func (p process) Confirming() (done func()) { return p.w.Confirming() }

func (p process) LockDir() (unlock func()) {
	const exclusive = false
	_, unlock = p.w.Pool.LockDir(p.Package, exclusive)
	return unlock
}

func (p process) Run(input string, schedule overlay.RunConfig, args ...string) diagnose.Outcome {
	p.Input.Calls = input
	return p.w.runOnce(p.Test, schedule, args...)
}

func (p process) RunBatch(input string, from, n uint64, args ...string) (b workload.Batch) {
	p.Input.Calls = input
	b.Output, b.Err = p.w.executeBatch(p.Test, from, n, args...)
	b.OutOfTime = errors.Is(b.Err, errOutOfTime)
	for _, run := range p.w.Board.Runs() {
		b.Failed, b.LastHash = append(b.Failed, run.Failed), run.Hash
	}
	if uint64(len(b.Failed)) < n {
		b.LastHash = p.w.Board.Hash()
	}
	return b
}
