package replay

import (
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/safefile"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/play"
)

// compareWithRecording sets r.Status by comparing a replay with the saved failure e, and adds lines that explain
// any difference. A file has drifted if it still fails but details have changed; its last line is then the hint to
// use --update.
func (r *File) compareWithRecording(e *corpusfile.Entry, replayed *corpusfile.Replayed) {
	drift := e.Drift(replayed)
	switch {
	case replayed.Fault != nil && e.Property != verdict.Fault:
		r.Status = Faulty
		r.addText("event %d: %s", replayed.Events, replayed.Fault.Text)
	case !replayed.Violated && replayed.Limit != nil:
		r.Status = Unknown
		r.addText("%s", replayed.Limit.Error())
	case !replayed.Violated:
		r.Status = Lost
		r.addText("%s was violated (%s), now: %s", e.Property,
			strings.TrimSpace(display.Evidence(e.Rung)+" "+e.Class), replayed.Why)
		r.addText("%s", explainLostViolation(e, replayed))
		r.reportFirstDifference(e, replayed)
	case len(drift) > 0:
		r.Status = Drifted
		for _, d := range drift {
			r.addText("%s", d)
		}
		r.reportFirstDifference(e, replayed)
		others := slices.DeleteFunc(replayed.Outcome.Violated(), func(name string) bool { return name == e.Property })
		if len(others) > 0 { // An updated file stands for these too, and has no record of them.
			r.addText("the run also violates %s; not checked: whether that is new", strings.Join(others, ", "))
		}
		r.addText("accept it with: gyre replay --update %s", cli.Quote(r.File))
	default:
		r.Status = AsRecorded
	}
}

// allowForFixes lets the findings of a recording with Gyre's own fixes decide, if its run has changed. A violation that
// has become another one still needs a review, or the file would stand for it unseen.
func (r *File) allowForFixes(replayed *corpusfile.Replayed) {
	isSameViolation := r.Status == Drifted && replayed.Now == r.Entry.Bucket()
	if r.changed && corpus.HasOwnFixes(r.Entry) && (isSameViolation || r.Status == Lost) {
		r.followsFixes, r.Text = true, r.Text[:len(replayed.NotCarriedOut())]
		r.addText("its run has changed, which is allowed: it has Gyre's fixes in their present form")
	}
}

// explainLostViolation says why a recorded violation may no longer occur. If the digest is unchanged, the checker
// has regressed. Otherwise the model or the scenario has changed.
func explainLostViolation(e *corpusfile.Entry, now *corpusfile.Replayed) string {
	if now.Digest == e.Digest {
		return "the run is the same as when the file was saved, so Gyre has lost a known failure: find out why before " +
			"you delete the file"
	}
	return "the run has changed since the file was saved: the model of " + e.Label() + " was corrected, or the " +
		"scenario was edited (if you did neither, find out why before you delete the file)"
}

// reportFirstDifference reports where the replay first departs from the recorded lines of the trace.
func (r *File) reportFirstDifference(e *corpusfile.Entry, replayed *corpusfile.Replayed) {
	switch d, err := corpus.FirstDifference(e.Trace, replayed.Outcome); {
	case err != nil:
		r.addText("%v", err)
	case d.Lines() != nil:
		r.addText("the first difference among the recorded events:\n  %s", strings.Join(d.Lines(), "\n  "))
	case replayed.Digest != e.Digest:
		r.addText("the run has all the recorded events, and differs elsewhere")
	}
}

// updateFile rewrites a saved failure whose details have changed with the result of its replay. It leaves the file
// alone if e.Accept rejects that result, for example because the evidence is weaker.
func (r *File) updateFile(e *corpusfile.Entry, replayed *corpusfile.Replayed) {
	before := corpus.Record(e)
	if err := e.Accept(replayed); err != nil {
		r.addText("not accepted: %v", err)
		return
	}
	if before.Accepted != "" { // The acceptance must not follow the file to another bucket.
		corpus.SetCause(e, before.Cause.String())
	}
	r.Text = r.Text[:max(0, len(r.Text)-1)] // Drop the last line of the explanation, which advises to use --update.

	// Accept has updated e, apart from its excerpt of the trace.
	var err error
	e.Trace, _, err = corpus.Trace(replayed.Outcome, e.Property, play.Options{})
	if err == nil {
		err = safefile.Replace(r.File, e.String())
	}
	if err != nil {
		r.Status = Unwritten
		r.addText("--update: %v", err)
		return
	}
	r.Status = Updated
}

// replayStale handles a corpus file whose scenario has a directive that is no longer valid. It runs the directives
// before that one, and reports whether they still violate the property.
func (r *File) replayStale(old *corpusfile.StaleError) (violated bool) {
	e := old.Entry
	r.copyHeader(e)
	r.Status = Stale
	r.addText("%v", old.Err)
	if e.Plan == nil {
		r.addText("no part of the scenario can be run")
		return false
	}
	r.addText("%d of %s still apply, those before it", old.Applied, cli.Plural(old.Of, "directive"))
	replayed, err := e.Replay(play.Options{})
	switch {
	case err != nil:
		r.addText("they cannot be run: %v", err)
	case replayed.Violated:
		r.addText("they violate %s anyway (%s): %s", e.Property, display.Evidence(replayed.Now.Rung), replayed.Why)
	default:
		r.addText("their result is: %s %s", e.Property, replayed.Why)
	}
	return err == nil && replayed.Violated
}
