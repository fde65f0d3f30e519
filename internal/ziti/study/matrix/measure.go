package matrix

import (
	"fmt"
	"io"
	"slices"

	"gyre/checker/gauge"
	"gyre/internal/cli"
	"gyre/internal/parallel"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A Row holds the measurements of one scenario in one release.
type Row struct {
	Plan      *plan.Plan
	Algorithm model.Algorithm

	votes    Votes
	readings []*gauge.Reading
}

// Measure runs each row (a scenario with a release) with the seeds 1 to seeds, and prints a table of the median
// and worst measurements. live shows the progress meanwhile.
func Measure(w io.Writer, live *cli.Live, rows []Row, seeds int) error {
	// Runs are numbered by row, then seed, and their results come in that order.
	run := func(i int) sample {
		row, seed := &rows[i/seeds], sim.Seed(i%seeds+1)
		return runSample(row.Plan, play.Options{Algorithm: row.Algorithm, Seed: &seed, NoDigest: true, Measure: true})
	}
	done := 0
	for s := range parallel.Each(len(rows)*seeds, run) {
		if s.err != nil {
			live.Clear()
			return cli.Exit(cli.InternalError, s.err)
		}
		row := &rows[done/seeds]
		row.votes.Add(s.Decision)
		row.readings = append(row.readings, s.Outcome.Reading)
		done++
		live.Show(func() string {
			return fmt.Sprintf("%s  %s", cli.Bar(float64(done)/float64(len(rows)*seeds)), row.Plan.Name)
		})
	}
	live.Clear()

	table := [][]string{{"scenario", "release", "violated", "removes", "missing", "dark", "orphan"}}
	for i := range rows {
		sameScenario := i > 0 && rows[i].Plan == rows[i-1].Plan
		table = append(table, rows[i].cells(sameScenario))
	}
	fmt.Fprintf(w, "%s\n%s", cli.Align(table, nil), cli.LayOut([][]string{
		{"1 / 2", "median and worst of the seeds 1 to " + fmt.Sprint(seeds) + "; one number if they are equal"},
		{"1 / 2 (3)", "in 3 of the seeds it was more than a minute"},
	}, cli.Width(cli.PageWidth), nil))
	return nil
}

// cells formats the table row of one scenario and release: the most often violated property, then the median and
// worst over all seeds of the number of removes and of three outage durations. If sameScenario is set, the
// scenario's name is omitted because the row above shows it.
func (m *Row) cells(sameScenario bool) []string {
	name, violated := m.Plan.Name, "."
	if sameScenario {
		name = ""
	}
	if property := m.votes.MostViolated(); property != "" {
		violated = fmt.Sprintf("%s %d/%d", property, m.votes.Violated[property], m.votes.runs)
	}

	// formatSpan formats one of the durations, followed by the number of seeds in which it exceeded a minute.
	formatSpan := func(spanOf func(r *gauge.Reading) gauge.Span) string {
		var lengths []sim.Duration
		overAMinute := 0
		for _, r := range m.readings {
			lengths = append(lengths, spanOf(r).Length)
			if spanOf(r).Length > sim.Minute {
				overAMinute++
			}
		}
		text := medianAndWorst(lengths, rounded)
		if overAMinute > 0 {
			text += fmt.Sprintf(" (%d)", overAMinute)
		}
		return text
	}
	var removes []uint64
	for _, r := range m.readings {
		removes = append(removes, r.Removes)
	}
	return []string{
		name, m.Algorithm.Name, violated, medianAndWorst(removes, func(n uint64) string { return fmt.Sprint(n) }),
		formatSpan(func(r *gauge.Reading) gauge.Span { return r.Missing }), // a wanted terminator did not exist
		formatSpan(func(r *gauge.Reading) gauge.Span { return r.Dark }),    // no client could reach a service
		formatSpan(func(r *gauge.Reading) gauge.Span { return r.Orphan }),  // a terminator was not hosted by its router
	}
}

// medianAndWorst sorts list and formats its median and maximum, or one value if they print alike.
func medianAndWorst[T uint64 | sim.Duration](list []T, text func(T) string) string {
	slices.Sort(list)
	median, worst := text(list[len(list)/2]), text(list[len(list)-1])
	if median == worst {
		return median
	}
	return median + " / " + worst
}

// rounded renders a duration: to a tenth of a second below ten seconds, otherwise to a second.
func rounded(d sim.Duration) string {
	if d > 0 && d < 10*sim.Second {
		return fmt.Sprintf("%d.%ds", d/sim.Second, d%sim.Second/(100*sim.Millisecond))
	}
	return (d / sim.Second * sim.Second).String()
}
