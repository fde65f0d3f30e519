package runreport

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/wrap"
)

// ratesTable returns a row for each range of versions that behave alike, with the number of seeds that have each
// outcome. The first row has the headings. It returns nil for a single seed.
func (r *Report) ratesTable() [][]string {
	if r.EveryVersion != nil {
		return r.EveryVersion.ratesTable()
	}
	if r.rates == nil {
		return nil
	}
	groups, table := r.groupByOutcome(), [][]string{{"version"}}
	for _, g := range groups {
		table[0] = append(table[0], g.Words)
	}
	counts := func(run int) (cells []string) {
		for _, g := range groups {
			cells = append(cells, strconv.Itoa(r.rates.find(run, g.Words).count))
		}
		return cells
	}
	for _, row := range r.rowsOfRates(func(a, b int) bool { return slices.Equal(counts(a), counts(b)) }) {
		table = append(table, append([]string{row.name}, counts(row.runs[0])...))
	}
	return table
}

// A ratesRow is a range of versions, or a model.
type ratesRow struct {
	name string
	runs []int
}

// rowsOfRates returns a row for each range of versions whose runs are alike.
func (r *Report) rowsOfRates(areAlike func(run, other int) bool) (rows []ratesRow) {
	groups := r.groupByOutcome()
	add := func(name string, runs ...int) {
		rows = append(rows, ratesRow{strings.TrimPrefix(r.withPinned(name), "with "), runs})
	}
	// addRanges adds the versions for which runOf returns a run.
	addRanges := func(suffix string, runOf func(Version) (run int, ok bool)) {
		for start, end := 0, 0; start < len(r.Versions); start = end {
			run, ok := runOf(r.Versions[start])
			runs := []int{run}
			for end = start + 1; ok && end < len(r.Versions); end++ {
				next, ok := runOf(r.Versions[end])
				if !ok || !areAlike(run, next) {
					break
				}
				runs = append(runs, next)
			}
			if ok {
				add(describeRange(r.Versions, start, end)+suffix, runs...)
			}
		}
	}
	addRanges("", func(v Version) (int, bool) { return v.Off, true })
	addRanges(", ha.enabled", func(v Version) (int, bool) { return v.On, !areAlike(v.On, v.Off) })
	for run, o := range r.Runs {
		hasRun := func(g *runGroup) bool { return slices.Contains(g.runs, run) }
		if _, isVersion := r.newestVersion(run); !isVersion && slices.ContainsFunc(groups, hasRun) {
			add(Name(o.Algorithm), run)
		}
	}
	return rows
}

// maxTableLines is the share of the screen that the table of rates may take.
const maxTableLines = 9

// printRatesTable prints ratesTable. Without -v, it merges columns and then rows until the table is small enough.
func (r *Report) printRatesTable() {
	table := r.ratesTable()
	failing := 0 // columns, which come first
	for _, g := range r.groupByOutcome() {
		if g.Fails {
			failing++
		}
	}
	isTooTall := func() bool { return !r.Verbose && height(r.formatRates(table, failing)) > maxTableLines }
	if isTooTall() && failing > 2 {
		r.abridge()
		table, failing = mergeFailures(table, failing, featuredGroup(r.groupByOutcome()).Words), 2
	}
	if isTooTall() {
		r.abridge()
		table, failing = r.coarseRates(), 1
	}
	io.WriteString(r.W, r.formatRates(table, failing))
}

// mergeFailures returns a table in which the first columns of outcomes, except the named one, are summed up.
func mergeFailures(table [][]string, failing int, except string) (merged [][]string) {
	kept := slices.Index(table[0], except)
	for _, row := range table {
		sum := 0
		for column := 1; column <= failing; column++ {
			if n, err := strconv.Atoi(row[column]); err == nil && column != kept {
				sum += n
			}
		}
		merged = append(merged, slices.Concat([]string{row[0], row[kept], strconv.Itoa(sum)}, row[failing+1:]))
	}
	merged[0][2] = "fails otherwise"
	return merged
}

// coarseRates is like ratesTable, but only tells failures from unknown results and passes. Neighbouring versions share
// a row if their worst results are alike, so that a cell may have a range.
func (r *Report) coarseRates() [][]string {
	const fails, unknown, passes = 0, 1, 2
	counts := func(run int) (n [3]int) {
		for _, t := range r.rates.byRun[run] {
			switch g := (runGroup{Result: t.Result}); {
			case g.Fails:
				n[fails] += t.count
			case !g.isClean():
				n[unknown] += t.count
			default:
				n[passes] += t.count
			}
		}
		return n
	}
	worst := func(run int) int { return slices.IndexFunc(new(counts(run))[:], func(n int) bool { return n > 0 }) }
	table := [][]string{{"version", "fails", notKnown, "passes"}}
	for _, versions := range r.rowsOfRates(func(a, b int) bool { return worst(a) == worst(b) }) {
		row := []string{versions.name}
		for column := range passes + 1 {
			least, most := r.rates.Count, 0
			for _, run := range versions.runs {
				least, most = min(least, counts(run)[column]), max(most, counts(run)[column])
			}
			row = append(row, strings.Join(slices.Compact([]string{strconv.Itoa(least), strconv.Itoa(most)}), "-"))
		}
		table = append(table, row)
	}
	return table
}

// formatRates lays out a table whose first columns of outcomes are failures. Columns that do not fit the terminal
// continue in a second table.
func (r *Report) formatRates(table [][]string, failing int) string {
	const nameWidth, headingWidth, gap = 30, 11, 2
	var b strings.Builder
	cells, widths := make([][][]string, len(table)), make([]int, len(table[0]))
	for i, row := range table {
		for column, cell := range row {
			lines := wrap.Words(cell, headingWidth)
			if column == 0 {
				lines = wrap.Words(cell, nameWidth)
			}
			cells[i] = append(cells[i], lines)
			for _, line := range lines {
				widths[column] = max(widths[column], len(line))
			}
		}
	}
	for from, to := 1, 1; from < len(widths); from = to {
		room := cli.Width(cli.PageWidth) - gap - widths[0]
		for ; to < len(widths) && (to == from || room >= gap+widths[to]); to++ {
			room -= gap + widths[to]
		}
		for i, row := range cells {
			for _, line := range alignAtBottom(slices.Concat(row[:1], row[from:to])) {
				text := fmt.Sprintf("  %-*s", widths[0], line[0])
				for n, cell := range line[1:] {
					isRed := r.Color && i > 0 && cell != "0" && from+n <= failing
					text += cli.Paint(isRed, cli.BoldRed, fmt.Sprintf("%*s", gap+widths[from+n], cell))
				}
				fmt.Fprintln(&b, strings.TrimRight(text, " "))
			}
		}
		fmt.Fprintln(&b)
	}
	return strings.TrimSuffix(b.String(), "\n")
}

// alignAtBottom turns cells of several lines into lines of cells. All cells end in the last line.
func alignAtBottom(cells [][]string) [][]string {
	height := len(slices.MaxFunc(cells, func(a, b []string) int { return len(a) - len(b) }))
	lines := make([][]string, height)
	for _, cell := range cells {
		for i, text := range append(make([]string, height-len(cell)), cell...) {
			lines[i] = append(lines[i], text)
		}
	}
	return lines
}

// failsWithSomeSeed reports whether a planned run has a failure that meets a condition, with any seed of the rates.
func (r *Report) failsWithSomeSeed(run int, meets func(tally) bool) bool {
	return r.rates != nil && slices.ContainsFunc(r.rates.byRun[run], func(t tally) bool { return t.Fails && meets(t) })
}

// RunsToCompare returns the runs that a page shows beside its example. It leaves out those that pass only because of
// their seed.
func (r *Report) RunsToCompare() (runs []Run) {
	for run, o := range r.Runs {
		fails := r.summarizeWithCaveats(run, r.mainProperty()).Fails
		if fails || !r.failsWithSomeSeed(run, func(tally) bool { return true }) {
			runs = append(runs, o)
		}
	}
	return runs
}
