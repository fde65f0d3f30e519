package runreport

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/trace"
	"gyre/internal/ziti/campaign/doubt"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/study/advice"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// Run is one algorithm's run.
type Run struct {
	*play.Outcome
	Wall     time.Duration
	Diverged string // where a second run of the same plan differed; empty if it did not
	Err      error

	evidence *judge.Evidence
	policy   judge.Policy
	reduced  *judge.Evidence // about the run without some steps, if only that fails

	mismatches []play.Mismatch // the expectations that it does not meet
	nearby     []*play.Outcome // with other seeds, which have the expected violations that it lacks
}

// Report is the output of gyre run.
type Report struct {
	Plan      *plan.Plan
	Scenario  string // as the user typed it
	Recorded  string // the property whose violation the scenario's corpus file records, or empty
	Runs      []Run
	Versions  []Version // released versions; empty if the user has chosen what to play
	Others    []Run     // the runs of versions that are not among the others
	Plain     bool      // no flag changed the run
	AsWritten bool      // no flag changed it but the choice of releases
	Forks     bool      // runs were repeated with other random numbers
	Chosen    string    // the releases that -a names
	Set       []string  // settings that the user has chosen, as name=value

	Seeds  Seeds // those of --seeds, if it was given
	Sample bool  // nothing names a seed, so the results of several are counted
	Twice  bool  // each run is repeated, to check determinism

	// IsDemo is set for gyre run without arguments, which shows the spin on one screen and leaves out other remarks.
	IsDemo bool

	// Interrupted, which may be nil, reports whether the user wants no more seeds. It is first called when a run has
	// ended, since until then an interruption loses nothing.
	Interrupted func() bool

	W       io.Writer
	Live    *cli.Live // shows how many seeds have been counted
	Color   bool
	Verbose bool
	JSON    bool
	Update  bool // expectations will be written

	Command func(Command) string // formats a command line

	// Omissions say what the user has asked for, and the runs leave out.
	Omissions []cli.Note

	// EveryVersion, if set, is the report whose rates this one shows. JSON has runs of the models only.
	EveryVersion *Report

	adviser   *advice.Adviser
	worstPass worstPass
	advised   map[*play.Outcome]advice.Advice
	whole     *Report // of which this report is a part, or nil
	lastWhy   string  // the reason that the last lines of the text give for an unknown result

	planned  []play.Options // of Runs and Others
	rates    *rates         // nil for a single seed
	examples map[runKey]*Report
	label    string // names the only run of a report that is part of another; see alone

	// skippedRuns names the algorithms that cannot run the scenario, and says why.
	skippedRuns string
	trials      *doubt.Trials         // shared by all versions and seeds
	races       map[int][]doubt.Doubt // by run
}

// Require lets a property decide the result of the run even if it is advisory, as an expected one does.
func (o Run) Require(property string) {
	for i := range o.Report.Verdicts {
		v := &o.Report.Verdicts[i]
		v.Advisory = v.Advisory && v.Property != property
	}
}

// Headline is the first line of a scenario's story without its name, or "" if it has no story.
func Headline(p *plan.Plan) string {
	if len(p.Story) == 0 {
		return ""
	}
	return strings.TrimPrefix(p.Story[0], p.Name+": ")
}

// Print writes the report as text followed by the notes or, with --json, as one line of JSON for each run.
func (r *Report) Print(notes []string) error {
	if !r.JSON {
		if r.Verbose {
			r.printText()
			r.printConclusion()
		} else {
			r.printScreen()
		}
		for _, text := range notes {
			fmt.Fprintf(r.W, "\n%s\n", text)
		}
		return nil
	}
	for run := range r.Runs {
		if err := r.printJSON(run); err != nil {
			return err
		}
	}
	return nil
}

// printText writes the report for people: the summary, outages, metrics and caveats, and the commands that lead to
// the runs. --verbose adds all verdicts and their causes.
func (r *Report) printText() {
	if len(r.Plan.Story) > 0 {
		title := cli.Hang(r.Plan.Name+": "+Headline(r.Plan), cli.Width(cli.PageWidth), 0)
		r.section(detail)
		io.WriteString(r.W, strings.Replace(title, r.Plan.Name, cli.Paint(r.Color, cli.Bold, r.Plan.Name), 1))
		r.blankLine(essential)
	}
	r.section(essential)
	if r.Sound() && !r.Update {
		_, r.lastWhy = r.conclude()
	}
	if r.rates != nil {
		r.printRates()
	} else {
		r.printSummary()
		r.blankLine(detail)
		r.printDetails(r)
		if r.IsDemo {
			r.abridge()
			return
		}
		r.section(detail)
		r.printField("seed", r.Runs[0].Seed.String())
		featured := featuredGroup(r.groupByOutcome())
		if !featured.isFailure() { // The report of a failure has its command.
			r.printField("replay", r.Repeat())
		}
		r.printViews(featured)
	}
}

// printDetails prints what follows the summary. The outages and caveats are those of shown, which has the runs that the
// summary has described.
func (r *Report) printDetails(shown *Report) {
	if r.Verbose {
		shown = r
		r.printTable()
	}
	shown.printOutages()
	r.section(essential)
	r.printMeasures()
	if r.Verbose {
		r.printRulings()
	}
	r.section(caveat)
	shown.printPerRun("also", shown.Runs, otherHarms)
	r.printVacuity()
	r.section(caveat)
	r.printExcused()
	shown.printCaveats()
	r.section(extra)
	r.printNamesakes()
}

// labelWidth is the width of the labels before remarks and commands.
const labelWidth = 9

// printField prints a label, and a text that must stay on one line.
func (r *Report) printField(label, text string) {
	fmt.Fprintf(r.W, "%-*s%s\n", labelWidth, label, text)
}

// printRemark prints a label, and a text that it wraps.
func (r *Report) printRemark(label, text string) {
	fmt.Fprintf(r.W, "%-*s%s", labelWidth, label, cli.Hang(text, cli.Width(cli.PageWidth), labelWidth))
}

// printConclusion prints the last lines, which must agree with the exit code: why the result is inconclusive, or how it
// compares with the scenario's expectations.
func (r *Report) printConclusion() {
	switch outcome, why := r.conclude(); {
	case !r.Sound(): // Exit reports it
	case outcome == cli.Inconclusive && !r.Update:
		text := cli.Hang(notKnown+": "+PlainVersions(r.withResult(why)), cli.Width(cli.PageWidth), 2)
		fmt.Fprintf(r.W, "\n%s", strings.Replace(text, notKnown, cli.Paint(r.Color, cli.Yellow, notKnown), 1))
	case r.checksExpectations():
		r.printNearbySeeds()
		r.printExpected()
		r.printUnexpected()
	}
}

// printTable prints a table with the verdicts of every algorithm, and one with the duration, size and digest of
// each run.
func (r *Report) printTable() {
	rows := [][]string{{"algorithm", "property", "verdict", "evidence", "when", "churn", "what happened"}}
	for run, o := range r.Runs {
		doubts := r.doubts(run)
		// Doubts are reasons to distrust a pass. When all versions are compared, a row stands for a release of the model and
		// not for one version, so only the faults of that release apply, and the versions that the scenario names.
		if r.Versions != nil {
			doubts = slices.Concat(doubt.UnknownVersions(r.Plan, ""), doubt.Faults(o.Outcome, ""))
		}
		rows = append(rows, r.verdictRows(o, doubts)...)
	}
	io.WriteString(r.W, cli.LayOut(rows, cli.Width(cli.PageWidth), r.paintVerdict))
	runs := [][]string{{"", "virtual", "wall", "events", "digest"}}
	for _, o := range r.Runs {
		runs = append(runs, []string{Name(o.Algorithm), display.Time(o.Virtual), cli.Wall(o.Wall),
			fmt.Sprint(o.Events), fmt.Sprintf("%016x", o.Digest)})
	}
	fmt.Fprintf(r.W, "\n%s\n", cli.Align(runs, r.paintHead))
}

// printCaveats prints what limits the results: unchecked properties, differences between a version and its model,
// client bugs, and algorithms that could not run.
func (r *Report) printCaveats() {
	r.printNotes(cli.NotApplicable, r.all(), r.uncheckedWarning)
	r.section(detail)
	r.printSecondOpinions()
	r.section(cause)
	r.printClientFault()
	r.printNotes(cli.Advice, r.Runs, r.notes)
	r.section(caveat)
	for _, note := range r.Omissions {
		if !r.isSaidLast(note.Text) {
			io.WriteString(r.W, cli.Hang(PlainVersions(note.String()), cli.Width(cli.PageWidth), 2))
		}
	}
	if r.skippedRuns != "" {
		fmt.Fprintf(r.W, "skipped  %s", cli.Hang(r.skippedRuns, cli.Width(cli.PageWidth), 9))
	}
}

// Playable returns those runs in all whose algorithm can run the scenario. It remembers for the report which were
// skipped, and why the first of them was. A single run is always kept, so that running it reports the error.
func (r *Report) Playable(ctx context.Context, all []play.Options) []play.Options {
	if len(all) == 1 {
		return all
	}
	var skipped []string
	var firstErr error
	playable := slices.DeleteFunc(all, func(o play.Options) bool {
		err := r.Plan.Plays(o.Algorithm)
		if err == nil {
			return false
		}
		skipped = append(skipped, Name(o.Algorithm))
		firstErr = cmp.Or(firstErr, err)
		return true
	})
	if firstErr != nil {
		reason := strings.TrimPrefix(firstErr.Error(), r.Plan.Name+": ") // The report names the scenario already.
		r.skippedRuns = strings.Join(skipped, ", ") + ": " + reason
		if r.Chosen != "all" {
			r.Omissions, r.skippedRuns = append(r.Omissions, cli.Omit(ctx, "%s", reason)), ""
		}
	}
	return playable
}

// printPerRun prints remarks about runs, each under the label head. texts returns the remarks about one run. A
// remark that several runs share is printed once, after the names of their algorithms.
func (r *Report) printPerRun(head string, runs []Run, texts func(o Run) []string) {
	var order []string
	runsByText := map[string][]int{}
	for run, o := range runs {
		for _, text := range texts(o) {
			if runsByText[text] == nil {
				order = append(order, text)
			}
			runsByText[text] = append(runsByText[text], run)
		}
	}
	for _, text := range order {
		r.printRemark(head, r.namesOf(runsByText[text])+": "+PlainVersions(text))
	}
}

// printNotes is printPerRun for notes of one kind.
func (r *Report) printNotes(kind cli.NoteKind, runs []Run, texts func(o Run) []string) {
	r.printPerRun(cli.Note{Kind: kind}.Label(), runs, texts)
}

// uncheckedWarning returns a warning if most properties of a run could not be checked, as when it has no terminators.
// Such a run would otherwise look healthy. The sign of that is that convergence was not checked, and the warning counts
// the properties that were skipped for the same reason. A verbose report shows them anyway, and gets no warning.
func (r *Report) uncheckedWarning(o Run) []string {
	convergence := o.Report.Verdict("converges")
	if r.Verbose || o.Fault != nil || convergence.Status != verdict.NotJudged {
		return nil
	}
	unchecked := 0
	for i := range o.Report.Verdicts {
		if v := &o.Report.Verdicts[i]; v.Status == verdict.NotJudged && v.Text == convergence.Text {
			unchecked++
		}
	}
	return []string{fmt.Sprintf("%d of %d properties were not checked, because %s (-v shows them)", unchecked,
		len(o.Report.Verdicts), convergence.Text)}
}

// printExpected prints where the verdicts differ from the scenario's expectations, and which properties have no
// expectation yet, with a hint at --update.
func (r *Report) printExpected() {
	mismatches := r.mismatches()
	if len(mismatches) == 0 {
		if !r.IsDemo && !r.hasUnexpected() { // Nobody who first sees the spin knows of the scenario's expectations.
			fmt.Fprintf(r.W, "\n%s\n", cli.Paint(r.Color, cli.Green, "as expected"))
		}
		return
	}
	var differences, withoutExpectation []string
	for _, m := range mismatches {
		if hasExpectation := m.Want != ""; hasExpectation {
			differences = append(differences, fmt.Sprintf("  %s, %s, line %d\n    want  %s\n    have  %s\n",
				m.Property, m.Algorithm, m.Line, m.Want, m.Got))
		} else if !slices.Contains(withoutExpectation, m.Property) {
			withoutExpectation = append(withoutExpectation, m.Property)
		}
	}

	if len(differences) > 0 {
		fmt.Fprintf(r.W, "\n%s\n%s", cli.Paint(r.Color, cli.Red, "not as expected:"), strings.Join(differences, ""))
		if seed, _ := r.decidingSeed(); seed != r.Plan.Seed {
			fmt.Fprintf(r.W, "\nThat is with seed %s. To expect this result, add the line \"seed %[1]s\",\n"+
				"and run: gyre run FILE --update\n", seed)
		} else if !r.Update {
			fmt.Fprintln(r.W, "\nIf the scenario is unchanged, the model has been corrected since it was written.\n"+
				"Review the differences, then accept them with: gyre run FILE --update")
		}
	}
	if len(withoutExpectation) > 0 && !r.Update {
		fmt.Fprintf(r.W, "\n%s for %s: gyre run FILE --update writes it\n",
			cli.Paint(r.Color, cli.Yellow, "nothing is expected yet"), strings.Join(withoutExpectation, ", "))
	}
}

// The columns of the table of verdicts.
const (
	algorithmColumn = iota
	propertyColumn
	verdictColumn
	evidenceColumn
	whenColumn
	churnColumn
)

// verdictRows returns the table rows for one run: every verdict if the report is verbose, and otherwise the violated
// and unknown ones, or the scenario's main property if all hold. A limit or an internal error gets a row of its own.
// doubts are the reasons to distrust a pass of this run.
func (r *Report) verdictRows(o Run, doubts []doubt.Doubt) [][]string {
	name := Name(o.Algorithm)
	if o.Fault != nil {
		return [][]string{{name, "", "fault", "", "", "", o.Fault.Text}}
	}
	var rows [][]string
	var headline []string // the row of the scenario's main property, or else the first
	for i := range o.Report.Verdicts {
		v := &o.Report.Verdicts[i]
		row := verdictRow(o, v, doubts)
		isMainProperty := len(r.Plan.Expect) > 0 && v.Property == r.Plan.Expect[0].Property
		if isMainProperty || headline == nil {
			headline = row
		}
		isProblem := !v.Advisory && (v.Status == verdict.Violated || v.Status == verdict.Unknown)
		if r.Verbose || isProblem {
			rows = append(rows, row)
		}
	}
	switch {
	case o.Limit != nil:
		rows = append(rows, []string{name, "", "unknown", "", "", "", describeLimit(o)})
	case len(rows) == 0 && headline != nil:
		rows = append(rows, headline)
	}
	for i := 1; i < len(rows); i++ { // Only the first row has what is the same for the whole run.
		rows[i][algorithmColumn], rows[i][churnColumn] = "", ""
	}
	return rows
}

// verdictRow returns the table row for the verdict v of the run o. The columns are: algorithm, property, verdict,
// evidence, when, churn, what happened.
func verdictRow(o Run, v *verdict.Verdict, doubts []doubt.Doubt) []string {
	status := doubt.Status(v, doubts).String()
	if v.Status == verdict.NotJudged {
		status = "not checked"
	}
	row := []string{Name(o.Algorithm), v.Property, status, "", "", thousandths(o.Report.Churn), v.Text}
	if v.Status == verdict.Violated {
		row[whenColumn] = trace.Clock(v.At)
		if v.Rung != verdict.None {
			row[evidenceColumn] = display.Evidence(v.Rung.String())
		}
	}
	return row
}

// paintVerdict colours a cell of the table of verdicts: it dims the heading, and gives each verdict its colour.
func (r *Report) paintVerdict(row, column int, cell string) string {
	if row == 0 {
		return r.paintHead(row, column, cell)
	}
	if column != verdictColumn {
		return cell
	}
	colors := map[string]string{
		"holds": cli.Green, "violated": cli.BoldRed, "unknown": cli.Yellow, "fault": cli.BoldMagenta,
	}
	code := colors[cell]
	return cli.Paint(r.Color && code != "", code, cell)
}

func (r *Report) paintHead(row, _ int, cell string) string {
	return cli.Paint(r.Color && row == 0, cli.Dim, cell)
}

// thousandths renders n/1000 with one decimal.
func thousandths(n uint64) string {
	n = (n + 50) / 100
	return fmt.Sprintf("%d.%d", n/10, n%10)
}
