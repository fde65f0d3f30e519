package campaign

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/safefile"
	"gyre/internal/ziti/attribution"
	"gyre/internal/ziti/corpus"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/scenarios/shrink"
)

// handleViolation processes one violation of a property in a run. If no earlier violation had the same cause, it
// creates a finding, saves it to the corpus directory and queues it for shrinking. If a saved file already has the
// cause, the violation is no new finding, unless this very campaign saved that file before it was killed.
func (r *runner) handleViolation(
	ctx context.Context, seedRuns seedResult, run *corpus.Witness, v attribution.Violation,
) error {
	if r.findings[v.Cause()] != nil {
		return nil
	}
	if match, known := r.known.Lookup(v); known {
		return r.reclaimFinding(seedRuns, v, match.File)
	}
	outcome, bucket := run.Outcome, v.Bucket
	f := &Finding{Violation: v, Seed: seedRuns.seed, Plan: seedRuns.plan, Drawn: len(seedRuns.plan.Steps),
		Text: violationText(outcome, bucket), story: seedRuns.plan.Story}
	r.findings[v.Cause()] = f
	r.result.Findings = append(r.result.Findings, f)
	if r.config.StopFirst {
		r.closed = true // Ignore the results of all later seeds.
	}
	f.Diagram = Diagram(outcome, bucket.Property)
	var saveErr error
	if r.corpus != nil {
		saveErr = r.save(f, run)
	}
	// A finding that could not be saved is reported without shrinking. A negative budget turns shrinking off.
	r.queueShrink(ctx, f, outcome.Algorithm, r.config.Shrink >= 0 && saveErr == nil)
	return saveErr
}

// queueShrink shrinks a finding on the next free worker if doShrink is set, and then reports it.
func (r *runner) queueShrink(ctx context.Context, f *Finding, a model.Algorithm, doShrink bool) {
	var err error
	r.hunt.After(func() {
		if doShrink {
			err = r.shrink(ctx, f, a)
		}
	}, func() {
		r.shrinkErr = errors.Join(r.shrinkErr, err)
		r.report(f)
	})
}

// report journals the final state of a finding, fully shrunk or gone, and passes it to Config.Found.
func (r *runner) report(f *Finding) {
	if r.corpus != nil && f.File != "" && (f.Shrunk || f.Gone) {
		r.shrinkErr = errors.Join(r.shrinkErr, r.corpus.recordFinding(f))
	}
	if r.config.Found != nil {
		r.config.Found(f)
	}
}

// notShrunk ends the Found field of a corpus entry until its scenario is fully shrunk. It is meant for readers;
// the journal has its own field.
const notShrunk = "not shrunk"

// violationText returns the checker's description of the violation b, or the text of the run's internal fault.
func violationText(o *play.Outcome, b verdict.Bucket) string {
	if o.Fault != nil {
		return fmt.Sprintf("at step %d: %s", o.Events, o.Fault.Text)
	}
	v := o.Report.Verdict(b.Property)
	return v.Text
}

// save writes a finding to a new file in the corpus directory, and records that in the journal (the progress log used
// to resume). run is the run that showed the finding.
func (r *runner) save(f *Finding, run *corpus.Witness) error {
	e, err := run.Finding(f.Bucket, r.provenance(f, notShrunk))
	if err != nil {
		return fmt.Errorf("seed %s: %w", f.Seed, err)
	}
	corpus.SetCause(e, f.Cause())
	nameHint := cmp.Or(f.Labelled().Class, f.Rung) // the class of its cause, or else its kind of evidence
	if f.File, _, err = corpus.Save(r.corpus.dir, e, nameHint); err != nil {
		return err
	}
	f.Entry = e
	return r.corpus.recordFinding(f)
}

// Diagram returns a Mermaid diagram of one cycle of a spin (an endless loop that creates and deletes a terminator). It
// returns "" for other violations, and if the cycle is unknown.
func Diagram(o *play.Outcome, property string) string {
	if o.Fault != nil {
		return ""
	}
	if d := o.Report.Verdict(property).Dispute; d != nil {
		return d.Mermaid()
	}
	return ""
}

// foundBy begins the field Found of entries that campaigns have saved.
const foundBy = "gyre fuzz"

// provenance returns the Found field of a corpus entry: the command, strategy and seed, and the state of
// shrinking.
func (r *runner) provenance(f *Finding, how string) string {
	return fmt.Sprintf("%s, %s, seed %s, %s", foundBy, r.config.Strategy, f.Seed, how)
}

// shrink minimizes the scenario of a finding (a failure that fuzzing found) and atomically replaces the file in
// which the finding is saved. If ctx ends first, the progress so far is saved and f.Shrunk stays false, so that a
// resumed campaign continues the work.
func (r *runner) shrink(ctx context.Context, f *Finding, a model.Algorithm) error {
	if ctx.Err() != nil {
		return nil
	}
	options := play.Options{Algorithm: a, Events: r.config.Events}
	fastOptions := options
	// Shrinking needs many runs, so they use the lightweight raft (Lean) and skip idle heartbeats (Hush).
	fastOptions.Lean, fastOptions.Hush = true, true
	small, stats, err := shrink.Plan(f.Plan, shrink.Options{
		Options: fastOptions, Bucket: f.Bucket, Budget: r.config.Shrink, Holds: r.config.Holds,
		Keep: attribution.SameCause(f.Property, r.config.runTrial), Stop: func() bool { return ctx.Err() != nil },
	})
	if err != nil { // keep this scenario as it is; the other findings are still shrunk
		r.warnf("seed %s: shrinking failed: %v", f.Seed, err)
		f.Shrunk = true
		return nil
	}
	f.Shrunk = stats.Complete || ctx.Err() == nil // there is nothing left to try, or the budget is used up
	if interruptedWithoutProgress := stats.Kept == 0 && !f.Shrunk; interruptedWithoutProgress {
		return nil
	}
	f.Plan = small
	if r.corpus == nil {
		return nil
	}
	return r.saveShrunk(f, options)
}

// saveShrunk replaces the file of a finding whose scenario has been shrunk. The file records the result of a run, so it
// first runs the smaller scenario with options, which must not have the shortcuts that shrinking uses.
func (r *runner) saveShrunk(f *Finding, options play.Options) error {
	out, err := r.config.runPlan(f.Plan, options)
	if err != nil {
		return fmt.Errorf("seed %s: %w", f.Seed, err)
	}
	before, after := f.Drawn, len(f.Plan.Steps)
	how := fmt.Sprintf("shrunk from %d directives to %d", before, after)
	if !f.Shrunk {
		how = fmt.Sprintf("%d of %d directives left, %s", after, before, notShrunk)
	}
	e, err := corpus.Finding(out, f.Bucket, r.provenance(f, how))
	if err != nil {
		return fmt.Errorf("seed %s: %w", f.Seed, err)
	}
	e.Notes = f.notes()
	corpus.SetCause(e, f.Cause())
	if err := safefile.Replace(f.File, e.String()); err != nil {
		return err // the old file is unchanged
	}
	f.Entry, f.Diagram = e, Diagram(out, f.Bucket.Property)
	return nil
}

// notes returns the comments that people have written into the finding's file since it was saved, so that shrinking
// keeps them. These include new lines in the scenario's description (its Story).
func (f *Finding) notes() []string {
	e, err := corpus.Read(f.File)
	if err != nil {
		return nil
	}
	notes := e.Notes

	// A line that the generated description (f.story) did not have was added by hand. The first line needs no note, since
	// shrinking never drops it.
	for _, line := range e.Plan.Story[1:] {
		if !slices.Contains(f.story, line) {
			notes = append(notes, "# "+line)
		}
	}
	return notes
}
