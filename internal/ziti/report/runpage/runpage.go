// Package runpage turns runs of the OpenZiti model into HTML reports and debugger screens.
package runpage

import (
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/report/page"
	"gyre/internal/report/recording"
	"gyre/internal/ziti/campaign/doubt"
	"gyre/internal/ziti/campaign/explanation"
	"gyre/internal/ziti/report/clusterrecording"
	"gyre/internal/ziti/report/runreport"
	"gyre/internal/ziti/study/coldstart"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Build builds the HTML report that opens on an example, and has other runs of its scenario for comparison. It replays
// each run to record it. If one violates a property, those that pass show their verdict on that property.
func Build(example runreport.Example, others ...runreport.Run) *page.Report {
	report := &page.Report{Title: example.Plan.Name, Story: runreport.Headline(example.Plan), Command: example.Command}
	outcomes := []runreport.Run{example.Run}
	for _, o := range others {
		if o.Algorithm.Label() != example.Algorithm.Label() {
			outcomes = append(outcomes, o)
		}
	}
	for _, o := range outcomes {
		var recorder *clusterrecording.Cluster
		play.Watch(o.Outcome, func(cfg *model.Config) sim.Observer[model.Msg] {
			recorder = clusterrecording.RecordCluster(cfg, chooseDetail(o.Outcome, eventsKept/len(outcomes)))
			return recorder
		}, nil)
		verdicts := doubtedVerdicts(o.Outcome, example.Property)
		verdicts[0].More = strings.TrimSpace(strings.Join(append(runreport.StepsNotDone(o.Outcome), verdicts[0].More), " "))
		if len(report.Runs) == 0 {
			addEvents(&verdicts[0], o.Outcome)
		}
		report.Runs = append(report.Runs, page.Run{Name: runreport.Name(o.Algorithm) + ", seed " + o.Seed.String(),
			Verdicts: verdicts, Playback: recorder.Run(sim.Time(o.Virtual))})
	}
	first := &report.Runs[0]
	first.Name, first.Remarks, first.Contradiction = example.Name, example.Remarks, contradictionOf(example)
	first.Rates = example.Rates
	return report
}

// addEvents explains an outage or a storm by what has happened to its terminator, which takes a replay. An outage has
// no chain of causes, and that of a storm only repeats one request.
func addEvents(v *page.Verdict, o *play.Outcome) {
	if v.Status != verdict.Violated.String() || v.Explanation != nil && v.Property != "no-storm" {
		return
	}
	if events := explanation.Events(o, v.Property); events != nil {
		v.Explanation = events
	}
}

// eventsKept is how many events of a long run a page has about. More would make it larger than 2 MiB.
const eventsKept = 80_000

// chooseDetail decides which events of a run to record, so that about maxEvents are kept. A short run keeps
// everything. A long run keeps the events just after its start, after each directive, and after each step that
// leads to a violation.
func chooseDetail(o *play.Outcome, maxEvents int) recording.Detail {
	if o.Events < 2*uint64(maxEvents) { // Only about half of the events are recorded; the others are noise.
		return recording.Detail{}
	}
	points := []sim.Time{0}
	for i := range o.Report.Verdicts {
		if v := &o.Report.Verdicts[i]; v.Status == verdict.Violated {
			points = append(points, v.At, v.At.Add(v.Length))
			for _, l := range v.Chain {
				points = append(points, l.At)
			}
		}
	}
	for i := range o.Plan.Steps {
		points = append(points, o.Plan.Steps[i].At)
	}
	slices.Sort(points)
	points = slices.Compact(points)
	return recording.Detail{After: points, EventsEach: max(1, maxEvents/len(points)), End: sim.Time(o.Virtual)}
}

// doubtedVerdicts is selectVerdicts, but a result that there is reason to doubt is unknown, with the reason.
func doubtedVerdicts(o *play.Outcome, property string) []page.Verdict {
	var list []page.Verdict
	doubts := doubt.About(o)
	if doubt.Violates(o, nil) {
		list = selectVerdicts(o, property)
		for i := range list {
			causes := func(d doubt.Doubt) bool { return slices.Contains(d.Causes, list[i].Property) }
			if k := slices.IndexFunc(doubts, causes); k >= 0 {
				list[i].Status = verdict.Unknown.String()
				list[i].Text = "Run " + doubts[k].RunAs + ", it is violated. But " + doubts[k].Why + "."
			}
		}
		return list
	}
	for _, d := range doubts {
		list = append(list, page.Verdict{Property: "converges", Why: verdict.About("converges").Why,
			Status: verdict.Unknown.String(), Text: "Run " + d.RunAs + ", nothing is violated. But " + d.Why + "."})
	}
	if list == nil {
		return selectVerdicts(o, property)
	}
	return list
}

// selectVerdicts returns the verdicts to show for a run, which are at least one. Normally they are all that are
// violated, or else all that are unknown: a shrunk scenario ends once it has failed, which leaves other verdicts open.
// If all pass, one stands for them: that on the named property if there is one, and otherwise the first.
// An internal error, or a limit that has cut the run short, is shown as a verdict of its own instead.
func selectVerdicts(o *play.Outcome, property string) []page.Verdict {
	if o.Fault != nil {
		return []page.Verdict{{Status: "fault", Text: o.Fault.Text}}
	}
	ranked := rankedVerdicts(o, property) // The passing ones come last.
	problems, passing := ranked, []page.Verdict(nil)
	if i := slices.IndexFunc(ranked, func(v page.Verdict) bool { return v.Status == "holds" }); i >= 0 {
		problems, passing = ranked[:i], ranked[i:]
	}
	if len(problems) > 0 && problems[0].Status == "violated" {
		return slices.DeleteFunc(problems, func(v page.Verdict) bool { return v.Status != "violated" })
	}
	switch {
	case len(problems) > 0 && len(passing) > 0: // Mixed results are shown even if the run was cut short.
		return problems
	case o.Limit != nil:
		return []page.Verdict{{Status: "unknown", Text: o.Limit.Error()}}
	case len(problems) > 0:
		return problems
	case len(passing) > 0:
		return passing[:1]
	default:
		return []page.Verdict{{Status: verdict.NotJudged.String(), Text: "nothing happens that a property speaks of"}}
	}
}

// rankedVerdicts returns the verdicts of a run that were judged and are not advisory, in this order: violated, unknown,
// passing. Among its equals, that on the named property comes first.
func rankedVerdicts(o *play.Outcome, property string) []page.Verdict {
	var list []page.Verdict
	isShown := func(v *verdict.Verdict) bool { return o.CountsAsFailure(v) || v.Property == property && !v.Advisory }
	for i := range o.Report.Verdicts {
		if v := &o.Report.Verdicts[i]; v.Status != verdict.NotJudged && isShown(v) {
			list = append(list, pageVerdict(o, v))
		}
	}
	statuses := []string{"violated", "unknown", "holds"}
	rank := func(v page.Verdict) int { return slices.Index(statuses, v.Status) }
	if i := slices.IndexFunc(list, func(v page.Verdict) bool { return v.Property == property }); i > 0 {
		list = slices.Concat(list[i:i+1], list[:i], list[i+1:])
	}
	slices.SortStableFunc(list, func(a, b page.Verdict) int { return rank(a) - rank(b) })
	return list
}

// pageVerdict converts a verdict for the HTML report. A violation includes its kind of evidence (Rung) and its
// explanation.
func pageVerdict(o *play.Outcome, v *verdict.Verdict) page.Verdict {
	p := page.Verdict{Property: v.Property, Why: verdict.About(v.Property).Why, Status: v.Status.String(),
		At: v.At, Period: v.Period,
		Length: v.Length}
	if v.Period > 0 && v.Creates > 0 { // One period may have many creates, so show the time for one.
		p.Period = v.Length / sim.Duration(v.Creates)
	}
	p.Text, p.More = v.Sentence().What, v.Sentence().More
	if aboutOneTerminator := v.Subject.Router != 0; aboutOneTerminator {
		p.Subject = clusterrecording.Place(o.Names, ledger.Place{
			Router: v.Subject.Router, Service: v.Subject.Service, Index: v.Subject.Index,
		})
		service := o.Names.Name(model.ClassService, uint64(v.Subject.Service))
		p.TextHasSubject = slices.Contains(strings.Fields(p.Text), service) || strings.HasPrefix(p.Text, service+":")
	}
	if v.Status != verdict.Violated {
		return p
	}
	if v.Rung != verdict.None {
		p.Rung, p.Proof = v.Rung.String(), v.Rung.Proof()
	}
	p.Explanation = explanation.WithCause(v, o.Names)
	if early := coldstart.Of(o, v); early != nil {
		p.More = strings.TrimSpace(early.String() + " " + p.More)
	}
	return p
}
