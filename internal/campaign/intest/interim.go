package intest

import (
	"os"
	"slices"

	"gyre/internal/campaign"
	"gyre/internal/campaign/viatest"
	"gyre/internal/cli"
	"gyre/internal/finding"
)

// An interim keeps the gyre command informed of the failures that a campaign has seen. Ctrl-C ends the test binary at
// once, so that only what has been sent before can be reported.
type interim[C any] struct {
	Campaign[C]
	seen []seenFailure[C]
}

// A seenFailure is a copy of what is known about a failure. Workers may go on changing the failure itself.
type seenFailure[C any] struct {
	of      *campaign.Failure[C]
	finding finding.Finding
	failure viatest.Failure
}

// onFound makes the campaign pass each finding to found. If there is a request, it also sends an unfinished answer
// whenever a failure has been saved or investigated.
func (c Campaign[C]) onFound(found func(*campaign.Failure[C])) {
	c.driver.Found = found
	if c.subject.Request == nil {
		return
	}
	in, saved := &interim[C]{Campaign: c}, c.driver.Saved
	c.driver.Found = func(f *campaign.Failure[C]) {
		found(f)
		in.send(f, f.Finding, c.subject.Details(f))
	}
	c.driver.Saved = func(f *campaign.Failure[C]) error {
		state := c.driver.Judge(f.Occurrence)
		in.send(f, state, cli.Printable(state.Title())+"\n")
		if saved == nil {
			return nil
		}
		return saved(f)
	}
}

// send sends an answer that has f as well as the earlier failures, except for those whose drafts have been removed.
func (in *interim[C]) send(f *campaign.Failure[C], state finding.Finding, details string) {
	if f.File != "" && !slices.Contains(state.Files, f.File) {
		state.Files = append([]string{f.File}, state.Files...)
	}
	in.seen = slices.DeleteFunc(in.seen, func(old seenFailure[C]) bool {
		_, err := os.Stat(old.failure.File)
		return old.of == f || old.finding.ID == state.ID || old.failure.File != "" && err != nil
	})
	in.seen = append(in.seen, seenFailure[C]{f, state, viatest.Failure{
		FindingID: state.ID, File: f.File, Replayed: f.Saving == campaign.Replayed, Details: details, Text: f.UnsavedText,
	}})
	a := &viatest.Answer{Test: in.subject.Test, Outcome: cli.Interrupted, Unfinished: true}
	for _, s := range in.seen {
		a.Findings, a.Failures = append(a.Findings, s.finding), append(a.Failures, s.failure)
	}
	if finding.AnyFails(a.Findings) {
		a.Outcome = cli.Violated
	}
	_ = in.subject.Request.Send(in.answerName, a) // The last answer reports the error.
}
