// Package shrinkfile shrinks a failing scenario of the model into a file. It saves the smallest scenario so far
// after every step, and resumes from what an earlier invocation has saved.
package shrinkfile

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/finding"
	"gyre/internal/safefile"
	"gyre/internal/textfile"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/campaign/regression"
	"gyre/internal/ziti/campaign/samecause"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/scenarios/shrink"
	"gyre/sim"
)

// Job describes a scenario to shrink and where to save the result.
type Job struct {
	Plan    *plan.Plan
	Entry   *corpusfile.Entry // Entry is nil unless the scenario comes from a corpus file.
	Options play.Options
	Bucket  verdict.Bucket  // Bucket is the violation to preserve.
	Holds   model.Algorithm // Holds, if set, is an algorithm in which the property must keep holding.
	Budget  int             // Budget limits the number of runs; 0 is the shrinker's default.
	To      string          // To is the path of the output file.
	Notes   []string        // Notes are the comment lines of the input that people wrote. The output keeps them.

	Base     judge.Base // Base is nil unless the model has been edited.
	shrinker samecause.Shrinker

	from   int    // from is the number of directives before shrinking.
	origin string // origin is a line in the output file that identifies the input and the algorithm.
}

// Beside returns the default output path for a scenario: NAME.shrunk.txt for NAME.txt.
func Beside(file string) string {
	if file == textfile.StandardInput {
		file = "stdin.txt"
	}
	extension := filepath.Ext(file)
	if _, builtin := scenarios.Load(file); builtin {
		extension = ""
	}
	return strings.TrimSuffix(file, extension) + ".shrunk" + cmp.Or(extension, ".txt")
}

// Run shrinks the scenario, saves it after every step, and prints the result to w. Progress goes to errs. After
// Ctrl-C, the smallest scenario so far is still saved and printed.
func (s *Job) Run(w, errs io.Writer) error {
	if err := s.prepare(w); err != nil {
		return err
	}

	start, progress := time.Now(), cli.NewLive(errs, false)
	ctx, stop := cli.Interruptible(errs, "finishing the current run; the best so far is saved",
		"the best so far is saved, the same command resumes")
	defer stop()
	var saveErr error
	showAndSave := func(tried, kept int, p *plan.Plan) {
		progress.Show(func() string {
			return fmt.Sprintf("%s  %s  %s left", cli.Plural(tried, "run"), cli.Plural(kept, "step"),
				cli.Plural(len(p.Steps), "directive"))
		})
		saveErr = s.save(p)
	}
	s.shrinker = samecause.Shrinker{
		Policy: judge.Policy{Use: judge.Shrink}, Case: judge.Case{Run: play.Run, Base: s.Base}, RulesFirst: true,
	}
	best, stats, err := s.shrinker.Shrink(ctx, s.Plan, shrink.Options{
		Options: s.Options, Bucket: s.Bucket, Budget: s.Budget, Holds: s.Holds,
		Stop:     func() bool { return saveErr != nil || ctx.Err() != nil },
		Progress: showAndSave,
	})
	progress.Clear()
	switch {
	case s.shrinker.Err != nil && ctx.Err() != nil:
		return cli.Exit(cli.Interrupted, nil)
	case s.shrinker.Err != nil:
		return cli.Exit(cli.Inconclusive, fmt.Errorf("%w\nso it is not known whether the bug is new "+
			"(GYRE_BASE=none skips this check)", s.shrinker.Err))
	case err != nil:
		return cli.Usage("%w", err)
	case s.shrinker.Ruling.Rule != nil:
		fmt.Fprint(w, cli.Hang(s.shrinker.Ruling.String(), cli.Width(cli.PageWidth), 2))
	}
	finalSaveErr := s.save(best)
	if err := cmp.Or(saveErr, finalSaveErr); err != nil {
		fmt.Fprintf(w, "not saved; the smallest scenario so far is:\n\n%s", best)
		return cli.Usage("%w", err)
	}

	whyEnded := describeEnd(ctx.Err() != nil, stats.Complete)
	fmt.Fprintf(w, "%s became %d, %s, %d events, %s; %s\nsaved to %s\n\n%s", cli.Plural(stats.From, "directive"),
		stats.To, cli.Plural(stats.Tried, "run"), stats.Events, cli.Wall(time.Since(start)), whyEnded, s.To, best)
	if ctx.Err() != nil {
		return cli.Exit(cli.Interrupted, nil)
	}
	return nil
}

// prepare checks the output path and announces the job on w. If an earlier invocation of the same job has saved a
// scenario there, the job continues from that.
func (s *Job) prepare(w io.Writer) error {
	if err := s.checkOutputPath(); err != nil {
		return err
	}
	safefile.SweepFile(s.To) // removes temporary files that an interrupted save has left
	s.from = len(s.Plan.Steps)
	// This line goes into the saved file, so that resume can recognise a file that belongs to this job.
	shown := s.Bucket
	shown.Algorithm = s.Options.Algorithm.FullName()
	s.origin = fmt.Sprintf(originPrefix+"%s from the scenario with the digest %016x.", shown.Algorithm,
		sim.HashString(fmt.Sprint(s.Plan.WithoutExpectations(), s.Options.Set, s.Options.Seed)))
	fmt.Fprintf(w, "shrinking %s for %s\n", s.Plan.Name, display.Bucket(shown))
	return s.resume(w)
}

// describeEnd tells the user why shrinking has ended.
func describeEnd(interrupted, complete bool) string {
	switch {
	case interrupted:
		return "interrupted: the same command resumes"
	case complete:
		return "nothing is left to try"
	default:
		return "the budget is used up: the same command resumes"
	}
}

// checkOutputPath checks that the directory of the output file exists and that the path is not itself a directory.
func (s *Job) checkOutputPath() error {
	info, err := os.Stat(filepath.Dir(s.To))
	if err != nil || !info.IsDir() {
		return cli.Usage("cannot save to %s: there is no directory %s", s.To, filepath.Dir(s.To))
	}
	if info, err := os.Stat(s.To); err == nil && info.IsDir() {
		return cli.Usage("cannot save to %s: it is a directory (name a file in it)", s.To)
	}
	return nil
}

// resume continues from the output file if an earlier invocation saved it for the same scenario and algorithm, and
// it still reproduces the violation. Any other existing file is an error, so that it is never overwritten.
func (s *Job) resume(w io.Writer) error {
	if !safefile.HasData(s.To) {
		return nil
	}
	text, err := corpus.Text(s.To)
	if err != nil {
		return cli.Usage("%w", err)
	}
	var p *plan.Plan
	if strings.HasSuffix(s.To, corpus.Extension) {
		var e *corpusfile.Entry
		if e, err = corpusfile.Parse(s.To, text); err == nil {
			p = e.Plan
			s.addNotes(e.Notes)
		}
	} else {
		p, err = plan.Parse(s.To, text)
	}
	if err != nil {
		return cli.Usage("%s exists and is not a scenario to resume from (remove it, or save elsewhere with -o)", s.To)
	}
	// Earlier releases have written the name of the model in place of a version.
	ofModel := strings.Replace(s.origin, s.Options.Algorithm.FullName(), s.Options.Algorithm.Name, 1)
	if !slices.Contains(p.Story, s.origin) && !slices.Contains(p.Story, ofModel) {
		return cli.Usage("%s exists, and was shrunk before the scenario changed or for another algorithm (remove it, or "+
			"save elsewhere with -o)", s.To)
	}

	// The file belongs to this job. Continue from it only if it still shows the violation.
	o := play.Options{Algorithm: s.Options.Algorithm}
	if o.Algorithm.Version != "" {
		o.Set = s.Options.Set
	}
	out, err := play.Run(p, o)
	if err != nil {
		return cli.Usage("%w", err)
	}
	if play.Reproduces(out, s.Bucket) {
		fmt.Fprintf(w, "resuming from %s\n", s.To)
		s.addNotes(NotesOf(p, text))
		p.Name = s.Plan.Name
		s.Plan, s.Options = p, o
		return nil
	}
	return cli.Usage("%s exists and does not violate %q (remove it, or save elsewhere with -o)", s.To,
		display.Bucket(s.Bucket))
}

// originPrefix begins the line of a description that says from what the scenario was shrunk.
const originPrefix = "Shrunk for "

// ShrunkFor returns the name of the model or version for which a Job has shrunk p, or "" if none has.
func ShrunkFor(p *plan.Plan) string {
	for _, line := range p.Story {
		if rest, ok := strings.CutPrefix(line, originPrefix); ok {
			name, _, _ := strings.Cut(rest, " ")
			return name
		}
	}
	return ""
}

// NotesOf returns the comments in the text of scenario p, except for its title and for what Gyre has written.
func NotesOf(p *plan.Plan, text string) (notes []string) {
	for _, line := range p.Story[min(1, len(p.Story)):] {
		if line != "" && !strings.HasPrefix(line, originPrefix) {
			notes = append(notes, "# "+line)
		}
	}
	if corpusfile.Is(text) { // Its other comments are among the notes of the entry.
		return notes
	}
	return append(notes, plan.CommentsBelowDescription(text)...)
}

func (s *Job) addNotes(notes []string) {
	for _, note := range notes {
		if !slices.Contains(s.Notes, note) {
			s.Notes = append(s.Notes, note)
		}
	}
}

// save writes the scenario p to the output file, together with the user's notes and the line by which resume recognizes
// the file (s.origin). If the path ends in .trace, it writes a corpus file, and otherwise a plain scenario.
func (s *Job) save(p *plan.Plan) error {
	p = p.Clone()
	title := p.Story[:min(1, len(p.Story))] // Story is the scenario's description.
	p.Story = append(title, s.origin)
	if strings.HasSuffix(s.To, corpus.Extension) {
		return s.saveCorpusFile(p)
	}
	for _, note := range s.Notes {
		p.Story = append(p.Story, strings.TrimSpace(strings.TrimPrefix(note, "#")))
	}
	return safefile.Replace(s.To, p.String())
}

// saveCorpusFile runs the scenario p once more, and writes it to the output file with a record of its violation. If the
// input was a corpus file too, its provenance and its list of bugs carry over.
func (s *Job) saveCorpusFile(p *plan.Plan) error {
	out, err := play.Run(p, play.Options{Algorithm: s.Options.Algorithm, Events: s.Options.Events})
	if err != nil {
		return err
	}
	input := s.Entry // nil unless the input was a corpus file
	provenance := fmt.Sprintf("the scenario %s, shrunk from %s to %d",
		p.Name, cli.Plural(s.from, "directive"), len(p.Steps))
	if input != nil {
		provenance = input.Found
	}
	output, err := corpus.Finding(out, s.Bucket, provenance)
	if err != nil {
		return err
	}
	output.Notes = s.Notes
	if input != nil {
		output.Difference, output.Site = input.Difference, input.Site
		output.Bugs = input.Bugs
		// If the input was saved for another violation, drop the notes that describe that one.
		if input.Bucket() != s.Bucket {
			output.Notes = slices.DeleteFunc(slices.Clone(s.Notes), finding.IsRecordLine)
		}
	}
	if s.shrinker.NeedsEdit() {
		regression.Forbid(output)
		output.Notes = slices.DeleteFunc(slices.Clone(output.Notes), finding.IsRecordLine)
		corpus.SetCause(output, regression.Cause(output, output.Property))
	} else if input == nil || input.IsTest() {
		s.setKind(output, out)
	}
	return safefile.Replace(s.To, output.String())
}

// setKind makes e, the entry for the run o, a regression test unless its bug is there to stay.
func (s *Job) setKind(e *corpusfile.Entry, o *play.Outcome) {
	violations := judge.Causes(o, play.Run, s.Bucket.Property)
	corpus.SetKind(e, violations[0])
	if e.IsTest() && corpus.Record(e).Accepted == "" {
		corpus.SetCause(e, violations[0].Cause())
	}
}

// ShrinkLimited shrinks e, the regression test at path, which has limits, and saves the result to the file to.
func ShrinkLimited(w io.Writer, path string, e *corpusfile.Entry, to string) error {
	checked, err := regression.Check(e, play.Run)
	switch {
	case err != nil:
		return cli.Usage("%s: %w", path, err)
	case checked.Sign == "":
		return cli.Usage("%s does not fail in %s: there is nothing to shrink", path, e.Algorithm)
	}
	fmt.Fprintf(w, "shrinking %s for %s %s\n", e.Name, e.Algorithm, checked.Sign)
	a, _ := e.SavedFor() // Check has run it.
	small, err := (&regression.Maker{Meter: baseline.Meter{Algorithm: a, Run: play.Run}}).Shrink(e)
	if err != nil {
		return cli.Usage("%s: %w", path, err)
	}
	if small == nil {
		fmt.Fprintf(w, "%s\n%s", cli.Hang("It stays as it is. Its limits are known only for this scenario, and a smaller "+
			"one might exceed them without any bug.", cli.Width(cli.PageWidth), 0), e.Plan)
		return nil
	}
	// An acceptance is for one scenario, and people's notes for any.
	small.Notes = append(slices.DeleteFunc(slices.Clone(e.Notes), finding.IsRecordLine), small.Notes...)
	if to, err = finding.Save(to, small.String()); err != nil {
		return cli.Usage("%w", err)
	}
	fmt.Fprintf(w, "%s became %d\nsaved to %s\n\n%s", cli.Plural(len(e.Plan.Steps), "directive"),
		len(small.Plan.Steps), to, small.Plan)
	return nil
}
