package replay

import (
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/safefile"
	"gyre/internal/ziti/corpus"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/play"
)

// judge compares a replay with the recorded result.
func (r *File) judge(e *corpusfile.Entry, now *corpusfile.Replayed) {
	drift := e.Drift(now)
	switch {
	case now.Fault != nil && e.Property != verdict.Fault:
		r.Status = Faulty
		r.say("event %d: %s", now.Events, now.Fault.Text)
	case !now.Violated && now.Limit != nil:
		r.Status = Unknown
		r.say("%s", now.Limit.Error())
	case !now.Violated:
		r.Status = Lost
		r.say("%s was violated (%s), now: %s", e.Property, strings.TrimSpace(e.Rung+" "+e.Class), now.Why)
		r.say("%s", gone(e, now))
		r.firstDifference(e, now)
	case len(drift) > 0:
		r.Status = Drifted
		for _, d := range drift {
			r.say("%s", d)
		}
		r.firstDifference(e, now)
		r.say("accept it with: gyre replay --update %s", cli.Quote(r.File))
	default:
		r.Status = AsRecorded
	}
}

// gone says why a violation may be gone. A release changes only when its model is corrected, and then its runs change.
func gone(e *corpusfile.Entry, now *corpusfile.Replayed) string {
	if now.Digest == e.Digest {
		return "the run is the same as when the file was saved, so Gyre has lost a known failure: find out why before " +
			"you delete the file"
	}
	return "the run has changed since the file was saved: the model of " + e.Algorithm + " was corrected, or the scenario " +
		"was edited (if you did neither, find out why before you delete the file)"
}

// firstDifference prints the first line that differs from the recorded trace.
func (r *File) firstDifference(e *corpusfile.Entry, now *corpusfile.Replayed) {
	lines, _, err := corpus.Trace(now.Outcome, e.Property, play.Options{})
	if err != nil {
		r.say("%v", err)
		return
	}
	for i := range max(len(lines), len(e.Trace)) {
		was, is := "(no line)", "(no line)"
		if i < len(e.Trace) {
			was = e.Trace[i]
		}
		if i < len(lines) {
			is = lines[i]
		}
		if was != is {
			r.say("first line of the trace that differs, number %d:\n  was %s\n  is  %s", i+1, was, is)
			return
		}
	}
	if len(lines) > 0 {
		r.say("the recorded lines of the trace are the same; the runs differ elsewhere")
	}
}

// accept updates the file with the result of the replay.
func (r *File) accept(e *corpusfile.Entry, now *corpusfile.Replayed) {
	if err := e.Accept(now); err != nil {
		r.say("not accepted: %v", err)
		return
	}
	r.Text = r.Text[:max(0, len(r.Text)-1)] // the last line is the hint to update
	var err error
	if e.Trace, _, err = corpus.Trace(now.Outcome, e.Property, play.Options{}); err == nil {
		err = safefile.Replace(r.File, e.String())
	}
	if err != nil {
		r.Status = Unwritten
		r.say("--update: %v", err)
		return
	}
	r.Status = Updated
}

// replayStale plays the part of an outdated plan that can still be read.
func (r *File) replayStale(old *corpusfile.StaleError) {
	e := old.Entry
	r.about(e)
	r.Status = Stale
	r.say("%v", old.Err)
	if e.Plan == nil {
		r.say("no part of the scenario can be run")
		return
	}
	r.say("%d of %s still apply, those before it", old.Applied, cli.Plural(old.Of, "directive"))
	now, err := e.Replay(play.Options{})
	switch {
	case err != nil:
		r.say("they cannot be run: %v", err)
	case now.Violated:
		r.say("they violate %s anyway (%s): %s", e.Property, now.Now.Rung, now.Why)
	default:
		r.say("their result is: %s %s", e.Property, now.Why)
	}
}
