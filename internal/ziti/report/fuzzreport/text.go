// Package fuzzreport reports the results of a fuzzing campaign as text, as JSON, and for CI.
package fuzzreport

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/finding"
	"gyre/internal/ziti/baseline"
	"gyre/internal/ziti/corpus"
	"gyre/internal/ziti/fuzz"
	"gyre/sim"
)

// Printer prints the progress and the result of a campaign.
type Printer struct {
	Config  *fuzz.Config
	Color   bool
	JSON    bool
	Verbose bool
	Newest  bool // only the newest release and the reference run, by default
	Variant bool // the algorithms have bugs or cures of their own
	Out     io.Writer
	Live    *cli.Live

	// events and plays are the totals from before the campaign was resumed, which the rates exclude.
	events      uint64
	plays       uint64
	baselineSet bool
}

// Head prints the header of a campaign: which scenarios and releases it runs, when it ends, and where it saves
// findings.
func (p *Printer) Head() {
	c := p.Config
	scenarios := "generated scenarios"
	if c.Scenario != nil {
		scenarios = "variations of " + c.Scenario.Name
	}
	limit := "" // what ends the campaign
	if c.Strategy == "sweep" && c.Scenario != nil {
		scenarios, limit = "disturbances of "+c.Scenario.Name, "each once"
	}
	hasSeedLimit, hasTimeLimit, shrinkingIsOn := c.Count > 0, c.For > 0, c.Shrink >= 0
	switch {
	case hasSeedLimit && hasTimeLimit:
		limit = cli.Plural(int(c.Count), "seed") + ", at most " + c.For.String()
	case hasSeedLimit:
		limit = cli.Plural(int(c.Count), "seed")
	case hasTimeLimit:
		limit = c.For.String()
	}
	if hasTimeLimit && shrinkingIsOn {
		limit += fmt.Sprintf(" and up to %s more for shrinking", cli.Wall(c.Grace()))
	}
	p.printField("fuzz", "%s from seed %s, %s, strategy %s, %s", scenarios, c.First, limit, c.Strategy,
		cli.Plural(c.Workers, "worker"))
	// By default two algorithms run: the newest release and the reference. With --bug or --without only one is left.
	if p.Newest && !p.Variant {
		p.printField("releases", "%s and %s (-a all runs the older releases, too)",
			c.Algorithms[0].Name, c.Algorithms[1].Name)
	}
	p.printField("model", "OpenZiti (gyre fuzz SCENARIO runs your own program: see gyre build --help)")
	p.printField("corpus", "%s", cmp.Or(c.Corpus, nothingSaved))
}

// nothingSaved is said of a campaign without a corpus.
const nothingSaved = "nothing is saved (gyre fuzz --corpus DIR saves the findings)"

// Saved says whether the findings of an aborted campaign are saved, and how to resume it.
func Saved(dir string) string {
	if dir == "" {
		return nothingSaved
	}
	return "the findings are saved; resume with " + Resume(dir)
}

// printField prints a label and its text, which is wrapped on a terminal.
func (p *Printer) printField(keyword, format string, args ...any) {
	fmt.Fprintf(p.Out, "%-8s %s", keyword, cli.Hang(fmt.Sprintf(format, args...), cli.Width(cli.Unlimited), 9))
}

// Found prints a new finding as soon as the campaign reports it, as JSON or as one line with the kind of violation, the
// seed, the size of the scenario and its file.
func (p *Printer) Found(f *fuzz.Finding) {
	p.Live.Clear()
	if p.JSON {
		_ = json.NewEncoder(p.Out).Encode(findingOf(f))
		return
	}
	if f.Gone { // The list at the end says so.
		return
	}
	text := fmt.Sprintf("%s, seed %s, %s %s", display.Bucket(f.Labelled()), f.Seed,
		cli.Plural(len(f.Plan.Steps), "directive"), cmp.Or(f.File, "not saved"))
	label := string(f.State)
	fmt.Fprintf(p.Out, "%s %s", cli.Paint(p.Color && f.State == finding.New, cli.BoldRed, label),
		cli.Hang(text, cli.Width(cli.Unlimited), len(label)+1))
}

// Progress updates the progress line.
func (p *Printer) Progress(r *fuzz.Result) {
	if !p.baselineSet { // the rates leave out what earlier runs did
		p.baselineSet = true
		if r.Resumed > 0 {
			p.events, p.plays = r.Events, r.Plays
		}
	}
	p.Live.Show(func() string { return p.progressLine(r) })
}

// progressLine formats the progress bar with the campaign's rates and totals. Progress is measured in seeds if
// their number is known, and otherwise in time.
func (p *Printer) progressLine(r *fuzz.Result) string {
	if b := r.Baseline; b != nil && r.Seeds == r.Resumed && r.Rerun == 0 { // The search has not begun.
		return fmt.Sprintf("%s  %s compared with the baseline", cli.Bar(0), cli.Plural(b.Scenarios, "fixed scenario"))
	}
	done, all := r.Seeds, r.Total
	share := 0.0
	switch {
	case all > 0:
		share = float64(done) / float64(all)
	case p.Config.For > 0:
		share = min(1, float64(r.Wall)/float64(p.Config.For))
	}
	count := fmt.Sprint(done)
	if all > 0 {
		count += "/" + fmt.Sprint(all)
	}
	// r.Coverage has the number of state transitions that were reached in each algorithm.
	transitions := 0
	for _, n := range r.Coverage {
		transitions += n
	}
	// p.plays and p.events are the runs and events from before the campaign was resumed, which the rates exclude.
	seconds := max(r.Wall.Seconds(), 0.001) // never divide by zero
	return fmt.Sprintf("%s  %s seeds  %.1f runs/s  %s events/s  %s virtual  %d transitions  %d new, %d known",
		cli.Bar(share), count, float64(r.Plays-p.plays)/seconds, abbreviate(float64(r.Events-p.events)/seconds),
		hours(r.Virtual), transitions, len(r.Findings), len(r.Known))
}

// abbreviate renders a large number in few digits.
func abbreviate(x float64) string {
	switch {
	case x >= 1e6:
		return fmt.Sprintf("%.2fM", x/1e6)
	case x >= 1e3:
		return fmt.Sprintf("%.0fk", x/1e3)
	}
	return fmt.Sprintf("%.0f", x)
}

func hours(d sim.Duration) string { return strconv.FormatInt(int64(d/sim.Hour), 10) + "h" }

// Summary prints the totals of a campaign, the table and the list of its findings, and says how to resume it if it
// was interrupted.
func (p *Printer) Summary(r *fuzz.Result) {
	seconds := max(r.Wall.Seconds(), 0.001)
	fmt.Fprintln(p.Out)
	before := ""
	if r.Resumed > 0 {
		before = fmt.Sprintf(", %d of them done before", r.Resumed)
	}
	if r.Rerun > 0 {
		before += fmt.Sprintf(", %d of these run again because Gyre has changed", r.Rerun)
	}
	if r.Foreign > 0 {
		before += fmt.Sprintf(", %d of these only by another build of Gyre", r.Foreign)
	}
	p.printField("seeds", "%d%s", r.Seeds, before)
	// p.plays and p.events are the runs and events from before the campaign was resumed, which the rates exclude.
	p.printField("runs", "%d, %.1f/s, %s events/s, %s virtual in %s", r.Plays, float64(r.Plays-p.plays)/seconds,
		abbreviate(float64(r.Events-p.events)/seconds), hours(r.Virtual), cli.Wall(r.Wall))
	p.printField("replayed", "%d to check determinism", r.Twice)
	p.printField("unknown", "%d with an undecided property, %d with a skipped directive", r.Unknown,
		r.Skipped)
	if p.Config.Holds.Name != "" {
		p.printField("shared", "%s that cannot be told from those of %s", cli.Plural(int(r.Shared), "violation"),
			p.Config.Holds.Name)
	}
	for i, a := range p.Config.Algorithms {
		p.printField("states", "%d transitions of %s", r.Coverage[i], a.Name)
	}
	if text := compared(r, p.Config); text != "" {
		p.printField("baseline", "%s", text)
	}
	if p.Verbose {
		p.printField("kinds", "%s", kinds(r))
		fmt.Fprintf(p.Out, "\n%s", &r.Drawn)
	}
	p.printFindings(r)
	if p.Config.Corpus == "" {
		fmt.Fprintf(p.Out, "\n%s\n", nothingSaved)
	} else {
		p.printUnsaved(r)
	}
	if list := finding.List(r.Verdict.Findings, cli.Width(cli.PageWidth)); list != "" {
		fmt.Fprintf(p.Out, "\n%s", list)
	}
	if i := slices.IndexFunc(r.Regressions, func(r *baseline.Regression) bool { return r.File != "" }); i >= 0 {
		fmt.Fprintf(p.Out, "\nto see a run: %s\nif the rise is intended: gyre corpus baseline\n", r.Regressions[i].Command())
	}
	if text := unaccepted(r, p.Config); text != "" {
		fmt.Fprintf(p.Out, "\n%s\n", text)
	}
	if problems := campaign.Summary(r.Verdict.Problems, cli.Width(cli.PageWidth)); problems != "" {
		fmt.Fprintf(p.Out, "\n%s", problems)
	}
	if r.Verdict.Interrupted && p.Config.Corpus != "" {
		fmt.Fprintf(p.Out, "\ninterrupted: resume with %s\n", Resume(p.Config.Corpus))
	}
}

// unaccepted says that the corpus excuses findings which nobody has accepted. It returns "" if it has none.
func unaccepted(r *fuzz.Result, c *fuzz.Config) string {
	if len(r.Unaccepted) == 0 {
		return ""
	}
	command := "gyre replay"
	for _, dir := range c.Known {
		command += " --known " + cli.Quote(dir)
	}
	return fmt.Sprintf("%s has %s from earlier campaigns, known although not accepted\n"+
		"to see what still fails: %s %s", c.Corpus, cli.Plural(len(r.Unaccepted), "finding"), command,
		cli.Quote(c.Corpus))
}

// printFindings prints the table of findings, new ones before known ones, followed by the commands to run the
// first and to shrink those that are not shrunk yet.
func (p *Printer) printFindings(r *fuzz.Result) {
	rows := [][]string{{"", "runs", "algorithm", "property", "evidence", "size", "seed", "class", "file"}}
	state := func(cause string) string { return string(r.Lookup(cause).State) }
	unshrunk := 0
	for _, f := range r.Findings {
		b, size := f.Labelled(), fmt.Sprint(len(f.Plan.Steps))
		openAndSaved := r.Lookup(f.Cause()).Fails && f.File != ""
		shrinkingIsOn := p.Config.Shrink >= 0
		if openAndSaved && shrinkingIsOn && !f.Shrunk {
			size += " not shrunk"
			unshrunk++
		}
		rows = append(rows, []string{state(f.Cause()), fmt.Sprint(f.Count), b.Algorithm, b.Property,
			display.Evidence(b.Rung), size, f.Seed.String(), b.Class, f.File})
	}
	for _, k := range r.Known {
		b := k.First.Labelled()
		rows = append(rows, []string{state(k.Cause), fmt.Sprint(k.Count), b.Algorithm, b.Property,
			display.Evidence(b.Rung), "", k.Seed.String(), b.Class, k.File})
	}
	if len(rows) == 1 { // There is only the heading.
		if len(r.Verdict.Problems)+len(r.Regressions) == 0 {
			fmt.Fprintf(p.Out, "\n%s\n", cli.Paint(p.Color, cli.Green, "nothing is violated"))
		}
		return
	}
	// The heading is dim, and the state of each finding, in the first column, is bold.
	paint := func(row, column int, cell string) string {
		if row == 0 {
			return cli.Paint(p.Color, cli.Dim, cell)
		}
		return cli.Paint(p.Color && column == 0, cli.Bold, cell)
	}
	fmt.Fprintf(p.Out, "\n%s", cli.LayOut(rows, cli.Width(cli.Unlimited), paint))
	p.printFollowUpCommands(r, unshrunk)
}

// printFollowUpCommands prints the command that runs the first saved finding against every version, unless the campaign
// ran modified algorithms (p.Variant). If some findings are not shrunk yet, it also says why, and how to shrink them.
func (p *Printer) printFollowUpCommands(r *fuzz.Result, unshrunk int) {
	// A finding is Gone if an earlier run found it and the model does not violate it any more.
	firstSaved := slices.IndexFunc(r.Findings, func(f *fuzz.Finding) bool { return !f.Gone && f.File != "" })
	if !p.Variant && firstSaved >= 0 {
		fmt.Fprintf(p.Out, "\nto run the first against every version: gyre run %s\n", cli.Quote(r.Findings[firstSaved].File))
	}
	if unshrunk > 0 && p.Config.Corpus != "" {
		why := "time ran out"
		if r.Verdict.Interrupted {
			why = "it was interrupted"
		}
		fmt.Fprintf(p.Out, "\n%s not shrunk: %s\nto shrink all: %s\n"+
			"to shrink one: gyre shrink FILE\n", cli.Plural(unshrunk, "finding"), why, Resume(p.Config.Corpus))
	}
}

// printUnsaved prints the plans of findings that could not be saved, so that they are not lost.
func (p *Printer) printUnsaved(r *fuzz.Result) {
	for _, f := range r.Findings {
		if f.File == "" {
			fmt.Fprintf(p.Out, "\nnot saved: %s, seed %s: %s\n%s", display.Bucket(f.Bucket), f.Seed, f.Text,
				display.Scenario(f.Plan.String()))
		}
	}
}

// Resume returns the command line that resumes the campaign in a corpus directory.
func Resume(dir string) string {
	if dir == corpus.Dir {
		return "gyre fuzz --resume"
	}
	return "gyre fuzz --resume --corpus " + cli.Quote(dir)
}

// Exit returns the error that sets the exit code of a campaign, or nil if it is green. An interrupted campaign says so
// even if it has new findings, since scripts resume it for that code.
func Exit(r *fuzz.Result) error {
	switch outcome := r.Verdict.Outcome(); {
	case outcome == cli.Violated && r.Verdict.Interrupted:
		return cli.Exit(cli.Interrupted, nil)
	case outcome == cli.Nondeterministic || outcome == cli.InternalError:
		i := slices.IndexFunc(r.Verdict.Problems, func(p campaign.Problem) bool { return p.Outcome == outcome })
		return cli.Exit(outcome, errors.New(r.Verdict.Problems[i].Detail))
	}
	return r.Verdict.Exit()
}
