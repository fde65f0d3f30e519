package campaign

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gyre/harness"
	"gyre/internal/safefile"
	"gyre/internal/shard"
	"gyre/internal/ziti/attribution"
	"gyre/internal/ziti/corpus"
	"gyre/model"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// openJournal creates the journal (the campaign's progress log) or, when resuming, opens the existing one. The
// file is locked before it is read, so that no other campaign can append meanwhile. files are the findings already
// saved in the corpus.
func (r *runner) openJournal(files []corpus.File) error {
	path := r.config.journalPath()
	flags := os.O_RDWR | os.O_CREATE
	if r.config.Resume {
		flags = os.O_RDWR
	}
	f, err := os.OpenFile(path, flags, 0o644)
	switch {
	case r.config.Resume && errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("--resume: %s is missing: there is no campaign to resume (omit --resume)", path)
	case err != nil:
		return fmt.Errorf("corpus %s: cannot write: %w", path, safefile.Reason(err))
	}
	if err := shard.Lock(f); err != nil {
		f.Close()
		return fmt.Errorf("corpus %s: in use by another campaign (use another --corpus, or --shard)", path)
	}
	r.corpus.journal = f
	if err := r.startJournal(files); err != nil {
		r.corpus.close()
		return err
	}
	return nil
}

// startJournal prepares the journal, the file that records a campaign's progress, for appending. The caller has locked
// it. files are the findings saved in the corpus.
func (r *runner) startJournal(files []corpus.File) error {
	f := r.corpus.journal
	text, err := io.ReadAll(f)
	if err != nil {
		return fmt.Errorf("corpus %s: %w", f.Name(), safefile.Reason(err))
	}
	if r.config.Resume {
		return r.resumeJournal(text, files)
	}
	return r.resetJournal(text)
}

// resetJournal replaces text, the contents of the journal, by the header of a new campaign.
func (r *runner) resetJournal(text []byte) error {
	f := r.corpus.journal
	if err := checkOverwritable(f.Name(), text); err != nil {
		return err
	}
	head, err := r.config.header().encode()
	if err != nil {
		return err
	}
	if err = r.corpus.truncate(0); err == nil {
		_, err = f.WriteString(head)
	}
	return r.corpus.writeError(err)
}

// resumeJournal restores the campaign that text, the contents of the journal, records, provided that its flags match.
// It then drops whatever follows the last valid line, or rewrites the journal if it has an older format.
func (r *runner) resumeJournal(text []byte, files []corpus.File) error {
	f := r.corpus.journal
	j, err := parseJournal(f.Name(), text)
	if err != nil {
		return fmt.Errorf("--resume: %w", err)
	}
	if !r.config.header().equivalent(j.header) {
		return fmt.Errorf("--resume: %s belongs to a campaign with other flags: gyre fuzz %s\n"+
			"to resume it, omit all flags except --resume and --corpus", f.Name(), strings.Join(j.Flags, " "))
	}
	if j.damagedLine > 0 {
		r.warnf("%s:%d: damaged line: the seeds from there on will run again", f.Name(), j.damagedLine)
	}
	j.recoverLegacyFindings(files)
	r.restore(j, files)
	if j.version < journalVersion {
		return r.corpus.rewrite(r.config.header(), j)
	}
	return r.corpus.writeError(r.corpus.truncate(j.validBytes))
}

// warnf reports a problem that does not stop the campaign.
func (r *runner) warnf(format string, args ...any) {
	if r.config.Note != nil {
		r.config.Note(fmt.Sprintf(format, args...))
	}
}

// restore brings a resumed campaign back to where it stopped, by applying the records of journal j as if their seeds
// had just run. files are the findings saved in the corpus.
func (r *runner) restore(j *Journal, files []corpus.File) {
	r.journaled = j.findings
	for _, f := range files {
		r.files[filepath.Base(f.Path)] = f
	}
	for i := range j.seeds {
		r.restoreSeed(&j.seeds[i])
	}
}

// restoreSeed adds the journal's record of the next seed to the campaign, as collect does for a seed that has just run:
// its coverage, its findings and its totals.
func (r *runner) restoreSeed(record *seedRecord) {
	seedsBefore := r.hunt.Taken

	// The journal does not hold the scenario, so generate it again, from the same pool of scenarios to mutate.
	mutationPool := r.pools[seedsBefore/harness.Epoch]
	scenario := r.config.planFor(record.Seed, mutationPool)

	for _, covered := range record.New { // the state transitions that this seed was the first to cover
		algorithm, transition := covered/generate.Transitions, covered%generate.Transitions
		if algorithm < len(r.coverage) {
			r.coverage[algorithm].Add(transition)
		}
	}
	if record.isWorthMutating() {
		r.pool = append(r.pool, scenario)
	}
	for _, v := range record.Violations {
		saved, ok := r.journaled[v.Cause()]
		if foundByThisSeed := ok && saved.Seed == record.Seed; foundByThisSeed {
			r.restoreFinding(saved, scenario)
		}
	}
	r.addTotals(record, scenario)
	r.updateCoverage(seedsBefore)

	r.hunt.Taken++ // The search continues after this seed.
	r.result.Resumed++
}

// restoreFinding adds a finding that the campaign made before it was interrupted to its result, from the journal's
// record and the saved file. generated is the scenario of its seed, before shrinking. It does nothing if the file has
// been removed, or if the campaign has a finding with that cause already.
func (r *runner) restoreFinding(record findingRecord, generated *plan.Plan) {
	file, ok := r.files[record.File]
	if !ok || r.findings[record.Violation.Cause()] != nil {
		return
	}
	e := file.Entry
	f := &Finding{
		Violation: record.Violation, Seed: record.Seed, Drawn: record.Drawn, Shrunk: record.Shrunk, Gone: record.Gone,
		File: file.Path, Entry: e, Plan: e.Plan, Text: e.Why, Accepted: corpus.Record(e).Accepted, story: generated.Story,
	}
	r.findings[f.Cause()] = f
	r.result.Findings = append(r.result.Findings, f)
}

// reclaimFinding handles a campaign that was killed after it had saved a finding, but before it had recorded the seed
// in its journal. When the seed runs again, the file at path makes its violation v look known from an earlier campaign.
// If result is from the seed that saved the file, reclaimFinding counts the finding as this campaign's again.
func (r *runner) reclaimFinding(result seedResult, v attribution.Violation, path string) error {
	if !r.config.Resume {
		return nil
	}
	record, journaled := r.journaled[v.Cause()]
	if !journaled {
		// Rebuild the finding's record from the file, if this very run saved it. Shrinking had not begun, so such a file
		// still has the scenario's original seed.
		file, ok := r.files[filepath.Base(path)]
		savedByThisRun := ok && file.Path == path && file.Entry.Bucket() == v.Bucket &&
			file.Entry.Seed == result.plan.Seed.String()
		if !savedByThisRun {
			return nil
		}
		record = recordFromFile(file, v, result.seed)
		record.Drawn = len(result.plan.Steps) // the number of directives before shrinking
	}
	if record.Seed != result.seed { // another seed made the finding
		return nil
	}
	r.restoreFinding(record, result.plan)
	if f := r.findings[v.Cause()]; f != nil && !journaled {
		return r.corpus.recordFinding(f) // add the missing record to the journal
	}
	return nil
}

func recordFromFile(f corpus.File, v attribution.Violation, seed sim.Seed) findingRecord {
	return findingRecord{Violation: v, Seed: seed, File: filepath.Base(f.Path), Drawn: len(f.Entry.Plan.Steps)}
}

// recheckFindings queues a job for each finding of a resumed campaign, which checks that it still occurs and finishes
// shrinking it. A finding is reported again if that changes whether it is gone or fully shrunk.
func (r *runner) recheckFindings(ctx context.Context) {
	for _, f := range r.result.Findings {
		i := slices.IndexFunc(r.config.Algorithms, func(a model.Algorithm) bool { return a.Name == f.Algorithm })
		if i < 0 {
			continue
		}
		wasGone, wasShrunk := f.Gone, f.Shrunk
		var err error
		job := func() { err = r.recheck(ctx, f, r.config.Algorithms[i]) }
		whenDone := func() { // Unlike the job, this does not run concurrently, so it may change r.
			r.shrinkErr = errors.Join(r.shrinkErr, err)
			if f.Gone != wasGone || f.Shrunk != wasShrunk {
				r.report(f)
			}
		}
		r.hunt.After(job, whenDone)
	}
}

// recheck runs the scenario of a finding again when a campaign is resumed, because Gyre may have changed since. It sets
// f.Gone if the violation no longer occurs, even with neighbouring seeds, and f.Accepted if it belongs to a documented
// bug by now. Otherwise, if shrinking was interrupted, it continues shrinking.
func (r *runner) recheck(ctx context.Context, f *Finding, a model.Algorithm) error {
	if ctx.Err() != nil {
		return nil
	}
	out := r.reproduce(f, a)
	f.Gone = out == nil
	if f.Gone {
		return nil
	}
	if out.Seed != f.Plan.Seed { // Only a neighbouring seed still fails.
		f.Plan, f.Shrunk = reseed(f.Plan, out.Seed), false
	}

	// Attribute the violation again, to see whether a documented bug explains it.
	_, violations := attribution.Violations(out, []string{f.Property}, r.config.runTrial)
	if bug, known := violations[0].KnownBug(); known {
		f.Accepted = cmp.Or(f.Accepted, "it belongs to "+bug.Name+": "+bug.Known)
		return nil
	}
	if shrinkingOff := r.config.Shrink < 0; f.Shrunk || shrinkingOff {
		return nil
	}
	return r.shrink(ctx, f, a)
}

// reproduce returns a run of the finding's scenario that shows its violation, with its own seed or a neighbouring one.
// It returns nil if there is none. If it has tried other seeds, it notes in f.replay whether their runs prove a fix.
func (r *runner) reproduce(f *Finding, a model.Algorithm) *play.Outcome {
	out, err := r.config.runPlan(f.Plan, play.Options{Algorithm: a, Events: r.config.Events})
	if err != nil { // The scenario cannot be run any more.
		return nil
	}
	if stillFails := slices.Contains(out.Violated(), f.Property); !stillFails {
		out, f.replay, _ = corpus.SearchAround(f.Entry, out) // The bug may merely have moved to another seed.
	}
	// A violation of the same property with another class of cause is another finding.
	if out == nil || !play.Reproduces(out, f.Bucket) {
		return nil
	}
	return out
}
