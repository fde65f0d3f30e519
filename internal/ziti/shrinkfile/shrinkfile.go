// Package shrinkfile shrinks a plan of the model into a file: it saves the best plan after every step, and goes on from
// what an earlier run has saved.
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
	"gyre/internal/safefile"
	"gyre/internal/textfile"
	"gyre/internal/ziti/corpus"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/scenarios/shrink"
	"gyre/sim"
)

// Job is a plan to shrink.
type Job struct {
	Plan    *plan.Plan
	Entry   *corpusfile.Entry // nil if the plan does not come from a corpus file
	Options play.Options
	Bucket  verdict.Bucket  // what it has to go on violating
	Holds   model.Algorithm // in which the property has to hold, if any
	Budget  int             // plays at most; 0 is the shrinker's own limit
	To      string          // the file

	from   int    // directives before shrinking
	origin string // tells which scenario and algorithm a saved plan was shrunk for
}

// Beside returns the usual name of the shrunk form of a scenario.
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

// Run shrinks the plan and prints it. Its progress goes to errs.
func (s *Job) Run(w, errs io.Writer) error {
	if err := s.writable(); err != nil {
		return err
	}
	safefile.SweepFile(s.To)
	s.from = len(s.Plan.Steps)
	s.origin = fmt.Sprintf("Shrunk for %s from the scenario with the digest %016x.", s.Options.Algorithm.Name,
		sim.HashString(fmt.Sprint(s.Plan.WithoutExpectations(), s.Options.Set, s.Options.Seed)))
	fmt.Fprintf(w, "shrinking %s for %s\n", s.Plan.Name, s.Bucket)
	if err := s.resume(w); err != nil {
		return err
	}
	start, live := time.Now(), cli.NewLive(errs, false)
	ctx, stop := cli.Interruptible(errs, "finishing the current run; the best so far is saved",
		"the best so far is saved, the same command resumes")
	defer stop()
	var failed error
	best, stats, err := shrink.Plan(s.Plan, shrink.Options{
		Options: s.Options, Bucket: s.Bucket, Budget: s.Budget, Holds: s.Holds,
		Stop: func() bool { return failed != nil || ctx.Err() != nil },
		Progress: func(tried, kept int, p *plan.Plan) {
			live.Show(func() string {
				return fmt.Sprintf("%d runs  %d steps  %s left", tried, kept, cli.Plural(len(p.Steps), "directive"))
			})
			failed = s.save(p)
		},
	})
	live.Clear()
	if err == nil {
		err = failed
	}
	if err == nil {
		err = s.save(best)
	}
	if err != nil {
		return cli.Usage("%w", err)
	}
	end := "nothing is left to try"
	switch {
	case ctx.Err() != nil:
		end = "interrupted: the same command resumes"
	case !stats.Complete:
		end = "the budget is used up: the same command resumes"
	}
	fmt.Fprintf(w, "%s became %d, %d runs, %d events, %s; %s\nsaved to %s\n\n%s", cli.Plural(stats.From, "directive"),
		stats.To, stats.Tried, stats.Events, cli.Wall(time.Since(start)), end, s.To, best)
	if ctx.Err() != nil {
		return cli.Exit(cli.Interrupted, nil)
	}
	return nil
}

// writable checks the place of the file.
func (s *Job) writable() error {
	info, err := os.Stat(filepath.Dir(s.To))
	if err != nil || !info.IsDir() {
		return cli.Usage("cannot save to %s: there is no directory %s", s.To, filepath.Dir(s.To))
	}
	if info, err := os.Stat(s.To); err == nil && info.IsDir() {
		return cli.Usage("cannot save to %s: it is a directory (name a file in it)", s.To)
	}
	return nil
}

// resume continues from the plan that an earlier run has saved. It does not overwrite a file with other content.
func (s *Job) resume(w io.Writer) error {
	info, err := os.Stat(s.To)
	if err != nil || !info.Mode().IsRegular() {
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
		}
	} else {
		p, err = plan.Parse(s.To, text)
	}
	if err != nil {
		return cli.Usage("%s exists and is not a scenario to resume from (remove it, or save elsewhere with -o)", s.To)
	}
	if !slices.Contains(p.Story, s.origin) {
		return cli.Usage("%s exists, and was shrunk before the scenario changed or for another algorithm (remove it, or "+
			"save elsewhere with -o)", s.To)
	}
	o := play.Options{Algorithm: s.Options.Algorithm}
	out, err := play.Run(p, o)
	if err != nil {
		return cli.Usage("%w", err)
	}
	if play.Reproduces(out, s.Bucket) {
		fmt.Fprintf(w, "resuming from %s\n", s.To)
		p.Name = s.Plan.Name
		s.Plan, s.Options = p, o
		return nil
	}
	return cli.Usage("%s exists and does not violate %q (remove it, or save elsewhere with -o)", s.To, s.Bucket)
}

// save writes a plan as a corpus file or as a scenario, depending on the file's name.
func (s *Job) save(p *plan.Plan) error {
	p = p.Clone()
	p.Story = append(p.Story[:min(1, len(p.Story))], s.origin)
	if !strings.HasSuffix(s.To, corpus.Extension) {
		return safefile.Replace(s.To, p.String())
	}
	out, err := play.Run(p, play.Options{Algorithm: s.Options.Algorithm, Events: s.Options.Events})
	if err != nil {
		return err
	}
	found := fmt.Sprintf("the scenario %s, shrunk from %s to %d", p.Name, cli.Plural(s.from, "directive"), len(p.Steps))
	if s.Entry != nil {
		found = s.Entry.Found
	}
	e, err := corpus.Finding(out, s.Bucket, found)
	if err != nil {
		return err
	}
	if s.Entry != nil {
		e.Bugs = s.Entry.Bugs
	}
	return safefile.Replace(s.To, e.String())
}
