package intest

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"

	"gyre/internal/campaign"
	"gyre/internal/campaign/viatest"
	"gyre/internal/cli"
	"gyre/internal/explain/handover"
	"gyre/internal/finding"
	"gyre/internal/redact"
)

// This file serves the gyre command, if that has started the test.

// A Recorder is a Subject that can hand a failing run over to the gyre command.
type Recorder[C any] interface {
	// Record runs a failure that has been explained again, and returns its events.
	Record(f *campaign.Failure[C]) *handover.Run
}

// OnlyReplays reports whether the user has asked for the replay of certain files, and for no search.
func (o *Options) OnlyReplays() bool {
	return o.ReplayOnly != "" || o.Request != nil && o.Request.ReplayOnly
}

// ShrinkBudget returns the number of runs for shrinking a failure, given the number that the test has configured.
func (o *Options) ShrinkBudget(configured int) int {
	if o.Request == nil {
		return configured
	}
	return cmp.Or(o.Request.Budget, configured)
}

// namedFiles returns the files that the user has asked this campaign to replay. Those of a request are the ones in its
// directory, and the ones that name its test and lie in the directory of no test.
func (o *Options) namedFiles() (paths []string) {
	if o.ReplayOnly != "" {
		paths = append(paths, o.ReplayOnly)
	}
	if o.Request == nil {
		return paths
	}
	for _, f := range o.Request.Files {
		rel, err := filepath.Rel(o.Root, f.Path)
		isBelowRoot := err == nil && filepath.IsLocal(rel)
		if finding.SameFile(filepath.Dir(f.Path), o.Dir) || redact.IsTest(f.Test, o.Test) && !isBelowRoot {
			paths = append(paths, f.Path)
		}
	}
	return paths
}

// Replay has the failure of a file shrunk again if the request asks for that.
func (s *testSubject[C]) Replay(ctx context.Context, saved C) campaign.Result[C] {
	r := s.Subject.Replay(ctx, saved)
	if s.Request != nil && s.Request.Shrink {
		for _, f := range r.Failures {
			f.Outdated = true
		}
	}
	return r
}

// answer returns what the gyre command needs of a campaign that has ended with r and err.
func (c Campaign[C]) answer(found []*campaign.Failure[C], r *campaign.Report[C], err error) *viatest.Answer {
	s := c.subject
	a := &viatest.Answer{
		Test: s.Test, Outcome: r.Outcome(), Findings: r.Findings, Problems: r.Problems, Taken: s.namedFiles(),
		Stale: map[string]string{},
	}
	if !s.OnlyReplays() {
		a.Totals, a.Seeds = s.Totals(), s.SeedsRun()
	}
	if err != nil {
		a.Outcome = cli.Worse(a.Outcome, cli.BadUsage)
	}
	for _, err := range append(slices.Clone(r.SaveErrors), r.AcceptErr, err) {
		if err != nil {
			a.Errors = append(a.Errors, err.Error())
		}
	}
	for _, f := range r.Findings {
		if f.State == finding.Stale {
			a.Stale[f.ID] = r.Gone[f.ID].Why
		}
	}
	for _, f := range found {
		a.Failures = append(a.Failures, s.describeForRequest(f))
	}
	return a
}

func (s *testSubject[C]) describeForRequest(f *campaign.Failure[C]) viatest.Failure {
	failure := viatest.Failure{
		FindingID: f.Finding.ID, File: f.File, Replayed: f.Saving == campaign.Replayed,
		Details: s.Details(f), Scenario: s.Scenario(f), Text: f.UnsavedText,
	}
	if old, err := finding.Read(f.File); err == nil && failure.Replayed && s.Request.Shrink {
		failure.Text, _ = s.Encode(f, campaign.File{Path: f.File, Record: old.Record, Old: old.Text}) // It never fails.
		failure.Text = finding.MaskComments(failure.Text)
	}
	if recorder, ok := s.Subject.(Recorder[C]); ok && failure.Replayed && s.Request.Record {
		failure.Run = recorder.Record(f)
	}
	return failure
}

// sendAnswer answers the request, if there is one. It returns a message if that fails.
func (c Campaign[C]) sendAnswer(found []*campaign.Failure[C], r *campaign.Report[C], err error) []Message {
	if c.subject.Request == nil {
		return nil
	}
	if err := c.subject.Request.Send(c.answerName, c.answer(found, r, err)); err != nil {
		return []Message{{Text: "answering the gyre command: " + err.Error(), Fails: true}}
	}
	return nil
}
