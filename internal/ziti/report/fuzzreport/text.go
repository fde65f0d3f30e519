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
	"strings"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/finding"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/explanation"
	"gyre/internal/ziti/campaign/fuzz"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/campaign/small"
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

	beforeSearch time.Duration // spent on the fixed scenarios, which Config.For does not count

	announced string // the symptoms and the runs that Found has printed, a line each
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
	if hasTimeLimit && shrinkingIsOn && p.Verbose {
		limit += fmt.Sprintf(" and up to %s more for shrinking", cli.Wall(c.Grace()))
	}
	releases := strings.Join(c.Labels(), ", ")
	if p.Newest && !p.Variant {
		releases += " (-a all adds older releases)"
	}
	p.printField("model", "OpenZiti: %s", releases)
	if p.Verbose || c.Strategy != fuzz.Strategies()[0][0] {
		limit += ", strategy " + c.Strategy
	}
	p.printField("search", "%s from seed %s, %s, %s", scenarios, c.First, limit, cli.Plural(c.Workers, "worker"))
	p.printField("corpus", "%s", cmp.Or(c.Corpus, nothingSaved))
}

// nothingSaved is said of a campaign without a corpus.
const nothingSaved = "nothing is saved (gyre fuzz --corpus DIR saves the findings)"

// Saved says whether the findings of an aborted campaign are saved, and how to resume it.
func Saved(c *fuzz.Config) string {
	if c.Corpus == "" {
		return nothingSaved
	}
	return "the findings are saved; resume with " + c.ResumeCommand()
}

// printField prints a label and its text, which is wrapped.
func (p *Printer) printField(keyword, format string, args ...any) {
	fmt.Fprintf(p.Out, "%-8s %s", keyword, cli.Hang(fmt.Sprintf(format, args...), cli.Width(cli.PageWidth), 9))
}

// Found prints a new finding as soon as the campaign reports it, as JSON or as one line. Unless p.Verbose is set,
// that line is printed only for the first finding with each symptom, and for one of each run.
func (p *Printer) Found(f *fuzz.Finding) {
	p.Live.Clear()
	if p.JSON {
		_ = json.NewEncoder(p.Out).Encode(findingOf(f))
		return
	}
	if f.Gone { // The list at the end says so.
		return
	}
	origin := f.Source()
	if f.Derived { // The line ends with the file.
		origin = cmp.Or(f.Extra, "mutated")
	}
	text := fmt.Sprintf("%s, %s, %s %s", display.Bucket(f.Labelled()), origin,
		cli.Plural(len(f.Plan.Steps), "directive"), cmp.Or(f.File, "not saved"))
	if symptom := fmt.Sprintln(f.State, explanation.Symptom(f.Property)); !p.Verbose {
		run := fmt.Sprintln(f.State, f.Algorithm, f.Seed)
		if strings.Contains(p.announced, symptom) || strings.Contains(p.announced, run) {
			return
		}
		p.announced += symptom + run
		text = fmt.Sprintf("%s violates %s in %s", f.Source(), f.Property, f.Label())
	}
	label := fmt.Sprintf("%-8s", f.State)
	fmt.Fprintf(p.Out, "%s %s", cli.Paint(p.Color && f.State == finding.New, cli.BoldRed, label),
		cli.Hang(text, cli.Width(cli.Unlimited), len(label)+1))
}

// Pending names the failures that Found has not printed, while their descriptions wait for the guilty hunks. These are
// the regression tests that fail, and the rates that have risen.
func (p *Printer) Pending(w io.Writer, r *fuzz.Result) {
	p.Live.Clear()
	for _, f := range r.Failures() {
		if f.Run == "" {
			text := fmt.Sprintf("%s in %s, %s", f.Sign, f.Label(), cmp.Or(f.File, "not saved"))
			fmt.Fprintf(w, "%-8s %s", f.State, cli.Hang(cli.Printable(text), cli.Width(cli.Unlimited), 9))
		}
	}
}

// Progress updates the progress line.
func (p *Printer) Progress(r *fuzz.Result) {
	if !p.baselineSet { // the rates leave out what earlier runs did
		p.baselineSet = true
		if r.Resumed > 0 {
			p.events, p.plays = r.Events, r.Plays
		}
	}
	if isAtFixedScenarios(r) {
		p.beforeSearch = r.Wall
	}
	p.Live.Show(func() string { return p.progressLine(r) })
}

func isAtFixedScenarios(r *fuzz.Result) bool {
	return r.Baseline != nil && r.Seeds == r.Resumed && r.Rerun == 0
}

// progressLine formats the progress bar with the campaign's rates and totals. Progress is measured in seeds if
// their number is known, and otherwise in time.
func (p *Printer) progressLine(r *fuzz.Result) string {
	if b := r.Baseline; isAtFixedScenarios(r) {
		return fmt.Sprintf("%s  %d/%d fixed scenarios compared with the baseline",
			cli.Bar(float64(b.Scenarios)/float64(max(b.Planned, 1))), b.Scenarios, b.Planned)
	}
	done, all := r.Seeds, r.Total
	share := 0.0
	switch {
	case all > 0:
		share = float64(done) / float64(all)
	case p.Config.For > 0:
		share = min(1, float64(r.Wall-p.beforeSearch)/float64(p.Config.For))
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
	seconds := max((r.Wall - p.beforeSearch).Seconds(), 0.001) // never divide by zero
	// A narrow line loses its last parts, so the findings come before the rates.
	return fmt.Sprintf("%s  %s seeds  %d new, %d known  %.1f runs/s  %s events/s  %s virtual  %d transitions",
		cli.Bar(share), count, r.Found(), len(r.Known), float64(r.Plays-p.plays)/seconds,
		abbreviate(float64(r.Events-p.events)/seconds), hours(r.Virtual), transitions)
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

// Summary prints the result of a campaign: each cause of its failures, the known bugs that have occurred, the totals,
// and what to do next. With p.Verbose it adds the statistics, and the table and the list of all findings.
func (p *Printer) Summary(r *fuzz.Result) {
	fmt.Fprintln(p.Out)
	layout := explanation.Options{Width: cli.Width(cli.PageWidth), Color: p.Color, Verbose: p.Verbose}
	fmt.Fprint(p.Out, explanation.Reports(p.causes(r), layout))
	p.printBugs(r)
	counted := withoutPassingTests(r)
	listed := counted
	if p.Verbose {
		p.printStatistics(r)
		p.printUnnamed(r)
		p.printFindings(r)
	} else {
		p.printKnown(r)
		p.printUnnamed(r)
		p.printTotals(r)
		listed = slices.DeleteFunc(slices.Clone(listed), func(f finding.Finding) bool {
			return f.State != finding.Preexisting && f.State != finding.Stale
		})
	}
	if r.Small.Runs > 0 {
		p.printField("covered", "%s", r.Small)
		for _, a := range p.Config.Algorithms {
			if !small.RunsIn(a) {
				p.printField("skipped", "all of those in %s, which has no programs", a.Name)
			}
		}
	}
	if r.Drills > 0 {
		p.printField("also", "%d fresh drills, and %d short scenarios", r.Drills, r.Extras)
	}
	p.printUnshrunk(r)
	if p.Config.Corpus == "" {
		fmt.Fprintf(p.Out, "\n%s\n", nothingSaved)
	} else {
		p.printUnsaved(r)
	}
	if len(counted) > 0 {
		_, list, _ := strings.Cut(finding.List(listed, cli.Width(cli.PageWidth)), "\n") // Its first line counts only these.
		fmt.Fprintf(p.Out, "\nFindings: %s\n%s", finding.Count(counted), list)
	}
	if text := unaccepted(r, p.Config); text != "" {
		fmt.Fprintf(p.Out, "\n%s\n", text)
	}
	if problems := campaign.Summary(p.problems(r), cli.Width(cli.PageWidth)); problems != "" {
		fmt.Fprintf(p.Out, "\n%s", problems)
	}
	if r.Reach != nil {
		fmt.Fprintln(p.Out)
		r.Reach.Print(p.Out)
	}
	p.printNext(r)
}

// causes groups the failures of the campaign.
func (p *Printer) causes(r *fuzz.Result) []explanation.Cause { return explanation.Group(r.Failures()) }

// problems returns those that are worth printing. A change that makes some rates rise makes others fall, and the
// advice for these, to record the baseline again, would hide the regression.
func (p *Printer) problems(r *fuzz.Result) []campaign.Problem {
	if p.Verbose || r.News() == 0 {
		return r.Verdict.Problems
	}
	return slices.DeleteFunc(slices.Clone(r.Verdict.Problems), func(p campaign.Problem) bool {
		return p.Remedy == fuzz.FallenRemedy
	})
}

// seeds returns the number of seeds, and says which of them an earlier run of the campaign has done.
func seeds(r *fuzz.Result) string {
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
	return fmt.Sprint(r.Seeds, before)
}

func (p *Printer) printStatistics(r *fuzz.Result) {
	seconds := max(r.Wall.Seconds(), 0.001)
	p.printField("seeds", "%s", seeds(r))
	// p.plays and p.events are the runs and events from before the campaign was resumed, which the rates exclude.
	p.printField("runs", "%d, %.1f/s, %s events/s, %s virtual in %s", r.Plays, float64(r.Plays-p.plays)/seconds,
		abbreviate(float64(r.Events-p.events)/seconds), hours(r.Virtual), cli.Wall(r.Wall))
	p.printField("replayed", "%d to check determinism", r.Twice)
	p.printField("checked", "%d by porcupine, which finds them linearizable", r.Porcupine)
	p.printField("unknown", "%d with an unknown property, %d with a skipped directive", r.Unknown,
		r.Skipped)
	p.printUnresolved(r)
	if p.Config.Holds.Name != "" {
		p.printField("shared", "%s that cannot be told from those of %s", cli.Plural(int(r.Shared), "violation"),
			p.Config.Holds.Name)
	}
	for i, a := range p.Config.Algorithms {
		p.printField("states", "%d transitions of %s", r.Coverage[i], a.FullName())
	}
	if text := compared(r, p.Config); text != "" {
		p.printField("baseline", "%s", text)
	}
	p.printField("kinds", "%s", kinds(r))
	fmt.Fprintf(p.Out, "\n%s", &r.Drawn)
}

// unaccepted says how to pass the findings of earlier campaigns. It returns "" if none of them fails.
func unaccepted(r *fuzz.Result, c *fuzz.Config) string {
	if len(r.Unaccepted) == 0 {
		return ""
	}
	return fmt.Sprintf("%s has %s from earlier campaigns, which nobody has accepted\n"+
		"to count them as known, add: --known %s", c.Corpus, cli.Plural(len(r.Unaccepted), "finding"), cli.Quote(c.Corpus))
}

// seedAlone returns the seed of a finding, or "" if that does not show it by itself.
func seedAlone(seed fmt.Stringer, isDerived bool) string {
	if isDerived {
		return ""
	}
	return seed.String()
}

// printFindings prints the table of findings, new ones before known ones.
func (p *Printer) printFindings(r *fuzz.Result) {
	rows := [][]string{{"", "runs", "algorithm", "property", "evidence", "size", "seed", "class", "rule", "file"}}
	state := func(cause string) string { return string(r.Lookup(cause).State) }
	for _, f := range r.Findings {
		b, size := f.Labelled(), fmt.Sprint(len(f.Plan.Steps))
		if p.isUnshrunk(r, f) {
			size += " not shrunk"
		}
		rows = append(rows, []string{state(f.Cause()), fmt.Sprint(f.Count), b.Algorithm, b.Property,
			display.Evidence(b.Rung), size, seedAlone(f.Seed, f.Derived), b.Class, ruleOf(f.Violation, r.Lookup(f.Cause())),
			f.File})
	}
	for _, k := range r.Known {
		b := k.First.Labelled()
		rows = append(rows, []string{state(k.Cause), fmt.Sprint(k.Count), b.Algorithm, b.Property,
			display.Evidence(b.Rung), "", seedAlone(k.Seed, k.Derived), b.Class, ruleOf(k.First, r.Lookup(k.Cause)), k.File})
	}
	if len(rows) == 1 { // There is only the heading.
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
}

// ruleOf names the rule that has decided the finding of a violation. Those of package campaign follow the judge's.
func ruleOf(v attribution.Violation, f finding.Finding) string {
	switch rule := judge.RuleOf(judge.Search, v); {
	case !rule.Counts || f.Fails:
		return rule.Name
	case f.State == finding.Preexisting:
		return "base"
	case f.State == finding.Known:
		return "saved"
	}
	return ""
}

func (p *Printer) isUnshrunk(r *fuzz.Result, f *fuzz.Finding) bool {
	return r.Lookup(f.Cause()).Fails && f.File != "" && p.Config.Shrink >= 0 && !f.Shrunk
}

// printUnshrunk says why some findings are not shrunk yet, and how to shrink them.
func (p *Printer) printUnshrunk(r *fuzz.Result) {
	unshrunk := 0
	for _, f := range r.Findings {
		if p.isUnshrunk(r, f) {
			unshrunk++
		}
	}
	if unshrunk > 0 && p.Config.Corpus != "" {
		why := "time ran out"
		if r.Verdict.Interrupted {
			why = "it was interrupted"
		}
		fmt.Fprintf(p.Out, "\n%s not shrunk: %s\nto shrink all: %s\n"+
			"to shrink one: gyre shrink FILE\n", cli.Plural(unshrunk, "finding"), why, p.Config.ResumeCommand())
	}
}

// printUnsaved prints the plans of findings that could not be saved, so that they are not lost.
func (p *Printer) printUnsaved(r *fuzz.Result) {
	for _, f := range r.Findings {
		if f.File == "" && (p.Verbose || r.Lookup(f.Cause()).State != finding.Preexisting) {
			fmt.Fprintf(p.Out, "\nnot saved: %s, %s: %s\n%s", display.Bucket(f.Bucket), f.Source(), f.Text,
				display.Scenario(f.Plan.String()))
		}
	}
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
