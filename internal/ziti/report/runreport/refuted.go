package runreport

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/ziti/campaign/doubt"
	"gyre/internal/ziti/campaign/excuse"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/study/advice"
)

// This file has package judge decide on the runs, and reports its experiments.

// evaluate returns o, which is a planned run with some seed, with its evidence. If an experiment refutes an excuse, the
// result has the violation of the run without the excusing steps. It is safe for concurrent use.
func (r *Report) evaluate(run int, o Run) Run {
	o.Require(r.Recorded)
	c := judge.Case{Outcome: o.Outcome, Options: r.planned[run], Run: r.trials.Run}
	if v, ok := r.newestVersion(run); ok {
		c.Version = v.Last
	} else if r.Versions != nil { // A gap must not fail a comparison of versions through one of their models.
		c.Source = doubt.SourceOf(o.Algorithm.Release)
	}
	o.policy = judge.Policy{Use: judge.Run}
	o.evidence, _ = judge.Evaluate(context.Background(), c) // Only making the run can fail.

	for _, reduced := range o.decision().Reduced {
		x := reduced.Refutation
		if o.Breaks(x.Property) {
			continue
		}
		reduced.Outcome = reduced.Outcome.Explain(x.Property).Outcome
		v := reduced.Outcome.Report.Verdict(x.Property)
		v.Say(verdict.Sentence{What: strings.TrimSuffix(x.Text, ".")})
		v.Advisory = false
		if firstVerdict(o, verdict.Violated) == nil {
			o.reduced = reduced.Evidence
		}
		o.Outcome = new(*o.Outcome)
		o.Report.Verdicts = slices.Clone(o.Report.Verdicts)
		isReplaced := func(old verdict.Verdict) bool { return old.Property == v.Property }
		o.Report.Verdicts[slices.IndexFunc(o.Report.Verdicts, isReplaced)] = v
	}
	return o
}

// decision returns the rulings on the run, and what it leaves undecided.
func (o Run) decision() *judge.Decision { return o.policy.Decide(o.evidence) }

// failed returns the evidence about the violations of o: its own, unless it fails only because an excuse is refuted.
func (o Run) failed() *judge.Evidence { return cmp.Or(o.reduced, o.evidence) }

// printRulings names the rule that has decided each violation, unless the scenario's expectations decide.
func (r *Report) printRulings() {
	r.printPerRun("rule", r.Runs, func(o Run) (lines []string) {
		for _, run := range o.decision().Runs() {
			if !r.checksExpectations() {
				lines = append(lines, run.Lines()...)
			}
		}
		return lines
	})
}

// otherHarms describes the outages that fail a run, and of which its one verdict on reachable does not tell.
func otherHarms(o Run) (texts []string) {
	for _, reduced := range o.decision().Reduced {
		if x := reduced.Refutation; !strings.HasPrefix(x.Text, o.Report.Verdict(x.Property).Text) {
			texts = append(texts, x.Property+": "+x.Text)
		}
	}
	var services []string
	for _, long := range o.Report.Harm.LongOutages {
		if long.Due <= long.To && long.Service != o.Report.Verdict("reachable").Subject.Service {
			services = append(services, o.Names.Services[long.Service])
		}
	}
	if services != nil {
		texts = append(texts, "reachable: clients have also waited too long for "+cli.Few(slices.Compact(services)))
	}
	return texts
}

// adviserFor returns the adviser for the scenario of a run's evidence.
func (r *Report) adviserFor(o Run) *advice.Adviser {
	if o.reduced == nil {
		return r.adviser
	}
	a := r.adviser
	return &advice.Adviser{
		Plan: o.reduced.Outcome.Plan, FirstSeed: a.FirstSeed, Focus: a.Focus, Events: a.Events, Trials: a.Trials,
		Budget: a.Budget,
	}
}

// experimentJSON says what the experiments have shown about a harm that the checks have excused.
type experimentJSON struct {
	Outcome string `json:"outcome"` // stands, refuted or unresolved
	Text    string `json:"text"`
	Runs    int    `json:"runs"`
	// These are set if the excuse is refuted: the steps that explain nothing, and the failing scenario without them.
	Steps    []string `json:"steps,omitempty"`
	Scenario string   `json:"scenario,omitempty"`
}

// toExperimentJSON returns the first result that is refuted, or else unresolved, or else the first.
func toExperimentJSON(all []*excuse.Result) *experimentJSON {
	if len(all) == 0 {
		return nil
	}
	order := []excuse.Outcome{excuse.Refuted, excuse.Unresolved, excuse.Stands}
	x := slices.MinFunc(all, func(a, b *excuse.Result) int {
		return cmp.Compare(slices.Index(order, a.Outcome), slices.Index(order, b.Outcome))
	})
	j := &experimentJSON{Outcome: x.Outcome.String(), Text: x.Text, Runs: x.Runs, Steps: x.Steps}
	if x.Without != nil {
		j.Scenario = x.Without.Plan.String()
	}
	return j
}
