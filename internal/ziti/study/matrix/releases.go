package matrix

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"gyre/checker"
	"gyre/internal/cli"
	"gyre/internal/parallel"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Releases compares releases over several scenarios and seeds.
type Releases struct {
	Algorithms []model.Algorithm // nil is every release
	Set        []string          // settings, as name=value

	Seeds int
	Long  bool // name every violated property, a line per release
	Color bool
	Out   io.Writer
	Live  *cli.Live

	// Interrupted, which may be nil, is asked after each run whether to print the results so far and end.
	Interrupted func() bool
}

// Print runs every scenario with every release and seed, and prints the rows of each scenario as soon as its runs
// are done.
func (m *Releases) Print(plans []*plan.Plan) error {
	// By default: all releases, with the upcoming one before the reference algorithm, which is last.
	algorithms := slices.Insert(model.Algorithms(), len(model.Algorithms())-1, model.NextAlgorithm())
	if m.Algorithms != nil {
		algorithms = m.Algorithms
	}
	runsPerScenario := len(algorithms) * m.Seeds
	m.printHeader(algorithms)

	// Runs are numbered by scenario, then algorithm, then seed, and their results come in that order.
	total := len(plans) * runsPerScenario
	scenarioOf := func(run int) *plan.Plan { return plans[run/runsPerScenario] }
	algorithmOf := func(run int) int { return run % runsPerScenario / m.Seeds }
	execute := func(run int) sample {
		a, seed := algorithms[algorithmOf(run)], sim.Seed(run%m.Seeds+1)
		set := scenarioOf(run).SettingsFor(a.Version, m.Set...)
		return runSample(scenarioOf(run), play.Options{Algorithm: a, Seed: &seed, Set: set, NoDigest: true, Hush: true})
	}

	violations := make([]Votes, len(algorithms)) // of the current scenario, by algorithm
	done := 0
	for s := range parallel.Each(total, execute) {
		if s.err != nil {
			m.Live.Clear()
			return s.err
		}
		scenario := scenarioOf(done)
		violations[algorithmOf(done)].Add(s.Decision)
		done++
		m.Live.Show(func() string {
			return fmt.Sprintf("%s  %s", cli.Bar(float64(done)/float64(total)), scenario.Name)
		})
		isInterrupted := m.Interrupted != nil && m.Interrupted()
		if scenarioComplete := done%runsPerScenario == 0; scenarioComplete || isInterrupted {
			m.Live.Clear()
			m.printRows(scenario.Name, algorithms, violations)
			clear(violations)
		}
		if isInterrupted {
			return cli.Exit(cli.Interrupted, fmt.Errorf("interrupted: %s has had %d of its %d runs, release by release",
				scenario.Name, (done-1)%runsPerScenario+1, runsPerScenario))
		}
	}
	if !m.Long {
		fmt.Fprintf(m.Out, matrixLegend, m.Seeds)
	}
	return nil
}

// matrixLegend explains the cells. Its argument is the number of seeds.
const matrixLegend = `
%[1]d/%[1]d  violated with all of the seeds 1 to %[1]d
.      holds with all of them
?      not violated, but not known with some of them; gyre run -a says why
-      not run: in the model this release has no SDKs, or cannot be mixed
`

// Widths of the matrix, so that it fits a terminal of 80 columns.
const (
	nameWidth = 29
	cellWidth = 5
)

// releaseHead abbreviates a release for the head of the matrix.
func releaseHead(a model.Algorithm) string {
	return strings.NewReplacer("ziti-", "", ".0-pre", "pre", "reference", "ref").Replace(a.Label())
}

func (m *Releases) printHeader(algorithms []model.Algorithm) {
	if m.Long {
		return
	}
	line := fmt.Sprintf("%-*s", nameWidth, "scenario: violated property")
	for _, a := range algorithms {
		line += fmt.Sprintf(" %*s", cellWidth, releaseHead(a))
	}
	fmt.Fprintln(m.Out, cli.Paint(m.Color, cli.Dim, line))
}

// printRows prints the results of one scenario, with a column per release. There is one row for each property that
// is some release's most frequent violation.
func (m *Releases) printRows(name string, algorithms []model.Algorithm, row []Votes) {
	if m.Long {
		m.printLongRows(name, algorithms, row)
		return
	}
	properties := []string{}
	for i := range row {
		if property := row[i].MostViolated(); property != "" && !slices.Contains(properties, property) {
			properties = append(properties, property)
		}
	}
	if len(properties) == 0 { // Nothing is violated, but the scenario still gets a row.
		properties = append(properties, "")
	}
	for _, property := range properties {
		label := name
		if property != "" {
			label += ": " + strings.TrimPrefix(strings.TrimPrefix(property, "no-"), "never-")
		}
		line := fmt.Sprintf("%-*s", nameWidth, label)
		for i, a := range algorithms {
			// The cell shows how many of the release's seeds violate the property.
			cell, color := row[i].cell(property)
			width := max(cellWidth, len(releaseHead(a)))
			line += " " + strings.Repeat(" ", max(0, width-len(cell))) + cli.Paint(m.Color && color != "", color, cell)
		}
		fmt.Fprintln(m.Out, line)
	}
}

// cell returns the text of a cell and its colour.
func (t *Votes) cell(property string) (text, code string) {
	switch {
	case t.runs == 0:
		return "-", cli.Dim
	case t.Violated[property] > 0:
		return fmt.Sprintf("%d/%d", t.Violated[property], t.runs), cli.BoldRed
	case t.Unknown > 0:
		return "?", cli.Yellow
	}
	return ".", cli.Green
}

// printLongRows prints the results of one scenario with a line per release, listing every violated property and
// its evidence.
func (m *Releases) printLongRows(name string, algorithms []model.Algorithm, results []Votes) {
	fmt.Fprintln(m.Out, cli.Paint(m.Color, cli.Bold, name))
	for i, a := range algorithms {
		votes, parts := &results[i], []string{}
		// A label is a property's name, followed by the kind of evidence in parentheses if there is one.
		for _, p := range checker.AllProperties() {
			for _, label := range slices.Sorted(maps.Keys(votes.byEvidence)) {
				if label == p.Name || strings.HasPrefix(label, p.Name+" (") {
					parts = append(parts, fmt.Sprintf("%s %d/%d", label, votes.byEvidence[label], votes.runs))
				}
			}
		}
		text := strings.Join(parts, ", ")
		switch {
		case votes.runs == 0:
			text = "not run: no SDKs"
		case text == "" && votes.Unknown > 0:
			text = fmt.Sprintf("unknown %d/%d", votes.Unknown, votes.runs)
		case text == "":
			text = "holds"
		}
		io.WriteString(m.Out, cli.TableRow([]int{16}, cli.Width(cli.PageWidth), "  "+a.Label(), text))
	}
}
