package replay

import (
	"context"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/safefile"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/judge"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/play"
)

// reproduce returns the replay of a recording that has its violation, or else that with its own seed.
func reproduce(ctx context.Context, e *corpusfile.Entry) (*corpusfile.Replayed, error) {
	options := play.Options{Lean: true} // The lean raft makes the same runs as etcd's, and is faster.
	own, err := e.Replay(options)
	if err != nil || own.Fault != nil || own.Violated && own.Now == e.Bucket() {
		return own, err
	}
	found := judge.Reproduce(ctx, e, play.Run)
	if found == nil {
		return own, nil
	}
	nearby := *e
	nearby.Plan = found.Plan
	return nearby.Replay(options)
}

// compareWithRecording sets r.Status by comparing the result of reproduce with the saved failure e, and adds lines that
// explain any difference.
func (r *File) compareWithRecording(e *corpusfile.Entry, replayed *corpusfile.Replayed) {
	switch {
	case replayed.Fault != nil && e.Property != verdict.Fault:
		r.Status = Faulty
		r.addText("event %d: %s", replayed.Events, replayed.Fault.Text)
	case !replayed.Violated && replayed.Limit != nil:
		r.Status = Unknown
		r.addText("%s", replayed.Limit.Error())
	case !replayed.Violated:
		r.Status, r.doubt = Unknown, judge.NotReproduced
		r.addText("%s was violated (%s), now: %s", e.Property,
			strings.TrimSpace(display.Evidence(e.Rung)+" "+e.Class), replayed.Why)
		if replayed.Digest == e.Digest {
			r.addText("the run is the same as when the file was saved, so the checks have changed, and not the model")
		}
		r.reportFirstDifference(e, replayed)
	case replayed.Now != e.Bucket():
		r.Status = Drifted
		for _, d := range e.Drift(replayed) {
			r.addText("%s", d)
		}
		r.reportFirstDifference(e, replayed)
	default:
		r.Status = AsRecorded
	}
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
	others := slices.DeleteFunc(replayed.Outcome.Violated(), func(name string) bool { return name == e.Property })
	if len(others) > 0 { // The file stands for these too, and has no record of them.
		r.addText("the run also violates %s; not checked: whether that is new", strings.Join(others, ", "))
	}
	e.Plan, e.Seed = replayed.Plan, replayed.Seed.String()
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
