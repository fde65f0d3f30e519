package corpus

import (
	"gyre/checker/verdict"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/play"
)

// Witness makes the entries for the violations of one run, which was played without Options.Set. It plays the run in
// full once at most, and traces each moment once.
type Witness struct {
	*play.Outcome
	traces map[moment][]string
}

// NewWitness returns the witness of an outcome.
func NewWitness(o *play.Outcome) *Witness { return &Witness{new(*o), map[moment][]string{}} }

// Finding returns a complete entry, with its trace.
func (w *Witness) Finding(b verdict.Bucket, found string) (*corpusfile.Entry, error) {
	e, err := corpusfile.New(w.Outcome, b, found)
	if err != nil {
		return nil, err
	}
	m := momentOf(w.Outcome, b.Property)
	if w.traces[m] == nil {
		if w.traces[m], w.Digest, err = Trace(w.Outcome, b.Property, play.Options{}); err != nil {
			return nil, err
		}
	}
	e.Trace, e.Digest = w.traces[m], w.Digest
	return e, nil
}

// Finding returns the entry for one violation of a run: see Witness.
func Finding(o *play.Outcome, b verdict.Bucket, found string) (*corpusfile.Entry, error) {
	return NewWitness(o).Finding(b, found)
}
