package runreport

import (
	"fmt"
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
	add := func(name string, run int) {
		table = append(table, append([]string{strings.TrimPrefix(r.withPinned(name), "with ")}, counts(run)...))
	}
	// addRanges adds the versions for which runOf returns a run.
	addRanges := func(suffix string, runOf func(Version) (run int, ok bool)) {
		for start, end := 0, 0; start < len(r.Versions); start = end {
			run, ok := runOf(r.Versions[start])
			for end = start + 1; ok && end < len(r.Versions); end++ {
				if next, ok := runOf(r.Versions[end]); !ok || !slices.Equal(counts(run), counts(next)) {
					break
				}
			}
			if ok {
				add(describeRange(r.Versions, start, end)+suffix, run)
			}
		}
	}
	addRanges("", func(v Version) (int, bool) { return v.Off, true })
	addRanges(", ha.enabled", func(v Version) (int, bool) { return v.On, !slices.Equal(counts(v.On), counts(v.Off)) })
	for run, o := range r.Runs {
		hasRun := func(g *runGroup) bool { return slices.Contains(g.runs, run) }
		if _, isVersion := r.newestVersion(run); !isVersion && slices.ContainsFunc(groups, hasRun) {
			add(Name(o.Algorithm), run)
		}
	}
	return table
}

// printRatesTable prints ratesTable. Columns that do not fit the terminal continue in a second table.
func (r *Report) printRatesTable() {
	const nameWidth, headingWidth, gap = 30, 11, 2
	table, groups := r.ratesTable(), r.groupByOutcome()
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
					isRed := r.Color && i > 0 && cell != "0" && groups[from+n-1].Fails
					text += cli.Paint(isRed, cli.BoldRed, fmt.Sprintf("%*s", gap+widths[from+n], cell))
				}
				fmt.Fprintln(r.W, strings.TrimRight(text, " "))
			}
		}
		fmt.Fprintln(r.W)
	}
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
