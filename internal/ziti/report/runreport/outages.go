package runreport

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"

	"gyre/internal/cli"
	"gyre/internal/zitibase/outage"
	"gyre/scenarios/play"
)

// These limit the explanations of outages, unless the report is verbose.
const (
	groupsShown = 3 // different explanations
	hostsShown  = 3 // of one service
)

// An outageGroup is one explanation of why clients cannot reach a service, with all services and runs that share it.
type outageGroup struct {
	example    outage.Service
	exampleFor string // the name of its service
	services   []string
	runs       []int
	members    []*serviceOutage
}

// A serviceOutage is one service that clients cannot reach at the end of one run.
type serviceOutage struct {
	diagnosis *play.OutageDiagnosis
	index     int // in diagnosis.Services
	run       int
	name      string

	asked     bool // its remedies were to be simulated
	isExample bool // they were, as those of the example of a group
	simulated bool // the budget has sufficed for that
}

func (o *serviceOutage) simulate(budget *uint64) {
	o.asked, o.simulated = true, o.diagnosis.TryRemedies(o.index, budget)
}

// diagnoseOutages returns the services that clients cannot reach at the end of each run. It replays those runs.
func (r *Report) diagnoseOutages() (all []*serviceOutage) {
	for run, o := range r.all() {
		d := play.DiagnoseOutages(o.Outcome)
		for i, s := range d.Services {
			all = append(all, &serviceOutage{diagnosis: d, index: i, run: run, name: o.Names.Services[s.Service]})
		}
	}
	return all
}

// remedyBudgets returns the events after which no replay with a remedy begins, for the examples of the groups that are
// printed and for their other members. Unless the report is verbose, they stay in proportion to the verdict.
func (r *Report) remedyBudgets() (examples, others uint64) {
	const eventsForEachRun = 250_000
	if r.Verbose {
		return math.MaxUint64, play.RemedyEvents
	}
	examples = min(play.RemedyEvents, eventsForEachRun*uint64(len(r.all())))
	others = examples
	for _, o := range r.all() {
		others -= min(others, o.Events)
	}
	return examples, others
}

// explainOutages groups some outages, and simulates the remedies of the groups that will be printed.
func (r *Report) explainOutages(all []*serviceOutage) []*outageGroup {
	forExamples, budget := r.remedyBudgets()
	for { // Different results split a group, and another group may then take its place.
		groups, done := groupOutages(all), true
		for i, group := range groups {
			for k, o := range group.members {
				switch {
				case i < groupsShown && k == 0 && !o.simulated && !o.isExample:
					o.isExample = true
					o.simulate(&forExamples)
					done = false
				case (i < groupsShown || r.Verbose) && !o.asked:
					o.simulate(&budget)
					done = false
				}
			}
		}
		if done {
			return groups
		}
	}
}

// groupOutages groups the outages that have the same causes and remedies. The most frequent group comes first.
func groupOutages(all []*serviceOutage) []*outageGroup {
	var groups []*outageGroup
	byCauses, listed := map[string]*outageGroup{}, map[[2]string]bool{}
	for _, o := range all {
		// The key of a group is the error that clients get (Says), and for each host the cause and what would end it.
		s := &o.diagnosis.Services[o.index]
		var key strings.Builder
		for _, h := range s.Hosts {
			fmt.Fprintf(&key, " %q %q %q", h.Host, h.Cause, h.Ends)
		}
		causes := s.Says + key.String()
		// If the remedies turned out differently here than for the group's example, the results become part of the key,
		// which makes a separate group.
		group := byCauses[causes]
		if results := remedyResults(s); group != nil && o.simulated && results != remedyResults(&group.example) {
			causes += results
			group = byCauses[causes]
		}
		if group == nil {
			group = &outageGroup{example: *s, exampleFor: o.name}
			byCauses[causes], groups = group, append(groups, group)
		}
		if entry := [2]string{causes, o.name}; !listed[entry] {
			listed[entry], group.services = true, append(group.services, o.name)
		}
		group.runs, group.members = appendNew(group.runs, o.run), append(group.members, o)
	}
	slices.SortStableFunc(groups, func(a, b *outageGroup) int { return len(b.members) - len(a.members) })
	return groups
}

// simulatedRuns returns the runs in which the remedies of the group were simulated.
func (g *outageGroup) simulatedRuns() (runs []int) {
	for _, o := range g.members {
		if o.simulated {
			runs = appendNew(runs, o.run)
		}
	}
	return runs
}

// remedyResults returns the results of the remedies that were tried for a service, or "" if none was.
func remedyResults(s *outage.Service) (text string) {
	for _, h := range s.Hosts {
		text += h.Played
	}
	return text
}

func appendNew[T comparable](list []T, name T) []T {
	if slices.Contains(list, name) {
		return list
	}
	return append(list, name)
}

// printOutages explains why clients cannot reach a service at the end of a run. That takes replays, which it makes only
// if the text can have room.
func (r *Report) printOutages() {
	const leastLines = 4 // the error, a host, the versions and an empty line
	isDark := func(o Run) bool { return len(o.Report.Dark) > 0 && o.Fault == nil && o.Limit == nil }
	if !slices.ContainsFunc(r.all(), isDark) {
		return
	}
	diagnose := sync.OnceValue(r.diagnoseOutages)
	r.lazySection(detail, func(lines int) (text string, ok bool) {
		if lines < leastLines || height(r.formatOutages(groupOutages(diagnose()))) > lines {
			return "", false
		}
		return r.formatOutages(r.explainOutages(diagnose())), true
	})
}

// formatOutages returns the explanations of outages. Services and runs with the same causes share one.
func (r *Report) formatOutages(groups []*outageGroup) string {
	var b strings.Builder
	for i, group := range groups {
		if i == groupsShown && !r.Verbose {
			fmt.Fprintf(&b, "-v explains %s\n", cli.Plural(len(groups)-i, "more outage"))
			break
		}
		where := "in " + r.namesOf(group.runs)
		if len(group.members) < len(group.services)*len(group.runs) {
			where += ", though not every service in each"
		}
		if runs := group.simulatedRuns(); len(runs) > 0 && len(runs) < len(group.runs) {
			where += "; remedies were simulated only in " + r.namesOf(runs)
		}
		fmt.Fprintf(&b, "%s  %s", outageText(group), cli.Hang(where, cli.Width(cli.PageWidth), 4))
	}
	if len(groups) > 0 {
		fmt.Fprintln(&b)
	}
	return b.String()
}

// outageText formats the error that clients of a service get, and for the first few hosts the obstacle and its
// remedy.
func outageText(group *outageGroup) string {
	s := &group.example
	text := fmt.Sprintf("clients cannot reach %s: service %s %s", cli.Few(group.services), group.exampleFor, s.Says)
	text = cli.Hang(text, cli.Width(cli.PageWidth), 4)
	for i, h := range s.Hosts {
		if i == hostsShown {
			return text + "  and " + cli.Plural(len(s.Hosts)-i, "more host") + "\n"
		}
		line := fmt.Sprintf("%s, since %s: %s", h.Host, h.Since.Clock(), h.Why)
		if remedy := cmp.Or(h.Played, h.Ends); remedy != "" {
			line += "; remedy: " + remedy
		}
		text += "  " + cli.Hang(line, cli.Width(cli.PageWidth), 4)
	}
	return text
}

// unjudgedOutage returns the services that no client reaches at the end of a run that would otherwise pass.
func (r *Report) unjudgedOutage(run int) []string {
	switch e := r.all()[run].failed(); {
	case !r.checksExpectations():
		return e.UnjudgedOutage()
	case r.Plan.Expects("reachable"):
		return nil
	default:
		return e.Outage()
	}
}
