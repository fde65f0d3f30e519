package replay

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/explanation"
	"gyre/internal/ziti/campaign/judge"
	"gyre/model"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/play"
)

type (
	failure   = campaign.Failure[*File]
	runResult = campaign.Result[*File]
)

// A subject is a set of corpus files as package campaign sees it. Only Decode changes it.
type subject struct {
	options    Options
	files      map[string]*File       // those to replay, by path
	decoded    map[string]bool        // those of them that Decode has seen
	algorithms map[string]bool        // of these
	known      map[string]corpus.File // those of Options.Known, by path
	index      corpus.Index           // the same, by what they are about
	tester     Tester[*File]

	risen   map[string]*File    // the files of regressions to replay, by path
	fixed   []baseline.Scenario // those in which they may have risen
	damaged []campaign.Problem  // of the other files of regressions
}

// An other is a violation of another property than the one that a file records.
type other struct {
	attribution.Violation
	cause string
}

// Decode implements campaign.Subject.
func (s *subject) Decode(file *finding.Saved) (*File, error) {
	if r := s.risen[file.Path]; r != nil {
		file.Record = finding.Record{Cause: finding.Cause{Kind: r.risen.Cause()}}
		return r, nil
	}
	if s.decoded[file.Path] || s.files[file.Path] == nil { // It is one of Options.Known.
		f := s.known[file.Path]
		if !s.algorithms[f.Entry.Algorithm] || !s.index.Add(f) {
			return nil, campaign.ErrForeign
		}
		file.Record = corpus.Record(f.Entry)
		return nil, campaign.ErrNotSelected
	}
	r := s.files[file.Path]
	s.decoded[file.Path] = true
	e, err := corpus.Parse(file.Path, file.Text)
	if stale, ok := corpusfile.Stale(err); ok {
		e, r.stale = stale.Entry, stale
	} else if err != nil {
		return nil, err
	}
	r.copyHeader(e)
	file.Record, s.algorithms[e.Algorithm] = corpus.Record(e), true
	// In a plain replay a recording is known just because it has been saved, and a regression test is still failing. In
	// a comparison with Options.Known, a file that is not among those is new.
	_, isKnown := s.known[file.Path]
	isCompared := len(s.options.Known) > 0
	file.Unreported = !e.IsTest() || isCompared && !isKnown
	if !isCompared {
		file.Known = corpus.KnownBecause(e)
	}
	return r, nil
}

// Replay implements campaign.Subject.
func (s *subject) Replay(ctx context.Context, r *File) (result runResult) {
	switch {
	case r.isTest():
		return s.tester.Replay(r, r)
	case r.risen != nil:
		return s.replayRegression(r)
	}
	start := time.Now()
	if r.stale == nil {
		result = s.compare(ctx, r)
	} else if r.replayStale(r.stale) {
		s.addOwn(&result, r, attribution.Violation{Bucket: r.Bucket()})
	}
	if r.Status != Unreadable && len(result.Failures) == 0 || r.doubt != "" { // A recording is never fixed.
		result.Doubt = cmp.Or(r.doubt, "it has not run to its end")
	}
	// In a comparison with known files, only the state of a finding that has drifted matters.
	if r.Status != Drifted || len(s.options.Known) == 0 {
		r.Problem = r.problem()
	}
	result.Halt = s.options.Stop == campaign.StopAtFailure && r.Problem != nil && r.Problem.Outcome != cli.BadUsage
	r.Wall = time.Since(start)
	return result
}

// compare runs the scenario of a file, and compares the result with the recorded one.
func (s *subject) compare(ctx context.Context, r *File) (result runResult) {
	e := r.Entry
	run, err := reproduce(ctx, e)
	if err != nil {
		r.Status = Unreadable
		r.addText("%v", err)
		return runResult{Doubt: "it cannot be run"}
	}
	r.Seed = run.Seed.String()
	r.Digest, r.Events, r.VirtualMS = fmt.Sprintf("%016x", run.Digest), run.Events, run.Virtual.Milliseconds()
	for _, skipped := range run.NotCarriedOut() {
		r.addText("not carried out: %s", skipped)
	}
	r.compareWithRecording(e, run)
	r.Diagram, r.Explanation = explanation.Diagram(run.Outcome, e.Property), explanation.Of(run.Outcome, e.Property)
	r.changed = run.Digest != e.Digest
	if s.options.Update && (r.Status == Drifted || r.Status == AsRecorded && r.changed) {
		r.updateFile(e, run)
	}
	if run.Violated {
		s.addOwn(&result, r, s.attribute(r, run.Outcome))
	}
	if r.changed && s.looksForOthers(r, run.Algorithm) {
		isEffect := func(v attribution.Violation) bool {
			return run.Violated && slices.Contains(append(corpus.Effects(e), judge.WeakerForms(e.Property)...), v.Property)
		}
		s.addOthers(&result, r, run.Outcome, slices.DeleteFunc(otherViolations(run.Outcome, e.Property), isEffect))
	}
	return result
}

// looksForOthers reports whether the further violations in a changed run of a recording are failures of their own. A
// file stands for the whole run that was saved, but has no record of what else that violated. So they count only with
// Gyre's own fixes or in a comparison with known files, and not beside the recorded violation of an old release.
func (s *subject) looksForOthers(r *File, a model.Algorithm) bool {
	isCompared := len(s.options.Known) > 0
	switch {
	case r.Status == Faulty || r.Status == Updated:
		return false
	case judge.IsRecorded(a):
		return isCompared && r.Status != AsRecorded
	}
	return isCompared || corpus.HasOwnFixes(r.Entry)
}

// attribute returns the violation of the file's property in a run that has it.
func (s *subject) attribute(r *File, failed *play.Outcome) attribution.Violation {
	recording := judge.Recording{Bucket: r.Bucket(), Cause: r.Cause, IsCompared: len(s.options.Known) > 0}
	return recording.ViolationIn(failed, play.Run)
}

// addOwn adds the failure of a file whose property is violated, and settles the cause of the file.
func (s *subject) addOwn(result *runResult, r *File, v attribution.Violation) {
	match, known := s.index.Lookup(v)
	record := corpus.Record(r.Entry)
	// A file that records no cause is about its bucket.
	isAccepted := record.Accepted != "" && slices.Contains([]string{v.Cause(), v.Bucket.String()}, r.Cause)
	compared := len(s.options.Known) > 0
	switch {
	case v.IsKnown() || !isAccepted && (known || compared):
		r.Cause = match.Cause
	case r.Status == Updated: // It may be in another bucket now.
		r.Cause = record.Cause.String()
	}
	if match.File != "" {
		r.addText("%s has it", match.File)
	}
	o := v.Occurrence(r.Cause)
	o.File, o.Command = r.File, r.Replay
	if !compared && r.Cause == v.Bucket.String() { // Only a comparison needs the class, which tells findings apart.
		o.Summary = r.summary(v.Property)
	}
	if r.Status == Updated && !compared && s.options.Accept == "" {
		o.Known = cmp.Or(o.Known, corpus.InCorpus)
	}
	result.Cause, result.Failures = o.Cause, append(result.Failures, &failure{Occurrence: o, Case: r})
}

// otherViolations attributes the violations of a run, but for that of the given property.
func otherViolations(o *play.Outcome, property string) []attribution.Violation {
	properties := slices.DeleteFunc(o.Violated(), func(name string) bool { return name == property })
	return judge.Causes(o, play.Run, properties...)
}

// addOthers adds violations of other properties in the run o of a file as failures of their own.
func (s *subject) addOthers(result *runResult, r *File, o *play.Outcome, violations []attribution.Violation) {
	for _, v := range violations {
		match, _ := s.index.Lookup(v)
		occurrence := v.Occurrence(match.Cause)
		occurrence.Subject = r.File
		occurrence.Command = fmt.Sprintf("gyre run %s -a %s --seed %s", cli.Quote(r.File), r.label(), o.Seed)
		result.Failures = append(result.Failures, &failure{Occurrence: occurrence, Case: r})
		if !slices.ContainsFunc(r.others, func(seen other) bool { return seen.cause == match.Cause }) {
			r.others = append(r.others, other{v, match.Cause})
			r.addText("seed %s violates %s (%s)", o.Seed, v.Property, match.Cause)
		}
	}
}

// Around implements campaign.Subject. The replay of a recording has tried the nearby seeds already.
func (s *subject) Around(_ context.Context, r *File) campaign.Round[*File] {
	if r.isTest() {
		return s.tester.Around(r, r)
	}
	return campaign.Round[*File]{}
}

// Unfinished implements campaign.Subject.
func (s *subject) Unfinished() (problems []campaign.Problem) {
	for _, path := range slices.Sorted(maps.Keys(s.files)) {
		if p := s.files[path].Problem; p != nil {
			problems = append(problems, *p)
		}
	}
	return append(problems, s.damaged...)
}
