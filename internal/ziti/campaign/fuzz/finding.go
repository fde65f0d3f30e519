package fuzz

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/explain"
	"gyre/internal/finding"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/explanation"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/campaign/regression"
	"gyre/internal/ziti/campaign/replay"
	"gyre/internal/ziti/campaign/samecause"
	"gyre/internal/ziti/study/advice"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/scenarios/shrink"
	"gyre/sim"
)

// A Finding is the case of a campaign: a violation with its scenario. Those in a Result have a cause that was not known
// before the campaign.
type Finding struct {
	attribution.Violation

	Seed   sim.Seed
	Plan   *plan.Plan // shrunk, if Shrunk is set
	Text   string     // what happened, when it was found
	Drawn  int        // directives before it was shrunk
	Shrunk bool       // no smaller scenario was found, or the budget is used up
	File   string     // in the corpus; empty if there is none
	Count  uint64     // runs in which it occurred
	Gone   bool       // an earlier run found it, and the model does not violate it any more

	// Derived means that Seed alone does not give the scenario, which mutates those of earlier seeds, or is an extra.
	Derived bool
	// Refutation says why the steps that were left out of the scenario excuse nothing. It is empty if none were.
	Refutation string

	State   finding.State     // when it was passed to Config.Found
	Diagram string            // of the dispute, in Mermaid; empty if there is none
	Entry   *corpusfile.Entry // as it was last saved; nil if it was not

	Explanation *explain.Explanation // nil if its causes are not known
	Advice      advice.Advice        // only for an old version

	// If one of these is set, it is the case, and the other fields are not used.
	test *replay.File
	rise *baseline.Regression

	witness      *corpus.Witness // the run of Plan; nil if Entry describes that
	events       uint64          // of the run in which it was found; 0 if an earlier run of the campaign has found it
	story        []string        // the description with which its scenario was generated
	effects      []string        // the other properties that its cause violates in the run of Plan
	companions   []string        // see corpus.Companions
	search       string          // the command of the shortest campaign that finds it again
	journaled    findingRecord   // what the journal says about it
	isUnaccepted bool            // it is the replay of a recording that an earlier campaign has left in the corpus
	restored     bool            // an earlier run of the campaign has reported it, and nothing has changed since
	awaitsSeed   bool            // the journal lacks it, and gets it with its seed
	err          error           // why Entry cannot be brought up to date
}

// A failure is a violation on its way through the campaign.
type failure = campaign.Failure[*Finding]

// newFinding returns the case for a violation in the run of a witness. seed is the one that generated the scenario.
func newFinding(v attribution.Violation, seed sim.Seed, p *plan.Plan, w *corpus.Witness) *Finding {
	return &Finding{
		Violation: v, Seed: seed, Plan: p, Drawn: len(p.Steps), Text: violationText(w.Outcome, v.Bucket),
		witness: w, events: w.Events, story: p.Story,
	}
}

// Command returns the command that reproduces a finding: a replay of its file if it was saved, and otherwise a
// campaign of the seeds that it needs.
func (f *Finding) Command() string {
	if f.File != "" {
		return "gyre replay " + cli.Quote(f.File)
	}
	return cmp.Or(f.search, fmt.Sprintf("gyre fuzz --seeds %s..%s --algorithm %s", f.Seed, f.Seed, f.Label()))
}

// searchCommand returns the command of the shortest campaign in which a seed has the same scenario as in c.
func (c *Config) searchCommand(seed sim.Seed) string {
	first, shaping := seed, []string{"--strategy", "--scenario", "--set", "--leave-out", "--fault-free", "--holds"}
	if c.isDerived(seed) {
		first, shaping = c.First, append(shaping, "--shard")
	}
	command := fmt.Sprintf("gyre fuzz --seeds %s..%s --algorithm %s", first, seed,
		cli.Quote(strings.Join(c.Labels(), ",")))
	for _, flag := range c.Flags {
		if name, _, _ := strings.Cut(flag, "="); slices.Contains(shaping, name) {
			command += " " + cli.Quote(flag)
		}
	}
	return command
}

// Source names what shows the violation by itself: its seed if that is enough, and otherwise its file.
func (f *Finding) Source() string {
	if f.Extra != "" {
		return cmp.Or(f.File, "a "+f.Extra+" scenario")
	}
	if f.Derived {
		return cmp.Or(f.File, "a mutation of earlier scenarios")
	}
	return "seed " + f.Seed.String()
}

// needsTimedSearch reports whether the scenario is one of those that only a search with --for runs.
func (f *Finding) needsTimedSearch() bool {
	return f.Extra != "" && f.Extra != longer && f.Extra != reduced
}

func (f *Finding) record() findingRecord {
	return findingRecord{
		Violation: f.Violation, Seed: f.Seed, File: filepath.Base(f.File), Drawn: f.Drawn, Shrunk: f.Shrunk, Gone: f.Gone,
	}
}

// violationText returns the checker's description of the violation b, or the text of the run's internal fault.
func violationText(o *play.Outcome, b verdict.Bucket) string {
	if o.Fault != nil {
		return fmt.Sprintf("at step %d: %s", o.Events, o.Fault.Text)
	}
	v := o.Report.Verdict(b.Property)
	return v.Text
}

// entryOf returns the corpus entry for the present scenario of f.
func (c *Config) entryOf(f *Finding) (*corpusfile.Entry, error) {
	if f.witness == nil || f.err != nil {
		return f.Entry, f.err
	}
	origin := corpus.Origin{Strategy: c.Strategy, Seed: f.Seed, Shrunk: f.Shrunk}
	e, err := f.witness.Finding(f.Bucket, origin.Describe(f.Drawn, len(f.Plan.Steps)))
	if err != nil {
		return nil, fmt.Errorf("seed %s: %w", f.Seed, err)
	}
	f.effects = slices.DeleteFunc(slices.Clone(f.effects), func(p string) bool { return !f.witness.Outcome.Breaks(p) })
	corpus.SetKind(e, f.Violation)
	if f.Symptom == attribution.OnlyWithEdits {
		regression.Forbid(e)
	}
	f.Explanation = explanation.Of(f.witness.Outcome, f.Property)
	f.Entry, f.Diagram, f.witness = e, explanation.Diagram(f.witness.Outcome, f.Property), nil
	return e, nil
}

// HasCause implements campaign.Searcher. It is never asked, because attribution settles a cause before shrinking.
func (*subject) HasCause(context.Context, *failure, finding.Cause) bool { return false }

// Shrink implements campaign.Searcher. If ctx ends first, the finding keeps the progress so far and is not marked as
// shrunk, so that a resumed campaign continues the work.
func (s *subject) Shrink(ctx context.Context, failed *failure, _ func()) {
	c, f := s.config, failed.Case
	if f.rise != nil {
		s.makeTest(ctx, failed)
		return
	}
	isKnown := s.campaign.Judge(failed.Occurrence).State == finding.Known
	if c.Shrink < 0 || ctx.Err() != nil || isKnown || failed.SaveErr != nil { // The last ends the campaign.
		return
	}
	a, _ := c.algorithm(f.Algorithm)
	// The scenario has the campaign's settings already. Naming them keeps the shrinker from dropping them.
	var chosen []string
	for _, s := range f.Plan.Settings {
		if set := s.Name + "=" + s.Value; a.Version != "" && slices.Contains(c.Set, set) {
			chosen = append(chosen, set)
		}
	}
	shrinker := samecause.Shrinker{
		Policy: c.policy(), Case: c.caseOf(nil, play.Options{}), Ruling: judge.Ruling{Violation: f.Violation},
	}
	small, stats, err := shrinker.Shrink(ctx, f.Plan, shrink.Options{
		// Shrinking needs many runs, so they use the lightweight raft (Lean) and skip idle heartbeats (Hush).
		Options: play.Options{Algorithm: a, Set: chosen, Events: c.Events, Lean: true, Hush: true},
		Bucket:  f.Bucket, Budget: c.shrinkBudget(f), Holds: c.Holds,
		Stop: func() bool { return ctx.Err() != nil },
	})
	if err != nil { // keep this scenario as it is; the other findings are still shrunk
		c.remark(cli.Advice, "seed %s: shrinking failed: %v", f.Seed, err)
		f.Shrunk, f.restored = true, false
		return
	}
	f.Shrunk = stats.Complete || ctx.Err() == nil // there is nothing left to try, or the budget is used up
	if stats.Kept == 0 && !f.Shrunk {
		return
	}
	f.Plan, f.restored = small, f.restored && !f.Shrunk
	if c.Corpus == "" {
		return
	}
	// The file records the result of a run, which must not have the shortcuts of shrinking.
	out, err := c.runPlan(small, play.Options{Algorithm: a, Events: c.Events})
	if err != nil {
		f.err = fmt.Errorf("seed %s: %w", f.Seed, err)
		return
	}
	f.witness = corpus.NewWitness(out)
	_, f.err = c.entryOf(f) // This takes runs, so a worker does it, and not Encode.
}

// shrinkBudget returns the number of runs for shrinking f, or 0 for the shrinker's default. A regression test gets
// fewer runs the longer they are, so that a mistake which makes requests storm is still reported within seconds.
func (c *Config) shrinkBudget(f *Finding) int {
	const events, fewest, most = 8_000_000, 100, 2000
	a, _ := c.algorithm(f.Algorithm)
	if c.Shrink != 0 || f.events == 0 || f.Bug != "" || !attribution.Covers(a) {
		return c.Shrink
	}
	return int(min(max(events/f.events, fewest), most))
}

// Explain implements campaign.Searcher. It names the bugs of an old version, as gyre run does. That is only for people,
// and excuses nothing. In the newest release, attribution has named them already.
func (s *subject) Explain(ctx context.Context, failed *failure) {
	f := failed.Case
	a, _ := s.config.algorithm(f.Algorithm)
	if a.Version == "" || attribution.Covers(a) || f.Symptom == attribution.OnlyWithEdits || ctx.Err() != nil {
		return
	}
	p := f.Plan
	if f.Entry != nil && f.witness == nil { // Its scenario is free of the version's settings, even if it is not shrunk.
		p = f.Entry.Plan
	}
	f.Advice = advice.On(p, a, f.Property)
}

// Path implements campaign.Searcher.
func (s *subject) Path(failed *failure) string {
	f := failed.Case
	if f.rise != nil {
		return s.pathOfTest(f.rise.Test)
	}
	header := corpusfile.Entry{Algorithm: f.Algorithm, OpenZiti: f.Version, Property: f.Property}
	// The name ends in the class of the cause, or else in the kind of evidence.
	path := filepath.Join(s.config.Corpus, header.FileName(cmp.Or(f.Labelled().Class, f.Rung), 1))
	if _, err := os.Lstat(path); err != nil || s.config.Corpus == "" || f.File != "" || f.IsDocumented() {
		return path
	}
	// Numbers would collide again when the corpora of shards are merged.
	if e, err := s.config.entryOf(f); err == nil {
		path = corpus.HashedName(strings.TrimSuffix(path, corpus.Extension), e) + corpus.Extension
	}
	return path
}

// pathOfTest proposes the path for the test of a rise, which is nil if it could not be made.
func (s *subject) pathOfTest(e *corpusfile.Entry) string {
	if e == nil {
		return ""
	}
	path := filepath.Join(s.config.Corpus, regression.Name(e))
	if _, err := os.Lstat(path + corpus.Extension); err == nil {
		path = corpus.HashedName(path, e)
	}
	return path + corpus.Extension
}

// Encode implements campaign.Searcher.
func (s *subject) Encode(failed *failure, file campaign.File) (string, error) {
	if f := failed.Case; f.rise != nil && f.err == nil {
		return f.rise.Test.String(), nil // It has a cause of its own.
	}
	e, err := s.config.entryOf(failed.Case)
	if err != nil {
		return "", err
	}
	if old, err := corpus.Parse(file.Path, file.Old); err == nil {
		e.Notes = failed.Case.notesIn(old)
	}
	if len(failed.Case.companions) == 0 {
		corpus.SetEffects(e, failed.Case.effects)
	}
	corpus.AddCompanions(e, failed.Case.companions)
	corpus.SetCause(e, file.Record.Cause.String())
	return e.String(), nil
}

// notesIn returns the notes of old, the file of f, so that shrinking keeps them. They include the lines that people
// have added to the scenario's description (its Story), unless the scenario of f still has these.
func (f *Finding) notesIn(old *corpusfile.Entry) []string {
	notes := old.Notes
	for _, line := range old.Plan.Story {
		if !slices.Contains(f.story, line) && !slices.Contains(f.Plan.Story, line) {
			notes = append(notes, "# "+line)
		}
	}
	return notes
}
