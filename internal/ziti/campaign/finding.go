package campaign

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"gyre/checker/verdict"
	"gyre/internal/safefile"
	"gyre/internal/ziti/corpus"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/scenarios/shrink"
)

// handle takes one bucket that a run violates. If the bucket is new, the plan is saved and shrunk.
func (r *runner) handle(ctx context.Context, w work, run *corpus.Witness, b verdict.Bucket) error {
	o := run.Outcome
	if r.known[b] && r.mine[b] == nil && r.config.Resume {
		if err := r.savedBefore(w, b); err != nil {
			return err
		}
	}
	if r.known[b] || r.mine[b] != nil {
		return nil
	}
	f := &Finding{Bucket: b, Seed: w.seed, Plan: w.plan, Drawn: len(w.plan.Steps), Text: text(o, b)}
	r.mine[b] = f
	r.result.Findings = append(r.result.Findings, f)
	if r.config.StopFirst {
		r.closed = true
	}
	f.Diagram = Diagram(o, b.Property)
	var unsaved error
	if r.corpus != nil {
		unsaved = r.save(f, run)
	}
	r.finish(ctx, f, o.Algorithm, r.config.Shrink >= 0 && unsaved == nil) // what could not be saved is reported as it is
	return unsaved
}

// finish shrinks a finding as soon as a worker is free, and reports it.
func (r *runner) finish(ctx context.Context, f *Finding, a model.Algorithm, smaller bool) {
	var err error
	r.hunt.After(func() {
		if smaller {
			err = r.shrink(ctx, f, a)
		}
	}, func() {
		r.wrong = errors.Join(r.wrong, err)
		r.report(f)
	})
}

// report tells of a finding that is as small as it gets, or gone.
func (r *runner) report(f *Finding) {
	if r.corpus != nil && f.File != "" && (f.Shrunk || f.Gone) {
		r.wrong = errors.Join(r.wrong, r.corpus.tell(f))
	}
	if r.config.Found != nil {
		r.config.Found(f)
	}
}

// notShrunk ends the field Found of an entry until its plan is fully shrunk. It is for people: the journal has a field.
const notShrunk = "not shrunk"

// text returns what the checker says about a bucket.
func text(o *play.Outcome, b verdict.Bucket) string {
	if o.Fault != nil {
		return fmt.Sprintf("at step %d: %s", o.Events, o.Fault.Text)
	}
	v := o.Report.Verdict(b.Property)
	return v.Text
}

// save writes a finding to a new file.
func (r *runner) save(f *Finding, run *corpus.Witness) error {
	e, err := run.Finding(f.Bucket, r.found(f, notShrunk))
	if err != nil {
		return fmt.Errorf("seed %s: %w", f.Seed, err)
	}
	if f.File, _, err = corpus.Save(r.corpus.dir, e, cmp.Or(f.Bucket.Class, f.Bucket.Rung)); err != nil {
		return err
	}
	f.Entry = e
	return r.corpus.tell(f)
}

// Diagram draws the dispute of a spin in Mermaid. It returns an empty text for other violations, and if the dispute is
// unknown.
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

// found returns the text of the field Found: by what, when and how the finding was found.
func (r *runner) found(f *Finding, how string) string {
	return fmt.Sprintf("%s, %s, seed %s, %s", foundBy, r.config.Strategy, f.Seed, how)
}

// shrink shrinks the plan of a finding and replaces its file.
func (r *runner) shrink(ctx context.Context, f *Finding, a model.Algorithm) error {
	if ctx.Err() != nil {
		return nil
	}
	options := play.Options{Algorithm: a, Events: r.config.Events}
	quick := options
	quick.Lean, quick.Hush = true, true
	small, stats, err := shrink.Plan(f.Plan, shrink.Options{
		Options: quick, Bucket: f.Bucket, Budget: r.config.Shrink, Holds: r.config.Holds,
		Stop: func() bool { return ctx.Err() != nil },
	})
	if err != nil { // this plan stays as it is, and the others are shrunk all the same
		r.note("seed %s: it is not shrunk: %v", f.Seed, err)
		f.Shrunk = true
		return nil
	}
	f.Shrunk = stats.Complete || ctx.Err() == nil // there is nothing left to try, or the budget is used up
	if stats.Kept == 0 && !f.Shrunk {
		return nil
	}
	f.Plan = small
	if r.corpus == nil {
		return nil
	}
	out, err := r.config.play(small, options)
	if err != nil {
		return fmt.Errorf("seed %s: %w", f.Seed, err)
	}
	how := fmt.Sprintf("shrunk from %d directives to %d", f.Drawn, len(small.Steps))
	if !f.Shrunk {
		how = fmt.Sprintf("%d of %d directives left, %s", len(small.Steps), f.Drawn, notShrunk)
	}
	e, err := corpus.Finding(out, f.Bucket, r.found(f, how))
	if err != nil {
		return fmt.Errorf("seed %s: %w", f.Seed, err)
	}
	if err := safefile.Replace(f.File, e.String()); err != nil {
		return err // the old file is unchanged
	}
	f.Entry, f.Diagram = e, Diagram(out, f.Bucket.Property)
	return nil
}
