package runreport

import (
	"fmt"
	"slices"

	"gyre/internal/display"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// This file picks the run that a report explains, and writes the commands that lead to that run.

// An Example is the run that a report explains.
type Example struct {
	Run
	Name     string     // its version or model, and its seed
	Remarks  []string   // sentences on the bugs behind it, and on the seeds of the whole report
	Rates    [][]string // the number of seeds by version and outcome, below a row of headings; nil for a single seed
	Command  string     // the gyre run that repeats it
	Property string     // whose verdict describes it best
}

// Example returns the run that the text explains.
func (r *Report) Example() Example {
	g := featuredGroup(r.groupByOutcome())
	alone := r.exampleOf(g)
	e := Example{Run: alone.Runs[0], Name: alone.label, Command: r.commandFor("run", g.run, g.seed),
		Property: g.Main.Property}
	e.Outcome = new(*e.Outcome)
	e.Algorithm.Version = r.version(g.run)
	e.Remarks, e.Rates = alone.adviceSentences(0), r.ratesTable()
	if e.Rates != nil {
		e.Remarks = append(e.Remarks, r.describeSeeds())
	}
	return e
}

// featuredGroup returns the group whose newest run a report explains: the most harmful failure, or else a doubtful
// result, or else a pass. Among equals, it takes a spin, and then the newest version. What still fails with a proposed
// fix comes after the failures of real versions.
func featuredGroup(groups []*runGroup) *runGroup {
	interest := func(g *runGroup) []int {
		switch {
		case g.Fails && g.triesFix:
			return []int{2, -1, int(g.harm), g.order}
		case g.Fails && g.Main.Property == "no-spin" && g.violates("no-spin"):
			return []int{2, int(g.harm), 1, g.order}
		case g.Fails:
			return []int{2, int(g.harm), 0, g.order}
		case !g.isClean():
			return []int{1, g.order}
		}
		return []int{0, g.order}
	}
	return slices.MaxFunc(groups, func(a, b *runGroup) int { return slices.Compare(interest(a), interest(b)) })
}

// alone returns a report on o, which is a planned run with some seed. Expectations do not apply to it.
func (r *Report) alone(run int, o Run) *Report {
	one := &Report{
		Plan: r.Plan, Scenario: r.Scenario, Recorded: r.Recorded, Chosen: r.Chosen, Set: r.Set, Forks: r.Forks,
		W: r.W, Color: r.Color, Command: r.Command, adviser: r.adviser, advised: r.advised, whole: r,
		planned: r.planned[run : run+1], skippedRuns: r.skippedRuns, label: r.nameOf(run) + ", seed " + o.Seed.String(),
	}
	if v, ok := r.newestVersion(run); ok {
		one.Versions = []Version{{Versions: v.Versions}}
	} else if r.Versions != nil {
		one.Versions = []Version{} // A model has other doubts if it is part of a comparison of versions.
	}
	one.Runs = []Run{o}
	return one
}

// A runKey identifies a planned run with a seed.
type runKey struct {
	run  int
	seed sim.Seed
}

// exampleOf returns a report on the run that represents a group. If that run has only been counted, it is repeated
// without shortcuts.
func (r *Report) exampleOf(g *runGroup) *Report {
	key := runKey{g.run, g.seed}
	if r.examples[key] == nil {
		o := r.all()[g.run]
		if options := r.planned[g.run]; o.Seed != g.seed {
			options.Seed, options.Observers = &g.seed, nil
			o = slices.Collect(PlayAll(r.Plan, []play.Options{options}, false))[0]
			sim.Assert(o.Err == nil, "a scenario that ran cannot be run again: %v", o.Err)
			o = r.evaluate(g.run, o)
		}
		r.examples[key] = r.alone(g.run, o)
	}
	r.examples[key].W = r.W
	return r.examples[key]
}

// A Command is a command line about the scenario of a report. The user's other flags are added to it.
type Command struct {
	Verb      string
	Algorithm model.Algorithm // zero for those that the user has chosen
	Seed      *sim.Seed
	Set       []string
}

// commandFor returns the command that shows a planned run with a seed.
func (r *Report) commandFor(verb string, run int, seed sim.Seed) string {
	c := Command{Verb: verb, Algorithm: r.all()[run].Algorithm, Seed: &seed}
	c.Algorithm.Version = r.version(run)
	if v, ok := r.newestVersion(run); ok && v.Off != run {
		c.Set = []string{haEnabled}
	}
	return r.Command(c)
}

// Repeat returns the command that reproduces the whole report, with its exit code.
func (r *Report) Repeat() string {
	switch {
	case r.Seeds.Count > 0:
		return r.repeatWith(r.Seeds)
	case r.Plain || r.rates != nil || r.checksExpectations(): // With --seed, it would have no rates or expectations.
		return r.Command(Command{Verb: "run"})
	}
	return r.Command(Command{Verb: "run", Seed: &r.Runs[0].Seed})
}

// repeatWith returns the command that counts the results of the report's runs over some seeds.
func (r *Report) repeatWith(seeds Seeds) string {
	return fmt.Sprintf("%s --seeds %s", r.Command(Command{Verb: "run"}), seeds)
}

// printViews prints the commands that show more of the run that represents a group.
func (r *Report) printViews(g *runGroup) {
	r.section(extra)
	r.printField("page", r.commandFor("report", g.run, g.seed))
	if g.Fails {
		trace := r.commandFor("trace", g.run, g.seed)
		if g.Main.Dispute != nil { // The whole trace of a spin has tens of thousands of lines.
			trace += " --at " + display.Time(sim.Duration(g.Main.At)/sim.Millisecond*sim.Millisecond)
		}
		r.section(extra)
		r.printField("trace", trace)
		r.section(extra)
		r.printField("debug", r.commandFor("debug", g.run, g.seed))
	}
}
