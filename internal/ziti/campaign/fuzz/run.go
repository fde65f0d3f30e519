package fuzz

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/safefile"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/explanation"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/campaign/replay"
	"gyre/internal/zitibase/survey"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A subject is the model as package campaign sees it. Workers read only config, index and the pools of feedback. The
// other fields belong to the calls that the campaign serializes.
type subject struct {
	config   *Config
	campaign *campaign.Campaign[*Finding]
	result   *Result
	start    time.Time
	feedback feedback
	earlier  earlier // what a resumed campaign has done before

	watch *watch // nil unless the campaign runs the newest release or ziti-fixed
	// disagreement is the run in which the two implementations of raft have differed, or nil.
	disagreement *explanation.Failure

	own     []corpus.File          // the files in Config.Corpus; a resumed campaign takes out those that it has saved
	entries map[string]corpus.File // the recordings that are about violations, by path
	index   corpus.Index           // the same, by what they are about
	causes  map[string]bool        // those that have occurred, and were not known
	order   []string               // the same, by seed and then as the run has them
	groups  judge.Groups[*listed]  // by cause
	// recordedWith has the violations whose new recordings stand for other causes too, by those causes.
	recordedWith map[string]listed

	undecided  map[sim.Seed]*seedRecord // those that have Limits or Uncompared
	unnamed    map[string]string        // the recordings of known violations without a name, by cause
	decided    bool                     // a run of this build has reached a verdict
	unsaved    bool                     // a finding could not be saved, which ends the search
	endedEarly bool                     // a regression test or a fixed scenario has failed, so that there is no search
	isMerge    bool                     // it only compares the sum of finished shards with the baseline, and runs nothing
	err        error                    // of writing the journal from a callback that cannot return it
}

// Run runs a campaign on the model. It returns an error if something is wrong with the configuration or the corpus, and
// with it the result so far if the campaign has begun. Interruptions, findings and nondeterminism are in the result.
func Run(ctx context.Context, c Config) (*Result, error) {
	s, err := openSubject(&c)
	if err != nil {
		return nil, err
	}
	return s.run(ctx)
}

func openSubject(c *Config) (*subject, error) {
	if err := c.validate(); err != nil {
		return nil, err
	}
	s := newSubject(c)
	if err := s.open(); err != nil {
		return nil, err
	}
	if c.AgainstBase {
		s.campaign.Base = s
	}
	return s, nil
}

func (s *subject) run(ctx context.Context) (*Result, error) {
	report, err := s.campaign.Run(ctx)
	err, report.SaveErrors = errors.Join(err, errors.Join(report.SaveErrors...), s.err), nil
	s.complete(report)
	return s.result, err
}

func newSubject(c *Config) *subject {
	s := &subject{
		config: c, start: time.Now(),
		result: &Result{
			Coverage: make([]int, len(c.Algorithms)), runs: map[string]uint64{}, violated: map[[2]string]bool{},
			Kinds: map[string]uint64{},
		},
		feedback: feedback{
			coverage: make([]survey.Coverage, len(c.Algorithms)), pools: map[uint64]pool{}, skipsTwins: c.Scenario == nil,
		},
		entries: map[string]corpus.File{}, causes: map[string]bool{}, undecided: map[sim.Seed]*seedRecord{},
		recordedWith: map[string]listed{}, unnamed: map[string]string{},
	}
	s.groups.Key, s.groups.Lead = (*listed).Cause, s.leadOf
	s.groups.HasFinding = func(l *listed) bool { return s.hasFinding(l.Violation) }
	s.campaign = &campaign.Campaign[*Finding]{
		Subject: s, Workers: c.Workers, For: c.For, Grace: c.Grace(), Accept: c.Accept, ReplayFirst: true,
		Drafts: c.Corpus != "", Refresh: c.Resume, Saved: s.saved, Found: s.found,
	}
	if c.Count > 0 {
		s.result.Total = c.seedsInShard()
	}
	if c.StopFirst { // The findings of earlier runs have stopped the campaign once already. For tests, see Rounds.
		s.campaign.StopsAt = func(f finding.Finding) bool {
			return !s.earlier.hasFinding(f.Cause) && !slices.ContainsFunc(f.Files, s.isTestFile)
		}
	}
	return s
}

// open reads the corpora and prepares the journal. A damaged file is an error, so that no search is spent on a campaign
// that cannot be green.
func (s *subject) open() error {
	c := s.config
	known, err := corpus.ReadAll(c.Known)
	if err == nil {
		err = s.openBaseline(known)
	}
	if err == nil && c.Corpus != "" {
		if err = c.prepareDir(); err == nil {
			s.own, err = corpus.ReadAll([]string{c.Corpus})
		}
	}
	if err == nil && c.Corpus != "" && !c.NoJournal {
		if err = s.campaign.OpenJournal(c.journalPath(), c.Resume, s); err == nil {
			safefile.Sweep(c.Corpus, corpus.Extension) // what a killed campaign has left behind
		}
	}
	if err == nil {
		s.addFiles(known)
	}
	return err
}

// addFiles tells the campaign of the saved files: known, which are only read, and those in the corpus. A recording
// excuses violations if it is known or accepted. The other recordings and the regression tests are replayed, and after
// them the findings of earlier runs of the campaign.
func (s *subject) addFiles(known []corpus.File) {
	known = slices.DeleteFunc(known, func(f corpus.File) bool {
		isSame := func(other corpus.File) bool { return finding.SameFile(f.Path, other.Path) }
		return f.Entry.IsTest() && slices.ContainsFunc(s.own, isSame)
	})
	excused := map[string]bool{} // the causes that need no further acceptance
	for _, f := range slices.Concat(known, s.own) {
		excused[corpus.Cause(f.Entry)] = excused[corpus.Cause(f.Entry)] || corpus.Record(f.Entry).Accepted != "" ||
			slices.Contains(known, f) || f.Entry.IsTest()
	}
	for i, f := range slices.Concat(known, s.own) {
		source := finding.Source{Path: f.Path, Known: corpus.KnownBecause(f.Entry), ReadOnly: i < len(known)}
		_, runsSuccessor := s.config.algorithm(replay.Successor(f.Entry))
		switch _, runs := s.config.algorithm(f.Entry.Algorithm); {
		case (runs || runsSuccessor) && f.Entry.IsTest():
			source.Package, s.result.Tests = testFiles, append(s.result.Tests, replay.NewFile(f.Path, f.Entry))
		// A recording that shows nothing excuses nothing, but its replay must still say that it has no verdict.
		case runs && (s.index.Add(f) || !excused[corpus.Cause(f.Entry)] && isUnreproduced(f)):
			if !excused[corpus.Cause(f.Entry)] {
				source.Known = ""
				if s.config.runsVersionOf(f.Entry) {
					s.result.Unaccepted = append(s.result.Unaccepted, f.Path)
				}
			}
			s.entries[f.Path] = f
		default:
			continue
		}
		s.campaign.Files = append(s.campaign.Files, source)
	}
	for _, f := range s.earlier.findings {
		s.campaign.Files = append(s.campaign.Files, finding.Source{Path: f.File, Unreported: true})
	}
}

func isUnreproduced(f corpus.File) bool {
	return judge.Reproduce(context.Background(), f.Entry, play.Run) == nil
}

// saved notes a new file in its case and in the journal.
func (s *subject) saved(f *failure) error {
	if r := f.Case.rise; r != nil {
		r.File, r.Example = f.File, r.Test.Plan
		f.Command = r.Command()
		return nil
	}
	f.Case.File = f.File
	f.Command = f.Case.Command()
	return s.recordFinding(f.Case)
}

// found passes on a finding that was not known, unless an earlier run of the campaign has.
func (s *subject) found(failed *failure) {
	f := failed.Case
	s.unsaved = s.unsaved || failed.SaveErr != nil
	if f.test != nil || f.rise != nil || f.isUnaccepted { // The result has lists of their own for these.
		return
	}
	f.File, f.State = failed.File, failed.Finding.State
	if f.witness != nil && f.Entry == nil {
		f.Diagram = explanation.Diagram(f.witness.Outcome, f.Property)
		f.Explanation = explanation.Of(f.witness.Outcome, f.Property)
	}
	if f.File != "" {
		s.err = errors.Join(s.err, s.recordFinding(f))
	}
	if s.config.Found != nil && !f.restored {
		s.config.Found(f)
	}
}

// complete fills in what only the report of the campaign can tell.
func (s *subject) complete(report *campaign.Report[*Finding]) {
	r := s.result
	r.Verdict, r.Wall = report.Verdict, time.Since(s.start)
	replay.Conclude(r.Tests, &r.Verdict)
	for _, test := range r.Tests {
		if test.Failure != nil {
			r.violated[[2]string{test.Algorithm, test.Failure.Sign}] = true
		}
	}
	for _, k := range r.Known {
		k.Derived = s.config.isDerived(k.Seed) || k.First.Extra != ""
		k.File = cmp.Or(k.File, s.unnamed[k.Cause])
	}
	r.Findings = s.casesOf(report)
	for _, f := range r.Findings {
		state := r.Lookup(f.Cause())
		f.Count = r.runs[f.Cause()]
		if !f.Gone && !state.State.Occurred() {
			f.Gone, f.State = true, state.State
			if s.config.Found != nil {
				s.config.Found(f)
			}
		}
		if f.Property == verdict.Fault && state.Fails && r.Diverged == "" {
			r.Verdict.Problems = append(r.Verdict.Problems, campaign.Problem{
				Outcome: cli.InternalError, Name: f.Source(),
				Detail: fmt.Sprintf("internal error, %s, %s: %s", f.Source(), f.Algorithm, f.Text),
				Reason: "an assertion of the simulation has failed", Remedy: "Report this bug in Gyre, with the saved file.",
			})
		}
	}
	r.Unaccepted = slices.DeleteFunc(r.Unaccepted, func(path string) bool {
		return !r.Lookup(corpus.Cause(s.entries[path].Entry)).Fails
	})
}

// casesOf returns a case for each finding of the report that this run or an earlier run of the campaign has found.
// Their order is that of the search, so it depends neither on the workers nor on interruptions.
func (s *subject) casesOf(report *campaign.Report[*Finding]) []*Finding {
	byCause := map[string]*Finding{}
	add := func(f *Finding) {
		if isOwn := (f.File != "" || f.State != "") && !f.isUnaccepted; isOwn { // See saved and found.
			byCause[f.Cause()] = f
		}
	}
	for _, gone := range report.Gone {
		add(gone.Case)
	}
	for _, failed := range report.Failures {
		add(failed.Case)
	}
	position := func(f *Finding) int { return slices.Index(s.order, f.Cause()) }
	return slices.SortedFunc(maps.Values(byCause), func(a, b *Finding) int {
		return cmp.Or(cmp.Compare(a.Seed, b.Seed), position(a)-position(b), cmp.Compare(a.Cause(), b.Cause()))
	})
}
