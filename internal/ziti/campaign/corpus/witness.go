package corpus

import (
	"sync"

	"gyre/checker/verdict"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/play"
)

// A Witness builds the corpus entries for the violations of one run, which must not have used Options.Set. It
// repeats the full run at most once and caches trace excerpts. Finding is safe for concurrent use.
type Witness struct {
	*play.Outcome
	mu     sync.Mutex
	traces map[traceAnchor][]string
}

// NewWitness returns the witness of an outcome.
func NewWitness(o *play.Outcome) *Witness {
	return &Witness{Outcome: new(*o), traces: map[traceAnchor][]string{}}
}

// Finding returns the corpus entry that saves the run's violation of kind b, with an excerpt of the trace and the
// digest (hash of all events) of the full run. Excerpts are cached, because each takes a rerun. provenance says
// how the violation was found.
func (w *Witness) Finding(b verdict.Bucket, provenance string) (*corpusfile.Entry, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	e, err := corpusfile.New(w.Outcome, b, provenance)
	if err != nil {
		return nil, err
	}
	// Before a violation of linearizability is saved, a second checker (porcupine) must not contradict it.
	if b.Property == play.Linearizable {
		if fault := w.CrossCheck().Fault; fault != nil {
			return nil, *fault
		}
	}
	// The anchor says which part of the trace to show. Properties with the same anchor share an excerpt.
	anchor := anchorFor(w.Outcome, b.Property)
	if w.traces[anchor] == nil {
		if w.traces[anchor], w.Digest, err = Trace(w.Outcome, b.Property, play.Options{}); err != nil {
			return nil, err
		}
	}
	e.Trace, e.Digest = w.traces[anchor], w.Digest
	return e, nil
}

// Finding returns the entry for one violation of a run: see Witness.
func Finding(o *play.Outcome, b verdict.Bucket, found string) (*corpusfile.Entry, error) {
	return NewWitness(o).Finding(b, found)
}
