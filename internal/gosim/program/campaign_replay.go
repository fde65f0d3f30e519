package program

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"gyre/harness"
	finding "gyre/internal/finding/byline"
	"gyre/internal/parallel"
	"gyre/internal/safefile"
	"gyre/sim"
)

// Replay runs the saved findings in files as they are written, and returns the state of each, such as still failing or
// fixed. It does not search for other findings, and changes no file except to record the reason c.Accept.
//
// c.Known may name corpora of findings to compare with. A finding then counts as known if one of those has the same
// cause, and as new otherwise. Of the other fields of c only Workers and Replayed are used.
func (c *Campaign) Replay(ctx context.Context, files []string) (*Result, error) {
	c.begin()
	known, err := FindSaved(c.Known)
	if err != nil {
		return nil, fmt.Errorf("--known %w", err)
	}
	for i, path := range slices.Concat(known, files) {
		saved, err := readSaved(path, "")
		if err != nil {
			c.noteFileError(err)
			continue
		}
		if isKnown := i < len(known); isKnown {
			saved.markKnown()
			// A known file is not run if it records its cause. Otherwise only a run can tell which finding it is.
			if saved.Cause != "" {
				c.ledger.Register(saved.Saved)
				continue
			}
		}
		saved.countsAsNew = len(c.Known) > 0 && saved.Accepted == ""
		c.saved = append(c.saved, saved)
	}
	c.replaySaved(ctx)
	return c.finish(), nil
}

// isReplay reports whether Replay is running, and not Run.
func (c *Campaign) isReplay() bool { return c.Base == nil }

// replaySaved runs each saved finding and records those that still fail. For each of the others it runs similar plans,
// to decide whether the bug is fixed. That may take half of the campaign's time.
func (c *Campaign) replaySaved(ctx context.Context) {
	for _, s := range c.saved {
		c.registerSaved(s)
	}

	trials := make([]trial, len(c.saved))
	planOf := func(i int) *Plan { return c.saved[i].planToRun() }
	c.runInParallel(ctx, len(c.saved), planOf, func(i int, t trial) (more bool) {
		trials[i] = t
		c.reportReplayed("saved findings", i+1, len(c.saved))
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

// registerSaved makes a saved finding known to the campaign, so that another occurrence is not reported as a new
// finding. There are two exceptions: one that the user has yet to see, because this campaign saved it before it was
// interrupted, and one that is not fully shrunk, whose cause may still change.
func (c *Campaign) registerSaved(s *savedFinding) {
	if s.Accepted == "" && slices.Contains(c.journal.resumedFiles(), s.Path) {
		s.countsAsNew = true
	}
	c.symptoms[s.plan.Cause.Symptom] = true
	if !s.countsAsNew && !s.plan.Cause.Unshrunk {
		c.ledger.Register(s.Saved)
	}
}

func (c *Campaign) reportReplayed(what string, done, total int) {
	if c.Replayed != nil {
		c.Replayed(what, done, total)
	}
}

// planToRun returns the plan of a saved finding, or nil if it cannot run any more.
func (s *savedFinding) planToRun() *Plan {
	if !s.runnable {
		return nil
	}
	return s.plan
}

// runInParallel runs n plans in parallel, and passes their trials to take in order until that returns false. It skips
// plans that are nil.
func (c *Campaign) runInParallel(ctx context.Context, n int, plan func(i int) *Plan, take func(i int, t trial) bool) {
	if n == 0 { // to harness.Hunt, a Count of 0 means no limit
		return
	}
	// The workers call Play concurrently, and Take gets the results in order. A skipped plan gives the zero trial.
	loop := harness.Hunt[trial]{Count: uint64(n)}
	loop.Play = func(i uint64) trial {
		if p := plan(int(i)); p != nil {
			return c.try(ctx, p)
		}
		return trial{}
	}
	loop.Take = func(i uint64, t trial) bool { return t.plan == nil || take(int(i), t) }
	parallel.Run(ctx, &loop, c.Workers)
}

// reproducedBy reports whether a run shows the finding. Any failure does if the file records no cause.
func (s *savedFinding) reproducedBy(t trial) bool {
	return t.plan != nil && (t.shows(s.plan.Cause.Symptom) || s.Cause == "" && t.failed())
}

// reproduced records that a saved finding has failed again in run t, which is of its own plan or of a variant with
// another seed or timing. In a campaign it also finishes shrinking the finding, and saves a variant that fails.
func (c *Campaign) reproduced(saved *savedFinding, t trial) {
	reproducer := &Reproducer{Finding: NewFinding(t.plan, t.Outcome), File: saved.Path}
	cause := c.settleCause(saved, reproducer.Finding)
	reproducer.Stopped = cause.Unshrunk // Stopped means that shrinking has not finished.

	onlyVariantFails := t.plan != saved.plan
	// If only a variant fails, the saved file is of no use to someone who wants to see the failure.
	if onlyVariantFails && !saved.readOnly && !c.isReplay() {
		var err error
		reproducer.File, err = c.save(reproducer.Finding)
		c.noteFileError(err)
	}
	occurrence := occurrenceOf(reproducer, cause)
	// The variant has no file, so no command reproduces it. Show its timeline instead.
	if onlyVariantFails && reproducer.File == saved.Path {
		occurrence.Command = ""
		c.notef("%s passes, but fails with this timeline:\n%s", saved.Path, t.plan.Timeline())
	}

	// Enter the failure in the ledger of findings, as a new one or as the recurrence of a saved one.
	saved.Cause = cause.String()
	if saved.countsAsNew {
		c.ledger.Observe(occurrence)
	} else {
		c.ledger.Reproduced(saved.Saved, occurrence)
	}
	c.noteOccurrence(cause, reproducer)
}

// settleCause returns the cause of a saved finding that has failed again as f. A cause identifies a finding by its
// symptom and the faults that it needs, which shrinking finds out. So if the file was saved before shrinking was done,
// a campaign first finishes that.
func (c *Campaign) settleCause(saved *savedFinding, f *Finding) Cause {
	cause := saved.plan.Cause
	switch {
	case cause.Unshrunk && !c.isReplay():
		c.finishShrinking(saved, f)
		return f.Cause()
	case cause.Symptom == "": // the file names no cause
		return f.Cause()
	}
	return cause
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

// verifyFix decides whether a saved finding, whose own run t did not show it, is fixed, stale or still failing. A
// change in the programs shifts their timing and their random choices, so the same faults may just miss the bug.
// Therefore variants with the same faults at other times and with other seeds are run, too.
func (c *Campaign) verifyFix(ctx context.Context, saved *savedFinding, t trial) {
	if c.hasOccurred(saved.Cause) {
		return // another file has shown the same finding
	}
	if cannotRun := t.err != nil && !t.canceled() && !t.hitLimit(); cannotRun {
		c.noteFileError(fmt.Errorf("%s: %w", saved.Path, t.err))
		return
	}
	isPlainScenario := !saved.plan.IsFinding() && !saved.plan.HasFoundName()
	if isPlainScenario && c.isReplay() {
		c.noteFileError(fmt.Errorf("%s is a scenario, and no saved finding (run it with: %s)", saved.Path,
			RunCommand(saved.Path)))
		return
	}

	// A finding is stale if its runs prove nothing, as when the scenario has changed since it was saved.
	whyStale := cmp.Or(saved.misfit, t.whyInconclusive())
	failure, passed := c.runVariants(ctx, saved)
	if failure != nil {
		c.reproduced(saved, *failure)
		return
	}

	// No variant has failed. That shows a fix only if each of them reached a verdict.
	if allPassed := passed >= neighbors; whyStale == "" && !allPassed {
		whyStale = fmt.Sprintf("only %d of the %d runs around it reached a verdict in time", passed, neighbors)
	}
	c.recordFixedOrStale(saved, whyStale)
	c.reportOthers(saved, t) // The run may have shown other violations instead.
}

// runVariants runs the variants of a saved finding's plan until one shows the finding. It returns that run or nil, and
// how many variants reached a verdict without showing it.
func (c *Campaign) runVariants(ctx context.Context, saved *savedFinding) (failure *trial, passed int) {
	if !saved.runnable {
		return nil, 0
	}
	c.runInParallel(ctx, neighbors, saved.plan.neighbor, func(i int, variant trial) bool {
		c.reportReplayed("variants of "+saved.Path+", which passes", i+1, neighbors)
		if saved.reproducedBy(variant) {
			failure = &variant
		} else if variant.err == nil && variant.Unknown() == "" {
			passed++
		}
		return failure == nil
	})
	return failure, passed
}

// recordFixedOrStale records that no run has shown a saved finding. It is fixed if whyStale is empty, and otherwise
// stale: for that reason, the runs prove nothing.
func (c *Campaign) recordFixedOrStale(saved *savedFinding, whyStale string) {
	// The ledger, which tracks the state of each finding, takes Passed for fixed and Diverged for stale.
	result := finding.Passed
	if whyStale != "" {
		result = finding.Diverged
		c.notef("%s: %s", saved.Path, whyStale)
	}
	saved.Cause = cmp.Or(saved.Cause, "the failure saved in "+filepath.Base(saved.Path))
	c.ledger.NotReproduced(saved.Saved, saved.plan.ScenarioName(), result)
	c.result.Reproducers[finding.ID(saved.Cause)] = &Reproducer{
		Finding: &Finding{Plan: saved.plan}, Cause: saved.Cause, File: saved.Path,
	}
}

// reportOthers deals with the violations that the run of a saved finding has shown in place of its own. A campaign
// shrinks and saves them. A replay only lists them.
func (c *Campaign) reportOthers(saved *savedFinding, t trial) {
	if t.plan == nil { // it was not run
		return
	}
	if !c.isReplay() {
		c.triage(t, nil) // nil says that the plan was not generated from a seed.
		return
	}
	for _, v := range t.violations() {
		if c.symptoms[v.symptom] { // some finding has this symptom already
			continue
		}
		// Describe the run as if v were its only violation. Stopped marks the finding as not shrunk.
		outcome := *t.Outcome
		outcome.Violation = v
		reproducer := &Reproducer{Finding: &Finding{Outcome: &outcome, Plan: t.plan, Stopped: true}}
		occurrence := occurrenceOf(reproducer, reproducer.Finding.Cause())
		occurrence.Command = RunCommand(saved.Path)
		c.ledger.Observe(occurrence)
		c.noteOccurrence(reproducer.Finding.Cause(), reproducer)
	}
}

// whyInconclusive returns why a run in which a saved finding did not occur is no proof that the bug is fixed, or "" if
// it is.
func (t trial) whyInconclusive() string {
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

// neighbor returns the i-th variant of p, for testing whether a bug is fixed or merely missed. All variants have the
// faults of p in the same order. For an even i the faults are shifted in time, by between milliseconds and seconds. For
// an odd i the variant has another seed and, except in the first few, shifted faults as well.
func (p *Plan) neighbor(i int) *Plan {
	if p.HasCluster() {
		return p.clusterNeighbor(i)
	}
	const (
		unshifted  = 8 // below this i, a variant with another seed keeps the times of its faults
		maxShift   = 8 * sim.Second
		magnitudes = 12 // the limit of the shift halves with every second variant, and starts over after so many values
	)
	variant, rng := p.clone(), (p.Seed + sim.Seed(i)).Stream("neighbor")
	reseeded := i%2 == 1 || len(p.Steps) == 0 // without faults there is nothing to shift
	if reseeded {
		variant.Seed += sim.Seed(i + 1)
	}
	if reseeded && i < unshifted {
		return variant
	}

	shiftSteps(&rng, variant.Steps, maxShift>>(i/2%magnitudes))
	// If a fault has left the period in which the scenario allows it, change only the seed.
	if p.hasOnlyAllowedFaults() && !variant.hasOnlyAllowedFaults() {
		variant.Steps, variant.Seed = p.Steps, p.Seed+sim.Seed(i+1)
	}
	return variant
}

// shiftSteps moves all steps together by a random time of up to limit, in either direction, and delays each by up to a
// quarter of limit more. It moves them by whole milliseconds, and keeps their order.
func shiftSteps(rng *sim.Stream, steps []harness.Directive, limit sim.Duration) {
	shift, previous := rng.Between(0, 2*limit)-limit, sim.Time(0)
	for k := range steps {
		d := &steps[k]
		offset := shift + rng.Between(0, limit/4)
		offset = offset / sim.Millisecond * sim.Millisecond
		d.At = max(previous, d.At.Add(offset))
		previous = d.At
	}
}
