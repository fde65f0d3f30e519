// Package drift tells a recording whose run has changed from one whose verdict has.
//
// Almost any edit of the model changes the times of many events, and a bug that depends on them may then need another
// seed. That is drift, which one command can accept. A recording has lost its verdict only if no nearby seed has it.
package drift

import (
	"errors"
	"fmt"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/display"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/play"
	"gyre/sim"
)

// NearbySeeds is the number of further seeds that may have the verdict of a run. Shrinking leaves a scenario that only
// just fails, so that many recordings show their bugs with few seeds.
const NearbySeeds = 64

// A Drift is a recording whose run has changed, and whose verdict has not.
type Drift struct {
	recorded *corpusfile.Entry
	own      *corpusfile.Replayed // the run with the recorded seed
	failing  *corpusfile.Replayed // the first run with the recorded verdict, which may be the same
}

// Check replays a recording. It returns nil if the run is the recorded one. An error says how
// the verdict has changed.
func Check(e *corpusfile.Entry) (*Drift, error) {
	options := play.Options{Lean: true} // The lean raft makes the same runs as etcd's, and is faster.
	own, err := e.Replay(options)
	switch {
	case err != nil:
		return nil, err
	case own.Fault != nil && e.Property != verdict.Fault:
		return nil, errors.New(own.Why)
	case own.Digest == e.Digest && len(own.Skipped) > 0:
		return nil, fmt.Errorf("a directive was not carried out: %s", own.Skipped[0])
	case own.Digest == e.Digest && len(e.Drift(own)) == 0 && own.Violated:
		return nil, nil
	case own.Digest == e.Digest:
		return nil, fmt.Errorf("its run is the same, so the checker has changed: %s", describe(e, own))
	}
	d := &Drift{recorded: e, own: own, failing: own}
	for n := sim.Seed(1); !HasVerdictOf(e, d.failing); n++ {
		if n > NearbySeeds {
			return nil, fmt.Errorf("%s. None of the next %d seeds has the recorded verdict either", describe(e, own), n-1)
		}
		nearby := *e
		nearby.Plan = e.Plan.Clone()
		nearby.Plan.Seed += n
		if d.failing, err = nearby.Replay(options); err != nil {
			return nil, err
		}
	}
	return d, nil
}

// HasVerdictOf reports whether a replay has carried out every directive, and shows the bug of the recording e.
func HasVerdictOf(e *corpusfile.Entry, r *corpusfile.Replayed) bool {
	return r.Violated && r.Now == e.Bucket() && len(r.Skipped) == 0
}

func describe(e *corpusfile.Entry, r *corpusfile.Replayed) string {
	how := func(b verdict.Bucket) string { return strings.TrimSpace(display.Evidence(b.Rung) + " " + b.Class) }
	now := "it is not: " + r.Why
	if r.Violated {
		now = "it is violated in another way (" + how(r.Now) + ")"
	}
	return fmt.Sprintf("%s was violated (%s), and now %s", e.Property, how(e.Bucket()), now)
}

// HasMoved reports whether only another seed than the recorded one has the verdict.
func (d *Drift) HasMoved() bool { return d.failing != d.own }

// FirstDifference returns where the run with the recorded seed departs from the recorded excerpt of its trace.
func (d *Drift) FirstDifference() (corpus.Difference, error) {
	return corpus.FirstDifference(d.recorded.Trace, d.own.Outcome)
}

// Accepted returns the recording with the run that has its verdict now.
func (d *Drift) Accepted() (*corpusfile.Entry, error) {
	e := *d.recorded
	e.Plan, e.Seed = d.failing.Plan, d.failing.Plan.Seed.String()
	err := e.Accept(d.failing)
	if err == nil {
		e.Trace, _, err = corpus.Trace(d.failing.Outcome, e.Property, play.Options{})
	}
	return &e, err
}
