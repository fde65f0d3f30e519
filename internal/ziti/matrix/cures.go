package matrix

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/parallel"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// cells are the conditions under which users reported the spin, as three bits.
const (
	severalControllers = 1 << iota
	frequentChanges
	highLatency
	cells
)

// corners is the number of combinations of cures.
const corners = int(model.AllCures) + 1

// ablation is the result of gyre matrix cures. For each combination of cures and each cell it counts the samples that
// spin, and those that violate any property.
type ablation struct {
	samples int
	spins   [corners][cells]int
	fails   [corners][cells]int
	moved   [corners]uint64         // rows created or deleted
	entries [corners]uint64         // creates and deletes in the log, with or without effect
	what    [corners]map[string]int // samples by violated property
}

// Cures plays the reference without each combination of its cures, and prints what it does then.
func Cures(w io.Writer, live *cli.Live, samples int) error {
	a, err := newAblation(samples, live)
	if err != nil {
		return err
	}
	a.print(w)
	return nil
}

// newAblation plays everything.
func newAblation(samples int, live *cli.Live) (*ablation, error) {
	a := &ablation{samples: samples}
	var all []play.Options
	for i := range corners {
		reference, _ := model.LookupAlgorithm("reference")
		corner, err := reference.Variant(0, model.Cures(i), 0)
		if err != nil {
			return nil, cli.Exit(cli.Fault, err)
		}
		a.what[i] = map[string]int{}
		all = append(all, play.Options{Algorithm: corner})
	}
	for cell := range cells {
		for n := range samples {
			live.Show(func() string {
				return fmt.Sprintf("%s  conditions %s", cli.Bar(float64(cell*samples+n)/float64(cells*samples)), cellName(cell))
			})
			plan, err := sampleOf(cell, sim.Seed(n+1))
			if err != nil {
				return nil, cli.Exit(cli.Fault, err)
			}
			corner := 0
			for s := range parallel.Each(len(all), func(i int) (s sample) {
				s.outcome, s.err = play.Run(plan, all[i])
				return s
			}) {
				if s.err != nil {
					return nil, cli.Exit(cli.Fault, s.err)
				}
				if s.outcome.Fault != nil {
					return nil, cli.Exit(cli.Fault, fmt.Errorf("%s, %s: %w", plan.Name, s.outcome.Algorithm.Name, *s.outcome.Fault))
				}
				if s.outcome.Limit != nil {
					return nil, cli.Exit(cli.Unknown, fmt.Errorf("%s, %s: %w", plan.Name, s.outcome.Algorithm.Name, *s.outcome.Limit))
				}
				a.count(corner, cell, s.outcome)
				corner++
			}
		}
	}
	live.Clear()
	return a, nil
}

// count adds the result of one run.
func (a *ablation) count(corner, cell int, o *play.Outcome) {
	spins, fails := false, false
	a.moved[corner] += o.Report.Creates + o.Report.Deletes
	a.entries[corner] += o.Report.Creates + o.Report.Deletes + o.Report.NoOps
	for i := range o.Report.Verdicts {
		v := &o.Report.Verdicts[i]
		if v.Status != verdict.Violated || v.Advisory {
			continue
		}
		a.what[corner][v.Property]++
		spins = spins || v.Property == "no-spin"
		fails = true
	}
	switch {
	case spins:
		a.spins[corner][cell]++
	case fails:
		a.fails[corner][cell]++
	}
}

// sampleOf generates the plan of a cell from a seed.
func sampleOf(cell int, seed sim.Seed) (*plan.Plan, error) {
	name := "cures-" + cellName(cell) + "-" + seed.String()
	s := seed.Stream("cures")
	draw := func(low, high int) int { return low + int(s.Below(uint64(high-low+1))) }
	controllers, latency, jitter := 1, 10, 2
	if cell&severalControllers != 0 {
		controllers = 5
	}
	if cell&highLatency != 0 {
		latency, jitter = 400, 100
	}
	slow, by := draw(1, controllers), draw(5, 30)*100
	every, lost := []int{200, 500, 1000, 2000}[draw(0, 3)], draw(1, controllers)
	at := [...]int{draw(60000, 120000), draw(120000, 150000), draw(150000, 180000)}
	var b strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&b, format+"\n", args...) }
	line("# %s: sample %s of the ablation.\n", name, seed)
	line("cluster controllers=%d routers=2", controllers)
	line("service web on routers\nservice db on rtr1 terminators=2\nseed %s", seed)
	line("set latency=%dms\nset jitter=%dms\n", latency, jitter)
	if cell&severalControllers != 0 {
		line("30s lag ctl%d by=%dms", slow, by)
	}
	if cell&frequentChanges != 0 {
		line("1m toggle web on rtr1 every=%dms until=%dms", every, 60000+60000/(2*every)*(2*every)-every)
	}
	line("%dms break rtr1<->ctl%d", at[0], lost)
	line("%dms delete db on rtr1", at[1])
	line("%dms restart rtr2", at[2])
	line("5m settle 30m")
	return plan.Parse(name, b.String())
}

func cellName(cell int) string {
	name := ""
	for i, letter := range []string{"c", "f", "l"} {
		if cell>>i&1 == 1 {
			name += letter
		}
	}
	if name == "" {
		return "none"
	}
	return name
}

// print writes the table, most cures first, and the conclusions.
func (a *ablation) print(w io.Writer) {
	fmt.Fprintf(w, "%d samples in each cell: spins, + violates something else only; rows moved (came or went) and\n"+
		"writes (creates and deletes of terminators in the log) are means of all %d samples of a row\n\n", a.samples,
		cells*a.samples)
	rows := [][]string{{"with", "without"}}
	for cell := range cells {
		rows[0] = append(rows[0], cellName(cell))
	}
	rows[0] = append(rows[0], "rows moved", "writes")
	for _, corner := range a.order() {
		row := []string{cureNames(^corner), cureNames(corner)}
		for cell := range cells {
			row = append(row, tally(a.spins[corner][cell], a.fails[corner][cell]))
		}
		row = append(row, a.mean(a.moved[corner]), a.mean(a.entries[corner]))
		rows = append(rows, row)
	}
	io.WriteString(w, cli.Align(rows, func(_, _ int, cell string) string { return cell }))
	fmt.Fprintf(w, "\nviolated, over all %d samples of a row:\n", cells*a.samples)
	rows = nil
	for _, corner := range a.order() {
		rows = append(rows, []string{"without " + cureNames(corner), a.properties(corner)})
	}
	io.WriteString(w, cli.Align(rows, func(_, _ int, cell string) string { return cell }))
	fmt.Fprintln(w)
	a.conclude(w, "spin", func(corner model.Cures) bool { return sum(a.spins[corner]) > 0 })
	a.conclude(w, "violate anything", func(corner model.Cures) bool {
		return sum(a.spins[corner])+sum(a.fails[corner]) > 0
	})
}

// mean renders a total over all samples as a mean with one decimal.
func (a *ablation) mean(total uint64) string {
	n := uint64(cells * a.samples)
	tenths := (10*total + n/2) / n
	return fmt.Sprintf("%d.%d", tenths/10, tenths%10)
}

func tally(spins, fails int) string {
	text := "-"
	if spins > 0 {
		text = fmt.Sprint(spins)
	}
	if fails > 0 {
		text += fmt.Sprintf("+%d", fails)
	}
	return text
}

func sum(list [cells]int) int {
	n := 0
	for _, x := range list {
		n += x
	}
	return n
}

// order returns all corners, sorted by the number of missing cures.
func (a *ablation) order() []model.Cures {
	var all []model.Cures
	for i := range corners {
		all = append(all, model.Cures(i))
	}
	slices.SortStableFunc(all, func(x, y model.Cures) int { return len(x.List()) - len(y.List()) })
	return all
}

// properties lists the properties that a combination violates, in their usual order, with the number of samples.
func (a *ablation) properties(corner model.Cures) string {
	var list []string
	for _, p := range checker.Properties() {
		if n := a.what[corner][p.Name]; n > 0 {
			list = append(list, fmt.Sprintf("%s %d", p.Name, n))
		}
	}
	if len(list) == 0 {
		return "nothing"
	}
	return strings.Join(list, ", ")
}

// cureNames names the cures of a set.
func cureNames(set model.Cures) string {
	var names []string
	for _, c := range (set & model.AllCures).List() {
		names = append(names, c.String())
	}
	if len(names) == 0 {
		return "none"
	}
	return strings.Join(names, "+")
}

// conclude prints which cures are necessary to avoid something, and the smallest sets of cures that are sufficient.
func (a *ablation) conclude(w io.Writer, what string, bad func(without model.Cures) bool) {
	needed := model.AllCures
	var enough []model.Cures
	for with := range model.AllCures + 1 {
		if bad(^with & model.AllCures) {
			continue
		}
		needed &= with
		enough = append(enough, with)
	}
	if len(enough) == 0 {
		fmt.Fprintf(w, "Not to %s: no corner managed that.\n", what)
		return
	}
	var least []string
	for _, set := range enough {
		if !slices.ContainsFunc(enough, func(s model.Cures) bool { return s != set && s&set == s }) {
			least = append(least, cureNames(set))
		}
	}
	fmt.Fprintf(w, "Not to %s in any of these samples: necessary %s, sufficient %s.\n", what, cureNames(needed),
		strings.Join(least, " or "))
}
