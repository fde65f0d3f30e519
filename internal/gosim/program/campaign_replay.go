package program

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"gyre/harness"
	"gyre/internal/finding"
	"gyre/internal/parallel"
	"gyre/internal/safefile"
	"gyre/sim"
)

// Replay runs saved findings as they are written and returns their states, without searching for others. It changes no
// file, except to record c.Accept. If c.Known is set, a finding is known if those corpora have its cause, and new
// otherwise. Of the other fields only Workers is used.
func (c *Campaign) Replay(ctx context.Context, files []string) (*Result, error) {
	c.begin()
	known, err := FindSaved(c.Known)
	if err != nil {
		return nil, fmt.Errorf("--known %w", err)
	}
	for i, path := range slices.Concat(known, files) {
		s, err := readSaved(path, "")
		if err != nil {
			c.noteFileError(err)
			continue
		}
		if i < len(known) {
			s.markKnown()
			if s.Cause != "" { // otherwise only a run can tell which finding this is
				c.ledger.Register(s.Saved)
				continue
			}
		}
		s.countsAsNew = len(c.Known) > 0 && s.Accepted == ""
		c.saved = append(c.saved, s)
	}
	c.replaySaved(ctx)
	return c.finish(), nil
}

// isReplay reports whether Replay is running, and not Run.
func (c *Campaign) isReplay() bool { return c.Base == nil }

// replaySaved runs each saved finding, and then searches around those that passed. That search may take half of the
// campaign's time.
func (c *Campaign) replaySaved(ctx context.Context) {
	for _, s := range c.saved {
		s.countsAsNew = s.countsAsNew || s.Accepted == "" && slices.Contains(c.journal.resumedFiles(), s.Path)
		c.symptoms[s.plan.Cause.Symptom] = true
		if !s.countsAsNew && !s.plan.Cause.Unshrunk {
			c.ledger.Register(s.Saved)
		}
	}
	trials := make([]trial, len(c.saved))
	c.inOrder(ctx, len(c.saved), func(i int) *Plan { return c.saved[i].planToRun() }, func(i int, t trial) bool {
		trials[i] = t
		return true
	})
	for i, s := range c.saved {
		if s.reproducedBy(trials[i]) {
			c.reproduced(s, trials[i])
		}
	}
	ctx, cancel := withLimit(ctx, c.For/2)
	defer cancel()
	for i, s := range c.saved {
		if !s.reproducedBy(trials[i]) {
			c.verifyFix(ctx, s, trials[i])
		}
	}
}

// planToRun returns the plan of a saved finding, or nil if it cannot run any more.
func (s *savedFinding) planToRun() *Plan {
	if !s.runnable {
		return nil
	}
	return s.plan
}

// inOrder runs n plans in parallel, and passes their trials to take in order until that returns false. It skips plans
// that are nil.
func (c *Campaign) inOrder(ctx context.Context, n int, plan func(i int) *Plan, take func(i int, t trial) bool) {
	if n == 0 { // a Hunt takes that for no limit
		return
	}
	h := harness.Hunt[trial]{Count: uint64(n)}
	h.Play = func(i uint64) trial {
		if p := plan(int(i)); p != nil {
			return c.try(ctx, p)
		}
		return trial{}
	}
	h.Take = func(i uint64, t trial) bool { return t.plan == nil || take(int(i), t) }
	parallel.Run(ctx, &h, c.Workers)
}

// reproducedBy reports whether a run shows the finding. Any failure does if the file records no cause.
func (s *savedFinding) reproducedBy(t trial) bool {
	return t.plan != nil && (t.shows(s.plan.Cause.Symptom) || s.Cause == "" && t.failed())
}

// reproduced tells the ledger that the run t of a saved finding, or of a plan near it, has failed again.
func (c *Campaign) reproduced(s *savedFinding, t trial) {
	r := &Reproducer{Finding: NewFinding(t.plan, t.Outcome), File: s.Path}
	cause := s.plan.Cause
	if cause.Unshrunk && !c.isReplay() {
		c.finishShrinking(s, r.Finding)
		cause = r.Finding.Cause()
	} else if cause.Symptom == "" {
		cause = r.Finding.Cause()
	}
	r.Stopped = cause.Unshrunk
	// The file itself passes, so it would be no use to someone who wants to see the failure.
	if t.plan != s.plan && !s.readOnly && !c.isReplay() {
		var err error
		r.File, err = c.save(r.Finding)
		c.noteFileError(err)
	}
	o := occurrenceOf(r, cause)
	if t.plan != s.plan && r.File == s.Path {
		o.Command = ""
		c.notef("%s passes, but fails with this timeline:\n%s", s.Path, t.plan.Timeline())
	}
	s.Cause = cause.String()
	if s.countsAsNew {
		c.ledger.Observe(o)
	} else {
		c.ledger.Reproduced(s.Saved, o)
	}
	c.noteOccurrence(cause, r)
}

// finishShrinking continues to shrink a finding that was saved before that was done, and updates its file.
func (c *Campaign) finishShrinking(s *savedFinding, f *Finding) {
	if s.readOnly {
		c.reduceInto(f, "")
		return
	}
	c.reduceInto(f, s.Path)
	c.noteFileError(safefile.Replace(s.Path, f.TextAt(s.Path)))
}

// neighbors is the number of plans around a saved finding that must pass before it is called fixed.
const neighbors = 24

// verifyFix decides the state of a saved finding whose own run t did not show it. A change in the programs shifts their
// timing and their random choices, so the same faults may now just miss the bug. Therefore plans with the same faults
// at other times and with other seeds are run, too.
func (c *Campaign) verifyFix(ctx context.Context, s *savedFinding, t trial) {
	if f, _ := c.ledger.Lookup(s.Cause); f.State != "" && f.State.Occurred() {
		return // another file has shown the same finding
	}
	if t.err != nil && !t.canceled() && !t.hitLimit() {
		c.noteFileError(fmt.Errorf("%s: %w", s.Path, t.err))
		return
	}
	if !s.plan.IsFinding() && !s.plan.HasFoundName() && c.isReplay() {
		c.noteFileError(fmt.Errorf("%s is a scenario, and no saved finding (run it with: %s)", s.Path, RunCommand(s.Path)))
		return
	}
	doubt, passed := cmp.Or(s.misfit, t.doubt()), 0
	var failure *trial
	if s.runnable {
		c.inOrder(ctx, neighbors, s.plan.neighbor, func(_ int, near trial) bool {
			if s.reproducedBy(near) {
				failure = &near
			} else if near.err == nil && near.Unknown() == "" {
				passed++
			}
			return failure == nil
		})
	}
	if failure != nil {
		c.reproduced(s, *failure)
		return
	}
	if doubt == "" && passed < neighbors {
		doubt = fmt.Sprintf("only %d of the %d runs around it reached a verdict in time", passed, neighbors)
	}
	result := finding.Passed
	if doubt != "" {
		result = finding.Diverged
		c.notef("%s: %s", s.Path, doubt)
	}
	s.Cause = cmp.Or(s.Cause, "the failure saved in "+filepath.Base(s.Path))
	c.ledger.NotReproduced(s.Saved, s.plan.ScenarioName(), result)
	c.result.Reproducers[finding.ID(s.Cause)] = &Reproducer{Finding: &Finding{Plan: s.plan}, Cause: s.Cause, File: s.Path}
	c.reportOthers(s, t)
}

// reportOthers deals with the violations that the run of a saved finding has shown in place of its own. A campaign
// shrinks and saves them. A replay only lists them.
func (c *Campaign) reportOthers(s *savedFinding, t trial) {
	if t.plan == nil {
		return
	}
	if !c.isReplay() {
		c.triage(t, nil)
		return
	}
	for _, v := range t.violations() {
		if c.symptoms[v.symptom] {
			continue
		}
		outcome := *t.Outcome
		outcome.Violation = v
		r := &Reproducer{Finding: &Finding{Outcome: &outcome, Plan: t.plan, Stopped: true}}
		o := occurrenceOf(r, r.Finding.Cause())
		o.Command = RunCommand(s.Path)
		c.ledger.Observe(o)
		c.noteOccurrence(r.Finding.Cause(), r)
	}
}

// doubt returns why a run without a finding's symptom does not show that the finding is gone, or "" if it does.
func (t trial) doubt() string {
	switch {
	case t.plan == nil || t.canceled():
		return "time ran out before it was replayed"
	case t.err != nil:
		return "its run has no verdict: " + t.err.Error()
	case t.Unknown() != "":
		return "its run has no verdict: " + t.Unknown()
	case len(t.Idle) > 0:
		return "a fault had no effect: " + t.Idle[0]
	case t.cutShort || slices.ContainsFunc(t.Violations, func(v *Violation) bool { return v.Property == Failed }):
		return "another failure cut its run short"
	}
	return ""
}

// neighbor returns the i-th plan around p. All have the faults of p, in the same order. Every second one has another
// seed, and in all but the first few of these the faults are shifted in time, by between milliseconds and seconds.
func (p *Plan) neighbor(i int) *Plan {
	if p.HasCluster() {
		return p.clusterNeighbor(i)
	}
	const unshifted, maxShift = 8, 8 * sim.Second
	near, rng := p.clone(), (p.Seed + sim.Seed(i)).Stream("neighbor")
	reseeded := i%2 == 1 || len(p.Steps) == 0
	if reseeded {
		near.Seed += sim.Seed(i + 1)
	}
	if reseeded && i < unshifted {
		return near
	}
	reach := maxShift >> (i / 2 % 12)
	shift, previous := rng.Between(0, 2*reach)-reach, sim.Time(0)
	for k := range near.Steps {
		d := &near.Steps[k]
		d.At = max(previous, d.At.Add((shift+rng.Between(0, reach/4))/sim.Millisecond*sim.Millisecond))
		previous = d.At
	}
	if p.keepsPromise() && !near.keepsPromise() {
		near.Steps, near.Seed = p.Steps, p.Seed+sim.Seed(i+1)
	}
	return near
}
