// Package regression saves a rise above the baseline as a regression test, and checks such tests.
//
// No property of the checker can tell that a run is worse than it used to be. So the file of such a test has limits:
// those of its drill, or what the baseline knows of its scenario. It can then be replayed without the baseline.
package regression

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/drill"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/trial"
	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// The first word of the limits of a test says where they come from.
const (
	ofDrill    = "drill"
	ofBaseline = "baseline"
)

// A Result says whether a run has kept the limits of its test.
type Result struct {
	Sign    string          // the property, limit or cost that it has failed; empty if it has passed
	Text    string          // what was exceeded
	Subject verdict.Subject // the terminator that this is about, or zero if that is not known
	Doubt   string          // why a run that has not failed is no evidence of a fix
	Ruling  string          // names the rule that has decided a failure of its own run, if that has one
}

// Check runs a regression test that has limits. An error means that these are damaged, or that it cannot be run.
func Check(e *corpusfile.Entry, run trial.RunFunc) (Result, error) {
	a, err := e.SavedFor()
	if err != nil {
		return Result{}, err
	}
	switch kind, words, _ := strings.Cut(e.Limits, " "); kind {
	case ofDrill:
		d, err := drill.Parse(e.Plan, words)
		if err != nil {
			return Result{}, fmt.Errorf("limits: %w", err)
		}
		return checkDrill(d, a, run)
	case ofBaseline:
		l, err := parseLimits(e.Property, words)
		if err != nil {
			return Result{}, fmt.Errorf("limits: %w", err)
		}
		return l.check(e.Plan, a, run)
	default:
		return Result{}, fmt.Errorf("limits: they begin with %q, want %s or %s", kind, ofDrill, ofBaseline)
	}
}

// DrillLimits returns the limits of a test for drill.Parse, or "" if it is no drill.
func DrillLimits(e *corpusfile.Entry) string {
	if words, ok := strings.CutPrefix(e.Limits, ofDrill+" "); ok {
		return words
	}
	return ""
}

func checkDrill(d *drill.Drill, a model.Algorithm, run trial.RunFunc) (r Result, err error) {
	f, rulings, err := judge.Drill(d, a, run)
	if f != nil {
		r = Result{Sign: f.Name, Text: f.Text, Subject: f.Subject}
	}
	if rulings != nil {
		r.Ruling = rulings[0].String()
	}
	return r, err
}

// Forbid makes e a regression test that fails whenever its property is violated, whatever bug that is attributed to.
func Forbid(e *corpusfile.Entry) {
	e.Version, e.Limits = corpusfile.TestVersion, limits{sign: e.Property, seeds: 1, events: plan.EventsMax}.String()
}

// Cause identifies the finding of a test that fails with the given sign. It names the scenario, so that an acceptance
// covers no other.
func Cause(e *corpusfile.Entry, sign string) string {
	return fmt.Sprintf("%s %s %s in scenario %s", e.Algorithm, baseline.Rule, sign, baseline.Hash(e.Plan))
}

// limits are what the baseline knows of a scenario: how many of its runs may have a sign, documented bug or not.
type limits struct {
	sign    string
	usual   int      // for the sign of a cost, the most that is none
	events  int      // the limit of each run
	seeds   int      // how many runs there are; with 1, the scenario's own seed is used
	first   sim.Seed // of several seeds
	allowed int      // runs that may have the sign
}

func (l limits) String() string {
	text := fmt.Sprintf("%s events=%d", ofBaseline, l.events)
	if baseline.CostOf(l.sign) != nil {
		text += fmt.Sprintf(" usual=%d", l.usual)
	}
	if l.seeds > 1 {
		text += fmt.Sprintf(" seeds=%d first=%s allowed=%d", l.seeds, l.first, l.allowed)
	}
	return text
}

// ForOneRun returns the limits of a test for a single run of its scenario, even if they are about many seeds.
func ForOneRun(limits string) string {
	if strings.HasPrefix(limits, ofBaseline+" ") {
		return limits + " seeds=1 allowed=0" // The last value of a limit counts.
	}
	return limits
}

// maxSeeds limits the runs of one test.
const maxSeeds = 10_000

func parseLimits(sign, words string) (limits, error) {
	l := limits{sign: sign, seeds: 1, events: baseline.RunEvents, usual: -1}
	numbers := map[string]*int{"usual": &l.usual, "events": &l.events, "seeds": &l.seeds, "allowed": &l.allowed}
	for word := range strings.FieldsSeq(words) {
		var err error
		switch name, value, _ := strings.Cut(word, "="); {
		case name == "first":
			l.first, err = sim.ParseSeed(value)
		case numbers[name] != nil:
			*numbers[name], err = strconv.Atoi(value)
		default:
			return l, fmt.Errorf("%q: the baseline has no such limit", word)
		}
		if err != nil {
			return l, fmt.Errorf("%q: want a number", word)
		}
	}
	isProperty := slices.ContainsFunc(checker.AllProperties(), func(p verdict.Property) bool { return p.Name == sign })
	switch isCost := baseline.CostOf(sign) != nil; {
	case !isProperty && !isCost && sign != baseline.Undecided && sign != verdict.Fault:
		return l, fmt.Errorf("%q is neither a property nor a cost", sign)
	case isCost && l.usual < 0:
		return l, fmt.Errorf("a cost needs its usual amount, as in usual=10")
	case l.seeds < 1 || l.seeds > maxSeeds || l.events < 1 || l.events > plan.EventsMax:
		return l, fmt.Errorf("want from 1 to %d seeds, and from 1 to %d events", maxSeeds, plan.EventsMax)
	case l.allowed < 0 || l.allowed >= l.seeds:
		return l, fmt.Errorf("allowed=%d: with %d seeds, the test could never fail", l.allowed, l.seeds)
	}
	return l, nil
}

func (l limits) check(p *plan.Plan, a model.Algorithm, run trial.RunFunc) (Result, error) {
	own, err := l.runOnce(p, p.Seed, a, run)
	if l.seeds == 1 || err != nil {
		return own, err
	}
	var failed Result
	hits, doubtful := 0, 0
	for n := range sim.Seed(l.seeds) {
		r, err := l.runOnce(p, l.first+n, a, run)
		switch {
		case err != nil:
			return r, err
		case r.Sign != "":
			failed, hits = r, hits+1
		case r.Doubt != "":
			doubtful++
		}
	}
	if own.Sign != "" {
		failed = own
	}
	switch {
	case hits > l.allowed:
		failed.Text += fmt.Sprintf("; %d of %d seeds fail like that, and the baseline allows %d", hits, l.seeds, l.allowed)
		return failed, nil
	case hits+doubtful > l.allowed:
		return Result{Doubt: fmt.Sprintf("%d of its %d seeds do not decide %s", doubtful, l.seeds, l.sign)}, nil
	case own.Sign != "":
		return Result{Ruling: fmt.Sprintf("%s: excused by the rule rate (%d of %d seeds fail, and the baseline allows %d)",
			l.sign, hits, l.seeds, l.allowed)}, nil
	}
	return Result{}, nil
}

func (l limits) runOnce(p *plan.Plan, seed sim.Seed, a model.Algorithm, run trial.RunFunc) (Result, error) {
	cost, usual := baseline.CostOf(l.sign), map[string]int{}
	if cost != nil {
		usual[cost.Name] = l.usual
	}
	o, err := run(p, steering.With(play.Options{
		Algorithm: a, Seed: &seed, Events: uint64(l.events), Measure: cost != nil,
		NoDigest: true, Lean: true, Hush: true, // as when the baseline was recorded
	}, steering.Options{NoComparison: true}))
	if err != nil {
		return Result{}, err
	}
	r := Result{Sign: l.sign}
	switch hasSign := slices.Contains(append(o.Violated(), baseline.SignsOf(o, usual)...), l.sign); {
	case o.Fault != nil:
		return Result{Sign: verdict.Fault, Text: o.Fault.Text}, nil
	case !hasSign && (o.Limit != nil || baseline.IsViolation(l.sign) && trial.StatusOf(o, l.sign) != trial.Holds):
		return Result{Doubt: "the run does not decide " + l.sign}, nil
	case !hasSign:
		return Result{}, nil
	case cost != nil:
		r.Text, r.Subject = cost.Describe(o.Reading, l.usual)
	case l.sign == baseline.Undecided:
		r.Text = trial.WhyUndecided(o)
	default:
		v := o.Report.Verdict(l.sign)
		r.Text, r.Subject = v.Sentence().Brief(), v.Subject
	}
	return r, nil
}
