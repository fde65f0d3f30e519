package runreport

import (
	"io"
	"slices"
	"strings"
	"sync"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/ziti/campaign/doubt"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/play"
	"gyre/sim"
)

// runGroup holds the runs with the same outcome, which make one line of the summary.
type runGroup struct {
	Result          // of the newest run
	run    int      // the newest
	name   string   // what it stands for
	seed   sim.Seed // with which it has this outcome
	order  int      // higher if that run is of a newer version
	runs   []int

	triesFix bool // that run has one of Gyre's proposed fixes switched on
}

// WithVersions sets r.Versions and returns the runs that are needed, in addition to all, to cover every released
// version.
func (r *Report) WithVersions(all []play.Options) (more []play.Options) {
	options := func(a model.Algorithm) play.Options {
		o := all[0]
		o.Algorithm, o.Set, o.Observers = a, r.Plan.SettingsFor(a.Version, r.Set...), nil
		return o
	}
	r.Versions, more = Versions(r.Plan, all, r.Set, options)
	return more
}

// printSummary prints one line for each outcome with the versions that have it. It then describes the failures, or the
// passing runs if nothing fails.
func (r *Report) printSummary() {
	groups := r.groupByOutcome()
	// If the only run passes except for one doubt, the last lines of the report say so, and the list is left out.
	if r.soleDoubt() == "" {
		r.printOutcomes(groups)
		r.releaseVerdict(groups)
		r.blankLine(caveat)
		if r.printDoubts(groups) {
			r.blankLine(caveat)
		}
	}
	r.printStepsNotDone()
	featured := featuredGroup(groups)
	r.section(essential)
	r.printGroup(featured, true)
	for _, g := range groups {
		if nothingFails := !groups[0].Fails; g != featured && (g.Fails || nothingFails) { // Failures come first.
			r.section(detail)
			r.printGroup(g, false)
		}
	}
}

// printOutcomes prints one line for each group of runs: its outcome and, in a second column, its versions. In a report
// on all versions, the first line starts with the word OpenZiti, and the others are indented to match.
func (r *Report) printOutcomes(groups []*runGroup) {
	prefix := ""
	if r.Versions != nil {
		prefix = "OpenZiti "
	}
	outcomeWidth := 0
	for _, g := range groups {
		outcomeWidth = max(outcomeWidth, len(g.Words))
	}
	const gap = "  "
	versionsColumn := len(prefix) + outcomeWidth + len(gap)
	for _, g := range groups {
		outcome := cli.Paint(r.Color, g.outcomeColor(), g.Words) + strings.Repeat(" ", outcomeWidth-len(g.Words))
		versions := r.withPinned(r.describeVersions(g)) // including those that the scenario itself assigns to nodes
		io.WriteString(r.W, prefix+outcome+gap+cli.Hang(versions, cli.Width(cli.PageWidth), versionsColumn))
		prefix = strings.Repeat(" ", len(prefix))
	}
}

// outcomeColor returns red for a group of failures, yellow for passes with a caveat, and green for other passes.
func (g *runGroup) outcomeColor() string {
	switch {
	case g.Fails:
		return cli.BoldRed
	case !g.isClean():
		return cli.Yellow
	default:
		return cli.Green
	}
}

// isClean reports whether the runs of a group pass without a caveat.
func (g *runGroup) isClean() bool { return !g.Fails && g.Words != notKnown && g.Words != endsInOutage }

// groupByOutcome groups the runs by their summary phrase, such as "converges", the most harmful first. Each
// group is represented by its newest run. With several seeds, a run may be in several groups.
func (r *Report) groupByOutcome() []*runGroup {
	var failing, passing []*runGroup
	order := 0
	add := func(run int, t tally) {
		order++
		member := runGroup{Result: t.Result, run: run, seed: t.seed, name: r.nameOf(run), order: order}
		member.triesFix = r.planned != nil && !r.planned[run].Algorithm.Switches().OfKind(model.SuspectFix).Empty()
		if t.Fails {
			failing = addToGroup(failing, member)
		} else {
			passing = addToGroup(passing, member)
		}
	}
	// A version has one run with the setting ha.enabled (On) and one without (Off); they may be the same run.
	var ofVersions []int
	hasResult := map[string]bool{}
	for _, v := range r.Versions {
		if r.repeatsRelease(v) {
			continue
		}
		for _, run := range slices.Compact([]int{v.On, v.Off}) {
			ofVersions = append(ofVersions, run)
			for _, t := range r.resultsOf(run) {
				hasResult[t.Words] = true
			}
		}
	}
	// A report on versions lists a model by its own name only for a failure that it would otherwise hide.
	for run := range r.Runs {
		for _, t := range r.resultsOf(run) {
			if len(r.Versions) == 0 || t.Fails && (r.unreleased(run) || !hasResult[t.Words]) {
				add(run, t)
			}
		}
	}
	for _, run := range ofVersions {
		for _, t := range r.resultsOf(run) {
			add(run, t)
		}
	}
	slices.SortStableFunc(failing, func(a, b *runGroup) int { return int(b.harm - a.harm) })
	return append(failing, passing...)
}

// resultsOf returns the different results that a run has with the seeds of the report.
func (r *Report) resultsOf(run int) []tally {
	if r.rates != nil {
		return r.rates.byRun[run]
	}
	return []tally{{Result: r.summarizeWithCaveats(run, r.mainProperty()), count: 1, seed: r.all()[run].Seed}}
}

// summarizeWithCaveats is Summarize for the run with this index. A passing run that ends in an outage, or that there is
// reason to doubt, gets a phrase that says so.
func (r *Report) summarizeWithCaveats(run int, property string) Result {
	summary := Summarize(r.all()[run].Outcome, property)
	switch {
	case summary.Fails && doubt.Excuses(r.all()[run].Outcome, r.all()[run].failed().Doubts()):
		summary.Words, summary.Fails = notKnown, false
	case summary.Fails: // Any other failure keeps its own words.
	case r.unjudgedOutage(run) != nil:
		summary.Words = endsInOutage
	case r.doubts(run) != nil:
		summary.Words = notKnown
	}
	return summary
}

// addToGroup adds a run to the group with the same summary phrase, which it appends to groups if there is none. The run
// then represents that group.
func addToGroup(groups []*runGroup, member runGroup) []*runGroup {
	i := slices.IndexFunc(groups, func(g *runGroup) bool { return g.Words == member.Words })
	if i < 0 {
		i = len(groups)
		groups = append(groups, &runGroup{})
	}
	member.runs = slices.Concat(groups[i].runs, []int{member.run})
	groups[i] = &member
	return groups
}

var reportedFailures = sync.OnceValue(scenarios.Reports)

// mainProperty returns the property that the scenario is meant to test, according to its corpus file, its first
// expectation or the list of reported failures. It returns an empty string if none of them says.
func (r *Report) mainProperty() string {
	if r.Recorded != "" && r.Recorded != verdict.Fault {
		return r.Recorded
	}
	if len(r.Plan.Expect) > 0 {
		return r.Plan.Expect[0].Property
	}
	for _, known := range reportedFailures() {
		if known.Name != "" && known.Name == r.Scenario {
			return known.Property
		}
	}
	return ""
}

// all returns the runs of the algorithms, then those of further versions.
func (r *Report) all() []Run { return slices.Concat(r.Runs, r.Others) }

// unreleased reports whether a run is that of an algorithm that no version has.
func (r *Report) unreleased(run int) bool {
	return run < len(r.Runs) && !slices.ContainsFunc(r.Versions, func(v Version) bool {
		return v.Release == r.Runs[run].Algorithm.Release
	})
}

// describeVersions names the ranges of versions in a group, followed by its algorithms that correspond to no
// released version.
func (r *Report) describeVersions(g *runGroup) string {
	var names []string
	inGroup := func(run int) bool { return slices.Contains(g.runs, run) }
	// A version has a run with ha.enabled and one without. A pass counts if it needs no such change of the default.
	included := func(v Version) bool { return inGroup(v.Off) || inGroup(v.On) && !g.isClean() }
	if where := describeIncluded(r.Versions, included, inGroup); where != "" {
		names = append(names, where)
	}
	for i, o := range r.Runs {
		if _, isVersion := r.newestVersion(i); inGroup(i) && !isVersion {
			names = append(names, Name(o.Algorithm))
		}
	}
	return strings.Join(names, ", ")
}

func (g Result) violates(property string) bool {
	return slices.ContainsFunc(append([]verdict.Verdict{g.Main}, g.Also...), func(v verdict.Verdict) bool {
		return v.Status == verdict.Violated && v.Property == property
	})
}
