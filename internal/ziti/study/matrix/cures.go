package matrix

import (
	"context"
	"fmt"
	"io"
	"math/bits"
	"slices"
	"strconv"
	"strings"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/parallel"
	"gyre/internal/ziti/campaign/judge"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// These bits are the conditions under which users reported the spin.
const (
	severalControllers = 1 << iota
	frequentChanges
	highLatency
	numConditions // the number of their combinations
)

// A cureSet is a set of cures, as a bit mask that can index an array.
type cureSet uint8

const allCures cureSet = 1<<(model.Idempotency+1) - 1

func (s cureSet) switches() (set model.Switches) {
	for c := range model.Idempotency + 1 {
		if s>>c&1 == 1 {
			set = set.With(c)
		}
	}
	return set
}

// numVariants is the number of subsets of cures. A variant is the reference algorithm without one such subset.
const numVariants = int(allCures) + 1

// An ablation is the result of gyre matrix cures. For each variant and each combination of conditions it counts
// the samples that spin, and those that violate only other properties.
type ablation struct {
	samples       int
	spins         [numVariants][numConditions]int
	otherFailures [numVariants][numConditions]int
	rowsChanged   [numVariants]uint64         // rows created or deleted
	logEntries    [numVariants]uint64         // creates and deletes in the log, with or without effect
	violated      [numVariants]map[string]int // samples by violated property
}

// Cures runs an ablation study: it removes each subset of cures from the reference algorithm and prints what
// fails.
func Cures(w io.Writer, live *cli.Live, samples int) error {
	a, err := runAblation(samples, live)
	if err != nil {
		return err
	}
	a.print(w)
	return nil
}

// runAblation measures which cures (fixes built into the reference algorithm) are needed. A variant is that
// algorithm without a subset of its cures. Every variant runs on the given number of generated scenarios for each
// combination of conditions (several controllers, frequent changes, high latency). An internal fault or a run that
// hits a limit is an error.
func runAblation(samples int, live *cli.Live) (*ablation, error) {
	defer live.Clear()
	a := &ablation{samples: samples}
	for i := range a.violated {
		a.violated[i] = map[string]int{}
	}
	variants, err := referenceVariants()
	if err != nil {
		return nil, cli.Exit(cli.InternalError, err)
	}
	for conditions := range numConditions {
		for n := range samples {
			live.Show(func() string {
				return cli.Bar(float64(conditions*samples+n) / float64(numConditions*samples))
			})
			plan, err := generateScenario(conditions, sim.Seed(n+1))
			if err != nil {
				return nil, cli.Exit(cli.InternalError, err)
			}
			if err := a.runVariants(plan, variants, conditions); err != nil {
				return nil, err
			}
		}
	}
	return a, nil
}

// referenceVariants returns the options that run the reference algorithm without each subset of its cures. The index
// is the bit mask of the cures that are removed.
func referenceVariants() ([]play.Options, error) {
	reference, _ := model.LookupAlgorithm("reference")
	var variants []play.Options
	for removed := range numVariants {
		variant, err := reference.Variant(cureSet(removed).switches())
		if err != nil {
			return nil, err
		}
		variants = append(variants, play.Options{Algorithm: variant, NoDigest: true, Lean: true, Hush: true})
	}
	return variants, nil
}

// runVariants runs one scenario in parallel with every variant of the reference algorithm, each of which lacks some of
// its fixes. It adds the outcomes to the totals for conditions, the set of conditions that the scenario was generated
// with. An internal fault or a run that hits a limit is an error.
func (a *ablation) runVariants(p *plan.Plan, variants []play.Options, conditions int) error {
	run := func(i int) sample {
		c := judge.Case{Plan: p, Options: variants[i]}
		d, err := judge.Policy{Use: judge.Compare, ScenarioOnly: true}.Judge(context.Background(), c)
		return sample{d, err}
	}
	variant := 0
	for s := range parallel.Each(len(variants), run) { // The results come in the order of the variants.
		switch {
		case s.err != nil:
			return cli.Exit(cli.InternalError, s.err)
		case s.Outcome.Fault != nil:
			return cli.Exit(cli.InternalError, fmt.Errorf("%s, %s: %w", p.Name, s.Outcome.Algorithm.Name, *s.Outcome.Fault))
		case s.Outcome.Limit != nil:
			return cli.Exit(cli.Inconclusive, fmt.Errorf("%s, %s: %w", p.Name, s.Outcome.Algorithm.Name, *s.Outcome.Limit))
		}
		a.addOutcome(variant, conditions, s.Outcome)
		variant++
	}
	return nil
}

// addOutcome adds one run to the totals of a variant (the reference algorithm without some of its fixes) under a
// combination of conditions. A run that spins, creating and deleting terminators without end, counts only as a
// spin, even if it violates other properties too.
func (a *ablation) addOutcome(variant, conditions int, o *play.Outcome) {
	spins, fails := false, false
	a.rowsChanged[variant] += o.Report.Creates + o.Report.Deletes
	a.logEntries[variant] += o.Report.Creates + o.Report.Deletes + o.Report.NoOps
	for i := range o.Report.Verdicts {
		v := &o.Report.Verdicts[i]
		if v.Status != verdict.Violated || !o.CountsAsFailure(v) {
			continue
		}
		a.violated[variant][v.Property]++
		spins = spins || v.Property == "no-spin"
		fails = true
	}
	switch {
	case spins:
		a.spins[variant][conditions]++
	case fails:
		a.otherFailures[variant][conditions]++
	}
}

// generateScenario generates a scenario for the study of which fixes are needed. conditions is a bit set of
// severalControllers, frequentChanges and highLatency. Every scenario breaks a connection, deletes a terminator and
// restarts a router, at times that the seed chooses.
func generateScenario(conditions int, seed sim.Seed) (*plan.Plan, error) {
	name := "cures-" + conditionsName(conditions) + "-" + seed.String()
	rng := seed.Stream("cures")
	between := func(low, high int) int { return low + int(rng.Below(uint64(high-low+1))) }
	controllers, latency, jitter := 1, 10, 2
	if conditions&severalControllers != 0 {
		controllers = 5
	}
	if conditions&highLatency != 0 {
		latency, jitter = 400, 100
	}

	// All values are drawn whatever the conditions, even those that go unused.
	laggingController, lagMs := between(1, controllers), between(5, 30)*100
	toggleMs, brokenController := []int{200, 500, 1000, 2000}[between(0, 3)], between(1, controllers)
	breakMs, deleteMs, restartMs := between(60000, 120000), between(120000, 150000), between(150000, 180000)

	var b strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&b, format+"\n", args...) }
	line("# %s: sample %s of the ablation.\n", name, seed)
	line("cluster controllers=%d routers=2", controllers)
	line("service web on routers\nservice db on rtr1 terminators=2\nseed %s", seed)
	line("set latency=%dms\nset jitter=%dms\n", latency, jitter)
	if conditions&severalControllers != 0 {
		line("30s lag ctl%d by=%dms", laggingController, lagMs)
	}
	if conditions&frequentChanges != 0 {
		// Toggle an even number of times during the second minute, so that the service ends up hosted.
		const minuteMs = 60000
		togglePairs := minuteMs / (2 * toggleMs)
		lastToggleMs := minuteMs + (2*togglePairs-1)*toggleMs
		line("1m toggle web on rtr1 every=%dms until=%dms", toggleMs, lastToggleMs)
	}
	line("%dms break rtr1<->ctl%d", breakMs, brokenController)
	line("%dms delete db on rtr1", deleteMs)
	line("%dms restart rtr2", restartMs)
	line("5m settle 30m")
	return plan.Parse(name, b.String())
}

// conditionsName abbreviates a set of conditions: c for several controllers, f for frequent changes and l for high
// latency.
func conditionsName(conditions int) string {
	name := ""
	for i, letter := range []string{"c", "f", "l"} {
		if conditions&(1<<i) != 0 {
			name += letter
		}
	}
	if name == "" {
		return "none"
	}
	return name
}

// print writes the results of the study, in which each variant is the reference algorithm without some of its
// cures (fixes): a table of failures per variant and conditions, the properties that each variant violates, and
// which cures are sufficient.
func (a *ablation) print(w io.Writer) {
	fmt.Fprintf(w, "Gyre's reference algorithm has four cures: sync, order, reliability and\n"+
		"idempotency. Each row switches some off. Each cell has %s.\n", cli.Plural(a.samples, "run"))
	a.printCounts(w, "Runs that spin:", &a.spins)
	a.printCounts(w, "Runs that do not spin, but violate another property:", &a.otherFailures)

	fmt.Fprintf(w, "\nCreates and deletes of terminators, as the mean of all %d runs of a row:\n", numConditions*a.samples)
	rows := [][]string{{"cures that are off", "written to the log", "with an effect"}}
	for _, removed := range a.sortedVariants() {
		rows = append(rows, []string{cureNames(removed), a.mean(a.logEntries[removed]), a.mean(a.rowsChanged[removed])})
	}
	io.WriteString(w, cli.Align(rows, nil))

	fmt.Fprintln(w, "\nRuns that violate each property:")
	for _, removed := range a.sortedVariants() {
		if len(a.violated[removed]) > 0 {
			io.WriteString(w, cli.Hang("without "+cureNames(removed)+": "+a.properties(removed), cli.PageWidth, 2))
		}
	}

	fmt.Fprintln(w)
	a.printConclusion(w, "spin", func(removed cureSet) bool { return sum(a.spins[removed]) > 0 })
	a.printConclusion(w, "violation", func(removed cureSet) bool {
		return sum(a.spins[removed])+sum(a.otherFailures[removed]) > 0
	})
}

// mean renders a total over all samples as a mean with one decimal.
func (a *ablation) mean(total uint64) string {
	n := uint64(numConditions * a.samples)
	tenths := (10*total + n/2) / n
	return fmt.Sprintf("%d.%d", tenths/10, tenths%10)
}

// printCounts prints a table of variants and conditions. The variants that have only zeros share its last row.
func (a *ablation) printCounts(w io.Writer, title string, counts *[numVariants][numConditions]int) {
	rows := [][]string{{"several controllers"}, {"frequent changes"}, {"high latency"}}
	for i := range rows {
		for conditions := range numConditions {
			rows[i] = append(rows[i], []string{"no", "yes"}[conditions>>i&1])
		}
	}
	add := func(name string, cells [numConditions]int) {
		row := []string{name}
		for _, n := range cells {
			row = append(row, strconv.Itoa(n))
		}
		rows = append(rows, row)
	}
	others := 0
	for _, removed := range a.sortedVariants() {
		if sum(counts[removed]) == 0 {
			others++
		} else {
			add("without "+cureNames(removed), counts[removed])
		}
	}
	add(cli.Plural(others, "other combination"), [numConditions]int{})
	fmt.Fprintf(w, "\n%s\n%s", title, cli.Align(rows, nil))
}

func sum(list [numConditions]int) int {
	n := 0
	for _, x := range list {
		n += x
	}
	return n
}

// sortedVariants returns all variants, sorted by the number of missing cures.
func (a *ablation) sortedVariants() []cureSet {
	var all []cureSet
	for i := range numVariants {
		all = append(all, cureSet(i))
	}
	slices.SortStableFunc(all, func(x, y cureSet) int { return bits.OnesCount8(uint8(x)) - bits.OnesCount8(uint8(y)) })
	return all
}

// properties lists the properties that the reference algorithm violates when the given cures (fixes) are removed,
// each with the number of runs that violated it.
func (a *ablation) properties(removed cureSet) string {
	var list []string
	for _, p := range checker.Properties() {
		if n := a.violated[removed][p.Name]; n > 0 {
			list = append(list, fmt.Sprintf("%s %d", p.Name, n))
		}
	}
	return strings.Join(list, ", ")
}

// cureNames names the cures of a set.
func cureNames(set cureSet) string {
	if set == allCures {
		return "all four"
	}
	names := set.switches().Names()
	if len(names) == 0 {
		return "none"
	}
	return strings.Join(names, "+")
}

// printConclusion prints the minimal sets of cures (fixes in the reference algorithm) that avoid a bad
// outcome. Sets are bit masks. occursWithout reports whether the outcome
// occurred when the given cures were removed.
func (a *ablation) printConclusion(w io.Writer, outcome string, occursWithout func(without cureSet) bool) {
	var sufficient []cureSet
	for kept := range allCures + 1 {
		if occursWithout(allCures &^ kept) {
			continue
		}
		sufficient = append(sufficient, kept)
	}
	if len(sufficient) == 0 {
		fmt.Fprintf(w, "No combination of cures prevents every %s.\n", outcome)
		return
	}
	var minimal []string
	for _, set := range sufficient {
		isProperSubset := func(other cureSet) bool { return other != set && other&set == other }
		if !slices.ContainsFunc(sufficient, isProperSubset) {
			minimal = append(minimal, cureNames(set))
		}
	}
	fmt.Fprintf(w, "Enough to prevent every %s in these runs: %s.\n", outcome, strings.Join(minimal, ", or "))
}
