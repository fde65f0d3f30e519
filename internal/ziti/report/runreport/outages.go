package runreport

import (
	"cmp"
	"fmt"
	"slices"

	"gyre/checker/outage"
	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// These limit the explanations of outages, unless the report is verbose.
const (
	storiesShown = 3 // different explanations
	hostsShown   = 3 // of one service
)

// An outageStory is one explanation of why clients cannot reach a service, with all services and runs that share it.
type outageStory struct {
	example    outage.Service
	exampleFor string // the name of its service
	services   []string
	algorithms []string
	times      int // pairs of a service and a run
}

// outageStories groups the outages at the end of all runs by their causes and remedies, the most frequent first.
func (r *Report) outageStories() []*outageStory {
	var stories []*outageStory
	byCauses := map[string]*outageStory{}
	for _, o := range r.all() {
		for _, s := range play.Outages(o.Outcome) {
			name, causes := o.Names.Services[s.Service], s.Says
			for _, h := range s.Hosts {
				causes += fmt.Sprintf(" %q %q %q", h.Host, h.Cause, h.Ends)
			}
			// The remedy is tried only for the first services. If it works in one run and not in another, these differ.
			story := byCauses[causes]
			if results := remedyResults(&s); story != nil && results != "" && results != remedyResults(&story.example) {
				causes += results
				story = byCauses[causes]
			}
			if story == nil {
				story = &outageStory{example: s, exampleFor: name}
				byCauses[causes], stories = story, append(stories, story)
			}
			story.services = appendNew(story.services, name)
			story.algorithms = appendNew(story.algorithms, o.Algorithm.Label())
			story.times++
		}
	}
	slices.SortStableFunc(stories, func(a, b *outageStory) int { return b.times - a.times })
	return stories
}

// remedyResults returns the results of the remedies that were tried for a service, or "" if none was.
func remedyResults(s *outage.Service) (text string) {
	for _, h := range s.Hosts {
		text += h.Played
	}
	return text
}

func appendNew(list []string, name string) []string {
	if slices.Contains(list, name) {
		return list
	}
	return append(list, name)
}

// printOutages explains why clients cannot reach a service at the end of a run. Services and runs with the same causes
// share one explanation.
func (r *Report) printOutages() {
	stories := r.outageStories()
	for i, story := range stories {
		if i == storiesShown && !r.Verbose {
			fmt.Fprintf(r.W, "-v explains %s\n", cli.Plural(len(stories)-i, "more outage"))
			break
		}
		where := "in " + cli.Few(story.algorithms)
		if story.times < len(story.services)*len(story.algorithms) {
			where += ", though not every service in each"
		}
		fmt.Fprintf(r.W, "%s  %s", outageText(story), cli.Hang(where, cli.Width(cli.PageWidth), 4))
	}
	if len(stories) > 0 {
		fmt.Fprintln(r.W)
	}
}

// outageText formats the error that clients of a service get, and for the first few hosts the obstacle and its
// remedy.
func outageText(story *outageStory) string {
	s := &story.example
	text := fmt.Sprintf("clients cannot reach %s: service %s %s", cli.Few(story.services), story.exampleFor, s.Says)
	text = cli.Hang(text, cli.Width(cli.PageWidth), 4)
	for i, h := range s.Hosts {
		if i == hostsShown {
			return text + fmt.Sprintf("  and %d more hosts\n", len(s.Hosts)-i)
		}
		line := fmt.Sprintf("%s, since %s: %s", h.Host, h.Since.Clock(), h.Why)
		if remedy := cmp.Or(h.Played, h.Ends); remedy != "" {
			line += "; remedy: " + remedy
		}
		text += "  " + cli.Hang(line, cli.Width(cli.PageWidth), 4)
	}
	return text
}

// unjudgedOutage returns the services that no client can reach at the end of a run that violates nothing. The
// properties excuse an outage while a fault lasts, but a run that ends in one is no success, unless the scenario has an
// expectation for reachable. The result is cached, because it takes a replay.
func (r *Report) unjudgedOutage(run int) []string {
	services, ok := r.outages[run]
	if ok {
		return services
	}
	if o := r.all()[run]; r.mayEndInUnjudgedOutage(o) {
		var watch *outage.Watch
		play.Watch(o.Outcome, func(cfg *model.Config) sim.Observer[model.Msg] {
			watch = outage.New(cfg)
			return watch
		}, nil)
		for _, service := range watch.Unreachable() {
			services = append(services, o.Names.Services[service])
		}
	}
	if r.outages == nil {
		r.outages = map[int][]string{}
	}
	r.outages[run] = services
	return services
}

// mayEndInUnjudgedOutage reports whether a run has signs of an outage at its end, and would otherwise pass.
func (r *Report) mayEndInUnjudgedOutage(o Run) bool {
	signs := len(o.Report.Dark) > 0 || o.Report.Verdict("converges").Status == verdict.NotJudged
	if !signs || o.Plan == nil || Summarize(o.Outcome, r.mainProperty()).Fails {
		return false
	}
	if r.checksExpectations() {
		return !slices.ContainsFunc(r.Plan.Expect, func(e plan.Expectation) bool { return e.Property == "reachable" })
	}
	return firstVerdict(o, verdict.Unknown) == nil // otherwise the run was too short to tell, and says so
}
